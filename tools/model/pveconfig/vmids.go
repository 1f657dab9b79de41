package pveconfig

import (
	"cmp"
	"math"
	"slices"

	"pvelens/tools/parse"
)

// The VMIDs that a guest can have. The bounds of next-id are not checked against them.
const (
	lowestVMID  = 100
	highestVMID = 999_999_999
)

// NextVMID returns the VMID that a cluster would propose, or 0 if its range is used up. Given the rules of
// several clusters, it is the first that one of them could propose and none rejects.
func NextVMID(guests []parse.GuestRef, clusters ...parse.VMIDRules) int {
	var rejected []parse.VMIDRange
	for _, g := range guests {
		rejected = append(rejected, parse.VMIDRange{First: g.VMID, Last: g.VMID})
	}
	for _, rules := range clusters {
		if rules.Enforce {
			rejected = append(rejected, neverProposed(rules)...)
		}
	}
	for _, rules := range clusters {
		if vmid := firstOutside(slices.Concat(rejected, neverProposed(rules))); vmid != 0 {
			return vmid
		}
	}
	return 0
}

func neverProposed(rules parse.VMIDRules) []parse.VMIDRange {
	ranges := []parse.VMIDRange{{Last: rules.Range.First - 1}, {First: rules.Range.Last + 1, Last: math.MaxInt}}
	if rules.Unique {
		return append(ranges, rules.Used...)
	}
	return ranges
}

// firstOutside returns the lowest VMID that is in none of the ranges, or 0.
func firstOutside(ranges []parse.VMIDRange) int {
	slices.SortFunc(ranges, func(a, b parse.VMIDRange) int { return cmp.Compare(a.First, b.First) })
	vmid := lowestVMID
	for _, r := range ranges {
		if r.First > vmid {
			break
		}
		if r.Last >= highestVMID {
			return 0
		}
		vmid = max(vmid, r.Last+1)
	}
	return vmid
}
