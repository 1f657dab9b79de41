package evidence

import (
	"cmp"
	"slices"
	"time"

	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/recent"
	"pvelens/tools/internal/trace"
	"pvelens/tools/show"
)

const (
	// rounding allows for logs with whole seconds, and for a service that stops just before its package is logged.
	rounding = 3 * time.Second
	// shortly is how long before the first failure a change is suspect by its time alone.
	shortly = 15 * time.Minute
	day     = 24 * time.Hour
)

// ownChanges returns the changes in the first machine, for a subject without trouble.
func (s *selection) ownChanges() []Change {
	return show.Only(s.changes(nil), func(c Change) bool { return c.Machine == s.Histories[0].Target.Machine })
}

func (c Change) isOwnEdit() bool {
	return c.Related && c.Kind != recent.Restart && (len(c.Packages) == 0 || !c.Packages[0].Superseded)
}

// untested returns the service's own change of the last hour, unless a probe has shown it to work.
func (s *selection) untested(all []Change) []Change {
	i := slices.IndexFunc(all, func(c Change) bool { return c.isOwnEdit() && s.Now.Sub(c.At) < time.Hour })
	if i < 0 || s.siteAnswers() {
		return nil
	}
	return all[i : i+1]
}

// changes returns all changes of the first machine, and those of the others that may matter.
func (s *selection) changes(lines []candidate) (all []Change) {
	add := func(c Change) {
		if !slices.ContainsFunc(all, c.isSame) {
			all = append(all, c)
		}
	}
	for _, line := range lines {
		for _, c := range slices.Concat(s.namedFiles(line), s.namedPackages(line)) {
			if s.isNear(c.At) || c.At.After(s.latestStart()) || line.quote.Down && s.latestStart().Sub(c.At) < day {
				c.Tie = show.Either(s.isNear(c.At), Named, JustBefore)
				add(c)
			}
		}
	}
	// What changed in a proxy does not matter if the failure is behind it.
	isBehindProxy := len(s.Outcome.Breaks) > 0 || len(lines) > 0 && lines[0].Relation != trace.InFront
	for i, h := range s.Histories {
		for _, lead := range h.Leads(h.Target.Services) {
			c := Change{h.Target.Machine, lead, s.tieOf(lead, h.Target)}
			if i == 0 {
				add(c)
			} else if lead.Related && c.Tie > Loose && (h.Relation != trace.InFront || !isBehindProxy) {
				if h.Relation != trace.Needed || !slices.ContainsFunc(lines, h.wrote) {
					c.Tie = JustBefore
				}
				add(c)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Change) int { return cmp.Or(int(b.Tie-a.Tie), cmp.Compare(s.distance(a), s.distance(b))) })
	return all
}

// wrote reports whether a line is an error of one of the stop's services.
func (h History) wrote(line candidate) bool {
	return line.Writer.Machine == h.Target.Machine && locate.Find(h.Target.Services, line.service().Unit) != nil
}

func (c Change) isSame(other Change) bool {
	return c.Machine == other.Machine && c.Kind == other.Kind && c.At.Equal(other.At) && c.Path == other.Path && c.Service == other.Service
}

// isNear reports whether a change came after the subject last worked, or else shortly before it failed.
func (s *selection) isNear(at time.Time) bool {
	switch before := s.latestStart().Sub(at); {
	case before < -rounding:
		return false
	case s.worked.IsZero():
		return before <= shortly
	default:
		return !at.Before(s.worked.Truncate(time.Second)) && min(before, at.Sub(s.worked)) <= time.Hour
	}
}

func (s *selection) tieOf(l recent.Lead, t locate.Target) Tie {
	before := s.latestStart().Sub(l.At)
	isOwn := l.Related && l.Kind != recent.Restart
	switch {
	case l.Kind == recent.Installation, len(l.Packages) > 0 && l.Packages[0].Superseded, before < -rounding:
		return Loose
	case s.isNear(l.At):
		return show.Either(isOwn, OwnJustBefore, JustBefore)
	case !isOwn || before > day:
		return Loose
	case l.At.After(s.worked):
		return JustBefore
	case s.hasRestarted(t): // an edit takes effect only then
		return show.Either(before <= together && !s.failed.IsZero(), OwnJustBefore, JustBefore)
	}
	return Loose
}

// hasRestarted reports whether a service of the target has ended or started since the subject worked.
func (s *selection) hasRestarted(t locate.Target) bool {
	for _, own := range t.Services {
		if now := locate.Find(t.Machine.Services, own.Unit); now == nil || now.StartedAt.After(s.worked) {
			return true
		}
	}
	return false
}

// distance orders changes by how closely they precede the start.
func (s *selection) distance(c Change) time.Duration {
	const weight = 10
	d := s.latestStart().Sub(c.At)
	if d < -rounding {
		d = shortly - weight*d // what came afterwards is more often a repair than a cause
	} else if s.start().Precision == LastWorked {
		d = min(d, c.At.Sub(s.worked).Abs())
	}
	if !c.Related {
		d = weight * (d + time.Minute)
	}
	return d
}

// telling keeps the few changes that are worth a place beside the answer.
func (s *selection) telling(e Evidence) []Change {
	const mostChanges = 3
	all := e.Leads
	if len(all) == 0 || len(e.Joins) > 0 && e.Joins[0].Cause != "" {
		return nil
	}
	kept := show.Only(all, func(c Change) bool {
		switch {
		case s.firstBreak().Role == trace.Cause:
			stage := s.firstBreak().Stage
			return c.Tie >= OwnJustBefore && c.Machine == s.Outcome.Broken.Machine && (stage == trace.Service || stage == trace.Port || stage == trace.Proxy)
		case all[0].Tie >= OwnJustBefore:
			return c.Tie >= OwnJustBefore || c.Tie == JustBefore && c.Related && c.Kind != recent.Restart && s.isNear(c.At)
		}
		isAddition := len(c.Packages) > 0 && !slices.ContainsFunc(c.Packages, func(p recent.Package) bool { return p.From != "" && p.From != p.To })
		return c.Tie == JustBefore && (c.Related || c.Kind != recent.Restart && !isAddition)
	})
	return kept[:min(len(kept), mostChanges)]
}
