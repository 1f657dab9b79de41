package logquote

import (
	"testing"
	"time"

	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/probe"
)

func TestASiteWhosePortIsClosedHasALastWorkingTime(t *testing.T) {
	worked := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	front := &uptime.Endpoint{Host: &services.Host{}, Closed: true, Past: uptime.Record{WorkedAt: worked, Usual: 200}}
	if p := ProbesOf([]*uptime.Site{{Front: front, Stranded: true}}); !p.SiteFails || !p.WorkedAt.Equal(worked) {
		t.Errorf("%+v", p)
	}
	front.Closed, front.Result = false, probe.Result{Outcome: probe.Connected}
	if p := ProbesOf([]*uptime.Site{{Front: front, Stranded: true}}); !p.SiteFails || !p.WorkedAt.IsZero() {
		t.Errorf("a handshake with its proxy counts: %+v", p)
	}
}

// Otherwise, errors from before the site last worked would be quoted as those of its outage.
func TestASiteThatAwaitsRoutineWorkStillFails(t *testing.T) {
	worked := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	front := &uptime.Endpoint{
		Host: &services.Host{}, Result: probe.Result{Outcome: probe.Answered, Status: 500}, Past: uptime.Record{WorkedAt: worked, Usual: 200},
	}
	site := &uptime.Site{Front: front, Excuse: "its database has just started", AwaitsWork: true}
	if p := ProbesOf([]*uptime.Site{site}); !p.SiteFails || !p.WorkedAt.Equal(worked) || site.Excuse == "" {
		t.Errorf("got %+v, and the excuse %q", p, site.Excuse)
	}
}
