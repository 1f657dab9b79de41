package guests

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

// sortedOutput is that of [testbed.Send], whatever the order of files in a directory.
func sortedOutput(t *testing.T, id string, values ...string) string {
	t.Helper()
	return strings.Join(slices.Sorted(strings.Lines(string(testbed.Send(t, id, values...)))), "")
}

func TestContainerSymlinksAreNotFollowed(t *testing.T) {
	if !testbed.EmptyNode(t) {
		return
	}
	testbed.Plant(t, map[string]string{
		"etc/fstab":              "nas:/a /of-the-node nfs defaults 0 0\n",
		"proc/11/root":           "-> /rootfs",
		"rootfs/etc/fstab":       "nas:/a /of-the-container nfs defaults 0 0\n",
		"rootfs/srv/etc/fstab":   "nas:/a /not-searched nfs defaults 0 0\n",
		"rootfs/etc/old/fstab":   "nas:/a /not-searched nfs defaults 0 0\n",
		"proc/12/root/etc":       "-> /etc",
		"proc/13/root/etc/fstab": "-> /etc/fstab",
	})
	got := sortedOutput(t, "lxc-system-files", "11", "12", "13")
	if want := "/proc/11/root/etc/fstab:1: /of-the-container nfs \n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestUnitLinksStayInTheContainer(t *testing.T) {
	const wants = "etc/systemd/system/multi-user.target.wants/"
	if !testbed.EmptyNode(t) {
		return
	}
	testbed.Plant(t, map[string]string{
		wants + "of-the-node.service":                     "-> /unit",
		"proc/11/root":                                    "-> /rootfs",
		"rootfs/" + wants + "app.service":                 "-> /unit",
		"rootfs/" + wants + "a.service\n1:forged.service": "-> /unit",
		"rootfs/run/systemd/units/invocation:app.service": "-> /id",
		"rootfs/srv/" + wants + "not-searched.service":    "-> /unit",
		"proc/12/root/etc":                                "-> /etc",
		"proc/13/root/" + wants[:len(wants)-1]:            "-> /" + wants,
	})
	links, notes, err := parse.ContainerUnitLinks(testbed.Send(t, "lxc-unit-links", "11", "12", "13"))
	if err != nil || notes != nil {
		t.Fatal(err, notes)
	}
	if got := links["11"]; len(links) != 1 || !slices.Equal(got.Enabled, []string{"app.service"}) || got.Started["app.service"] == 0 {
		t.Errorf("got %v", links)
	}
}

func TestOnlyAContainerThatWasSearchedWholeLacksRuntimes(t *testing.T) {
	if !testbed.EmptyNode(t) {
		return
	}
	files := map[string]string{
		"proc/11/root/usr/bin/bash":                                "",
		"proc/11/root/srv/docker/not-searched":                     "",
		"proc/11/root/etc/systemd/system/container-getty@.service": "",
		"proc/12/root/usr/local/bin/dockerd":                       "",
		"proc/13/root/usr/bin/podman":                              "",
		"proc/14/root/var/lib/containers/storage/db":               "",
		"proc/15/root/usr/local":                                   "-> /opt",
		"proc/16/root/var/snap/docker/current":                     "",
		"proc/17/root/usr/bin/PLANTED docker\nd1 x":                "",
	}
	pids := strings.Fields("11 12 13 14 15 16 17")
	for _, pid := range pids {
		files["proc/"+pid+"/root/etc/hostname"] = ""
	}
	testbed.Plant(t, files)
	out := testbed.Send(t, "lxc-runtime-traces", append(pids, "18")...) // that one has ended
	got, notes, err := parse.WithoutRuntimes(out)
	if err != nil || notes != nil || len(got) != 1 || !got["11"] || strings.Contains(string(out), "PLANTED") {
		t.Errorf("%v, %v, %v:\n%s", got, notes, err, out)
	}
}

func TestVMOverviewWithRealGrep(t *testing.T) {
	if !testbed.EmptyNode(t) {
		return
	}
	testbed.Plant(t, map[string]string{
		"proc/1/cgroup":  "0::/init.scope\n",
		"proc/7/comm":    "containerd\n",
		"proc/7/cgroup":  "0::/system.slice/containerd.service\n",
		"proc/7/environ": "ID=PLANTED\n",
		"proc/7/cmdline": "containerd --token PLANTED\n",
		"proc/7/stat":    "7 (containerd) S 1 7 7 0 -1 4194560 36 0 0 0 0 0 0 0 20 0 1 0 1543 PLANTED\n",
		"proc/net/tcp":   "", "proc/net/tcp6": "", "proc/net/udp": "", "proc/net/udp6": "", "proc/net/fib_trie": "", "proc/net/route": "",
		"proc/vmstat":    "pgfault 12\noom_kill 2\n",
		"etc/mtab":       "/dev/sda1 / ext4 ro,relatime 0 0\nsystemd-1 /mnt/b autofs rw,fd=5 0 0\n",
		"etc/fstab":      "//nas/a /mnt/a cifs password=PLANTED 0 0\n",
		"etc/os-release": "ID=debian\nVERSION_ID=\"11\"\nHOME_URL=PLANTED\n",
	})
	want := parse.VMOverview{
		Runtimes: parse.Runtimes{Docker: parse.Absent, Podman: parse.Absent, Elsewhose: []string{}, OnDemand: []string{"/mnt/b"}},
		System: parse.GuestSystem{
			Mounts: []parse.SystemMount{{Target: "/", Type: "ext4", ReadOnly: true}, {Target: "/mnt/b", Type: "autofs"}},
			Fstab:  []parse.SystemMount{{Target: "/mnt/a", Type: "cifs"}},
			OS:     parse.OSRelease{ID: "debian", Version: "11"},
		},
		OOMKills:       2,
		ContainerdOnly: true,
	}
	for _, id := range []string{"qemu-overview", "qemu-processes"} {
		out := sortedOutput(t, id, "100")
		got, notes, err := parse.ParseVMOverview([]byte(out))
		if err != nil || notes != nil || strings.Contains(out, "PLANTED") {
			t.Fatal(err, notes, out)
		}
		if d := cmp.Diff(want, got, cmpopts.EquateComparable(netip.Addr{})); d != "" {
			t.Errorf("%s (-want +got):\n%s", id, d)
		}
	}
}

