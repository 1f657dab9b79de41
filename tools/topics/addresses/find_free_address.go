package addresses

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/collect/addressbook"
	"pvelens/tools/collect/networks"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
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
	// Range is the part of the network that was searched, if the question named one.
	Range string `json:"range,omitempty"`
	// NewGuests has a VMID and the network settings for each free address.
	NewGuests []model.NewGuest `json:"new_guests,omitempty"`
	// VMIDNote says why some of those have no VMID.
	VMIDNote string `json:"vmid_note,omitempty"`
	// VMIDsUsedUp is set if the reason is that the datacenter's range has no more.
	VMIDsUsedUp bool `json:"-"`

	wanted  int
	isShort bool // fewer addresses look unused than were requested
}

// headline is the best candidate, with any doubt about it.
func (l *FreeList) headline() string {
	switch {
	case len(l.Items) == 0:
		return "No unused address was found in " + cmp.Or(l.Range, l.Network) + "."
	case len(l.Free) > 1:
		return fmt.Sprintf("%d addresses are free: %s.", len(l.Free), show.Join("; ", strings.Join(l.Free, ", "), l.Items[0].Assumption))
	}
	return l.Items[0].Tables()[0].Title
}

// Tables shows the candidates to people.
func (l *FreeList) Tables() []show.Table {
	t := show.Table{Title: l.headline()}
	address := func(c judge.AddressCheck) string { return c.Address }
	others := show.Only(l.Items[min(len(l.Items), 1):], func(c judge.AddressCheck) bool { return c.Verdict != model.Free })
	for reason, group := range show.Groups(others, func(c judge.AddressCheck) string { return c.Reason }) {
		if addresses := strings.Join(show.Each(group, address), ", "); reason == l.Items[0].Reason {
			t = t.Noted("Same result\t" + addresses)
		} else {
			t = t.Noted("Uncertain\t" + addresses + ": " + reason)
		}
	}
	if len(l.Items) > 0 && l.Items[0].Doubt == "" {
		inTitle := min(model.BoolInt(l.Items[0].NoSignOfUse), len(l.Items[0].Missing))
		t = t.Noted(show.Beside("Also unchecked", l.Items[0].Missing[inTitle:]...)...)
	}
	t = t.Noted(show.If(l.Skipped > 0, fmt.Sprintf("Skipped\t%d in use or reserved", l.Skipped))).
		Noted(show.Beside("Reserved", l.Ranges...)...).Noted(l.ending())
	tables := append([]show.Table{t}, l.tables()...)
	if len(l.OtherNetworks) > 0 {
		tables = append(tables, show.Table{}.Noted("Searched\t"+l.Network, "Not searched\t"+strings.Join(l.OtherNetworks, ", ")).
			NotedCommand("Search one", "pvelens ip "+l.OtherNetworks[0]))
	}
	return tables
}

// ending says why too few addresses were found, or is "".
func (l *FreeList) ending() string {
	return show.If(l.isShort, "Search ended\t"+strings.Replace(l.Reason, "after=", "--after ", 1))
}

// Summary is the addresses that look unused, how far that holds, and the next step.
func (l *FreeList) Summary() show.Table {
	var unproven []string
	for i, c := range l.Items {
		if i > 0 && c.NoSignOfUse {
			unproven = append(unproven, c.Address)
		}
	}
	t := show.Table{Title: l.headline()}
	if len(unproven) > 0 {
		t = t.Noted(show.Either(len(l.Free) == 0, "Same result\t", "Uncertain\t") + strings.Join(unproven, ", "))
	}
	return l.summarise(t.Noted(l.ending()))
}

// Proven returns the free addresses.
func (l *FreeList) Proven() (addresses []string, isAll, hasCaveat bool) {
	return l.Free, len(l.Free) >= l.wanted, false
}

