package parse

import (
	"testing"
)

// unsynchronisedChrony was printed by chronyc 4.3 for a chronyd without sources.
const unsynchronisedChrony = "00000000,,0,0.000000000,0.000000000,0.000000000,0.000000000," +
	"0.000,0.000,0.000,1.000000000,1.000000000,0.0,Not synchronised\n"

func parserError[T any](parser func([]byte) (T, []Note, error)) func([]byte) error {
	return func(out []byte) error {
		_, _, err := parser(out)
		return err
	}
}

var hostParsers = []struct {
	parse  func([]byte) error
	sample string
}{
	{parserError(JournalEvents), "1795953400.000000 pve1 kernel: nfs: server nas OK\n"},
	{parserError(PackageReleases), "pve-container\t5.2.7\tii \n"},
	{parserError(MailDeferrals), `{"__REALTIME_TIMESTAMP":"1795964400000000"}`},
	{parserError(MailQueue), "/var/spool/postfix/deferred/4/4F1A:create_time=1795746600\n"},
	{parserError(TaskErrors), "/var/log/pve/tasks/E/UPID:a:1:2:3:vzstart:104:root@pam::wrong fs type\n"},
	{parserError(ParseNodeLogs), "/etc/resolv.conf:::1\n/var/log/pveam.log:2026-11-29 04:00:00 download failed: 500 (Bad hostname)\n"},
	{parserError(ParseNodeLogs), "/var/log/apt/term.log:kernel: 6\n/var/log/apt/term.log:/var/lib/dkms/a/1/build/make.log\n"},
	{parserError(ParseNodeLogs), `/var/log/pveproxy/access.log:[29/11/2026:15:40:02 +0000] "GET /PVE/StdWorkspace.js`},
	{parserError(ParseNodeLogs), "/proc/key-users:0:    42 41/41 30/1000000 600/25000000\n"},
	{parserError(ParseNodeLogs), "/var/log/apt/term.log:Package zstd is not installed\n"},
	{parserError(RouteRules), `[{"priority":5270,"dst":"10.0.0.0","dstlen":8,"table":"52"}]`},
	{parserError(DockerRoots), "/proc/4310/mountinfo:0:45\n/proc/5120/mountinfo:/\n"},
	{parserError(DockerProcesses), "/proc/20/cgroup:0::/lxc/102/ns/docker/a\n"},
	{parserError(BlockedProcesses), "/proc/7/stat:nfsd\n/proc/7/stat:D\n/proc/7/task/7/stat:D\n"},
	{parserError(RootUsage), "300\t/var\n400\t/\n"},
	{parserError(DamagedWebFiles), "4096:/usr/share\n"},
	{parserError(PackageFiles), "missing     /usr/bin/pvesh\n??5?????? c /etc/vzdump.conf\n"},
	{parserError(ParseCorosync), "node {\n  name: a\n  ring0_addr: fd00::1\n  ring1_addr: a-ring\n}\n"},
	{parserError(ParseCPUModel), "cpu family\t: 6\nmodel\t\t: 156\n"},
	{parserError(NodeUnits), "Id=a.service\nActiveState=failed\nExecMainStartTimestampMonotonic=20\n\nId=b.mount\nActiveState=active\n"},
	{parserError(ChronyTracking), unsynchronisedChrony},
	{parserError(PackageStates), "grub-pc\t2.12\tiHR\nzfs\t\tun \n"},
	{parserError(ParseNodeSensors), "/sys/bus/pci/drivers/k10temp/0000:00:18.3/hwmon/hwmon1/temp1_input:61000\n"},
	{parserError(ParseNodeConfig), "/etc/fstab:4:/mnt ext4\n/etc/fstab:4:nofail\n/etc/apt/a.sources:1:Suites: sid\n/etc/hosts:1:::1 a\n"},
}

func TestHostParsersRejectGarbage(t *testing.T) {
	for _, p := range hostParsers {
		if err := p.parse([]byte(p.sample)); err != nil {
			t.Errorf("%q: %v", p.sample, err)
		}
		if p.parse([]byte(" <html>\x00\xff\n")) == nil {
			t.Errorf("the parser of %q accepted garbage", p.sample)
		}
	}
}

func FuzzHostParsers(f *testing.F) {
	for _, p := range hostParsers {
		f.Add([]byte(p.sample))
	}
	f.Fuzz(func(t *testing.T, out []byte) {
		for _, p := range hostParsers {
			if err := p.parse(out); err != nil && len(err.Error()) > 100 {
				t.Errorf("the error repeats its input: %v", err)
			}
		}
	})
}

func TestPackageState(t *testing.T) {
	for _, tt := range []struct {
		state             PackageState
		installed, broken bool
	}{
		{"ii", true, false}, {"hi", true, false}, {"it", true, false},
		{"rc", false, false}, {"un", false, false}, {"", false, false},
		{"iU", false, true}, {"iF", false, true}, {"rH", false, true}, {"iiR", false, true},
	} {
		if tt.state.Installed() != tt.installed || tt.state.Broken() != tt.broken {
			t.Errorf("%q: installed %v, broken %v", tt.state, tt.state.Installed(), tt.state.Broken())
		}
	}
}
