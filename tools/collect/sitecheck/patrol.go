package sitecheck

import (
	"context"
	"slices"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/probes"
	"pvelens/tools/history/sitealert"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/probe"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Patrol asks the sites of the last scan again, without SSH. It sends no more than that scan was
// allowed to. Its methods may be called concurrently.
type Patrol struct {
	// turn is the lock. It is held while probes wait, which simulated time does not allow of a mutex.
	turn       chan struct{}
	posts      []*post
	hasAdopted bool
	read       []probe.Request // those of the sites whose machines the last scan could read
	clearance  probes.Clearance
	memory     sharedMemory
}

// NewPatrol returns one without sites.
func NewPatrol() *Patrol { return &Patrol{turn: make(chan struct{}, 1)} }

func (p *Patrol) lock() (unlock func()) {
	p.turn <- struct{}{}
	return func() { <-p.turn }
}

// Adopt replaces the sites with those of a scan, once it has asked and explained them. plan is nil if the scan
// did not get that far. It returns what the scan saw of every site. Those that it could not read stay as they were.
func (p *Patrol) Adopt(plan *Plan) (sightings []sitealert.Sighting) {
	var adopted []*post
	var read []probe.Request
	if plan != nil {
		adopted = show.Each(plan.Distinct(), plan.postOf)
		for _, at := range adopted {
			read = append(read, requestsOf(&at.pattern)...)
		}
	}
	isAdopted := plan != nil && (!plan.wasUnsaved || !p.hasAdopted) // a full disk may also have kept commands from running
	if isAdopted {
		p.hasAdopted, p.read = true, read
		p.Renew(plan.s, plan.inv)
	}
	defer p.lock()()
	earlier := map[string]*post{}
	for _, at := range p.posts {
		earlier[at.scanned.URL], at.isUnread = at, true
	}
	if !isAdopted {
		return show.Each(p.posts, (*post).unseen)
	}
	for i, site := range plan.Distinct() {
		was := earlier[site.URL()]
		if was != nil && site.State() != uptime.Down && !site.Front.WasAsked() && site.Front.Host.State == services.Unknown {
			adopted[i], sightings = was, append(sightings, was.unseen())
			continue
		}
		if was != nil && !site.Front.WasAsked() {
			adopted[i].frontFailed = was.frontFailed
		}
		sightings = append(sightings, adopted[i].sighting(site.Undiagnosed(), plan.s.Judged, plan.askedAt))
	}
	p.posts = adopted
	return sightings
}

// IsPartial reports whether a patrol keeps its sites instead of adopting those of the plan, which may be nil.
func (p *Plan) IsPartial() bool { return p == nil || p.wasUnsaved }

// Renew verifies the addresses again. It must not run beside [Patrol.Adopt].
func (p *Patrol) Renew(s *session.Session, inv *inventory.Inventory) {
	clearance := p.clearance.Renew(s, inv, p.read) // which may wait for a node
	defer p.lock()()
	p.clearance = clearance
}

func requestsOf(site *uptime.Site) []probe.Request {
	asked := show.Only(site.Endpoints(), func(e *uptime.Endpoint) bool { return e.Skip == "" })
	return show.Each(asked, func(e *uptime.Endpoint) probe.Request { return e.Request })
}

// Round probes every site once, except those with some URLs.
func (p *Patrol) Round(s *session.Session, except []string) []sitealert.Sighting {
	return p.ask(s, func(at *post) bool { return !slices.Contains(except, at.scanned.URL) })
}

// Confirm probes the sites with some URLs.
func (p *Patrol) Confirm(s *session.Session, urls []string) []sitealert.Sighting {
	return p.ask(s, func(at *post) bool { return slices.Contains(urls, at.scanned.URL) })
}

// CatchUp probes the sites that are [sitealert.Waiting].
func (p *Patrol) CatchUp(s *session.Session) []sitealert.Sighting {
	return p.ask(s, func(at *post) bool { return at.isWaiting })
}

func (p *Patrol) ask(s *session.Session, isChosen func(*post) bool) (sightings []sitealert.Sighting) {
	defer p.lock()()
	posts := show.Only(p.posts, isChosen)
	if len(posts) == 0 {
		return nil
	}
	sites := show.Each(posts, func(at *post) *uptime.Site { return new(at.pattern.Copy()) })
	p.memory.use(s, func(m *memory) {
		r := round{Plan: &Plan{s: s}, memory: m, occasion: onPatrol}
		r.probe = func(ctx context.Context, request probe.Request) probe.Result {
			return p.clearance.Probe(ctx, s, request)
		}
		for _, at := range p.posts {
			if at.front != nil && !isChosen(at) {
				r.others = append(r.others, at.front)
			}
		}
		r.askPosts(posts, sites)
		for i, at := range posts {
			at.learn(sites[i], s.Now())
			r.dateFailureOf(sites[i])
			sightings = append(sightings, at.sighting(sites[i], s.Now(), time.Time{}))
		}
	})
	return sightings
}

// askPosts sets the results of the sites, of which each is a copy of its post's pattern.
func (r round) askPosts(posts []*post, sites []*uptime.Site) {
	r.expireRefusals(r.s.Now())
	var unresolved []*uptime.Site
	for i, at := range posts {
		url := at.scanned.URL
		at.isRetired = at.pattern.Watched && !r.Watchlist[url].Watched && !r.RetiredAt[url].IsZero()
		if at.isRetired { // its records are gone, so an error page would pass for its usual response
			sites[i].Front.Skip, sites[i].Upstreams = "it was retired", nil
		}
		if !at.isWaiting {
			unresolved = append(unresolved, sites[i])
		}
	}
	lookups := r.ask(sites, unresolved)
	if !slices.ContainsFunc(sites, respondsToProbes) && r.Origin.wasLeft(r.s) {
		for _, e := range endpointsOf(sites) {
			e.Result, e.Skip = probe.Result{}, "this computer has left the network"
		}
		return
	}
	for i, at := range posts {
		if lookup, ok := lookups[sites[i]]; ok {
			at.lookup = &lookup
		} else if at.isWaiting && at.lookup != nil {
			lookups[sites[i]] = *at.lookup
		}
	}
	r.remember(sites, lookups)
}

// Save stores what the patrol has learned, so that a scan knows when a failure began.
func (p *Patrol) Save(s *session.Session) {
	defer p.lock()()
	p.memory.flush(s)
}
