package apps

import (
	"cmp"
	"slices"

	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// An Access says how an application is reached from other machines.
type Access string

// The values of [Access].
const (
	OnlyProxy   Access = "proxy"
	ProxyAndLAN Access = "proxy_and_lan"
	OnlyLAN     Access = "lan"
	// Restricted has a port to which the firewall admits only some sources, such as the proxy.
	Restricted Access = "restricted"
	// Closed has no port that another machine can reach.
	Closed        Access = "closed"
	UnknownAccess Access = "unknown"
)

// Text is the access for people.
func (a Access) Text() string {
	return cmp.Or(map[Access]string{OnlyProxy: "proxy only", ProxyAndLAN: "proxy and LAN", OnlyLAN: "LAN"}[a], string(a))
}

// A Machine finds the applications of a host.
type Machine struct{ servicelist.Machine }

// MachineOf takes a host with its sites, and with the reach of its ports.
func MachineOf(h services.Host) Machine { return Machine{servicelist.MachineOf(h)} }

// isProxied is false for a web server that only serves a site of its own configuration.
func (m Machine) isProxied(s services.Service) bool {
	return slices.ContainsFunc(m.Sites[s.Unit], func(site services.Site) bool {
		return !site.Forwarded && !slices.ContainsFunc(m.Routes, func(r routes.Route) bool { return r.Proxy == s.Unit && r.Site == site.Site })
	})
}

// SetAddress gives an application the URL and access of its services. Of those, the first is preferred.
func (m Machine) SetAddress(a *App, own []services.Service) {
	a.URL = m.WebAddressOf(own...).URL()
	running := show.Only(own, func(s services.Service) bool { return s.State == services.Running })
	rows := slices.Concat(show.Each(running, m.RowsOf)...)
	has := func(reach services.Reach) bool {
		return slices.ContainsFunc(rows, func(r servicelist.Row) bool { return r.Reach == reach })
	}
	switch isProxied := slices.ContainsFunc(own, m.isProxied); {
	case running == nil:
	case has(services.LAN):
		a.Access = show.Either(isProxied, ProxyAndLAN, OnlyLAN)
	case has(services.ReachUnknown), !m.Has(services.PortsPart):
		a.Access = UnknownAccess
	case has(services.Restricted):
		a.Access = Restricted
	default:
		a.Access = show.Either(isProxied, OnlyProxy, Closed)
	}
}
