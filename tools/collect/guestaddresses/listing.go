package guestaddresses

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// byDHCP stands for an address that is assigned by DHCP and was not observed.
const byDHCP = "by DHCP"

// A Listing says at which addresses a guest is reached. Every screen and inventory takes them from here.
type Listing struct {
	// Addresses begins with the main one. It has none that another machine holds, none that the guest is known
	// to lack, and none of a bridge inside it.
	Addresses []string
	// Current are those on a connected link that are configured, or that this call has seen to lead to the guest.
	Current []string
	// Taken are the guest's configured or former addresses that other machines hold now.
	Taken []Taken
	// Unapplied are configured, but the running guest does not have them.
	Unapplied []netip.Addr
	// AgeS is that of the oldest remembered address, or nil.
	AgeS *int64
	// IsUnknown is set for a running guest that should have an address which no source has.
	IsUnknown bool
}

// Taken is an address with the machine that holds it now.
type Taken struct {
	Address netip.Addr
	By      string
}

// Note says in sentences where the guest's other addresses have gone, or is empty.
func (l Listing) Note() string {
	taken := show.Each(l.Taken, func(t Taken) string { return t.Address.String() + " now belongs to " + t.By + "." })
	unapplied := show.Each(l.Unapplied, func(a netip.Addr) string { return a.String() + " is configured, but the guest does not use it." })
	return strings.Join(append(taken, unapplied...), " ")
}

// Main returns the first address with its age, or "".
func (l Listing) Main() string {
	switch {
	case len(l.Addresses) == 0:
		return ""
	case l.AgeS != nil && !slices.Contains(l.Current, l.Addresses[0]):
		return l.Addresses[0] + " (seen " + show.Ago(*l.AgeS) + ")"
	}
	return l.Addresses[0]
}

// Listed returns a guest's configured addresses, and those that it was seen to have.
func (d Directory) Listed(p *inventory.Place) Listing {
	l := Listing{Addresses: []string{}}
	var kept []claim
	for _, c := range d.claimsOf(p) {
		if rival := d.rivalOf(c); rival == nil && c.isUnapplied {
			l.Unapplied = append(l.Unapplied, c.address)
		} else if rival == nil {
			kept = append(kept, c)
		} else if c.standing < onInterface {
			l.Taken = append(l.Taken, Taken{c.address, rival.who})
		}
	}
	kept = d.withoutSideNetworks(p, kept)
	// Most networks give a guest IPv6 unasked, which is of interest only if it has nothing else.
	isUnasked := func(c claim) bool { return c.address.Is6() && !c.isConfigured && !asksForIPv6(p) }
	if wanted := slices.DeleteFunc(slices.Clone(kept), isUnasked); len(wanted) > 0 {
		kept = wanted
	}
	hasLease := slices.ContainsFunc(kept, func(c claim) bool { return !c.isConfigured && (c.address.Is4() || !UsesDHCP(p)) })
	show.Sort(kept, func(a, b claim) int { return slices.Compare(d.drawbacks(a), d.drawbacks(b)) })
	for _, c := range kept {
		l.Addresses = append(l.Addresses, c.address.String())
		if (c.isConfigured || c.isTiedToMAC || c.isOnUplink) && !c.isDisconnected {
			l.Current = append(l.Current, c.address.String())
		}
		if !c.isConfigured && !c.isLive && !c.seenAt.IsZero() {
			l.AgeS = new(max(model.ValueOr(l.AgeS, 0), *show.AgeS(d.s.Begun, c.seenAt.Unix())))
		}
	}
	if UsesDHCP(p) && !hasLease {
		l.Addresses = append(l.Addresses, byDHCP)
	}
	lacksAddress := len(kept) == 0 || !hasLease && !IsStatic(p)
	l.IsUnknown = lacksAddress && p.Status == model.Running && len(nicsOf(p)) > 0
	return l
}

// drawbacks rank an address against the others of its guest, the weightiest first. Equals keep the order of the
// configuration or of the guest's interfaces.
func (d Directory) drawbacks(c claim) []int {
	return show.Each([]bool{c.isDisconnected, c.address.Is6(), c.isFloating, !c.isConfigured, c.mayBeOutdated, !c.isConfigured && !c.hasMAC}, model.BoolInt)
}

// withoutSideNetworks leaves out the addresses that are neither on a known device nor on a permitted network,
// such as that of a VPN. The first one stays if the guest has no other.
func (d Directory) withoutSideNetworks(p *inventory.Place, claims []claim) []claim {
	isOnLAN := func(c claim) bool { return !c.isConfigured && (c.hasMAC || d.networkOf(c.address).IsValid()) }
	isApplied := func(c claim) bool { return c.isConfigured && !c.isUnapplied }
	needsOne := !slices.ContainsFunc(claims, func(c claim) bool { return isOnLAN(c) && c.address.Is4() || IsStatic(p) && isApplied(c) })
	var kept []claim
	for _, c := range claims {
		if c.isConfigured || isOnLAN(c) {
			kept = append(kept, c)
		} else if needsOne {
			kept, needsOne = append(kept, c), false
		}
	}
	return kept
}

// ownSightings returns the addresses beyond a guest's configuration, from its current run if it has any.
func (d Directory) ownSightings(p *inventory.Place) []Sighting {
	own := show.Only(d.Of(p), func(s Sighting) bool { return s.Source.IsOwn() && !s.Former })
	if current := show.Only(own, func(s Sighting) bool { return s.IsLive || d.isOfThisRun(p, s.SeenAt) }); current != nil {
		own = current
	}
	isIPv6 := func(s Sighting) bool { return s.Address.Is6() }
	return append(slices.DeleteFunc(slices.Clone(own), isIPv6), stableIPv6(p, show.Only(own, isIPv6))...)
}

func (d Directory) isOfThisRun(p *inventory.Place, at time.Time) bool {
	return p.UptimeS != nil && !at.Before(d.s.Begun.Add(-time.Duration(*p.UptimeS)*time.Second))
}

// isOfBridge reports whether an address is that of a bridge inside its guest. Unless a runtime has said so, it
// goes by their habits: a bridge ends in 1, has a generated MAC, and does not lead to the default gateway.
func isOfBridge(p *inventory.Place, e Entry) bool {
	if hasMAC(p, e.MAC) || e.Address.Is6() {
		return false
	}
	return e.OfBridge || e.Address.As4()[3] == 1 && !e.NearGateway && (e.MAC == "" || IsGeneratedMAC(e.MAC))
}

// IsGeneratedMAC reports whether a MAC address is locally administered, unlike that of a network card.
func IsGeneratedMAC(mac string) bool { return len(mac) > 1 && strings.Contains("26ae", mac[1:2]) }

func hasMAC(p *inventory.Place, mac string) bool {
	return mac != "" && slices.ContainsFunc(nicsOf(p), func(n parse.GuestNIC) bool { return strings.EqualFold(n.MAC, mac) })
}
