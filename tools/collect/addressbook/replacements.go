package addressbook

import (
	"slices"

	"pvelens/profiles"
	"pvelens/tools/collect/declarations"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// Why an entry of no_other_addresses does not apply, although the guest's configuration matches it.
const (
	wasReplaced  = "it was created, restored or rolled back later"
	tasksAreGone = "its node's task log does not reach back far enough to rule out a restore"
	tasksUnread  = "the task log could not be read"
)

// replacingTasks give a VMID other disks, and so other settings inside.
var replacingTasks = []string{"create", "restore", "rollback", "destroy"}

// replacement says why a guest may have other disks than when it was declared, or returns "".
func (b *Book) replacement(p *inventory.Place, g profiles.DeclaredGuest) string {
	type key struct {
		guest *inventory.Place
		entry string
	}
	why, _ := session.Once(b.s, key{p, g.String()}, func() (string, error) { return b.searchTasks(p, g), nil })
	return why
}

func (b *Book) searchTasks(p *inventory.Place, g profiles.DeclaredGuest) string {
	known := declarations.Load(b.s, g)
	if known.IsReplaced {
		return wasReplaced
	}
	replaces := func(task parse.Task) bool {
		return task.Start > g.At.Unix() && model.ValueOr(task.VMID, 0) == p.VMID && slices.Contains(replacingTasks, model.TaskAction(task.Type))
	}
	nodes := p.In.Nodes() // it may have been replaced on another, and then migrated
	logs := concurrent.Each(nodes, func(name string) session.Heard[parse.TaskLog] {
		node, err := p.In.At(name)
		if err != nil {
			return session.Heard[parse.TaskLog]{Ok: name != p.Node} // a node that is off is missing from every answer anyway
		}
		return inventory.ReadTasks(b.s.Isolated(), node)
	})
	own := slices.Index(nodes, p.Node)
	switch {
	case slices.ContainsFunc(logs, func(log session.Heard[parse.TaskLog]) bool { return slices.ContainsFunc(log.Value.Tasks, replaces) }):
		declarations.Save(b.s, g, declarations.State{IsReplaced: true})
		return wasReplaced
	case own < 0, slices.ContainsFunc(logs, func(log session.Heard[parse.TaskLog]) bool { return !log.Ok || log.Lost }):
		return tasksUnread
	}
	since := max(g.At.Unix(), known.CheckedUntil)
	first, last := endsOf(logs[own].Value)
	if logs[own].Value.Rotated && first > since {
		return tasksAreGone
	}
	if last > since {
		declarations.Save(b.s, g, declarations.State{CheckedUntil: last})
	}
	return ""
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
