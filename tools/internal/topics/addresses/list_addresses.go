package addresses

import (
	"fmt"
	"slices"

	"pvelens/tools/addressbook"
	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/toolkit"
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

	addresses int // on all pages
}

// Tables shows the addresses to people.
func (l *AddressList) Tables() []show.Table {
	t := show.TableOf(l.headline(), onePerOwner(l.Items), "address owner() mac live", ownerWithNote)
	t.KeyColumns = []string{"address", "owner"}
	if l.Returned < l.Total {
		t = t.Noted(l.Page.Note("rows"))
	}
	t = t.Noted(show.Beside("Reserved", l.Ranges...)...).Noted(show.Beside("Unknown", l.Open...)...).Noted(l.Hint)
	if len(l.Findings) == 0 {
		return []show.Table{t}
	}
	problems := l.Below(show.Table{Title: t.Title})
	t.Title = ""
	return append(problems, t)
}

func (l *AddressList) headline() string {
	switch n := max(l.addresses, len(distinctAddresses(l.Items))); n {
	case 0:
		return "No address is known."
	case 1:
		return "1 address is known."
	default:
		return fmt.Sprintf("%d addresses are known.", n)
	}
}

// onePerOwner joins the rows of a machine that several sources know, and adds its roles, such as gateway.
func onePerOwner(rows []estate.AddressRow) (joined []estate.AddressRow) {
	isRole := func(r estate.AddressRow) bool { return r.How == "network" || r.How == "storage" }
	for _, group := range show.Groups(rows, func(r estate.AddressRow) string { return r.Address }) {
		slices.SortStableFunc(group, func(x, y estate.AddressRow) int { return estate.BoolInt(isRole(x)) - estate.BoolInt(isRole(y)) })
		var owners []estate.AddressRow
		for _, r := range withDeviceNamed(group) {
			same := slices.IndexFunc(owners, func(o estate.AddressRow) bool { return r.Of != "" && o.Of == r.Of && o.Note == r.Note })
			switch {
			case same >= 0:
				owners[same].Live = owners[same].Live || r.Live
			case isRole(r) && len(owners) == 1 && ownerWithNote(owners[0]) == owners[0].Who:
				owners[0].Who += "; " + r.Who
			default:
				owners = append(owners, r)
			}
		}
		joined = append(joined, owners...)
	}
	return joined
}

// withDeviceNamed gives the MAC of an unknown device to the rows that say what has its address, such as a gateway.
// Beside a guest or node with that address, the device is a second user, and keeps its row.
func withDeviceNamed(rows []estate.AddressRow) []estate.AddressRow {
	namesDevice := func(r estate.AddressRow) bool {
		return r.MAC == "" && slices.Contains([]string{"network", "storage", "file", "dhcp"}, r.How)
	}
	isMachine := func(r estate.AddressRow) bool { return r.Of != "" }
	seen := slices.IndexFunc(rows, func(r estate.AddressRow) bool { return r.How == "neighbour" })
	if seen < 0 || slices.ContainsFunc(rows, isMachine) || !slices.ContainsFunc(rows, namesDevice) {
		return rows
	}
	for i, r := range rows {
		if namesDevice(r) {
			rows[i].MAC, rows[i].Live = rows[seen].MAC, rows[seen].Live
		}
	}
	return slices.Delete(rows, seen, seen+1)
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
	toolkit.Common
	toolkit.Listed
	Network string   `json:"network,omitempty" help:"only this network (CIDR); default: all permitted ones" pos:"true"`
	Guest   ask.Text `json:"guest,omitempty" help:"only this guest"`
	Observe bool     `json:"observe,omitempty" help:"also query running guests and their containers (slower)"`
}

// ListAddressesTool is the tool list_addresses.
var ListAddressesTool = toolkit.Define("list_addresses", "List known IP addresses",
	"Lists the configured and observed IP addresses in the permitted networks with their owners, and reports duplicates. open lists what may hold more addresses. To test one address, use check_ip_availability.",
	toolkit.Policy[listAddressesIn, *AddressList]{MaxBytes: toolkit.MaxList},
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
		out := &AddressList{Open: b.Gaps(), addresses: len(distinctAddresses(rows))}
		if in.Guest == "" {
			out.Ranges = b.ReservedRanges(networks...)
		}
		if !in.Observe {
			out.Hint = "To ask running VMs and Docker too, run " + toolkit.ObserveCommand(s) + "."
		}
		out.Findings = judge.Findings(toolkit.JudgeOf(s).Addresses(b.Facts()...)...)
		if in.Guest != "" || len(out.Findings) > 0 { // which would otherwise stand in for the answer
			out.InShort = addressesInShort(rows)
		}
		out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
		if toolkit.ForModel(s, in.Limit) {
			for i := range out.Items {
				out.Items[i].Brief()
			}
		}
		return out, nil
	})
