package inspect

import (
	"pvelens/tools/ask"
	"pvelens/tools/internal/decode/machine"
	"pvelens/tools/internal/model/facts"
)

func (r *reader) mounts() {
	if r.entry == nil {
		return
	}
	if r.Guest == nil {
		r.out.Mounts = facts.Mounts(ask.Tell(r.s, r.entry, "mounts", machine.NodeMounts).Value)
		return
	}
	tables, err := r.kernelTables()
	if err == nil && tables.Mounts == nil {
		err = r.notInspectable("its mount table could not be searched")
	}
	r.miss(err)
	if err != nil && r.mayFallBack(err) {
		system, _ := r.s.Isolated().GuestSystem(r.entry, r.Guest) // the result is incomplete already
		for _, m := range system.Mounts {
			tables.Mounts = append(tables.Mounts, machine.Mount{Target: m.Target, Type: m.Type, ReadOnly: m.ReadOnly})
		}
	}
	r.out.Mounts = facts.Mounts(tables.Mounts)
}
