package routine

import (
	"pvelens/tools/estate"
	"pvelens/tools/parse"
)

// StoppedByOwner reports whether a guest is off after a task that stopped it, since its node booted.
func (w *Work) StoppedByOwner(subject string) bool {
	p := w.guests[subject]
	if p == nil || p.Status != estate.Stopped {
		return false
	}
	e, _ := p.In.At(p.Node)
	last := parse.Task{Start: p.In.Boot(p.Node)}
	for _, t := range w.tasksOf(e) {
		if estate.ValueOr(t.VMID, 0) == p.VMID && taskKinds[t.Type].doing != "" && t.Start > last.Start {
			last = t
		}
	}
	return taskKinds[last.Type] == stopTask
}
