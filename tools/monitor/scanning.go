package monitor

import (
	"cmp"
	"runtime/debug"
	"slices"
	"time"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect"
	"pvelens/tools/collect/glance"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/history"
	"pvelens/tools/history/sitealert"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/tunnels"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// cutOff is why no site is expected to work while SITES_UNREACHABLE is open.
const cutOff = "this computer reaches none of the sites"

// scanning is the monitor's state of its scans and glances.
type scanning struct {
	schedule
	// scanningSince is zero unless either is under way.
	scanningSince time.Time
	// scannedAt is when the last scan ended, even in vain, and isPartial says whether it could ask the sites.
	scannedAt time.Time
	isPartial bool
	// These come from the last scan that could read them.
	inv       *inventory.Inventory
	hosts     []services.Host
	processes *glance.Watch
	retired   []string
	// stoppedSince holds the guests of watched sites that are off, and guestsAt is when to read their states again.
	stoppedSince map[string]time.Time
	guestsAt     time.Time
	// rejected is why an edited profile cannot be opened.
	rejected error
}

// sitesOfScan is what a monitor takes from a scan while its session is open.
type sitesOfScan struct {
	sightings []sitealert.Sighting
	inv       *inventory.Inventory
}

// startScan lets a routine scan wait for the diagnoses, which it would slow down.
func (m *monitor) startScan() {
	if !m.scanningSince.IsZero() || m.undelivered != nil {
		return
	}
	hidden := m.awaitingSecondLook(sitealert.Hidden)
	asking := show.Only(m.sites, func(w *watched) bool { return !w.ScanAt.IsZero() && m.isDue(later(w.ScanAt, w.scans.nextAt())) })
	wait := show.Either(len(m.running) > 0, grace, 0)
	switch isUrgent := len(hidden)+len(asking) > 0; {
	case isUrgent:
		for _, w := range hidden {
			w.search.confirmedAt = m.now
		}
		for _, w := range asking {
			w.scans.spend(m.now)
		}
		m.followUpAfter, m.glanceAfter = 0, 0
		m.scanNow(false)
	case m.isDue(m.scanAt.Add(wait)):
		m.scanNow(true)
	case m.isDue(m.glanceAt.Add(wait)):
		m.glanceNow()
	case m.isDue(m.guestsAt):
		m.checkStoppedGuests()
	}
}

// ReleaseMemory follows each scan, because the monitor then idles for minutes. Tests that run many
// monitors in one process replace it, since it collects the garbage of all of them.
var ReleaseMemory = debug.FreeOSMemory

func (m *monitor) scanNow(mayBeDeep bool) {
	for _, w := range m.sites {
		w.ScanAt = time.Time{}
	}
	began, isFirst := m.now, m.scannedAt.IsZero()
	m.scanningSince = began
	m.start(m.awake, func(j job) {
		defer ReleaseMemory()
		j = m.followProfile(j, isFirst)
		j.withSession(j.ctx, j.patrol.Save)
		j.fleet.Connections.ResetBackoff()
		var own sitesOfScan
		request := scanRequest{before: history.Folder(j.fleet.History).Last(), mayBeDeep: mayBeDeep}
		request.use = func(s *session.Session, result *scan.Result, out *scanned) {
			plan := result.Plan
			if j.hasLostNodes(out.sites) {
				plan, out.sites, out.isPartial = nil, nil, true
			}
			if own = (sitesOfScan{sightings: j.patrol.Adopt(plan)}); plan != nil {
				own.inv = cmp.Or(inventory.Last(s), &inventory.Inventory{})
			}
		}
		found, err := j.scanWithRetry(j.ctx, j.fleet, request)
		if err == nil {
			found.yieldToSaved(request.before, history.Folder(j.fleet.History))
		}
		j.apply(func() {
			if m.scannedAt, m.hasNews, m.scanFailure = m.now, true, err; err == nil {
				m.takeScan(found, own)
				return
			}
			m.isPartial, m.isWatching = true, false
			m.afterScan(m.now, false)
			m.followUp(began, true)
		})
	}, func() { m.scanningSince = time.Time{} })
}

// hasLostNodes reports whether a scan could not ask some watched sites because SSH failed halfway through it.
// Their last verification then stands, as it does if SSH fails between two scans.
func (j job) hasLostNodes(sites []*uptime.Site) (isLost bool) {
	if slices.ContainsFunc(sites, func(site *uptime.Site) bool { return site.Watched && site.Front.Skip != "" && !site.IsHalted() }) {
		j.withSession(j.ctx, func(s *session.Session) {
			_, err := collect.ReadInventoryIfAny(s, 0)
			isLost = err != nil && len(s.Nodes) > 0 && len(inventory.DockerHosts(s)) == 0
		})
	}
	return isLost
}

// followProfile opens a profile that was edited. The sites are still asked without a scan if their limits
// cannot have changed, and the devices in any case.
func (m *monitor) followProfile(j job, isFirst bool) job {
	edited, _ := j.editedProfile() // the probes report an error
	var err error
	if edited != nil {
		next := j
		if !probesAlike(*edited, *j.fleet.Profile) {
			next.patrol = sitecheck.NewPatrol()
		}
		if next.Env, err = m.reopen(); err == nil {
			next.fleet, err = next.Env.Fleet(j.Profile)
		}
		j = show.Either(err == nil, next, j)
	}
	j.inLoop(func() { m.Env, m.fleet, m.patrol, m.rejected = j.Env, j.fleet, j.patrol, err })
	if isFirst || edited != nil {
		j.withSession(j.ctx, func(s *session.Session) {
			recalled := j.patrol.Recall(s)
			j.inLoop(func() { m.keepOnly(recalled) })
		})
	}
	return j
}

func (m *monitor) takeScan(found *scanned, own sitesOfScan) {
	m.isPartial, m.undelivered, m.processes = found.isPartial, found, glance.Of(found.hosts, found.look.At())
	if !found.isPartial && own.inv != nil || !m.fleet.Profile.Probe {
		m.inv, m.hosts, m.retired = own.inv, found.hosts, found.retired
	}
	m.keepOnly(own.sightings)
	m.noteStoppedGuests(found.sites)
	current := pictureOf(found.hosts, found.began)
	readings := readingsOf(found.sites, current)
	addCauses(readings, found.look.Findings)
	for _, seen := range own.sightings {
		w, r := m.byURL[seen.URL], readings[seen.URL]
		if seen.Verdict == sitealert.Unknown {
			r = cmp.Or(r, m.readUnseen(w, found))
		}
		if w.SeeScanned(seen, found.began, m.fleet.Now()); found.isCutOff {
			w.TurnOff(cutOff, false)
		}
		if w.degradedSince = cmp.Or(w.degradedSince, m.now); seen.Site.Degraded == "" {
			w.degradedSince = time.Time{}
		}
		if w.Trouble != nil && seen.Verdict != sitealert.Unknown {
			w.Trouble.EndExcuseBy(m.now.Add(excuseLasts)) // its node answers, so it can be asked again
		}
		if w.updateSearch(); w.search != nil {
			w.search.compare(current)
		}
		switch {
		case found.isCutOff, r == nil, w.Verdict == sitealert.Works && w.At.After(seen.At), w.BackAt.After(found.began) && w.BackAt.After(seen.At):
		case !w.takeExcuse(r, m.now):
			w.search.takeScanned(r)
		}
	}
	m.takeMembership(found.members, found.look.Findings)
	m.afterScan(m.now, slices.ContainsFunc(m.sites, func(w *watched) bool { return w.search != nil && w.Verdict == sitealert.Hidden }))
	if slices.ContainsFunc(m.sites, func(w *watched) bool { return !w.degradedSince.IsZero() && m.now.Sub(w.degradedSince) < time.Hour }) {
		m.scanAt = earlier(m.scanAt, m.now.Add(longestFollowUp)) // no probe or glance sees a health check pass again
	}
	m.readPauses()
	m.record()
}

// readUnseen returns the reading of a site whose machine does not answer, or nil.
func (m *monitor) readUnseen(w *watched, found *scanned) *reading {
	if w.Verdict == sitealert.Works {
		return nil
	}
	site := withSilentMachine(m.fleet, w.Site, plainFindings(found.look.Findings), m.probedSites())
	if site == nil {
		return nil
	}
	r := readingsOf([]*uptime.Site{site}, picture{at: found.began})[w.URL]
	if silent := model.Find(found.look.Findings, func(f history.Finding) bool { return idOf(f.Finding) == site.Explanation.Finding }); r != nil && silent != nil {
		r.causes = []history.Finding{*silent}
	}
	return r
}

// awaitsWork reports whether routine work, or a tunnel that connects, keeps a site or a machine from working.
func (s *scanned) awaitsWork() bool {
	return slices.ContainsFunc(s.sites, func(site *uptime.Site) bool { return site.AwaitsWork || site.Excuse != "" && site.Unwatched != "" }) ||
		slices.ContainsFunc(s.look.Findings, func(f history.Finding) bool { return f.SaysDown() && f.During != "" }) ||
		slices.ContainsFunc(tunnels.All(s.hosts), func(p tunnels.Passage) bool { return p.State == services.TunnelConnecting })
}

// glanceNow also verifies the addresses of the sites again.
func (m *monitor) glanceNow() {
	processes, verdict := m.processes, glance.Same // without them, the scan is repeated anyway
	m.scanningSince = m.now
	m.start(m.awake, func(j job) {
		defer ReleaseMemory()
		if processes == nil {
			return
		}
		j.withSession(j.ctx, func(s *session.Session) {
			inv, _ := collect.ReadInventoryIfAny(s, inventory.NeedConfigs) // its absence is a change
			if verdict = processes.Look(s, inv); verdict == glance.Same && (inv != nil || len(s.Nodes) == 0) {
				j.patrol.Renew(s, inv)
			}
		})
	}, func() {
		m.scanningSince = time.Time{}
		m.afterGlance(m.now, verdict)
	})
}
