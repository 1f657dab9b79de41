package lxc

import (
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// LacksRuntimes reports whether one search of all containers on a node has shown that this one has no runtime installed.
// After a failure it is false, and the caller reads the container itself.
func LacksRuntimes(s *session.Session, p machines.Machine) bool {
	const command = "lxc-runtime-traces"
	if !s.Permits(command) {
		return false
	}
	quiet := s.Isolated()
	pid, batch, err := FindInits(quiet, p.Entry, p.Guest.VMID)
	if err != nil {
		return false
	}
	heard, _ := session.HearWithin(s.Ctx, quiet, p.Entry, command, parse.WithoutRuntimes, batch)
	return !heard.Lost && heard.Value[pid]
}
