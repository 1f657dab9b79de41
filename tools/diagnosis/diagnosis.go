// Package diagnosis decides what fails, since when, why, how certain that is, and what to do next.
// It is pure. Packages trace and evidence observe for it; status, why and all other tools present
// its [Result]. They differ only in how much they have read.
//
// A request is a chain of hops (hop.go, hoptable.go), and a fault is the cause of an outage only with a proof (proof.go).
//
// [First] picks the break that is worth a closer look. The caller may then read logs and changes
// around it, and [Explain] weighs all of that. [Link.Grade] says how much a dependency matters.
package diagnosis

import (
	"slices"

	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/recent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/show"
)

// Facts is what was seen of one subject. All but Subject can be missing.
type Facts struct {
	Subject locate.Target
	Outage  *Outage
	Faults
	Clues
	// IsMachine and IsSite say what was asked for, if not a service. Answers is set if one of its sites works.
	IsMachine, IsSite, Answers bool
	// Broken lists the stages of the subject's own path that are broken. Fresh errors break that of its log.
	Broken []impact.Stage
}

// A Certainty says how well a failure is explained.
type Certainty int

// The certainties, weakest first. Only the last two allow the word "because".
const (
	// Unexplained has no fault that is proven.
	Unexplained Certainty = iota
	// Located follows from a failure, such as a crashed database, whose own reason is not known.
	Located
	// Established has its root cause.
	Established
)

// A Result is the diagnosis of one subject. Any of its pointers can be nil.
type Result struct {
	Outage *Outage
	Start  Start
	// Fault is the break that fits the failure, and Reason the cause that logs or changes add to the path.
	Fault     *Fault
	Reason    *Fault
	Certainty Certainty
	// Possible is a break that is not shown to belong to the outage, if nothing else is known.
	Possible *Fault
	// Error is the line in which the failing program gives a reason that is not established otherwise.
	// Echo is the same error in the log of something that it needs.
	Error, Echo *Line
	// Fails is false if the subject may well work in spite of Fault.
	Fails bool
	// Change is the failing service's own or [Clues.OnPath]. It came just before, but is not known to be the cause.
	Change *Change
	// Replacement is that of the failing container, unless the cause is established.
	Replacement *Replacement
	// Lead is a suspect that would cause this very failure, if nothing else explains that.
	Lead *Fault
	// Lines, Matches, Changes and Suspects are those that bear on the failure.
	Lines    []Line
	Matches  []Match
	Changes  []Change
	Suspects []Fault
	// Others would remain after the repair.
	Others []Fault
	Next   *judge.Remedy
}

// Explain makes the diagnosis.
func Explain(f Facts) Result {
	r := Result{Outage: f.Outage, Fault: f.Outage.orAbsence(f.Break, f.Subject), Others: f.OtherBreaks, Suspects: f.Suspects}
	r.Fault = r.Fault.withoutErrorBefore(f.FailingRun).withoutErrorBefore(f.Survived)
	r.findCause(f)
	r.dropIrrelevantFaults()
	if r.Fault != nil && r.Fault.IsTakenDown { // nothing of it is left but its files
		f.Lines, f.Matches, f.Changes = nil, nil, show.Only(f.Changes, r.isEditJustBefore)
		r.Change = model.Find(f.Changes, r.isEditJustBefore) // an update may have failed after docker compose down
	}
	r.Start = r.start(f.Start)
	r.Lines = show.Only(f.Lines, r.isSupportedBy)
	r.Lines = slices.DeleteFunc(slices.Clone(r.Lines), r.isDistraction)
	r.Matches = show.Only(f.Matches, r.isWorthShowing)
	if r.Certainty != Established {
		r.findLeads(f)
	}
	knowsMore := r.Reason != nil || r.Error != nil || r.Change != nil || r.Lead != nil
	if r.Possible != nil && knowsMore {
		r.Possible, r.Others = nil, slices.Concat([]Fault{*r.Possible}, r.Others)
	}
	r.Changes = show.Only(f.Changes, r.isWorthListing)
	r.Next = r.next(f)
	return r
}

