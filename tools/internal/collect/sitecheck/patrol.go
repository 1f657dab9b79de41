package sitecheck

import (
	"context"
	"slices"
	"sync"
	"time"

	"pvelens/tools/ask"
	"pvelens/tools/internal/decode/probe"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/show"
)

// A Patrol asks the sites of the last scan again, without SSH. It sends no more than that scan was
// allowed to. The zero value has no sites.
type Patrol struct {
	mu        sync.Mutex
	posts     []*post
	read      []probe.Request // those of the sites whose machines the last scan could read
	clearance ask.Clearance
	memory    sharedMemory
}

// A post is one site of a patrol.
type post struct {
	// pattern has the limits of each endpoint, and no results.
	pattern uptime.Site
	scanned uptime.Row
	// worked is set if the scan found nothing wrong, so that probes alone can judge the site.
	worked bool
	// responded and hadBadCertificate are what the alerts were last based on.
	responded, hadBadCertificate bool
	// hasBadCertificate and latest come from the last round.
	hasBadCertificate bool
	latest            *uptime.Site
}

// A Change is how a site differs from what its alerts are based on.
type Change int

// The changes.
const (
	Unchanged Change = iota
	Fails
	Recovers
	// Retired is a site that is down, and that its owner has given up since.
	Retired
	// CertificateTurns is a site that responds, and whose certificate has gone bad or is good again.
	CertificateTurns
)

// A Sighting is what a patrol has seen of one site.
type Sighting struct {
	uptime.Row
	Change Change
	// Site must not be changed.
	Site *uptime.Site
}

// Adopt replaces the sites with those of a scan, once it has asked and explained them. plan is nil if
// the scan did not get that far. The sites from [Patrol.Unread] stay, and count as reported.
func (p *Patrol) Adopt(plan *Plan, unread []*uptime.Site) {
	p.mu.Lock()
	defer p.mu.Unlock()
	kept := map[string]*post{}
	for _, site := range unread {
		if i := slices.IndexFunc(p.posts, func(at *post) bool { return at.scanned.URL == site.URL() }); i >= 0 {
			at := p.posts[i]
			kept[site.URL()], at.responded, at.hadBadCertificate = at, site.Responds(), at.hasBadCertificate
		}
	}
	if plan == nil || plan.IsPartial() && len(p.posts) > 0 { // a full disk may also have kept commands from running
		return
	}
	p.posts, p.read = nil, nil
	for _, site := range plan.Distinct() {
		at := kept[site.URL()]
		if state := site.State(); at == nil {
			at = &post{
				pattern: plan.patternOf(site), scanned: site.Row(plan.s.Judged),
				worked: state == uptime.Up || state == uptime.Reachable, responded: site.Responds(),
				hadBadCertificate: site.HasBadCertificate(plan.s.Judged),
			}
			p.read = append(p.read, requestsOf(&at.pattern)...)
		}
		p.posts = append(p.posts, at)
	}
	p.clearance = p.clearance.Renew(plan.s, plan.inv, p.read)
}

// Renew verifies the addresses again.
func (p *Patrol) Renew(s *ask.Session, inv *ask.Inventory) {
	p.mu.Lock()
	clearance, requests := p.clearance, p.read
	p.mu.Unlock()
	clearance = clearance.Renew(s, inv, requests) // which may wait for a node
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clearance = clearance
}

// patternOf returns a site as it was before it was asked, with the further limits of frequent probes.
func (p *Plan) patternOf(site *uptime.Site) uptime.Site {
	pattern := site.Copy()
	pattern.NameFault, pattern.FailingSince = "", time.Time{}
	for i, e := range site.Endpoints() {
		next, before := pattern.Endpoints()[i], p.restrained[e]
		next.Skip, next.Limit, next.Postponed, next.Result = before.skip, before.limit, false, probe.Result{}
		if next.Limit == "" && !p.disksNeverRest(p.reachedThrough(site, e)) {
			next.Limit = "frequent requests could keep a disk awake"
		}
		if i > 0 && (!e.Past.Worked() || e.IsShielded() || site.Front.Serves()) {
			next.Skip = "only scans ask it"
		}
	}
	if front := pattern.Front; front.Skip == noRoute && site.Watched && front.Past.Succeeded() && hasNoDefaultSite(site.Front) {
		front.Skip = "" // a route that comes back with its container is noticed at once
	}
	return pattern
}

// hasNoDefaultSite reports whether a proxy passes no request on for which it lacks a route.
func hasNoDefaultSite(front *uptime.Endpoint) bool {
	return front.Service.IsOneOf("traefik", "caddy") && front.Host.Has(services.RoutesPart) && len(rootRoutes(front)) == 0
}

func requestsOf(site *uptime.Site) []probe.Request {
	asked := show.Only(site.Endpoints(), func(e *uptime.Endpoint) bool { return e.Skip == "" })
	return show.Each(asked, func(e *uptime.Endpoint) probe.Request { return e.Request })
}

