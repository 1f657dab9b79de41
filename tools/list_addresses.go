package tools

import (
	"slices"

	"pvelens/tools/addressbook"
	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// AddressList is the answer of list_addresses.
type AddressList struct {
	show.Answer
	show.Page
	Items []estate.AddressRow `json:"items"`
	judge.Found
	Open     []string `json:"open"`
	MoreOpen int      `json:"more_open,omitempty"`
	// Ranges are reserved by DHCP servers, Docker or the profile.
	Ranges []string `json:"ranges,omitempty"`
	Hint   string   `json:"note,omitempty"`
}

// Tables shows the addresses to people.
func (l *AddressList) Tables() []show.Table {
	return []show.Table{show.TableOf("", l.Items, "address owner() mac live", ownerWithNote).Noted(l.count()).
		Noted(show.Beside("Reserved", l.Ranges...)...).Noted(show.Beside("Unknown", l.Open...)...).Noted(l.Hint).Noted(judge.FindingLines(l.Findings)...)}
}

// count takes an address with several rows for one.
func (l *AddressList) count() string {
	if l.Returned < l.Total {
		return l.Page.Note("rows")
	}
	if n := len(distinctAddresses(l.Items)); n != 1 {
		return show.Count(&n, "addresses")
	}
	return "1 address"
}

func distinctAddresses(rows []estate.AddressRow) []string {
	return slices.Compact(show.Each(rows, func(r estate.AddressRow) string { return r.Address }))
}

// ownerWithNote adds a row's caveat, but not the kernel's state of a neighbour entry.
func ownerWithNote(r estate.AddressRow) string {
	if r.Note == "" || r.How == "neighbour" {
		return r.Who
	}
	return r.Who + " (" + r.Note + ")"
}

func addressesInShort(rows []estate.AddressRow) string {
	if len(rows) == 0 {
		return "No address is known."
	}
	return "Known addresses: " + show.Few(distinctAddresses(rows)) + "."
}

type listAddressesIn struct {
	Common
	Listed
	Network string   `json:"network,omitempty" help:"only this network (CIDR); default: all permitted ones" pos:"true"`
	Guest   ask.Text `json:"guest,omitempty" help:"only this guest"`
	Observe bool     `json:"observe,omitempty" help:"also query running guests and their containers (slower)"`
}

var listAddresses = Define("list_addresses", "List known IP addresses",
	"Lists the configured and observed IP addresses in the permitted networks with their owners, and reports duplicates. open lists what may hold more addresses. To test one address, use check_ip_availability.",
	func(s *ask.Session, in listAddressesIn) (*AddressList, error) {
		networks, err := s.Networks(in.Network)
		if err != nil {
			return nil, err
		}
		b, err := addressbook.Read(s, "")
		if err != nil {
			return nil, err
		}
		only := func(estate.AddressRow) bool { return true }
		if in.Guest != "" {
			p, err := s.Last().Find(in.Guest)
			if err != nil {
				return nil, err
			}
			only = func(r estate.AddressRow) bool { return r.Of == p.Who() }
		}
		if in.Observe {
			b.Observe()
		}
		rows := show.Only(b.Rows(networks...), only)
		out := &AddressList{Open: b.Gaps()}
		if in.Guest == "" {
			out.Ranges = b.ReservedRanges(networks...)
		}
		if !in.Observe {
			out.Hint = "To ask running VMs and Docker too, run " + observeCommand(s) + "."
		}
		out.Findings = judge.Findings(judgeOf(s).Addresses(b.Facts()...)...)
		if in.Guest != "" || len(out.Findings) > 0 { // which would otherwise stand in for the answer
			out.InShort = addressesInShort(rows)
		}
		out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
		if forModel(s, in.Limit) {
			for i := range out.Items {
				out.Items[i].Brief()
			}
		}
		return out, nil
	})
