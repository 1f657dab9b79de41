package collect

import (
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Runtimes says which container runtimes run in a place. It starts nothing, and
// enters no container: one look at a node's processes shows all of its containers.
// A VM's agent is asked. Each look is made once a call; what it sees to run may then be
// asked.
func (s *Session) Runtimes(p *DockerPlace) (parse.Runtimes, error) {
	if p.Place.Type != "lxc" {
		return Once(s, question{e: p.Entry, form: "services", values: p.Vmid()}, func() (parse.Runtimes, error) {
			if p.Place.Type == "qemu" {
				return s.vmRuntimes(p)
			}
			return s.look(p)
		})
	}
	all, err := Hear(s, p.Entry, "lxc-services", parse.LXCServices)
	if err == nil {
		err = s.Omitted(p.Entry, "lxc-services", p.Guest.VMID)
	}
	return all[p.Guest.VMID], err
}

// vmRuntimes makes the survey of a VM only if the call needs it anyway, or if it saves a Perl start.
func (s *Session) vmRuntimes(p *DockerPlace) (parse.Runtimes, error) {
	if s.needsOnlyRuntimes(p.Guest) {
		if runtimes, err := s.look(p); err == nil && runtimes.Docker != parse.CannotTell {
			s.noteDockerUnit(p) // a wrong guess costs one request
			return runtimes, nil
		}
	}
	return s.runtimesFromOverview(p)
}

// look is Runtimes for what may have changed in this call.
func (s *Session) look(p *DockerPlace) (parse.Runtimes, error) {
	if p.Place.Type == "lxc" {
		all, err := Anew(s.Ctx, s, p.Entry, "lxc-services", parse.LXCServices, nil)
		return all.Value[p.Guest.VMID], err
	}
	if s.skipsGNUSearch(p) {
		return s.runtimesFromOverview(p)
	}
	root := true
	if p.Guest == nil {
		host, err := s.HostOf(s.Ctx, p.Entry)
		root = err != nil || host.Target.User == "root"
	}
	out, err := s.told(p, "services")
	if err != nil {
		return parse.Runtimes{}, err
	}
	if usesBusyBox(p.Entry, p.Guest) { // as it has just shown
		return s.runtimesFromOverview(p)
	}
	r, err := parse.HostServices(out, root)
	if err == nil && r.Docker == parse.CannotTell {
		return s.lookAtSockets(p)
	}
	return r, err
}

// lookAtSockets is the last resort for BusyBox: on a Docker host, or in a VM that cannot run its survey.
func (s *Session) lookAtSockets(p *DockerPlace) (parse.Runtimes, error) {
	out, err := s.told(p, "sockets")
	if err != nil {
		return parse.Runtimes{}, err
	}
	return parse.Sockets(out), nil
}

// told is what a form prints for a host, or for a VM by its agent.
func (s *Session) told(p *DockerPlace, form string) ([]byte, error) {
	if p.Guest == nil {
		return s.Ask(s.Ctx, p.Entry, "host-"+form)
	}
	r, err := s.runInVM(p, "qemu-"+form, []string{p.Vmid()})
	if err == nil && form == "services" {
		noteBusyBox(p, r)
		toolsOf(p.Entry, p.Guest).noProcessList.Store(r.Exit != 0 && len(r.Stdout) == 0)
	}
	return r.Stdout, err
}

// programs says which runtimes a place has that may be stopped. It starts none, and
// mounts nothing.
func (s *Session) programs(p *DockerPlace) (parse.Programs, error) {
	switch p.Place.Type {
	case "host":
		return Hear(s, p.Entry, "host-programs", parse.RuntimePrograms)
	case "lxc":
		if err := s.lookInto(p); err != nil {
			return parse.Programs{}, err
		}
		return Hear(s, p.Entry, "lxc-programs", parse.RuntimePrograms, p.seen.First, p.Vmid())
	}
	return Once(s, question{e: p.Entry, form: "programs", values: p.Vmid()}, func() (parse.Programs, error) {
		out, err := s.told(p, "programs")
		if err != nil {
			return parse.Programs{}, err
		}
		there, _, err := parse.RuntimePrograms(out)
		return there, err
	})
}

// DiskFree is what df says inside a container of Proxmox that mounts nothing on demand:
// that of BusyBox would mount it.
func (s *Session) DiskFree(e *Entry, p *Place) Heard[[]parse.GuestFilesystem] {
	filesystems, err := s.ContainerFilesystems(e, p)
	if err != nil {
		s.Miss(e.Name(), err)
		return Heard[[]parse.GuestFilesystem]{Why: AsError(err).Message, Cause: CauseOf(err)}
	}
	return Heard[[]parse.GuestFilesystem]{Value: filesystems, Ok: true}
}

// lookInto sees what a container of Proxmox mounts on demand: its first process shows
// that to the node.
func (s *Session) lookInto(p *DockerPlace) error {
	seen, err := s.Runtimes(p)
	switch {
	case err != nil:
		return err
	case seen.First == "":
		return Errorf(show.Unsupported, "the init process of CT %s was not found, so its automounts are unknown", p.Vmid())
	}
	_, err = Hear(s, p.Entry, "lxc-automounts", parse.OnDemand, seen.First, p.Vmid())
	return err
}
