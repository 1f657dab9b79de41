package sitecheck

import (
	"maps"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/probes"
	"pvelens/tools/history/sitealert"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Recall gives the patrol the sites that are known without SSH, until a scan replaces them. The listed
// devices are asked, because they need no verified address. The other watched sites are [sitealert.Unwatched].
// It returns all sites of the patrol.
func (p *Patrol) Recall(s *session.Session) []sitealert.Sighting {
	defer p.lock()()
	if !probes.AreOn(s) {
		return nil
	}
	plan := &Plan{s: s, known: knownMemory(s), byURL: map[string]*uptime.Site{}, found: map[*uptime.Site]knownSite{}}
	plan.addDevices(nil)
	for _, device := range plan.Sites {
		plan.recallDevice(device)
	}
	for _, url := range slices.Sorted(maps.Keys(plan.known.Watchlist)) {
		k := plan.known.Watchlist[url]
		site := &uptime.Site{Site: k.Route.Site, Front: plan.frontOnMissingMachine(k), Watched: true}
		site.Front.Skip = "addresses cannot be verified without SSH"
		_, notAnAddress := netip.ParseAddr(strings.Trim(k.Route.Host, "[]"))
		if wasDevice := k.Source == fromProfile && notAnAddress == nil; k.Watched && !k.ShutDown && !wasDevice && plan.byURL[url] == nil {
			plan.add(site, k)
		}
	}
	p.posts = slices.DeleteFunc(p.posts, func(at *post) bool {
		listed := plan.byURL[at.scanned.URL]
		return at.pattern.Front.Request.Listed && (listed == nil || !listed.Front.Request.Listed)
	})
	for _, site := range plan.Sites {
		site.Name = plan.known.Watchlist[site.URL()].Name
		isKnown := slices.ContainsFunc(p.posts, func(at *post) bool { return at.scanned.URL == site.URL() })
		if !isKnown && (site.Front.Request.Listed || !p.hasAdopted) {
			p.posts = append(p.posts, &post{pattern: *site, scanned: site.Row(s.Now()), hasResponded: true, isUnread: true})
		}
	}
	return show.Each(p.posts, (*post).unseen)
}

// recallDevice gives an entry what the scans have learned about it.
func (p *Plan) recallDevice(site *uptime.Site) {
	front := site.Front
	k, isKnown := p.known.Watchlist[site.URL()]
	if isKnown && k.Machine != front.Host.Place { // it is a port of a guest or node
		front.Host = new(*front.Host)
		front.Host.Place, front.Request.Machine, front.Limit = k.Machine, k.Machine, "the limits of its machine are not known without SSH"
	}
	if site.Watched = (!isKnown || k.Watched && !k.ShutDown) && !p.isExcluded(front); !site.Watched {
		front.Skip = "it is retired, shut down or in probe_exclude"
	}
}
