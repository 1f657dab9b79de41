package tools

import (
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/history/sitealert"
	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/topics/watch"
)

func TestFrequentRequestsKeepNoDiskAwake(t *testing.T) {
	const busyDisk = `{"smartctl":{},"smart_status":{"passed":true},"ata_smart_attributes":{"table":[{"id":3,"name":"Spin_Up_Time"}]}}` + "\n"
	sc := scenarios.Variant(t, "probes-sleeping-disk", map[string]string{"birch/smart+sda.out": busyDisk})
	sc.Probes = "* * 200\nlookup * 10.20.0.101"
	dir := t.TempDir()
	patrol := sitecheck.NewPatrol()
	for _, step := range []struct {
		later       time.Duration
		wantRequest bool
	}{{0, false}, {23 * time.Hour, false}, {25 * time.Hour, true}} {
		newProcess := func() *session.Env {
			env := collecttest.Replay(t, sc, fixtures.Options{})
			backend, _ := env.Open("") // a replay always opens
			backend.Source, backend.History, backend.Now = "", dir, func() time.Time { return sc.Clock.Add(step.later) }
			return env
		}
		if _, _, err := watch.Scan(t.Context(), newProcess(), "", true, func(_ *session.Session, r *scan.Result) { patrol.Adopt(r.Plan) }); err != nil {
			t.Fatal(err)
		}
		s, _ := watch.OpenSession(t.Context(), newProcess(), "") // a replay always opens
		sightings := patrol.Round(s, nil)
		s.Close()
		notes := model.Find(sightings, func(seen sitealert.Sighting) bool { return seen.URL == "https://notes.example.org" })
		if got := !notes.Site.Front.Request.HandshakeOnly; got != step.wantRequest || notes.State != uptime.Up {
			t.Errorf("after %s: requested %t, state %s", step.later, got, notes.State)
		}
	}
}