// findCause puts the break on the path to the proof, and then what logs and changes suggest.
func (r *Result) findCause(f Facts) {
	seen := failure{outage: f.Outage, lines: f.Lines}
	switch {
	case r.Fault == nil:
	case seen.prove(*r.Fault):
		seen.broken = r.Fault
	case f.Outage != nil:
		seen.broken = model.Find(f.AllBreaks, seen.prove)
		if seen.broken == nil {
			r.Possible = r.Fault
		} else {
			r.Others = Independent(f.AllBreaks, seen.broken)
		}
		r.Fault = seen.broken
	}
	if b := r.Fault; b != nil {
		isDown := f.Outage != nil || f.Subject.Machine.State != services.Running
		r.Fails = isDown || seen.broken != nil && f.suffersFrom(*b)
		if b.Role == Cause && seen.broken != nil {
			r.Certainty = Established
			return
		}
		r.Certainty = Located
	}
	for _, m := range f.Matches {
		if m.Fault != nil && seen.prove(*m.Fault) {
			r.Reason, r.Certainty = m.Fault, Established
			return
		}
	}
}

// findLeads chooses what an answer says in place of a cause.
func (r *Result) findLeads(f Facts) {
	r.Lead = model.Find(r.Suspects, r.isLead)
	if r.Outage != nil || r.Fails {
		r.Replacement = f.Replacement
	}
	if r.Outage != nil || r.Fault != nil {
		r.findError()
	}
	if r.Outage == nil || !r.Outage.PrecedesRequest() {
		r.Change = model.Find(f.Changes, func(c Change) bool {
			return c.Tie >= OwnJustBefore && r.concerns(locate.Target{Machine: c.Machine})
		})
		if r.Change == nil && r.Replacement == nil {
			r.Change = f.OnPath
		}
	}
	if r.Outage != nil && r.Fault == nil && r.Lead == nil && r.Change == nil {
		r.Lead = r.lostPeer()
	}
}

func (r Result) isEditJustBefore(c Change) bool {
	return c.Path != "" && c.Tie >= OwnJustBefore && r.concerns(locate.Target{Machine: c.Machine})
}

// lostPeer returns the fault of a database or the like that the failing program may need, if that program
// gives no other reason. It can be nil.
func (r Result) lostPeer() *Fault {
	for _, m := range r.Matches {
		if m.MayBeNeeded && r.Outage.hopWith(*m.Fault) != nil && (r.Error == nil || r.Error.Gist == m.Error.Gist) {
			return m.Fault
		}
	}
	return nil
}

// isWorthShowing is false for a fact whose error is not shown, or that the answer states elsewhere.
func (r Result) isWorthShowing(m Match) bool {
	if r.Reason != nil && m.Fault == r.Reason {
		return !m.InFault
	}
	if e := m.Error; e != nil && e.IsIncidental && !e.CameWithFailure() {
		return r.Outage == nil && r.Fault == nil
	}
	if m.Fault != nil && m.Fault.Confirmed && r.Fault != nil && r.Fault.isOfDisk() {
		return false
	}
	isQuoted := slices.ContainsFunc(r.Lines, func(line Line) bool { return line.Writer.Machine == m.Writer.Machine })
	return !m.IsChange && (isQuoted || m.Hint != "")
}

func (r Result) isWorthListing(c Change) bool {
	switch {
	case r.Reason != nil:
		return false
	case r.Replacement == nil:
		return true
	case c.Kind == recent.Restart: // the replacement implies it
		return false
	}
	return c.Tie >= OwnJustBefore || !r.Replacement.OfImage
}

// dropIrrelevantFaults keeps the suspects of an outage only if their symptoms were seen.
func (r *Result) dropIrrelevantFaults() {
	if r.Fault != nil && r.Fault.couldNotStart() { // load has no part in that
		r.Suspects = show.Only(r.Suspects, func(s Fault) bool { return !s.OnlySlows })
	}
	if r.Outage == nil {
		return
	}
	r.Others = slices.DeleteFunc(slices.Clone(r.Others), r.repeatsAbsence)
	r.Suspects = show.Only(r.Suspects, func(s Fault) bool {
		h := r.Outage.hopWith(s)
		switch {
		case r.repeatsAbsence(s):
			return false
		case h == nil:
			isVague := s.Produces == symptom.None && !s.OnlySlows
			return isVague && r.Outage.mayBeDueTo(s)
		case h.Kind == ServerHop && answers(h.To): // its machine is evidently in order
			return s.Stage != impact.Node && s.Stage != impact.Guest
		}
		return true
	})
}

