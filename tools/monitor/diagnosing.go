package monitor

import (
	"context"
	"maps"
	"slices"
	"time"

	"pvelens/tools/history/sitealert"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A failing site is diagnosed while it waits for its second probe. Shortly before that probe, a check reads
// its machines again, because an update or a reboot may have moved on since. The alert waits for neither.

const (
	// mostDiagnoses keeps one that hangs from holding up the causes of later outages.
	mostDiagnoses = 2
	// slack keeps a job from being repeated because its due time has moved by a moment.
	slack = 2 * time.Second
)

// diagnosing is the monitor's state of those jobs.
type diagnosing struct {
	running    []*diagnosisJob
	isChecking bool
}

// A diagnosisJob is cancelled once all of its sites are back.
type diagnosisJob struct{ cancel context.CancelFunc }

// An inquiry is a question, with the search that its answer is for.
type inquiry struct {
	question
	w *watched
	t *search
}

func (i inquiry) isCurrent() bool { return i.w.search == i.t }

func questionsOf(all []inquiry) []question {
	return show.Each(all, func(i inquiry) question { return i.question })
}

func (m *monitor) inquiries(isDue func(*watched) bool) (due []inquiry) {
	for _, w := range m.sites {
		if t := w.search; w.IsFailing() && isDue(w) {
			q := question{site: w.Site, since: t.First, atWork: t.atWork}
			if t.reading != nil {
				q.blamed, q.failedAtBoot = t.reading.report.Blame.Place, t.failedAtBoot
			}
			due = append(due, inquiry{q, w, t})
		}
	}
	return due
}

func (m *monitor) needsDiagnosis(w *watched) bool {
	t := w.search
	from := t.DueAt().Add(-grace)
	if t.diagnosis != nil || !t.diagnosedAt.Before(from.Add(-slack)) {
		return false
	}
	return m.isDue(from) && (!t.diagnosedAt.IsZero() || m.isDue(w.diagnoses.nextAt()))
}

func (m *monitor) needsCheck(w *watched) bool {
	t := w.search
	from := t.DueAt().Add(-t.Patience / 4)
	switch {
	case t.diagnosedAt.IsZero() && t.diagnosis == nil:
		return false
	case t.IsConfirmed() && (t.reading == nil || t.reading.isBelievedWith(t.picture)):
		return false
	case t.IsConfirmed():
		from = t.reading.picture.at.Add(grace / 2)
	}
	return t.checkedAt.Before(from.Add(-slack)) && m.isDue(from)
}

func (m *monitor) startDiagnoses() {
	for _, d := range m.running {
		if !slices.ContainsFunc(m.sites, func(w *watched) bool { return w.search != nil && w.search.diagnosis == d }) {
			d.cancel()
		}
	}
	if due := m.inquiries(m.needsDiagnosis); len(due) > 0 && len(m.running) < mostDiagnoses {
		m.startDiagnosis(due)
	}
	if due := m.inquiries(m.needsCheck); len(due) > 0 && !m.isChecking {
		m.startCheck(due)
	}
}

// machinesAlive returns those that have answered their last probes, themselves or through a proxy.
func (m *monitor) machinesAlive() map[string]bool {
	alive := map[string]bool{}
	for _, w := range m.sites {
		for _, e := range w.Site.Endpoints() {
			alive[e.Host.Subject] = alive[e.Host.Subject] || e.Result.Status != 0 || w.Site.Front.ShowsApplication()
		}
	}
	return alive
}

func (m *monitor) startCheck(due []inquiry) {
	for _, i := range due {
		i.t.checkedAt = m.now
	}
	alive := m.machinesAlive()
	m.isChecking = true
	m.start(m.awake, func(j job) {
		j.withSession(j.ctx, func(s *session.Session) {
			if p := openPaths(s); p != nil {
				m.findExcuses(j, p, due, alive)
			}
		})
	}, func() { m.isChecking = false })
}

// findExcuses returns the inquiries that may be alerts within the time that a diagnosis has.
func (m *monitor) findExcuses(j job, p *paths, due []inquiry, alive map[string]bool) (unexcused []inquiry) {
	excuses := p.excuses(questionsOf(due), alive)
	seen := p.picture
	j.apply(func() {
		for n, i := range due {
			if e := excuses[n]; i.isCurrent() && e.Work != "" && e.Work != i.t.Excuse.Work { // a scan announces a node's reboot
				i.w.NeedScan(m.now)
			}
			if !excuses[n].IsBoot || !i.t.failedAtBoot { // which a diagnosis may have found meanwhile
				i.t.Allow(excuses[n])
			}
			i.t.compare(seen)
		}
		m.hasNews = true
	})
	for n, i := range due {
		if time.Until(excuses[n].Until) <= grace+slack || excuses[n].IsBoot {
			unexcused = append(unexcused, i)
		}
	}
	return unexcused
}

func (m *monitor) startDiagnosis(due []inquiry) {
	ctx, cancel := context.WithCancel(m.awake)
	d, alive := &diagnosisJob{cancel}, m.machinesAlive()
	for _, i := range due {
		if i.t.diagnosedAt.IsZero() {
			i.w.diagnoses.spend(m.now)
		}
		i.t.diagnosis, i.t.diagnosedAt = d, m.now
	}
	m.running = append(m.running, d)
	m.start(ctx, func(j job) {
		defer ReleaseMemory()
		j.fleet.Connections.ResetBackoff()
		j.withSession(j.ctx, func(s *session.Session) {
			s.UseDeepDeadline()
			if p := openPaths(s); p == nil {
				j.apply(func() { m.takeTraced(due, nil) })
			} else if unexcused := m.findExcuses(j, p, due, alive); len(unexcused) > 0 {
				m.findCauses(j, p, unexcused)
			}
		})
	}, func() {
		cancel()
		for _, i := range due {
			i.t.diagnosis = nil
		}
		m.running, m.hasNews = slices.DeleteFunc(m.running, func(other *diagnosisJob) bool { return other == d }), true
	})
}

// findCauses hands over each result at once, so that an alert has all that is known when it leaves.
func (m *monitor) findCauses(j job, p *paths, due []inquiry) {
	j.patrol.Save(p.s)
	found := p.trace(j.Tools, questionsOf(due))
	groups := groupAlike(found.findings, found.readings)
	j.apply(func() { m.takeTraced(due, &found) })
	for _, alike := range groups {
		explained := j.explain(p.s, alike)
		j.apply(func() {
			for _, i := range due {
				if n := slices.Index(alike, i.t.reading); n >= 0 {
					i.t.reading = explained[n]
				}
			}
		})
	}
}

// takeTraced leaves it to a scan to explain what a diagnosis could not read. found is nil if no node has answered.
func (m *monitor) takeTraced(due []inquiry, found *traced) {
	readings := map[string]*reading{}
	if found != nil {
		maps.Copy(readings, found.readings)
	}
	for _, i := range show.Only(due, inquiry.isCurrent) {
		w, t, r := i.w, i.t, readings[i.w.URL]
		switch {
		case r == nil && t.scanned != nil:
			t.reading = t.scanned
		case r == nil && found != nil && found.withdrawn[w.URL]:
			t.Allow(sitealert.Excuse{Until: t.First.Add(excuseLasts)})
			w.NeedScan(m.now)
		case r == nil && (found == nil || found.unasked[w.URL]):
			w.NeedScan(m.now)
		case r == nil: // it works at the moment
		case r.site.AwaitsWork && r.site.Excuse == t.Excuse.Work && t.Excuse.IsBoot: // it is still starting
		case w.takeExcuse(r, m.now):
			t.atWork = found.atWork
			w.NeedScan(m.now)
		case !t.diagnosedAt.IsZero() || r.report.Blame.Symptom == t.Symptom:
			t.reading = r
			if t.failedAtBoot = t.Excuse.IsBoot && slices.Contains(found.atWork, r.report.Blame.Place.Subject); t.failedAtBoot {
				t.EndExcuseBy(m.now.Add(sitealert.ShortestGrace)) // which leaves time to read its log
			}
			if t.compare(r.picture); t.scanned != nil && t.scanned.picture.at.After(r.picture.at) && t.scanned.site.Cause != r.site.Cause {
				t.diagnosedAt = time.Time{} // a later scan disagrees
			}
		}
	}
}

// undiagnosed returns the site for an alert that has no reading.
func (w *watched) undiagnosed() *uptime.Site {
	site := w.Site.AsProbed()
	site.Stranded = site.State() != uptime.Down // a scan has seen what the probes cannot
	failing := show.Either(site.Front.FailsEarly(), site.Front, site.Own()[0])
	site.Explanation = uptime.Explanation{Subject: failing.Host.Subject, Unit: failing.Service.Unit, Next: "The cause follows if pvelens finds it."}
	if h := site.Front.Host; h.Kind == uptime.Device {
		site.Explanation.Next = "Check " + h.Who + " and its network connection."
	}
	return site
}
