package tools

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/addressbook"
	"pvelens/tools/ask"
	"pvelens/tools/estate"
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
}

// Tables shows the candidates to people.
func (l *FreeList) Tables() []show.Table {
	var missing []string
	for _, c := range l.Items {
		missing = append(missing, c.Missing...)
	}
	slices.Sort(missing)
	t := show.TableOf("Candidates in "+l.Network, l.Items, "address verdict() reason", func(c judge.AddressCheck) string {
		return cmp.Or(show.If(c.NoSignOfUse, "no sign of use"), c.Verdict)
	})
	return []show.Table{t.Noted(fmt.Sprintf("%d free, %d skipped because they are in use or reserved", len(l.Free), l.Skipped), l.Reason).
		Noted(estate.Prefixed("not checked: ", slices.Compact(missing))...)}
}

type findFreeIn struct {
	Common
	Network string `json:"network,omitempty" help:"network (CIDR); default: the permitted one" pos:"true"`
	Count   int    `json:"count,omitempty" help:"number of addresses" min:"1" max:"16" default:"1"`
	After   string `json:"after,omitempty" help:"start after this address" max:"64"`
	Bridge  string `json:"bridge,omitempty" help:"only on this bridge or VLAN, such as vmbr0.20" max:"32"`
}

var findFree = Define("find_free_address", "Find an unused IP address",
	"Suggests unused IP addresses in a permitted network, each with a verdict and its reason. It cannot see a router's DHCP range. Use it to pick a static address for a new guest; to test one address, use check_ip_availability.",
	func(s *ask.Session, in findFreeIn) (*FreeList, error) {
		networks, err := s.Networks(in.Network)
		if err != nil {
			return nil, err
		}
		if len(networks) > 1 {
			return nil, ask.Errorf(show.InvalidArgument, "network is required because the profile permits %d networks", len(networks)).
				WithHint("permitted networks: %s", strings.Join(show.Texts(networks), ", "))
		}
		network := networks[0]
		first := network.Addr()
		if !network.IsSingleIP() {
			first = first.Next() // the first one is the network's own name
		}
		if in.After != "" {
			if first, err = ask.ParseAddress(in.After); err != nil {
				return nil, err
			}
			if !network.Contains(first) {
				return nil, ask.Errorf(show.InvalidArgument, "after must be an address in %s", network)
			}
			first = first.Next()
		}
		b, err := addressbook.Read(s, in.Bridge)
		if err != nil {
			return nil, err
		}
		found := b.Search(network, first, in.Count)
		out := &FreeList{Network: network.String(), Free: found.Free, Items: found.Items, Skipped: found.Skipped, Reason: found.Reason}
		if len(out.Free) >= in.Count {
			s.Proven()
		} else if slices.ContainsFunc(out.Items, func(c judge.AddressCheck) bool { return len(c.Missing) > 0 }) {
			s.Incomplete()
		}
		if !uncut(s, 0) {
			for i := range out.Items {
				out.Items[i].Brief()
			}
		}
		return out, nil
	})
