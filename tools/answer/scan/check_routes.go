package scan

import (
	"slices"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:    "routes",
		Title: "Routes of reverse proxies that used to work",
		Scope: judge.ScopeHost,
		Codes: []string{"ROUTE_ADDRESS_STALE", "ROUTE_GONE"},
	}, checkRoutes)
}

func checkRoutes(t *Target) []*judge.Finding {
	record, _ := baseline.Load(t.Session).For(t.surveyed.Host)
	if len(record.Routes)+len(record.GoneRoutes) == 0 {
		t.NotApplicable("no earlier scan has seen a route here")
		return nil
	}
	proxy, err := sites.Read(t.Session, t.Place, t.surveyed.Host)
	if err != nil {
		t.Miss(err)
	}
	earlier := []services.Host{record.Recall(services.Host{Subject: proxy.Subject})}
	proxy = sites.Link([]services.Host{proxy}, earlier, t.Session.Profile.ProbeDomains)[0]
	quiet := t.Session.Isolated() // the guests' own checks report what cannot be read
	guests := upstreamGuests(quiet, proxy)
	var linked []services.Host
	if len(judge.StaleRoutes(&t.Target, proxy, guests))+len(proxy.GoneRoutes) > 0 { // unless another machine has taken over
		all := survey.All(quiet, inventory.Last(quiet), survey.Runtimes(quiet, inventory.Last(quiet)))
		others := show.Only(all, func(h services.Host) bool { return h.Subject != proxy.Subject })
		remembered, _ := baseline.Known(quiet)
		linked = sites.Survey(quiet, inventory.Last(quiet), slices.Insert(others, 0, proxy), remembered)
		proxy = linked[0]
	}
	t.listed = judge.RouteSigns(proxy)
	isUnread := func(h services.Host) bool { return h.State != services.Stopped && !h.Has(services.PortsPart) }
	if slices.ContainsFunc(guests, isUnread) || slices.ContainsFunc(proxy.Routes, func(r routes.Route) bool { return r.Remembered }) {
		t.Settle(t.Subject, false, "ROUTE_ADDRESS_STALE")
	}
	return slices.Concat(judge.StaleRoutes(&t.Target, proxy, guests), judge.GoneRoutes(&t.Target, proxy, linked))
}

// upstreamGuests surveys the guests to which routes used to lead, by commands that a scan sends anyway.
func upstreamGuests(s *session.Session, proxy services.Host) []services.Host {
	subjects := map[string]bool{}
	for _, r := range proxy.Routes {
		for _, u := range r.Upstreams {
			if u.Proven && !r.Remembered && u.Subject != proxy.Subject {
				subjects[u.Subject] = true
			}
		}
	}
	var places []*inventory.Place
	for subject := range subjects {
		if p := sites.Guests(s, inventory.Last(s))[subject]; p != nil {
			places = append(places, p)
		}
	}
	return append(concurrent.Each(places, func(p *inventory.Place) services.Host { return survey.Guest(s, p, nil) }), proxy)
}
