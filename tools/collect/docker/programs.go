package docker

import (
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// readPrograms says which runtimes a place has that may be stopped. It starts none, and
// mounts nothing.
func readPrograms(s *session.Session, p *DockerPlace) (parse.Programs, error) {
	switch p.Place.Type {
	case "host":
		return session.Hear(s, p.Entry, "host-programs", parse.RuntimePrograms)
	case "lxc":
		if lxc.LacksRuntimes(s, p.Machine) {
			return parse.Programs{}, nil
		}
		if err := lxc.LookInto(s, p.Machine); err != nil {
			return parse.Programs{}, err
		}
		return session.Hear(s, p.Entry, "lxc-programs", parse.RuntimePrograms, p.seen.First, p.Vmid())
	}
	return session.Once(s, session.Question{Entry: p.Entry, Form: "programs", Values: p.Vmid()}, func() (parse.Programs, error) {
		out, err := vm.Run(s, p.Machine, "qemu-programs", []string{p.Vmid()})
		if err != nil {
			return parse.Programs{}, err
		}
		there, _, err := parse.RuntimePrograms(out.Stdout)
		return there, err
	})
}
