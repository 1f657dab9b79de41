package model

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
	"pvelens/tools/show"
)

// A DiskTrace says where a filesystem of a VM is stored. At most one field is set.
type DiskTrace struct {
	// Keys are those of the VM's configuration, such as scsi0.
	Keys []string
	// OnAnyOwnDisk is set if it is on the VM's configured disks, but it is not known on which.
	OnAnyOwnDisk bool
	// Outside describes a filesystem that is on none of them, such as "a network share (nfs4)".
	Outside string
}

// Proxmox VE gives a disk on VirtIO SCSI its number as the LUN, and the first VirtIO disks fixed PCI slots.
var (
	virtioSCSIDisk  = regexp.MustCompile(`/virtio\d+/host\d+/target[\d:]+/\d+:0:0:(\d+)/block/`)
	virtioBlockDisk = regexp.MustCompile(`/pci0000:00/0000:00:0([a-f])\.0/virtio\d+/block/`)
	onPCI           = regexp.MustCompile(`^[./]*devices/pci[^ ]*/block/[sv]d[a-z]+$`)
)

// TraceToDisks follows a mount inside a VM to the VM's disks. The result is zero if nothing is proven.
func TraceToDisks(m blockdevices.Mount, layout blockdevices.Layout, config parse.GuestSettings) DiskTrace {
	disks := layout.DisksOf(m.Device)
	isPool := m.Type == "zfs" || m.Type == "btrfs"
	switch {
	case OutsideDisks(m.Type) != "":
		return DiskTrace{Outside: OutsideDisks(m.Type)}
	case m.Type == "tmpfs" || m.Type == "ramfs":
		return DiskTrace{Outside: "a filesystem in memory"}
	case isPool:
		disks = layout.AllDisks()
	}
	var trace DiskTrace
	for _, disk := range disks {
		switch key := keyOfDisk(disk, config); {
		case key != "":
			trace.Keys = show.AppendOnce(trace.Keys, key)
		case isEmulatedDisk(disk, config):
			trace.OnAnyOwnDisk = true
		default:
			return DiskTrace{}
		}
	}
	if trace.OnAnyOwnDisk || isPool && len(trace.Keys) > 1 {
		return DiskTrace{OnAnyOwnDisk: true}
	}
	return trace
}

// keyOfDisk is "" unless the disk's address proves which one of the configuration it is.
func keyOfDisk(disk string, config parse.GuestSettings) (key string) {
	if m := virtioSCSIDisk.FindStringSubmatch(disk); m != nil {
		key = "scsi" + m[1]
	} else if m := virtioBlockDisk.FindStringSubmatch(disk); m != nil {
		key = "virtio" + strconv.Itoa(int(m[1][0]-'a'))
	}
	return show.If(slices.ContainsFunc(dataDisks(config), func(d parse.GuestDisk) bool { return d.Key == key }), key)
}

// isEmulatedDisk is false if the disk could be on a controller that is passed through, or has left the configuration.
func isEmulatedDisk(disk string, config parse.GuestSettings) bool {
	switch {
	case !onPCI.MatchString(disk), strings.Contains(disk, "/usb"), virtioSCSIDisk.MatchString(disk), virtioBlockDisk.MatchString(disk):
		return false
	case strings.Contains(disk, "/virtio"):
		return true
	}
	return len(PCIDevices(config)) == 0
}

// PCIDevices returns those that are passed through to a VM.
func PCIDevices(config parse.GuestSettings) []parse.PassedDevice {
	return show.Only(config.Devices, func(d parse.PassedDevice) bool { return strings.HasPrefix(d.Key, "hostpci") })
}

// OutsideDisks describes a type of filesystem whose files are on another machine, or is "".
func OutsideDisks(fsType string) string {
	switch {
	case fsType == "virtiofs", fsType == "9p":
		return "a directory that the node shares (" + fsType + ")"
	case parse.SystemMount{Type: fsType}.IsShare() && fsType != "fuse.mergerfs": // which joins local directories too
		return "a network share (" + fsType + ")"
	}
	return ""
}
