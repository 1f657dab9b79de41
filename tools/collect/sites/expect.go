package sites

import (
	"slices"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/overtime"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ExpectAll declares that the call will [Read] every machine; see [docker.WhenListed]. s must have the
// call's own deadline.
func ExpectAll(s *session.Session) (wait func()) {
	reading := s.Isolated()
	reading.Ctx = overtime.ForRoutes(s)
	return survey.WhenVMListed(reading, survey.AnyVM, readIfSettled)
}

// ExpectIn declares that the call will [Read] one machine.
func ExpectIn(s *session.Session, subject string) (wait func()) {
	return survey.WhenVMListed(s, func(vm *inventory.Place) bool { return vm.Subject() == subject }, readIfSettled)
}

// readIfSettled leaves the proxies to [Read] if their details may change the choice, which would cost a
// second Perl start.
func readIfSettled(s *session.Session, vm *inventory.Place, h services.Host) {
	if !slices.ContainsFunc(h.Services, needsDetails) {
		ReadAhead(s, vm, h)
	}
}

// needsDetails reports whether the list of containers leaves open if a service counts as a proxy. One that has
// just started may be in a restart loop, and the list has only the ID of an image whose tag has moved.
func needsDetails(s services.Service) bool {
	if s.Container == nil || s.Container.Told != nil || programOf(s) == 0 {
		return false
	}
	if isProxy(s) {
		return parse.Up(s.Container.Status) < time.Minute
	}
	return s.Container.ImageID != ""
}

// ReadAhead sends the commands with which [Read] reads the proxies. It needs no details of containers.
func ReadAhead(s *session.Session, guest *inventory.Place, h services.Host) {
	if proxies := show.Only(h.Services, isProxy); len(proxies) > 0 {
		_, _ = readRoots(s, guest, h, proxies) // Read reports a failure
	}
}
