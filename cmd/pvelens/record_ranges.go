package main

import (
	"errors"
	"net/netip"
	"slices"

	"pvelens/profiles"
)

// A recordedRange is an entry of reserved_addresses or dhcp_ranges in a recording.
type recordedRange struct {
	First netip.Addr `json:"first"`
	Last  netip.Addr `json:"last"`
}

// mostRecordedRanges leaves room for the parts into which anonymisation divides a profile's ranges.
const mostRecordedRanges = 1 << 13

func (r recordedRange) isInvalid() bool {
	return !r.First.IsValid() || r.First.BitLen() != r.Last.BitLen() || r.Last.Less(r.First)
}

func (s *settings) recordRanges(p *profiles.Profile, change func(string) string) {
	for _, reserved := range p.ReservedAddresses {
		s.ReservedAddresses = append(s.ReservedAddresses, recordRange(reserved, change)...)
	}
	for _, r := range p.DHCPRanges {
		if !r.IsNone() {
			s.DHCPRanges = append(s.DHCPRanges, recordRange(r.Pool, change)...)
		} else if network, err := netip.ParsePrefix(change(r.NoneIn.String())); err == nil {
			s.WithoutDHCPRange = append(s.WithoutDHCPRange, network.Masked())
		}
	}
}

func (s *settings) restoreRanges(p *profiles.Profile) error {
	if len(s.ReservedAddresses) > mostRecordedRanges || slices.ContainsFunc(s.ReservedAddresses, recordedRange.isInvalid) {
		return errors.New("its reserved_addresses are invalid or too many")
	}
	if len(s.DHCPRanges)+len(s.WithoutDHCPRange) > mostRecordedRanges || slices.ContainsFunc(s.DHCPRanges, recordedRange.isInvalid) {
		return errors.New("its dhcp_ranges are invalid or too many")
	}
	for _, r := range s.ReservedAddresses {
		p.ReservedAddresses = append(p.ReservedAddresses, profiles.AddressRange(r))
	}
	for _, r := range s.DHCPRanges {
		p.DHCPRanges = append(p.DHCPRanges, profiles.DHCPRange{Pool: profiles.AddressRange(r)})
	}
	for _, network := range s.WithoutDHCPRange {
		if !network.IsValid() {
			return errors.New("its dhcp_ranges have an invalid network")
		}
		p.DHCPRanges = append(p.DHCPRanges, profiles.DHCPRange{NoneIn: network})
	}
	return nil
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
