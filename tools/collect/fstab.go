package collect

import "pvelens/tools/parse"

// ReadFstab returns the entries of a running guest's fstab. It knows more types of filesystem than
// [ReadSystem].
func ReadFstab(s *Session, e *Entry, p *Place) ([]parse.SystemMount, error) {
	if p.Type == "lxc" {
		pid, _, err := findInits(s, e, p.VMID)
		if err != nil {
			return nil, err
		}
		all, err := Hear(s, e, "lxc-fstab", parse.ReadGuestSystems, pid)
		return all.ByInit[pid].Fstab, err
	}
	const noSuchFile = 2
	place := MachineAt(e, p)
	out, err := runInVM(s, place, "qemu-fstab", []string{place.Vmid()})
	if err != nil {
		return nil, classifyAgentError(s, e, p, err)
	}
	if out.Exit > noSuchFile {
		return nil, failureOf(out)
	}
	all, _, err := parse.ReadGuestSystems(out.Stdout)
	if err != nil {
		return nil, Unread(out.Form.ID, err)
	}
	return all.ByInit[""].Fstab, nil
}
