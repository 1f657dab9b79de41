package sitecheck

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/routine"
	"pvelens/tools/collect/sites"
	"pvelens/tools/history"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A source says how a site was found.
type source string

const (
	fromRoute   source = "route"
	fromProgram source = "program"
	fromProfile source = "profile"
	fromTunnel  source = "tunnel"
)

// A knownSite is what is needed to ask a site, or to leave it alone, without discovering it again.
type knownSite struct {
	Source source `json:"source"`
	// Route has the unit of a web program as its proxy.
	Route routes.Route `json:"route"`
	// Machine and Who are the place and the label of its front.
	Machine string `json:"machine"`
	Who     string `json:"who"`
	// Name is [uptime.Site.Name].
	Name string `json:"name,omitempty"`
	// Partial is set if the route was read although its proxy was not understood completely.
	Partial bool `json:"partial,omitempty"`
	// Endpoints holds the keys of its records, that of the front first.
	Endpoints []string `json:"endpoints,omitempty"`
	Watched   bool     `json:"watched,omitempty"`
	// Listened is set once its containers were seen to listen at the ports of its route.
	Listened bool `json:"listened,omitempty"`
	// ShutDown is set while its own guest is off by the owner's choice. A node soon forgets that task.
	ShutDown bool `json:"shut_down,omitempty"`
	// Missed is set if the last scan did not get to ask it.
	Missed bool `json:"missed,omitempty"`
}

// knownMemory is empty for a fixture, and if the stored one cannot be used.
func knownMemory(s *session.Session) *memory {
	if s.Source != "" {
		return newMemory()
	}
	m, _ := storedMemory(s)
	return m
}

// assumeBaseline makes the routes and services of the baseline, and the devices, count as having returned a
// status. After a loss, so does every route whose guests run, since the baseline may be lost too.
func (p *Plan) assumeBaseline(m *memory, status int) {
	for _, site := range p.Sites {
		front := site.Front
		earlier := cmp.Or(p.remembered[front.Host.Subject], &services.Host{})
		isKnown := slices.ContainsFunc(slices.Concat(earlier.Routes, p.wereTunnelled), func(route routes.Route) bool { return route.Site == site.Site })
		isKnown = isKnown || m.loss == allLost && front.Request.Name != "" && !site.Rests((*uptime.Endpoint).GuestIsOff)
		if !isKnown && !front.Request.Listed && (front.Request.Name != "" || unitIn(earlier, front.Service.Unit) == nil) {
			continue
		}
		known := p.found[site]
		known.Watched, known.Endpoints = true, keysOf(site)
		m.Watchlist[site.URL()] = known
		for _, key := range known.Endpoints {
			m.Endpoints[key] = uptime.Record{SeenAt: p.s.Now(), WorkedAt: p.s.Judged.Add(-retryAfter), Usual: show.Either(front.Request.IsWeb(), status, 0)}
		}
	}
}

// recoverFromLoss reports damage to the memory. If nothing is left of it, every site of the baseline
// is taken to have worked, because a false alarm is better than a silent outage.
func (r round) recoverFromLoss(s *session.Session) {
	switch r.loss {
	case restoredFromSpare:
		s.Note("", session.Errorf(show.Config, "%s was missing or damaged, and was restored from %s", memoryFile, spareFile))
	case allLost:
		s.Note("", session.Errorf(show.Config, "%s was damaged, so every known site that fails is reported, even if it never worked", memoryFile))
		r.LostRecords = true
		r.assumeBaseline(r.memory, http.StatusNotFound) // which expects no more than some response
	}
}

func keysOf(site *uptime.Site) []string { return show.Each(site.Endpoints(), (*uptime.Endpoint).Key) }

