package guests

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/containers"
)

func showScreen(t *testing.T, env *session.Env, name string) string {
	t.Helper()
	var screen strings.Builder
	result := harness.MustCall[show.Tabler](t, env, "show", fmt.Sprintf(`{"name":%q}`, name))
	if err := (show.Terminal{Width: 80}).Print(&screen, result.Tables()...); err != nil {
		t.Fatal(err)
	}
	return screen.String()
}

func TestShowDoesNotCallADegradedSiteUp(t *testing.T) {
	env := harness.WithHistoryAt(t, scenarios.Cluster(t, "probes-certificate-expired"), t.TempDir(), 0)
	site := harness.MustCall[show.Tabler](t, env, "show", `{"name":"notes.example.org"}`)
	fails := site.(interface{ ListsFailures() bool }).ListsFailures()
	if headline := site.Tables()[0].Title; !strings.Contains(headline, "degraded") || !fails {
		t.Errorf("%q needs attention: %t", headline, fails)
	}
}

func TestShowReadsOnlyItsSubject(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, vmid     string
		commands, perl int
	}{
		{"104", "104", 28, 0}, {"102", "102", 23, 3}, {"stack/102/wiki", "102", 24, 4}, {"local", "", 20, 0}, {"birch", "", 48, 0},
	} {
		env := harness.ScenarioEnv(t, harness.WithBundles(harness.NewVMHomelab(3).Scenario(t)))
		showScreen(t, env, tt.name)
		cluster, _ := collecttest.Behind(t, env)
		if perl := harness.PerlCommands(t, env); len(cluster.Seen()) > tt.commands || len(perl) > tt.perl {
			t.Errorf("%s: %d commands, %d with Perl: %v", tt.name, len(cluster.Seen()), len(perl), harness.CommandCounts(t, env))
		}
		for _, line := range collecttest.AuditLines(t, env) {
			if vmid := line.Values["vmid"]; vmid != "" && vmid != tt.vmid || line.Tool != "show" {
				t.Errorf("%s: %s asked about guest %q", tt.name, line.Tool, vmid)
			}
		}
	}
}

func TestShowFitsTenStacksOnOneScreen(t *testing.T) {
	t.Parallel()
	screen := showScreen(t, harness.ScenarioEnv(t, harness.NewVMHomelab(10).Scenario(t)), "102")
	if strings.Count(screen, "\n") > 24 || strings.Count(screen, "running 2/2, http") != 10 {
		t.Error(screen)
	}
}

func TestShowSaysWhatTheProfileKeepsItFromReading(t *testing.T) {
	t.Parallel()
	env := collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{})
	_, profile := collecttest.Behind(t, env)
	profile.Allow = "files"
	screen := showScreen(t, env, "110")
	if harness.PerlCommands(t, env) != nil || !strings.Contains(screen, "allow setting") || strings.Contains(screen, "Stacks") {
		t.Error(screen, harness.PerlCommands(t, env))
	}
}

func TestShowNamesTheProblemsThatStatusFinds(t *testing.T) {
	t.Parallel()
	for _, name := range testbed.QuickRows(3, []string{"bind-datastore-denied", "docker-setups-clash", "guest-agent-stopped", "ha-error-log-full", "replication-never-ran", "zpool-locked"}) {
		sc := scenarios.Cluster(t, name)
		needs := harness.MustCall[*judge.Status](t, harness.ScenarioEnv(t, sc), "status", `{}`).Needs
		needs = show.Only(needs, func(n judge.Need) bool { return n.Subject != "cluster" })
		if len(needs) == 0 {
			t.Errorf("%s has no problems", name)
		}
		for _, need := range needs {
			machine := model.MachineOf(need.Subject)
			shown, err := harness.Call(t, harness.ScenarioEnv(t, sc), "show", fmt.Sprintf(`{"name":%q}`, machine))
			if text, _ := json.Marshal(shown); !strings.Contains(string(text), `"code":"`+need.Code) {
				t.Errorf("%s: %s lacks %s (%v)", name, machine, need.Code, err)
			}
		}
	}
}

func TestShowKnowsTheSizeOfAGuestOnAnOfflineNode(t *testing.T) {
	t.Parallel()
	screen := showScreen(t, collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{}), "117")
	for _, want := range []string{"state unknown", "1 CPU, 512 MiB memory", "pve3 is offline"} {
		if !strings.Contains(screen, want) {
			t.Errorf("%q is missing from\n%s", want, screen)
		}
	}
}

func TestShowFindsEveryListedContainerAndStack(t *testing.T) {
	t.Parallel()
	for _, sc := range []fixtures.Scenario{scenarios.Cluster(t, "haos-healthy"), scenarios.Cluster(t, "docker-setups-clash")} {
		env := harness.ScenarioEnv(t, sc)
		kinds := map[string]string{}
		for _, c := range harness.MustCall[*containers.ContainerList](t, env, "list_guest_containers", `{}`).Items {
			machine := cmp.Or(c.Host, fmt.Sprint(c.Guest))
			kinds["container/"+machine+"/"+show.Join("@", c.Name, c.User+c.Namespace)] = "Container "
			if c.Project != "" {
				kinds["stack/"+machine+"/"+show.Join("@", c.Project, c.User+c.Namespace)] = "Stack "
			}
		}
		if len(kinds) == 0 {
			t.Errorf("%s has no containers", sc.Name)
		}
		for name, kind := range kinds {
			r, err := harness.Call(t, env, "show", fmt.Sprintf(`{"name":%q}`, name))
			if err != nil {
				t.Errorf("%s: %s: %v", sc.Name, name, err)
			} else if !strings.HasPrefix(r.Head().InShort, kind) {
				t.Errorf("%s: %s: %s", sc.Name, name, r.Head().InShort)
			}
		}
	}
}
