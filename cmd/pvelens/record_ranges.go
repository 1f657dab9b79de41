package main

import (
	"net/netip"
	"slices"

	"pvelens/profiles"
)

// A recordedRange is an entry of reserved_addresses in a recording.
type recordedRange struct {
	First netip.Addr `json:"first"`
	Last  netip.Addr `json:"last"`
}

// mostRecordedRanges leaves room for the parts into which anonymisation divides a profile's ranges.
const mostRecordedRanges = 1 << 13

func (r recordedRange) isInvalid() bool {
	return !r.First.IsValid() || r.First.BitLen() != r.Last.BitLen() || r.Last.Less(r.First)
}

// recordRange returns the ranges that hold the changed addresses of r. Anonymisation keeps common
// leading bytes but not their order, so it is not enough to change both ends.
func recordRange(r profiles.AddressRange, change func(string) string) (ranges []recordedRange) {
	var blocks []recordedRange
	for next := r.First; next.IsValid() && !r.Last.Less(next); {
		fixed := 0
		for addressBlock(next, fixed).First != next || r.Last.Less(addressBlock(next, fixed).Last) {
			fixed++
		}
		if changed, err := netip.ParseAddr(change(next.String())); err == nil {
			blocks = append(blocks, addressBlock(changed, fixed))
		}
		next = addressBlock(next, fixed).Last.Next()
	}
	slices.SortFunc(blocks, func(a, b recordedRange) int { return a.First.Compare(b.First) })
	for _, block := range slices.Compact(blocks) {
		if last := len(ranges) - 1; last >= 0 && ranges[last].Last.Next() == block.First {
			ranges[last].Last = block.Last
		} else {
			ranges = append(ranges, block)
		}
	}
	return ranges
}

// addressBlock returns all addresses that share a number of leading bytes with a.
func addressBlock(a netip.Addr, fixed int) (block recordedRange) {
	first, last := a.AsSlice(), a.AsSlice()
	for i := fixed; i < len(first); i++ {
		first[i], last[i] = 0, 0xff
	}
	block.First, _ = netip.AddrFromSlice(first)
	block.Last, _ = netip.AddrFromSlice(last)
	return block
}
