package nodes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/nodestatus"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// CapacityList is the answer of get_node_capacity.
type CapacityList struct {
	show.Answer
	show.Page
	Items []judge.Capacity `json:"items"`

	templates templateCounts
}

// Sentence says where there is most memory for a new guest.
func (l *CapacityList) Sentence() string {
	var unknown []string
	room := slices.DeleteFunc(slices.Clone(l.Items), func(c judge.Capacity) bool {
		if c.MemoryForNewGuestsBytes == nil {
			unknown = append(unknown, c.Node)
		}
		return c.MemoryForNewGuestsBytes == nil
	})
	show.Sort(room, func(a, b judge.Capacity) int {
		return cmp.Compare(*b.MemoryForNewGuestsBytes, *a.MemoryForNewGuestsBytes)
	})
	left := show.Each(room, func(c judge.Capacity) string {
		return show.ID(c.Node) + " " + show.Size(c.MemoryForNewGuestsBytes) + show.If(c.Maintenance, " (in maintenance)")
	})
	return l.Part("nodes") + "Memory for new guests: " + show.Join("; ", show.Few(left), show.If(len(unknown) > 0, "unknown on "+show.Few(unknown))) + "."
}

// Tables compares the nodes, or shows the details of the only one.
func (l *CapacityList) Tables() []show.Table {
	head := show.Table{Title: l.Sentence()}
	details := l.nodeTables()
	if len(l.Items) > 1 {
		rows := show.ProblemsFirst(l.Items, func(c judge.Capacity) bool { return len(c.Findings) > 0 || !model.ValueOr(c.Online, false) })
		head = column.Table(l.Sentence(), rows, column.List[judge.Capacity]{
			{Name: "node"}, {Name: "cluster"},
			{Name: "state", Value: func(c judge.Capacity) string { return nodeState(c.NodeUse) }},
			{Name: "cpu_count", Header: "cpus"}, {Name: "cpu_ratio", Header: "cpu"},
			{Name: "memory", Right: true, Value: func(c judge.Capacity) string { return show.Memory(c.MemoryUsedBytes, c.MemoryTotalBytes) }},
			{Name: "rootfs", Right: true, Value: func(c judge.Capacity) string { return show.Memory(c.RootfsUsedBytes, c.RootfsTotalBytes) }},
			{Name: "temp", Right: true, Value: func(c judge.Capacity) string { return show.Count(c.CPUTemperatureC, "°C") }},
			{Name: "swap", Right: true, Value: func(c judge.Capacity) string { return show.Memory(c.SwapUsedBytes, model.Positive(c.SwapTotalBytes)) }},
		}).Noted("Used memory includes any ZFS cache. For details, run `pvelens capacity NODE`.")
		for i := range details {
			details[i].WideOnly = "each node's load, sensors and filesystems"
		}
	}
	found := judge.Found{Findings: slices.Concat(show.Each(l.Items, func(c judge.Capacity) []judge.Finding { return c.Findings })...)}
	return append(found.Below(head.Noted(toolkit.PageNote(l.Page, "nodes"))), details...)
}

