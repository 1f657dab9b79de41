package inspect

import (
	"pvelens/tools/collect/guestos"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/facts"
	"pvelens/tools/parse"
	"pvelens/tools/parse/machine"
	"pvelens/tools/session"
)

func (r *reader) mounts() {
	if r.entry == nil {
		return
	}
	if r.Guest == nil {
		var table []machine.Mount
		var fstab []parse.SystemMount
		concurrent.Together(
			func() { table = session.Tell(r.s, r.entry, "mounts", machine.NodeMounts).Value },
			func() { fstab = r.nodeFstab() },
		)
		r.out.Mounts = append(facts.Mounts(table), facts.UnmountedOnNode(fstab, table, r.symlinks)...)
		return
	}
	tables, err := r.kernelTables()
	if err == nil && tables.Mounts == nil {
		err = r.notInspectable("its mount table could not be searched")
	}
	r.miss(err)
	var system parse.GuestSystem
	if err == nil {
		system.Fstab, err = guestos.ReadFstab(r.s, r.entry, r.Guest)
		r.missFstab(err)
	} else if r.mayFallBack(err) {
		system, _ = guestos.ReadSystem(r.s.Isolated(), r.entry, r.Guest) // the result is incomplete already
		for _, m := range system.Mounts {
			tables.Mounts = append(tables.Mounts, machine.Mount{Target: m.Target, Type: m.Type, ReadOnly: m.ReadOnly})
		}
	}
	r.out.Mounts = append(facts.Mounts(tables.Mounts), facts.Unmounted(system.Fstab, tables.Mounts, r.symlinks)...)
}

func (r *reader) nodeFstab() []parse.SystemMount {
	all, err := session.Hear(r.s, r.entry, "node-fstab", parse.ReadGuestSystems)
	r.missFstab(err)
	return all.ByInit[""].Fstab
}

func (r *reader) symlinks() parse.Symlinks {
	if r.Guest != nil {
		return guestos.ReadSymlinks(r.s, r.entry, r.Guest)
	}
	links, _ := session.Hear(r.s.Isolated(), r.entry, "host-changed-files", parse.ReadSymlinks) // without them, paths count as written
	return links
}

func (r *reader) missFstab(err error) { r.tolerate(err, "fstab was not read") }
