package nodes

import (
	"fmt"
	"math"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect"
	"pvelens/tools/collect/clusterhealth"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// ClusterHealthList is the answer of cluster_health.
type ClusterHealthList struct {
	show.Answer
	Clusters []judge.ClusterHealth `json:"clusters"`
	judge.Found
}

// Brief takes away what a concise answer does not need.
func (l *ClusterHealthList) Brief() {
	for i := range l.Clusters {
		for k := range l.Clusters[i].Nodes {
			n := &l.Clusters[i].Nodes[k]
			n.Kernel, n.ClockErrorS, n.TimeZone = "", nil, ""
			if n.ClockOffsetS != nil && math.Abs(*n.ClockOffsetS) < 1 {
				n.ClockOffsetS = nil
			}
			if (n.LRM == "active" || n.LRM == "idle") && n.LRMAgeS != nil && *n.LRMAgeS < 60 {
				n.LRM, n.LRMAgeS = "", nil
			}
		}
	}
}

// Tables shows the health to people.
func (l *ClusterHealthList) Tables() []show.Table {
	var out []show.Table
	for _, c := range l.Clusters {
		out = append(out, c.Table())
		nodes := show.ProblemsFirst(c.Nodes, func(n model.HealthNode) bool { return !model.ValueOr(n.Online, false) })
		out = append(out, column.Table("Nodes", nodes, column.List[model.HealthNode]{
			{Name: "node"}, {Name: "online"}, {Name: "pve_version", Header: "pve"},
			{Name: "clock", Right: true, Value: func(n model.HealthNode) string {
				if n.ClockOffsetS == nil {
					return ""
				}
				return fmt.Sprintf("%+.1f s", *n.ClockOffsetS)
			}},
			{Name: "lrm"}, {Name: "lrm_age_s", Header: "reported"},
			{Name: "notes", Value: func(n model.HealthNode) string {
				return show.Join("; ", show.If(n.Maintenance, "maintenance"), n.Reason)
			}},
		}).Noted(show.More(c.MoreNodes, "nodes; --detail detailed shows all")))
	}
	return l.Below(out...)
}

// ClusterHealthTool is the tool cluster_health.
var ClusterHealthTool = toolkit.Define("cluster_health", "Show cluster health",
	"Returns quorum, votes, QDevice and high availability (HA) state, and version or clock "+
		"differences between nodes. Use it to see whether the cluster survives another node failure. To "+
		"plan a reboot, use plan_node_evacuation.",
	toolkit.Policy[toolkit.Common, *ClusterHealthList]{MaxBytes: toolkit.MaxConcise, FirstToGo: "Findings:10 Clusters.Nodes:3"},
	func(s *session.Session, _ toolkit.Common) (*ClusterHealthList, error) {
		s.Ahead("mounts") // the look before stamps
		inv, err := collect.ReadInventory(s, inventory.NeedHA|inventory.NeedCluster)
		if err != nil {
			return nil, err
		}
		views := concurrent.Each(inv.Clusters, func(c *inventory.Cluster) model.ClusterFacts {
			inventory.MissOfflineNodes(s, c, "")
			return clusterhealth.Read(s, inv, c)
		})
		out, findings := &ClusterHealthList{Clusters: []judge.ClusterHealth{}}, []*judge.Finding{}
		links := scan.CorosyncLinks(s, toolkit.JudgeOf(s), inv)
		for i, v := range views {
			h, found := toolkit.JudgeOf(s).ClusterHealthOf(v, !s.IsComplete())
			found = append(found, links[i]...)
			h.Rate(found)
			out.Clusters, findings = append(out.Clusters, h), append(findings, found...)
		}
		out.Findings = judge.Findings(findings...)
		if toolkit.InBrief(s) {
			out.Brief()
		}
		return out, nil
	})
