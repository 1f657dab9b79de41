package collect

import (
	"pvelens/tools/parse"
)

// readPrograms says which runtimes a place has that may be stopped. It starts none, and
// mounts nothing.
func readPrograms(s *Session, p *DockerPlace) (parse.Programs, error) {
	switch p.Place.Type {
	case "host":
		return Hear(s, p.Entry, "host-programs", parse.RuntimePrograms)
	case "lxc":
		if err := lookInto(s, p.Machine); err != nil {
			return parse.Programs{}, err
		}
		return Hear(s, p.Entry, "lxc-programs", parse.RuntimePrograms, p.seen.First, p.Vmid())
	}
	return Once(s, question{e: p.Entry, form: "programs", values: p.Vmid()}, func() (parse.Programs, error) {
		out, err := runInVM(s, p.Machine, "qemu-programs", []string{p.Vmid()})
		if err != nil {
			return parse.Programs{}, err
		}
		there, _, err := parse.RuntimePrograms(out.Stdout)
		return there, err
	})
}
