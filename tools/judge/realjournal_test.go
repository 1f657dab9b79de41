package judge

import (
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
)

// A logged is one entry of a generated journal. All have the priority info.
type logged struct {
	at               time.Time
	boot             int
	program, message string
}

// A journalNode answers journal commands with the real journalctl, and has no other data than its uptime.
type journalNode struct {
	t       *testing.T
	uptime  time.Duration
	outputs map[string][]byte
}

// newJournalNode writes one journal file for each list of entries.
func newJournalNode(t *testing.T, uptime time.Duration, files ...[]logged) *journalNode {
	exports := show.Each(files, func(entries []logged) (export []byte) {
		for line, e := range entries {
			export = fmt.Appendf(export, "__REALTIME_TIMESTAMP=%d\n__MONOTONIC_TIMESTAMP=%d\n_BOOT_ID=%032x\n", e.at.UnixMicro(), line+1, e.boot+1)
			export = fmt.Appendf(export, "_HOSTNAME=pve1\nPRIORITY=6\nSYSLOG_IDENTIFIER=%s\nMESSAGE=%s\n\n", e.program, e.message)
		}
		return export
	})
	testbed.PlantJournal(t, exports...)
	return &journalNode{t: t, uptime: uptime, outputs: map[string][]byte{}}
}

func (n *journalNode) Fetch(source Input, _ ...string) (any, error) {
	id := source.Command()
	switch argv := allowlist.ByID(id).Argv; {
	case n.outputs[id] != nil:
	case id == "node-proc":
		n.outputs[id] = fmt.Appendf(nil, "==> /proc/uptime <==\n%.2f 0\n\n==> /proc/sys/kernel/osrelease <==\n6.17.4-2-pve\n", n.uptime.Seconds())
	case argv[0] == "/usr/bin/journalctl":
		n.outputs[id] = append([]byte{}, testbed.Send(n.t, id)...)
	default:
		return nil, errors.ErrUnsupported
	}
	value, _, err := source.Decode(n.outputs[id])
	return value, err
}

func (*journalNode) Miss(error)           {}
func (*journalNode) NotApplicable(string) {}
func (*journalNode) NotInspected(string)  {}
func (*journalNode) Zone() *time.Location { return time.UTC }

func (n *journalNode) findings(now time.Time, checks ...func(*Target) []*Finding) []Finding {
	var all []*Finding
	for _, check := range checks {
		all = append(all, check(&Target{Reader: n, Subject: "node/pve1", Node: "pve1", Now: now})...)
	}
	return Findings(all...)
}

func TestRealJournalShowsACrashBehindAWrongClock(t *testing.T) {
	testbed.Slow(t)
	testbed.Needs(t, testbed.JournalPrograms)
	if !testbed.EmptyNode(t) {
		return
	}
	const (
		day    = 24 * time.Hour
		banner = "Linux version 6.17.4-2-pve (build)"
	)
	now := time.Now()
	wrongDate := now.AddDate(-1, 0, 0)
	running := []logged{
		{now.Add(-20 * day), 0, "kernel", banner},
		{now.Add(-4 * day), 0, "pveproxy", "restarting server"},
		{now.Add(-3 * day), 0, "pveproxy", "restarting server"},
	}
	stopped := append(slices.Clone(running), logged{now.Add(-3*day + time.Hour), 0, "systemd-journald", "Journal stopped"})
	wrongBoot := []logged{{wrongDate, 1, "kernel", banner}, {now.Add(-2*day + time.Minute), 1, "chronyd", "System clock was stepped"}}
	laterReboot := []logged{{now.Add(-day - time.Minute), 1, "systemd-journald", "Journal stopped"}, {now.Add(-day), 2, "kernel", banner}}

	for name, c := range map[string]struct {
		uptime  time.Duration
		files   [][]logged
		crashed bool
	}{
		"crash, one file":      {2 * day, [][]logged{slices.Concat(running, wrongBoot)}, true},
		"crash, a new file":    {2 * day, [][]logged{running, wrongBoot}, true},
		"crash, then a reboot": {day, [][]logged{slices.Concat(running, wrongBoot, laterReboot)}, true},
		"shutdown, one file":   {2 * day, [][]logged{slices.Concat(stopped, wrongBoot)}, false},
		"shutdown, a new file": {2 * day, [][]logged{stopped, wrongBoot}, false},
		"two reboots":          {day, [][]logged{slices.Concat(stopped, wrongBoot, laterReboot)}, false},
	} {
		t.Run(name, func(t *testing.T) {
			if found := newJournalNode(t, c.uptime, c.files...).findings(now, checkNodeCrashes); (len(found) > 0) != c.crashed {
				t.Errorf("got %+v, want a crash: %v", found, c.crashed)
			}
		})
	}
}

