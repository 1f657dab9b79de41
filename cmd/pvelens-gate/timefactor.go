//go:build linux

package main

import (
	"strconv"
	"strings"

	"pvelens/allowlist"
)

// timeFactor reads by how much the host's owner has lengthened the time limits. No client can
// change it. Without a valid number in the file, the limits are those of the allowlist.
func timeFactor() allowlist.TimeFactor {
	factor, _ := strconv.Atoi(strings.TrimSpace(read("etc/pvelens-gate.time-factor")))
	return allowlist.TimeFactor(factor)
}
