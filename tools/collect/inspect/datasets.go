package inspect

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/model"
	"pvelens/tools/model/facts"
	"pvelens/tools/parse"
	"pvelens/tools/parse/machine"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// datasets lists those of a node. For a guest, it keeps those that hold its disks and bind mounts.
func (r *reader) datasets() {
	if r.entry == nil {
		return
	}
	pools, err := storages.FindQueryablePools(r.s, r.Cluster, r.entry)
	r.miss(err)
	var all []parse.Dataset
	if len(pools) > 0 {
		all = session.Tell(r.s, r.entry, "zfs-list", machine.Datasets, pools...).Value
	}
	switch {
	case r.Guest == nil:
		r.out.Datasets = all
	case r.Cluster.Cluster == nil:
		r.lacks("storage.cfg")
	default:
		t := diskTracer{reader: r, all: all, holders: map[string]bool{}}
		t.traceGuest(r.Guest.Config.Current)
		r.out.Datasets = show.Only(all, func(d parse.Dataset) bool { return t.holders[d.Name] })
	}
}

// A diskTracer finds the datasets that hold a guest's data. Its methods return false for data that
// may be on a dataset which they cannot find.
type diskTracer struct {
	*reader
	all     []parse.Dataset
	holders map[string]bool
}

func (t diskTracer) traceGuest(guest parse.GuestSettings) {
	note := func(key string, traced bool) {
		if !traced {
			t.out.UntracedDisks = show.AppendOnce(t.out.UntracedDisks, key)
		}
	}
	for _, disk := range guest.Disks {
		switch {
		case disk.Kind == parse.DiskCDROM:
		case disk.Volume != "":
			note(disk.Key, t.traceVolume(disk.Volume))
		default:
			note(disk.Key, t.tracePath(disk.Source))
		}
	}
	if guest.VMState != "" {
		note("vmstate", t.traceVolume(guest.VMState))
	}
	for _, mount := range guest.Mounts {
		note(facts.RawMountKey, t.tracePath(mount.Source))
	}
	for _, device := range guest.Devices {
		if device.Kind == "virtiofs" {
			directories := facts.Mapped(t.Cluster.Cluster.Mappings, "directory", device.Mapping, t.Node)
			note(device.Key, len(directories) == 1 && t.tracePath(directories[0]))
		}
	}
}

// traceVolume takes a volume ID. That of a linked clone names its base first.
func (t diskTracer) traceVolume(volume string) bool {
	id, name, _ := strings.Cut(volume, ":")
	storage := model.Find(model.AllStorages(t.Cluster.Cluster.Storages), func(s parse.StorageConfig) bool { return s.ID == id })
	switch {
	case storage == nil, storage.Type == "zfs": // ZFS over iSCSI is on another machine
		return false
	case storage.Type == "zfspool":
		return t.add(path.Join(storage.Pool, path.Base(name)))
	case storage.Type != "dir":
		return true
	}
	images := "images"
	if own := model.Find(storage.ContentDirs, func(o parse.Option) bool { return o.Key == images }); own != nil {
		images = own.Value
	}
	return t.tracePath(path.Join(storage.Path, images, path.Base(path.Dir(name)), path.Base(name)))
}

var zvolPath = regexp.MustCompile(`^/dev/zvol/(.+?)(-part\d+)?$`)

func (t diskTracer) tracePath(file string) bool {
	const zvolByNumber = "/dev/zd"
	file = path.Clean(file)
	if m := zvolPath.FindStringSubmatch(file); m != nil {
		return t.add(m[1])
	}
	if len(t.all) == 0 || !path.IsAbs(file) || model.Below(file, "/dev") {
		return !strings.HasPrefix(file, zvolByNumber)
	}
	for _, d := range t.all {
		if d.Locked && path.IsAbs(d.Mountpoint) && model.Below(file, d.Mountpoint) { // it cannot be in the mount table
			t.holders[d.Name] = true
		}
	}
	switch mount := model.MountOf(inventory.ReadMounts(t.s, t.Cluster, t.Node), file); {
	case mount == nil:
		return false
	case mount.Type == "zfs":
		return t.add(mount.Source)
	default:
		isLayered := mount.Type == "overlay" || mount.Type == "autofs" || strings.HasPrefix(mount.Type, "fuse.") && !mount.IsRemote()
		return !isLayered && !strings.HasPrefix(mount.Source, zvolByNumber)
	}
}

func (t diskTracer) add(name string) bool {
	t.holders[name] = true
	return slices.ContainsFunc(t.all, func(d parse.Dataset) bool { return d.Name == name })
}
