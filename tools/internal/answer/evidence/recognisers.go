package evidence

import (
	"cmp"
	"slices"

	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/decode/logtext"
	"pvelens/tools/internal/diagnosis"
	"pvelens/tools/show"
)

// joins returns at most one fact for each line, and a cause first.
func (s *selection) joins(lines []candidate) (all []diagnosis.Join) {
	for i, c := range lines {
		if c.Rank >= logtext.Consequence {
			continue
		}
		j := cmp.Or(
			s.joinFinding(c), joinReadOnlyMount(c), s.joinPackage(c), s.joinFile(c), joinTakenPort(c),
			joinContainer(c), joinContainerAddress(c), s.joinResolver(c), s.joinAddress(c), s.joinName(c), s.joinSandbox(c), joinMount(c),
		)
		if j == nil || slices.ContainsFunc(all, func(other diagnosis.Join) bool {
			return other.Label == j.Label && other.Writer.Selector() == c.Writer.Selector()
		}) {
			continue
		}
		if j.Writer = c.Writer; !s.witness(c, i == 0).Explains(s.Outcome.Break, s.Sites) {
			if j.IsChange { // it is listed as one
				continue
			}
			j.Cause, j.Next = "", ""
		}
		all = slices.Insert(all, show.Either(j.Cause != "" && (len(all) == 0 || all[0].Cause == ""), 0, len(all)), *j)
	}
	if len(all) > 0 && all[0].InCause && all[0].Cause != "" {
		all[0].Fact = ""
	}
	return all
}

func (s *selection) witness(c candidate, isBest bool) diagnosis.Witness {
	return diagnosis.Witness{
		Line: c.Line, Best: isBest, WritersBest: c.place == 0, AtBreak: c.quote.AtBreak, Confirmed: s.confirmsFinding(c),
		AboutPeer:     len(c.Addresses) > 0 && !s.namesBackend(c),
		FailsRequests: slices.ContainsFunc(c.quote.Groups, func(g logtext.Group) bool { return g.Rank > logtext.Consequence && g.Severity >= logtext.Error }),
	}
}

// who names the writer with its machine.
func (c candidate) who() string {
	return show.If(c.Writer.IsMachine(), "a program in ") + c.Writer.String()
}

// name names the writer alone.
func (c candidate) name() string {
	return show.Either(c.Writer.IsMachine(), "the program", locate.Label(c.service()))
}
