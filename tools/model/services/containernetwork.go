package services

import (
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

// NetworkWith names the network on which a container has an address, or would have it if it ran.
func NetworkWith(c model.Container, address netip.Addr) string {
	for _, n := range c.Networks {
		if address.IsValid() && (n.IPv4.Addr() == address || n.IPv6.Addr() == address || slices.Contains(n.Fixed, address)) {
			return n.Name
		}
	}
	return ""
}

// bridgePools are where Docker and Podman take the networks of their bridges from by default.
var bridgePools = []netip.Prefix{netip.MustParsePrefix("172.16.0.0/12"), netip.MustParsePrefix("10.88.0.0/15")}

func isInBridgePool(a netip.Addr) bool {
	return slices.ContainsFunc(bridgePools, func(pool netip.Prefix) bool { return pool.Contains(a) })
}

// looksLikeBridge reports whether an address is one that a runtime would give to a bridge of its own.
func looksLikeBridge(a netip.Addr) bool { return isInBridgePool(a) && a.As4()[3] == 1 }

// MayHaveTunnel reports whether a machine has an address besides the given one, which can be that of a VPN.
func (h Host) MayHaveTunnel(besides netip.Addr) bool {
	return !h.Has(PortsPart) || slices.ContainsFunc(h.Addresses, func(a netip.Addr) bool {
		return a != besides && a.Is4() && !(isInBridgePool(a) && len(h.Runtimes) > 0)
	})
}

// OwnAddress returns the address at which other machines reach a container directly, as on a
// macvlan network. It is zero if there is none. Unlike [Service.LANAddress], it is a guess if the host's
// addresses were not read.
func (h Host) OwnAddress(s Service) netip.Addr {
	if s.Container == nil || len(h.Addresses) == 0 {
		return netip.Addr{}
	}
	for _, n := range s.Container.Networks {
		inPool := slices.ContainsFunc(bridgePools, n.IPv4.Overlaps)
		// In its routed modes, ipvlan has no gateway. Unlike a bridge or an overlay, it has no MAC either.
		isRouted := n.IPv4.IsValid() && n.MAC == "" && !slices.ContainsFunc(h.Addresses, n.IPv4.Contains)
		if !slices.Contains(h.Addresses, n.Gateway) && (n.IPv4.Contains(h.Addresses[0]) || (n.Gateway.IsValid() || isRouted) && !inPool) {
			return n.IPv4.Addr()
		}
	}
	return netip.Addr{}
}

// Holds reports whether an address is that of the host, or the own address of one of its containers.
func (h Host) Holds(address netip.Addr) bool {
	return slices.Contains(h.Addresses, address) || slices.ContainsFunc(h.Services, func(s Service) bool { return h.OwnAddress(s) == address })
}

// PublishedFrom returns where a runtime forwards a port of the host. The address is zero unless the
// container has exactly one.
func (h Host) PublishedFrom(p Port) (container netip.AddrPort, isPublished bool) {
	for _, s := range h.Services {
		i := slices.IndexFunc(s.Ports, func(own Port) bool { return own.Published && own.Number == p.Number && own.Protocol == p.Protocol })
		if i < 0 || s.Container == nil || s.User() != "" { // a user's port is an ordinary listener
			continue
		}
		var address netip.Addr
		if networks := s.Container.Networks; len(networks) == 1 {
			address = networks[0].IPv4.Addr()
		}
		return netip.AddrPortFrom(address, s.innerPort(s.Ports[i])), true
	}
	return container, false
}

// SharesNetwork reports whether a container uses the network of another, which may no longer exist.
func (s Service) SharesNetwork() bool {
	return s.Container != nil && strings.HasPrefix(s.Container.NetworkMode, "container:")
}

// UsesNetworkOf reports whether a container shares the network of another.
func (s Service) UsesNetworkOf(other Service) bool {
	if !s.SharesNetwork() || other.Container == nil {
		return false
	}
	owner, _ := s.Container.NetworkOwner([]model.Container{*other.Container})
	return owner != nil
}

// Behind returns the containers that may serve a port which the owner of their network publishes:
// those that listen on it, those that expose it, or else those that are meant to run and expose none of
// its other ports. There is none if only the owner listens.
func (h Host) Behind(owner Service, p Port) []Service {
	exposes := func(s Service, p Port) bool {
		inner := int(owner.innerPort(p))
		return slices.ContainsFunc(s.Container.Ports, func(e model.ContainerPort) bool {
			return !e.Published && e.Protocol == string(p.Protocol) && e.ContainerPort <= inner && inner <= max(e.ContainerPort, e.ContainerPortEnd)
		})
	}
	members := show.Only(h.Services, func(s Service) bool { return !s.Plumbing && s.UsesNetworkOf(owner) })
	listens := func(s Service) bool { return s.listensInside(p.Protocol, owner.innerPort(p)) }
	if listeners := show.Only(members, listens); len(listeners) > 0 || listens(owner) {
		members = listeners
		if len(members) == 1 && !listens(owner) {
			return members
		}
	}
	wanted := show.Only(members, func(s Service) bool { return s.State != Stopped })
	for _, candidates := range [][]Service{wanted, members} {
		if found := show.Only(candidates, func(s Service) bool { return exposes(s, p) }); len(found) > 0 {
			return found
		}
	}
	return show.Only(wanted, func(s Service) bool {
		return !slices.ContainsFunc(owner.Ports, func(other Port) bool { return exposes(s, other) })
	})
}

// PublishesUnlisted reports whether a container publishes a matching port that Ports omits, because
// its range is too large.
func (s Service) PublishesUnlisted(matches func(Port) bool) bool {
	return s.Container != nil && slices.ContainsFunc(s.Container.Ports, func(p model.ContainerPort) bool {
		for number := p.HostPort + LargestRange; p.Published && !p.Configured && number <= p.HostPortEnd; number++ {
			if matches(Port{Protocol: procfs.Protocol(p.Protocol), Number: uint16(number)}) {
				return true
			}
		}
		return false
	})
}
