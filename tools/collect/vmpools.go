package collect

import "pvelens/tools/parse"

// ReadVMPoolStates returns the states of the ZFS pools, md arrays and Btrfs filesystems of a running
// VM that is known to have some.
func ReadVMPoolStates(s *Session, e *Entry, p *Place) (parse.PoolStates, error) {
	const noSuchFile = 2 // few machines have all three kinds
	place := MachineAt(e, p)
	out, err := runInVM(s, place, "qemu-pool-state", []string{place.Vmid()})
	switch {
	case err != nil:
		return parse.PoolStates{}, classifyAgentError(s, e, p, err)
	case out.Exit > noSuchFile:
		return parse.PoolStates{}, failureOf(out)
	case len(out.Stdout) == 0: // BusyBox's grep, or a kernel without these files
		return parse.PoolStates{}, NotInspectable(p.Subject(), "the state of its pools and arrays could not be read")
	}
	states, notes, err := parse.ReadPoolStates(out.Stdout)
	if err != nil {
		return parse.PoolStates{}, Unread(out.Form.ID, err)
	}
	s.Notes(p.Node, out.Form.ID, notes)
	return states, nil
}