func TestUSBListingStaysAmongDevices(t *testing.T) {
	if !testbed.EmptyNode(t) {
		return
	}
	testbed.Plant(t, map[string]string{
		"proc/sys/kernel/arch":           "x86_64\n",
		"sys/bus/usb/devices/1-4":        "-> /sys/devices/1-4",
		"sys/devices/1-4/uevent":         "PRODUCT=658/200/0\n",
		"sys/devices/1-4/1-4:1.0/uevent": "PRODUCT=658/200/0\n",
		"sys/devices/1-4/subsystem":      "-> /sys/bus/usb",
		"sys/devices/1-4/driver":         "-> /sys/devices",
	})
	got := sortedOutput(t, "node-hardware")
	if want := "/proc/sys/kernel/arch:x86_64\n/sys/bus/usb/devices/1-4/uevent:PRODUCT=658/200\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestVMSystemFilesWithGNUAndBusyBox(t *testing.T) {
	if !testbed.EmptyNode(t) {
		return
	}
	testbed.Plant(t, map[string]string{
		"proc/mounts":    "//nas/a /mnt/a cifs rw,username=PLANTED,addr=10.0.0.5 0 0\n",
		"etc/fstab":      "//nas/a /mnt/a cifs password=PLANTED,noauto 0 0\n",
		"etc/os-release": "ID=alpine\nHOME_URL=PLANTED\n",
	})
	const want = "/etc/fstab:1: /mnt/a cifs \n/etc/fstab:1:noauto\n/etc/os-release:1:ID=alpine\n" +
		"/proc/mounts:1: /mnt/a cifs rw\n/proc/mounts:1:,addr=10.0.0.5\n"
	check := func(t *testing.T) {
		if got := sortedOutput(t, "qemu-system-files", "100"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	t.Run("GNU", check)
	testbed.UseBusyBox(t)
	t.Run("BusyBox", check)
}

// Plain containers cost no Perl start, an agent VM two, and a Docker guest two more. Only a
// guest with a sign of trouble costs more.
func TestStatusEntersGuestsSparingly(t *testing.T) {
	for scenario, want := range map[string]map[string]int{
		"vm-disk-full-healthy":     {"qemu-survey": 1, "qemu-filesystems": 1, "lxc-docker-ps": 1, "lxc-docker-inspect": 1},
		"vm-kernel-errors-healthy": {"qemu-survey": 1, "qemu-filesystems": 1, "qemu-kernel-log": 1, "lxc-docker-ps": 1, "lxc-docker-inspect": 1},
		"service-error-in-log": {
			"qemu-survey": 1, "qemu-filesystems": 1, "lxc-docker-ps": 1, "lxc-docker-inspect": 1,
			"lxc-failed-units": 1, "lxc-unit-failures": 1,
			"lxc-errors-a": 1, "lxc-errors-b": 1, "lxc-errors-c": 1, "lxc-errors-d": 1, "lxc-errors-e": 1, "lxc-errors-f": 1,
		},
		"agent-windows":       {"qemu-filesystems": 1},
		"agent-not-installed": {"qemu-survey": 1, "qemu-history": 1},
	} {
		env := collecttest.Replay(t, scenarios.Cluster(t, scenario), fixtures.Options{})
		harness.MustCall[*judge.Status](t, env, "status", `{}`)
		got := map[string]int{}
		for command, count := range harness.CommandCounts(t, env) {
			aboutGuest := strings.HasPrefix(command, "lxc-") || strings.HasPrefix(command, "qemu-")
			if aboutGuest && allowlist.ByID(command).Costly() {
				got[command] = count
			}
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", scenario, d)
		}
	}
}

func TestAgentIsRememberedBetweenRuns(t *testing.T) {
	history := t.TempDir()
	status := func(scenario string) *judge.Status {
		env := collecttest.Replay(t, scenarios.Cluster(t, scenario), fixtures.Options{})
		backend, err := env.Open("")
		if err != nil {
			t.Fatal(err)
		}
		backend.History = history
		return harness.MustCall[*judge.Status](t, env, "status", `{}`)
	}
	if never := status("agent-not-installed"); !never.Complete || len(never.Needs) > 0 {
		t.Errorf("an agent that never responded: %+v", never)
	}
	status("agent-exec-forbidden") // the same VM, with an agent that responds
	if stopped := status("agent-not-installed"); stopped.Complete || len(stopped.Needs) != 1 || stopped.Needs[0].Code != "GUEST_AGENT_SILENT" {
		t.Errorf("an agent that stopped responding: %+v", stopped)
	}
}
