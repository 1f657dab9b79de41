package addressbook

import (
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// The values of Holder.Source and NamedRange.Source that leave open who has an address now.
const (
	sourceRemembered = "remembered"
	sourceDHCP       = "dhcp"
	sourceDocker     = "docker"
	sourceProfile    = "profile"
)

// readFromNodes reads what needs no Perl, once.
func (b *Book) readFromNodes() {
	b.fromNodes.Do(func() {
		concurrent.Together(func() { b.directory.ReadFromNodes(b.places) }, func() { b.readDHCP(guestaddresses.RunningLXC(b.inv)) })
		b.recall()
	})
}

// recall saves what was read, and takes from the directory what the book has from no other source.
func (b *Book) recall() {
	b.directory.Save()
	b.recallUses()
	b.recalled, b.recalledContainers = map[netip.Addr][]model.Holder{}, map[netip.Addr]*model.Holder{}
	b.Ranges = show.Only(b.Ranges, func(r model.NamedRange) bool { return r.Source != sourceRemembered })
	for _, p := range b.places {
		for _, seen := range b.directory.Of(p) {
			h := holderOf(p, sourceRemembered, nicOf(p, seen))
			if h.Address = seen.Address; h.Segment.VLAN == 0 { // the guest may have VLANs of its own
				h.Segment = nil
			}
			switch {
			case seen.IsLive && seen.Source == guestaddresses.IPv4 && b.told[p.Config] == nil:
				h.Source = show.Either(p.Type == "qemu", "agent", "lxc")
			case seen.IsLive && (seen.Source != guestaddresses.Containers || b.observed):
				continue
			case seen.Last.IsValid():
				b.addRange(sourceRemembered, seen.Address, seen.Last, seen.Source == guestaddresses.DHCP, b.directory.Describe(p, seen))
				continue
			default:
				h.Detail = b.directory.Describe(p, seen)
			}
			if !seen.Source.IsOwn() {
				h.Who, h.MAC = "", seen.MAC
			}
			if seen.Source == guestaddresses.Containers && !seen.Former {
				b.recalledContainers[h.Address] = &h
			}
			b.recalled[h.Address] = append(b.recalled[h.Address], h)
		}
	}
}

// recallUses takes the latest use of each address, unless that was on another bridge than the selected one.
func (b *Book) recallUses() {
	b.lastUses = map[netip.Addr]guestaddresses.Use{}
	for _, use := range b.directory.EarlierUses() {
		isElsewhere := b.On != nil && slices.ContainsFunc(b.nodes, func(n *nodeNet) bool {
			u, isKnown := n.uplinks[use.Dev]
			return n.Node == use.Node && isKnown && model.Relate(*b.On, u.Cluster, u, b.Nodes) == model.Other
		})
		if !isElsewhere {
			b.lastUses[use.Address] = use
		}
	}
}

// withLastUse adds who last used an address to its holders, unless one of those accounts for it.
func (b *Book) withLastUse(v model.AddressView) []model.Holder {
	use, wasUsed := b.lastUses[v.Address]
	v.Ranges, v.Seen, v.Probes = nil, nil, nil
	if !wasUsed || judge.JudgeAddress(v).Settled {
		return v.Holders
	}
	return append(v.Holders, model.Holder{Source: sourceRemembered, Address: v.Address, MAC: use.MAC, Detail: use.String()})
}

// rememberInProcess keeps sightings in memory if the address directory is not saved to disk.
func (b *Book) rememberInProcess(holders []model.Holder) {
	if !b.directory.IsKept() {
		networks.SightingsOf(b.s.Fleet).Remember(b.s.Begun, holders)
	}
}

// nicOf returns the device that has an address, or an empty one.
func nicOf(p *inventory.Place, seen guestaddresses.Sighting) parse.GuestNIC {
	nics := p.Config.Current.AllNICs()
	for _, nic := range nics {
		if seen.Source.IsOwn() && (len(nics) == 1 || strings.EqualFold(nic.MAC, seen.MAC)) {
			return nic
		}
	}
	return parse.GuestNIC{}
}
