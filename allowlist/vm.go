package allowlist

import (
	"slices"
	"strconv"
	"time"
)

// Positions in "qm guest exec VMID --timeout SECONDS -- PROGRAM".
const (
	vmidIndex    = 3
	secondsIndex = 5
	programIndex = 7
)

func (f Form) isGuestExec() bool { return f.EntersGuest() && f.Argv[0] == "/usr/sbin/qm" }

// InVM returns the arguments after "--" if c is qm guest exec for that VM, and otherwise nil.
func (c Command) InVM(vmid int) []string {
	if !c.Form().isGuestExec() || c.words[vmidIndex] != strconv.Itoa(vmid) {
		return nil
	}
	return slices.Clone(c.words[programIndex:])
}

// TimeoutInVM is the form's time limit in a VM: as long as qm would wait for the agent.
func (f Form) TimeoutInVM() time.Duration {
	if !f.isGuestExec() {
		return f.Timeout()
	}
	seconds, _ := strconv.Atoi(f.Argv[secondsIndex]) // the table of programs admits only a number
	return time.Duration(seconds) * time.Second
}

// VMEnvironment returns the entire environment of the arguments of [Command.InVM].
func (f Form) VMEnvironment() []string { return []string{vmPath, f.Locale()} }

// WireToVM is [Command.WireWith] for the VM's own SSH server. Of qm guest exec it renders only
// [Command.InVM], except for a gate, which checks the whole line itself. It returns "" for a
// command that is not for this VM.
func (c Command) WireToVM(vmid int, b Become, x TimeFactor) string {
	f, inner := c.Form(), c.InVM(vmid)
	switch {
	case inner == nil && !slices.Contains(vmLoginCommands, f.ID):
		return ""
	case inner == nil, b == ViaGate:
		return c.WireWith(b, x)
	}
	return quoteAll(append(f.vmPrefix(b, x), inner...))
}

// vmPrefix begins with sudo, which would otherwise replace PATH and add variables, and whose
// command only a timeout that runs as root can kill.
func (f Form) vmPrefix(b Become, x TimeFactor) argv {
	words := slices.Concat(vmWords, argv{f.Locale()}, timeoutPrefix(x.Of(f.TimeoutInVM())))
	if f.Raised(b) {
		return slices.Concat(sudoWords, words)
	}
	return words
}
