package services

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

// This file is about containers that have an address of their own on the LAN, through macvlan or ipvlan.

// findLANAddresses needs the addresses that were read inside the host. Without them, a bridge looks like a LAN.
func (h *Host) findLANAddresses() {
	for i := range h.Services {
		s := &h.Services[i]
		if s.Container == nil || s.User() != "" || len(h.Addresses) == 0 { // a user's networks end inside the host
			continue
		}
		owner := *s
		if s.SharesNetwork() {
			owner = h.NetworkOwner(*s)
		}
		if s.LANAddress = h.lanAddressOf(owner); s.LANAddress.IsValid() {
			s.Container = new(*s.Container) // others share the runtime's answer
			s.Container.LAN = &model.ContainerLAN{Address: s.LANAddress, Ports: show.Each(s.LANPorts(), portText)}
		}
	}
}

// lanAddressOf includes the fixed address of a container that does not run. Its network then has no gateway or
// prefix, but a bridge would still have an address in the host.
func (h Host) lanAddressOf(s Service) netip.Addr {
	if address := h.OwnAddress(s); address.IsValid() {
		return address
	}
	for _, n := range s.Container.Networks {
		for _, address := range show.Only(n.Fixed, netip.Addr.Is4) {
			isNear := netip.PrefixFrom(address, 24).Contains
			if !n.IPv4.IsValid() && !slices.ContainsFunc(h.Addresses[1:], isNear) && (isNear(h.Addresses[0]) || !isInBridgePool(address)) {
				return address
			}
		}
	}
	return netip.Addr{}
}

// MayBeOnLAN reports whether it takes the addresses of a container's host to tell. lans are the owner's networks.
func MayBeOnLAN(c model.Container, lans []netip.Prefix) bool {
	mayBe := func(a netip.Addr) bool {
		return a.Is4() && (!isInBridgePool(a) || slices.ContainsFunc(lans, func(lan netip.Prefix) bool { return lan.Contains(a) }))
	}
	return c.UID == "" && slices.ContainsFunc(c.Networks, func(n parse.ContainerNetwork) bool {
		return mayBe(n.IPv4.Addr()) || slices.ContainsFunc(n.Fixed, mayBe)
	})
}

// LANPorts returns the ports that a container listens on at its LANAddress, or if its sockets were not read,
// those that it exposes.
func (s Service) LANPorts() []Port {
	if !s.LANAddress.IsValid() || s.Container == nil {
		return nil
	}
	if s.EvaluatedLANPorts != nil {
		return s.EvaluatedLANPorts
	}
	var ports []Port
	if s.Sockets != nil {
		ports = show.Only(s.Sockets.Listening, func(p Port) bool {
			isOpen := slices.ContainsFunc(p.Addresses, func(a netip.Addr) bool { return a.IsUnspecified() || a == s.LANAddress })
			return isOpen && (!p.Ephemeral || p.Protocol == procfs.TCP)
		})
	} else {
		var exposed Service
		for _, p := range s.Container.Ports {
			exposed.listen(Port{Protocol: procfs.Protocol(p.Protocol), Number: uint16(p.ContainerPort)})
		}
		ports = exposed.Ports
	}
	show.Sort(ports, func(a, b Port) int {
		return cmp.Or(cmp.Compare(a.Protocol, b.Protocol), cmp.Compare(a.Number, b.Number))
	})
	return show.Each(ports, func(p Port) Port {
		return Port{Protocol: p.Protocol, Number: p.Number, Addresses: []netip.Addr{s.LANAddress}, Ephemeral: p.Ephemeral}
	})
}

func portText(p Port) string {
	return fmt.Sprint(p.Number) + show.If(p.Protocol != procfs.TCP, "/"+string(p.Protocol))
}

// A LANContainer is a container with a LANAddress, and its host.
type LANContainer struct {
	Host *Host
	Service
}

// LANContainers finds containers by their addresses.
type LANContainers map[netip.Addr][]LANContainer

// FindLANContainers includes those that only the baseline knows to have an address, because they or their host
// are down. It leaves out an address that a machine has itself.
func FindLANContainers(hosts, remembered []Host) LANContainers {
	all := LANContainers{}
	earlier := model.Index(remembered, func(h *Host) string { return h.Subject })
	for i := range hosts {
		h := &hosts[i]
		for _, s := range show.Only(h.Services, func(s Service) bool { return s.LANAddress.IsValid() }) {
			all[s.LANAddress] = append(all[s.LANAddress], LANContainer{h, s})
		}
		if before := earlier[h.Subject]; before != nil {
			for _, s := range before.FormerlyOnLAN {
				now := model.ValueOr(model.Find(h.Services, func(other Service) bool { return other.Unit == s.Unit }), s)
				if isCurrent := now.Container != nil && (now.LANAddress.IsValid() || now.HasOwnNetwork() && h.Has(PortsPart)); !isCurrent {
					all[s.LANAddress] = append(all[s.LANAddress], LANContainer{h, now})
				}
			}
		}
	}
	for _, h := range hosts {
		for _, address := range h.Addresses {
			if h.State != Stopped {
				delete(all, address)
			}
		}
	}
	return all
}

// At returns the container that a client reaches at an address and port, or nil if that is not certain. Several
// containers can share a network, and a stopped one can have the address of its successor.
func (all LANContainers) At(address netip.Addr, port uint16) *LANContainer {
	found := all[address]
	for _, isLikelier := range []func(LANContainer) bool{
		func(c LANContainer) bool { return c.Host.State != Stopped },
		func(c LANContainer) bool {
			return slices.ContainsFunc(c.LANPorts(), func(p Port) bool { return p.Number == port })
		},
		func(c LANContainer) bool { return c.State == Running },
		func(c LANContainer) bool { return !c.SharesNetwork() },
	} {
		if likelier := show.Only(found, isLikelier); likelier != nil {
			found = likelier
		}
	}
	if len(found) != 1 {
		return nil
	}
	return &found[0]
}

// Has reports whether a container of a host has an address on the LAN, or had one when it last worked.
func (all LANContainers) Has(subject, unit string) bool {
	for _, containers := range all {
		if slices.ContainsFunc(containers, func(c LANContainer) bool { return c.Host.Subject == subject && c.Unit == unit }) {
			return true
		}
	}
	return false
}

// IsContainerGateway reports whether an address of the host is that of one of its container networks.
func (h Host) IsContainerGateway(address netip.Addr) bool {
	return slices.ContainsFunc(h.Services, func(s Service) bool {
		return s.Container != nil && slices.ContainsFunc(s.Container.Networks, func(n parse.ContainerNetwork) bool { return n.Gateway == address })
	})
}

// OuterAddresses returns the host's addresses without those of the bridges that its containers use.
func (h Host) OuterAddresses() (outer []netip.Addr) {
	for i, address := range h.Addresses {
		isUnusedBridge := i > 0 && looksLikeBridge(address) && len(h.Runtimes) > 0
		if !isUnusedBridge && !h.IsContainerGateway(address) {
			outer = append(outer, address)
		}
	}
	return outer
}
