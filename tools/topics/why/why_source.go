package why

import (
	"pvelens/tools/answer/scan"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/storages"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/toolkit"
)

// A TraceSource reads what the diagnosis of one subject needs.
type TraceSource struct{ trace.World }

// NewTraceSource returns a source that runs a machine's checks when a trace asks for them.
func NewTraceSource(s *session.Session, inv *inventory.Inventory, directory *locate.Directory) *TraceSource {
	w := &TraceSource{trace.World{
		Session: s, Inv: inv, Directory: directory, Judge: toolkit.JudgeOf(s),
		Effort: hop.MayFail, Examined: map[*locate.Machine]judge.DiagnosisFacts{},
		RunChecks: func(m *locate.Machine) judge.DiagnosisFacts {
			return examine(storages.ForService(s), inv, m)
		},
	}}
	w.Listed = w.deviceAsker()
	return w
}

func examine(s *session.Session, inv *inventory.Inventory, m *locate.Machine) judge.DiagnosisFacts {
	if m.Guest != nil {
		vm.ExpectCheckup(s, m.Guest)
	}
	s.Reading("the checks of " + m.Who)
	return scan.Examine(s, toolkit.JudgeOf(s), inv, focusOn(m))
}

func focusOn(m *locate.Machine) scan.Focus {
	return scan.Focus{Site: m.Site, Guest: m.Guest, Docker: m.Docker, Logs: true}
}

// examineTarget runs the checks of the machine whose gaps make the result incomplete.
func (w *TraceSource) examineTarget(target locate.Target) judge.DiagnosisFacts {
	m := target.Machine
	var facts judge.DiagnosisFacts
	outline := *m // Enter rewrites m while the checks run
	view := w.Session.Isolated()
	if !target.IsMachine() {
		view = storages.ForService(view)
	}
	// A runtime that hangs must leave time for the checks.
	concurrent.Together(
		func() { w.Directory.Enter(m) },
		func() { facts = examine(view, w.Inv, &outline) },
	)
	w.Session.Inherit(view)
	for _, gap := range m.Gaps {
		if !gap.Cause.IsLimit() {
			w.Session.Miss("", (*session.Error)(&gap))
		}
	}
	facts.Complete = w.Session.IsComplete()
	w.Examined[m] = facts
	return facts
}
