package evidence

import (
	"cmp"
	"slices"

	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/logtext"
	"pvelens/tools/internal/trace"
	"pvelens/tools/show"
)

// joins returns at most one fact for each line, and a cause first.
func (s *selection) joins(lines []candidate) (all []Join) {
	for i, c := range lines {
		if c.Rank >= logtext.Consequence {
			continue
		}
		j := cmp.Or(
			s.joinFinding(c), joinReadOnlyMount(c), s.joinPackage(c), s.joinFile(c), joinTakenPort(c),
			joinContainer(c), s.joinResolver(c), s.joinAddress(c), s.joinName(c), s.joinSandbox(c), joinMount(c),
		)
		if j == nil || slices.ContainsFunc(all, func(other Join) bool { return other.Fact == j.Fact }) {
			continue
		}
		if j.Writer = c.Writer; !s.mayExplain(c, i == 0) {
			if j.isChange { // it is listed as one
				continue
			}
			j.Cause, j.Next = "", ""
		}
		all = slices.Insert(all, show.Either(j.Cause != "" && (len(all) == 0 || all[0].Cause == ""), 0, len(all)), *j)
	}
	if len(all) > 0 && all[0].inCause && all[0].Cause != "" {
		all[0].Fact = ""
	}
	return all
}

// mayExplain reports whether the reason for a line is also the reason for the trouble.
func (s *selection) mayExplain(c candidate, isBest bool) bool {
	switch {
	case s.firstBreak().Marginal && c.Relation == trace.Itself && !c.quote.AtBreak:
		return c.place == 0 && (c.AnswersProbe || s.confirmsFinding(c))
	case len(s.Outcome.Breaks) > 0:
		return c.quote.AtBreak && (isBest || s.confirmsFinding(c))
	case c.Relation == trace.Needed && c.Fault == logtext.NoSpace:
		return true
	case s.probes.SiteFails && (c.AnswersProbe || !s.siteHangs()):
		return isBest && c.AnswersProbe
	case c.cannotConnect(), c.Fault == logtext.Unresolved:
		// A monitor or a hub works well although some of its peers are gone.
		failsRequests := slices.ContainsFunc(c.quote.Groups, func(g logtext.Group) bool { return g.Rank > logtext.Consequence && g.Severity >= logtext.Error })
		if !failsRequests && (s.siteAnswers() || len(c.Addresses) > 0 && !s.namesBackend(c)) {
			return false
		}
	}
	return isBest && c.Relation == trace.Itself
}

// who names the writer with its machine.
func (c candidate) who() string {
	return show.If(c.Writer.IsMachine(), "a program in ") + c.Writer.String()
}

// name names the writer alone.
func (c candidate) name() string {
	return show.Either(c.Writer.IsMachine(), "the program", locate.Label(c.service()))
}
