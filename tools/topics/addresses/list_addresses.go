package addresses

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"pvelens/tools/collect/addressbook"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// AddressList is the answer of list_addresses.
type AddressList struct {
	show.Answer
	show.Page
	Items []model.AddressRow `json:"items"`
	judge.Found
	Open     []string `json:"open"`
	MoreOpen int      `json:"more_open,omitempty"`
	// Ranges are reserved by DHCP servers, Docker or the profile.
	Ranges []string `json:"ranges,omitempty"`
	Hint   string   `json:"note,omitempty"`

	// Outside names the guests' addresses that are in none of the permitted networks.
	Outside []string `json:"outside,omitempty"`

	addresses int // on all pages
	view      *column.View
}

var addressColumns = column.List[model.AddressRow]{
	{Name: "address", Also: "ip", Placement: column.Always},
	{Name: "owner", Also: "who name", Placement: column.Key, Partial: true, Value: ownerWithNote},
	{Name: "mac", Partial: true},
	{Name: "live"},
	{Name: "how", Header: "source", Placement: column.OnRequest},
	{Name: "where", Header: "segment", Also: "bridge", Placement: column.OnRequest, Partial: true},
}

// selectAddresses keeps all rows of the addresses that the view selects, so that a second owner stays in sight.
func selectAddresses(view *column.View, all []model.AddressRow) (selected []model.AddressRow) {
	byAddress := maps.Collect(show.Groups(all, func(r model.AddressRow) string { return r.Address }))
	for _, r := range column.Select(addressColumns, view, onePerOwner(all)) {
		selected = append(selected, byAddress[r.Address]...)
		delete(byAddress, r.Address)
	}
	return selected
}

// cutByAddress keeps the rows of an address together, since a screen names its owner from all of them.
func cutByAddress(rows []model.AddressRow, offset, limit int) ([]model.AddressRow, show.Page) {
	var groups [][]model.AddressRow
	for _, group := range show.Groups(rows, func(r model.AddressRow) string { return r.Address }) {
		groups = append(groups, group)
	}
	groups, page := show.Cut(groups, offset, limit)
	return slices.Concat(groups...), page
}

// outsideOf names the addresses that the list of guests has, and that none of some networks contains.
func outsideOf(s *session.Session, networks []netip.Prefix, guest string) (lines []string) {
	known := guestaddresses.Open(s, inventory.Last(s))
	for _, p := range guestaddresses.Guests(inventory.Last(s)) {
		for _, text := range known.Listed(p).Addresses {
			address, err := netip.ParseAddr(text)
			isInside := slices.ContainsFunc(networks, func(n netip.Prefix) bool { return n.Contains(address) })
			if err == nil && !isInside && (guest == "" || guest == p.Who()) {
				lines = append(lines, text+" of "+p.Who())
			}
		}
	}
	return lines
}

// Tables shows the addresses to people.
func (l *AddressList) Tables() []show.Table {
	t := column.Show(addressColumns, l.view, l.headline(), onePerOwner(l.Items))
	t = t.Noted(show.If(l.Outside != nil, "Outside permitted_networks: "+show.Few(l.Outside)+"."))
	if l.Returned < l.Total {
		t = t.Noted(l.Page.Note("addresses"))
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
func onePerOwner(rows []model.AddressRow) (joined []model.AddressRow) {
	isRole := func(r model.AddressRow) bool { return r.How == "network" || r.How == "storage" }
	for _, group := range show.Groups(rows, func(r model.AddressRow) string { return r.Address }) {
		show.Sort(group, func(x, y model.AddressRow) int { return model.BoolInt(isRole(x)) - model.BoolInt(isRole(y)) })
		var owners []model.AddressRow
		for _, r := range withDeviceNamed(group) {
			if r.How == "network" { // it serves many, of which Who names only the first
				r.Who = cmp.Or(r.Role, r.Who)
			}
			same := slices.IndexFunc(owners, func(o model.AddressRow) bool { return r.Of != "" && o.Of == r.Of && o.Note == r.Note })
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
func withDeviceNamed(rows []model.AddressRow) []model.AddressRow {
	namesDevice := func(r model.AddressRow) bool {
		return r.MAC == "" && slices.Contains([]string{"network", "storage", "file", "dhcp"}, r.How)
	}
	isMachine := func(r model.AddressRow) bool { return r.Of != "" }
	seen := slices.IndexFunc(rows, func(r model.AddressRow) bool { return r.How == "neighbour" })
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

func distinctAddresses(rows []model.AddressRow) []string {
	return slices.Compact(show.Each(rows, func(r model.AddressRow) string { return r.Address }))
}

// ownerWithNote adds a row's caveat, but not the kernel's state of a neighbour entry.
func ownerWithNote(r model.AddressRow) string {
	if r.Note == "" || r.How == "neighbour" {
		return r.Who
	}
	return r.Who + " (" + r.Note + ")"
}

func addressesInShort(rows []model.AddressRow) string {
	if len(rows) == 0 {
		return "No address is known."
	}
	return "Known addresses: " + show.Few(distinctAddresses(rows)) + "."
}

type listAddressesIn struct {
	toolkit.Common
	toolkit.Listed
	Network string         `json:"network,omitempty" help:"only this network (CIDR); default: all permitted ones" pos:"true"`
	Guest   inventory.Text `json:"guest,omitempty" help:"only this guest"`
	Observe bool           `json:"observe,omitempty" help:"also query running guests and their containers (slower)"`
}

// ListAddressesTool is the tool list_addresses.
var ListAddressesTool = toolkit.Define("list_addresses", "List known IP addresses",
	"Lists the configured and observed IP addresses in the permitted networks with their owners, and reports duplicates. open lists what may hold more addresses. To test one address, use check_ip_availability.",
	toolkit.Policy[listAddressesIn, *AddressList]{MaxBytes: toolkit.MaxList, Columns: column.Describe(addressColumns, "address")},
	func(s *session.Session, in listAddressesIn) (*AddressList, error) {
		networks, err := networks.Choose(s, in.Network)
		if err != nil {
			return nil, err
		}
		b, err := addressbook.Read(s, "")
		if err != nil {
			return nil, err
		}
		view, guest := in.View(), ""
		if in.Guest != "" {
			p, err := inventory.Last(s).Find(in.Guest)
			if err != nil {
				return nil, err
			}
			guest = p.Who()
		}
		if in.Observe {
			b.Observe()
		}
		rows := show.Only(b.Rows(networks...), func(r model.AddressRow) bool { return guest == "" || r.Of == guest })
		if view.Selects() {
			rows = selectAddresses(view, rows)
		}
		out := &AddressList{Open: b.Gaps(), addresses: len(distinctAddresses(rows)), view: view}
		if view != nil && in.Network == "" {
			out.Outside = outsideOf(s, networks, guest)
		}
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
		if toolkit.IsForScreen(s) {
			out.Items, out.Page = cutByAddress(rows, in.Offset, in.Limit)
		} else {
			out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
		}
		column.Record(addressColumns, view, onePerOwner(out.Items))
		if toolkit.ForModel(s, in.Limit) {
			for i := range out.Items {
				out.Items[i].Brief()
			}
		}
		return out, nil
	})
