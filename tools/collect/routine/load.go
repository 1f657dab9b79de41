package routine

import (
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

var otherCopyingTasks = []string{"vzdump", "qmclone", "vzclone", "qmmove", "move_volume"}

// Slows reports whether work interrupts a machine, or keeps the disks of its node busy.
func (w *Work) Slows(subject string) bool {
	if w.On(subject) != "" {
		return true
	}
	if p := w.guests[subject]; p != nil {
		return w.loadsDisks(inventory.Site{Cluster: p.In, Node: p.Node})
	}
	n := w.nodes[subject]
	return n != nil && n.cluster != nil && w.loadsDisks(inventory.Site{Cluster: n.cluster, Node: n.name})
}

func (w *Work) loadsDisks(at inventory.Site) bool {
	e, _ := at.Cluster.At(at.Node)
	storage := storages.Read(w.s, w.inv, at.Cluster, at.Wants, model.ComponentZPool).Sites[at.Node]
	copies := func(t parse.Task) bool {
		return (taskKinds[t.Type].copies || slices.Contains(otherCopyingTasks, t.Type)) && t.Runs(at.Cluster.Boot(at.Node))
	}
	return slices.ContainsFunc(w.tasksOf(e), copies) ||
		slices.ContainsFunc(storage.Pools, func(p parse.ZPool) bool { return p.Scan.State == "running" }) ||
		slices.ContainsFunc(storage.Arrays, func(a parse.Array) bool { return a.Rebuilding })
}
