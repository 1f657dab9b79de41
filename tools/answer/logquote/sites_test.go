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
func TestAnExcusedSiteStillFails(t *testing.T) {
	worked := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	front := &uptime.Endpoint{
		Host: &services.Host{}, Result: probe.Result{Outcome: probe.Answered, Status: 500}, Past: uptime.Record{WorkedAt: worked, Usual: 200},
	}
	for name, site := range map[string]*uptime.Site{
		"routine work":      {Front: front, Excuse: "its database has just started", AwaitsWork: true},
		"an accepted fault": {Front: front, Excuse: "its disk is full"},
		"a start":           {Front: front, Starting: "its container has just started"},
	} {
		if p := ProbesOf([]*uptime.Site{site}); !p.SiteFails || !p.WorkedAt.Equal(worked) {
			t.Errorf("%s: got %+v", name, p)
		}
		if site.State() != uptime.Off {
			t.Errorf("%s: the site has lost its excuse", name)
		}
	}
}

func TestASiteThatWasShutDownDoesNotFail(t *testing.T) {
	front := &uptime.Endpoint{Host: &services.Host{State: services.Stopped}}
	site := &uptime.Site{Front: front, Stranded: true, Excuse: "its guest was shut down"}
	if p := ProbesOf([]*uptime.Site{site}); p.SiteFails {
		t.Errorf("got %+v", p)
	}
}
