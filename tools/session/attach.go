package session

import (
	"regexp"

	"pvelens/allowlist"
	"pvelens/transport"
)

// exitNotEntered is the status of a command that could not enter its guest, as pct and qm give it.
const exitNotEntered = 255

var attachError = regexp.MustCompile(`(?m)^lxc-attach: `)

// withAttachFailure gives a failure of lxc-attach a status of its own. It exits with 1, which from grep or
// find would mean that the guest has nothing to show.
func withAttachFailure(c allowlist.Command, result transport.Result) transport.Result {
	if result.Exit == 1 && attachError.Match(result.Stderr) && c.Form().EntersGuest() {
		result.Exit = exitNotEntered
	}
	return result
}
