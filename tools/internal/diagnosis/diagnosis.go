// Package diagnosis decides what fails, since when, why, how certain that is, and what to do next.
// It is pure. Packages trace and evidence observe for it; status, why and all other tools present
// its [Result]. They differ only in how much they have read.
//
// [First] picks the break that is worth a closer look. The caller may then read logs and changes
// around it, and [Explain] weighs all of that. [Link.Grade] says how much a dependency matters.
package diagnosis

import (
	"slices"

	"pvelens/tools/estate"
	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/collect/recent"
	"pvelens/tools/internal/decode/logtext"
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
	// Unexplained has no fault that fits.
	Unexplained Certainty = iota
	// Possible has a fault, but nothing shows that it and the outage belong together.
	Possible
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
	r := Result{Outage: f.Outage, Fault: f.Outage.orAbsence(f.Break, f.Subject), Others: f.OtherBreaks}
	if b := r.Fault; b != nil {
		harmless := b.mayBeHarmless(f.Lines)
		r.Fails = f.Outage != nil || f.Subject.Machine.State != services.Running || !harmless && f.suffersFrom(*b)
		r.Certainty = show.Either(b.Role == Cause, Established, Located)
		if r.Outage != nil && (harmless || r.Outage.fit(*b) != explains) {
			r.Certainty = Possible
		}
	}
	if r.Certainty != Established {
		r.refine(f)
	}
	r.Start = r.start(f.Start)
	r.Lines = show.Only(f.Lines, r.isSupportedBy)
	r.Suspects = slices.DeleteFunc(slices.Clone(f.Suspects), func(s Fault) bool {
		return r.Outage != nil && (s.OnlySlows && !r.Outage.Site.Front.TimesOut() || !r.Outage.shows(s.Response)) || r.repeatsAbsence(s)
	})
	r.Others = slices.DeleteFunc(slices.Clone(r.Others), r.repeatsAbsence)
	r.Lead = estate.Find(r.Suspects, r.isLead)
	if r.Certainty != Established && r.Certainty != Possible && (r.Outage != nil || r.Fails) {
		r.Replacement = f.Replacement
	}
	r.Changes = show.Only(f.Changes, func(c Change) bool {
		isImplied := c.Kind == recent.Restart && r.Replacement != nil
		isOutranked := c.Tie < OwnJustBefore && r.Replacement != nil && r.Replacement.OfImage
		return !isImplied && !isOutranked && (c.Tie == Named || r.mayBeIn(c.Machine, f.Subject))
	})
	if r.Next = r.next(f); r.Next != nil && r.Replacement != nil && r.Replacement.OfImage && r.Change == nil {
		next := *r.Next
		next.Advice += " If the update is at fault, go back to the previous image."
		r.Next = &next
	}
	return r
}

// isLead reports whether a suspect would account for what is still unexplained: the site's response, or the
// failure of its own service.
func (r Result) isLead(s Fault) bool {
	if r.Outage == nil || s.Response == AnyResponse || r.Outage.fit(s) == cleared {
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

// mayBeIn reports whether a change in a machine could be the reason. If a request fails at a known
// place, what else the subject needs has no part in that.
func (r Result) mayBeIn(m *locate.Machine, subject locate.Target) bool {
	return r.Fault == nil || !r.Fault.isInFront() || r.Certainty == Possible || m == subject.Machine || m.Subject == r.Fault.Target.Machine.Subject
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
	r.Join = estate.Find(f.Joins, func(j Join) bool {
		explainsOnlyFault := r.Certainty == Possible && j.Writer.Overlaps(r.Fault.Target)
		return j.Cause != "" && r.concerns(f.Subject, j.Writer) && !explainsOnlyFault
	})
	switch {
	case r.Join != nil && r.Certainty == Possible:
		r.Fault, r.Others, r.Certainty = nil, slices.Concat([]Fault{*r.Fault}, r.Others), Established
	case r.Join != nil:
		r.Certainty = Established
	case r.Outage == nil || !r.Outage.PrecedesRequest():
		r.Change = estate.Find(f.Changes, func(c Change) bool {
			return c.Tie >= OwnJustBefore && r.concerns(f.Subject, locate.Target{Machine: c.Machine})
		})
	}
}

// HoldsData reports whether a database probably writes to a mount point. Others may hold only dumps.
func HoldsData(mountPoint string) bool {
	return mountPoint == "/" || estate.Below(mountPoint, "/var/lib")
}

// mayBeHarmless reports whether the fault is in something that many services work without, such as
// DNS, and no error points to it. A database that cannot write its data is never harmless.
func (b Fault) mayBeHarmless(lines []Line) bool {
	isDisk := b.Stage == impact.Mounts && !b.AboutDNS && b.Problem != nil
	return b.Marginal && (!isDisk || !HoldsData(b.Problem.Key)) && !slices.ContainsFunc(lines, func(line Line) bool {
		fault := line.Gist.Mentions().Fault
		if isDisk && (fault == logtext.NoSpace || fault == logtext.ReadOnly) {
			return true
		}
		isNamed := func(s services.Service) bool {
			return line.Gist.Names(s.Name) || s.Container != nil && s.Container.Service != "" && line.Gist.Names(s.Container.Service)
		}
		isOfClient := line.Relation == Itself || line.Relation == InFront
		return isOfClient && (b.AboutDNS && fault == logtext.Unresolved || slices.ContainsFunc(b.Target.Services, isNamed))
	})
}

// concerns reports whether a clue about a place could be the reason for the failure.
func (r Result) concerns(subject, place locate.Target) bool {
	switch {
	case place.Machine == nil:
		return r.Certainty != Possible
	case r.Certainty == Possible:
		return place.Machine == subject.Machine
	case r.Fault != nil:
		return place.Machine.Subject == r.Fault.Target.Machine.Subject
	}
	return !r.isCleared(place)
}

// isCleared reports whether the probes show that a place has no part in the outage.
func (r Result) isCleared(place locate.Target) bool {
	o := r.Outage
	return o != nil && (o.endsAtProxy() && place.Machine.Subject != o.Site.Front.Host.Subject ||
		slices.ContainsFunc(r.Others, func(b Fault) bool { return o.fit(b) == cleared && place.Overlaps(b.Target) }))
}

// isSupportedBy is false for a line that cannot add to a cause which was found without logs.
func (r Result) isSupportedBy(line Line) bool {
	switch b := r.Fault; {
	case r.Join != nil:
		return true
	case b == nil:
		return !r.isCleared(line.Writer) && (r.Outage == nil || !r.Outage.explainsItself())
	case r.Outage != nil && r.Outage.endsAtProxy() && r.isCleared(line.Writer):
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
	lead := estate.Find(f.Joins, func(j Join) bool { return j.Next != "" && r.concerns(f.Subject, j.Writer) })
	switch b := r.Fault; {
	case r.Join != nil && r.Join.Next != "":
		return Advice(r.Join.Next)
	case b != nil && (b.Role == Cause || b.HasLocalReason()):
		return b.Remedy()
	case lead != nil:
		return Advice(lead.Next)
	case r.Lead != nil:
		return r.Lead.Remedy()
	case r.Change != nil && r.Certainty == Located && len(b.Target.Services) == 1:
		return Advice("Check that change or undo it, then restart " + locate.Label(b.Target.Services[0]) + ".")
	case r.Change != nil:
		return Advice("Check that change or undo it, then restart the service.")
	case b != nil:
		return b.Remedy()
	case r.Outage != nil && (!f.isBroken(impact.Log) || len(r.Lines) == 0):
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
