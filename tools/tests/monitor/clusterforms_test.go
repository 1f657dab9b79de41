package monitor

import (
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/tests/harness"
)

const (
	membersFile = "birch/root/etc/pve/.members"
	oneMember   = `{"nodename":"birch","version":3,"cluster":{"name":"grove","version":1,"nodes":1,"quorate":1},"nodelist":{"birch":{"id":1,"online":1}}}`
)

// inCluster is a scenario after pvecm create, with only the stored baseline.
func inCluster(t *testing.T, name string) fixtures.Scenario {
	return scenarios.Variant(t, name, map[string]string{"baseline": "", membersFile: oneMember})
}

func TestStoredStateFollowsANodeIntoItsCluster(t *testing.T) {
	const outage = "10.20.0.101:443 buy.example.org 502\n10.20.0.103:8080 * refused"
	w := newSiteWatch(t, "probes-healthy")
	w.sc.Baseline = ""
	w.expect("", "")
	w.sc = scenarios.Variant(t, "probes-container-removed", map[string]string{"baseline": ""})
	w.expect(outage, "new SITE_DOWN")
	sites := func() string {
		status := harness.MustCall[*judge.Status](t, w.env(outage), "status", `{}`)
		return status.Needs[0].Summary + " " + status.Fine[2].Text
	}
	before := sites()
	folder, now := history.Folder(w.dir), w.sc.Clock
	if err := folder.ChangePauses(now, func([]history.Pause) []history.Pause {
		return []history.Pause{{Place: "birch/guest/104", Until: now.Add(time.Hour)}}
	}); err != nil {
		t.Fatal(err)
	}

	w.sc = inCluster(t, "probes-container-removed")
	w.expect(outage, "")
	if after := sites(); after != before || !strings.Contains(after, "was removed") {
		t.Errorf("alone: %s\nin a cluster: %s", before, after)
	}
	if pauses, _ := folder.Pauses(now); len(pauses) != 1 || pauses[0].Place != "grove/guest/104" {
		t.Errorf("pauses: %+v", pauses)
	}
	w.sc = inCluster(t, "probes-healthy")
	w.expect("", "resolved SITE_DOWN")
}

func TestAFormingClusterRepeatsNoAlertAndKeepsAcceptances(t *testing.T) {
	w := newSiteWatch(t, "kernel-of-debian")
	w.expect("", "new KERNEL_UNSUITABLE")
	known := w.state.Findings[0]
	w.sc = inCluster(t, "kernel-of-debian")
	w.expect("", "")
	acceptance := history.Accept(&known.Finding, known.Place, known.Name, w.sc.Clock.Add(time.Hour), "known")
	if err := history.Folder(w.dir).SetAccepted(w.sc.Clock, acceptance); err != nil {
		t.Fatal(err)
	}
	if status := harness.MustCall[*judge.Status](t, w.env(""), "status", `{}`); status.Accepted != 1 {
		t.Errorf("%s is not accepted: %+v", known.Place, status.Needs)
	}
}

func TestTheSiteOfARemovedContainerStaysDownInANewCluster(t *testing.T) {
	const outage = "10.20.0.103:8013 * refused"
	g := harness.BehindNginx()
	g.Add(harness.Container{Name: "grafana", Network: "edge", Sockets: "*:3000", Exposed: 3000, Published: 8013})
	w := &siteWatch{t: t, sc: g.Scenario(t), dir: t.TempDir(), onlySites: true}
	w.expect("", "")
	g = harness.BehindNginx()
	g.Entries[membersFile] = oneMember
	w.sc = g.Scenario(t)
	w.expect(outage, "new SITE_DOWN")
}