// Each fault is logged at the lowest priority, between more ordinary lines than a command would print.
func TestSuggestedJournalCommandsShowTheEvent(t *testing.T) {
	testbed.Slow(t)
	testbed.Needs(t, testbed.JournalPrograms)
	if !testbed.EmptyNode(t) {
		return
	}
	faults := []logged{
		{program: "kernel", message: "mce: [Hardware Error]: Machine check events logged"},
		{program: "kernel", message: "pcieport 0000:00:1c.0: AER: PCIe Bus Error: severity=Uncorrectable (Fatal), type=Transaction Layer"},
		{program: "kernel", message: "watchdog: BUG: soft lockup - CPU#2 stuck for 26s!"},
		{program: "kernel", message: "BUG: kernel NULL pointer dereference, address: 0000000000000008"},
		{program: "kernel", message: "INFO: task txg_sync:412 blocked for more than 122 seconds."},
		{program: "kernel", message: "pvestatd[1290]: segfault at 8 ip 000055d0 sp 00007ffc error 4"},
		{program: "kernel", message: "i915 0000:00:02.0: [drm] GPU HANG: ecode 9:4:00000000, in ffmpeg [4100]"},
		{program: "kernel", message: "NVRM: Xid (PCI:0000:01:00): 119, pid=4000, name=nvidia-smi, Timeout"},
		{program: "kernel", message: "xhci_hcd 0000:00:14.0: HC died; cleaning up"},
		{program: "kernel", message: "I/O error, dev sdb, sector 2048 op 0x0:(READ) flags 0x0"},
		{program: "kernel", message: "block nvme0n1: no available path - failing I/O"},
		{program: "kernel", message: "EXT4-fs error (device sdc1): ext4_lookup:1855: inode #2: deleted inode referenced"},
	}
	now := time.Now()
	var entries []logged
	faultAt := map[string]string{}
	for i, fault := range faults {
		fault.at = now.Add(time.Duration(i-40) * time.Hour).Truncate(time.Second)
		faultAt[show.At(fault.at.Unix())] = fault.message
		noise := func(offset time.Duration) []logged {
			return slices.Repeat([]logged{{at: fault.at.Add(offset), program: "kernel", message: "vmbr0: port 2(veth101i0) entered forwarding state"}}, 250)
		}
		entries = slices.Concat(entries, noise(-time.Minute), []logged{fault}, noise(time.Millisecond))
	}
	node := newJournalNode(t, 30*24*time.Hour, entries)
	found := node.findings(now, checkNodeHardware, checkKernelStalls, checkDeviceHangs, checkUSB, checkDiskErrors)
	if len(found) != len(faults) {
		t.Errorf("%d findings for %d faults", len(found), len(faults))
	}
	for _, f := range found {
		last := f.Evidence[slices.IndexFunc(f.Evidence, func(e Evidence) bool { return e.Name == "last_at" })]
		argv := f.Remedy.Commands[0].Argv
		out, err := exec.Command(argv[0], argv[1:]...).Output()
		if want := faultAt[last.Value]; want == "" || !strings.Contains(string(out), want) {
			t.Errorf("%s: %q does not show %q (%v)", f.Code, argv, want, err)
		}
	}
}
