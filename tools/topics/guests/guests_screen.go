package guests

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// Tables shows the guests to people.
func (l *Guests) Tables() []show.Table {
	cut := toolkit.PageNote(l.Page, show.If(l.busiest, "running ")+"guests")
	if l.Period != nil {
		return []show.Table{l.Period.table(l.Sentence).Noted(cut)}
	}
	if !l.busiest {
		return []show.Table{l.listTable().Noted(cut)}
	}
	rows := l.Items
	ranking := column.Table(l.Sentence, rows, column.List[GuestInUse]{
		{Name: "guest", Value: GuestInUse.label}, {Name: "node"},
		{Name: "memory", Right: true, Value: GuestInUse.memoryCell}, {Name: "cpu_ratio", Header: "cpu"},
		{Name: "cpu_count", Header: "cores"}, {Name: "waits_ratio", Header: "wait"},
		{Name: "disk", Right: true, Value: func(g GuestInUse) string { return rateCell(g.DiskRate()) }},
		{Name: "net", Right: true, Value: func(g GuestInUse) string { return rateCell(g.NetworkRate()) }},
	}).Noted(cut)
	ranking.KeyColumns = []string{"guest", "memory", "cpu", "disk", "net"}
	ranking.PreferredColumns = []string{"wait", "node", "cores"}
	if l.by == "wait" {
		ranking.KeyColumns = append(ranking.KeyColumns, "wait")
	}
	ranking.Colours = show.Each(rows, func(g GuestInUse) map[string]show.Colour { return map[string]show.Colour{"memory": g.memoryColour} })
	if l.Inside != nil {
		if l.by != "cpu" && l.by != "memory" {
			ranking = ranking.Noted("Its services and containers are sorted by CPU, because only their CPU and memory are measured.")
		}
		return append([]show.Table{ranking}, l.Inside.Screen()...)
	}
	if len(rows) > 1 {
		ranking = ranking.Noted("CPU is the share of the guest's own cores. WAIT is the share of the time in which it waited for the CPU, a disk or memory.", rateNote(rows))
	}
	return []show.Table{ranking}
}

// orderNotes explain the orders that a column's cells do not make obvious.
var orderNotes = map[string]string{
	"cpu":    "CPU is the number of cores in use.",
	"memory": "The order is by memory in use; `--sort max-memory` gives that by memory assigned.",
	"disk":   "The fullest disk comes first.",
}

// byVMID returns the rows in the order of the VMIDs that begin them, unless another was asked for.
func (l *Guests) byVMID() []GuestInUse {
	rows := slices.Clone(l.Items)
	if !l.view.IsOrdered() && (l.by == "" || l.by == "node") {
		show.Sort(rows, func(a, b GuestInUse) int { return cmp.Or(cmp.Compare(a.guest.Cluster, b.guest.Cluster), a.VMID-b.VMID) })
	}
	return rows
}

// orderForScreen must precede a limit, which then keeps the top of the table.
func (l *Guests) orderForScreen() {
	if l.view.IsScreen() {
		l.Items = column.ScreenOrder(guestColumns, l.view, l.byVMID())
	}
}

func (l *Guests) listTable() show.Table {
	rows := l.byVMID()
	full := show.Each(show.Only(rows, func(g GuestInUse) bool { return g.memoryColour != "" }), GuestInUse.label)
	title := show.Join(" ", l.Sentence, show.If(len(rows) > 0, orderNotes[l.by]))
	t := column.Show(guestColumns, l.view, title, rows).Noted(show.If(len(full) > 0, "Low on memory: "+show.Few(full)+"."), stateAgeNote(show.Each(rows, func(g GuestInUse) model.Guest { return g.guest })))
	lacksUsage := func(g GuestInUse) bool { return g.Type == "qemu" && g.State == model.Running }
	if l.view.Names("disk") && slices.ContainsFunc(rows, lacksUsage) {
		t = t.Noted("DISK is the root disk. Proxmox VE does not know how full that of a VM is; `pvelens show NAME` asks the VM.")
	}
	if l.view.Names("agent") {
		t = t.Noted("AGENT is the setting of a VM, and does not show whether an agent is installed.")
	}
	if l.view.Names("os") {
		t = t.Noted("OS is the configured type. For versions, and the distribution in a VM, run `pvelens settings os`.")
	}
	if l.view != nil && !l.view.Needs("address") {
		return t
	}
	return t.Noted(l.addressAges()...).Noted(l.Hint)
}

// UncheckedNodes names the nodes that have not confirmed the states of the listed guests.
func (l *Guests) UncheckedNodes() (nodes []string) {
	for _, g := range l.Items {
		if g.guest.StatusAgeS != nil {
			nodes = show.AppendOnce(nodes, g.guest.Node)
		}
	}
	return nodes
}

// stateAgeNote names the nodes that have not confirmed the states of their guests, or is empty.
func stateAgeNote(guests []model.Guest) string {
	var nodes []string
	oldest := int64(1)
	for _, g := range guests {
		if g.StatusAgeS != nil {
			nodes, oldest = show.AppendOnce(nodes, g.Node), max(oldest, *g.StatusAgeS)
		}
	}
	return show.If(nodes != nil, fmt.Sprintf("States on %s could not be checked, and were recorded %d s ago.", show.Few(nodes), oldest))
}

// addressAges says whose addresses are remembered, the most recent first.
func (l *Guests) addressAges() (lines []string) {
	remembered := show.Only(l.Items, func(g GuestInUse) bool { return g.AddressAgeS != nil })
	show.Sort(remembered, func(a, b GuestInUse) int { return cmp.Compare(*a.AddressAgeS, *b.AddressAgeS) })
	for age, guests := range show.Groups(remembered, func(g GuestInUse) string { return show.Ago(*g.AddressAgeS) }) {
		lines = append(lines, age+": "+strings.Join(show.Each(guests, func(g GuestInUse) string { return show.ID(g.Name) }), ", "))
	}
	return show.Beside("Address last seen", lines...)
}
