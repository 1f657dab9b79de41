package addressbook

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/dhcp"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// An unreadServer is a DHCP server that runs, or a machine that could not be searched for one.
type unreadServer struct {
	reason    string
	addresses []netip.Addr
}

// declared takes the profile's dhcp_ranges and reserved_addresses.
func (b *Book) declared() {
	for _, r := range b.Declared.DHCPRanges {
		if !r.IsNone() {
			b.addRange(sourceProfile, r.Pool.First, r.Pool.Last, true, "the profile")
		}
	}
	const key = "the profile's reserved_addresses"
	for _, r := range b.Declared.ReservedAddresses {
		if r.First == r.Last {
			b.reserve(sourceProfile, r.First, "listed in "+key)
		} else {
			b.addRange(sourceProfile, r.First, r.Last, false, key)
		}
	}
}

func (b *Book) addRange(source string, first, last netip.Addr, isLeased bool, of string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	r := model.NamedRange{AddressRange: parse.AddressRange{First: first, Last: last}, Leased: isLeased, Source: source, Of: of}
	b.Ranges = append(slices.Clip(b.Ranges), r)
}

// readDHCP reserves the ranges, reservations and leases of the servers in some places.
func (b *Book) readDHCP(places []*docker.DockerPlace) {
	servers, unsearched := b.directory.ReadDHCP(places)
	for _, server := range servers {
		for _, r := range server.Ranges {
			b.addRange(sourceDHCP, r.First, r.Last, true, server.Who)
		}
		for _, reservation := range server.Reservations {
			if reservation.MAC == "" && reservation.Name == "" && !reservation.IsDNSRecord {
				b.reserve(sourceDHCP, reservation.Address, "listed in the settings of %s", server.Who)
			} else {
				b.bind(reservation, reservation.ReservationKind(), server.Who)
			}
		}
		for _, lease := range server.Leases {
			b.bind(lease, "DHCP lease", server.Who)
			b.leased = append(b.leased, lease.Address)
		}
		if server.RecordsFailed {
			b.missRead("the DNS records of %s: %s", server.Who, server.UnreadRecords)
		} else if server.UnreadRecords != "" {
			b.note(&b.unreadRecords, "%s may have more DNS records: %s", server.Who, server.UnreadRecords)
		}
		if server.Unread != "" {
			b.unread = append(b.unread, unreadServer{server.Who + " serves DHCP, but " + server.Unread, server.Addresses})
		}
	}
	for _, u := range unsearched {
		// Like one without an agent, a VM whose agent is silent is as unknown as the router.
		if u.Failed && u.Place.Place.Type != "qemu" {
			b.s.Miss(u.Place.ProblemNode(), session.Errorf(show.Unsupported, "could not look for DHCP servers: %s", u.Reason))
			b.unread = append(b.unread, unreadServer{reason: "DHCP servers in " + u.Place.Name() + ": " + u.Reason})
		}
	}
}

func (b *Book) bind(binding dhcp.Binding, kind, server string) {
	if b.reserved(sourceDHCP, binding.Address) {
		return // a reservation says more than its lease
	}
	owner := b.Owners[binding.MAC]
	detail := show.Join(" for ", kind, cmp.Or(owner, show.ID(binding.Name), binding.MAC))
	if !binding.Expires.IsZero() {
		detail += " until " + show.At(binding.Expires.Unix())
	}
	b.hold(model.Holder{Source: sourceDHCP, Address: binding.Address, MAC: binding.MAC, Who: owner, Detail: detail + ", from " + server})
}

func (b *Book) rangesIn(network netip.Prefix) []model.NamedRange {
	return show.Only(b.Ranges, func(r model.NamedRange) bool {
		return network.Contains(r.First) || r.First.Less(network.Addr()) && !r.Last.Less(network.Addr())
	})
}

// unreadServers returns those that may assign an address. One on another network can do so through a
// relay, unless this one has a known range. isExcused is set if the owner has declared that.
func (b *Book) unreadServers(a netip.Addr) (reasons []string, isExcused bool) {
	subnet := b.subnetOf(a)
	for _, server := range b.unread {
		if a.Is4() && (server.addresses == nil || slices.ContainsFunc(server.addresses, subnet.Contains) || b.lacksRange(a)) {
			reasons = append(reasons, server.reason)
		}
	}
	return reasons, slices.ContainsFunc(b.pools(subnet), isDeclared)
}

// ProfilePlace says where a line of the profile belongs, as in "below [profiles.home] in FILE".
func (b *Book) ProfilePlace() string {
	file := "profiles.toml"
	if b.s.Env.ProfilesFile != nil && b.s.Source == "" { // the demo and recordings are in no file
		file = b.s.Env.ProfilesFile()
	}
	return fmt.Sprintf("below [profiles.%s] in %s", b.s.Profile.Name, file)
}

// Leases returns the addresses in a network that are known to come from DHCP, in order.
func (b *Book) Leases(network netip.Prefix) []netip.Addr {
	leased := slices.Clone(b.leased)
	for _, p := range show.Only(b.places, guestaddresses.UsesDHCP) {
		for _, seen := range b.directory.Of(p) {
			if seen.Source.IsOwn() {
				leased = append(leased, seen.Address)
			}
		}
	}
	show.Sort(leased, netip.Addr.Compare)
	return show.Only(slices.Compact(leased), network.Contains)
}

func isSetAside(r model.NamedRange) bool { return r.Leased || r.Source != "file" }

// ReservedRanges describes the ranges of DHCP servers, Docker and the profile in some networks.
func (b *Book) ReservedRanges(networks ...netip.Prefix) (texts []string) {
	ranges := slices.Concat(show.Each(networks, b.rangesIn)...)
	show.Sort(ranges, func(x, y model.NamedRange) int { return cmp.Or(x.First.Compare(y.First), cmp.Compare(x.Of, y.Of)) })
	for _, r := range ranges {
		if isSetAside(r) {
			texts = append(texts, fmt.Sprintf("%s to %s: %s%s", r.First, r.Last, show.If(r.Leased, "DHCP range of "), r.Of))
		}
	}
	return slices.Compact(texts)
}
