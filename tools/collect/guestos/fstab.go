package guestos

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// ReadFstab returns the entries of a running guest's fstab. It knows more types of filesystem than
// [ReadSystem].
func ReadFstab(s *session.Session, e *session.Entry, p *inventory.Place) ([]parse.SystemMount, error) {
	if p.Type == "lxc" {
		pid, _, err := lxc.FindInits(s, e, p.VMID)
		if err != nil {
			return nil, err
		}
		all, err := session.Hear(s, e, "lxc-fstab", parse.ReadGuestSystems, pid)
		return all.ByInit[pid].Fstab, err
	}
	const noSuchFile = 2
	place := machines.At(e, p)
	out, err := vm.Run(s, place, "qemu-fstab", []string{place.Vmid()})
	if err != nil {
		return nil, vm.ClassifyAgentError(s, e, p, err)
	}
	if out.Exit > noSuchFile {
		return nil, session.FailureOf(out)
	}
	all, _, err := parse.ReadGuestSystems(out.Stdout)
	if err != nil {
		return nil, session.Unread(out.Form.ID, err)
	}
	return all.ByInit[""].Fstab, nil
}
