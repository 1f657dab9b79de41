package guestaddresses

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// byDHCP stands for an address that is assigned by DHCP and was not observed.
const byDHCP = "by DHCP"

// A Listing says at which addresses a guest is reached. Every screen and inventory takes them from here.
type Listing struct {
	// Addresses begins with the current ones. It has none that another machine holds, and none of a bridge
	// inside the guest.
	Addresses []string
	// Current are those that are configured, or that this call has seen with the guest's MAC.
	Current []string
	// Taken are the guest's configured or former addresses that other machines hold now.
	Taken []Taken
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
	return strings.Join(show.Each(l.Taken, func(t Taken) string { return t.Address.String() + " now belongs to " + t.By + "." }), " ")
}

// Main returns one address with its age, or "". It returns the preferred one if that is among the guest's.
func (l Listing) Main(preferred string) string {
	switch {
	case len(l.Addresses) == 0:
		return ""
	case slices.Contains(l.Current, preferred), l.Current == nil && slices.Contains(l.Addresses, preferred):
		return preferred
	case l.AgeS != nil && !slices.Contains(l.Current, l.Addresses[0]):
		return l.Addresses[0] + " (seen " + show.Ago(*l.AgeS) + ")"
	}
	return l.Addresses[0]
}

// Listed returns a guest's configured addresses, and its other IPv4 addresses.
func (d Directory) Listed(p *ask.Place) Listing {
	l := Listing{Addresses: []string{}}
	var kept []claim
	for _, c := range d.claimsOf(p) {
		if rival := d.rivalOf(c); rival == nil {
			kept = append(kept, c)
		} else if c.standing < onInterface {
			l.Taken = append(l.Taken, Taken{c.address, rival.who})
		}
	}
	kept = d.withoutSideNetworks(p, kept)
	hasLease := slices.ContainsFunc(kept, func(c claim) bool { return !c.isConfigured })
	show.Sort(kept, func(a, b claim) int { return a.order() - b.order() })
	for _, c := range kept {
		l.Addresses = append(l.Addresses, c.address.String())
		if c.isConfigured || c.isTiedToMAC {
			l.Current = append(l.Current, c.address.String())
		}
		if !c.isConfigured && !c.isLive && !c.seenAt.IsZero() {
			l.AgeS = new(max(estate.ValueOr(l.AgeS, 0), *show.AgeS(d.s.Begun, c.seenAt.Unix())))
		}
	}
	if UsesDHCP(p) && !hasLease {
		l.Addresses = append(l.Addresses, byDHCP)
	}
	lacksAddress := len(kept) == 0 || !hasLease && !IsStatic(p)
	l.IsUnknown = lacksAddress && p.Status == estate.Running && len(nicsOf(p)) > 0
	return l
}

// order puts first what is configured, then what has the guest's MAC, and last what the guest has not applied.
func (c claim) order() int {
	return slices.Index([]bool{c.isConfigured && !c.isUnapplied, c.isTiedToMAC, !c.isUnapplied, true}, true)
}

// withoutSideNetworks leaves out the addresses that are neither on a known device nor on a permitted network,
// such as that of a VPN. The first one stays if the guest has no other.
func (d Directory) withoutSideNetworks(p *ask.Place, claims []claim) []claim {
	isOnLAN := func(c claim) bool { return !c.isConfigured && (c.hasMAC || d.networkOf(c.address).IsValid()) }
	needsOne := !IsStatic(p) && !slices.ContainsFunc(claims, isOnLAN)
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

// ownSightings returns the IPv4 addresses beyond a guest's configuration, from its current run if it has any.
func (d Directory) ownSightings(p *ask.Place) []Sighting {
	own := show.Only(d.Of(p), func(s Sighting) bool { return s.Source.IsOwn() && s.Address.Is4() && !s.Former })
	if current := show.Only(own, func(s Sighting) bool { return d.isOfThisRun(p, s.SeenAt) }); current != nil {
		return current
	}
	return own
}

func (d Directory) isOfThisRun(p *ask.Place, at time.Time) bool {
	return p.UptimeS != nil && !at.Before(d.s.Begun.Add(-time.Duration(*p.UptimeS)*time.Second))
}

// isOfBridge reports whether an address is that of a bridge inside its guest. Unless a runtime has said so, it
// goes by their habits: a bridge ends in 1, has a generated MAC, and does not lead to the default gateway.
func isOfBridge(p *ask.Place, e Entry) bool {
	if hasMAC(p, e.MAC) {
		return false
	}
	return e.OfBridge || e.Address.As4()[3] == 1 && !e.NearGateway && (e.MAC == "" || IsGeneratedMAC(e.MAC))
}

// IsGeneratedMAC reports whether a MAC address is locally administered, unlike that of a network card.
func IsGeneratedMAC(mac string) bool { return len(mac) > 1 && strings.Contains("26ae", mac[1:2]) }

func hasMAC(p *ask.Place, mac string) bool {
	return mac != "" && slices.ContainsFunc(nicsOf(p), func(n parse.GuestNIC) bool { return strings.EqualFold(n.MAC, mac) })
}
