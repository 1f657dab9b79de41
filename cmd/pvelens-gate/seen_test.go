//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
)

// What a stolen key asks could start, mount or wake something: the gate runs it only
// where that runs already.
func TestNothingIsStartedThroughTheGate(t *testing.T) {
	defer func() { root = "/" }()
	me := os.Geteuid()
	process := func(name string, uid int, pids, group string) string {
		return fmt.Sprintf("Name:\t%s\nUid:\t%d\t%[2]d\t%[2]d\t%[2]d\nNSpid:\t%s\n|0::%s\n", name, uid, pids, group)
	}
	host, guest := process("systemd", 0, "1", "/init.scope"), process("systemd", 100000, "300\t1", "/lxc/101/ns/init.scope")
	nested := "/lxc/101/ns/system.slice/docker-" + strings.Repeat("a", 64) + ".scope"
	const manager = "/user.slice/user-1000.slice/user@1000.service"
	rrd := func(ago time.Duration) string {
		return fmt.Sprintf("pve-storage-9.0/pve1/local:%d:9:1\npve2-storage/pve2/tank:%d:9:1\n", time.Now().Add(-ago).Unix(), time.Now().Unix())
	}
	for _, tc := range []struct {
		name, form string
		processes  []string
		rrd, cfg   string
		want       bool
	}{
		{"a stopped Docker", "host-docker-ps", []string{host}, "", "", false},
		{"one that runs", "host-docker-ps", []string{host, process("dockerd", 0, "9", "/system.slice/docker.service")}, "", "", true},
		{"a second one, with a socket of its own", "host-docker-ps", []string{host, process("dockerd", 0, "9", "/system.slice/docker-ci.service")}, "", "", false},
		{"a snap's", "host-docker-ps", []string{host, process("dockerd", 0, "9", "/system.slice/snap.docker.dockerd.service")}, "", "", true},
		{"a user's own", "host-docker-version", []string{host, process("dockerd", 1000, "9", "/user.slice")}, "", "", false},
		{"one in a container", "host-docker-ps", []string{host, process("dockerd", 0, "9\t1", "/system.slice/docker-x.scope")}, "", "", false},
		{"nothing can be seen", "host-docker-ps", nil, "", "", false},
		{"a container's stopped Docker", "lxc-docker-ps", []string{host, guest, process("dockerd", 0, "9", "/system.slice")}, "", "", false},
		{"one that runs there", "lxc-docker-inspect", []string{host, guest, process("dockerd", 100000, "9\t4", "/lxc/101/ns/system.slice")}, "", "", true},
		{"a second one there", "lxc-docker-ps", []string{host, guest, process("dockerd", 100000, "9\t4", "/lxc/101/ns/system.slice/docker-ci.service")}, "", "", false},
		{"another container's", "lxc-docker-ps", []string{host, guest, process("dockerd", 100000, "9\t4", "/lxc/1010/ns/system.slice")}, "", "", false},
		{"another container's, in a cgroup named after this one", "lxc-docker-ps", []string{host, guest, process("dockerd", 100000, "9\t4", "/lxc/102/ns/x:/lxc/101/ns")}, "", "", false},
		{"a user's own there", "lxc-docker-ps", []string{host, guest, process("dockerd", 101000, "9\t4", "/lxc/101/ns/user.slice")}, "", "", false},
		{"one in its containers", "lxc-docker-ps", []string{host, guest, process("dockerd", 100000, "9\t4\t1", nested)}, "", "", false},
		{"a rootless daemon", "host-rootless-docker-containers", []string{host, process("dockerd", 1000, "9", manager+"/app.slice/docker.service")}, "", "", true},
		{"a stopped one beside root's", "host-rootless-docker-containers", []string{host, process("dockerd", 0, "9", "/system.slice/docker.service")}, "", "", false},
		{"another user's daemon", "host-rootless-docker-logs", []string{host, process("dockerd", 10001, "9", "/user.slice/user-10001.slice/user@10001.service/docker.service")}, "", "", false},
		{"another user's, in a cgroup named after this one", "host-rootless-docker-logs", []string{host, process("dockerd", 10001, "9", "/user.slice/user-10001.slice/user@10001.service"+manager+"/docker.service")}, "", "", false},
		{"the user's second daemon", "host-rootless-docker-settings", []string{host, process("dockerd", 1000, "9", manager+"/app.slice/ci.service")}, "", "", false},
		{"a rootless daemon in a container", "lxc-rootless-docker-containers", []string{host, guest, process("dockerd", 101000, "9\t4", "/lxc/101/ns"+manager+"/docker.service")}, "", "", true},
		{"podman without containers", "host-podman-ps", []string{host}, "", "", false},
		{"podman with one", "host-podman-ps", []string{host, process("conmon", me, "9", "/machine.slice")}, "", "", true},
		{"another user's", "host-podman-ps", []string{host, process("conmon", me+1, "9", "/user.slice")}, "", "", false},
		{"podman in a container", "lxc-podman-ps", []string{host, guest, process("conmon", 100000, "9\t4", "/lxc/101/ns/machine.slice")}, "", "", true},
		{"a storage that is active", "backups", nil, rrd(9 * time.Second), "", true},
		{"one that was", "backups", nil, rrd(2 * time.Minute), "", false},
		{"one that is not", "content", nil, "pve-storage-9.0/pve1/local2:9:9:1\n", "", false},
		{"disks that pvestatd reads too", "lvs", nil, rrd(0), "dir: x\n\nlvmthin: local\n\tvgname pve\n", true},
		{"no LVM, so disks may sleep", "lvs", nil, rrd(0), "dir: local\n", false},
		{"no pvestatd, so disks may sleep", "lvs", nil, rrd(2 * time.Minute), "lvm: tank\n", false},
		{"a VM's Docker, which cannot be seen", "qemu-docker-ps", nil, "", "", true},
		{"a form that starts nothing", "clock", nil, "", "", true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			root = t.TempDir() + "/"
			write := func(file, text string) {
				t.Helper()
				if err := os.MkdirAll(filepath.Dir(root+file), 0o700); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(root+file, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			for i, p := range tc.processes {
				status, cgroup, _ := strings.Cut(p, "|")
				write(fmt.Sprintf("proc/%d/status", i+1), status)
				write(fmt.Sprintf("proc/%d/cgroup", i+1), cgroup)
			}
			write("etc/pve/.rrd", tc.rrd)
			write("etc/pve/storage.cfg", tc.cfg)
			c, err := allowlist.CheckLine(allowlist.Both, strings.Replace(formLine(t, tc.form), "/storage/tank/", "/storage/local/", 1))
			if err != nil {
				t.Fatal(err)
			}
			if got := seen(c, pve1); got != tc.want {
				t.Errorf("%s: seen %v, want %v", tc.form, got, tc.want)
			}
		})
	}
}

// TestZFSIsNotLoadedThroughTheGate: zpool loads the kernel's module where it is
// missing, and hangs on a suspended pool.
func TestZFSIsNotLoadedThroughTheGate(t *testing.T) {
	defer func() { root = "/" }()
	c, err := allowlist.CheckLine(allowlist.PVE, formLine(t, "zpool-list"))
	if err != nil {
		t.Fatal(err)
	}
	for state, want := range map[string]bool{"": false, "ONLINE\n": true, "SUSPENDED\n": false} {
		root = t.TempDir() + "/"
		if err := os.MkdirAll(root+"proc/spl/kstat/zfs/tank", 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(root+"proc/spl/kstat/zfs/tank/state", []byte(state), 0o600); err != nil {
			t.Fatal(err)
		}
		if seen(c, pve1) != want {
			t.Errorf("state %q: asked %v", state, !want)
		}
	}
}

func TestNoGPUIsWokenThroughTheGate(t *testing.T) {
	defer func() { root = "/" }()
	c, err := allowlist.CheckLine(allowlist.PVE, formLine(t, "gpu-sensors"))
	if err != nil {
		t.Fatal(err)
	}
	for release, want := range map[string]bool{
		"": false, "5.15.158-2-pve": false, "6.2.16-20-pve": false, "6.8.12-15-pve": false, "6.12.48+deb13-amd64": false,
		"6.13.0": true, "6.14.11-4-pve": true, "7.0.2-1-pve": true,
	} {
		root = t.TempDir() + "/"
		if err := os.MkdirAll(root+"proc/sys/kernel", 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(root+"proc/sys/kernel/osrelease", []byte(release+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if seen(c, pve1) != want {
			t.Errorf("kernel %q: read = %v, want %v", release, !want, want)
		}
	}
}

// TestNothingIsMountedThroughTheGate: reading a file on an automount mounts it.
func TestNothingIsMountedThroughTheGate(t *testing.T) {
	defer func() { root = "/" }()
	c, err := allowlist.CheckLine(allowlist.PVE, formLine(t, "backup-logs"))
	if err != nil {
		t.Fatal(err)
	}
	for mounts, want := range map[string]bool{"": true, "systemd-1 /var/log/vzdump autofs rw": false, "/etc/auto.var /var/log autofs rw": false, "systemd-1 /var/log/vzdump2 autofs rw": true, "/dev/sdb1 /var/log/vzdump ext4 rw": true} {
		root = t.TempDir() + "/"
		if err := os.MkdirAll(root+"proc/self", 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(root+"proc/self/mounts", []byte("/dev/sda1 / ext4 rw 0 0\n"+mounts+",relatime 0 0\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if seen(c, pve1) != want {
			t.Errorf("%q: read %v", mounts, !want)
		}
	}
}

// TestAContainersMountsAreLookedAtThroughTheGate: what a container mounts on demand is
// in its own list, which the node sees of its first process.
func TestAContainersMountsAreLookedAtThroughTheGate(t *testing.T) {
	defer func() { root = "/" }()
	for _, tc := range []struct {
		form, mounts string
		want         bool
	}{
		{"lxc-programs", "/dev/sda1 / ext4 rw 0 0\n", true},
		{"lxc-programs", "/dev/sda1 / ext4 rw 0 0\nsystemd-1 /srv autofs rw 0 0\n", true},
		{"lxc-programs", "/dev/sda1 / ext4 rw 0 0\nsystemd-1 /var/lib/docker autofs rw 0 0\n", false},
		{"lxc-df", "/dev/sda1 / ext4 rw 0 0\nsystemd-1 /proc/sys/fs/binfmt_misc autofs rw 0 0\n", true},
		{"lxc-df", "/dev/sda1 / ext4 rw 0 0\nsystemd-1 /srv autofs rw 0 0\n", false},
		{"lxc-df", "", false},
		{"lxc-df", strings.Repeat("tmpfs /"+strings.Repeat("a", 4000)+" tmpfs rw 0 0\n", 5000), false},
	} {
		root = t.TempDir() + "/"
		c, err := allowlist.CheckLine(allowlist.PVE, formLine(t, tc.form))
		if err != nil {
			t.Fatal(err)
		}
		pid := strings.Join(append(c.Values()["pid"], "300")[:1], "")
		for file, text := range map[string]string{"status": "Name:\tsystemd\nUid:\t0\nNSpid:\t" + pid + "\t1\n", "cgroup": "0::/lxc/101/ns/init.scope\n", "mounts": tc.mounts} {
			if err := os.MkdirAll(root+"proc/"+pid, 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(root+"proc/"+pid+"/"+file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if seen(c, pve1) != tc.want {
			t.Errorf("%s, %.200q: asked %v", tc.form, tc.mounts, !tc.want)
		}
	}
}

func TestEveryContainerOfABatchIsLookedAtThroughTheGate(t *testing.T) {
	defer func() { root = "/" }()
	root = t.TempDir() + "/"
	const plain = "/dev/sda1 / ext4 rw 0 0\n"
	for pid, mounts := range map[string]string{"300": plain, "301": plain, "302": plain + "systemd-1 /opt autofs rw 0 0\n"} {
		if err := errors.Join(os.MkdirAll(root+"proc/"+pid, 0o700), os.WriteFile(root+"proc/"+pid+"/mounts", []byte(mounts), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	for pids, want := range map[string]bool{"300 301": true, "300 302": false, "302 300": false, "300 303": false} {
		c, err := allowlist.Check(allowlist.PVE, allowlist.ByID("lxc-script-versions").Words(strings.Fields(pids)...)...)
		if err != nil {
			t.Fatal(err)
		}
		if seen(c, pve1) != want {
			t.Errorf("%s: read %v", pids, !want)
		}
	}
}
