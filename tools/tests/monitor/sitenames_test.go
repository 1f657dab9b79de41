package monitor

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/collect/sitelog"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/changes"
	"pvelens/tools/topics/why"
)

const assistantURL = "http://10.20.0.104:8123"

func withHomeAssistant(t *testing.T, fails bool) fixtures.Scenario {
	return scenarios.Variant(t, "probes-healthy", map[string]string{
		"probes": show.If(fails, "10.20.0.104:8123 * 500\n") + "* * 200\n", "baseline": "",
		harness.EvidenceDir + "guest-104-services.txt": "address 10.20.0.104\nnginx.service nginx boot *:80\nsmart.service homeassistant boot *:8123\n",
	})
}

func TestASiteWithOnlyAnAddressGoesByItsName(t *testing.T) {
	testbed.NotQuick(t)
	t.Parallel()
	const label = `^Home Assistant \(10.20.0.104:8123\) `
	fails := false
	withMonitorOf(t, func(m *monitored) fixtures.Scenario { return withHomeAssistant(m.t, fails) }, func(m *monitored) {
		m.pause("home-assistant", 5*time.Minute)
		fails = true
		m.expectAfter(4 * time.Minute)
		m.await(4*time.Minute, label+".*500")
		board, err := sitelog.Read(m.dir)
		if err != nil || !slices.ContainsFunc(board.Sites, func(s timeline.Site) bool {
			return s.URL == assistantURL && s.Name == "Home Assistant" && len(s.Path) == 2 && s.Path[1].State == uptime.StepFails
		}) {
			m.t.Errorf("the page lacks its name or its path: %+v, %v", board, err)
		}
		fails = false
		m.expectAfter(2*time.Minute, label+"is back")
		env := m.ownerEnv()
		if events := harness.MustCall[*changes.ChangeList](m.t, env, "what_changed", `{"guest":"Home Assistant"}`).Items; len(events) == 0 || events[0].About[0] != "10.20.0.104:8123" {
			m.t.Errorf("its name finds no outage: %+v", events)
		}
	})
}

func TestWhyTakesTheNameOfASite(t *testing.T) {
	t.Parallel()
	sc := fixtures.HomelabOnline()
	sc.Probes = "* * 200"
	for name, want := range map[string]string{
		"Sonarr (192.168.1.33:8989)": "Sonarr", "Pi-hole on pihole-2": "Pi-hole on pihole-2", "proxmox-ui-on-pve2": "Proxmox UI on pve2",
	} {
		diagnosed, err := harness.Call(t, harness.ScenarioEnv(t, sc), "why", harness.SubjectArgs(name))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if sites := diagnosed.(*why.DiagnosisReport).Sites; len(sites) != 1 || sites[0].Name != want {
			t.Errorf("%s: got %+v", name, sites)
		}
	}
}

func TestAnAlertThatWasOpenedWithoutANameCarriesOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &siteWatch{t: t, dir: t.TempDir()}
		var sent []string
		for _, fails := range []bool{false, true, true, false} {
			w.sc, w.later = withHomeAssistant(t, fails), w.later+time.Minute
			_, look := harness.ScanForLosses(t, w.env(w.sc.Probes))
			next := look.After(w.state)
			for _, p := range show.Only(history.News(w.state, next, judge.Warning), func(p history.Piece) bool { return p.Key == assistantURL }) {
				sent = append(sent, p.What)
			}
			for i := range next.Findings {
				f := &next.Findings[i]
				f.SiteNames, f.Summary, f.Message = nil, "other words", "other words"
			}
			w.state = next
		}
		if !slices.Equal(sent, []string{history.New, history.Resolved}) {
			t.Errorf("sent %q", sent)
		}
	})
}
