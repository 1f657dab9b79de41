package conclusion

import (
	"slices"

	"pvelens/tools/answer/evidence"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/recent"
	"pvelens/tools/diagnosis"
	"pvelens/tools/show"
)

func (f Facts) isAltered(part trace.Part) bool {
	return slices.ContainsFunc(f.Evidence.Alterations, func(a evidence.Alteration) bool { return a.Affects(part) })
}

// addAlterations cites the changes to routes and Proxmox settings, and one change for each part that would
// otherwise be called fine. Beside a cause, an update or an edit of what is broken, those others are left to the
// path and the leads.
func (t trouble) addAlterations(a *Answer) {
	const mostChanges = 5
	unexplained := show.Only(t.Outcome.Fine, func(part trace.Part) bool { return !t.isInDoubt(part) })
	isEditedFault := t.Fault != nil && t.Change != nil && t.Change.Tie >= diagnosis.OwnJustBefore
	if t.isExplained() || isEditedFault || t.Replacement != nil && t.Replacement.OfImage {
		unexplained = nil
	}
	for _, altered := range t.Evidence.Alterations {
		if t.isTold(a, altered) {
			unexplained = slices.DeleteFunc(unexplained, altered.Affects)
		}
	}
	for _, altered := range t.Evidence.Alterations {
		isWanted := altered.IsSpecific || slices.ContainsFunc(unexplained, altered.Affects)
		if isWanted && !slices.ContainsFunc(a.changes, altered.Repeats) && len(a.changes) < mostChanges {
			a.addChange(altered.Change, altered.Cite(t.Target.Machine))
			unexplained = slices.DeleteFunc(unexplained, altered.Affects)
		}
	}
}

// isTold reports whether an answer has a change in a row, or in its sentence about a replaced container.
func (t trouble) isTold(a *Answer, altered evidence.Alteration) bool {
	if altered.Change.Change != recent.Created {
		return slices.ContainsFunc(a.changes, altered.Repeats)
	}
	if r := t.Replacement; r != nil && r.Container.Services[0].Name == altered.Service {
		return true
	}
	return slices.ContainsFunc(a.changes, func(c diagnosis.Change) bool { return c.Change == recent.Created && c.Service == altered.Service })
}

func (a *Answer) addChange(c diagnosis.Change, text string) {
	a.changes = append(a.changes, c)
	a.add(string(diagnosis.ChangedRow), text)
}
