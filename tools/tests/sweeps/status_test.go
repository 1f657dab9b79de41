package sweeps

import (
	"slices"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/why"
)

func leftToDeepScan(status *judge.Status, code string) bool {
	return slices.ContainsFunc(status.Skipped, func(s judge.SkippedChecks) bool {
		return s.Cause == show.CauseDeepOnly && slices.ContainsFunc(scan.ChecksFor(code), func(c judge.Check) bool {
			return slices.Contains(s.Checks, c.ID)
		})
	})
}

// A warning of any tool is in the status, or its check is listed as skipped and a deep scan
// reports it. Evacuation plans are hypothetical and do not count.
func statusKnowsWhatEveryToolKnows(t *testing.T, name string, exchanges []harness.Exchange) {
	if !slices.ContainsFunc(exchanges, func(e harness.Exchange) bool { return e.Tool == "config_audit" }) {
		t.Skip("the scenario cannot be scanned")
	}
	env := collecttest.Replay(t, anyScenario(t, name), fixtures.Options{})
	plain := scannedStatus(t, env, false)
	deep := sync.OnceValue(func() *judge.Status { return scannedStatus(t, env, true) })
	for _, e := range exchanges {
		for _, f := range e.Findings() {
			switch {
			case f.Severity == judge.Info, e.Tool == "plan_node_evacuation", harness.StatusReports(plain, f):
			case !leftToDeepScan(plain, f.Code):
				t.Errorf("%s reports %s %s, but status neither reports nor skips it", e.Tool, f.Code, f.Subject)
			case !harness.StatusReports(deep(), f):
				t.Errorf("%s reports %s %s as %s, but status --deep does not", e.Tool, f.Code, f.Subject, f.Severity)
			}
		}
	}
}

// scannedStatus also verifies that each check declares the codes it reports.
func scannedStatus(t *testing.T, env *session.Env, deep bool) *judge.Status {
	t.Helper()
	var status *judge.Status
	harness.InSession(t, env, func(s *session.Session) error {
		s.Deep = deep
		j := judge.Judge{Now: s.Judged, Ignore: s.Profile.Ignore, Limits: map[string]judge.Limit{}}
		j.IgnoresForGuest = func(code, subject string) bool { return inventory.IgnoresForGuest(s, code, subject) }
		for code, limit := range s.Profile.Thresholds {
			j.Limits[code] = judge.Limit{Warning: limit.Warning, Critical: limit.Critical}
		}
		result, err := scan.Run(s, j)
		if err != nil {
			return err
		}
		for _, check := range result.Record.Checks {
			requireDeclaredCodes(t, check)
		}
		status = result.Status(s)
		return nil
	})
	return status
}

func anyScenario(t *testing.T, name string) fixtures.Scenario {
	if slices.Contains(scenarios.Names(), name) {
		return scenarios.Cluster(t, name)
	}
	return harness.Recorded(name)
}

func requireDeclaredCodes(t *testing.T, check judge.CheckResult) {
	t.Helper()
	for _, outcome := range check.Outcomes {
		for _, finding := range outcome.Failed {
			if !slices.Contains(check.Codes, finding.Code) {
				t.Errorf("check %s reports %s without declaring it", check.ID, finding.Code)
			}
		}
	}
}

func TestStatusBehindAnOldGate(t *testing.T) {
	env := collecttest.Replay(t, scenarios.Cluster(t, "sound-homelab"), fixtures.Options{Spoil: fixtures.OldGate})
	status := harness.MustCall[*judge.Status](t, env, "status", `{}`)
	if status.Complete || status.Sentence != "No problems as far as could be seen." || len(status.NotKnown) > 0 {
		t.Errorf("complete %v, %q, unknown %v", status.Complete, status.Sentence, status.NotKnown)
	}
	if len(status.Problems) != 1 || status.Problems[0].Hint != allowlist.GateUpdateHint() {
		t.Errorf("want the old gate named once, with the way to update it: %v", status.Problems)
	}
}

func TestStatusWithANarrowAllowLevel(t *testing.T) {
	for _, allow := range []allowlist.Reach{allowlist.Node, allowlist.Files} {
		env := collecttest.Replay(t, scenarios.Cluster(t, "sound-homelab"), fixtures.Options{})
		_, profile := collecttest.Behind(t, env)
		profile.Allow = string(allow)
		status := harness.MustCall[*judge.Status](t, env, "status", `{}`)
		if !status.Complete || len(status.Needs) > 0 || len(status.NotInspected) == 0 {
			t.Errorf("allow = %s: complete %v, needs %v, unknown %v, not inspected %v", allow, status.Complete, status.Needs, status.NotKnown, status.NotInspected)
		}
	}
}

func TestIgnoreByGuestNameOrTag(t *testing.T) {
	stopped := judge.Finding{Code: "GUEST_STOPPED_ONBOOT", Subject: "guest/102"}
	for entry, ignored := range map[string]bool{
		"GUEST_STOPPED_ONBOOT:desk":     true,
		"GUEST_STOPPED_ONBOOT:VM102":    true,
		"GUEST_STOPPED_ONBOOT:tag:lab":  true,
		"GUEST_STOPPED_ONBOOT:lab":      false,
		"GUEST_STOPPED_ONBOOT:tag:desk": false,
		"BACKUP_NONE:desk":              false,
	} {
		env := collecttest.Replay(t, scenarios.Cluster(t, "guest-stopped-after-start"), fixtures.Options{})
		_, profile := collecttest.Behind(t, env)
		profile.Ignore = []string{entry}
		if harness.StatusReports(harness.MustCall[*judge.Status](t, env, "status", `{}`), stopped) == ignored {
			t.Errorf("%s: want ignored %v", entry, ignored)
		}
	}
}

func TestWhyEntersOnlyItsOwnGuest(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	report := harness.MustCall[*why.DiagnosisReport](t, env, "why", `{"subject":"paperless"}`)
	if !report.Complete || len(report.Causes) != 1 || len(report.Causes[0].More) == 0 {
		t.Errorf("want one cause with symptoms, whatever pve3 does: %+v, %v", report.Causes, report.Problems)
	}
	cluster, _ := collecttest.Behind(t, env)
	for _, sent := range cluster.Seen() {
		if vmid := sent.Values()["vmid"]; sent.Form().Costly() && vmid != nil && vmid[0] != "106" {
			t.Errorf("sent %s for guest %s", sent.ID(), vmid[0])
		}
	}
}
