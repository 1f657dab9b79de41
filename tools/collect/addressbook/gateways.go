package addressbook

import (
	"net/netip"
	"slices"

	"pvelens/tools/show"
)

// guestGateways returns the gateway of each guest's interface in a subnet.
func (b *Book) guestGateways(subnet netip.Prefix) (gateways []netip.Addr) {
	for _, p := range b.places {
		for _, nic := range slices.Concat(p.Config.Current.NICs, p.Config.Current.CloudInit) {
			gateways = append(gateways, nic.IPv4Gateway, nic.IPv6Gateway)
		}
	}
	return show.Only(gateways, subnet.Contains)
}

// mostCommon returns one of the most frequent values, or the zero value.
func mostCommon[T comparable](values []T) (best T) {
	counts := map[T]int{}
	for _, v := range values {
		if counts[v]++; counts[v] > counts[best] {
			best = v
		}
	}
	return best
}
