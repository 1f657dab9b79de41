package judge

import (
	"path"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
	"pvelens/tools/show"
)

// GuestData is a disk or mount of a guest, which its own services may use.
type GuestData struct {
	// Path is where it is mounted, or the key of a VM's disk.
	Path string
	model.MountBackup
}

// OwnData judges each disk and mount in a guest's configuration, and the shares that it has mounted itself.
func (g GuestFiles) OwnData(shares []parse.SystemMount) (all []GuestData) {
	if g.Config == nil {
		return []GuestData{{"/", BackupOf(parse.ContainerMount{Type: "bind", Source: "/"}, true, nil, g)}}
	}
	settings := g.Config.Current
	targetOf := func(key string) string {
		disk := model.ValueOr(model.Find(settings.Disks, func(d parse.GuestDisk) bool { return show.Clean(d.Key) == key }), parse.GuestDisk{})
		return show.Either(disk.Bus == "rootfs" || disk.Bus == "mp", show.Clean(path.Join("/", disk.MountPoint)), key)
	}
	in, _ := model.InBackups(g.Kind, settings)
	for _, key := range in {
		data := GuestData{targetOf(key), model.MountBackup{GuestVolume: key}}
		g.isWholeDisk = true
		data.InBackup, data.Reason = g.archived(&data.MountBackup, data.Path, &time.Time{})
		all = append(all, data)
	}
	var configured []string
	for _, v := range show.Only(model.Excluded(g.Kind, settings), func(v model.ExcludedVolume) bool { return v.Cause != model.ExcludedUnused }) {
		all = append(all, GuestData{targetOf(v.Key), model.MountBackup{InBackup: model.BackupNo, Reason: v.Key + " is " + v.Reason}})
		configured = append(configured, targetOf(v.Key))
	}
	for _, m := range shares {
		if outside := model.OutsideDisks(m.Type); outside != "" && !model.BelowAny(m.Target, configured) {
			all = append(all, GuestData{m.Target, model.MountBackup{InBackup: model.BackupNo, Reason: "it is " + outside + ", which vzdump skips"}})
		}
	}
	// A disk that is attached by iSCSI, or passed through, is in no configuration of disks.
	for _, m := range g.VM.Mounts[blockdevices.Init] {
		trace := model.TraceToDisks(m, g.VM.Layout, settings)
		if m.HoldsFiles() && trace.Keys == nil && !trace.OnAnyOwnDisk {
			reason := "its filesystem (" + show.ID(m.Type) + ") could not be traced to a disk of the VM"
			all = append(all, GuestData{show.Clean(m.Target), model.MountBackup{InBackup: model.BackupUnknown, Reason: reason}})
		}
	}
	return all
}
