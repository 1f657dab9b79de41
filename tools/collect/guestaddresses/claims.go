package guestaddresses

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// This file decides who holds an address that several machines have, or have had.

// A standing says how well a claim is supported.
type standing int

const (
	// past is that of a stopped guest, and of a sighting by an earlier call.
	past standing = iota
	// onInterface is that of an address inside a running guest, where it may be on lo.
	onInterface
	// holding is that of a node, of a reply, and of a running guest that is configured or seen to have it.
	holding
)

// A claim is a reason to think that an address leads to a machine.
type claim struct {
	address netip.Addr
	who     string
	// guest is nil for a node, a container and a device.
	guest    *inventory.Place
	standing standing
	// seenAt is zero for a configured address.
	seenAt time.Time
	// deviceMAC is set if nothing else is known of the machine.
	deviceMAC string
	// isLive is set if this call has read it.
	isLive bool

	// The remaining fields describe the claim of a guest. isUnapplied is set if it runs, and its interfaces lack
	// an address that is configured.
	isConfigured, isUnapplied, hasMAC, isTiedToMAC bool
	// isOnUplink is set if this call saw it on one of the guest's network devices, or beside its default gateway.
	isOnUplink, isFloating, isDisconnected, mayBeOutdated bool
}

// sightings are what this call has read beyond the records.
type sightings struct {
	// tiedToMAC holds the neighbour entries and leases of each guest.
	tiedToMAC map[string][]Entry
	// ofOthers holds the claims of nodes, and those that follow from their neighbour tables.
	ofOthers map[claim]bool
	// claims is derived from all that is known, and is nil after any of the changes.
	claims  map[netip.Addr][]claim
	changes int
}

func newSightings() sightings {
	return sightings{tiedToMAC: map[string][]Entry{}, ofOthers: map[claim]bool{}}
}

// change alters the memory under its lock.
func (d Directory) change(alter func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	alter()
	d.claims = nil
	d.changes++
}

func (d Directory) noteNode(node string, addresses []netip.Addr) {
	d.change(func() {
		for _, a := range addresses {
			d.ofOthers[claimOfNode(node, a)] = true
		}
	})
}

func claimOfNode(node string, a netip.Addr) claim {
	return claim{address: a, who: "node " + node, standing: holding}
}

// noteNeighbours counts a device's stale entry as its latest sighting, since a later holder would have replaced it.
func (d Directory) noteNeighbours(replies []model.NeighbourSeen) {
	guests := d.guestsByMAC()
	d.change(func() {
		for _, n := range replies {
			switch p := guests[n.MAC]; {
			case p == nil && !n.MayBeProxy(""):
				c := claimOfDevice(n.MAC, n.Addr, d.s.Begun)
				c.isLive = true
				d.ofOthers[c] = true
			case p != nil && p.Status == model.Running && n.Grade() == parse.GradeAnswered:
				d.ofOthers[claim{address: n.Addr, who: p.Who(), guest: p, standing: holding}] = true
			}
		}
	})
}

func claimOfDevice(mac string, a netip.Addr, seenAt time.Time) claim {
	return claim{address: a, who: "a device with MAC " + mac, deviceMAC: mac, seenAt: seenAt}
}

// claimsOf returns the addresses that a guest may be reached at, without regard to other machines.
func (d Directory) claimsOf(p *inventory.Place) (claims []claim) {
	isRunning := p.Status == model.Running
	for _, nic := range nicsOf(p) {
		for _, prefix := range nic.Prefixes() {
			c := claim{address: prefix.Addr(), who: p.Who(), guest: p, isConfigured: true}
			c.isUnapplied = isRunning && d.isUnapplied(p, c.address)
			c.isDisconnected = nic.LinkDown || p.Type == "qemu" && parse.Numbered(p.Config.Current.NICs, nic).LinkDown
			if isRunning && !c.isUnapplied {
				c.standing = holding
			}
			claims = append(claims, c)
		}
	}
	d.mu.Lock()
	tied := d.tiedToMAC[keyOf(p)]
	d.mu.Unlock()
	inside := d.recordOf(p)[IPv4]
	// A reply from one address, such as a secondary one, vouches for the others that were read with it.
	isVouchedFor := slices.ContainsFunc(tied, func(e Entry) bool { return inside.has(e.Address) })
	for _, s := range d.ownSightings(p) {
		c := claim{address: s.Address, who: p.Who(), guest: p, seenAt: s.SeenAt, isLive: s.IsLive}
		c.isTiedToMAC = isRunning && slices.ContainsFunc(tied, s.sameAddress)
		c.hasMAC = s.MAC != "" || c.isTiedToMAC
		// A neighbour entry or a lease can outlast the address, and so does not raise the standing by itself.
		if s.IsLive && !s.Source.IsIndirect() {
			c.standing = show.Either(c.isTiedToMAC || hasMAC(p, s.MAC), holding, onInterface)
			c.isOnUplink = hasMAC(p, s.MAC) || s.NearGateway
		}
		c.isFloating = s.Floating
		c.mayBeOutdated = !s.IsLive && !c.isTiedToMAC && !(isVouchedFor && inside.has(s.Address))
		c.isDisconnected = slices.ContainsFunc(nicsOf(p), func(n parse.GuestNIC) bool { return n.LinkDown && s.MAC != "" && strings.EqualFold(n.MAC, s.MAC) })
		if c.isTiedToMAC || !isOfBridge(p, s.Entry) {
			claims = append(claims, c)
		}
	}
	return claims
}

