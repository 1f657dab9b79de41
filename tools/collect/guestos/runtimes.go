package guestos

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// ReadRuntimes says which container runtimes run on a machine. It starts nothing. Each look is made once a call,
// and what it sees to run may then be asked.
func ReadRuntimes(s *session.Session, p machines.Machine) (parse.Runtimes, error) {
	switch p.Kind() {
	case "lxc":
		return lxc.ReadRuntimes(s, p)
	case "qemu":
		return vm.ReadRuntimes(s, p)
	}
	return session.Once(s, session.Question{Entry: p.Entry, Form: "services"}, func() (parse.Runtimes, error) { return lookAtHost(s, p.Entry) })
}

// Look is [ReadRuntimes] for what may have changed in this call.
func Look(s *session.Session, p machines.Machine) (parse.Runtimes, error) {
	switch p.Kind() {
	case "lxc":
		all, err := session.Anew(s.Ctx, s, p.Entry, "lxc-services", parse.LXCServices, nil)
		return all.Value[p.Guest.VMID], err
	case "qemu":
		return vm.Look(s, p)
	}
	return lookAtHost(s, p.Entry)
}

// lookAtHost falls back on the host's sockets, as it must with BusyBox.
func lookAtHost(s *session.Session, e *session.Entry) (parse.Runtimes, error) {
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

func ReadGuestRuntimes(s *session.Session, guest *inventory.Place) (parse.Runtimes, error) {
	place := machines.Machine{Guest: guest}
	if err := place.MayAsk(); err != nil {
		return parse.Runtimes{}, err
	}
	return ReadRuntimes(s, place)
}
