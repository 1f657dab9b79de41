package nodes

import (
	"pvelens/tools/collect"
	"pvelens/tools/collect/ceph"
	"pvelens/tools/collect/clusterhealth"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

type planNodeEvacuationIn struct {
	toolkit.Common
	toolkit.Paged
	Node    string `json:"node" help:"node name, SSH destination or FQDN" required:"true" pos:"true"`
	Migrate bool   `json:"migrate,omitempty" help:"false plans a plain reboot: which services stop, and how each guest starts again" default:"true"`
}

// PlanNodeEvacuationTool is the tool plan_node_evacuation.
var PlanNodeEvacuationTool = toolkit.Define("plan_node_evacuation", "Plan a node's evacuation",
	"Plans how to migrate every guest off a node: target, method, blockers, downtime and the commands to run. "+
		"Use it before maintenance, to see what stays down after a reboot, or to check that quorum, Ceph and memory would survive a node failure. "+
		"It changes nothing.",
	toolkit.Policy[planNodeEvacuationIn, *judge.EvacuationPlan]{
		MaxBytes:     toolkit.MaxList,
		FirstToGo:    "Nodes:8 NMinus1:8 Findings:3 Steps:10 Down:5 Hazards:5 Guests:10 Nodes:4 NMinus1:4 Guests:1",
		StatesUrgent: func(plan *judge.EvacuationPlan) bool { return len(plan.Hazards) > 0 },
	},
	func(s *session.Session, in planNodeEvacuationIn) (*judge.EvacuationPlan, error) {
		need := inventory.NeedConfigs | inventory.NeedCluster | inventory.NeedHA
		if !in.Migrate {
			need |= inventory.NeedLive
		}
		inv, err := collect.ReadInventory(s, need)
		if err != nil {
			return nil, err
		}
		at, err := inv.Node(in.Node)
		if err != nil {
			return nil, err
		}
		var out *judge.EvacuationPlan
		if in.Migrate {
			out = evacuationPlanOf(s, inv, *at)
		} else {
			out = rebootPlanOf(s, inv, *at).WithoutMigration(at.Cluster.View(inv))
		}
		out.Guests, out.Page = show.Cut(out.Guests, in.Offset, in.Limit)
		return out, nil
	})

func evacuationPlanOf(s *session.Session, inv *inventory.Inventory, at inventory.Site) *judge.EvacuationPlan {
	var view model.EvacView
	var risks []judge.Finding
	concurrent.Together(
		func() { view = EvacViewOf(s, inv, at) },
		func() { risks = bootRisksOf(s, inv, at) },
	)
	j := toolkit.JudgeOf(s)
	plan := j.PlanEvacuation(view)
	plan.AddBootRisks(risks)
	reboot := j.Reboot(view)
	reboot.AddBootRisks(risks)
	plan.AddReboot(&reboot)
	return &plan
}

// EvacViewOf reads what a plan is made from: what a reboot rests on, and every node.
func EvacViewOf(s *session.Session, inv *inventory.Inventory, at inventory.Site) (v model.EvacView) {
	inventory.MissOfflineNodes(s, at.Cluster, "")
	var sites map[string]model.EvacSite
	concurrent.Together(
		func() { v = rebootViewOf(s, inv, at) },
		func() {
			sites = concurrent.By(at.Cluster.Nodes(), func(node string) model.EvacSite { return evacSiteOf(s, at.Cluster, node) })
		},
	)
	v.Sites = sites
	return v
}

// rebootViewOf reads what tells whether a node may go down: the cluster's files, votes and
// Ceph, and the node's tasks.
func rebootViewOf(s *session.Session, inv *inventory.Inventory, at inventory.Site) model.EvacView {
	v := model.EvacView{Cluster: at.Cluster.View(inv), Node: at.Node, Configs: at.Cluster.Cluster, Now: s.Judged}
	concurrent.Together(
		func() {
			node, ceph := ceph.ReadHealth(s, at.Cluster)
			v.Ceph, v.CephNotRead = ceph.Value, ceph.Why
			if e, err := at.Cluster.At(node); ceph.Ok && err == nil {
				concurrent.Together(
					func() { v.CephMonitors = session.Told(s, e, "ceph-monitors", parse.CephMonitors, s.Tolerate).Value },
					func() { v.CephPools = session.Told(s, e, "ceph-pools", parse.CephPools, s.Tolerate).Value },
				)
			}
		},
		func() { v.Corosync, v.Quorum = clusterhealth.ReadQuorum(s, at.Cluster) },
		func() {
			e, why := inventory.EntryOf(s, at.Cluster, at.Node)
			if v.TasksNotRead = why; e != nil {
				tasks := inventory.ReadTasks(s, e)
				v.Tasks, v.TasksNotRead = tasks.Value.Tasks, tasks.Why
			}
		},
	)
	if !at.Cluster.Has(inventory.NeedCluster) { // nobody knows whether there is one
		v.CephNotRead = "the cluster's storages could not be read"
	}
	return v
}

// evacSiteOf reads what a node tells as a target, and of replicas.
func evacSiteOf(s *session.Session, c *inventory.Cluster, node string) (site model.EvacSite) {
	// To ask the node itself for its guests' states would start Perl.
	site.StateAge = inventory.MissUnmeasured(s, inventory.Site{Cluster: c, Node: node}, "")
	e, why := inventory.EntryOf(s, c, node)
	if e == nil || c.Lone {
		site.NotAsked = why
		return site
	}
	concurrent.Together(
		func() {
			links := session.Tell(s, e, "addresses", parse.Links)
			if site.NotAsked = links.Why; links.Ok {
				site.Links = model.Index(links.Value, func(l *parse.Link) string { return l.Name })
			}
		},
		func() { site.Proc = session.Tell(s, e, "node-proc", parse.ParseNodeProc).Value },
		// Not to know the version takes nothing from the answer.
		func() { site.Version = session.Told(s, e, "node-packages", parse.ParsePackages, s.Note).Value.PVE },
		func() { site.Mounts = inventory.ReadMounts(s, c, node) },
		func() { site.Replication = clusterhealth.ReadReplication(s, c, e) },
	)
	return site
}
