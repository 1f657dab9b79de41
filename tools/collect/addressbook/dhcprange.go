package addressbook

import (
	"fmt"
	"net/netip"
	"slices"

	"pvelens/profiles"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A RangeDoubt says why DHCP may assign an address that is in no known range.
type RangeDoubt struct {
	Subnet netip.Prefix
	// Sentence gives the reason, and Missing is its entry in the list of what was not checked.
	Sentence, Missing string
	// Leases contradict the known range, or the declaration that there is none.
	Leases []netip.Addr
}

// RangeDoubt returns nil if DHCP is known not to assign an address, as far as ranges tell.
func (b *Book) RangeDoubt(a netip.Addr) *RangeDoubt {
	subnet := b.subnetOf(a)
	doubt := &RangeDoubt{Subnet: subnet, Missing: "the DHCP range of " + subnet.String()}
	switch {
	case len(b.pools(subnet)) > 0:
		gap := model.Find(b.leasedGaps(subnet), func(g leasedGap) bool { return g.Contains(a) })
		if gap == nil {
			return nil
		}
		doubt.Leases = gap.leases
		doubt.Sentence = "The DHCP range may include it, because guests have leases outside the known one: " + show.Few(show.Texts(gap.leases)) + "."
	case b.isDeclaredWithoutRange(a):
		if doubt.Leases = b.strayLeases(subnet); len(doubt.Leases) == 0 {
			return nil
		}
		doubt.Sentence = fmt.Sprintf("The profile says that %s has no DHCP range, but guests have leases: %s.", subnet, show.Few(show.Texts(doubt.Leases)))
	case b.hasNoDHCPServer(a):
		return nil
	default:
		doubt.Sentence = fmt.Sprintf("No DHCP range is known in %s.", subnet)
	}
	return doubt
}

// NeedsRange reports whether a declaration of the DHCP range is among what an address lacks to be free.
func (b *Book) NeedsRange(a netip.Addr) bool {
	servers, isExcused := b.unreadServers(a)
	return b.RangeDoubt(a) != nil || len(servers) > 0 && !isExcused
}

// pools returns the DHCP ranges in a network that were read or declared.
func (b *Book) pools(network netip.Prefix) []model.NamedRange {
	return show.Only(b.rangesIn(network), func(r model.NamedRange) bool { return r.Leased })
}

func isDeclared(r model.NamedRange) bool { return r.Source == sourceProfile }

func (b *Book) isDeclaredWithoutRange(a netip.Addr) bool {
	return slices.ContainsFunc(b.Declared.DHCPRanges, func(r profiles.DHCPRange) bool { return r.NoneIn.Contains(a) })
}

// lacksRange reports whether neither a server nor the profile says what DHCP assigns in the subnet of an address.
func (b *Book) lacksRange(a netip.Addr) bool {
	return len(b.pools(b.subnetOf(a))) == 0 && !b.isDeclaredWithoutRange(a)
}

// evidenceOfNoRange says why an address needs no DHCP range to be free.
func (b *Book) evidenceOfNoRange(a netip.Addr) model.AddressEvidence {
	if b.isDeclaredWithoutRange(a) {
		return model.AddressEvidence{Source: sourceProfile, Strength: model.Weak, Detail: "the profile says that its network has no DHCP range"}
	}
	return model.AddressEvidence{Source: sourceDHCP, Strength: model.Strong, Detail: "its bridge has no uplink, and no machine on it serves DHCP"}
}

// strayLeases returns the leases of running guests that no range, reservation or entry of the profile
// accounts for, in order. Of a guest with several addresses in a subnet, it is not known which is the lease.
func (b *Book) strayLeases(subnet netip.Prefix) (stray []netip.Addr) {
	for _, p := range b.places {
		if p.Status != model.Running || !guestaddresses.UsesDHCP(p) {
			continue
		}
		if own := b.leasesOf(p, subnet); len(own) == 1 && !b.isSetAside(own[0]) {
			stray = append(stray, own[0])
		}
	}
	show.Sort(stray, netip.Addr.Compare)
	return slices.Compact(stray)
}

func (b *Book) leasesOf(p *inventory.Place, subnet netip.Prefix) (leases []netip.Addr) {
	for _, seen := range b.directory.Of(p) {
		if seen.Source.IsOwn() && !seen.Former && seen.Address.Is4() && subnet.Contains(seen.Address) {
			leases = append(leases, seen.Address)
		}
	}
	return leases
}

func (b *Book) isSetAside(a netip.Addr) bool {
	isInRange := slices.ContainsFunc(b.rangesIn(netip.PrefixFrom(a, a.BitLen())), isSetAside)
	isListed := slices.ContainsFunc(b.Declared.ReservedAddresses, func(r profiles.AddressRange) bool { return r.Contains(a) })
	return isInRange || isListed || b.reserved(sourceDHCP, a) || b.reserved("sdn", a)
}

// A leasedGap is a stretch of addresses that DHCP seems to assign, although it is in no known range.
type leasedGap struct {
	profiles.AddressRange
	leases []netip.Addr
}

// leasedGaps returns the stretches into which stray leases extend the known ranges. A single lease that is far
// from them says nothing about other addresses, because routers keep fixed leases outside their range.
func (b *Book) leasedGaps(subnet netip.Prefix) (gaps []leasedGap) {
	leases := b.strayLeases(subnet)
	bounds := show.Each(leases, func(a netip.Addr) parse.AddressRange { return parse.AddressRange{First: a, Last: a} })
	for _, pool := range b.pools(subnet) {
		bounds = append(bounds, pool.AddressRange)
	}
	show.Sort(bounds, func(x, y parse.AddressRange) int { return x.First.Compare(y.First) })
	isLease := func(i int) bool { return i >= 0 && i < len(bounds) && slices.Contains(leases, bounds[i].First) }
	for i, bound := range bounds {
		before, after := beside(bound.First, netip.Addr.Prev), beside(bound.Last, netip.Addr.Next)
		isNearRange := i > 0 && before.Less(bounds[i-1].Last) || i+1 < len(bounds) && bounds[i+1].First.Less(after)
		if !isLease(i) || !isNearRange && !isLease(i-1) && !isLease(i+1) {
			continue
		}
		if i > 0 {
			before = bounds[i-1].Last
		}
		if i+1 < len(bounds) {
			after = bounds[i+1].First
		}
		gaps = append(gaps, leasedGap{profiles.AddressRange{First: before, Last: after}, leases})
	}
	return gaps
}

// beside returns the last address in one direction that is still nearby.
func beside(a netip.Addr, step func(netip.Addr) netip.Addr) netip.Addr {
	for range nearby {
		a = step(a)
	}
	return a
}

// withoutLeasedGaps drops the addresses that cannot be proven free for that reason, unless no candidate would remain.
func (b *Book) withoutLeasedGaps(queue []netip.Addr, network netip.Prefix) []netip.Addr {
	var gaps []leasedGap
	for _, subnet := range slices.Compact(show.Each(b.Leases(network), b.subnetOf)) {
		if len(b.pools(subnet)) > 0 {
			gaps = append(gaps, b.leasedGaps(subnet)...)
		}
	}
	if gaps == nil {
		return queue
	}
	rest := show.Only(queue, func(a netip.Addr) bool {
		return !slices.ContainsFunc(gaps, func(g leasedGap) bool { return g.Contains(a) })
	})
	if slices.ContainsFunc(rest, func(a netip.Addr) bool { return b.isCandidate(a, network) }) {
		return rest
	}
	return queue
}

// ExampleRange shows how a DHCP range around an address is written.
func (b *Book) ExampleRange(a netip.Addr) string {
	subnet := b.subnetOf(a)
	if a.Is6() {
		first, last := subnet.Addr().As16(), subnet.Addr().As16()
		first[14], last[14], last[15] = 0x10, 0x1f, 0xff
		return fmt.Sprint(netip.AddrFrom16(first), "-", netip.AddrFrom16(last))
	}
	example := a.As4()
	first, last := 100, 199
	if size := 1 << (32 - subnet.Bits()); size < 256 {
		start := int(subnet.Addr().As4()[3])
		first, last = start+size/2, start+size-1
	}
	example[3] = byte(first)
	return fmt.Sprint(netip.AddrFrom4(example), "-", last)
}
