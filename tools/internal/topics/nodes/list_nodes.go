package nodes

import (
	"strconv"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/model/column"
	"pvelens/tools/internal/toolkit"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// NodeList is the answer of list_nodes. Quorate is absent without a cluster, or
// with several.
type NodeList struct {
	show.Answer
	Offline []string `json:"offline"`
	Quorate *bool    `json:"quorate,omitempty"`
	show.Page
	Items []estate.Node `json:"items"`

	templates templateCounts
}

// templateCounts holds the number of templates by cluster and node. JSON counts them as guests, and screens do not.
type templateCounts map[[2]string]int

func countTemplates(inv *ask.Inventory) templateCounts {
	counts := templateCounts{}
	for _, g := range toolkit.InventoryGuests(inv) {
		counts[[2]string{g.Cluster, g.Node}] += estate.BoolInt(g.Template)
	}
	return counts
}

func (c templateCounts) on(n estate.NodeUse) int { return c[[2]string{n.Cluster, n.Node}] }

func nodeState(n estate.NodeUse) string {
	if n.Online == nil {
		return estate.Unknown
	}
	return show.Either(*n.Online, "online", "offline")
}

// Tables shows the nodes to people.
func (l *NodeList) Tables() []show.Table {
	const lost = "The cluster has no quorum. Guests cannot be started or changed, and the state of other nodes is unknown."
	state := func(n estate.Node) string { return nodeState(n.NodeUse) }
	rows := show.ProblemsFirst(l.Items, func(n estate.Node) bool { return !estate.ValueOr(n.Online, false) })
	headline := show.Join(" ", toolkit.CountByState(l.Page, "node", rows, state), show.If(!estate.ValueOr(l.Quorate, true), lost))
	t := column.Table(headline, rows, column.List[estate.Node]{
		{Name: "node"}, {Name: "state", Value: state}, {Name: "pve_version", Header: "pve"}, {Name: "cpu_count", Header: "cpus"},
		{Name: "cpu_ratio", Header: "cpu"},
		{Name: "memory", Right: true, Value: func(n estate.Node) string { return show.Memory(n.MemoryUsedBytes, n.MemoryTotalBytes) }},
		{Name: "rootfs", Right: true, Value: func(n estate.Node) string { return show.Disk(n.RootfsUsedBytes, n.RootfsTotalBytes) }},
		{Name: "uptime_s", Header: "up"},
		{Name: "guests", Right: true, Value: func(n estate.Node) string { return strconv.Itoa(n.Guests - l.templates.on(n.NodeUse)) }},
		{Name: "ssh", Value: func(n estate.Node) string { return show.If(n.SSHDestination != n.Node, n.SSHDestination) }},
		{Name: "cluster"},
	}).Noted(toolkit.PageNote(l.Page, "nodes"), l.cacheNote())
	t.KeyColumns = []string{"node", "state", "pve", "cpus", "cpu", "memory", "up", "guests"}
	return []show.Table{t}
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
	toolkit.Policy[listNodesIn, *NodeList]{MaxBytes: toolkit.MaxList},
	toolkit.With(toolkit.Inventory(0), func(s *ask.Session, inv *ask.Inventory, in listNodesIn) (*NodeList, error) {
		out := &NodeList{templates: countTemplates(inv)}
		var rows []estate.Node
		for _, c := range inv.Clusters {
			s.OfflineNodes(c, "")
			s.OtherNumbers(c)
			more := estate.Nodes(c.View(inv))
			ask.Parallel(more, func(i int, n estate.Node) {
				s.Unmeasured(ask.Site{Cluster: c, Node: n.Node}, "its usage is unknown or stale")
				more[i].SSHDestination, more[i].PVEVersion = c.Destination(n.Node), versionOf(s, c, n.Node)
			})
			rows = append(rows, more...)
		}
		if len(inv.Clusters) == 1 && !inv.Clusters[0].Lone {
			out.Quorate = show.Ptr(estate.Quorate(inv.Clusters[0].State))
		}
		off := show.Only(rows, func(n estate.Node) bool { return n.Online != nil && !*n.Online })
		out.Offline = show.Each(off, func(n estate.Node) string { return n.Node })
		out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
		if toolkit.ForModel(s, in.Limit) {
			show.Without(out.Items, "ssh_destination")
		}
		return out, nil
	}))

// versionOf reads a node's PVE version.
func versionOf(s *ask.Session, c *ask.Cluster, node string) string {
	e, _ := s.EntryOf(c, node)
	if e == nil {
		return ""
	}
	p := ask.Tell(s, e, "node-packages", parse.ParsePackages)
	if p.Ok && p.Value.PVE == "" {
		s.Miss(node, ask.Errorf(show.Internal, "node-packages: pve-manager is not fully installed"))
	}
	return show.Clean(p.Value.PVE)
}
