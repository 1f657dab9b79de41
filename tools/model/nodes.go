package model

import (
	"math"
	"slices"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A Node is one row of list_nodes. Online is absent where the cluster cannot
// tell. Numbers are as the node's pvestatd measured them at most five minutes
// ago; used memory counts the ZFS cache, which get_node_capacity takes apart.
type Node struct {
	NodeUse
	Address    string `json:"address,omitempty"`
	PVEVersion string `json:"pve_version,omitempty"`
	Guests     int    `json:"guests"`
	// ZFSCacheBytes is part of the used memory. Only PVE 9 reports it to the cluster.
	ZFSCacheBytes *int64 `json:"zfs_cache_bytes,omitempty"`
}

// NodeUse is a node, what it has, and what is used of it.
type NodeUse struct {
	Node             string   `json:"node"`
	Cluster          string   `json:"cluster,omitempty"`
	SSHDestination   string   `json:"ssh_destination,omitempty"`
	Online           *bool    `json:"online,omitempty"`
	CPUCount         *int64   `json:"cpu_count,omitempty"`
	CPURatio         *float64 `json:"cpu_ratio,omitempty"`
	MemoryUsedBytes  *int64   `json:"memory_used_bytes,omitempty"`
	MemoryTotalBytes *int64   `json:"memory_total_bytes,omitempty"`
	RootfsUsedBytes  *int64   `json:"rootfs_used_bytes,omitempty"`
	RootfsTotalBytes *int64   `json:"rootfs_total_bytes,omitempty"`
	UptimeS          *int64   `json:"uptime_s,omitempty"`
}

// Reported fills in what the node's pvestatd sent to the whole cluster.
func (n *NodeUse) Reported(r parse.RRDNode) {
	n.CPUCount, n.CPURatio, n.UptimeS = r.CPUs, r.CPU, r.Uptime
	n.MemoryUsedBytes, n.MemoryTotalBytes = r.MemUsed, r.MemTotal
	n.RootfsUsedBytes, n.RootfsTotalBytes = r.RootUsed, r.RootTotal
}

// Nodes returns a row for every node of a cluster, by name, with what the cluster knows.
func Nodes(v ClusterView) []Node {
	guests := map[string]int{}
	for _, g := range v.State.Guests {
		guests[g.Node]++
	}
	return show.Each(NodeNames(v.State), func(name string) Node {
		n := Node{NodeUse: NodeUse{Node: name, Cluster: v.Name}, Guests: guests[name]}
		n.Online, n.Address = Membership(v.State, name)
		if !Offline(v.State, name) {
			n.Reported(v.State.RRD.Nodes[name])
			n.ZFSCacheBytes = Positive(v.State.RRD.Nodes[name].ARCSize)
		}
		return n
	})
}

// NodeNames are the nodes of a cluster, sorted; of a lone node its own name.
func NodeNames(st *parse.State) []string {
	names := show.Each(st.Members.Nodes, func(m parse.Member) string { return m.Name })
	if len(names) == 0 {
		names = append(names, st.Members.Node)
	}
	slices.Sort(names)
	return names
}

// Membership says whether a node is online. A member without quorum sees
// nothing beyond its partition, so of others it cannot tell.
func Membership(st *parse.State, node string) (online *bool, address string) {
	if Lone(st) || node == st.Members.Node {
		online = show.Ptr(true)
	}
	if m := st.Members.Find(node); m != nil {
		address = show.Clean(m.IP)
		if online == nil && (Quorate(st) || m.Online != nil && *m.Online) {
			online = m.Online
		}
	}
	return online, address
}

// Lone reports whether a node is in no cluster.
func Lone(st *parse.State) bool { return st.Members.Cluster == nil }

// Quorate reports whether the member that answered is part of the majority; a
// lone node is.
func Quorate(st *parse.State) bool { return st.Members.HasQuorum() }

// NodeView is what was read of one node; what was not is nil.
type NodeView struct {
	Cluster     ClusterView
	Node        string
	Destination string
	Proc        *parse.NodeProc
	Filesystems []parse.NodeFilesystem
	CPUCelsius  *float64
	// BackingUp is set if a backup task is running. It is read only on a loaded node.
	BackingUp bool
}

func Round(x float64) float64 { return math.Round(x*1000) / 1000 }
