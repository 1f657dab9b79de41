package find

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
	"pvelens/tools/topics/endpoints"
)

// searchSites matches the names of sites, and of the services and guests behind them. Only a host name
// or URL is worth reading the proxies; for other texts, the baseline has to do.
func (f *finder) searchSites(runtimes []model.RuntimeAnswer) {
	quiet := f.s.Isolated()
	quiet.Whole = true
	request, isSite := routes.ParseSite(string(f.query.text))
	var hosts []services.Host
	if isSite {
		hosts = endpoints.WithSites(quiet, f.inv, survey.AllFor(quiet, f.inv, runtimes, survey.WithUnlistedPorts(quiet)))
	} else if remembered, ok := baseline.Known(quiet); ok || len(f.s.Profile.Sites) > 0 {
		hosts = sites.Link(survey.Hosts(quiet, f.inv), remembered, f.s.Profile.ProbeDomains)
	}
	entrances := sites.Find(hosts, request)
	shown, inClosedMachine := map[routes.Site]bool{}, map[routes.Site]bool{}
	for _, h := range hosts {
		for _, site := range h.Sites[""] {
			inClosedMachine[site.Site] = true
		}
	}
	for _, h := range hosts {
		for _, unit := range slices.Sorted(maps.Keys(h.Sites)) {
			state := model.ValueOr(locate.Find(h.Services, unit), services.Service{}).State
			for _, site := range h.Sites[unit] {
				if site.Forwarded && inClosedMachine[site.Site] {
					continue
				}
				isRequested := slices.ContainsFunc(entrances, func(e sites.Entrance) bool { return e.Site == site.Site })
				isOfMatch := !site.Forwarded && (f.query.text.in(unit) || f.query.text.in(h.Name))
				if isRequested || isOfMatch || f.query.text.in(site.Host) {
					why := show.Either(site.Forwarded, "forwarded by ", "served by ") + cmp.Or(show.ID(unit), fmt.Sprint("port ", site.ServicePort))
					f.add(Find{What: "site", Name: site.URL(), Where: h.Who, State: string(state), Why: why})
					shown[site.Site] = true
				}
			}
		}
	}
	f.searchListedSites(hosts, shown)
}

// searchListedSites matches the sites of the profile, whether or not their services were found.
func (f *finder) searchListedSites(hosts []services.Host, shown map[routes.Site]bool) {
	requested, _ := sites.FindListed(f.s, string(f.query.text))
	for _, r := range sites.Listed(f.s, hosts) {
		u := r.Upstreams[0]
		h := model.ValueOr(model.Find(hosts, func(h services.Host) bool { return h.Subject == u.Subject }), services.Host{Who: show.ID(u.Host)})
		if !shown[r.Site] && (r.Site == requested.Site || f.query.text.in(r.Host) || f.query.text.in(h.Name)) {
			f.add(Find{What: "site", Name: r.URL(), Where: h.Who, Why: "listed in the profile"})
			shown[r.Site] = true
		}
	}
}
