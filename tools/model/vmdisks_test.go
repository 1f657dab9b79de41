package model

import (
	"fmt"
	"testing"

	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
)

// realDevices was printed by Linux 6.1 under QEMU 7.2, with the devices that Proxmox VE makes of scsi0, scsi2,
// virtio1 and sata0. /mnt/a is a mapped device on scsi2.
const realDevices = `
device 7:0 ../../devices/virtual/block/loop0
device 254:0 ../../devices/virtual/block/dm-0
device 8:16 ../../devices/pci0000:00/0000:00:05.0/0000:01:01.0/virtio1/host6/target6:0:0/6:0:0:0/block/sdb
device 8:32 ../../devices/pci0000:00/0000:00:05.0/0000:01:03.0/virtio2/host7/target7:0:0/7:0:0:2/block/sdc
device 253:0 ../../devices/pci0000:00/0000:00:0b.0/virtio0/block/vda
device 8:0 ../../devices/pci0000:00/0000:00:07.0/ata1/host0/target0:0:0/0:0:0:0/block/sda
part dm-0/slaves/sdc
/proc/1/mountinfo:24 1 254:0 / /mnt/a
/proc/1/mountinfo: - ext4 
/proc/1/mountinfo:25 1 253:0 / /mnt/b
/proc/1/mountinfo: - ext4 
/proc/1/mountinfo:26 1 8:0 / /mnt/c/sda
/proc/1/mountinfo: - ext4 
/proc/1/mountinfo:27 1 8:16 / /mnt/c/sdb
/proc/1/mountinfo: - ext4 
/proc/1/mountinfo:28 1 254:0 /x\040-\040y /mnt/d
/proc/1/mountinfo: - ext4 
`

func TestMountsAreTracedToTheDisksOfTheirVM(t *testing.T) {
	const disks = "scsi0: a:1,size=1G\nscsi2: a:2,size=1G\nvirtio1: a:3,size=1G\nsata0: a:4,size=1G\n"
	const iscsi = "device 8:48 ../../devices/platform/host8/session1/target8:0:0/8:0:0:0/block/sdd\n"
	const usb = "device 8:48 ../../devices/pci0000:00/0000:00:1b.0/usb3/3-1/3-1:1.0/host8/target8:0:0/8:0:0:0/block/sdd\n"
	mount := func(device, kind string) string {
		return fmt.Sprintf("/proc/1/mountinfo:40 1 %s / /data\n/proc/1/mountinfo: - %s \n", device, kind)
	}
	for _, c := range []struct{ name, config, more, target, want string }{
		{"VirtIO SCSI", disks, "", "/mnt/c/sdb", "{[scsi0] false }"},
		{"a mapped device", disks, "", "/mnt/a", "{[scsi2] false }"},
		{"a bind mount", disks, "", "/mnt/d", "{[scsi2] false }"},
		{"VirtIO block", disks, "", "/mnt/b", "{[virtio1] false }"},
		{"SATA", disks, "", "/mnt/c/sda", "{[] true }"},
		{"SATA beside a passed controller", disks + "hostpci0: 0000:01:00\n", "", "/mnt/c/sda", "{[] false }"},
		{"a disk that has left the configuration", "scsi0: a:1,size=1G\n", "", "/mnt/a", "{[] false }"},
		{"iSCSI", disks, iscsi + mount("8:48", "ext4"), "/data", "{[] false }"},
		{"USB", disks, usb + mount("8:48", "ext4"), "/data", "{[] false }"},
		{"a loop device", disks, mount("7:0", "ext4"), "/data", "{[] false }"},
		{"Btrfs", disks, mount("0:33", "btrfs"), "/data", "{[] true }"},
		{"ZFS beside iSCSI", disks, iscsi + mount("0:33", "zfs"), "/data", "{[] false }"},
		{"NFS", disks, mount("0:52", "nfs4"), "/data", "{[] false a network share (nfs4)}"},
		{"mergerfs", disks, mount("0:52", "fuse.mergerfs"), "/data", "{[] false }"},
	} {
		config, err := parse.GuestConfigFile("qemu", "pve1", 100, []byte(c.config))
		if err != nil {
			t.Fatal(err)
		}
		layout := blockdevices.Parse([]byte(realDevices + c.more))
		m := Find(layout.Mounts[1], func(m blockdevices.Mount) bool { return m.Target == c.target })
		if m == nil {
			t.Fatalf("%s: nothing is mounted at %s", c.name, c.target)
		}
		if got := fmt.Sprint(TraceToDisks(*m, layout, config.Current)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
