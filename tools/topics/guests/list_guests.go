package guests

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

// GuestList is the answer of list_guests.
type GuestList struct {
	show.Answer
	Running int `json:"running"`
	Unknown int `json:"unknown"`
	show.Page
	Items []model.Guest `json:"items"`
	// Hint says how to get what a concise result leaves out.
	Hint string `json:"note,omitempty"`

	by     string // the measure that the rows are ranked by
	counts string // of the rows of all pages
	// screen is set for lxc and vms, which look as guests does.
	screen   *Guests
	selected []GuestInUse // the rows of all pages
}

// Tables shows the guests to people.
func (l *GuestList) Tables() []show.Table {
	if l.screen != nil && l.by != byTraffic {
		return []show.Table{l.everydayTable()}
	}
	rows := show.ProblemsFirst(l.Items, func(g model.Guest) bool {
		return l.by == "" && g.Status != model.Running && g.Status != model.Stopped
	})
	return []show.Table{column.Table(show.Join(" ", l.InShort, l.counts), rows, l.columns()).Noted(stateAgeNote(rows), toolkit.PageNote(l.Page, "guests"))}
}

func countGuests(rows []model.Guest) string {
	guests := show.Only(rows, func(g model.Guest) bool { return !g.Template })
	templates := len(rows) - len(guests)
	counts := show.If(len(guests) > 0 || templates == 0, toolkit.CountByState("guest", guests, func(g model.Guest) string { return g.Status }))
	return show.Join(" ", counts, show.If(templates > 0, show.Many(templates, "template")+"."))
}

// everydayTable names templates below the guests, unless there are only templates.
func (l *GuestList) everydayTable() show.Table {
	screen := *l.screen
	isGuest := func(g GuestInUse) bool { return !g.guest.Template }
	guests := show.Only(l.selected, isGuest)
	templates := show.Only(screen.Items, func(g GuestInUse) bool { return g.guest.Template })
	if len(guests) == 0 && len(l.selected) > 0 {
		screen.Sentence, templates = show.Many(len(l.selected), "template")+".", nil
	} else {
		screen.Items = show.Only(screen.Items, isGuest)
		screen.Sentence = show.Join(" ", l.InShort, sumUp(guests))
	}
	names := show.Few(show.Each(templates, GuestInUse.label))
	counted := show.Either(len(guests) < len(l.selected), "guests and templates", "guests")
	return screen.listTable().Noted(show.If(names != "", "Templates: "+names+"."), toolkit.PageNote(l.Page, counted))
}

// selectRows applies the view of lxc or vms, and keeps the rows for their screen.
func (l *GuestList) selectRows(s *session.Session, view *column.View, rows []model.Guest, bySubject map[string]*inventory.Place) []model.Guest {
	known := guestaddresses.Open(s, inventory.Last(s))
	places := show.Each(rows, func(g model.Guest) *inventory.Place { return bySubject[g.Subject()] })
	if view.Needs("address") || !view.HasColumns() { // the usual JSON has addresses too
		known.ReadForList(places)
		places = askForAddresses(s, view, known, places)
		known.Save()
	}
	l.screen = &Guests{Items: column.Select(guestColumns, view, guestRows(s, view, known, places, l.by)), by: l.by, view: view}
	l.screen.orderForScreen()
	l.screen.Hint = unknownAddressHint(s, known, placesOf(l.screen.Items, places))
	all := model.Index(rows, (*model.Guest).Subject)
	return show.Each(l.screen.Items, func(g GuestInUse) model.Guest { return *all[g.guest.Subject()] })
}

func (l *GuestList) columns() column.List[model.Guest] {
	type guestColumn = column.Column[model.Guest]
	columns := column.List[model.Guest]{
		{Name: "guest", Value: func(g model.Guest) string { return show.Guest(g.Type, g.VMID, g.Name) }},
		{Name: "node"}, {Name: "status", Header: "state"}, {Name: "tags"}, {Name: "pool"}, {Name: "lock"}, {Name: "cluster"},
		{Name: "notes", Value: func(g model.Guest) string {
			return show.Join(", ", show.If(g.Template, "template"), show.If(g.LastStatus != "", "last seen "+g.LastStatus), show.If(g.HAState != "", "HA "+g.HAState))
		}},
	}
	cpu, memory, up := guestColumn{Name: "cpu_ratio"}, guestColumn{Name: "memory_used_bytes", Header: "memory"}, guestColumn{Name: "uptime_s", Header: "up"}
	switch detailed := len(l.Sources) > 0; {
	case l.by == byTraffic:
		return append(columns, guestColumn{Name: "net_in_bytes", Header: "received"}, guestColumn{Name: "net_out_bytes", Header: "sent"}, up)
	case detailed:
		return append(columns, cpu, memory, guestColumn{Name: "memory_total_bytes", Header: "max memory"},
			guestColumn{Name: "disk_used_bytes", Header: "disk"}, guestColumn{Name: "disk_total_bytes", Header: "max disk"}, up)
	case l.by != "":
		return append(columns, cpu, memory, guestColumn{Name: "waits_ratio", Header: "wait"})
	}
	return append(columns, cpu, memory, up)
}

