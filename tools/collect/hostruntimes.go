package collect

import "pvelens/tools/parse"

// Runtimes says which container runtimes run on a machine. It starts nothing. Each look is made once a call,
// and what it sees to run may then be asked.
func (s *Session) Runtimes(p Machine) (parse.Runtimes, error) {
	switch p.Kind() {
	case "lxc":
		return s.lxcRuntimes(p)
	case "qemu":
		return s.vmRuntimes(p)
	}
	return Once(s, question{e: p.Entry, form: "services"}, func() (parse.Runtimes, error) { return s.lookAtHost(p.Entry) })
}

// look is [Session.Runtimes] for what may have changed in this call.
func (s *Session) look(p Machine) (parse.Runtimes, error) {
	switch p.Kind() {
	case "lxc":
		all, err := Anew(s.Ctx, s, p.Entry, "lxc-services", parse.LXCServices, nil)
		return all.Value[p.Guest.VMID], err
	case "qemu":
		return s.lookIntoVM(p)
	}
	return s.lookAtHost(p.Entry)
}

// lookAtHost falls back on the host's sockets, as it must with BusyBox.
func (s *Session) lookAtHost(e *Entry) (parse.Runtimes, error) {
	host, err := s.HostOf(s.Ctx, e)
	isRoot := err != nil || host.Target.User == "root"
	out, err := s.Ask(s.Ctx, e, "host-services")
	if err != nil {
		return parse.Runtimes{}, err
	}
	seen, err := parse.HostServices(out, isRoot)
	if err != nil || seen.Docker != parse.CannotTell {
		return seen, err
	}
	if out, err = s.Ask(s.Ctx, e, "host-sockets"); err != nil {
		return parse.Runtimes{}, err
	}
	return parse.Sockets(out), nil
}

func (s *Session) guestRuntimes(guest *Place) (parse.Runtimes, error) {
	place := Machine{Guest: guest}
	if err := place.mayAsk(); err != nil {
		return parse.Runtimes{}, err
	}
	return s.Runtimes(place)
}
