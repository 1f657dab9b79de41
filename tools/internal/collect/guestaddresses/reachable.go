package guestaddresses

import (
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/show"
)

func (d Directory) noteTiedToMAC(p *ask.Place, entries []Entry) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.tiedToMAC[keyOf(p)] = append(d.tiedToMAC[keyOf(p)], entries...)
}

// reachableAt returns the addresses that lead to a guest: those that are configured, and those that this
// call has seen with its MAC. Any other in its namespace may be on lo or on a bridge such as docker0.
func (d Directory) reachableAt(p *ask.Place) []string {
	addresses, inside := show.Texts(configuredAddresses(p)), d.recordOf(p)[IPv4]
	if p.Status != estate.Running {
		return addresses
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, seen := range d.tiedToMAC[keyOf(p)] {
		// A neighbour entry or a lease can outlast the address.
		if !inside.isLive || slices.ContainsFunc(inside.Entries, func(e Entry) bool { return e.sameAddress(seen) && !e.Former }) {
			addresses = show.AppendOnce(addresses, seen.Address.String())
		}
	}
	return addresses
}
