package docker

import (
	"cmp"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/session"
)

// runProgram runs one form of a program where the place is: lxc-docker-ps,
// qemu-podman-inspect, host-docker-client. An error means that there is no exit
// status of the program itself.
func runProgram(s *session.Session, p *DockerPlace, program, verb string, ids ...string) (session.Output, error) {
	if p.isRootlessDocker() && program == "docker" {
		return runRootless(s, p, program+"-"+verb, ids)
	}
	return guestos.RunOnce(s, p.ReadAs(), program+"-"+verb, ids)
}

// ReadAs returns the machine that commands address, which for a guest can be its entry in docker_hosts.
func (p *DockerPlace) ReadAs() machines.Machine { return cmp.Or(p.Fallback, p).Machine }

// ExpectSettings reads the settings of some containers of a VM's running Docker daemon, and the daemon's own,
// with one command. The calls of [RunOn] that follow use them, and report any error.
func ExpectSettings(s *session.Session, p *DockerPlace, ids []string) {
	if p.Place.Type == "qemu" && !p.isRootlessDocker() && len(ids) > 0 && len(ids) <= maxIDs {
		vm.BundleSettings(s, p.Machine, ids)
	}
}
