package allowlist

import "regexp"

// GateUpdateHint tells the user how to replace an outdated gate.
const GateUpdateHint = "save the output of `pvelens gate install-script` as gate-install.sh, copy it and the new " +
	"pvelens-gate to the host (see docs/gate.md), then run there as root: sh gate-install.sh --update"

// Optional reports whether the command is newer than the baseline, so that an installed
// gate may refuse it and a recording may lack it. Callers must work without its output.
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

// UnknownToGate reports whether a result means that the gate predates the command.
func (f Form) UnknownToGate(exit int, stderr []byte) bool {
	class, _ := GateRefusal(exit, stderr)
	predatesPBSRole := class == WrongRole && f.OnPBS
	return class == NoForm && f.Optional() || predatesPBSRole
}
