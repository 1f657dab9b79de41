// Package portusers finds who reaches a published port from beyond its machine's loopback interface. It sends
// no command, and uses only what its caller has read, the baseline and the profile.
package portusers

import (
	"cmp"
	"net/netip"
	"slices"
	"sync"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Advise fits the advice on published ports to their users. surveyed are the hosts that the caller has read, if any.
func Advise(s *session.Session, findings []judge.Finding, surveyed []services.Host) {
	advise(s, findings, surveyed, false)
}

// AdviseLinked is [Advise] for a caller that has all hosts from [sites.Survey].
func AdviseLinked(s *session.Session, findings []judge.Finding, linked []services.Host) {
	advise(s, findings, linked, true)
}

func advise(s *session.Session, findings []judge.Finding, surveyed []services.Host, areLinked bool) {
	known := sync.OnceValue(func() *index { return newIndex(s.Isolated(), surveyed, areLinked) })
	judge.AdviseOnPorts(findings, func(machine string, p model.ContainerPort) (string, bool) { return known().userOf(machine, p) })
}

// An index holds who uses which port of each machine.
type index struct {
	byAddress map[netip.Addr][]*services.Host
	users     map[endpoint]string
	// unplaced are the ports of upstreams whose host name leads to no known machine.
	unplaced map[uint16]bool
	// checked are the ports for which a scan has read all proxies.
	checked map[endpoint]bool
}

type endpoint struct {
	machine string
	port    uint16
}

func newIndex(s *session.Session, surveyed []services.Host, areLinked bool) *index {
	remembered, _ := baseline.Known(s)
	for i, h := range remembered { // unlike a dependency, a use counts even if it was seen only once
		record, _ := baseline.Load(s).For(h)
		for _, c := range record.Connections {
			seen := services.Connection{Inbound: c.Inbound, Peer: c.Peer, Port: c.Port, Unit: c.Unit, PeerUnit: c.PeerUnit}
			remembered[i].Connections = append(remembered[i].Connections, seen)
		}
	}
	hosts := merge(survey.Hosts(s, inventory.Last(s)), surveyed, remembered, areLinked)
	x := &index{
		byAddress: map[netip.Addr][]*services.Host{}, users: map[endpoint]string{}, unplaced: map[uint16]bool{}, checked: map[endpoint]bool{},
	}
	for i, h := range hosts {
		for _, a := range h.Addresses {
			x.byAddress[a] = append(x.byAddress[a], &hosts[i])
		}
	}
	for i := range hosts {
		x.addRoutes(&hosts[i])
	}
	x.addDeclared(s, hosts)
	for i := range hosts {
		x.addConnections(&hosts[i])
	}
	x.addConfigured(deps.CollectWithoutResolvers(s, inventory.Last(s), hosts), hosts)
	switch {
	case !areLinked:
		x.markChecked(remembered)
	case !slices.ContainsFunc(surveyed, hasUnreadRoutes):
		x.markChecked(surveyed)
	}
	return x
}

func hasUnreadRoutes(h services.Host) bool {
	return h.Unread[services.RoutesPart] != "" || h.Unread[services.TunnelsPart] != ""
}

// merge adds to each host what was read and what is remembered. Linked hosts already have the routes that still count.
func merge(hosts, surveyed, remembered []services.Host, areLinked bool) []services.Host {
	subject := func(h *services.Host) string { return h.Subject }
	live, earlier := model.Index(surveyed, subject), model.Index(remembered, subject)
	for i := range hosts {
		h, before := model.ValueOr(live[hosts[i].Subject], hosts[i]), model.ValueOr(earlier[hosts[i].Subject], services.Host{})
		h.Addresses, h.Connections = slices.Concat(h.Addresses, before.Addresses), slices.Concat(h.Connections, before.Connections)
		if !areLinked {
			h.Routes = slices.Concat(h.Routes, before.Routes)
		}
		hosts[i] = h
	}
	return hosts
}

// add keeps the first user of a port.
func (x *index) add(machine string, port uint16, user string) {
	at := endpoint{machine, port}
	x.users[at] = cmp.Or(x.users[at], user)
}

// addAt takes a client's use of an address. One that the client has itself, such as that of Docker's bridge,
// leads to no other machine.
func (x *index) addAt(client *services.Host, address netip.Addr, port uint16, user string) {
	for _, owner := range x.byAddress[address] {
		if !address.IsLoopback() && (owner == client || !slices.Contains(client.Addresses, address)) {
			x.add(owner.Subject, port, user)
		}
	}
}

func (x *index) addRoutes(proxy *services.Host) {
	for _, r := range proxy.Routes {
		user := show.Either(r.Tunnel, "the tunnel in ", "the proxy in ") + proxy.Who
		x.addUpstreams(proxy, r, user)
		if !r.Tunnel {
			x.add(proxy.Subject, r.Port, "the visitors of its sites")
		}
	}
}

func (x *index) addUpstreams(proxy *services.Host, r routes.Route, user string) {
	for _, u := range r.Upstreams {
		isLoopback := u.Host == "localhost" || u.Address().IsLoopback() || u.Address().IsUnspecified()
		switch {
		case u.Internal, isLoopback:
		case u.Subject != "":
			x.add(u.Subject, u.Port, user)
		case u.Address().IsValid():
			x.addAt(proxy, u.Address(), u.Port, user)
		default:
			x.unplaced[u.Port] = true
		}
	}
}

func (x *index) addDeclared(s *session.Session, hosts []services.Host) {
	outside := &services.Host{}
	for _, r := range sites.Listed(s, hosts) {
		user := "the profile's site " + show.ID(r.Host)
		x.addUpstreams(outside, r, user)
		if address, err := netip.ParseAddr(r.Host); err == nil {
			x.addAt(outside, address, r.Port, user)
		}
	}
	for _, d := range s.Profile.Devices {
		x.addAt(outside, d.Address.Addr(), d.Address.Port(), "the probes of the profile's device "+cmp.Or(d.Name, d.Address.String()))
	}
}

func (x *index) addConnections(h *services.Host) {
	for _, c := range h.Connections {
		switch owners := x.byAddress[c.Peer]; {
		case c.PeerUnit != "", c.Peer.IsLoopback():
		case !c.Inbound:
			x.addAt(h, c.Peer, c.Port, show.Join(" in ", show.ID(c.Unit), h.Who))
		case len(owners) > 0 && !slices.Contains(owners, h):
			x.add(h.Subject, c.Port, owners[0].Who)
		default:
			x.add(h.Subject, c.Port, "a client at "+c.Peer.String())
		}
	}
}

// addConfigured takes the machines whose DNS server, share or storage is behind a port.
func (x *index) addConfigured(graph deps.Graph, hosts []services.Host) {
	for _, h := range hosts {
		for _, d := range graph.NeededBy(h.Subject, "") {
			if d.Basis == deps.Resolver || d.Basis == deps.Mount {
				x.add(h.Subject, d.Port, d.Client.String())
			}
		}
	}
}

func (x *index) markChecked(hosts []services.Host) {
	for _, h := range hosts {
		for _, service := range h.Services {
			for _, p := range service.Ports {
				x.checked[endpoint{h.Subject, p.Number}] = true
			}
		}
	}
}

// userOf names one user of a port or range. Without one, isChecked says whether there was a search.
func (x *index) userOf(machine string, p model.ContainerPort) (user string, isChecked bool) {
	isChecked = x.checked[endpoint{machine, uint16(p.HostPort)}]
	for number := p.HostPort; number <= min(max(p.HostPort, p.HostPortEnd), 65535); number++ {
		if user := x.users[endpoint{machine, uint16(number)}]; user != "" {
			return user, true
		}
		isChecked = isChecked && !x.unplaced[uint16(number)]
	}
	return "", isChecked
}
