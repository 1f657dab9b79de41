package addressbook

import (
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// guestTasks is what the task logs of a cluster say about one VMID.
type guestTasks struct {
	all []parse.Task
	// ownLog is the whole log of the guest's node.
	ownLog parse.TaskLog
	// areRead is false if a log could not be read.
	areRead bool
	// completeSince is the Unix time since which no log has dropped a task.
	completeSince int64
}

// tasksOf reads the log of every node, because a guest may have been on another, and then migrated.
func (b *Book) tasksOf(p *inventory.Place) guestTasks {
	type key struct{ guest *inventory.Place }
	tasks, _ := session.Once(b.s, key{p}, func() (guestTasks, error) {
		nodes := p.In.Nodes()
		logs := concurrent.Each(nodes, func(name string) session.Heard[parse.TaskLog] {
			node, err := p.In.At(name)
			if err != nil {
				return session.Heard[parse.TaskLog]{Ok: name != p.Node} // a node that is off is missing from every answer anyway
			}
			return inventory.ReadTasks(b.s.Isolated(), node)
		})
		found := guestTasks{areRead: slices.Contains(nodes, p.Node)}
		for i, log := range logs {
			found.all = append(found.all, show.Only(log.Value.Tasks, func(task parse.Task) bool { return model.ValueOr(task.VMID, 0) == p.VMID })...)
			found.areRead = found.areRead && log.Ok && !log.Lost
			if nodes[i] == p.Node {
				found.ownLog = log.Value
			}
			if log.Value.Rotated {
				first, _ := endsOf(log.Value)
				found.completeSince = max(found.completeSince, first)
			}
		}
		return found, nil
	})
	return tasks
}

// replacingTasks give a VMID other disks, and so other settings inside.
var replacingTasks = []string{"create", "restore", "rollback", "destroy"}

func (t guestTasks) hasReplacementAfter(unixTime int64) bool {
	return slices.ContainsFunc(t.all, func(task parse.Task) bool {
		return task.Start > unixTime && slices.Contains(replacingTasks, model.TaskAction(task.Type))
	})
}

// mayBeReplacedSince reports whether the logs show that a guest got other disks after a time, or cannot be read.
func (b *Book) mayBeReplacedSince(p *inventory.Place, unixTime int64) bool {
	tasks := b.tasksOf(p)
	return !tasks.areRead || tasks.hasReplacementAfter(unixTime)
}

// idleTasks neither run a guest, nor show that it ran, nor change its files. A clone is logged under its source.
var idleTasks = []string{"backup", "clone", "config", "resize", "snapshot", "delsnapshot"}

// hasNeverRun reports whether the logs show that a stopped guest was created, and nothing but idleTasks since.
// A clone or a restored guest has no such proof, and may have the containers of its source.
func (b *Book) hasNeverRun(p *inventory.Place) bool {
	_, wasSeenRunning := b.directory.ContainersReadAt(p) // lxc-start leaves no task
	if p.Status != model.Stopped || wasSeenRunning {
		return false
	}
	tasks := b.tasksOf(p)
	telling := show.Only(tasks.all, func(task parse.Task) bool { return !slices.Contains(idleTasks, model.TaskAction(task.Type)) })
	creation := model.Find(telling, func(task parse.Task) bool {
		isLatest := !slices.ContainsFunc(telling, func(other parse.Task) bool { return other.Name != task.Name && other.Start >= task.Start })
		hasSucceeded := task.Class == parse.TaskOK || task.Class == parse.TaskWarnings
		return model.TaskAction(task.Type) == "create" && hasSucceeded && isLatest
	})
	return tasks.areRead && creation != nil && tasks.completeSince <= *creation.End
}

// endsOf returns when the first and the last task of a log ended, which is the order in which a log loses them.
func endsOf(log parse.TaskLog) (first, last int64) {
	var ends []int64
	for _, task := range log.Tasks {
		if task.End != nil {
			ends = append(ends, *task.End)
		}
	}
	if ends == nil {
		return 0, 0
	}
	return slices.Min(ends), slices.Max(ends)
}
