package conclusion

import (
	"slices"

	"pvelens/tools/internal/trace"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// suspects returns the possible causes of the trouble. Load cannot be one if a probe failed at once.
func (t trouble) suspects() []trace.Fault {
	if t.outage != nil && !t.outage.Site.Front.TimesOut() {
		return slices.DeleteFunc(slices.Clone(t.Outcome.Suspects), isLoad)
	}
	return t.Outcome.Suspects
}

// withLoadLast keeps one sign of load, after the suspects that are more specific.
func withLoadLast(suspects []trace.Fault) []trace.Fault {
	return append(slices.DeleteFunc(slices.Clone(suspects), isLoad), firstFew(show.Only(suspects, isLoad), 1)...)
}

func isLoad(s trace.Fault) bool { return s.OnlySlows }

func (a *Answer) addSuspects(suspects []trace.Fault) {
	for _, s := range firstFew(suspects, mostPerKind) {
		if s.Problem == nil || len(a.unmentioned([]judge.RootCause{*s.Problem})) > 0 {
			a.add("maybe", s.Clause)
			a.mention(s.Problem)
		}
	}
}
