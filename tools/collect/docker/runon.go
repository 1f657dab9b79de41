package docker

import (
	"strings"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/session"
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
