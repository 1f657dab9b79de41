package diagnosis

import (
	"pvelens/tools/collect/recent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/show"
)

// next advises a repair only for a proven cause. Otherwise it says where to look, and never to undo a change.
func (r Result) next(f Facts) *judge.Remedy {
	hinted := model.Find(f.Matches, func(m Match) bool { return m.Hint != "" && r.concerns(m.Writer) })
	switch b := r.Fault; {
	case r.Reason != nil && r.Reason.Next != "":
		return r.Reason.Remedy()
	case b != nil && (b.Role == Cause || b.HasLocalReason()):
		return b.Remedy()
	case hinted != nil:
		return Advice(hinted.Hint)
	case r.Lead != nil && r.Lead.Error == nil: // a lost peer may need no repair
		return r.Lead.Remedy()
	}
	next := r.whereToLook()
	if next == nil || r.Change == nil {
		return next
	}
	next = new(*next)
	if r.Change.Kind == recent.Route || r.Change.Kind == recent.Setting {
		next.Advice += " Also check whether the change was intended."
	} else if r.Fault == nil && r.Error == nil && r.Outage != nil {
		next.Advice += " Also read what was changed."
	}
	if applying := r.Change.Applying; applying != nil {
		next = withStep(*next, *applying)
	}
	return next
}

// withStep appends a step to a remedy. A rescue replaces its commands, and its condition becomes advice.
func withStep(first, step judge.Remedy) *judge.Remedy {
	if !step.IsRescue() {
		first.Advice = show.Join(" ", first.Advice, step.Advice)
		return &first
	}
	step.Advice = show.Join(" ", first.Advice, first.Precondition, step.Advice)
	return &step
}

func (r Result) whereToLook() *judge.Remedy {
	ownLine := model.Find(r.Lines, func(line Line) bool { return line.Relation == Itself && line.Severity == logtext.Warning })
	switch {
	case r.Echo != nil:
		return startWith(*r.Echo)
	case r.Fault != nil && !r.FaultFollowsFromError():
		return r.Fault.Remedy()
	case r.Error != nil:
		return startWith(*r.Error)
	case r.Outage == nil:
		return Advice("Start with the first error in its log.")
	case ownLine != nil && r.Outage.FailingHop().Kind == ServerHop:
		return Advice("Check the log of " + ownLine.Writer.String() + ".")
	}
	return Advice(r.Outage.Next)
}

func startWith(line Line) *judge.Remedy {
	return Advice("Start with the error in the log of " + line.Writer.String() + ".")
}

// FaultFollowsFromError reports whether the break is only the closed port of a program that says why it fails.
func (r Result) FaultFollowsFromError() bool {
	b := r.Fault
	isClosedPort := b != nil && b.Stage == impact.Port && b.Role == Symptom
	return isClosedPort && r.Outage != nil && r.Error != nil
}

// Advice returns a remedy without commands, or nil for no text.
func Advice(text string) *judge.Remedy {
	if text == "" {
		return nil
	}
	return &judge.Remedy{Advice: text}
}
