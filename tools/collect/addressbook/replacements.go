package addressbook

import (
	"pvelens/profiles"
	"pvelens/tools/collect/declarations"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/session"
)

// Why an entry of no_other_addresses does not apply, although the guest's configuration matches it.
const (
	wasReplaced  = "it was created, restored or rolled back later"
	tasksAreGone = "its node's task log does not reach back far enough to rule out a restore"
	tasksUnread  = "the task log could not be read"
)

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
	tasks := b.tasksOf(p)
	switch {
	case tasks.hasReplacementAfter(g.At.Unix()):
		declarations.Save(b.s, g, declarations.State{IsReplaced: true})
		return wasReplaced
	case !tasks.areRead:
		return tasksUnread
	}
	since := max(g.At.Unix(), known.CheckedUntil)
	first, last := endsOf(tasks.ownLog)
	if tasks.ownLog.Rotated && first > since {
		return tasksAreGone
	}
	if last > since {
		declarations.Save(b.s, g, declarations.State{CheckedUntil: last})
	}
	return ""
}
