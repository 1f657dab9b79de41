package tools

import (
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/internal/answer/trace"
	"pvelens/tools/internal/collect/locate"
)

// reportFailure makes a diagnosis incomplete, unless the error is a known limit.
func reportFailure(s *ask.Session, m *locate.Machine, err error) {
	if !ask.CauseOf(err).IsLimit() {
		s.Miss(m.Node, err)
	}
}

// reportFailedReads reports what could not be read of the machines on the path. Other machines were only
// searched, and have no bearing on the result.
func (w *traceSource) reportFailedReads(outcome trace.Outcome) {
	for _, stop := range outcome.Stops {
		m := stop.Target.Machine
		facts := w.Examined[m]
		for _, gap := range slices.Concat(m.Gaps, facts.Record.Failures()) {
			if !gap.Cause.IsLimit() {
				w.Session.Miss("", (*ask.Error)(&gap))
			}
		}
	}
}
