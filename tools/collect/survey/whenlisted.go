package survey

import (
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
)

// WhenVMListed is [docker.WhenListed] for a read that needs the services of a VM. Other machines need
// none, because their files are read without Perl. Over the VM's own SSH, where the sockets of containers
// take commands of their own, the services lack them.
func WhenVMListed(s *session.Session, isWanted func(*inventory.Place) bool, read func(view *session.Session, vm *inventory.Place, h services.Host)) (wait func()) {
	isWantedVM := func(p *docker.DockerPlace) bool {
		return p.Guest != nil && p.Guest.Type == string(services.VM) && isWanted(p.Guest)
	}
	return docker.WhenListed(s, isWantedVM, func(view *session.Session, runtimes []*docker.DockerPlace) {
		vm := runtimes[0].Guest
		wantsSockets := func(model.Container) bool { return !vm.Routes(view).ReadsOverSSH() }
		if h := GuestFor(view, vm, docker.Answers(runtimes), wantsSockets); h.Has(services.ProcessesPart) {
			read(view, vm, h)
		}
	})
}

// AnyVM wants every VM in [WhenVMListed].
func AnyVM(*inventory.Place) bool { return true }
