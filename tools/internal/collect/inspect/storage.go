package inspect

import (
	"path"
	"slices"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/internal/decode/machine"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func (r *reader) mounts() {
	if r.entry == nil {
		return
	}
	if r.Guest == nil {
		r.out.Mounts = show.Each(r.s.Mounts(r.Cluster, r.Node), machine.NodeMount)
		return
	}
	tables, err := r.kernelTables()
	if err == nil && tables.Mounts == nil {
		err = r.notInspectable("its mount table could not be searched")
	}
	r.miss(err)
	r.out.Mounts = tables.Mounts
	if err != nil && r.mayFallBack(err) {
		system, _ := r.s.Isolated().GuestSystem(r.entry, r.Guest) // the result is incomplete already
		for _, m := range system.Mounts {
			r.out.Mounts = append(r.out.Mounts, machine.Mount{Target: m.Target, Type: m.Type, ReadOnly: m.ReadOnly})
		}
	}
}

// datasets lists those of a node. For a guest, it keeps those that hold its disks and bind mounts.
func (r *reader) datasets() {
	if r.entry == nil {
		return
	}
	pools, err := r.s.QueryablePools(r.Cluster, r.entry)
	r.miss(err)
	if len(pools) == 0 {
		return
	}
	all := ask.Tell(r.s, r.entry, "zfs-list", machine.Datasets, pools...).Value
	if r.Guest == nil {
		r.out.Datasets = all
		return
	}
	disks := r.Guest.Config.Current.Disks
	var bound []string
	for _, disk := range disks {
		if disk.Kind == parse.DiskBind {
			bound = append(bound, mountOf(disk.Source, r.s.Mounts(r.Cluster, r.Node)).Source)
		}
	}
	r.out.Datasets = show.Only(all, func(d machine.Dataset) bool {
		return slices.Contains(bound, d.Name) || slices.ContainsFunc(disks, func(disk parse.GuestDisk) bool {
			return path.Base(strings.TrimPrefix(disk.Volume, disk.Storage+":")) == path.Base(d.Name)
		})
	})
}

// mountOf returns the mount that holds a directory.
func mountOf(directory string, mounts []parse.Mount) (holder parse.Mount) {
	for _, m := range mounts {
		if strings.HasPrefix(directory+"/", strings.TrimSuffix(m.Target, "/")+"/") && len(m.Target) >= len(holder.Target) {
			holder = m
		}
	}
	return holder
}
