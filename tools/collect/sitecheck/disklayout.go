package sitecheck

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A diskLayout says which hard disks of a node hold what. Where that is not known, it errs towards more
// disks. It reads only what a question needs, and wakes no disk.
type diskLayout struct {
	*Plan
	node  inventory.Site
	entry *session.Entry
}

func (l diskLayout) all() []model.DiskFacts { return l.hardDisks(l.node) }

func (l diskLayout) mounts() []parse.Mount {
	mounts, _ := session.Hear(l.s, l.entry, "mounts", parse.Mounts) // the storage checks report a failure
	return mounts
}

// underGuestDisk counts LVM, and a system disk on ZFS, as always awake, because pvestatd polls those.
func (l diskLayout) underGuestDisk(d parse.GuestDisk, isSystem bool) []model.DiskFacts {
	var storage parse.StorageConfig
	if files := l.node.Cluster.Cluster; files != nil {
		storage = model.ValueOr(model.Find(files.Storages, func(s parse.StorageConfig) bool { return s.ID == d.Storage }), storage)
	}
	switch {
	case d.Kind == parse.DiskDevice:
		return l.underDevice(d.Source)
	case d.Kind == parse.DiskBind:
		return l.underPath(d.Source)
	case isSystem && (storage.Path == "" || !strings.HasPrefix(l.mountOf(storage.Path).Source, "/dev/sd")):
		return nil
	case storage.Path != "":
		return l.underPath(storage.Path)
	case storage.Type == "zfspool":
		return l.underPool(poolOf(storage.Pool))
	case storage.Type == "":
		return l.all()
	}
	return nil // LVM, Ceph or a SAN
}

func poolOf(dataset string) string {
	pool, _, _ := strings.Cut(dataset, "/")
	return pool
}

func isWithin(name, dir string) bool { return model.Below(path.Clean(name), path.Clean(dir)) }

// mountOf returns the filesystem that holds a path, or the zero value.
func (l diskLayout) mountOf(name string) (found parse.Mount) {
	for _, m := range l.mounts() {
		if isWithin(name, m.Target) && len(m.Target) >= len(found.Target) {
			found = m
		}
	}
	return found
}

// underPath includes what is mounted below it.
func (l diskLayout) underPath(name string) []model.DiskFacts {
	disks := l.underMount(l.mountOf(name))
	for _, m := range show.Only(l.mounts(), func(m parse.Mount) bool { return isWithin(m.Target, name) }) {
		disks = slices.Concat(disks, l.underMount(l.mountOf(m.Target)))
	}
	return disks
}

func (l diskLayout) underMount(m parse.Mount) []model.DiskFacts {
	switch {
	case m.Target == "":
		return l.all()
	case m.Source == l.mountOf("/").Source, slices.Contains([]string{"tmpfs", "devtmpfs", "proc", "sysfs", "ceph"}, m.Type):
		return nil // the node writes to its system disk all the time
	case m.Type == "zfs":
		return l.underPool(poolOf(m.Source))
	case m.Address != "":
		return l.underServer(m.Address)
	case m.Type == "btrfs": // which names only one of its devices
		return slices.Concat(l.underDevice(m.Source), l.unaccounted())
	case strings.HasPrefix(m.Source, "/dev/") && !strings.HasPrefix(m.Source, "/dev/loop") && m.Source != "/dev/fuse":
		return l.underDevice(m.Source)
	}
	return l.all() // such as mergerfs, or an automount
}

// underServer allows for a file server on the node itself.
func (l diskLayout) underServer(address string) []model.DiskFacts {
	isLocal := strings.HasPrefix(address, "127.") || address == "::1"
	for _, h := range l.Plan.all {
		isLocal = isLocal || h.Node == l.node.Node && slices.Contains(show.Texts(h.Addresses), address)
	}
	if isLocal {
		return l.all()
	}
	return l.passedThrough() // to a NAS whose address is not known
}

func (l diskLayout) passedThrough() (disks []model.DiskFacts) {
	for _, config := range l.node.Cluster.Configs {
		for _, d := range config.Current.Disks {
			if config.Node == l.node.Node && d.Kind == parse.DiskDevice {
				disks = append(disks, l.underDevice(d.Source)...)
			}
		}
	}
	return disks
}

func (l diskLayout) underDevice(device string) []model.DiskFacts {
	if disks, isKnown := l.identify(device); isKnown {
		return disks
	}
	return l.unaccounted() // such as RAID or LUKS
}

func (l diskLayout) underPool(name string) (disks []model.DiskFacts) {
	if root := l.mountOf("/"); root.Type == "zfs" && poolOf(root.Source) == name || len(l.all()) == 0 {
		return nil
	}
	members := l.poolMembers()[name]
	if len(members) == 0 { // reading it could have woken a disk
		return l.unaccounted()
	}
	return slices.Concat(show.Each(members, l.underDevice)...)
}

// poolMembers leaves out the spares that are not in use.
func (l diskLayout) poolMembers() map[string][]string {
	type key struct{ inventory.Site }
	members, _ := session.Once(l.s, key{l.node}, func() (map[string][]string, error) {
		members := map[string][]string{}
		for _, pool := range storages.Read(l.s, l.inv, l.node.Cluster, l.node.Wants, model.ComponentZPool).Sites[l.node.Node].Pools {
			for _, d := range show.Only(pool.Devices, func(d parse.ZPoolDevice) bool { return d.Leaf && d.Class != "spares" }) {
				members[pool.Name] = append(members[pool.Name], d.Name)
			}
		}
		return members, nil
	})
	return members
}

// unaccounted returns the disks that are neither mounted directly nor in a known pool.
func (l diskLayout) unaccounted() []model.DiskFacts {
	rest := l.all()
	if len(rest) == 0 {
		return nil
	}
	var used []string
	for _, m := range show.Only(l.mounts(), func(m parse.Mount) bool { return strings.HasPrefix(m.Source, "/dev/sd") }) {
		used = append(used, m.Source)
	}
	for _, members := range l.poolMembers() {
		used = append(used, members...)
	}
	for _, device := range used {
		disks, _ := l.identify(device)
		rest = show.Only(rest, func(d model.DiskFacts) bool { return !slices.Contains(disks, d) })
	}
	return rest
}

var (
	scsiDevice  = regexp.MustCompile(`^(sd[a-z]+)\d*$`)
	flashDevice = regexp.MustCompile(`^(nvme|mmcblk)[\d-]`)
)

// identify finds the disk of a kernel name or of a link in /dev/disk/by-id. A known device may be no hard disk.
func (l diskLayout) identify(device string) (disks []model.DiskFacts, isKnown bool) {
	name := path.Base(device)
	if flashDevice.MatchString(name) || len(l.all()) == 0 {
		return nil, true
	}
	if !scsiDevice.MatchString(name) {
		serials, _ := session.Hear(l.s, l.entry, "disk-serials", parse.DiskSerials) // an older recording lacks it
		serial := parse.SerialOfLink(serials, name)
		matching := show.Only(serials, func(d parse.DiskSerial) bool { return d.Serial == serial })
		if len(matching) != 1 { // some enclosures give all their disks one number
			return nil, false
		}
		name = matching[0].Name
	}
	name = scsiDevice.ReplaceAllString(name, "$1")
	return show.Only(l.all(), func(d model.DiskFacts) bool { return d.Disk.Name == name }), true
}
