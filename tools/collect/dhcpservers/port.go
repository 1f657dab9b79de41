package dhcpservers

import (
	"net/netip"
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/model"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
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
func (p Port) IsClosedIn(s *session.Session, guest *inventory.Place) bool {
	m := machine{s: s.ForCheck().Isolated(), place: docker.NewDockerPlace(guest)}
	return guest.Status == model.Running && m.search() == nil && !slices.ContainsFunc(m.sockets, p.isOpen)
}

// IsClosedOnNode is IsClosedIn for a node's own network namespace.
func (p Port) IsClosedOnNode(s *session.Session, node *session.Entry) bool {
	networks, _ := lxc.ReadSockets(s.Isolated(), node) // an error may concern only a guest
	var m machine
	return m.useOwnNetwork(networks[session.NodeNamespace]) == nil && !slices.ContainsFunc(m.sockets, p.isOpen)
}
