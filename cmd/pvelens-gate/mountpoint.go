//go:build linux

package main

import (
	"slices"
	"strings"

	"pvelens/allowlist"
)

// startsAtDisk repeats a search's own check of {mountpoint}, which comes too late for BusyBox's find. It
// also checks the mounts above that. A node cannot look into a VM.
func startsAtDisk(c allowlist.Command, h host) bool {
	start := strings.Join(c.Values()["mountpoint"], "")
	hasFurtherStart := start != "" && start != "/"
	isRelayedToVM := c.Form().Effect.Has(allowlist.Agent) && h.vmid == 0
	if !hasFurtherStart || isRelayedToVM {
		return true
	}
	pid := "self"
	if c.Form().Effect.Has(allowlist.Enters) {
		first, _ := processes(c.Values()["vmid"][0])
		pid = first.pid
	}
	isMounted := false
	for line := range strings.Lines(read("proc/" + pid + "/mounts")) {
		fields := strings.Fields(line)
		if len(fields) < 3 || !strings.HasPrefix(start+"/", fields[1]+"/") { // which leaves out the root
			continue
		}
		if !slices.Contains(allowlist.DiskFilesystems, fields[2]) {
			return false
		}
		isMounted = isMounted || fields[1] == start
	}
	return isMounted
}
