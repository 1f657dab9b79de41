package addressbook

import (
	"net/netip"

	"pvelens/tools/collect/stackread"
	"pvelens/tools/judge"
)

// TakeContainers adds the addresses of containers and of stacks that were read already.
func (b *Book) TakeContainers(runtimes []stackread.Runtime) {
	for _, r := range runtimes {
		b.containersOf(r.DockerPlace, nil)
	}
	b.reserveForStacks(runtimes)
}

// firstCandidate judges the address that a search of an IPv4 network would probe first. It finds none if nothing
// is known of the network, since that would be its router's.
func (b *Book) firstCandidate(network netip.Prefix) (netip.Addr, judge.AddressCheck) {
	if network.Addr().Is4() && len(b.known(network)) > 0 {
		queue, _ := b.searchQueue(network, netip.Addr{}, netip.Addr{})
		for _, a := range queue {
			if b.isCandidate(a, network) {
				return a, b.conclude(b.view(a))
			}
		}
	}
	return netip.Addr{}, judge.AddressCheck{}
}