// markWatched also gives a watched site its record if it has moved to another machine. Earlier releases
// kept no list of sites, so their records decide.
func (p *Plan) markWatched(m *memory) {
	p.followRenames(m)
	for _, site := range p.Sites {
		known, key := m.Watchlist[site.URL()], site.Front.Key()
		if site.Watched = known.Watched; len(m.Watchlist) == 0 {
			front := m.Endpoints[key]
			hasWorked := func(e *uptime.Endpoint) bool { return m.Endpoints[e.Key()].Worked() }
			wasWhole := front.Usual == http.StatusOK || slices.ContainsFunc(site.Own(), hasWorked)
			site.Watched = front.Worked() && (front.Usual != 0 || !front.LastFailed()) && wasWhole && !site.Rests((*uptime.Endpoint).GuestIsOff)
		}
		if site.Front.Request.Listed && m.RetiredAt[site.URL()].IsZero() && !p.isExcluded(site.Front) {
			site.Watched = true // its owner expects it to work
		}
		if known.Watched && len(known.Endpoints) > 0 && !m.Endpoints[key].Worked() {
			m.Endpoints[key] = m.Endpoints[known.Endpoints[0]]
		}
	}
}

const shutDownByOwner = "its guest was shut down"

// judgeAbsence decides whether a site that lacks its route, container or guest is down.
func (r round) judgeAbsence(site *uptime.Site) {
	detachSuccessor(site.Front)
	judgeOriginCertificate(site, r.s.Judged)
	if site.Watched && r.Watchlist[site.URL()].Listened {
		closeInnerPorts(site)
	}
	closeLostNetworks(site)
	r.markBlockedUpstreams(site)
	r.checkRoute(site)
	if r.isShutDown(site) {
		site.Excuse = shutDownByOwner
	}
	if state := site.State(); !site.Watched && !r.RetiredAt[site.URL()].IsZero() && (state == uptime.NeverUp || site.IsHalted()) {
		site.Excuse = "it was retired, and is watched again once it answers"
	}
	isOnDemand := slices.ContainsFunc(site.Own(), func(e *uptime.Endpoint) bool { return e.IsOff() && !e.Removed && r.hasSablier(e.Host) })
	site.Stranded = site.Watched && site.IsHalted() && !isOnDemand && !r.excludes(site)
}

// isShutDown reports whether the owner has stopped every guest of the site's own application.
func (r round) isShutDown(site *uptime.Site) bool {
	wasShutDown := r.Watchlist[site.URL()].ShutDown
	return !site.Front.Serves() && !slices.ContainsFunc(site.Own(), func(e *uptime.Endpoint) bool {
		guest := sites.Guests(r.s, r.inv)[e.Host.Subject]
		if !e.GuestIsOff() || guest == nil {
			return !wasShutDown || e.Host.State != services.Unknown
		}
		work := routine.Find(r.s, r.inv, []*inventory.Place{guest}, nil)
		return work.IsLeftBehind(e.Host.Subject) || !wasShutDown && !work.StoppedByOwner(e.Host.Subject)
	})
}

// updateWatchlist stores the sites of a scan, of which the chosen ones were asked.
func (r round) updateWatchlist(chosen []*uptime.Site) {
	m, now := r.memory, r.s.Now()
	for _, url := range r.withdrawn {
		m.retire(url, now)
		delete(m.Watchlist, url)
	}
	wasAsked := map[*uptime.Site]bool{}
	for _, site := range chosen {
		wasAsked[site] = true
	}
	for _, site := range r.Sites {
		url, known := site.URL(), r.found[site]
		before := m.Watchlist[url]
		if site.Front.Host.Kind == uptime.BackupServer { // it may be asleep, and its SSH is watched instead
			continue
		}
		if !site.Watched && (site.Unrouted || site.Front.Removed) {
			delete(m.Watchlist, url)
			continue
		}
		if len(known.Route.Upstreams) == 0 && known.Route.Action == routes.Unknown {
			known.Route.Upstreams = before.Route.Upstreams
		}
		known.Endpoints, known.Watched, known.ShutDown, known.Missed = keysOf(site), site.Watched, before.ShutDown, before.Missed
		known.Name = site.Name
		known.Listened = before.Listened && site.Watched || listensInside(site)
		if wasAsked[site] {
			state := site.State()
			works := (state == uptime.Up || state == uptime.Reachable) && !site.IsHalted() && !site.Front.Postponed && !site.Front.Doubted
			known.Watched = site.Watched || works || state == uptime.Down
			known.ShutDown = site.Excuse == shutDownByOwner
			site.Unwatched, known.Missed = r.whyUnwatched(site, before.Missed)
			if state == uptime.Down || site.Unwatched != "" {
				delete(m.RetiredAt, url)
			}
		}
		if r.hosts[known.Machine] == nil && len(before.Endpoints) > 0 {
			known.Endpoints = before.Endpoints
		}
		m.Watchlist[url] = known.withMachines(r.placeOf)
		if known.Watched && (site.Covered || wasAsked[site] && r.excludes(site)) {
			site.Unwatched = ""
			m.retire(url, now)
		}
	}
	r.watchlist = m.Watchlist
	for url := range m.RetiredAt {
		r.retired = append(r.retired, url)
	}
}

