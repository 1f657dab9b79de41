package dhcpservers

import (
	"net/netip"
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/model"
	"pvelens/tools/parse/procfs"
)

// A Port is the UDP port on which DHCP servers and relays listen.
type Port uint16

const (
	portOfIPv4 Port = 67
	portOfIPv6 Port = 547
)

// PortFor returns the port of a server that could assign an address.
func PortFor(a netip.Addr) Port {
	if a.Is6() {
		return portOfIPv6
	}
	return portOfIPv4
}

func (p Port) isOpen(s procfs.Socket) bool {
	return s.Protocol == procfs.UDP && s.Listens() && s.Local.Port() == uint16(p)
}

// IsClosedIn reports whether a guest runs, was searched completely with its containers, and has no such socket.
func (p Port) IsClosedIn(s *collect.Session, guest *collect.Place) bool {
	m := machine{s: s.ForCheck().Isolated(), place: collect.NewDockerPlace(guest)}
	return guest.Status == model.Running && m.search() == nil && !slices.ContainsFunc(m.sockets, p.isOpen)
}

// IsClosedOnNode is IsClosedIn for a node's own network namespace.
func (p Port) IsClosedOnNode(s *collect.Session, node *collect.Entry) bool {
	networks, _ := collect.ReadSockets(s.Isolated(), node) // an error may concern only a guest
	var m machine
	return m.useOwnNetwork(networks[collect.NodeNamespace]) == nil && !slices.ContainsFunc(m.sockets, p.isOpen)
}
