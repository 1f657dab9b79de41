package collect

import (
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// programs says which runtimes a place has that may be stopped. It starts none, and
// mounts nothing.
func (s *Session) programs(p *DockerPlace) (parse.Programs, error) {
	switch p.Place.Type {
	case "host":
		return Hear(s, p.Entry, "host-programs", parse.RuntimePrograms)
	case "lxc":
		if err := s.lookInto(p.Machine); err != nil {
			return parse.Programs{}, err
		}
		return Hear(s, p.Entry, "lxc-programs", parse.RuntimePrograms, p.seen.First, p.Vmid())
	}
	return Once(s, question{e: p.Entry, form: "programs", values: p.Vmid()}, func() (parse.Programs, error) {
		out, err := s.runInVM(p.Machine, "qemu-programs", []string{p.Vmid()})
		if err != nil {
			return parse.Programs{}, err
		}
		there, _, err := parse.RuntimePrograms(out.Stdout)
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
func (s *Session) lookInto(p Machine) error {
	seen, err := s.lxcRuntimes(p)
	switch {
	case err != nil:
		return err
	case seen.First == "":
		return Errorf(show.Unsupported, "the init process of CT %s was not found, so its automounts are unknown", p.Vmid())
	}
	_, err = Hear(s, p.Entry, "lxc-automounts", parse.OnDemand, seen.First, p.Vmid())
	return err
}

// lxcRuntimes enters no container: one look at a node's processes shows all of them.
func (s *Session) lxcRuntimes(p Machine) (parse.Runtimes, error) {
	all, err := Hear(s, p.Entry, "lxc-services", parse.LXCServices)
	if err == nil {
		err = s.Omitted(p.Entry, "lxc-services", p.Guest.VMID)
	}
	return all[p.Guest.VMID], err
}
