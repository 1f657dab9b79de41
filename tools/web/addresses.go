package web

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/show"
)

const (
	blockBits  = 24
	mostBlocks = 8
	mostDoubts = 8
)

// A grid draws an IPv4 network. Of a large one, it has only the first blocks of which anything is known.
type grid struct {
	Blocks    []block
	IsPartial bool
	// Undrawn counts the taken addresses outside the blocks.
	Undrawn int
}

// A block holds the addresses that share all but the last number. Known are those that are taken.
type block struct {
	Name         string // "" if it is the whole network
	Cells, Known []cell
}

// A cell is one address. Address is zero unless it is taken.
type cell struct {
	N       byte
	Kind    cellKind
	Address judge.Address
}

// A cellKind is one of these, or the kind of owner that uses the address.
type cellKind string

const (
	usedByUnknown cellKind = "somebody"
	reserved      cellKind = "reserved"
	inDHCPRange   cellKind = "dhcp"
	notSeen       cellKind = "unseen"
	unusable      cellKind = "none"
)

// newGrid returns nil for IPv6.
func newGrid(use judge.AddressUse) *grid {
	network, err := netip.ParsePrefix(use.Network)
	if err != nil || !network.Addr().Is4() {
		return nil
	}
	network = network.Masked()
	taken := map[netip.Addr]judge.Address{}
	var known []netip.Addr
	for _, t := range use.Taken {
		if a, err := netip.ParseAddr(t.Address); err == nil {
			taken[a], known = t, append(known, a)
		}
	}
	g := &grid{Undrawn: len(taken)}
	for _, r := range use.RangeBounds {
		known = append(known, r.First, r.Last)
	}
	for _, part := range partsToDraw(network, show.Only(known, network.Contains)) {
		b := block{Name: show.If(part != network, part.String())}
		for a := part.Addr(); part.Contains(a); a = a.Next() {
			t, isTaken := taken[a]
			c := cell{a.As4()[3], untakenKind(a, network, use.RangeBounds), t}
			if isTaken {
				c.Kind = show.Either(t.Reserved, reserved, cmp.Or(cellKind(t.Kind), usedByUnknown))
				b.Known = append(b.Known, c)
			}
			b.Cells = append(b.Cells, c)
		}
		g.Blocks, g.Undrawn = append(g.Blocks, b), g.Undrawn-len(b.Known)
	}
	g.IsPartial = len(g.Blocks) < 1<<max(0, blockBits-network.Bits())
	return g
}

// partsToDraw returns the blocks of the known addresses, or else the network's first.
func partsToDraw(network netip.Prefix, known []netip.Addr) []netip.Prefix {
	if len(known) == 0 {
		known = []netip.Addr{network.Addr()}
	}
	show.Sort(known, netip.Addr.Compare)
	parts := slices.Compact(show.Each(known, func(a netip.Addr) netip.Prefix { return netip.PrefixFrom(a, max(blockBits, network.Bits())).Masked() }))
	return parts[:min(len(parts), mostBlocks)]
}

func untakenKind(a netip.Addr, network netip.Prefix, ranges []model.NamedRange) cellKind {
	around := show.Only(ranges, func(r model.NamedRange) bool { return !a.Less(r.First) && !r.Last.Less(a) })
	switch {
	case model.Edge(network, a) != "":
		return unusable
	case slices.ContainsFunc(around, func(r model.NamedRange) bool { return r.Leased }):
		return inDHCPRange
	case len(around) > 0:
		return reserved
	}
	return notSeen
}

// addressesHeading counts an address once, even if networks overlap.
func addressesHeading(networks []judge.AddressUse) string {
	used, assigned := map[string]bool{}, map[string]bool{}
	for _, network := range networks {
		for _, t := range network.Taken {
			show.Either(t.Reserved, assigned, used)[t.Address] = true
		}
	}
	if len(used)+len(assigned) == 0 {
		return "No address is known"
	}
	return fmt.Sprint(len(used), " in use") + show.If(len(assigned) > 0, fmt.Sprint(", ", len(assigned), " reserved"))
}

// doubtsOf lists what was not checked.
func doubtsOf(use judge.AddressUse) shortList[string] { return shorten(use.Doubts, mostDoubts) }