func (l *CapacityList) nodeTables() (out []show.Table) {
	named := func(name, value string) string { return show.If(value != "", name+" "+value) }
	for _, c := range l.Items {
		t := show.Table{Title: c.Node, Columns: []string{"resource", ">used", ">total", "notes"}}
		if c.Online != nil && !*c.Online {
			t.Title += " (offline)"
		}
		t.Title += show.If(c.Maintenance, " (in maintenance)")
		row := func(cells ...string) {
			if strings.Join(cells[1:], "") != "" {
				t.Rows = append(t.Rows, cells)
			}
		}
		load := show.Join(" ", show.Count(c.Load1, ""), show.Count(c.Load5, ""), show.Count(c.Load15, ""))
		cores, memory := show.Count(c.CPUCount, "cores"), show.Size(c.MemoryTotalBytes)
		row("cpu", show.Percent(c.CPURatio), cores, show.Join(", ", named("load", load), show.Count(c.CPUTemperatureC, "°C")))
		row("memory", show.Size(c.MemoryUsedBytes), memory, c.MemoryNote)
		if c.ZFSCacheBytes != nil {
			cache := "cache " + show.Size(c.ZFSCacheBytes) + ", minimum " + show.Size(c.ZFSCacheMinBytes)
			row("  with least ZFS cache", show.Size(c.MemoryUsedWithoutCacheBytes), memory, cache)
		}
		row("  for new guests", "", show.Size(c.MemoryForNewGuestsBytes), "")
		row("swap", show.Size(c.SwapUsedBytes), show.Size(c.SwapTotalBytes), "")
		row("rootfs", show.Size(c.RootfsUsedBytes), show.Size(c.RootfsTotalBytes), "")
		row("guests"+show.If(c.GuestsRunning != nil, " running"), show.Count(c.GuestsRunning, ""), fmt.Sprint(c.GuestsTotal-l.templates.on(c.NodeUse)), "")
		row("configured cores", show.Count(c.ConfiguredCPUs, ""), cores, show.Count(c.CPUOvercommitRatio, "times"))
		row("configured memory", show.Size(c.ConfiguredMemoryBytes), memory, show.Count(c.MemoryOvercommitRatio, "times"))
		cpu, io, mem := show.Count(c.PressureCPU, ""), show.Count(c.PressureIO, ""), show.Count(c.PressureMem, "")
		row("pressure", "", "", show.Join(" ", named("cpu", cpu), named("io", io), named("memory", mem)))
		out = append(append(out, t), c.HardwareTables()...)
	}
	return out
}

type getNodeCapacityIn struct {
	toolkit.Common
	toolkit.Listed
	Node string `json:"node,omitempty" help:"node name, SSH destination or FQDN (default: all nodes)" pos:"true"`
}

// GetNodeCapacityTool is the tool get_node_capacity.
var GetNodeCapacityTool = toolkit.Define("get_node_capacity", "Show node capacity",
	"Returns CPU load, memory, swap, ZFS cache, mounted filesystems and sensors (temperature, fans, power, GPU load) for each node, and how much "+
		"is assigned to guests. Use it to see whether a node is overloaded or has room for another VM. "+
		"For storage space, use list_storage.",
	toolkit.Policy[getNodeCapacityIn, *CapacityList]{
		MaxBytes:  toolkit.MaxConcise / 2,
		FirstToGo: "Items.Filesystems:6 Items.Sensors:6 Items.Filesystems:0 Items.Sensors:0 Items:1",
	},
	toolkit.With(toolkit.Inventory(inventory.NeedHA|inventory.NeedLive), func(s *session.Session, inv *inventory.Inventory, in getNodeCapacityIn) (*CapacityList, error) {
		sites, err := inventory.ChooseSites(s, inv, in.Node)
		if err != nil {
			return nil, err
		}
		out := &CapacityList{templates: countTemplates(inv)}
		sites, out.Page = show.Cut(sites, in.Offset, in.Limit)
		out.Items = concurrent.Each(sites, func(at inventory.Site) judge.Capacity {
			unreportedGuestsOf(s, at)
			var capacity judge.Capacity
			var h hardware
			concurrent.Together(
				func() { capacity = judge.NodeCapacity(nodestatus.Read(s, inv, at), toolkit.JudgeOf(s)) },
				func() { h = hardwareOf(s, at) },
			)
			h.addTo(&capacity)
			return capacity
		})
		if toolkit.ForModel(s, in.Limit) {
			show.Without(out.Items, "ssh_destination", "kernel", "time_zone", "load_5", "load_15",
				"memory_available_bytes", "zfs_cache_min_bytes", "zfs_cache_max_bytes", "rootfs_available_bytes")
			for _, c := range out.Items {
				show.Without(c.Filesystems, "source", "used_bytes") // the ratio tells it
			}
		}
		return out, nil
	}))

// unreportedGuestsOf says where the running guests cannot be summed.
func unreportedGuestsOf(s *session.Session, at inventory.Site) {
	inventory.MissUnmeasured(s, at, "the resources assigned to its guests are unknown or stale")
	_, told := at.Cluster.State.RRD.Nodes[at.Node]
	if g := at.Cluster.Stateless(at.Node, false); told && len(g) > 0 && !model.Offline(at.Cluster.State, at.Node) {
		s.Miss(at.Node, session.Errorf(show.Internal, "pvestatd on %s does not report %s (%d in total), so the resources "+
			"assigned to running guests are unknown", at.Node, show.Guest(g[0].Type, g[0].VMID, ""), len(g)))
	}
}
