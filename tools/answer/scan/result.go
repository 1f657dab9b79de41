package scan

import (
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/routine"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Result is everything that a scan read and found. While the scan runs, checks may read only
// Inv and Guests.
type Result struct {
	Inv      *inventory.Inventory
	Clusters []*Cluster
	Guests   []model.Guest // of all clusters
	Runtimes []model.RuntimeAnswer
	// Places are those that gave the answers in Runtimes.
	Places []*docker.DockerPlace
	// Hosts holds the services of each node, followed by its guests, then of the Docker hosts. What
	// could not be read is in their Unread, and not necessarily among the session's problems.
	Hosts    []services.Host
	Findings []judge.Finding
	Leads    judge.Leads
	Record   judge.ScanRecord
	// Work is the routine work in progress, which Findings already allow for.
	Work *routine.Work
	// Sites is empty unless probing is on.
	Sites []uptime.Row
	// Plan holds those sites with their probes and diagnoses. It is nil if they were not reached.
	Plan *sitecheck.Plan

	backupServers []scannedServer
}

// A Cluster holds the data of one cluster.
type Cluster struct {
	Of *inventory.Cluster
	// Places are the guests whose configuration was read, in the order of Facts.Guests.
	Places []*inventory.Place
	// Facts holds what the cluster's files say. A check copies it before adding node data.
	Facts model.AuditFacts

	guestsByNode map[string][]model.AuditGuest
	guestsByVMID map[int]*model.AuditGuest

	// The fields below are for reports. Each is written by one check and read after the scan.
	Health     judge.ClusterHealth
	Storages   []model.Storage
	Components []judge.StorageComponent
	Backups    judge.BackupReport
	Nodes      []Node
}

// A Node holds the report data of one node.
type Node struct {
	Name     string
	Capacity judge.Capacity
	Updates  model.NodeUpdates
}

// Node returns the report data of a cluster member.
func (c *Cluster) Node(name string) *Node {
	// Checks fill in the other fields concurrently, so no Node may be copied here.
	for i := range c.Nodes {
		if c.Nodes[i].Name == name {
			return &c.Nodes[i]
		}
	}
	return nil
}

func newCluster(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster) *Cluster {
	places := inventory.PlacesOf(s, inv, c)
	cluster := &Cluster{
		Of:     c,
		Places: places,
		Facts:  *inventory.AuditFactsOf(s, inv, c, places),
		Nodes:  show.Each(c.Nodes(), func(name string) Node { return Node{Name: name} }),
	}
	cluster.guestsByVMID = model.Index(cluster.Facts.Guests, func(g *model.AuditGuest) int { return g.Row.VMID })
	cluster.guestsByNode = map[string][]model.AuditGuest{}
	for _, g := range cluster.Facts.Guests {
		cluster.guestsByNode[g.Row.Node] = append(cluster.guestsByNode[g.Row.Node], g)
	}
	for node, guests := range cluster.guestsByNode {
		cluster.guestsByNode[node] = slices.Clone(guests) // drops the spare capacity
	}
	return cluster
}
