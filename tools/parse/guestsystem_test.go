package parse

import (
	"net/netip"
	"path"
	"slices"
	"testing"
)

const guestSystemsSample = `/sys/fs/cgroup/lxc/101/cgroup.events:2:frozen 1
/proc/41/mounts:1: / ext4 rw
/proc/41/mounts:1:emergency_ro
/proc/41/mounts:9: /mnt/My\040Films nfs4 ro
/proc/41/mounts:9:,addr=10.0.0.5
/proc/41/root/etc/fstab:1:#
/proc/41/root/etc/fstab:1: /mnt/old nfs
/proc/41/root/etc/fstab:2: /mnt/a/ cifs
/proc/41/root/etc/fstab:3: /mnt/b nfs
/proc/41/root/etc/fstab:3:noauto
/proc/41/root/etc/debian_version:1:12.7
/proc/41/root/fstab:1: /mnt/stray nfs
`

func TestReadGuestSystems(t *testing.T) {
	got, notes, err := ReadGuestSystems([]byte(guestSystemsSample))
	if err != nil || len(notes) > 0 {
		t.Fatal(err, notes)
	}
	diff(t, GuestSystems{
		Frozen: map[int]bool{101: true},
		ByInit: map[string]GuestSystem{"41": {
			Mounts: []SystemMount{
				{Target: "/", Type: "ext4", ReadOnly: true},
				{Target: "/mnt/My Films", Type: "nfs4", ReadOnly: true, Server: netip.MustParseAddr("10.0.0.5")},
			},
			AllMounts: []SystemMount{{Target: "/", Type: "ext4"}, {Target: "/mnt/My Films", Type: "nfs4"}},
			Fstab:     []SystemMount{{Target: "/mnt/a", Type: "cifs"}, {Target: "/mnt/b", Type: "nfs", OnDemand: true}},
			OS:        OSRelease{ID: "debian", Version: "12.7"},
		}},
	}, got)
}

const guestUnitsSample = "Type=simple\nResult=exit-code\nNRestarts=7\nExecMainStatus=1\nId=a.service\nSubState=auto-restart\n\n" +
	"Id=b.service\nLoadState=not-found\nSubState=failed\nUnitFileState=\n"

func TestGuestUnits(t *testing.T) {
	got, _, err := GuestUnits([]byte(guestUnitsSample))
	wantError(t, err, "")
	diff(t, []GuestUnit{
		{Name: "a.service", SubState: "auto-restart", Type: "simple", Result: "exit-code", ExitStatus: new(1), Restarts: new(7)},
		{Name: "b.service", SubState: "failed", LoadState: "not-found"},
	}, got)
}

func TestUSBIDsArePadded(t *testing.T) {
	got, _, err := ReadNodeHardware([]byte("/sys/bus/usb/devices/1-4/1-4.2/uevent:PRODUCT=658/200\n"))
	wantError(t, err, "")
	diff(t, []string{"1-4.2", "0658:0200"}, got.USB)
}

func TestCPUStatWithoutPeriods(t *testing.T) {
	_, notes, err := CgroupOf("lxc", 101)([]byte("==> /sys/fs/cgroup/lxc/101/cpu.stat <==\nusage_usec 5\nuser_usec 3\n"))
	if err != nil || len(notes) > 0 {
		t.Error(err, notes)
	}
}

func parseFailure[T any](_ T, _ []Note, err error) error { return err }

func TestGarbledGuestOutputIsAnError(t *testing.T) {
	garbled := []byte("Segmentation fault\ncore dumped\n")
	for name, err := range map[string]error{
		"systems":           parseFailure(ReadGuestSystems(garbled)),
		"units":             parseFailure(GuestUnits(garbled)),
		"truncated units":   parseFailure(GuestUnits([]byte("Type=simple\nId=a.ser"))),
		"inodes":            parseFailure(GuestInodes(garbled)),
		"agent log":         parseFailure(AgentsUsedByBackups(garbled)),
		"hardware":          parseFailure(ReadNodeHardware(garbled)),
		"thin volumes":      parseFailure(LVs(garbled)),
		"devices":           parseFailure(DevicePaths(garbled)),
		"truncated devices": parseFailure(DevicePaths([]byte("/dev/null\n/dev/dri/ca"))),
	} {
		if err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

func FuzzGuestInspection(f *testing.F) {
	for _, seed := range []string{
		guestSystemsSample, guestUnitsSample, "/dev/zero\n/dev/null\n", "Type\next4 10 3 /\n", "/var/log/vzdump/qemu-102.log\n",
		"/sys/bus/usb/devices/1-4/uevent:PRODUCT=658/200\n", `{"report":[{"lv":[{"lv_name":"a","data_percent":"12.5"}]}]}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, out []byte) {
		systems, _, _ := ReadGuestSystems(out)
		for _, system := range systems.ByInit {
			// Mount points become arguments of suggested commands.
			if slices.ContainsFunc(slices.Concat(system.Mounts, system.Fstab), func(m SystemMount) bool { return !path.IsAbs(m.Target) }) {
				t.Errorf("relative mount point in %+v", system)
			}
		}
		if units, _, _ := GuestUnits(out); slices.ContainsFunc(units, func(u GuestUnit) bool { return u.Name == "" }) {
			t.Errorf("unnamed unit in %+v", units)
		}
		if inodes, _, _ := GuestInodes(out); slices.ContainsFunc(inodes, func(i InodeUse) bool { return i.Used < 0 || !path.IsAbs(i.Mountpoint) }) {
			t.Errorf("invalid filesystem in %+v", inodes)
		}
		if root, _, _ := RootInodes(out); root.Used < 0 || root.Used > root.Total {
			t.Errorf("impossible inode counts %+v", root)
		}
		if devices, _, _ := DevicePaths(out); !slices.IsSorted(devices) {
			t.Errorf("unsorted devices %q", devices)
		}
		if hardware, _, _ := ReadNodeHardware(out); slices.Contains(hardware.USB, "") {
			t.Errorf("unnamed USB device in %q", hardware.USB)
		}
		if vmids, _, _ := AgentsUsedByBackups(out); len(vmids) > 0 && slices.Min(vmids) < 0 {
			t.Errorf("negative VMID in %v", vmids)
		}
		lvm, _, _ := LVs(out)
		for _, volume := range lvm.Volumes {
			if ratio := volume.DataUsed; ratio != nil && !(*ratio >= 0) {
				t.Errorf("%s is allocated to %v", volume.Name, *ratio)
			}
		}
	})
}
