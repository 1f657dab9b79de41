package docker

import (
	"strings"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// RunOn runs the command host-NAME on a host, or lxc-NAME or qemu-NAME in a guest. It sends
// nothing to a guest's agent beforehand, so the caller must have met any precondition.
// Call Reach before goroutines share a place.
func RunOn(s *session.Session, p *DockerPlace, name string, values ...string) (session.Output, error) {
	if p.isRootlessDocker() && strings.HasPrefix(name, "docker-") {
		return runRootless(s, p, name, values)
	}
	if p.Guest == nil {
		return guestos.RunForm(s, p.Machine, "host-"+name, values)
	}
	if err := p.Reach(); err != nil {
		return session.Output{}, err
	}
	if p.Guest.Type == "lxc" && lxc.IsFrozen(s, p.Entry, p.Guest.VMID) {
		return session.Output{}, session.NotInspectable(p.Guest.Subject(), machines.ContainerFrozen)
	}
	out, err := guestos.RunForm(s, p.Machine, p.Guest.Type+"-"+name, append([]string{p.Vmid()}, values...))
	if err != nil {
		return out, vm.ClassifyAgentError(s, p.Entry, p.Guest, err)
	}
	return out, nil
}

// RunFind is [RunOn] for a search. It also returns the output of one that has failed. A status of 1 is no failure,
// because find ends with it if a file or a process has vanished meanwhile.
func RunFind(s *session.Session, place *DockerPlace, command string, values ...string) (session.Output, error) {
	const busyBoxTimedOut = 143
	out, err := RunOn(s, place, command, values...)
	switch {
	case err != nil:
	case out.Exit == session.ExitTimedOut, out.Exit == busyBoxTimedOut:
		err = session.Errorf(show.Timeout, "%s: %s exceeded its time limit", place.Name(), out.Form.ID)
	case out.Exit > 1:
		err = session.Wrapf(session.FailureOf(out), "%s", place.Name())
	}
	return out, err
}