type listGuestsIn struct {
	toolkit.Common
	toolkit.Listed
	Node     string `json:"node,omitempty" help:"only on this node"`
	Type     string `json:"type,omitempty" help:"only LXC guests or only VMs" enum:"lxc,qemu"`
	Status   string `json:"status,omitempty" help:"only in this state" enum:"running,stopped,paused,suspended,io-error,unknown"`
	Tag      string `json:"tag,omitempty" help:"only with this tag"`
	Pool     string `json:"pool,omitempty" help:"only in this pool"`
	Name     string `json:"name,omitempty" help:"only names containing this text"`
	Template *bool  `json:"template,omitempty" help:"true: only templates; false: no templates"`
	By       string `json:"by,omitempty" help:"busiest first" enum:"cpu,memory,wait,traffic"`
}

// chooses compares tags and names without regard to case.
func (in listGuestsIn) chooses(g model.Guest) bool {
	return (in.Node == "" || g.Node == in.Node) &&
		(in.Type == "" || g.Type == in.Type) &&
		(in.Status == "" || g.Status == in.Status) &&
		(in.Pool == "" || strings.EqualFold(g.Pool, in.Pool)) &&
		(in.Template == nil || g.Template == *in.Template) &&
		(in.Tag == "" || slices.ContainsFunc(g.Tags, func(t string) bool { return strings.EqualFold(t, in.Tag) })) &&
		strings.Contains(strings.ToLower(g.Name), strings.ToLower(in.Name))
}

// checkNames rejects a pool or tag that does not exist, so that a typo does not look like
// an empty result.
func (in listGuestsIn) checkNames(inv *inventory.Inventory) error {
	pools, tags := poolsAndTags(inv)
	return cmp.Or(lookup.RequireName("pool", in.Pool, pools), lookup.RequireName("tag", in.Tag, tags))
}

// noteNames lets a pool or tag that is called none or unknown win over those keywords.
func noteNames(view *column.View, inv *inventory.Inventory) {
	pools, tags := poolsAndTags(inv)
	view.Exist("pool", pools)
	view.Exist("tags", tags)
}

func poolsAndTags(inv *inventory.Inventory) (pools, tags []string) {
	for _, c := range inv.Clusters {
		for _, pool := range c.Pools {
			pools = append(pools, pool.Name)
		}
		for _, config := range c.Configs {
			tags = append(tags, config.Current.Tags...)
		}
	}
	return pools, tags
}

// ListGuestsTool is the tool list_guests.
var ListGuestsTool = toolkit.Define("list_guests", "List VMs and LXC guests",
	"Lists VMs and LXC containers with node, state, tags, pool, addresses, OS type, privilege and passed-through devices. "+
		"detail=detailed adds usage, autostart, dhcp, agent, vlan, bridge, mac, storage and DHCP addresses. For Docker containers, use list_guest_containers.",
	toolkit.Policy[listGuestsIn, *GuestList]{MaxBytes: toolkit.MaxList, Columns: column.Describe(guestColumns, "guest")},
	toolkit.With(toolkit.Inventory(inventory.NeedConfigs|inventory.NeedPools|inventory.NeedHA|inventory.NeedLive), func(s *session.Session, inv *inventory.Inventory, in listGuestsIn) (*GuestList, error) {
		at, clusters, err := inv.Narrow(in.Node)
		if err != nil {
			return nil, err
		}
		in.Node = at.Node
		if s.IsComplete() {
			if err := in.checkNames(inv); err != nil {
				return nil, err
			}
		}
		var rows []model.Guest
		places := map[string]*inventory.Place{}
		for _, c := range clusters {
			inventory.MissOfflineNodes(s, c, at.Node)
			rows = append(rows, show.Only(model.Guests(c.View(inv), !toolkit.InBrief(s) || in.By != ""), in.chooses)...)
			for _, p := range inv.Places(c) {
				places[p.Subject()] = p
			}
		}
		out := &GuestList{by: in.By}
		if !toolkit.InBrief(s) || in.By == byTraffic {
			addTraffic(rows, places)
		}
		view := in.View()
		noteNames(view, inv)
		isFiltered := cmp.Or(in.Node, in.Type, in.Status, in.Tag, in.Pool, in.Name) != ""
		if view.Filters() { // before the busiest is named
			rows = out.selectRows(s, view, rows, places)
		}
		compared := comparison{isFiltered: isFiltered, isPartial: !s.IsComplete()}
		if in.By == byTraffic {
			out.InShort = rankByTraffic(rows, compared)
		} else if in.By != "" {
			out.InShort = rankGuests(rows, places, in.By, compared)
		}
		if view != nil {
			rows = out.selectRows(s, view, rows, places)
			out.selected = out.screen.Items
			out.screen.Items, _ = show.Cut(out.selected, in.Offset, in.Limit)
		}
		for _, g := range rows {
			out.Running += model.BoolInt(g.Status == model.Running)
			out.Unknown += model.BoolInt(g.Status == model.Unknown)
		}
		out.counts = countGuests(rows)
		out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
		if in.By == byTraffic && toolkit.InBrief(s) {
			show.Without(out.Items, "cpu_count", "cpu_ratio", "memory_used_bytes", "memory_total_bytes", "disk_used_bytes", "disk_total_bytes")
		} else if in.By != "" && toolkit.InBrief(s) {
			show.Without(out.Items, "disk_used_bytes", "disk_total_bytes", "uptime_s")
		} else {
			out.addSetup(s, places)
		}
		if view != nil {
			column.RecordItems(guestColumns, view, out.screen.Items, out.Items)
		}
		return out, nil
	}))
