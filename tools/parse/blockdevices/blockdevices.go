// Package blockdevices parses the mount tables of processes, in a VM together with the block devices behind them.
package blockdevices

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
)

// A Mount is a line of a process's mount table.
type Mount struct {
	parse.GuestMount
	Type string
}

// A Layout has the mounts of some processes, and all block devices.
type Layout struct {
	// Mounts are in the kernel's order, so of two at one place the later one is on top.
	Mounts map[procfs.PID][]Mount

	paths map[string]string   // in sysfs, by MAJOR:MINOR
	named map[string]string   // the same, by names such as sda1
	parts map[string][]string // what a virtual device is made of, by their names
}

var mountLine = regexp.MustCompile(`^/proc/(\d{1,7})/mountinfo:(.*)$`)

// Parse reads the output of qemu-mount-devices or lxc-container-mounts. It leaves out what it cannot read, which then has no disk.
//
//	device 8:1 ../../devices/pci0000:00/0000:00:05.0/virtio1/host2/target2:0:0/2:0:0:0/block/sda/sda1
//	part dm-0/slaves/sda1
//	/proc/1/mountinfo:29 1 254:0 / /
//	/proc/1/mountinfo: - ext4
func Parse(out []byte) Layout {
	l := Layout{Mounts: map[procfs.PID][]Mount{}, paths: map[string]string{}, named: map[string]string{}, parts: map[string][]string{}}
	var untyped []parse.GuestMount
	for line := range strings.SplitSeq(string(out), "\n") {
		fields, m := strings.Fields(line), mountLine.FindStringSubmatch(line)
		switch {
		case len(fields) == 3 && fields[0] == "device":
			l.paths[fields[1]], l.named[path.Base(fields[2])] = fields[2], fields[2]
		case len(fields) == 2 && fields[0] == "part":
			whole, part, _ := strings.Cut(fields[1], "/slaves/")
			l.parts[whole] = append(l.parts[whole], part)
		case m != nil && strings.HasPrefix(m[2], " - ") && len(untyped) == 1:
			pid, _ := strconv.Atoi(m[1]) // the pattern admits only numbers that fit
			l.Mounts[procfs.PID(pid)] = append(l.Mounts[procfs.PID(pid)], Mount{untyped[0], strings.TrimSpace(m[2][len(" - "):])})
			untyped = nil
		case m != nil:
			untyped, _, _ = parse.GuestMounts([]byte(m[2] + "\n"))
		}
	}
	return l
}

// DisksOf returns the sysfs paths of the disks that hold a device, through partitions, LVM, LUKS and RAID. One of
// them is virtual if it is made of no other device, as a loop device is. It is nil for an unknown device.
func (l Layout) DisksOf(device string) []string {
	const deepest = 8
	return l.disksOf(l.paths[device], deepest)
}

func (l Layout) disksOf(device string, depth int) (disks []string) {
	before, after, ok := strings.Cut(device, "/block/")
	if !ok {
		return slices.DeleteFunc([]string{device}, func(d string) bool { return d == "" })
	}
	name, _, _ := strings.Cut(after, "/")
	if len(l.parts[name]) == 0 || depth == 0 {
		return []string{before + "/block/" + name}
	}
	for _, part := range l.parts[name] {
		own := l.disksOf(l.named[part], depth-1)
		if len(own) == 0 {
			return nil
		}
		disks = append(disks, own...)
	}
	slices.Sort(disks)
	return slices.Compact(disks)
}

var withoutFilesystems = regexp.MustCompile(`/block/(sr|fd|loop|z?ram|zd|dm-|md)\d+$`)

// AllDisks returns every disk that a pool of ZFS or Btrfs could span.
func (l Layout) AllDisks() (disks []string) {
	for _, device := range l.paths {
		disks = append(disks, l.disksOf(device, 0)...)
	}
	slices.Sort(disks)
	return slices.DeleteFunc(slices.Compact(disks), withoutFilesystems.MatchString)
}

// Init is the process whose mounts are the VM's own.
const Init procfs.PID = 1

// HoldsFiles reports whether a mount is of a filesystem that people keep files on.
func (m Mount) HoldsFiles() bool {
	return slices.Contains([]string{"ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "ntfs3", "exfat", "fuseblk"}, m.Type)
}

// Tables are the mounts of a guest's running containers, and of a VM itself. A container's own table shows where
// its paths lead, whatever symbolic links they pass.
type Tables struct {
	Layout
	// PIDs has a process of each running container, by its ID.
	PIDs map[string]procfs.PID
}

// Of returns the table of a process, without the types.
func (t Tables) Of(pid procfs.PID) (table []parse.GuestMount) {
	for _, m := range t.Mounts[pid] {
		table = append(table, m.GuestMount)
	}
	return table
}

// At returns the mount on top of a container's path, followed by those that it has brought along below that path,
// or nil. all are the container's configured mounts.
func (t Tables) At(containerID, destination string, all []parse.ContainerMount) (found []Mount) {
	destination = path.Clean(destination)
	isOfAnother := func(m Mount) bool {
		return slices.ContainsFunc(all, func(other parse.ContainerMount) bool {
			inner := path.Clean(other.Destination)
			return isBelow(inner, destination) && (m.Target == inner || isBelow(m.Target, inner))
		})
	}
	for _, m := range t.Mounts[t.PIDs[containerID]] {
		if m.Target == destination {
			found = []Mount{m}
		} else if found != nil && isBelow(m.Target, destination) && m.Type != "tmpfs" && !isOfAnother(m) {
			found = append(found, m)
		}
	}
	return found
}

// OfGuestAt returns the mount of a VM that holds a path, followed by the disks and shares below that path, or nil.
func (t Tables) OfGuestAt(name string) []Mount {
	var top *Mount
	var below []Mount
	for _, m := range t.Mounts[Init] {
		holds := m.Target == name || isBelow(name, m.Target)
		mayHaveData := m.HoldsFiles() || m.Type == "autofs" || parse.SystemMount{Type: m.Type}.IsShare()
		if holds && (top == nil || len(m.Target) >= len(top.Target)) {
			top = &m
		} else if isBelow(m.Target, name) && mayHaveData {
			below = append(below, m)
		}
	}
	if top == nil {
		return nil
	}
	return append([]Mount{*top}, below...)
}

// isBelow is false for the directory itself.
func isBelow(name, directory string) bool {
	return name != directory && strings.HasPrefix(name, strings.TrimSuffix(directory, "/")+"/")
}