// isLead reports whether a suspect would account for what is still unexplained: the site's response, or the
// failure of its own service.
func (r Result) isLead(s Fault) bool {
	switch {
	case r.Outage == nil, r.Certainty == Established, s.Standing:
		return false
	case s.Produces == symptom.None:
		return s.AboutDNS && r.Certainty == Unexplained && slices.ContainsFunc(r.Lines, Line.isFatalLookup)
	case r.Certainty == Unexplained:
		return true
	case r.Fault.IsAbsence, r.Fault.HasLocalReason():
		return false
	case s.Hop == UpstreamHop && s.Produces == symptom.All: // the route may not be meant to lead to that port
		return r.Fault.Stage == impact.Port
	}
	return s.Outgoing && r.Fault.Target.Overlaps(s.Target)
}

// repeatsAbsence reports whether a fault only says that a route has gone, with its container or with
// the rest of its proxy's configuration.
func (r Result) repeatsAbsence(b Fault) bool {
	if r.Fault == nil || r.Outage == nil || !r.Outage.Site.Unrouted {
		return false
	}
	isAboutRoute := b.Stage == impact.Proxy && b.Problem == nil
	isInBrokenProxy := r.Fault.Relation == InFront && r.Fault.Target.Overlaps(b.Target)
	return isAboutRoute && (r.Fault.IsAbsence || isInBrokenProxy)
}

func (f Facts) isBroken(stages ...impact.Stage) bool {
	return slices.ContainsFunc(f.Broken, func(s impact.Stage) bool { return slices.Contains(stages, s) })
}

// suffersFrom reports whether a subject without an outage was seen to fail, given a break on its path.
func (f Facts) suffersFrom(b Fault) bool {
	if f.Answers {
		return !f.IsMachine && !f.IsSite && f.isBroken(impact.Service)
	}
	return !f.IsMachine && (b.Relation != Needed || f.isBroken(impact.Port, impact.Service, impact.Log))
}

// concerns reports whether a clue about a place could be the reason for the failure.
func (r Result) concerns(place locate.Target) bool {
	switch {
	case place.Machine == nil:
		return true
	case r.Fault != nil:
		return place.Machine.Subject == r.Fault.Target.Machine.Subject
	}
	return r.Outage == nil || r.Outage.reaches(place)
}

// isSupportedBy is false for a line that cannot add to a cause which was found without logs.
func (r Result) isSupportedBy(line Line) bool {
	switch b := r.Fault; {
	case r.Reason != nil && r.Reason.Obstacle != nil:
		return line.Writer.Overlaps(r.Reason.Target)
	case r.Reason != nil:
		return true
	case b == nil && r.Outage != nil && line.Relation == Beside && answers(r.Outage.Server):
		return false
	case b == nil:
		return r.concerns(line.Writer) && (r.Outage == nil || !r.Outage.explainsItself())
	case r.Outage != nil && r.Outage.endsAtProxy() && line.Writer.Machine != b.Target.Machine:
		return false
	case r.Certainty != Established:
		return true
	case b.isOnTheWay():
		return false
	case line.Relation == Itself:
		return true
	case b.Target.IsMachine():
		return line.Writer.Machine == b.Target.Machine
	default:
		return line.Writer.Overlaps(b.Target)
	}
}

// start prefers the time that logs and probes give to that of the fault.
func (r Result) start(ofClues Start) Start {
	switch b := r.Fault; {
	case !ofClues.At.IsZero(), b == nil:
		return ofClues
	case !b.Began.IsZero():
		return Start{b.Began, Exact}
	case !b.LastWorked.IsZero():
		return Start{b.LastWorked, LastWorked}
	}
	return Start{}
}
