package session

import (
	"os"
	"slices"

	"pvelens/tools/parse"
)

// agentMarker returns the path of an empty file which records that the guest agent has responded.
func (v *VMRoutes) agentMarker() string { return v.vm.HistoryFile(v.s.Backend, "agent-%s") }

// AgentSeenBefore reports whether an earlier process has seen the guest agent work.
func (v *VMRoutes) AgentSeenBefore() bool { return exists(v.agentMarker()) }

// RememberAgent records that the guest agent works. It ignores errors: without the marker, the VM's
// backup log is the evidence.
func (v *VMRoutes) RememberAgent() {
	if marker := v.agentMarker(); marker != "" && !exists(marker) && os.MkdirAll(v.s.History, 0o700) == nil {
		_ = os.WriteFile(marker, nil, 0o600)
	}
	v.forgetSilence() // over SSH, its process may be the only sign of it
}

// AgentWorked reports whether the guest agent is known to have responded before, so that
// its silence is a fault. It is false while the VM is still booting.
func (v *VMRoutes) AgentWorked(e *Entry) bool {
	if v.vm.isBooting() {
		return false
	}
	if e.agent(v.vm.VMID).responded.Load() || v.AgentSeenBefore() {
		return true
	}
	// Without the logs there is no evidence either way.
	used, _ := Hear(v.s, e, "qemu-agent-log", parse.AgentsUsedByBackups)
	return slices.Contains(used, v.vm.VMID)
}
