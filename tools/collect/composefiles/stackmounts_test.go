package composefiles

import (
	"slices"
	"testing"

	"pvelens/tools/parse"
)

func TestOnlyMountsOnTheRootStorageAreSearched(t *testing.T) {
	container := parse.GuestSettings{Disks: []parse.GuestDisk{
		{Bus: "rootfs", Storage: "flash"},
		{Bus: "mp", Storage: "flash", MountPoint: "/docker"},
		{Bus: "mp", Storage: "tank", MountPoint: "/data"},
		{Bus: "mp", Source: "/tank/media", MountPoint: "/mnt/media"},
	}}
	for mount, want := range map[string]bool{"/docker": true, "/data": false, "/mnt/media": false, "/srv": false} {
		if got := isOnRootStorage("lxc", container, mount); got != want {
			t.Errorf("%s: got %t", mount, got)
		}
	}
	flash := []parse.GuestDisk{{Bus: "scsi", Storage: "flash"}, {Bus: "scsi", Storage: "flash"}, {Bus: "cdrom", Storage: "iso"}}
	for name, vm := range map[string]parse.GuestSettings{
		"":                 {Disks: flash},
		"another storage":  {Disks: append(slices.Clip(flash), parse.GuestDisk{Bus: "sata", Storage: "tank"})},
		"a whole disk":     {Disks: append(slices.Clip(flash), parse.GuestDisk{Bus: "scsi", Source: "/dev/sdb"})},
		"a PCI controller": {Disks: flash, Devices: []parse.PassedDevice{{Kind: "pci"}}},
	} {
		if got := isOnRootStorage("qemu", vm, "/srv"); got != (name == "") {
			t.Errorf("a VM with %q: got %t", name, got)
		}
	}
}
