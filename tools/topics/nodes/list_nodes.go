package nodes

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// NodeList is the answer of list_nodes. Quorate is absent without a cluster, or
// with several.
type NodeList struct {
	show.Answer
	Offline []string `json:"offline"`
	Quorate *bool    `json:"quorate,omitempty"`
	show.Page
	Items []model.Node `json:"items"`

	rows   []nodeRow
	counts string // of the rows of all pages
	view   *column.View
}

// A nodeRow is a node as its columns need it.
type nodeRow struct {
	model.Node
	templates                  int
	memoryColour, rootfsColour show.Colour
}

func (n nodeRow) state() string { return nodeState(n.NodeUse) }

var nodeColumns = column.List[nodeRow]{
	{Name: "node", Also: "name", Placement: column.Always, Value: func(n nodeRow) string { return n.Node.Node }},
	{
		Name: "state", Also: "status", Placement: column.Always, Value: nodeRow.state, Choices: []string{"online", "offline", model.Unknown},
		Colour: func(n nodeRow) show.Colour { return show.Either(model.ValueOr(n.Online, false), "", show.Yellow) },
	},
	{Name: "pve_version", Header: "pve", Also: "version", Placement: column.Key, Partial: true, Known: func(n nodeRow) bool { return n.PVEVersion != "" }},
	{Name: "cpu_count", Header: "cpus", Also: "cores", Placement: column.Key},
	{Name: "cpu_ratio", Placement: column.Key},
	{
		Name: "memory", Also: "mem ram", Placement: column.Key, Right: true,
		Value:  func(n nodeRow) string { return show.Memory(n.MemoryUsedBytes, n.MemoryTotalBytes) },
		Size:   func(n nodeRow) *int64 { return n.MemoryUsedBytes },
		Share:  func(n nodeRow) *float64 { return model.Ratio(n.MemoryUsedBytes, n.MemoryTotalBytes) },
		Colour: func(n nodeRow) show.Colour { return n.memoryColour },
	},
	{
		Name: "rootfs", Also: "disk", Right: true,
		Value:  func(n nodeRow) string { return show.Disk(n.RootfsUsedBytes, n.RootfsTotalBytes) },
		Size:   func(n nodeRow) *int64 { return n.RootfsUsedBytes },
		Share:  func(n nodeRow) *float64 { return model.Ratio(n.RootfsUsedBytes, n.RootfsTotalBytes) },
		Colour: func(n nodeRow) show.Colour { return n.rootfsColour },
	},
	{Name: "uptime_s", Header: "up", Also: "uptime", Placement: column.Key},
	{Name: "guests", Placement: column.Key, Number: func(n nodeRow) *float64 { return new(float64(n.Guests - n.templates)) }},
	{Name: "ssh", Partial: true, Value: func(n nodeRow) string { return show.If(n.SSHDestination != n.Node.Node, n.SSHDestination) }},
	{Name: "cluster"},
	{Name: "address", Also: "ip", Placement: column.OnRequest},
}

// nodeRows takes the [judgedMemory] of each node.
func nodeRows(s *session.Session, inv *inventory.Inventory, nodes []model.Node, memory []*float64) (rows []nodeRow) {
	j, templates := toolkit.JudgeOf(s), countTemplates(inv)
	for i, n := range nodes {
		row, subject := nodeRow{Node: n, templates: templates.on(n.NodeUse)}, model.Subject(n.Cluster, "node", n.Node)
		row.rootfsColour = toolkit.ColourOfUsage(j, "NODE_ROOTFS_FULL", subject, model.Ratio(n.RootfsUsedBytes, n.RootfsTotalBytes))
		row.memoryColour = toolkit.ColourOfUsage(j, "NODE_MEM_HIGH", subject, memory[i])
		rows = append(rows, row)
	}
	return rows
}

// judgedMemory is the share that status judges, which leaves out the ZFS cache above its minimum. It only
// colours a cell, so it is nil unless that is shown.
func judgedMemory(s *session.Session, view *column.View, inv *inventory.Inventory, c *inventory.Cluster, node string) *float64 {
	e, err := c.At(node)
	if err != nil || !view.Needs("memory") {
		return nil
	}
	proc, _ := session.Hear(s.Isolated(), e, "node-proc", parse.ParseNodeProc) // without it, the share is unknown
	return judge.NodeMemoryRatio(model.NodeView{Cluster: c.View(inv), Node: node, Proc: proc})
}

// templateCounts holds the number of templates by cluster and node. JSON counts them as guests, and screens do not.
type templateCounts map[[2]string]int

func countTemplates(inv *inventory.Inventory) templateCounts {
	counts := templateCounts{}
	for _, g := range toolkit.InventoryGuests(inv) {
		counts[[2]string{g.Cluster, g.Node}] += model.BoolInt(g.Template)
	}
	return counts
}

