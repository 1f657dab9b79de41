// Package diagnosis decides what fails, since when, why, how certain that is, and what to do next.
// It is pure. Packages trace and evidence observe for it; status, why and all other tools present
// its [Result]. They differ only in how much they have read.
//
// A request is a chain of hops (hop.go), and a fault is the cause of an outage only with a proof (proof.go).
//
// [First] picks the break that is worth a closer look. The caller may then read logs and changes
// around it, and [Explain] weighs all of that. [Link.Grade] says how much a dependency matters.
package diagnosis

import (
	"slices"

	"pvelens/tools/estate"
	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/collect/recent"
	"pvelens/tools/internal/model/impact"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/judge"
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
	// Fault is the break that fits the failure, and Join establishes a cause that the path alone does not.
	Fault     *Fault
	Join      *Join
	Certainty Certainty
	// Possible is a break that is not shown to belong to the outage, if nothing else is known.
	Possible *Fault
	// Error is the line in which the failing program gives a reason that is not established otherwise.
	// Echo is the same error in the log of something that it needs.
	Error, Echo *Line
	// Fails is false if the subject may well work in spite of Fault.
	Fails bool
	// Change is the failing service's own and came just before, but is not known to be the cause.
	Change *Change
	// Replacement is that of the failing container, unless the cause is established.
	Replacement *Replacement
	// Lead is a suspect that would cause this very failure, if nothing else explains that.
	Lead *Fault
	// Lines, Changes and Suspects are those that bear on the failure.
	Lines    []Line
	Changes  []Change
	Suspects []Fault
	// Others would remain after the repair.
	Others []Fault
	Next   *judge.Remedy
}

// Explain makes the diagnosis.
func Explain(f Facts) Result {
	r := Result{Outage: f.Outage, Fault: f.Outage.orAbsence(f.Break, f.Subject), Others: f.OtherBreaks, Suspects: f.Suspects}
	if r.Outage != nil {
		r.requireProof(f.Lines)
	}
	if b := r.Fault; b != nil {
		harmless := b.mayBeHarmless() && !slices.ContainsFunc(f.Lines, b.isWitnessedBy)
		r.Fails = f.Outage != nil || f.Subject.Machine.State != services.Running || !harmless && f.suffersFrom(*b)
		r.Certainty = show.Either(b.Role == Cause, Established, Located)
	}
	if r.Certainty != Established {
		r.refine(f)
	}
	r.Start, r.Lines, r.Lead = r.start(f.Start), show.Only(f.Lines, r.isSupportedBy), estate.Find(r.Suspects, r.isLead)
	if r.Certainty != Established && (r.Outage != nil || r.Fails) {
		r.Replacement = f.Replacement
	}
	if r.Certainty != Established && (r.Outage != nil || r.Fault != nil) {
		r.findError()
	}
	if r.Possible != nil && (r.Join != nil || r.Error != nil || r.Change != nil || r.Lead != nil) {
		r.Possible, r.Others = nil, slices.Concat([]Fault{*r.Possible}, r.Others)
	}
	r.Changes = show.Only(f.Changes, func(c Change) bool {
		isImplied := c.Kind == recent.Restart && r.Replacement != nil
		isOutranked := c.Tie < OwnJustBefore && r.Replacement != nil && r.Replacement.OfImage
		return !isImplied && !isOutranked
	})
	if r.Next = r.next(f); r.Next != nil && r.Replacement != nil && r.Replacement.OfImage && r.Change == nil && r.Lead == nil {
		next := *r.Next
		next.Advice += " If the update is at fault, go back to the previous image."
		r.Next = &next
	}
	return r
}

