package judge

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
	"pvelens/tools/show"
)

// onVM leaves the verdict open where backups contain the disks of a path. own are the mounts of [blockdevices.Tables.At].
func (g GuestFiles) onVM(b *model.MountBackup, own []blockdevices.Mount) (verdict, reason string) {
	in, out := model.InBackups("qemu", g.Config.Current)
	var trace model.DiskTrace
	if own != nil {
		trace = model.TraceToDisks(own[0], g.Tables.Layout, g.Config.Current)
	}
	skipped := show.Only(trace.Keys, func(key string) bool { return slices.Contains(out, key) })
	switch {
	case trace.Outside != "":
		b.Cause = model.ExcludedShare
		return model.BackupNo, "it is on " + trace.Outside + ", which vzdump skips"
	case len(in)+len(out) == 0:
		return model.BackupUnknown, "the VM has no disk"
	case len(in) == 0:
		b.Cause = model.ExcludedByChoice
		return model.BackupNo, "backup=0 excludes every disk of the VM: " + strings.Join(out, ", ")
	case skipped != nil:
		b.GuestVolume, b.Cause = skipped[0], model.ExcludedByChoice
		return model.BackupNo, "it is on " + strings.Join(skipped, ", ") + ", which backup=0 excludes"
	case trace.Keys != nil:
		in = trace.Keys
	case len(out) > 0:
		return model.BackupUnknown, "it may be on a disk that is not backed up: " + strings.Join(out, ", ")
	}
	b.GuestVolume = strings.Join(in, ",")
	if d := model.Find(g.Config.Current.Disks, func(d parse.GuestDisk) bool { return show.Clean(d.Key) == b.GuestVolume }); d != nil {
		b.GuestSource = show.Clean(cmp.Or(d.Volume, d.Source))
	}
	return "", ""
}

// untraced says why a path in a VM is not proven to be in the newest backup, although its disks are backed up, or is "".
func (g GuestFiles) untraced(b *model.MountBackup, where dataLocation) string {
	const backedUp = "the VM's disks are backed up, but "
	switch {
	case where.mounts == nil:
		return backedUp + "its mounts were not read; the path may be on a network filesystem"
	case where.doubt != "":
		return backedUp + where.doubt
	}
	own := where.mounts[0]
	trace := model.TraceToDisks(own, g.Tables.Layout, g.Config.Current)
	if trace.Keys == nil && !trace.OnAnyOwnDisk {
		return backedUp + "its filesystem (" + show.ID(own.Type) + ") could not be traced to one of them"
	}
	for _, below := range where.mounts[1:] {
		if below.Device != own.Device && !g.isInNewest(below) {
			return "another filesystem is mounted at " + show.ID(below.Target) + " and may not be backed up"
		}
	}
	return g.notInNewest(strings.Split(b.GuestVolume, ","))
}

// isInNewest reports whether the newest backup of a VM is known to have all disks that a filesystem may be on.
func (g GuestFiles) isInNewest(m blockdevices.Mount) bool {
	in, out := model.InBackups("qemu", g.Config.Current)
	trace := model.TraceToDisks(m, g.Tables.Layout, g.Config.Current)
	keys := trace.Keys
	if trace.OnAnyOwnDisk {
		keys = slices.Concat(in, out)
	}
	isSkipped := func(key string) bool { return slices.Contains(out, key) }
	return len(keys) > 0 && !slices.ContainsFunc(keys, isSkipped) && g.notInNewest(keys) == ""
}

// notInNewest is "" if the newest backup of a VM is known to have some of its disks.
func (g GuestFiles) notInNewest(keys []string) string {
	in, out := model.InBackups("qemu", g.Config.Current)
	for _, key := range keys {
		isOnlyDisk := len(in)+len(out) == 1
		if slices.Contains(g.Backup.PendingVolumes, key) || !g.Backup.Held[key] && !isOnlyDisk {
			return "the log of the newest backup does not show that it includes " + key
		}
	}
	return ""
}
