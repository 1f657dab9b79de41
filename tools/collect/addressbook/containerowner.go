package addressbook

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A container with an address of its own is that address's one owner, whatever else names it.

const sourceContainer = "container"

// nameContainer asks the runtimes that may have an address which no running machine is known to have.
func (b *Book) nameContainer(v model.AddressView) {
	isNamed := func(h model.Holder) bool {
		return h.State == model.Running && h.Source != sourceRemembered || h.Role == "gateway" || h.Source == "node"
	}
	if b.observed || slices.ContainsFunc(slices.Concat(b.holders[v.Address], b.recalled[v.Address]), isNamed) {
		return
	}
	places := b.mayHaveContainers(b.guestsOf(b.onSegment(v, b.dynamic)))
	for _, p := range docker.ReadContainers(b.s, onlyRoot(show.Only(places, func(p *docker.DockerPlace) bool { return b.mayHaveContainerAt(p, v) }))) {
		b.containersOf(p, nil)
	}
	if slices.ContainsFunc(b.holders[v.Address], isNamed) { // what is remembered of running guests is outdated
		b.recalled[v.Address] = show.Only(b.recalled[v.Address], func(h model.Holder) bool { return h.State != model.Running })
	}
}

// mayHaveContainerAt is true if an address has replied as a container would: with a generated MAC address on
// macvlan, or on ipvlan with that of a guest which has another address. Without any reply, it is true for an
// address that is only named, as a device or a DNS server is.
func (b *Book) mayHaveContainerAt(place *docker.DockerPlace, v model.AddressView) bool {
	if place.Guest != nil && b.hadContainerAt(place.Guest, v.Address) {
		return true
	}
	replies := slices.Clone(v.Seen)
	for _, probe := range v.Probes {
		replies = append(replies, probe.After...)
	}
	if replies = show.Only(replies, func(n model.NeighbourSeen) bool { return n.MAC != "" }); replies == nil {
		holders := b.holders[v.Address]
		return holders != nil && !slices.ContainsFunc(holders, func(h model.Holder) bool { return h.Who != "" })
	}
	return slices.ContainsFunc(replies, func(n model.NeighbourSeen) bool {
		if owner := b.Owners[n.MAC]; owner != "" {
			return place.Guest != nil && owner == place.Name() &&
				slices.ContainsFunc(b.directory.Listed(place.Guest).Addresses, func(a string) bool { return a != v.Address.String() })
		}
		return guestaddresses.IsGeneratedMAC(n.MAC)
	})
}

// hadContainerAt reports whether a container of a guest had an address when they were last listed.
func (b *Book) hadContainerAt(p *inventory.Place, a netip.Addr) bool {
	return slices.ContainsFunc(b.directory.Of(p), func(seen guestaddresses.Sighting) bool {
		return seen.Source == guestaddresses.Containers && seen.Address == a && !seen.Former
	})
}

// containerAt returns the container that has an address, or had it when its guest was last read. It can be nil.
func (b *Book) containerAt(a netip.Addr) *model.Holder {
	isContainer := func(h model.Holder) bool { return h.Source == sourceContainer && h.Maybe == "" }
	return cmp.Or(model.Find(b.holders[a], isContainer), b.recalledContainers[a])
}

// withContainerAsOwner leaves out what only repeats that a container has an address: its DNS records and
// leases. It also gives the container the neighbour entries that have another MAC although they are its own.
func withContainerAsOwner(v model.AddressView, container model.Holder) model.AddressView {
	v.Holders = show.Only(v.Holders, func(h model.Holder) bool {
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
