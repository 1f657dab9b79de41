package facts

import (
	"path"
	"slices"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Unmounted returns a row for each entry of fstab that a mount table lacks, if that table was read.
// It asks for the machine's symlinks only if there is such an entry.
func Unmounted(fstab []parse.SystemMount, table []Mount, links func() parse.Symlinks) (rows []Mount) {
	system := parse.GuestSystem{Fstab: fstab}
	for _, m := range table {
		system.Mounts = append(system.Mounts, parse.SystemMount{Target: m.Target, Type: m.Type})
	}
	if system.Unmounted() != nil {
		system.Links = links()
	}
	for _, entry := range system.Unmounted() {
		row := Mount{Target: entry.Target, Type: entry.Type, NotMounted: true, OnlyInFstab: true}
		if entry.OnDemand {
			row.Options = []string{"noauto or automount"}
		}
		rows = append(rows, row)
	}
	return rows
}

// UnmountedOnNode is [Unmounted] for a node, whose storages account for the mounts in /mnt/pve.
func UnmountedOnNode(fstab []parse.SystemMount, table []Mount, links func() parse.Symlinks) []Mount {
	var storages []parse.SystemMount
	for _, m := range table {
		if path.Dir(m.Target) == "/mnt/pve" {
			storages = append(storages, parse.SystemMount{Target: m.Target, Type: m.Type})
		}
	}
	return Unmounted(slices.Concat(fstab, storages), table, links)
}

func mountAndFstabSummary(m Machine) string {
	unmounted := m.mountPoints(func(mount Mount) bool { return mount.OnlyInFstab })
	m.Mounts = show.Only(m.Mounts, func(mount Mount) bool { return !mount.OnlyInFstab })
	return show.Join("; ", mountSummary(m), labelled("in fstab but not mounted:", show.Few(unmounted)))
}
