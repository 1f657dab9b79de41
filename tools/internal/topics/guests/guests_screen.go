package guests

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/estate"
	"pvelens/tools/internal/model/column"
	"pvelens/tools/show"
)

// Tables shows the guests to people.
func (l *Guests) Tables() []show.Table {
	if l.Period != nil {
		return []show.Table{l.Period.table(l.Sentence)}
	}
	rows := show.ProblemsFirst(l.Items, func(g GuestInUse) bool { return g.State != estate.Running && g.State != estate.Stopped })
	if !l.busiest {
		return []show.Table{l.listTable(rows)}
	}
	ranking := column.Table(l.Sentence, rows, column.List[GuestInUse]{
		{Name: "guest", Value: GuestInUse.label}, {Name: "node"}, {Name: "state"},
		{Name: "memory", Right: true, Value: GuestInUse.memoryCell}, {Name: "cpu_ratio", Header: "cpu"},
		{Name: "cpu_count", Header: "cores"}, {Name: "waits_ratio", Header: "wait"},
	})
	ranking.KeyColumns = []string{"guest", "state", "memory", "cpu"}
	if l.Inside != nil {
		return append([]show.Table{ranking}, l.Inside.Screen()...)
	}
	if len(rows) > 1 {
		ranking = ranking.Noted("CPU is the share of the guest's own cores. WAIT is the share of the time in which it waited for the CPU, a disk or memory.")
	}
	return []show.Table{ranking}
}

// listTable keeps the column by which the guests are sorted at any width.
func (l *Guests) listTable(rows []GuestInUse) show.Table {
	t := column.Table(l.Sentence, rows, column.List[GuestInUse]{
		{Name: "guest", Value: GuestInUse.label},
		{Name: "node"},
		{Name: "state"},
		{Name: "memory", Right: true, Value: GuestInUse.memoryCell},
		{Name: "cpu", Right: true, Value: l.cpuCell},
		{Name: "address", Value: func(g GuestInUse) string { return strings.Join(g.Addresses, " ") }},
		{Name: "disk", Right: true, Value: GuestInUse.diskCell},
		{Name: "uptime", Right: true, Value: func(g GuestInUse) string { return show.Elapsed(g.guest.UptimeS) }},
		{Name: "cpu_count", Header: "cores"},
		{Name: "waits_ratio", Header: "wait"},
		{Name: "autostart", Value: func(g GuestInUse) string { return show.YesNo(g.guest.OnBoot) }},
		{Name: "tags", Value: func(g GuestInUse) string { return strings.Join(show.IDs(g.guest.Tags), ", ") }},
	})
	t.KeyColumns = []string{"guest", "state", "memory", "cpu", "address"}
	switch l.by {
	case "cpu":
		t.Title += show.If(len(rows) > 0, " CPU is the number of cores in use.")
	case "disk", "uptime", "wait":
		t.KeyColumns = []string{"guest", "state", "address", l.by}
	}
	lacksUsage := func(g GuestInUse) bool { return g.Type == "qemu" && g.State == estate.Running }
	if l.by == "disk" && slices.ContainsFunc(rows, lacksUsage) {
		t = t.Noted("DISK is the root disk. Proxmox VE does not know how full that of a VM is; `pvelens show NAME` asks the VM.")
	}
	return t.Noted(l.addressAges()...).Noted(l.Hint)
}

func (g GuestInUse) memoryCell() string { return show.If(g.Used != nil, show.Memory(g.Used, g.Total)) }

func (g GuestInUse) diskCell() string {
	return show.Memory(g.guest.DiskUsedBytes, g.guest.DiskTotalBytes)
}

// cpuCell shows CPU usage as it is sorted.
func (l *Guests) cpuCell(g GuestInUse) string {
	if l.by == "cpu" && g.CPURatio != nil {
		return fmt.Sprintf("%.2f", g.amount("cpu"))
	}
	return show.Share(g.CPURatio)
}

// addressAges says whose addresses are remembered, the most recent first.
func (l *Guests) addressAges() (lines []string) {
	remembered := show.Only(l.Items, func(g GuestInUse) bool { return g.AddressAgeS != nil })
	slices.SortStableFunc(remembered, func(a, b GuestInUse) int { return cmp.Compare(*a.AddressAgeS, *b.AddressAgeS) })
	for age, guests := range show.Groups(remembered, func(g GuestInUse) string { return show.Ago(*g.AddressAgeS) }) {
		lines = append(lines, age+": "+strings.Join(show.Each(guests, func(g GuestInUse) string { return show.ID(g.Name) }), ", "))
	}
	return show.Beside("Address last seen", lines...)
}
