package overview

import (
	"slices"

	"pvelens/tools/collect/inspect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
)

// Expect declares, before the scan, what a model of the whole homelab reads in VMs after it: the routes of
// their proxies, and their DNS servers. See [docker.WhenListed].
func Expect(s *session.Session) (wait func()) {
	waitForRoutes := sites.ExpectAll(s)
	waitForResolvers := survey.WhenVMListed(s, survey.AnyVM, func(view *session.Session, vm *inventory.Place, h services.Host) {
		// Only a homelab with a DNS server needs them. needNameServers finds one in further ways.
		if h.Has(services.PortsPart) && (servesDNS(h) || hasDNSServerOutsideVMs(view)) {
			_, _ = inspect.DNSServers(view, vm)
		}
	})
	return func() {
		waitForRoutes()
		waitForResolvers()
	}
}

// servesDNS reports whether a host will have an item that listens on the port of DNS.
func servesDNS(h services.Host) bool {
	return slices.ContainsFunc(h.Services, func(s services.Service) bool {
		return !s.Plumbing && slices.ContainsFunc(s.Ports, func(p services.Port) bool { return p.Number == dnsPort && p.IsExposed() })
	})
}

// hasDNSServerOutsideVMs starts no Perl, and sends only what a scan sends anyway.
func hasDNSServerOutsideVMs(s *session.Session) bool {
	type key struct{}
	found, _ := session.Once(s, key{}, func() (bool, error) {
		isLXC := func(p *inventory.Place) bool { return p.Type == string(services.LXC) }
		return slices.ContainsFunc(survey.Processes(s, inventory.Last(s), isLXC), servesDNS), nil
	})
	return found
}
