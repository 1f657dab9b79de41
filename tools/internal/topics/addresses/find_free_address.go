package addresses

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/addressbook"
	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/toolkit"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// FreeList is the answer of find_free_address: candidates of a network, each
// with its verdict, the free ones first.
type FreeList struct {
	show.Answer
	Network   string               `json:"network"`
	Free      []string             `json:"free"`
	Items     []judge.AddressCheck `json:"items"`
	MoreItems int                  `json:"more_items,omitempty"`
	Skipped   int                  `json:"skipped"`
	Reason    string               `json:"reason,omitempty"`
	// Ranges are the reserved ones, if too few addresses were found.
	Ranges []string `json:"ranges,omitempty"`
	// OtherNetworks were not searched, if the question named none.
	OtherNetworks []string `json:"other_networks,omitempty"`
	AddressAdvice

	isShort bool // fewer addresses look unused than were requested
}

// headline is the best candidate, with any doubt about it.
func (l *FreeList) headline() string {
	switch {
	case len(l.Items) == 0:
		return "No unused address was found in " + l.Network + "."
	case len(l.Free) > 1:
		return fmt.Sprintf("%d addresses are free: %s.", len(l.Free), strings.Join(l.Free, ", "))
	}
	return l.Items[0].Tables()[0].Title
}

// Tables shows the candidates to people.
func (l *FreeList) Tables() []show.Table {
	t := show.Table{Title: l.headline()}
	address := func(c judge.AddressCheck) string { return c.Address }
	others := show.Only(l.Items[min(len(l.Items), 1):], func(c judge.AddressCheck) bool { return c.Verdict != estate.Free })
	for reason, group := range show.Groups(others, func(c judge.AddressCheck) string { return c.Reason }) {
		if addresses := strings.Join(show.Each(group, address), ", "); reason == l.Items[0].Reason {
			t = t.Noted("Same result\t" + addresses)
		} else {
			t = t.Noted("Uncertain\t" + addresses + ": " + reason)
		}
	}
	if len(l.Items) > 0 && l.Items[0].Doubt == "" {
		inTitle := min(estate.BoolInt(l.Items[0].NoSignOfUse), len(l.Items[0].Missing))
		t = t.Noted(show.Beside("Also unchecked", l.Items[0].Missing[inTitle:]...)...)
	}
	t = t.Noted(show.If(l.Skipped > 0, fmt.Sprintf("Skipped\t%d in use or reserved", l.Skipped))).
		Noted(show.Beside("Reserved", l.Ranges...)...).Noted(show.If(l.isShort, "Search ended\t"+strings.Replace(l.Reason, "after=", "--after ", 1)))
	tables := append([]show.Table{t}, l.tables()...)
	if len(l.OtherNetworks) > 0 {
		tables = append(tables, show.Table{}.Noted("Searched\t"+l.Network, "Not searched\t"+strings.Join(l.OtherNetworks, ", ")).
			NotedCommand("Search one", "pvelens ip "+l.OtherNetworks[0]))
	}
	return tables
}

type findFreeIn struct {
	toolkit.Common
	Network string `json:"network,omitempty" help:"network (CIDR); default: the main one" pos:"true"`
	Count   int    `json:"count,omitempty" help:"number of addresses" min:"1" max:"16" default:"1"`
	After   string `json:"after,omitempty" help:"start after this address" max:"64"`
	Bridge  string `json:"bridge,omitempty" help:"only on this bridge or VLAN, such as vmbr0.20" max:"32"`
}

// FindFreeTool is the tool find_free_address.
var FindFreeTool = toolkit.Define("find_free_address", "Find an unused IP address",
	"Suggests unused IP addresses in a permitted network, each with a verdict and its reason. It avoids known DHCP ranges. Use it to pick a static address for a new guest; to test one address, use check_ip_availability.",
	toolkit.Policy[findFreeIn, *FreeList]{MaxBytes: toolkit.MaxConcise / 2},
	func(s *ask.Session, in findFreeIn) (*FreeList, error) {
		networks, err := s.Networks(in.Network)
		if err != nil {
			return nil, err
		}
		var first netip.Addr
		if in.After != "" {
			if first, err = ask.ParseAddress(in.After); err != nil {
				return nil, err
			}
			network := estate.Find(networks, func(n netip.Prefix) bool { return n.Contains(first) })
			if network == nil {
				return nil, ask.Errorf(show.InvalidArgument, "after must be an address in %s", strings.Join(show.Texts(networks), " or "))
			}
			networks, first = []netip.Prefix{*network}, first.Next()
		}
		b, err := addressbook.Read(s, in.Bridge)
		if err != nil {
			return nil, err
		}
		network := b.MainNetwork(networks)
		found := b.Search(network, first, in.Count)
		out := &FreeList{Network: network.String(), Free: found.Free, Items: found.Items, Skipped: found.Skipped, Reason: found.Reason}
		out.OtherNetworks = show.Texts(show.Only(networks, func(n netip.Prefix) bool { return n != network }))
		out.isShort = len(show.Only(out.Items, looksUnused)) < in.Count
		if out.isShort {
			out.Ranges = b.ReservedRanges(network)
		}
		if len(out.Items) > 0 {
			out.AddressAdvice = adviceFor(s, b, out.Items[0])
		}
		out.InShort = out.headline()
		if len(out.Free) >= in.Count {
			provenAddress(s)
		} else if slices.ContainsFunc(out.Items, func(c judge.AddressCheck) bool { return len(c.Missing) > 0 }) {
			s.Incomplete()
		}
		if !toolkit.Uncut(s, 0) {
			for i := range out.Items {
				out.Items[i].Brief()
			}
		}
		return out, nil
	})
