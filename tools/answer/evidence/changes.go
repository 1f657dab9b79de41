package evidence

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"pvelens/tools/answer/logquote"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/recent"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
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
func (s *selection) ownChanges() []diagnosis.Change {
	return show.Only(s.changes(nil), func(c diagnosis.Change) bool { return c.Machine == s.Histories[0].Target.Machine })
}

func isOwnEdit(c diagnosis.Change) bool {
	return c.Related && c.Kind != recent.Restart && (len(c.Packages) == 0 || !c.Packages[0].Superseded)
}

// untested returns the service's own change of the last hour, unless a probe has shown it to work.
func (s *selection) untested(all []diagnosis.Change) []diagnosis.Change {
	i := slices.IndexFunc(all, func(c diagnosis.Change) bool { return isOwnEdit(c) && s.Now.Sub(c.At) < time.Hour })
	if i < 0 || s.siteAnswers() || slices.ContainsFunc(s.Sites, (*uptime.Site).PassesHealthCheck) {
		return nil
	}
	return all[i : i+1]
}

// changes returns all changes of the first machine, and those of the others that may matter.
func (s *selection) changes(lines []candidate) (all []diagnosis.Change) {
	add := func(c diagnosis.Change) {
		if !slices.ContainsFunc(all, c.IsSame) {
			all = append(all, c)
		}
	}
	for _, line := range lines {
		for _, c := range slices.Concat(s.namedFiles(line), s.namedPackages(line)) {
			if s.isNear(c.At) || c.At.After(s.latestStart()) || line.quote.Down && s.latestStart().Sub(c.At) < day {
				if !s.isNear(c.At) {
					c.Tie = diagnosis.JustBefore
				}
				add(c)
			}
		}
	}
	for i, h := range s.Histories {
		if h.IsResolver && s.clearsDNS(lines) {
			continue
		}
		failing, needed := s.failingIn(h, lines)
		for _, lead := range h.Leads(slices.Concat(h.Target.Services, failing, needed)) {
			c := diagnosis.Change{Machine: h.Target.Machine, Lead: lead}
			switch {
			case s.touches(c, failing), s.setsUpObstacle(c):
				c.Related = true
				c.Tie = s.tieOf(c.Lead, h.Target)
				if s.isBesideLabels(c) || s.isUnprovenRuntimeEdit(c, failing) || s.mayBeFirstSetup(c, lines) {
					c.Tie = min(c.Tie, diagnosis.JustBefore)
				}
			case s.touches(c, needed), isSystemWide(lead, failing) && (i == 0 || len(failing) > 0):
				c.Tie = min(s.tieOf(lead, h.Target), diagnosis.JustBefore)
			}
			if c.Tie > diagnosis.Loose || i == 0 && !s.isOfOtherStack(c) {
				add(c)
			}
		}
		all = append(all, s.editedRoutes(h.Target.Machine, failing, all)...)
	}
	doubt := func(c diagnosis.Change) int {
		return model.BoolInt(c.Tie == diagnosis.OwnJustBefore && mayBeOwnWrite(c))
	}
	show.Sort(all, func(a, b diagnosis.Change) int {
		return cmp.Or(int(b.Tie-a.Tie), doubt(a)-doubt(b), cmp.Compare(s.distance(a), s.distance(b)))
	})
	return all
}

// withoutUnrelated drops the files of a machine that have no tie to a subject in it. One that changed just before
// the trouble stays if nothing better has.
func (s *selection) withoutUnrelated(leads []diagnosis.Change) []diagnosis.Change {
	if s.Subject.IsMachine() && len(s.Subject.Via) == 0 {
		return leads
	}
	isTied := func(c diagnosis.Change) bool { return c.Tie > diagnosis.Loose }
	lacksLead := s.isTroubled && s.firstBreak().Role != diagnosis.Cause && !slices.ContainsFunc(leads, isTied)
	return show.Only(leads, func(c diagnosis.Change) bool {
		return c.Kind != recent.File || c.Related || isTied(c) || sharedSettings.MatchString(c.Path) || lacksLead && s.isNear(c.At)
	})
}

// mayBeFirstSetup reports whether a file was written before the creation of a container that has never been seen to
// work, and that says why it fails. Every new stack begins with such a file, so its error tells more.
func (s *selection) mayBeFirstSetup(c diagnosis.Change, lines []candidate) bool {
	return c.Kind == recent.File && s.worked.IsZero() && slices.ContainsFunc(lines, func(line candidate) bool {
		own := line.service()
		return line.GivesReason && own.Container != nil && c.Concerns(own) && c.At.Sub(creationOf(own).At) <= rounding
	})
}

