package collect

import (
	"strings"
)

// RunOn runs the command host-NAME on a host, or lxc-NAME or qemu-NAME in a guest. It sends
// nothing to a guest's agent beforehand, so the caller must have met any precondition.
// Call Reach before goroutines share a place.
func RunOn(s *Session, p *DockerPlace, name string, values ...string) (Output, error) {
	if p.isRootlessDocker() && strings.HasPrefix(name, "docker-") {
		return runRootless(s, p, name, values)
	}
	if p.Guest == nil {
		return runForm(s, p.Machine, "host-"+name, values)
	}
	if err := p.Reach(); err != nil {
		return Output{}, err
	}
	if p.Guest.Type == "lxc" && IsFrozen(s, p.Entry, p.Guest.VMID) {
		return Output{}, NotInspectable(p.Guest.Subject(), containerFrozen)
	}
	out, err := runForm(s, p.Machine, p.Guest.Type+"-"+name, append([]string{p.Vmid()}, values...))
	if err != nil {
		return out, classifyAgentError(s, p.Entry, p.Guest, err)
	}
	return out, nil
}
