package evidence

import (
	"slices"

	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/symptom"
	"pvelens/tools/parse/logtext"
)

// A recogniser compares what an error names with what is known, and returns nil if nothing matches. If the
// fact would produce that error, the match has a fault. Only package diagnosis can make that the cause.
//
// It returns c.match for a row of evidence, and sets that match's Fault to c.fault if the fact would produce
// the error. Neither may hold log text. Package logtext classifies the errors that the system reports to any
// program; for another, search c.Latest.String() in lower case, since C and Go capitalise errors differently.
// Keep a recogniser only if it improves a whole answer.
type recogniser func(*selection, candidate) *diagnosis.Match

// recognisers are tried in order, and a line gets the first match.
var recognisers = []recogniser{
	(*selection).matchSkippedUnit,
	(*selection).matchMountFinding,
	(*selection).matchTmpfs,
	(*selection).matchReadOnlyMount,
	(*selection).matchPackage,
	(*selection).matchFile,
	(*selection).matchObstacle,
	(*selection).matchUpstreamName,
	(*selection).matchContainer,
	(*selection).matchUnknownContainer,
	(*selection).matchContainerAddress,
	(*selection).matchAddress,
	(*selection).matchMount,
}

// matches returns at most one fact of each kind for each writer.
func (s *selection) matches(lines []candidate) (all []diagnosis.Match) {
	if m := s.directoryInPlaceOfFile(lines); m != nil {
		return []diagnosis.Match{*m}
	}
	for _, c := range lines {
		m := s.recognise(c)
		isLike := func(other diagnosis.Match) bool {
			return other.Label == m.Label && other.Writer.Selector() == c.Writer.Selector()
		}
		if m != nil && !slices.ContainsFunc(all, isLike) {
			all = append(all, *m)
		}
	}
	return all
}

func (s *selection) recognise(c candidate) *diagnosis.Match {
	if c.Rank >= logtext.Consequence {
		return nil
	}
	for _, try := range recognisers {
		m := try(s, c)
		if m == nil {
			continue
		}
		if m.Fault != nil && c.isAboutConnection() {
			worksWithout := s.siteAnswers() && !c.failsRequests()
			m.Fault.Marginal = m.Fault.Marginal || c.IsIncidental || worksWithout
			m.MayBeNeeded = c.namesBackendPort() || slices.ContainsFunc(s.peersOf(c), c.asksForBackend)
		}
		return m
	}
	return nil
}

// match starts a match for the line with its fact.
func (c candidate) match(label diagnosis.RowLabel, fact string) *diagnosis.Match {
	return &diagnosis.Match{Row: diagnosis.Row{Label: label, Text: fact}, Writer: c.Writer, Error: &c.Line}
}

// fault describes what keeps the line's writer from working.
func (c candidate) fault(clause phrase.Clause, next string) *diagnosis.Fault {
	f := &diagnosis.Fault{
		Target: c.Writer, Relation: c.Relation, Stage: impact.Service, Role: diagnosis.Cause,
		Clause: clause, Next: next, Error: &c.Line, Produces: symptom.NoService,
	}
	switch {
	case c.Relation == diagnosis.InFront && c.isAboutConnection():
		f.Hop = diagnosis.UpstreamHop
	case c.Relation == diagnosis.Beside && c.AnswersProbe: // an application's own log file
		f.Hop = diagnosis.ServerHop
	}
	if c.Relation != diagnosis.Needed && !c.isAboutConnection() {
		f.Produces = f.Produces.With(symptom.ClientError) // as for a file that it cannot read
	}
	return f
}

// who names the writer with its machine.
func (c candidate) who() phrase.Name { return c.WriterName() }

// name names the writer alone.
func (c candidate) name() string {
	if c.Writer.IsMachine() {
		return "the program"
	}
	return locate.Label(c.service())
}
