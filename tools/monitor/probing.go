package monitor

import (
	"reflect"
	"slices"
	"time"

	"pvelens/profiles"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/history/sitealert"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// catchUpAfter lets a scan that waits to probe have its turn.
const catchUpAfter = 250 * time.Millisecond

// probing is the monitor's state of its probes.
type probing struct {
	probeEvery time.Duration
	// catchUpAt is zero unless sites wait for their turn, and probingSince unless probes are under way.
	roundAt, catchUpAt, probingSince time.Time
	// confirmed lists the sites that were just asked, and that the next round leaves out.
	confirmed []string
	// unreadable is why the profile cannot be read, and unreadableRounds for how long.
	unreadable       error
	unreadableRounds int
}

func (m *monitor) patience() time.Duration {
	return min(max(m.probeEvery, sitealert.ShortestGrace), grace)
}

// awaitingSecondLook returns the sites with a verdict for which it is time to decide.
func (m *monitor) awaitingSecondLook(verdict sitealert.Verdict) []*watched {
	return show.Only(m.sites, func(w *watched) bool {
		t := w.search
		return t != nil && w.Verdict == verdict && !t.IsConfirmed() && t.confirmedAt.Before(t.DueAt()) && m.isDue(t.DueAt())
	})
}

// startProbes gives failing sites their second probe ahead of the round, so that no slow site delays an alert.
func (m *monitor) startProbes() {
	if !m.probingSince.IsZero() {
		return
	}
	switch suspects, except := m.awaitingSecondLook(sitealert.Fails), m.confirmed; {
	case len(suspects) > 0:
		urls := show.Each(suspects, func(w *watched) string { return w.URL })
		for _, w := range suspects {
			w.search.confirmedAt = m.now
		}
		m.confirmed = show.Either(m.isDue(m.roundAt), append(except, urls...), nil)
		m.probe(func(p *sitecheck.Patrol, s *session.Session) []sitealert.Sighting { return p.Confirm(s, urls) })
	case m.isDue(m.roundAt):
		m.roundAt, m.catchUpAt, m.confirmed = m.now.Add(m.probeEvery), time.Time{}, nil
		m.probe(func(p *sitecheck.Patrol, s *session.Session) []sitealert.Sighting { return p.Round(s, except) })
	case !m.catchUpAt.IsZero() && m.isDue(m.catchUpAt):
		m.catchUpAt = time.Time{}
		m.probe((*sitecheck.Patrol).CatchUp)
	}
}

// probe sends nothing unless the profile still permits what it did when the last scan chose the sites.
func (m *monitor) probe(send func(*sitecheck.Patrol, *session.Session) []sitealert.Sighting) {
	began, date := m.now, m.fleet.Now()
	m.probingSince = began
	m.start(m.awake, func(j job) {
		var sightings []sitealert.Sighting
		edited, err := j.editedProfile()
		if err == nil && (edited == nil || probesAlike(*edited, *j.fleet.Profile)) {
			j.withSession(j.ctx, func(s *session.Session) { sightings = send(j.patrol, s) })
		}
		j.apply(func() {
			m.noteProfile(edited != nil && j.fleet == m.fleet, err)
			m.takeProbes(sightings, began, date)
		})
	}, func() {
		m.probingSince = time.Time{}
		if m.now.Sub(began) >= m.probeEvery { // rounds without a gap would lock every scan out
			m.roundAt = m.now.Add(catchUpAfter)
		}
	})
}

func (m *monitor) takeProbes(sightings []sitealert.Sighting, began, date time.Time) {
	hasReturned := false
	for _, seen := range sightings {
		if w := m.byURL[seen.URL]; w != nil {
			hasReturned = hasReturned || w.search != nil && !w.HasAlert() && seen.Verdict == sitealert.Works
			seen.At = began
			w.See(seen, date)
			w.updateSearch()
		}
	}
	if hasReturned {
		m.afterShortOutage(began)
	}
	if slices.ContainsFunc(sightings, func(seen sitealert.Sighting) bool { return seen.Verdict == sitealert.Waiting }) {
		m.catchUpAt = m.now.Add(catchUpAfter)
	}
	if m.readPauses(); len(sightings) > 0 || len(m.sites) == 0 {
		m.hasNews = true
		m.record()
	}
}

// editedProfile returns nil if the profile is as it was, or can no longer be read.
func (j job) editedProfile() (*profiles.Profile, error) {
	f := j.fleet
	if f.Reload == nil || f.Source != "" {
		return nil, nil
	}
	current, err := f.Reload()
	if err == nil {
		err = j.Tools.CheckProfile(current)
	}
	return show.Either(err == nil && !reflect.DeepEqual(current, f.Profile), current, nil), err
}

// probesAlike reports whether two profiles differ only in settings on which the limits of the sites do not
// depend. Each probe of a device is checked against the current profile.
func probesAlike(a, b profiles.Profile) bool {
	a.Ignore, a.Thresholds, a.Notify, a.Share, a.Tools, a.Without = b.Ignore, b.Thresholds, b.Notify, b.Share, b.Tools, b.Without
	a.Logs, a.Devices, a.Deadline, a.ConnectTimeout = b.Logs, b.Devices, b.Deadline, b.ConnectTimeout
	a.Pauses, a.NoReminders, a.AlertErrors, a.VMs = b.Pauses, b.NoReminders, b.AlertErrors, b.VMs
	return reflect.DeepEqual(a, b)
}

func (m *monitor) noteProfile(isEdited bool, err error) {
	wasRepaired := err == nil && m.unreadable != nil // a glance may have withdrawn all addresses meanwhile
	if isEdited && m.rejected == nil || wasRepaired {
		m.scanAt = m.now
	}
	m.unreadable, m.unreadableRounds = err, show.Either(err != nil, m.unreadableRounds+1, 0)
	if m.unreadableRounds == 2 { // which rules out an editor at work
		m.beatAt = m.now
	}
}
