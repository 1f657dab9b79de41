//go:build linux

package main

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"strings"

	"pvelens/allowlist"
)

var logsSetting = "/etc/pvelens-gate.logs"

// logAccess lists whose logs a key may read: "all", or "host" and VMIDs.
type logAccess []string

// allowedLogs reads the comma-separated list. Without the file, no logs are allowed.
func allowedLogs() logAccess {
	text, _ := os.ReadFile(logsSetting)
	return strings.Fields(strings.ReplaceAll(string(text), ",", " "))
}

func (a logAccess) has(owner string) bool {
	return slices.Contains(a, "all") || slices.Contains(a, owner)
}

// covers reports whether the logs that a command reads are allowed.
func (a logAccess) covers(c allowlist.Command) bool {
	if vmid := c.Values()["vmid"]; vmid != nil {
		return a.has(vmid[0])
	}
	return a.has("host")
}

// offers reports whether a form can run for at least one host or guest.
func (a logAccess) offers(f allowlist.Form, ownVMID int) bool {
	if !f.ReadsLogs() {
		return true
	}
	if f.EntersGuest() && ownVMID != 0 {
		return a.has(strconv.Itoa(ownVMID))
	}
	if f.EntersGuest() {
		return slices.ContainsFunc(a, func(owner string) bool { return owner != "host" })
	}
	return a.has("host")
}

func (a logAccess) String() string { return cmp.Or(strings.Join(a, ","), "none") }
