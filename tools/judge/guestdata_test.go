package judge_test

import (
	"strings"
	"testing"

	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
)

func verdictsOf(all []judge.GuestData) string {
	var verdicts []string
	for _, d := range all {
		verdicts = append(verdicts, d.Path+" "+d.InBackup)
	}
	return strings.Join(verdicts, ", ")
}

func TestWhatAnLXCGuestMountsItself(t *testing.T) {
	for _, tc := range []struct {
		name, device, target, kind, want string
	}{
		{"a disk", "8:1", "/srv/disk", "ext4", "/ yes, /srv/disk no"},
		{"a directory of its root disk", "0:50", "/srv/disk", "zfs", "/ yes"},
		{"a layer of Docker", "0:70", "/var/lib/docker/zfs/graph/abc", "zfs", "/ yes"},
		{"a share", "0:70", "/srv/nas", "cifs", "/ yes, /srv/nas no"},
		{"an idle automount", "0:70", "/srv/nas", "autofs", "/ yes, /srv/nas unknown"},
	} {
		g, _ := backedUp(t, "lxc", "rootfs: local-zfs:subvol-101-disk-0,size=8G\n", 5)
		g.Mounts = []parse.GuestMount{{Device: "0:50", Root: "/", Target: "/"}, {Device: tc.device, Root: "/a", Target: tc.target}}
		got := verdictsOf(g.OwnData([]parse.SystemMount{{Target: tc.target, Type: tc.kind}}))
		if got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.name, got, tc.want)
		}
	}
}

func TestAVMWithDataThatCannotBeSeen(t *testing.T) {
	const disk, controller = "scsi0: local:vm-101-disk-0,size=32G\n", "hostpci0: 0000:03:00.0\n"
	const device = "device 8:0 ../../devices/pci0000:00/0000:00:05.0/virtio1/host2/target2:0:0/2:0:0:0/block/sda\n"
	for _, tc := range []struct {
		name, config, tables string
		unmounted            []parse.SystemMount
		want                 string
	}{
		{name: "unread", config: disk, want: "scsi0 yes"},
		{name: "unread, with a PCI device", config: disk + controller, want: "scsi0 yes, hostpci0 unknown"},
		{name: "read, with a PCI device", config: disk + controller, tables: device + table(1, "8:0 / / ext4"), want: "scsi0 yes"},
		{name: "a share is down", config: disk, unmounted: []parse.SystemMount{{Target: "/srv/nas", Type: "nfs4"}}, want: "scsi0 yes, /srv/nas unknown"},
	} {
		g, _ := backedUp(t, "qemu", tc.config, 5)
		g.Tables.Layout = blockdevices.Parse([]byte(tc.tables))
		g.Unmounted = tc.unmounted
		got := verdictsOf(g.OwnData(nil))
		if got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.name, got, tc.want)
		}
	}
}

func TestAGuestWhoseFstabCouldNotBeRead(t *testing.T) {
	g, _ := backedUp(t, "lxc", "rootfs: local-zfs:subvol-101-disk-0,size=8G\n", 5)
	g.IsFstabUnread = true
	got := verdictsOf(g.OwnData(nil))
	if got != "/ unknown" {
		t.Errorf("got %s", got)
	}
}
