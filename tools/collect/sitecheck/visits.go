package sitecheck

import (
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/probe"
	"pvelens/tools/session"
)

// A Visit is what probes have shown of a visitor's way to a site.
type Visit struct {
	// RedirectsTo is where its front page last led. IsCurrent is set if that page is still being asked.
	RedirectsTo probe.HostDigest
	IsCurrent   bool
	// ResolvesLocally is set if its name led straight to its machine.
	ResolvesLocally bool
}

// Visits returns, by URL, what earlier probes and those of a plan have seen. plan may be nil. It sends nothing.
func Visits(s *session.Session, plan *Plan) map[string]Visit {
	visits := map[string]Visit{}
	add := func(url string, front uptime.Record, isLocal bool) {
		if !front.SeenAt.IsZero() {
			visits[url] = Visit{front.RedirectsTo, front.Redirect() != "", isLocal || visits[url].ResolvesLocally}
		}
	}
	known, _ := storedMemory(s) // it is empty then
	for url, site := range known.Watchlist {
		if len(site.Endpoints) > 0 {
			add(url, known.Endpoints[site.Endpoints[0]], known.Names[url].Direct)
		}
	}
	if plan != nil {
		for _, site := range plan.Distinct() {
			add(site.URL(), site.Front.Past, !site.NameLedHereAt.IsZero())
		}
	}
	return visits
}
