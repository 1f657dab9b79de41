package web

import (
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/profiles"
	"pvelens/tools/collect/sitelog"
	"pvelens/tools/judge"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/watch"
)

func TestALiveMonitorSparesTheNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		backend := &session.Backend{Profile: &profiles.Profile{Name: "lab"}, History: t.TempDir(), Now: time.Now}
		writer, err := sitelog.Open(backend.History, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		defer writer.Close()
		scans := 0
		d := &Door{caches: map[string]*lookout{}, Timelines: watch.NewTimelines(&session.Env{Open: func(string) (*session.Backend, error) { return backend, nil }})}
		d.scan = func(string) (*judge.Report, error) {
			scans++
			return &judge.Report{Status: judge.Status{Answer: show.Answer{CollectedAt: show.At(time.Now().Unix())}}}, nil
		}
		for _, step := range []struct {
			name, query string
			state       uptime.State // "" if the monitor has stopped
			minutes     int
			want        int
		}{
			{"steady", "", uptime.Up, 70, 2},
			{"an outage", "", uptime.Down, 20, 1},
			{"fresh gauges were asked for", "?max_age=1m", uptime.Down, 20, 4},
			{"no monitor", "", "", 20, 4},
		} {
			scans = 0
			for range step.minutes {
				if step.state != "" {
					if err := writer.Record(time.Now(), []timeline.Observation{{Row: uptime.Row{URL: "https://a.example", State: step.state}}}); err != nil {
						t.Fatal(err)
					}
				}
				d.update(httptest.NewRecorder(), httptest.NewRequest("GET", "/update", nil), d.cache("lab"))
				d.summary(httptest.NewRecorder(), httptest.NewRequest("GET", "/summary.json"+step.query, nil), d.cache("lab"))
				time.Sleep(time.Minute)
			}
			if synctest.Wait(); scans != step.want {
				t.Errorf("%s: %d scans, want %d", step.name, scans, step.want)
			}
		}
	})
}
