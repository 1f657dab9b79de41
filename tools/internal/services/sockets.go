package services

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"pvelens/tools/internal/procfs"
)

// The kernel's default ip_local_port_range.
const firstEphemeral, lastEphemeral = 32768, 60999

// systemPorts are those of SSH and the port mapper, which systemd often holds for its plumbing.
var systemPorts = []uint16{22, 111}

func (b *builder) addListeners() {
	for _, socket := range b.Network.Sockets {
		if !socket.Listens() || b.isPublished(socket) {
			continue
		}
		service, activated := b.holderOf(socket)
		port := Port{Protocol: socket.Protocol, Number: socket.Local.Port(), Addresses: []netip.Addr{socket.Local.Addr()}, Activated: activated}
		port.Ephemeral = firstEphemeral <= port.Number && port.Number <= lastEphemeral
		if service == nil {
			service = b.barePort(port)
		}
		service.listen(port)
	}
}

// holderOf returns the service that has a socket open, and whether systemd has it too.
func (b *builder) holderOf(socket procfs.Socket) (service *Service, bySystemd bool) {
	for _, pid := range slices.Sorted(slices.Values(b.Holders[socket.Inode])) {
		switch p, ours := b.Processes[pid]; {
		case !ours:
		case pid == b.init && p.Name == "systemd":
			bySystemd = true
		case service == nil:
			service = b.services[ownerOf(p)]
		}
	}
	return service, bySystemd
}

func (b *builder) barePort(port Port) *Service {
	o := owner{BarePort, fmt.Sprintf(":%d", port.Number)}
	if b.services[o] == nil {
		b.services[o] = &Service{
			Name: fmt.Sprintf("port %d", port.Number), Kind: BarePort, Unit: o.unit, State: Running,
			Plumbing: port.Ephemeral || port.OnlyLoopback() || slices.Contains(systemPorts, port.Number),
		}
	}
	return b.services[o]
}

// listen adds a port, or further addresses to a port that the service already has.
func (s *Service) listen(port Port) {
	i := slices.IndexFunc(s.Ports, func(p Port) bool { return p.Protocol == port.Protocol && p.Number == port.Number })
	if i < 0 {
		s.Ports = append(s.Ports, port)
		return
	}
	addresses := slices.Concat(s.Ports[i].Addresses, port.Addresses)
	slices.SortFunc(addresses, netip.Addr.Compare)
	s.Ports[i].Addresses = slices.Compact(addresses)
}

// connections merges the sockets that differ only in the client's port.
func (b *builder) connections() []Connection {
	listeners := map[uint16]string{} // to their units
	for _, service := range b.sorted() {
		for _, port := range service.Ports {
			if port.Protocol == procfs.TCP {
				listeners[port.Number] = service.Unit
			}
		}
	}
	seen := map[Connection]bool{}
	for _, socket := range b.Network.Sockets {
		if socket.Protocol != procfs.TCP || socket.Remote.Port() == 0 {
			continue
		}
		c := Connection{Peer: socket.Remote.Addr(), Port: socket.Remote.Port(), Unanswered: socket.State == procfs.Connecting}
		if unit, inbound := listeners[socket.Local.Port()]; inbound {
			c.Inbound, c.Port, c.Unit = true, socket.Local.Port(), unit
		} else if holder, _ := b.holderOf(socket); holder != nil {
			c.Unit = holder.Unit
		}
		seen[c] = true
	}
	return slices.SortedFunc(maps.Keys(seen), func(a, b Connection) int {
		return cmp.Or(a.Peer.Compare(b.Peer), cmp.Compare(a.Port, b.Port), cmp.Compare(a.Unit, b.Unit),
			compareBools(a.Inbound, b.Inbound), compareBools(a.Unanswered, b.Unanswered))
	})
}

func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}
