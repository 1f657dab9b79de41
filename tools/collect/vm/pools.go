package vm

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// ReadPoolStates returns the states of the ZFS pools, md arrays and Btrfs filesystems of a running
// VM that is known to have some.
func ReadPoolStates(s *session.Session, e *session.Entry, p *inventory.Place) (parse.PoolStates, error) {
	const noSuchFile = 2 // few machines have all three kinds
	place := machines.At(e, p)
	out, err := Run(s, place, "qemu-pool-state", []string{place.Vmid()})
	switch {
	case err != nil:
		return parse.PoolStates{}, ClassifyAgentError(s, e, p, err)
	case out.Exit > noSuchFile:
		return parse.PoolStates{}, session.FailureOf(out)
	case len(out.Stdout) == 0: // BusyBox's grep, or a kernel without these files
		return parse.PoolStates{}, session.NotInspectable(p.Subject(), "the state of its pools and arrays could not be read")
	}
	states, notes, err := parse.ReadPoolStates(out.Stdout)
	if err != nil {
		return parse.PoolStates{}, session.Unread(out.Form.ID, err)
	}
	s.Notes(p.Node, out.Form.ID, notes)
	return states, nil
}
