package collect

import "pvelens/tools/parse"

// ReadRuntimes says which container runtimes run on a machine. It starts nothing. Each look is made once a call,
// and what it sees to run may then be asked.
func ReadRuntimes(s *Session, p Machine) (parse.Runtimes, error) {
	switch p.Kind() {
	case "lxc":
		return readLXCRuntimes(s, p)
	case "qemu":
		return readVMRuntimes(s, p)
	}
	return Once(s, question{e: p.Entry, form: "services"}, func() (parse.Runtimes, error) { return lookAtHost(s, p.Entry) })
}

// look is [ReadRuntimes] for what may have changed in this call.
func look(s *Session, p Machine) (parse.Runtimes, error) {
	switch p.Kind() {
	case "lxc":
		all, err := Anew(s.Ctx, s, p.Entry, "lxc-services", parse.LXCServices, nil)
		return all.Value[p.Guest.VMID], err
	case "qemu":
		return lookIntoVM(s, p)
	}
	return lookAtHost(s, p.Entry)
}

// lookAtHost falls back on the host's sockets, as it must with BusyBox.
func lookAtHost(s *Session, e *Entry) (parse.Runtimes, error) {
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

func readGuestRuntimes(s *Session, guest *Place) (parse.Runtimes, error) {
	place := Machine{Guest: guest}
	if err := place.mayAsk(); err != nil {
		return parse.Runtimes{}, err
	}
	return ReadRuntimes(s, place)
}
