package conclusion

import (
	"slices"

	"pvelens/tools/diagnosis"
)

// addOwnChanges shows what was last done to the subject beside some other changes, and points to it if nothing
// else was found.
func (f Facts) addOwnChanges(a *Answer, changes ...diagnosis.Change) {
	own := f.Evidence.Own
	for _, c := range []*diagnosis.Change{own.Edit, own.Latest, own.Start} {
		if c != nil {
			changes = append(slices.DeleteFunc(slices.Clone(changes), c.IsSame), *c)
		}
	}
	slices.SortStableFunc(changes, func(a, b diagnosis.Change) int { return a.At.Compare(b.At) })
	for _, c := range changes {
		a.addChange(c, at(c.At)+", "+c.Clause())
	}
	if own.Edit != nil && (a.Kind == OK || a.Kind == Unknown) {
		a.Sentence += " It was started at " + at(own.Start.At) + ", after " + own.Edit.Clause() + "."
	}
}