// whyUnwatched returns why a watched site cannot be asked, or "". A site that only missed its turn gets
// one more scan.
func (r round) whyUnwatched(site *uptime.Site, missedBefore bool) (reason string, missed bool) {
	front, state := site.Front, site.State()
	isOverdue := front.MissesRequest() && r.s.Now().Sub(front.Past.AskedAt) > 2*refusalWindow
	if !site.Watched || r.unsaved || state != uptime.Unknown && (state != uptime.Reachable || !isOverdue) {
		return "", false
	}
	if missedItsTurn := front.Postponed || front.Skip == ""; missedItsTurn && !missedBefore {
		return "", true
	}
	return cmp.Or(front.Skip, front.Limit, site.Row(r.s.Now()).Note), true
}

// Retired returns the URLs that have lately been retired, after a scan has asked the sites.
func (p *Plan) Retired() []string { return p.retired }

// Withdraws reports whether the owner seems to have removed, renamed or moved the site with a URL.
func (p *Plan) Withdraws(url string) bool { return slices.Contains(p.withdrawn, url) }

// Site returns the site with a URL, or nil.
func (p *Plan) Site(url string) *uptime.Site { return p.byURL[url] }

// retire forgets that a site has worked. It is watched again if it answers.
func (m *memory) retire(url string, now time.Time) {
	known := m.Watchlist[url]
	if !known.Watched {
		return
	}
	inUse := map[string]bool{}
	for other, site := range m.Watchlist {
		for _, key := range site.Endpoints {
			inUse[key] = inUse[key] || site.Watched && other != url
		}
	}
	for _, key := range known.Endpoints {
		if !inUse[key] {
			delete(m.Endpoints, key)
		}
	}
	delete(m.Names, url)
	known.Watched, known.ShutDown, known.Missed = false, false, false
	m.Watchlist[url], m.RetiredAt[url] = known, now
}

// Retire stops watching the site with a URL.
func Retire(historyDir, url string, now time.Time) error {
	return changeMemory(historyDir, func(m *memory) error {
		if !m.Watchlist[url].Watched {
			return errors.New(url + " is not being watched")
		}
		m.retire(url, now)
		return nil
	})
}

// RetireProgram stops watching a service at its own address. Its routes stay watched.
func RetireProgram(historyDir, place, unit string, now time.Time) error {
	return changeMemory(historyDir, func(m *memory) error {
		for url, known := range m.Watchlist {
			if known.Source == fromProgram && known.Route.Proxy == unit && known.Machine == place {
				m.retire(url, now)
			}
		}
		return nil
	})
}

func changeMemory(historyDir string, change func(*memory) error) error {
	m := newMemory()
	if err := m.load(historyDir); err != nil || len(m.Watchlist) == 0 {
		return cmp.Or(err, change(m)) // there is nothing to store
	}
	unlock, err := history.Folder(memoryDir(historyDir)).Lock(time.Now().Add(time.Minute))
	if err != nil {
		return err
	}
	defer unlock()
	m = newMemory()
	if err := cmp.Or(m.load(historyDir), change(m)); err != nil {
		return err
	}
	return m.saveWithSpare(historyDir)
}
