package cluster

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

func TestConfigAuditGolden(t *testing.T) {
	overScenarios(t, "config_audit", `{"limit":500}`, "heimlabor", "noquorum", "pve8-single", "pve74-single", "fresh-single", "mixed-upgrade", "trouble")
}

// subjects are those of an audit's groups, with the codes found.
func subjects(a *judge.Audit) map[string][]string {
	out := map[string][]string{}
	for _, g := range a.Everything {
		for _, f := range g.Findings {
			out[g.Subject] = append(out[g.Subject], f.Code)
		}
	}
	return out
}

// A node that hangs costs the deadline and its own part, not the others'.
func TestConfigAuditWithAHangingNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		env := collecttest.Replay(t, harness.Recorded("trouble"), harness.WithFault(harness.Hangs, "w2", "disks"))
		_, p := collecttest.Behind(t, env)
		p.Deadline = 3 * time.Second
		a := harness.MustCall[*judge.Audit](t, env, "config_audit", `{}`)
		if a.Complete {
			t.Error("complete, although w2's disks were not told")
		}
		timedOut := false
		for _, x := range a.Problems {
			timedOut = timedOut || x.Code == show.Timeout && x.Node == "w2"
		}
		if !timedOut {
			t.Errorf("problems %v, want a TIMEOUT of w2", a.Problems)
		}
		if s := subjects(a); s["node/w1/sda"] == nil || s["guest/302"] == nil {
			t.Errorf("the other findings are missing: %v", s)
		}
	})
}

// In an audit of two clusters every subject begins with its cluster's name.
func TestConfigAuditOfTwoClusters(t *testing.T) {
	both := harness.Recorded("trouble")
	both.Machines = append(both.Machines, harness.Recorded("pve74-single").Machines...)
	env := collecttest.Replay(t, both, fixtures.Options{})
	a := harness.MustCall[*judge.Audit](t, env, "config_audit", `{"limit":500}`)
	for subject := range subjects(a) {
		if !strings.HasPrefix(subject, "werk/") && !strings.HasPrefix(subject, "pve7/") {
			t.Errorf("subject %s names no cluster", subject)
		}
	}
	if a.Summary.Clusters != 2 || a.Summary.Nodes != 4 {
		t.Errorf("got %+v", a.Summary)
	}
	for _, args := range []string{`{"subject":"guest/102"}`, `{"subject":"werk/guest/102"}`, `{"subject":"102"}`} {
		if one := harness.MustCall[*judge.Audit](t, env, "config_audit", args); one.Total != 1 {
			t.Errorf("%s: %d subjects, want 1", args, one.Total)
		}
	}
}

// Without root what only root could tell is unknown, never well.
func TestConfigAuditWithoutRoot(t *testing.T) {
	env := collecttest.Replay(t, harness.Recorded("trouble"), withoutRoot)
	a := harness.MustCall[*judge.Audit](t, env, "config_audit", `{"limit":500}`)
	if a.Complete || len(a.Problems) == 0 {
		t.Errorf("complete %v with %d problems", a.Complete, len(a.Problems))
	}
	for subject, codes := range subjects(a) {
		for _, c := range codes {
			if strings.HasPrefix(c, "SMART_") || c == "BACKUP_NONE" || c == "DISK_ORPHAN" {
				t.Errorf("%s %s: nobody read what it rests on", c, subject)
			}
		}
	}
	if s := subjects(a); s["storage/w1/tank"] == nil || s["cluster"] == nil {
		t.Errorf("what files tell is missing: %v", s)
	}
}

func TestConfigAuditFilters(t *testing.T) {
	env := collecttest.Replay(t, harness.Recorded("trouble"), fixtures.Options{})
	a := harness.MustCall[*judge.Audit](t, env, "config_audit", `{"min_severity":"critical"}`)
	if a.Summary.Warning != 0 || a.Summary.Info != 0 || a.Summary.Critical == 0 {
		t.Errorf("got %+v, want only critical findings", a.Summary)
	}
	if a := harness.MustCall[*judge.Audit](t, env, "config_audit", `{"code":"mac_duplicate"}`); a.Total != 1 || a.Items[0].Subject != "guest/302" {
		t.Errorf("got %+v", a.Items)
	}
	if _, err := harness.Call(t, env, "config_audit", `{"code":"NO_SUCH"}`); err == nil || session.AsError(err).Code != show.InvalidArgument {
		t.Errorf("an unknown code: got %v", err)
	}
}

func TestConfigAuditResolvesItsSubject(t *testing.T) {
	testbed.Slow(t)
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for want, spellings := range map[string][]string{
		"guest/107":         {"107", "vaultwarden", "VaultWarden", "CT107", "ct:107", "lxc/107", "guest/107", "CT 107 (vaultwarden)", "107 on pve2", "pve2/107"},
		"node/pve2/nvme0n1": {"pve2", "PVE2", "node/pve2", "pve2.lan", "pve2/nvme0n1"},
	} {
		for _, spelling := range spellings {
			a := harness.MustCall[*judge.Audit](t, env, "config_audit", `{"subject":"`+spelling+`"}`)
			if a.Summary.Critical != 1 || a.Items[0].Subject != want || !strings.HasPrefix(a.Summary.Line, "1 critical") {
				t.Errorf("%s: got %v, want the critical finding of %s", spelling, subjects(a), want)
			}
		}
	}
	for _, healthy := range []string{"pihole", "local", "storage/local", "job/nightly", "pve1/sda"} {
		if a := harness.MustCall[*judge.Audit](t, env, "config_audit", `{"subject":"`+healthy+`"}`); a.Summary.Critical != 0 {
			t.Errorf("%s: got %v", healthy, subjects(a))
		}
	}
	for spelling, want := range map[string]string{
		"nosuch":      "NOT_FOUND",
		"guest/999":   "NOT_FOUND",
		"node/pve9":   "NOT_FOUND",
		"vaultwardn":  "did you mean vaultwarden?",
		"vm107":       "belongs to CT 107 (vaultwarden)",
		"107 on pve1": "is on pve2",
	} {
		if _, err := harness.Call(t, env, "config_audit", `{"subject":"`+spelling+`"}`); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", spelling, err, want)
		}
	}
}