// Unread returns the latest probes of the sites that a scan could not read or ask. plan is nil if
// it did not get as far as the sites.
func (p *Patrol) Unread(plan *Plan) (unread []*uptime.Site) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, at := range p.posts {
		site := at.latest
		if site == nil || !site.Front.WasAsked() || site.Front.Host.Kind == uptime.BackupServer { // which may be asleep
			continue
		}
		if (at.worked || site.Responds()) && (plan == nil || plan.couldNotRead(site.URL())) {
			unread = append(unread, at.judged())
		}
	}
	return unread
}

// IsPartial reports whether a patrol keeps its sites instead of adopting those of the plan, which may be nil.
func (p *Plan) IsPartial() bool { return p == nil || p.wasUnsaved }

func (p *Plan) couldNotRead(url string) bool {
	site := p.byURL[url]
	if p.wasUnsaved {
		return site == nil || site.State() != uptime.Down && site.State() != uptime.Off
	}
	return site != nil && site.State() == uptime.Unknown && site.Front.Host.State == services.Unknown
}

// judged returns the latest probes without the conclusions of the scan before them.
func (at *post) judged() *uptime.Site {
	site := at.latest.Copy()
	site.Excuse, site.Starting, site.Cause, site.Explanation = "", "", "", uptime.Explanation{}
	site.AwaitsWork = false
	return &site
}

// HidesRecovery reports whether a site is down in a way that its probes do not show.
func (p *Patrol) HidesRecovery() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(p.posts, func(at *post) bool {
		front := at.pattern.Front
		return at.scanned.State == uptime.Down && (at.responded || front.Skip != "" || front.Limit != "")
	})
}

// Ask probes every site once, and again if it begins to fail.
func (p *Patrol) Ask(s *ask.Session) []Sighting {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.posts) == 0 {
		return nil
	}
	sites := show.Each(p.posts, func(at *post) *uptime.Site { return new(at.pattern.Copy()) })
	p.memory.use(s, func(m *memory) {
		r := round{Plan: &Plan{s: s}, memory: m, occasion: onPatrol}
		r.probe = func(ctx context.Context, request probe.Request) probe.Result {
			return p.clearance.Probe(ctx, s, request)
		}
		m.expireRefusals(s.Now())
		for i, at := range p.posts {
			if at.wasRetired(m) { // its records are gone, so an error page would pass for its usual response
				sites[i].Front.Skip, sites[i].Upstreams = "it was retired", nil
			}
		}
		lookups := r.ask(sites)
		if !slices.ContainsFunc(sites, (*uptime.Site).Responds) && m.Origin.wasLeft(s) {
			for _, e := range endpointsOf(sites) {
				e.Result, e.Skip = probe.Result{}, "this computer has left the network"
			}
			return
		}
		r.remember(sites, lookups)
		for i, site := range sites {
			for _, u := range site.Upstreams { // it let this computer in at the scan, so no firewall explains it
				u.Closed = u.Closed || u.IsShielded()
			}
			if p.posts[i].worked {
				r.dateFailureOf(site)
			}
		}
	})
	sightings := make([]Sighting, len(sites))
	for i, at := range p.posts {
		at.latest, at.hasBadCertificate = sites[i], sites[i].HasBadCertificate(s.Now())
		sightings[i] = at.sighting(s)
		if at.wasRetired(p.memory.memory) {
			sightings[i].Change = Retired
		}
	}
	return sightings
}

func (at *post) wasRetired(m *memory) bool {
	return at.scanned.State == uptime.Down && !m.RetiredAt[at.scanned.URL].IsZero()
}

func (at *post) sighting(s *ask.Session) Sighting {
	site := at.latest
	seen, now := Sighting{Row: at.scanned, Site: site}, site.Row(s.Now())
	switch responds := site.Responds(); {
	case responds && !at.responded:
		seen.Change, seen.State, seen.Note = Recovers, uptime.Up, ""
	case at.worked && !responds:
		seen.Row = now
		seen.Change = show.Either(at.responded && now.State == uptime.Down, Fails, Unchanged)
	case at.worked && now.State == uptime.Up: // the scan may have sent it only a handshake
		seen.State, seen.Note = uptime.Up, ""
	}
	if at.worked && seen.Change == Unchanged && now.Certificate != "" && at.hasBadCertificate != at.hadBadCertificate {
		seen.Change = CertificateTurns
	}
	seen.State, seen.Note = site.FromOutside(seen.State, seen.Note)
	if now.ResponseS != nil || now.Status != 0 {
		seen.Status, seen.ResponseS = now.Status, now.ResponseS
	}
	return seen
}

// Save stores what the patrol has learned, so that a scan knows when a failure began.
func (p *Patrol) Save(s *ask.Session) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.memory.flush(s)
}
