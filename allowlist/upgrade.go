package allowlist

import (
	"regexp"
	"strings"
)

// GateUpdateHint tells the user how to replace an outdated gate. Options are those of the installer.
func GateUpdateHint(options ...string) string {
	update := strings.Join(append([]string{"--update"}, options...), " ")
	return "copy this release's gate package to the host, and run there as root: `dpkg -i pvelens-gate_*.deb && pvelens-gate-setup " + update + "`. " +
		"Without the package, save the new installer: `pvelens gate install-script > gate-install.sh`. " +
		"Copy it and the new pvelens-gate to the host, and run there as root: `sh gate-install.sh " + update + "`"
}

// Optional reports whether the command is newer than the first release, so that a recording may lack it.
func (f Form) Optional() bool { return f.Since > 0 }

// The exit status and this prefix are the protocol between gates and clients of all releases.
const gateRefusedExit = 126

var gateRefused = regexp.MustCompile(`(?m)^pvelens-gate: refused \(([a-z-]+)\)`)

// GateRefusal reports whether a command's result is a refusal by a gate, and its class.
func GateRefusal(exit int, stderr []byte) (Class, bool) {
	if exit != gateRefusedExit {
		return "", false
	}
	match := gateRefused.FindSubmatch(stderr)
	if match == nil {
		return "", false
	}
	return Class(match[1]), true
}

var gateLevel = regexp.MustCompile(`, and "([a-z]+)" is set`)

// GateLevel returns the access level that a gate's refusal names as its own, or "".
func GateLevel(stderr []byte) Reach {
	if match := gateLevel.FindSubmatch(stderr); match != nil {
		return Reach(match[1])
	}
	return ""
}

// UnknownToGate reports whether a result means that the gate is of another release.
func (f Form) UnknownToGate(exit int, stderr []byte) bool {
	class, _ := GateRefusal(exit, stderr)
	return class == NoForm && f.ID != ClientOnly
}
