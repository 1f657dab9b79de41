package sitecheck

import (
	"cmp"
	"slices"

	"pvelens/tools/collect/probes"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const (
	onDemand    = "a request would start the service or keep it awake"
	mayWakeDisk = uptime.MayWakeDisk
	noRoute     = "its proxy has no route for it"
	// mostOnPath ends a loop of proxies.
	mostOnPath = 64
)

// A restraint holds the limits of an endpoint that follow from its machines, and not from its responses.
type restraint struct{ skip, limit string }

// Restrain decides what each endpoint of the sites may be sent. It connects to none of them.
func (p *Plan) Restrain(chosen []*uptime.Site) {
	shielded := p.behindExcludedSites()
	concurrent.Parallel(chosen, func(_ int, site *uptime.Site) {
		// A watched site is asked although its container is off, because its proxy may know better.
		isOff := site.Rests((*uptime.Endpoint).GuestIsOff) || !site.Watched && site.Rests((*uptime.Endpoint).IsOff)
		for _, e := range site.Endpoints() {
			e.HealthPath = p.healthPathOf(site, e)
			for _, reached := range p.reachedThrough(site, e) {
				e.Limit = cmp.Or(e.Limit, p.harmTo(reached))
				if isTransmission(reached) {
					e.Transmission = reached.Key()
				}
				if p.isExcluded(reached) || p.isExcluded(site.Front) {
					e.Skip = isExcluded
				} else if slices.ContainsFunc(p.candidatesFor(reached), p.isExcluded) {
					e.Limit = mayBeExcluded
				}
			}
			if now := p.s.Now(); p.known.risksLockout(e, now) && p.known.waitForTransmission(e, now) >= recheckAfter {
				e.Limit = uptime.CountsLogins
			}
			if limit := shielded[socketOf(e)]; e == site.Front && e.Request.Name == "" && limit != "" {
				e.Skip, e.Limit = cmp.Or(show.If(limit == isExcluded, limit), e.Skip), limit
			}
			switch {
			case e.Skip == isExcluded, e.ListedAs != nil: // another machine may have taken over from a listed container
			case site.Unrouted: // the proxy's default server would answer, which may be any of its sites
				e.Skip = noRoute
			case isOff, e.IsOff():
				e.Skip = "its guest or container is not running"
			}
			if e.Skip != "" {
				continue
			}
			if err := probes.Check(p.s, p.inv, e.Request); err != nil {
				e.Skip = show.CleanError(err.Error())
			}
		}
	})
	p.restrained = map[*uptime.Endpoint]restraint{}
	for _, site := range chosen {
		for _, e := range site.Endpoints() {
			p.restrained[e] = restraint{e.Skip, e.Limit}
		}
	}
}

// reachedThrough returns an endpoint of a site, and all that a request to it may reach.
func (p *Plan) reachedThrough(site *uptime.Site, e *uptime.Endpoint) []*uptime.Endpoint {
	path := p.PathFrom(e)
	if e != site.Front || e.Path != "" {
		return path
	}
	if len(site.Upstreams) == 0 && e.Forwards {
		return append(path, p.upstreamsOf(p.known.Watchlist[site.URL()])...) // its route is no longer understood
	}
	return append(path, site.Upstreams...) // the profile may list one that no route shows
}

// PathFrom returns an endpoint, and all that a request to it may reach.
func (p *Plan) PathFrom(e *uptime.Endpoint) []*uptime.Endpoint {
	path := []*uptime.Endpoint{e}
	for i := 0; i < len(path) && len(path) < mostOnPath; i++ {
		path = append(path, p.behind(path[i])...)
	}
	return path
}

// harmTo says why no request may reach an endpoint, or returns "".
func (p *Plan) harmTo(e *uptime.Endpoint) string {
	switch {
	case p.hasSablier(e.Host):
		return onDemand
	case p.maySleep(e.Host):
		return mayWakeDisk
	}
	return e.Limit
}

// hasSablier reports whether a machine starts containers on demand. Which ones is not read.
func (p *Plan) hasSablier(h *services.Host) bool {
	type key struct{ *services.Host }
	has, _ := session.Once(p.s, key{h}, func() (bool, error) {
		return slices.ContainsFunc(h.Services, func(s services.Service) bool { return s.IsOneOf("sablier") }), nil
	})
	return has
}