// searchScope returns the networks of which one is searched. If text is a range, that is the one which has it.
func searchScope(s *session.Session, text string) (prefixes []netip.Prefix, within profiles.AddressRange, err error) {
	if !strings.Contains(text, "-") && !profiles.NamesRange(text) {
		prefixes, err = networks.Choose(s, text)
		return prefixes, within, err
	}
	ranges, err := profiles.ParseAddressRanges(text, nil)
	if err != nil || len(ranges) != 1 {
		return nil, within, session.Errorf(show.InvalidArgument, "%v", cmp.Or(err, errors.New("only one range can be searched"))).
			WithHint("write a network as 10.0.0.0/24, or a range as 10.0.0.20-40")
	}
	within = ranges[0]
	for _, n := range s.Profile.PermittedNetworks {
		if n.Contains(within.First) && n.Contains(within.Last) {
			return []netip.Prefix{n}, within, nil
		}
	}
	permitted := func(a netip.Addr) error { return networks.CheckPermitted(s, netip.PrefixFrom(a, a.BitLen())) }
	return nil, within, cmp.Or(permitted(within.First), permitted(within.Last),
		error(session.Errorf(show.InvalidArgument, "%s spans several of permitted_networks", within)))
}

type findFreeIn struct {
	toolkit.Common
	Network string `json:"network,omitempty" help:"CIDR or FIRST-LAST; default: the main one" pos:"true"`
	Count   int    `json:"count,omitempty" help:"number of addresses" min:"1" max:"16" default:"1"`
	After   string `json:"after,omitempty" help:"start after this address" max:"64"`
	Bridge  string `json:"bridge,omitempty" help:"only on this bridge or VLAN, such as vmbr0.20" max:"32"`
}

// FindFreeTool is the tool find_free_address.
var FindFreeTool = toolkit.Define("find_free_address", "Find an unused IP address",
	"Suggests unused IP addresses in a permitted network, each with a verdict and its reason. It avoids known DHCP ranges. Use it to pick a static address for a new guest; to test one address, use check_ip_availability.",
	toolkit.Policy[findFreeIn, *FreeList]{MaxBytes: toolkit.MaxConcise / 2},
	func(s *session.Session, in findFreeIn) (*FreeList, error) {
		prefixes, within, err := searchScope(s, in.Network)
		if err != nil {
			return nil, err
		}
		first := within.First
		if in.After != "" {
			if first, err = networks.ParseAddress(in.After); err != nil {
				return nil, err
			}
			network := model.Find(prefixes, func(n netip.Prefix) bool { return n.Contains(first) })
			if network == nil {
				return nil, session.Errorf(show.InvalidArgument, "after must be an address in %s", strings.Join(show.Texts(prefixes), " or "))
			}
			prefixes, first = []netip.Prefix{*network}, first.Next()
			if first.Less(within.First) {
				first = within.First
			}
		}
		b, err := addressbook.Read(s, in.Bridge)
		if err != nil {
			return nil, err
		}
		network := b.MainNetwork(prefixes)
		var found addressbook.SearchResult
		concurrent.Together(func() { found = b.SearchUpTo(network, first, within.Last, in.Count) }, b.ReadVMIDRules)
		out := &FreeList{Network: network.String(), Free: found.Free, Items: found.Items, Skipped: found.Skipped, Reason: found.Reason}
		newGuests, gap := b.NewGuests(show.Each(found.Free, netip.MustParseAddr))
		out.NewGuests, out.VMIDNote, out.VMIDsUsedUp = newGuests, gap.Sentence, gap.IsUsedUp
		out.OtherNetworks = show.Texts(show.Only(prefixes, func(n netip.Prefix) bool { return n != network }))
		if out.wanted = in.Count; within.First.IsValid() {
			out.Range = within.String()
		}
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
		} else if i := slices.IndexFunc(out.Items, func(c judge.AddressCheck) bool { return len(c.Missing) > 0 }); i >= 0 {
			incompleteBecause(s, notChecked(s, out.Items[i].Missing))
		}
		if !toolkit.Uncut(s, 0) {
			for i := range out.Items {
				out.Items[i].Brief()
			}
		}
		return out, nil
	})
