package sweeps

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
	"pvelens/tools/judge"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/tests/shelltest"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/backups"
	"pvelens/tools/topics/nodes"
	"pvelens/tools/topics/status"
)

func allScenarios() []string {
	return slices.Concat([]string{"heimlabor"}, harness.RecordedNames(), scenarios.Sample())
}

func TestAdviceDestroysNothing(t *testing.T) {
	for _, hint := range hints(t) {
		if harness.DestructiveAdvice.MatchString(hint) && !harness.Caution.MatchString(hint) {
			t.Errorf("a destructive hint has no condition: %s", hint)
		}
	}
	for _, rule := range judge.Catalogue {
		if rule.Remedy == nil {
			t.Errorf("%s has no remedy", rule.Code)
		} else if fault := harness.RemedyFault(*rule.GenericRemedy()); fault != "" {
			t.Errorf("%s: %s: %s", rule.Code, fault, rule.Fix)
		}
	}
}

func adviceDestroysNothing(t *testing.T, name string, all []harness.Exchange) {
	for _, e := range all {
		e.CheckRemedies(t)
	}
	if !slices.Contains([]string{"trouble", "homelab", "evacuation-quorum"}, name) && os.Getenv("CI") != "true" {
		return // they take as long as all other tools together
	}
	env := exchangeEnv(t, name)
	for _, tool := range []toolkit.Tool{status.StatusTool, backups.BackupsTool, nodes.RebootTool} {
		for _, args := range asked(t, env, tool, name) {
			if r, err := tool.Call(t.Context(), env, json.RawMessage(args)); err == nil {
				harness.Exchange{Tool: tool.Name, Args: args, Answer: r}.CheckRemedies(t)
			}
		}
	}
}

// hints are those that stand in our code, with every problem and error.
func hints(t *testing.T) (all []string) {
	t.Helper()
	hint := regexp.MustCompile(`(?:WithHint\(|Hint: |Hint = |\.hint\()"([^" ](?:[^"\\\n]|\\.)*)"`)
	for _, folder := range []string{"tools/*.go", "tools/toolkit/*.go", "tools/topics/*/*.go", "tools/session/*.go", "tools/collect/*.go", "tools/collect/*/*.go", "cmd/pvelens/*.go"} {
		files, _ := filepath.Glob(moduleRoot + folder)
		for _, name := range files {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range hint.FindAllSubmatch(text, -1) {
				all = append(all, string(m[1]))
			}
		}
	}
	if len(all) < 50 {
		t.Errorf("only %d hints were found", len(all))
	}
	return all
}

func findingsHaveUniqueKeys(t *testing.T, all []harness.Exchange) {
	type identity struct{ code, subject, key string }
	for _, e := range all {
		if e.Tool != "config_audit" {
			continue
		}
		seen := map[identity]string{}
		for _, f := range e.Findings() {
			id := identity{f.Code, f.Subject, f.Key}
			if other, ok := seen[id]; ok {
				t.Errorf("%v identifies both %q and %q", id, other, f.Message)
			}
			seen[id] = f.Message
			if f.Key != "" && !judge.RuleOf(f.Code).Keyed {
				t.Errorf("%s has a key, but its rule is not Keyed", f.Code)
			}
		}
	}
}

// collectCommands adds the commands in a result or a remedy.
func collectCommands(byLine map[string]judge.Command, in any) {
	for _, c := range harness.ValuesIn[judge.Command](reflect.ValueOf(in)) {
		byLine[c.Line] = c
	}
}

// commandsArriveIntact pastes the given commands and those of the catalogue into a shell.
func commandsArriveIntact(t *testing.T, byLine map[string]judge.Command) {
	for _, rule := range judge.Catalogue {
		collectCommands(byLine, rule.GenericRemedy())
	}
	if len(byLine) < 100 {
		t.Fatalf("only %d commands were suggested", len(byLine))
	}
	shell := shelltest.New(t, "sh")
	for line, c := range byLine {
		got := shell.Paste(line, c.Argv[0])
		remote := c.Host != "" && !c.OnHost
		if !slices.Equal(got.Argv, c.Argv) || remote != (got.SSH != nil) {
			t.Errorf("%s\narrived as %#v, want %q", line, got, c.Argv)
		}
	}
}

func TestSuggestedCommandsUseTheProfilesLogin(t *testing.T) {
	for _, c := range []struct {
		destination, user string
		profile           profiles.Profile
		want              string
	}{
		{"rack2", "root", profiles.Profile{Become: "none"}, "Run: ssh rack2 vzdump 107 "},
		{"root@192.168.1.12", "root", profiles.Profile{Become: "none"}, "Run: ssh root@192.168.1.12 vzdump 107 "},
		{"192.168.1.12", "root", profiles.Profile{Become: "sudo", SSHUser: "root"}, "Run: ssh root@192.168.1.12 vzdump 107 "},
		{
			"ssh://admin@[fd00::12]:2222", "admin", profiles.Profile{Become: "sudo", SSHConfig: "/etc/lab ssh"},
			"Run: ssh -t -F '/etc/lab ssh' -p 2222 admin@fd00::12 sudo vzdump 107 ",
		},
		{"lens@pve2", "lens", profiles.Profile{Become: "gate"}, "Run as root on pve2: vzdump 107 "},
	} {
		sc := fixtures.Homelab()
		sc.Machines = slices.Clone(sc.Machines)
		pve2 := &sc.Machines[slices.IndexFunc(sc.Machines, func(m fixtures.Machine) bool { return m.Name == "pve2" })]
		pve2.Name = c.destination
		pve2.User = c.user
		env := collecttest.Replay(t, sc, fixtures.Options{})
		_, profile := collecttest.Behind(t, env)
		profile.Become = c.profile.Become
		profile.SSHUser = c.profile.SSHUser
		profile.SSHConfig = c.profile.SSHConfig
		if got := harness.Ask(t, env, `config_audit {"code":"BACKUP_STALE"}`); !strings.Contains(got, c.want) {
			t.Errorf("%s: want %q in %s", c.destination, c.want, got)
		}
	}
}
