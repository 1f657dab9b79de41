package scan

import (
	"context"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
)

// demoSession opens a session on the demo cluster, in which pve3 is offline.
func demoSession(t *testing.T, spoil fixtures.Spoil) *session.Session {
	t.Helper()
	return sessionOn(t, fixtures.Homelab(), spoil)
}

func sessionOn(t *testing.T, scenario fixtures.Scenario, spoil fixtures.Spoil) *session.Session {
	t.Helper()
	env := collecttest.Replay(t, scenario, fixtures.Options{Spoil: spoil})
	fleet, err := env.Fleet("")
	if err != nil {
		t.Fatal(err)
	}
	return &session.Session{Fleet: fleet, Env: env, Ctx: t.Context(), Caller: t.Context(), Begun: fleet.Now(), Judged: fleet.Now()}
}

func timesOut(node, command string) fixtures.Spoil {
	return func(_ context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.ID() == command && (node == "" || machine == node) {
			return fixtures.Answer{Exit: 124}
		}
		return a
	}
}

func mustRun(t *testing.T, s *session.Session, checks []registered) *Result {
	t.Helper()
	result, err := runChecks(s, judge.Judge{}, checks)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func TestRegistryMatchesTheCatalogue(t *testing.T) {
	planOnly := judge.Group(nil, judge.AuditFilter{}, nil).NotLookedAt[0].Codes
	for _, rule := range judge.Catalogue {
		if len(ChecksFor(rule.Code)) == 0 && !slices.Contains(planOnly, rule.Code) {
			t.Errorf("no check declares %s, so its alerts would never resolve", rule.Code)
		}
	}
	for _, check := range Checks() {
		if check.Title == "" || check.Scope == "" || len(check.Codes) == 0 {
			t.Errorf("%s needs a title, a scope and codes", check.ID)
		}
		for _, code := range check.Codes {
			if !judge.Known(code) {
				t.Errorf("%s declares %s, which has no rule", check.ID, code)
			}
		}
		for _, source := range check.Requires {
			if check.BackupServers && !allowlist.ByID(source.Command()).OnPBS {
				t.Errorf("%s runs on backup servers, which do not allow %s", check.ID, source.Command())
			}
		}
	}
}

func TestOutcomes(t *testing.T) {
	mounts := []judge.Input{judge.MountsSource}
	secondParser := judge.NewSource("mounts", func(out []byte) (int, []parse.Note, error) { return len(out), nil, nil })
	shared := &Fact[int]{Scope: judge.ScopeNode, Collect: func(t *Target) int { return secondParser.Get(t) }}
	quiet := func(do func(*Target)) func(*Target) []*judge.Finding {
		return func(t *Target) []*judge.Finding {
			do(t)
			return []*judge.Finding{nil}
		}
	}
	fails := func(t *Target) []*judge.Finding {
		return []*judge.Finding{t.Judge.Find("NODE_MEM_HIGH", judge.Warning, t.Subject, "full")}
	}
	tests := []struct {
		check judge.Check
		run   func(*Target) []*judge.Finding
		want  string // on pve1, on pve2 whose mounts time out, and on the offline pve3
	}{
		{judge.Check{ID: "required", Requires: mounts}, fails, "failed could_not_run could_not_run"},
		{judge.Check{ID: "optional", Uses: mounts}, quiet(func(t *Target) { _, _ = judge.MountsSource.Try(t) }), "passed passed could_not_run"},
		{judge.Check{ID: "fact"}, quiet(func(t *Target) { shared.Get(t) }), "passed could_not_run could_not_run"},
		{judge.Check{ID: "same-fact"}, quiet(func(t *Target) { shared.Get(t) }), "passed could_not_run could_not_run"},
		{judge.Check{ID: "offline", Offline: true}, fails, "failed failed failed"},
		{judge.Check{ID: "deep", Deep: true}, fails, "skipped skipped could_not_run"},
		{judge.Check{ID: "nothing"}, quiet(func(t *Target) { t.NotApplicable("none") }), "not_applicable not_applicable could_not_run"},
	}
	var checks []registered
	for _, tt := range tests {
		tt.check.Scope = judge.ScopeNode
		checks = append(checks, registered{Check: tt.check, run: tt.run})
	}
	s := demoSession(t, timesOut("pve2", "mounts"))
	for i, result := range mustRun(t, s, checks).Record.Checks {
		got := strings.Join(show.Each(result.Outcomes, func(o judge.CheckOutcome) string { return string(o.State) }), " ")
		if got != tests[i].want {
			t.Errorf("%s: got %s, want %s", result.ID, got, tests[i].want)
		}
	}
	cluster, _ := collecttest.Behind(t, s.Env)
	if sent := show.Only(cluster.Seen(), func(c collecttest.Seen) bool { return c.ID() == "mounts" && strings.HasPrefix(c.Machine, "pve") }); len(sent) != 2 {
		t.Errorf("mounts was sent %d times, want once per reachable node", len(sent))
	}
}

func TestCoverage(t *testing.T) {
	for name, tt := range map[string]struct {
		spoil            fixtures.Spoil
		covered, unknown []string
	}{
		"pve3 is offline": {
			covered: []string{
				"STORAGE_FULL storage/pve1/local", "STORAGE_FULL storage/nas-backup", "BACKUP_STALE guest/107", "DOCKER_OOM stack/106/paperless",
				"SMART_FAILED node/pve1/removed", "GUEST_OOM guest/999", "NODE_SILENT node/pve1", "GUEST_FS_FULL guest/106",
			},
			unknown: []string{
				"STORAGE_FULL storage/pve3/local", "CERT_EXPIRING node/pve3", "GUEST_OOM guest/117", "DOCKER_OOM stack/117/dns",
				"NODE_SILENT node/pve3", "STORAGE_FULL other/storage/nas", "NO_SUCH_CODE node/pve1",
			},
		},
		"the disks of pve2 time out": {
			spoil:   timesOut("pve2", "disks"),
			covered: []string{"SMART_WEAR node/pve1/sda", "CERT_EXPIRING node/pve2"},
			unknown: []string{"SMART_WEAR node/pve2/nvme0n1"},
		},
		"Docker times out": {
			spoil:   timesOut("pve1", "lxc-docker-ps"),
			covered: []string{"GUEST_OOM guest/106", "DOCKER_OOM stack/107/vaultwarden"},
			unknown: []string{"DOCKER_OOM stack/106/paperless"},
		},
		"no guest configuration is read": {
			spoil:   timesOut("", "guest-configs"),
			unknown: []string{"CT_PRIVILEGED guest/106", "BACKUP_DISK_EXCLUDED guest/107", "DISK_ORPHAN storage/pve2/local"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			record := mustRun(t, demoSession(t, tt.spoil), registry).Record
			for _, finding := range slices.Concat(tt.covered, tt.unknown) {
				code, subject, _ := strings.Cut(finding, " ")
				if got := record.Covered(code, subject); got != slices.Contains(tt.covered, finding) {
					t.Errorf("%s: covered is %v", finding, got)
				}
			}
		})
	}
}

func TestUnmatchedIgnores(t *testing.T) {
	s := demoSession(t, nil)
	want := []string{"BACKUP_STALE:vaultwardn", "BACKUP_STALE:tag:nosuch", "SMART_WEAR:pve1/sdz"}
	s.Profile.Ignore = append([]string{"SMART_WEAR", "BACKUP_STALE:vaultwarden", "NODE_OFFLINE:pve3", "SMART_WEAR:pve1/sda"}, want...)
	if got, err := UnmatchedIgnores(s); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
	if !s.IsComplete() {
		t.Errorf("the search left problems behind: %v", s.Gaps())
	}
}

func TestSSHCheck(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*fixtures.Scenario)
		want   []string
	}{
		"an online member refuses":         {func(s *fixtures.Scenario) { s.Machines[1].Behaviour = fixtures.Refuses }, []string{"node/pve2"}},
		"an online member denies commands": {func(s *fixtures.Scenario) { s.Machines[1].Lost = "PERMISSION_DENIED\naccount expired" }, []string{"node/pve2"}},
		"the offline member has another address": {func(s *fixtures.Scenario) {
			s.Machines[2].Name = "192.0.2.3"
			s.Machines[2].Address = "192.0.2.3"
		}, []string{}},
		"a further node is down": {func(s *fixtures.Scenario) {
			s.Machines = append(s.Machines, fixtures.Machine{Name: "attic", Role: allowlist.PVE, Behaviour: fixtures.Refuses})
		}, []string{"host/attic"}},
	} {
		scenario := fixtures.Homelab()
		tt.change(&scenario)
		result := mustRun(t, sessionOn(t, scenario, nil), show.Only(registry, func(c registered) bool { return c.ID == "ssh" }))
		if got := show.Each(result.Findings, func(f judge.Finding) string { return f.Subject }); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}

func TestRunForRunsOnlyThatCodeDeep(t *testing.T) {
	const deepCode = "GUEST_SERVICE_FAILED"
	for code, want := range map[string]bool{deepCode: true, "CERT_EXPIRING": false} {
		result, err := RunFor(demoSession(t, nil), judge.Judge{}, code)
		if err != nil || result.Record.Covered(deepCode, "guest/101") != want {
			t.Errorf("%s: want covered %v; error %v", code, want, err)
		}
	}
}

func TestCoverageWithoutAnyCluster(t *testing.T) {
	record := mustRun(t, sessionOn(t, scenarios.Cluster(t, "hosts-file-stops-pmxcfs"), nil), registry).Record
	if !record.Covered("NODE_NAME_WRONG", "host/birch") {
		t.Error("the host checks ran on birch")
	}
	if record.Covered("DOCKER_OOM", "stack/nas/media") || record.Covered("BACKUP_STALE", "guest/101") {
		t.Error("neither Docker hosts nor guests were examined")
	}
}
