package routine

import (
	"pvelens/tools/estate"
	"pvelens/tools/parse"
)

// pauses says which tasks pause or hibernate a guest, and which end that.
var pauses = map[string]bool{"qmpause": true, "qmsuspend": true, "vzsuspend": true, "qmresume": false, "vzresume": false}

// StoppedByOwner reports whether a guest is off after a task that stopped or paused it, since its node booted.
func (w *Work) StoppedByOwner(subject string) bool {
	p := w.guests[subject]
	if p == nil || p.Status == estate.Running || p.Status == estate.Unknown {
		return false
	}
	e, _ := p.In.At(p.Node)
	last := parse.Task{Start: p.In.Boot(p.Node)}
	for _, t := range w.tasksOf(e) {
		_, isAboutPause := pauses[t.Type]
		if estate.ValueOr(t.VMID, 0) == p.VMID && (taskKinds[t.Type].doing != "" || isAboutPause) && t.Start > last.Start {
			last = t
		}
	}
	return taskKinds[last.Type] == stopTask && p.Status == estate.Stopped || pauses[last.Type]
}