// isUnapplied reports whether a running guest was seen without a configured address, and has not answered for it since.
func (d Directory) isUnapplied(p *inventory.Place, a netip.Addr) bool {
	inside := d.recordOf(p)[FamilyOf(a)]
	if isUnapplied := slices.Contains(inside.Unapplied, a); !isUnapplied || inside.isLive {
		return isUnapplied
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for other := range d.ofOthers {
		if other.address == a && other.guest != nil && keyOf(other.guest) == keyOf(p) {
			return false
		}
	}
	return d.isOfThisRun(p, inside.At)
}

// allClaims returns those of guests, their containers, nodes and other devices.
func (d Directory) allClaims() map[netip.Addr][]claim {
	d.mu.Lock()
	if d.claims != nil {
		defer d.mu.Unlock()
		return d.claims
	}
	ofOthers, changes := slices.Collect(maps.Keys(d.ofOthers)), d.changes
	d.mu.Unlock()
	show.Sort(ofOthers, func(a, b claim) int { return cmp.Compare(a.who, b.who) })
	all := map[netip.Addr][]claim{}
	for _, c := range slices.Concat(d.claimsOfGuests(), d.claimsOfMembers(), ofOthers, d.claimsOfEarlierUses()) {
		all[c.address] = append(all[c.address], c)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.changes == changes {
		d.claims = all
	}
	return all
}

func (d Directory) claimsOfGuests() (claims []claim) {
	for _, p := range Guests(d.inv) {
		claims = append(claims, d.claimsOf(p)...)
		for _, e := range d.recordOf(p)[Containers].Entries {
			if !e.Former && p.Status == model.Running {
				claims = append(claims, claim{address: e.Address, who: e.What + " in " + p.Who(), seenAt: e.SeenAt})
			}
		}
	}
	return claims
}

func (d Directory) claimsOfMembers() (claims []claim) {
	for _, c := range d.inv.Clusters {
		for _, node := range c.Nodes() {
			if member := c.State.Members.Find(node); member != nil {
				a, _ := netip.ParseAddr(member.IP) // an invalid one matches nothing
				claims = append(claims, claimOfNode(node, a))
			}
		}
	}
	return claims
}

func (d Directory) claimsOfEarlierUses() (claims []claim) {
	for _, u := range d.EarlierUses() {
		if u.MAC != "" && u.Who == "" {
			claims = append(claims, claimOfDevice(u.MAC, u.Address, u.SeenAt))
		}
	}
	return claims
}

// HolderOf names the node or running guest that is known to have an address, or returns "".
func (d Directory) HolderOf(a netip.Addr) string {
	return model.ValueOr(model.Find(d.allClaims()[a], func(c claim) bool { return c.standing > past }), claim{}).who
}

// OtherClaimant names a machine besides a guest that has an address or is configured to have it, or returns "".
// Unlike [Directory.Listed], it does not weigh the claims, since a guest can make its own as strong as it likes.
func (d Directory) OtherClaimant(p *inventory.Place, a netip.Addr) string {
	return model.ValueOr(model.Find(d.allClaims()[a], func(c claim) bool {
		if c.guest == nil {
			return c.deviceMAC == "" || c.isLive
		}
		return keyOf(c.guest) != keyOf(p) && (c.isConfigured || c.guest.Status == model.Running)
	}), claim{}).who
}

// rivalOf returns the best claim of another machine that outweighs a guest's, or nil.
func (d Directory) rivalOf(own claim) *claim {
	if own.standing == holding {
		return nil
	}
	// A bridge or a bond inside a guest has a MAC of its own.
	isOwnMAC := func(mac string) bool {
		return mac != "" && slices.ContainsFunc(d.recordOf(own.guest)[IPv4].Entries, func(e Entry) bool { return e.MAC == mac })
	}
	rivals := show.Only(d.allClaims()[own.address], func(other claim) bool {
		isOwn := other.guest != nil && keyOf(other.guest) == keyOf(own.guest) || isOwnMAC(other.deviceMAC)
		return !isOwn && other.outweighs(own)
	})
	if rivals == nil {
		return nil
	}
	isNamed := func(c claim) int { return model.BoolInt(c.deviceMAC == "") }
	return new(slices.MaxFunc(rivals, func(a, b claim) int { return cmp.Or(cmp.Compare(a.standing, b.standing), isNamed(a)-isNamed(b)) }))
}

func (c claim) outweighs(own claim) bool {
	switch {
	case own.standing == onInterface: // separate networks can have the same addresses
		return c.standing == holding && (c.guest == nil || sharesNetwork(c.guest, own.guest))
	case c.standing > past:
		return true
	case c.guest != nil && c.guest.Status != model.Running && (own.isConfigured || own.guest.Status == model.Running):
		return false
	case own.isConfigured && c.deviceMAC != "": // the guest may have had it since an earlier call saw the device
		return c.isLive
	}
	return c.seenAt.After(own.seenAt) || c.isLive && c.deviceMAC != ""
}

func sharesNetwork(p, other *inventory.Place) bool {
	return slices.ContainsFunc(nicsOf(p), func(nic parse.GuestNIC) bool {
		return nic.Bridge != "" && slices.ContainsFunc(nicsOf(other), func(n parse.GuestNIC) bool { return model.SegmentOf(n) == model.SegmentOf(nic) })
	})
}
