package scan

import (
	"slices"
	"strings"

	"pvelens/tools/collect/vm"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
)

func init() {
	Register(judge.Check{
		ID:      "vm-pools",
		Title:   "ZFS pools and RAID arrays inside VMs",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"BTRFS_ERRORS", "RAID_DEGRADED", "ZFS_POOL_DEGRADED"},
		Running: true,
	}, checkVMPools)
}

func checkVMPools(t *Target) []*judge.Finding {
	if t.Place.Type != "qemu" {
		t.NotApplicable("an LXC guest uses its node's kernel")
		return nil
	}
	var states parse.PoolStates
	if hasPools(t) {
		var err error
		states, err = vm.ReadPoolStates(t.Session, t.Entry, t.Place)
		t.Miss(err)
	} else {
		t.NotApplicable("no pool or array was seen")
	}
	// A pool that did not come back after a reboot has not been repaired.
	t.Undecided = func(pool string) bool { return !states.Lists(pool) }
	return t.Judge.VMPools(t.Subject, states)
}

// hasPools uses only what a scan reads of every VM. Other checks report a failure to read that.
func hasPools(t *Target) bool {
	mounts := vmOverview(t).System.Mounts
	if mounts == nil {
		return false
	}
	if slices.ContainsFunc(mounts, func(m parse.SystemMount) bool { return m.Type == "zfs" || m.Type == "btrfs" }) {
		return true
	}
	processes, err := vm.ReadProcesses(t.Session, t.Entry, t.Place)
	if err == nil && processes.HasPoolThread {
		return true
	}
	// An array without redundancy has no thread.
	measured, _, _ := vm.ReadFilesystems(t.Session.Isolated(), t.Entry, t.Place)
	return measured != nil && slices.ContainsFunc(measured.Filesystems, func(f parse.AgentFilesystem) bool { return strings.HasPrefix(f.Device, "md") })
}
