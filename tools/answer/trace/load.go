package trace

import (
	"slices"

	"pvelens/tools/model/impact"
)

// dropNodeLoad takes the load of a guest's node off the path, unless the subject may be suffering from slowness.
func (w *walk) dropNodeLoad() {
	if w.target.Machine.Guest == nil || w.mayBeSlow() {
		return
	}
	w.seen = slices.DeleteFunc(w.seen, func(o observation) bool {
		return o.stage == impact.Node && o.state == Suspect && o.onlySlows && o.cause == nil
	})
	if !w.has(impact.Node, OK, Unknown, Suspect, Broken) {
		w.addf(impact.Node, OK, "%s is online", w.target.Machine.Node)
	}
}

func (w *walk) mayBeSlow() bool {
	t := w.target
	if t.Slow || t.IsMachine() && len(t.Via) == 0 {
		return true
	}
	if first := w.firstBreak(); first != nil {
		return slices.ContainsFunc(first.origin().culprit().Services, isUnhealthy) // its check may time out
	}
	return !t.Failing && !t.Answers
}
