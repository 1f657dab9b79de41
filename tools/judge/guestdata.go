package judge

import (
	"path"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
	"pvelens/tools/show"
)

// GuestData is a disk or mount of a guest, which its own services may use.
type GuestData struct {
	// Path is where it is mounted, or the key of a VM's disk or device.
	Path string
	model.MountBackup
}

func notBackedUp(path, reason string) GuestData {
	return GuestData{path, model.MountBackup{InBackup: model.BackupNo, Reason: reason}}
}

func maybeBackedUp(path, reason string) GuestData {
	return GuestData{path, model.MountBackup{InBackup: model.BackupUnknown, Reason: reason}}
}

// OwnData judges each disk and mount in a guest's configuration, and what the guest mounts itself. mounted are
// the disks and shares that it has now.
func (g GuestFiles) OwnData(mounted []parse.SystemMount) []GuestData {
	if g.Config == nil {
		return []GuestData{{"/", BackupOf(parse.ContainerMount{Type: "bind", Source: "/"}, true, nil, g)}}
	}
	var all []GuestData
	in, _ := model.InBackups(g.Kind, g.Config.Current)
	for _, key := range in {
		all = append(all, g.wholeDisk(key))
	}
	var skipped []string
	for _, v := range model.Excluded(g.Kind, g.Config.Current) {
		if v.Cause != model.ExcludedUnused {
			all = append(all, notBackedUp(g.targetOf(v.Key), v.Key+" is "+v.Reason))
			skipped = append(skipped, g.targetOf(v.Key))
		}
	}
	mounted = show.Only(mounted, func(m parse.SystemMount) bool { return !model.BelowAny(m.Target, skipped) })
	all = append(all, g.shares(mounted)...)
	if g.Kind == "lxc" {
		return append(all, g.disksMountedInside(mounted)...)
	}
	return append(all, g.untracedDisks()...)
}

// targetOf returns where an LXC guest mounts a disk, and otherwise the disk's key.
func (g GuestFiles) targetOf(key string) string {
	for _, disk := range g.Config.Current.Disks {
		if show.Clean(disk.Key) == key && (disk.Bus == "rootfs" || disk.Bus == "mp") {
			return show.Clean(path.Join("/", disk.MountPoint))
		}
	}
	return key
}

func (g GuestFiles) wholeDisk(key string) GuestData {
	data := GuestData{g.targetOf(key), model.MountBackup{GuestVolume: key}}
	data.InBackup, data.Reason = g.archived(&data.MountBackup, data.Path, func() string {
		if g.Kind == "lxc" {
			return show.If(g.IsFstabUnread, unreadFstab)
		}
		return g.notInNewest([]string{key})
	})
	return data
}

// shares judges those that are mounted, and those that should be.
func (g GuestFiles) shares(mounted []parse.SystemMount) (all []GuestData) {
	for _, m := range mounted {
		outside := model.OutsideDisks(m.Type)
		switch {
		case outside != "":
			all = append(all, notBackedUp(m.Target, "it is "+outside+", which vzdump skips"))
		case m.Type == "autofs":
			all = append(all, maybeBackedUp(m.Target, "it is mounted on demand, perhaps from a share, which vzdump skips"))
		}
	}
	for _, m := range g.Unmounted {
		target := show.Clean(m.Target)
		outside := model.OutsideDisks(m.Type)
		isListed := slices.ContainsFunc(all, func(d GuestData) bool { return d.Path == target })
		if outside != "" && !isListed {
			all = append(all, maybeBackedUp(target, "it is "+outside+" that is not seen mounted now; vzdump skips it"))
		}
	}
	return all
}

// disksMountedInside judges those of an LXC guest that its configuration lacks.
func (g GuestFiles) disksMountedInside(mounted []parse.SystemMount) (all []GuestData) {
	parts := g.parts()
	for _, target := range model.UnconfiguredDisks(g.Config.Current, mounted) {
		part := model.Find(parts, func(p model.GuestPart) bool { return show.Clean(p.Target) == target })
		switch {
		case part == nil:
			all = append(all, maybeBackedUp(target, "it is mounted inside the guest, and could not be traced to a disk"))
		case part.Key == "": // otherwise it shows a directory of a part that is listed already
			all = append(all, notBackedUp(target, "it is "+part.Excluded))
		}
	}
	return all
}

// untracedDisks finds those of a VM that are in no configuration of disks, as if they are attached by iSCSI, or
// to a controller that is passed through.
func (g GuestFiles) untracedDisks() (all []GuestData) {
	table := g.Tables.Mounts[blockdevices.Init]
	for _, m := range table {
		trace := model.TraceToDisks(m, g.Tables.Layout, g.Config.Current)
		if m.HoldsFiles() && trace.Keys == nil && !trace.OnAnyOwnDisk {
			all = append(all, maybeBackedUp(show.Clean(m.Target), "its filesystem ("+show.ID(m.Type)+") could not be traced to a disk of the VM"))
		}
	}
	if len(table) > 0 {
		return all
	}
	for _, device := range model.PCIDevices(g.Config.Current) {
		all = append(all, maybeBackedUp(show.Clean(device.Key), "the VM's mounts were not read, and this PCI device may hold disks, which vzdump skips"))
	}
	return all
}

// AsInstalledLater returns the verdict for a service that the guest has got after its newest backup.
func (d GuestData) AsInstalledLater() GuestData {
	if d.InBackup != model.BackupYes {
		return d
	}
	return maybeBackedUp(d.Path, "the newest backup is "+show.Long(*d.ArchiveAgeS)+" old, and the service may have been installed later")
}
