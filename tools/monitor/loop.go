package monitor

import (
	"context"
	"sync"
	"time"

	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/collect/sitelog"
	"pvelens/tools/history"
	"pvelens/tools/history/sitealert"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/transport"
)

// The loop wakes at each pulse. If the wall clock then differs from the monotonic one by more than leap, this
// computer has slept, and its network gets settleFor to come back.
const (
	pulse     = 5 * time.Second
	leap      = 20 * time.Second
	settleFor = 45 * time.Second
)

// A monitor is the state of the loop. Jobs get copies of what they need, and change it only through apply.
type monitor struct {
	Watcher
	fleet    *session.Fleet
	reopen   func() (*session.Env, error)
	patrol   *sitecheck.Patrol
	timeline *sitelog.Writer

	sites  []*watched
	byURL  map[string]*watched
	paused pauses

	probing
	scanning
	diagnosing
	nodeChecks
	sending

	// now is when this turn of the loop began, and wakeAt when the next is due.
	now, wakeAt time.Time
	// No job starts before holdUntil, and awake ends when this computer sleeps.
	holdUntil time.Time
	awake     context.Context
	changes   chan func()
	stopped   <-chan struct{}
	jobs      sync.WaitGroup
}

// Follow watches until ctx ends. It probes the sites and scans at the two intervals, and also scans when
// something changes. reopen returns a new Env after the profile has changed. While another process follows
// the profile, it waits to take over.
func (w Watcher) Follow(ctx context.Context, probeEvery, scanEvery time.Duration, reopen func() (*session.Env, error)) error {
	f, err := w.Env.Fleet(w.Profile)
	if err != nil {
		return err
	}
	past, err := awaitTimeline(ctx, f, probeEvery)
	if past == nil {
		return unsaved("the past of the sites", err)
	}
	defer past.Close()
	if err := restoreUnsaved(f, past); err != nil {
		return err
	}
	m := &monitor{Watcher: w, fleet: f, reopen: reopen, patrol: sitecheck.NewPatrol(), timeline: past, changes: make(chan func()), stopped: ctx.Done()}
	now := time.Now()
	m.probeEvery, m.scanEvery = probeEvery, scanEvery
	m.scanAt, m.roundAt, m.glanceAt, m.beatAt = now, now.Add(probeEvery), now.Add(glanceEvery), now.Add(beatEvery)
	m.transitions = transitions{}
	m.setState(history.Folder(f.History).Last())
	for ctx.Err() == nil {
		m.runUntilSleep(transport.Repeated(ctx))
		m.resume()
	}
	m.jobs.Wait()
	return nil
}

func (m *monitor) runUntilSleep(ctx context.Context) {
	var interrupt context.CancelFunc
	m.awake, interrupt = context.WithCancel(ctx)
	defer interrupt()
	alarm := time.NewTimer(0)
	for {
		wall, change := wallTime(ctx).Round(0), func() {}
		select {
		case <-ctx.Done():
			return
		case <-alarm.C:
		case change = <-m.changes:
		}
		if wallTime(ctx).Sub(wall).Abs() > pulse+leap {
			interrupt()
		}
		m.now = time.Now()
		if change(); m.awake.Err() != nil {
			return
		}
		if m.wakeAt = m.now.Add(pulse); m.isDue(m.holdUntil) {
			m.followLostNodes()
			m.startNodeCheck()
			m.startDelivery()
			m.startProbes()
			m.startDiagnoses()
			m.startScan()
		}
		alarm.Reset(time.Until(m.wakeAt))
	}
}

// resume forgets the failures from before this computer slept, or its clock jumped.
func (m *monitor) resume() {
	for _, w := range m.sites {
		w.Forget()
		w.updateSearch()
	}
	m.holdUntil, m.hasNews = time.Now().Add(settleFor), false
	m.scanAt, m.roundAt = m.holdUntil, m.holdUntil
}

// isDue also makes the loop wake at that time.
func (m *monitor) isDue(at time.Time) bool {
	if at.After(m.now) {
		m.wakeAt = earlier(m.wakeAt, at)
	}
	return !at.After(m.now)
}

// A job runs beside the loop.
type job struct {
	Watcher
	ctx    context.Context
	fleet  *session.Fleet
	patrol *sitecheck.Patrol
	// inLoop runs a change within the loop.
	inLoop func(change func())
}

// apply is inLoop for a result, which is dropped if the job was interrupted.
func (j job) apply(change func()) {
	j.inLoop(func() {
		if j.ctx.Err() == nil {
			change()
		}
	})
}

// start runs work beside the loop, and then finish within it.
func (m *monitor) start(ctx context.Context, work func(job), finish func()) {
	j := job{m.Watcher, ctx, m.fleet, m.patrol, func(change func()) {
		select {
		case m.changes <- change:
		case <-m.stopped:
		}
	}}
	m.jobs.Go(func() {
		work(j)
		j.inLoop(finish)
	})
}

// keepOnly makes the sites those of some sightings.
func (m *monitor) keepOnly(all []sitealert.Sighting) {
	earlier := m.byURL
	m.sites, m.byURL = nil, map[string]*watched{}
	for _, seen := range all {
		w := earlier[seen.URL]
		if w == nil {
			w = &watched{Tracker: sitealert.Tracker{Sighting: seen, Patience: m.patience(), Alert: alertOf(m.open[seen.URL])}}
		}
		m.sites, m.byURL[seen.URL] = append(m.sites, w), w
	}
}

// readPauses also repeats a scan that has held something back for a pause which has ended.
func (m *monitor) readPauses() {
	m.paused = m.pausesOf(m.fleet, m.hosts, func(url string) *uptime.Site {
		if w := m.byURL[url]; w != nil {
			return w.Site
		}
		return nil
	})
	if !m.paused.include(m.pausedInScan) {
		m.scanAt, m.pausedInScan = m.now, nil
	}
	for _, w := range m.sites {
		if t := w.search; t != nil && m.paused.coverSite(w.diagnosed()) {
			t.PausedUntil = m.now.Add(m.paused.endFor(w.diagnosed()).Sub(m.fleet.Now()))
		} else if t != nil { // a pause that is ended early leaves time for the diagnosis
			t.PausedUntil = earlier(t.PausedUntil, m.now.Add(t.Patience))
		}
	}
}