// requireProof keeps the break as the cause only with a proof, and the suspects only if their symptoms were seen.
func (r *Result) requireProof(lines []Line) {
	if r.Fault != nil && !r.Outage.IsDueTo(*r.Fault, lines) {
		r.Fault, r.Possible = nil, r.Fault
	}
	r.Suspects = show.Only(r.Suspects, func(s Fault) bool {
		isVague := s.Produces == 0 && !s.OnlySlows
		return (r.Outage.hopWith(s) != nil || isVague && r.Outage.mayBeDueTo(s)) && !r.repeatsAbsence(s)
	})
	r.Others = slices.DeleteFunc(slices.Clone(r.Others), r.repeatsAbsence)
}

// isLead reports whether a suspect would account for what is still unexplained: the site's response, or the
// failure of its own service.
func (r Result) isLead(s Fault) bool {
	if r.Outage == nil || s.Produces == 0 {
		return false
	}
	b := r.Fault
	return r.Certainty == Unexplained || r.Certainty == Located && s.Outgoing && b.Target.Overlaps(s.Target) && !b.IsAbsence && !b.HasLocalReason()
}

// repeatsAbsence reports whether a fault only says that a route has gone, with its container or with
// the rest of its proxy's configuration.
func (r Result) repeatsAbsence(b Fault) bool {
	isExplained := r.Fault != nil && (r.Fault.IsAbsence || r.Fault.Relation == InFront && r.Fault.Target.Overlaps(b.Target))
	return isExplained && r.Outage != nil && r.Outage.Site.Unrouted && b.Stage == impact.Proxy && b.Problem == nil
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

// refine looks among the clues for the reason, or else for a change that came just before.
func (r *Result) refine(f Facts) {
	r.Join = estate.Find(f.Joins, func(j Join) bool { return j.Cause != "" && r.concerns(j.Writer) })
	if r.Join != nil {
		r.Certainty = Established
	} else if r.Outage == nil || !r.Outage.PrecedesRequest() {
		r.Change = estate.Find(f.Changes, func(c Change) bool { return c.Tie >= OwnJustBefore && r.concerns(locate.Target{Machine: c.Machine}) })
	}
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
	case r.Join != nil:
		return true
	case b == nil:
		return r.concerns(line.Writer) && (r.Outage == nil || !r.Outage.explainsItself())
	case r.Outage != nil && r.Outage.endsAtProxy() && line.Writer.Machine != b.Target.Machine:
		return false
	case r.Certainty != Established:
		return true
	case b.isOnTheWay():
		return false
	default:
		return line.Relation == Itself || line.Writer.Machine == b.Target.Machine && (b.Target.IsMachine() || line.Writer.Overlaps(b.Target))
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

func (r Result) next(f Facts) *judge.Remedy {
	lead := estate.Find(f.Joins, func(j Join) bool { return j.Next != "" && r.concerns(j.Writer) })
	switch b := r.Fault; {
	case r.Join != nil && r.Join.Next != "":
		return Advice(r.Join.Next)
	case b != nil && (b.Role == Cause || b.HasLocalReason()):
		return b.Remedy()
	case lead != nil:
		return Advice(lead.Next)
	case r.Lead != nil:
		return r.Lead.Remedy()
	case r.Echo != nil && r.Change == nil:
		return Advice("Start with the error in the log of " + r.Echo.Writer.String() + ".")
	case r.Change != nil && r.Change.isReadByCompose():
		return Advice("Check that change or undo it, then run docker compose up -d in its directory.")
	case r.Change != nil && r.Certainty == Located && len(b.Target.Services) == 1:
		return Advice("Check that change or undo it, then restart " + locate.Label(b.Target.Services[0]) + ".")
	case r.Change != nil:
		return Advice("Check that change or undo it, then restart the service.")
	case b != nil:
		return b.Remedy()
	case r.Error != nil:
		return Advice("Start with the error in the log of " + r.Error.Writer.String() + ".")
	case r.Outage != nil:
		return Advice(r.Outage.Next)
	}
	return Advice("Start with the first error in its log.")
}

// Advice returns a remedy without commands, or nil for no text.
func Advice(text string) *judge.Remedy {
	if text == "" {
		return nil
	}
	return &judge.Remedy{Advice: text}
}