func (c templateCounts) on(n model.NodeUse) int { return c[[2]string{n.Cluster, n.Node}] }

func nodeState(n model.NodeUse) string {
	if n.Online == nil {
		return model.Unknown
	}
	return show.Either(*n.Online, "online", "offline")
}

// Tables shows the nodes to people.
func (l *NodeList) Tables() []show.Table {
	const lost = "The cluster has no quorum. Guests cannot be started or changed, and the state of other nodes is unknown."
	rows := make([]nodeRow, len(l.Items))
	copy(rows, l.rows)
	for i, n := range l.Items { // which have been sanitised since
		rows[i].Node = n
	}
	t := column.Show(nodeColumns, l.view, show.Join(" ", l.counts, show.If(!model.ValueOr(l.Quorate, true), lost)), rows)
	return []show.Table{t.Noted(toolkit.PageNote(l.Page, "nodes"), show.If(l.view == nil || l.view.Needs("memory"), l.cacheNote()))}
}

// cacheNote explains why used memory is higher here than where the ZFS cache counts as free.
func (l *NodeList) cacheNote() string {
	var known []string
	unreported := false
	for _, n := range l.Items {
		if n.ZFSCacheBytes != nil {
			known = append(known, show.Size(n.ZFSCacheBytes)+" on "+n.Node)
		} else if n.MemoryUsedBytes != nil {
			unreported = true
		}
	}
	if len(known) > 0 {
		return "Used memory includes the ZFS cache: " + show.Few(known) + "."
	}
	return show.If(unreported, "Used memory includes any ZFS cache; `pvelens capacity` shows it separately.")
}

type listNodesIn struct {
	toolkit.Common
	toolkit.Listed
}

// ListNodesTool is the tool list_nodes.
var ListNodesTool = toolkit.Define("list_nodes", "List Proxmox nodes",
	"Lists the Proxmox nodes with their online state, version, uptime, usage and number of guests. "+
		"Used memory includes the ZFS cache; use get_node_capacity to see what is really free.",
	toolkit.Policy[listNodesIn, *NodeList]{MaxBytes: toolkit.MaxList, Columns: column.Describe(nodeColumns, "node")},
	toolkit.With(toolkit.Inventory(0), func(s *session.Session, inv *inventory.Inventory, in listNodesIn) (*NodeList, error) {
		out := &NodeList{view: in.View()}
		var rows []model.Node
		var memory []*float64
		for _, c := range inv.Clusters {
			inventory.MissOfflineNodes(s, c, "")
			inventory.ReadOtherNumbers(s, c)
			more := model.Nodes(c.View(inv))
			shares := make([]*float64, len(more))
			concurrent.Parallel(more, func(i int, n model.Node) {
				inventory.MissUnmeasured(s, inventory.Site{Cluster: c, Node: n.Node}, "its usage is unknown or stale")
				concurrent.Together(
					func() { more[i].SSHDestination, more[i].PVEVersion = c.Destination(n.Node), versionOf(s, c, n.Node) },
					func() { shares[i] = judgedMemory(s, out.view, inv, c, n.Node) },
				)
			})
			rows, memory = append(rows, more...), append(memory, shares...)
		}
		if len(inv.Clusters) == 1 && !inv.Clusters[0].Lone {
			out.Quorate = show.Ptr(model.Quorate(inv.Clusters[0].State))
		}
		off := show.Only(rows, func(n model.Node) bool { return n.Online != nil && !*n.Online })
		out.Offline = show.Each(off, func(n model.Node) string { return n.Node })
		chosen := column.Select(nodeColumns, out.view, nodeRows(s, inv, rows, memory))
		out.counts = toolkit.CountByState("node", show.ProblemsFirst(chosen, func(n nodeRow) bool { return !model.ValueOr(n.Online, false) }), nodeRow.state)
		out.rows, out.Page = show.Cut(chosen, in.Offset, in.Limit)
		out.Items = show.Each(out.rows, func(n nodeRow) model.Node { return n.Node })
		column.Record(nodeColumns, out.view, out.rows)
		if toolkit.ForModel(s, in.Limit) {
			show.Without(out.Items, "ssh_destination")
		}
		return out, nil
	}))

// versionOf reads a node's PVE version.
func versionOf(s *session.Session, c *inventory.Cluster, node string) string {
	e, _ := inventory.EntryOf(s, c, node)
	if e == nil {
		return ""
	}
	p := session.Tell(s, e, "node-packages", parse.ParsePackages)
	if p.Ok && p.Value.PVE == "" {
		s.Miss(node, session.Errorf(show.Internal, "node-packages: pve-manager is not fully installed"))
	}
	return show.Clean(p.Value.PVE)
}
