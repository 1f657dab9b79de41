package evidence

import (
	"net/netip"
	"slices"
	"time"

	"pvelens/tools/answer/logquote"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/recent"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/show"
)

// Facts is all that a diagnosis has read. Only Quotes holds log text.
type Facts struct {
	Now     time.Time
	Subject locate.Target
	Outcome trace.Outcome
	Sites   []*uptime.Site
	Quotes  []logquote.Quote
	// Histories starts with the machine that has the break, or else with the subject's.
	Histories []History
	// Edits and Settings hold the changes to the routes and Proxmox settings of the machines on the path.
	Edits    map[*locate.Machine][]normal.Edit
	Settings map[*locate.Machine][]recent.SettingChange
	// Examined holds the findings of the machines whose checks have run.
	Examined map[*locate.Machine]judge.DiagnosisFacts
	Hosts    []services.Host
	// Holders is [locate.Directory.Holders], or nil.
	Holders func(netip.Addr) (current, former *locate.Machine)
}

// A History is what changed in the machine of a stop.
type History struct {
	trace.Stop
	recent.History
}

// selection is the state of one call of [Select].
type selection struct {
	Facts
	probes logtext.Probes
	// isTroubled is set if something fails, or still logs errors.
	isTroubled bool
	// The trouble began between worked and failed. Either can be zero.
	worked, failed time.Time
	// rough is set if it may have begun well before failed.
	rough bool
	// failingBy is a time by which it had begun, if failed is zero. It can be zero too.
	failingBy time.Time
	// files is nil until [selection.changedFiles] has listed them.
	files [][]recent.Lead
}

// Select finds the evidence among the facts.
func Select(facts Facts) Evidence {
	s := selection{Facts: facts, probes: logquote.ProbesOf(facts.Sites)}
	s.setAsideUnproven()
	s.Quotes = show.Each(s.Quotes, s.setAside)
	isErring := func(q logquote.Quote) bool {
		return q.Relation == diagnosis.Itself && q.IsFresh() && !s.hasPassed(q) && !s.endedWithOutage(q)
	}
	isBroken := s.Outcome.Break != nil || s.probes.SiteFails || slices.ContainsFunc(s.Quotes, func(q logquote.Quote) bool { return q.AtBreak })
	if site := s.siteWithBadCertificate(); site != nil && !isBroken {
		e := s.ofCertificate(site)
		s.isTroubled = true
		e.Alterations = show.Only(s.alterations(nil), func(a Alteration) bool { return slices.Contains(a.Stages, impact.Proxy) })
		return e
	}
	own := s.latestOwnChanges()
	if !isBroken && !slices.ContainsFunc(s.Quotes, isErring) {
		leads := s.ownChanges()
		e := Evidence{Clues: diagnosis.Clues{Changes: s.untested(leads)}, Quotes: s.Quotes, Leads: leads, Untroubled: true, Own: own}
		e.Behind, e.Aside = s.behindFrontPage(own)
		e.Alterations = s.alterations(nil)
		e.Leads = withAlterations(s.withoutUnrelated(leads), e.Alterations)
		return e
	}
	s.isTroubled = true
	own.Latest = nil // beside a failure, an edit alone counts only if its time fits
	candidates := s.candidates()
	s.date(candidates)
	chosen := s.choose(candidates)
	e := Evidence{Clues: diagnosis.Clues{Start: s.start(), Matches: s.matches(chosen)}, Leads: s.changes(chosen), Own: own}
	e.Lines = show.Each(chosen, func(c candidate) diagnosis.Line { return c.Line })
	if q := model.Find(s.Quotes, func(q logquote.Quote) bool { return q.AtBreak && q.Down }); q != nil {
		e.FailingRun, e.Survived = q.FailingRun, s.survived(q)
	}
	e.Changes, e.Alterations = s.telling(e), s.alterations(chosen)
	e.OnPath, e.Leads = s.leadOnPath(e.Alterations), withAlterations(s.withoutUnrelated(e.Leads), e.Alterations)
	e.Quotes = show.Only(s.Quotes, func(q logquote.Quote) bool {
		isChosen := slices.ContainsFunc(e.Lines, func(line diagnosis.Line) bool { return line.Writer.Overlaps(q.Target) })
		return !s.isOver(q) && (isChosen || !s.onlySharesStack(q.Target))
	})
	return e
}

// survived returns [diagnosis.Clues.Survived] for the quote of the broken service.
func (s *selection) survived(q *logquote.Quote) (until time.Time) {
	for _, g := range q.Groups {
		if after := g.Last.Add(time.Second); s.candidateOf(q, g).IsIncidental && !g.EndsRun && after.After(until) {
			until = after
		}
	}
	return until
}

// setAsideUnproven takes a break off the path unless it is proven to cause the outage, so that its
// errors and changes do not displace those of the hop that fails.
func (s *selection) setAsideUnproven() {
	o, b := s.Outcome.Outage, s.Outcome.Break
	current := show.Only(s.candidates(), func(c candidate) bool { return !c.isChronic() && (c.quote.Down || !c.First.Before(s.probes.WorkedAt)) })
	if o == nil || b == nil || o.IsDueTo(*b, show.Each(current, func(c candidate) diagnosis.Line { return c.Line })) {
		return
	}
	s.Outcome.Break, s.Outcome.Broken = nil, locate.Target{}
	s.Quotes = show.Each(s.Quotes, func(q logquote.Quote) logquote.Quote {
		if q.AtBreak && q.Down {
			q.Relation = diagnosis.Beside
		}
		q.AtBreak = false
		return q
	})
}

// setAside takes a service that may only share the subject's guest off the path, if the site works
// in spite of its errors or something else is broken.
func (s *selection) setAside(q logquote.Quote) logquote.Quote {
	isNeighbour := func(other services.Service) bool {
		return other.Kind == services.Systemd && locate.Find(s.Subject.Services, other.Unit) == nil && !other.IsApplicationServer() &&
			other.Name != q.Target.Machine.Name && !locate.InFamily(other.Name, q.Target.Machine.Name)
	}
	if q.Relation != diagnosis.Itself || q.AtBreak || len(s.Subject.Services) == 0 {
		return q
	}
	if slices.ContainsFunc(q.Target.Services, isNeighbour) && (s.siteAnswers() || s.Outcome.Break != nil) {
		q.Relation, q.Errors = diagnosis.Beside, nil
	}
	return q
}

// siteAnswers reports whether a probe has just seen the subject work.
func (s *selection) siteAnswers() bool {
	return slices.ContainsFunc(s.Sites, func(site *uptime.Site) bool { return site.State() == uptime.Up })
}

// endedWithOutage reports whether a running service has logged no error since its site came back.
func (s *selection) endedWithOutage(q logquote.Quote) bool {
	return !q.Down && slices.ContainsFunc(s.Sites, func(site *uptime.Site) bool {
		return site.State() == uptime.Up && q.Errors.Last.Before(site.Front.Past.RecoveredAt)
	})
}

// firstBreak returns the zero value if the path has none.
func (s *selection) firstBreak() diagnosis.Fault {
	return model.ValueOr(s.Outcome.Break, diagnosis.Fault{})
}
