package ask

import "strconv"

// SearchGuest returns what the command lxc-NOUN-VERB, which reads a container's files from its
// node, or qemu-NOUN-VERB prints for a guest.
func (s *Session) SearchGuest(e *Entry, p *Place, noun, verb string) ([]byte, error) {
	if p.Type == "lxc" {
		pid, _, err := s.containerInits(e, p.VMID)
		if err != nil {
			return nil, err
		}
		id, vmid := "lxc-"+noun+"-"+verb, strconv.Itoa(p.VMID)
		return Once(s, question{e: e, form: "search " + id, values: vmid}, func() ([]byte, error) {
			return s.Ask(s.Ctx, e, id, pid, vmid)
		})
	}
	out, err := s.runInGuest(e, p, noun, verb)
	if err == nil && out.Exit > 2 { // find and grep exit with 1 or 2 if a file is missing
		return nil, Wrapf(failureOf(out), "%s", p.Who()).About(p.Subject())
	}
	return out.Stdout, err
}
