package facts

import (
	"slices"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Unmounted returns a row for each entry of fstab that a mount table lacks, if that table was read.
func Unmounted(fstab []parse.SystemMount, table []Mount) (rows []Mount) {
	for _, entry := range fstab {
		isMounted := slices.ContainsFunc(table, func(m Mount) bool { return entry.IsAt(m.Target) })
		if isMounted || table == nil {
			continue
		}
		row := Mount{Target: entry.Target, Type: entry.Type, NotMounted: true, OnlyInFstab: true}
		if entry.OnDemand {
			row.Options = []string{"noauto or automount"}
		}
		rows = append(rows, row)
	}
	return rows
}

func mountAndFstabSummary(m Machine) string {
	unmounted := m.mountPoints(func(mount Mount) bool { return mount.OnlyInFstab })
	m.Mounts = show.Only(m.Mounts, func(mount Mount) bool { return !mount.OnlyInFstab })
	return show.Join("; ", mountSummary(m), labelled("in fstab but not mounted:", show.Few(unmounted)))
}