// setsUpObstacle reports whether a change is to the settings of what blocks the subject's connections.
func (s *selection) setsUpObstacle(c diagnosis.Change) bool {
	b := s.firstBreak()
	return b.Obstacle != nil && b.Obstacle.Settings != "" && c.Machine == b.Target.Machine && strings.HasPrefix(c.Path, b.Obstacle.Settings)
}

// editedRoutes returns the edits of the site's own route in a failing proxy, unless they are known. The
// search for changes does not reach into volumes. Some proxies rewrite all their files when they start.
func (s *selection) editedRoutes(m *locate.Machine, failing []services.Service, known []diagnosis.Change) (edits []diagnosis.Change) {
	for _, hop := range s.Subject.Via {
		file, proxy := hop.Route.File, locate.Find(failing, hop.Route.Proxy)
		edit := recent.Lead{Kind: recent.File, Change: recent.Written, Path: show.Clean(file.Path), At: time.Unix(file.Modified, 0), Related: true}
		isKnown := slices.ContainsFunc(known, func(c diagnosis.Change) bool { return path.Base(c.Path) == path.Base(edit.Path) })
		if hop.Proxy.Machine != m || proxy == nil || isKnown {
			continue
		}
		if s.isNear(edit.At) && edit.At.Sub(proxy.StartedAt).Abs() > time.Minute {
			edits = append(edits, diagnosis.Change{Machine: m, Lead: edit, Tie: diagnosis.OwnJustBefore})
		}
	}
	return edits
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

func (s *selection) tieOf(l recent.Lead, t locate.Target) diagnosis.Tie {
	before := s.latestStart().Sub(l.At)
	isOwn := l.Related && l.Kind != recent.Restart
	switch {
	case l.Kind == recent.Installation, len(l.Packages) > 0 && l.Packages[0].Superseded, before < -rounding:
		return diagnosis.Loose
	case s.isNear(l.At):
		return show.Either(isOwn, diagnosis.OwnJustBefore, diagnosis.JustBefore)
	case !isOwn || before > day:
		return diagnosis.Loose
	case l.At.After(s.worked):
		return diagnosis.JustBefore
	case slices.ContainsFunc(s.Quotes, func(q logquote.Quote) bool { return q.AtBreak && q.WorkingRun.After(l.At) }):
		return diagnosis.Loose // it has worked with that edit
	case s.hasRestarted(t) && s.worked.Sub(l.At) < time.Hour: // an edit may take effect only then
		return show.Either(before <= together && !s.failed.IsZero(), diagnosis.OwnJustBefore, diagnosis.JustBefore)
	}
	return diagnosis.Loose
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
func (s *selection) distance(c diagnosis.Change) time.Duration {
	const weight = 10
	d := s.latestStart().Sub(c.At)
	if d < -rounding {
		d = shortly - weight*d // what came afterwards is more often a repair than a cause
	} else if s.start().Precision == diagnosis.LastWorked {
		d = min(d, c.At.Sub(s.worked).Abs())
	}
	if !c.Related {
		d = weight * (d + time.Minute)
	}
	return d
}

// telling keeps the few changes that are worth a place beside the answer.
func (s *selection) telling(e Evidence) []diagnosis.Change {
	const mostChanges = 3
	all := e.Leads
	if len(all) == 0 {
		return nil
	}
	kept := show.Only(all, func(c diagnosis.Change) bool {
		switch {
		case s.firstBreak().Role == diagnosis.Cause:
			stage := s.firstBreak().Stage
			isOfProgram := stage == impact.Service || stage == impact.Port || stage == impact.Proxy
			return (isOfProgram || s.setsUpObstacle(c)) && c.Tie >= diagnosis.OwnJustBefore && c.Machine == s.Outcome.Broken.Machine
		case c.Tie >= diagnosis.OwnJustBefore:
			return true
		case all[0].Tie >= diagnosis.OwnJustBefore:
			return c.Tie == diagnosis.JustBefore && c.Related && c.Kind != recent.Restart && s.isNear(c.At)
		}
		isAddition := len(c.Packages) > 0 && !slices.ContainsFunc(c.Packages, func(p recent.Package) bool { return p.From != "" && p.From != p.To })
		return c.Tie == diagnosis.JustBefore && (c.Related || c.Kind != recent.Restart && !isAddition)
	})
	return kept[:min(len(kept), mostChanges)]
}
