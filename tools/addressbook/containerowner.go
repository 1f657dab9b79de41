package addressbook

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/collect/guestaddresses"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A container with an address of its own is that address's one owner, whatever else names it.

const sourceContainer = "container"

// nameContainer asks the runtimes that may have an address which no running machine is known to have.
func (b *Book) nameContainer(v estate.AddressView) {
	isNamed := func(h estate.Holder) bool {
		return h.State == estate.Running && h.Source != sourceRemembered || h.Role == "gateway" || h.Source == "node"
	}
	if b.observed || slices.ContainsFunc(slices.Concat(b.holders[v.Address], b.recalled[v.Address]), isNamed) {
		return
	}
	places := b.mayHaveContainers(b.guestsOf(b.onSegment(v, b.dynamic)))
	for _, p := range b.s.AskDocker(onlyRoot(show.Only(places, func(p *ask.DockerPlace) bool { return b.mayHaveContainerAt(p, v) }))) {
		b.containersOf(p, nil)
	}
	if slices.ContainsFunc(b.holders[v.Address], isNamed) { // what is remembered of running guests is outdated
		b.recalled[v.Address] = show.Only(b.recalled[v.Address], func(h estate.Holder) bool { return h.State != estate.Running })
	}
}

// mayHaveContainerAt is true if an address has replied as a container would: with a generated MAC address on
// macvlan, or on ipvlan with that of a guest which has another address. Without any reply, it is true for an
// address that is only named, as a device or a DNS server is.
func (b *Book) mayHaveContainerAt(place *ask.DockerPlace, v estate.AddressView) bool {
	if place.Guest != nil && b.hadContainerAt(place.Guest, v.Address) {
		return true
	}
	replies := slices.Clone(v.Seen)
	for _, probe := range v.Probes {
		replies = append(replies, probe.After...)
	}
	if replies = show.Only(replies, func(n estate.NeighbourSeen) bool { return n.MAC != "" }); replies == nil {
		holders := b.holders[v.Address]
		return holders != nil && !slices.ContainsFunc(holders, func(h estate.Holder) bool { return h.Who != "" })
	}
	return slices.ContainsFunc(replies, func(n estate.NeighbourSeen) bool {
		if owner := b.Owners[n.MAC]; owner != "" {
			return place.Guest != nil && owner == place.Name() &&
				slices.ContainsFunc(b.directory.Listed(place.Guest).Addresses, func(a string) bool { return a != v.Address.String() })
		}
		return guestaddresses.IsGeneratedMAC(n.MAC)
	})
}

// hadContainerAt reports whether a container of a guest had an address when they were last listed.
func (b *Book) hadContainerAt(p *ask.Place, a netip.Addr) bool {
	return slices.ContainsFunc(b.directory.Of(p), func(seen guestaddresses.Sighting) bool {
		return seen.Source == guestaddresses.Containers && seen.Address == a && !seen.Former
	})
}

// containerAt returns the container that has an address, or had it when its guest was last read. It can be nil.
func (b *Book) containerAt(a netip.Addr) *estate.Holder {
	isContainer := func(h estate.Holder) bool { return h.Source == sourceContainer && h.Maybe == "" }
	return cmp.Or(estate.Find(b.holders[a], isContainer), b.recalledContainers[a])
}

// withContainerAsOwner leaves out what only repeats that a container has an address: its DNS records and
// leases. It also gives the container the neighbour entries that have another MAC although they are its own.
func withContainerAsOwner(v estate.AddressView, container estate.Holder) estate.AddressView {
	v.Holders = show.Only(v.Holders, func(h estate.Holder) bool {
		isRecord := h.Source == sourceDHCP || h.Source == sourceRemembered && h.Who == "" && h.Detail != container.Detail
		return !isRecord || h.MAC != "" && !strings.EqualFold(h.MAC, container.MAC)
	})
	v.Seen = slices.Clone(v.Seen)
	for i, n := range v.Seen {
		isOfItsGuest := container.MAC == "" && v.Owners[n.MAC] != "" // as on ipvlan
		isOfEarlierRun := n.Grade() == parse.GradeSeen && guestaddresses.IsGeneratedMAC(n.MAC)
		if isOfItsGuest || isOfEarlierRun {
			v.Seen[i].MAC = container.MAC
		}
	}
	return v
}
