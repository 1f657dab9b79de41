package survey

import (
	"pvelens/tools/collect"
	"pvelens/tools/model/services"
)

// WhenVMListed is [collect.WhenListed] for a read that needs the services of a VM. Other machines need
// none, because their files are read without Perl.
func WhenVMListed(s *collect.Session, isWanted func(*collect.Place) bool, read func(view *collect.Session, vm *collect.Place, h services.Host)) (wait func()) {
	isWantedVM := func(p *collect.DockerPlace) bool {
		return p.Guest != nil && p.Guest.Type == string(services.VM) && isWanted(p.Guest)
	}
	return collect.WhenListed(s, isWantedVM, func(view *collect.Session, runtimes []*collect.DockerPlace) {
		vm := runtimes[0].Guest
		if h := Guest(view, vm, collect.Answers(runtimes)); h.Has(services.ProcessesPart) {
			read(view, vm, h)
		}
	})
}

// AnyVM wants every VM in [WhenVMListed].
func AnyVM(*collect.Place) bool { return true }
