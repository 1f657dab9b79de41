package survey

import (
	"pvelens/tools/ask"
	"pvelens/tools/internal/model/services"
)

// WhenVMListed is [ask.Session.WhenListed] for a read that needs the services of a VM. Other machines need
// none, because their files are read without Perl.
func WhenVMListed(s *ask.Session, isWanted func(*ask.Place) bool, read func(view *ask.Session, vm *ask.Place, h services.Host)) (wait func()) {
	isWantedVM := func(p *ask.DockerPlace) bool {
		return p.Guest != nil && p.Guest.Type == string(services.VM) && isWanted(p.Guest)
	}
	return s.WhenListed(isWantedVM, func(view *ask.Session, runtimes []*ask.DockerPlace) {
		vm := runtimes[0].Guest
		if h := Guest(view, vm, ask.Answers(runtimes)); h.Has(services.ProcessesPart) {
			read(view, vm, h)
		}
	})
}

// AnyVM wants every VM in [WhenVMListed].
func AnyVM(*ask.Place) bool { return true }
