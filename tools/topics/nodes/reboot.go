package nodes

import (
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

type rebootIn struct {
	toolkit.Common
	Node string `json:"node" help:"the node to plan for; optional if there is only one" pos:"true"`
}

// RebootTool tells people what a reboot brings. Models have plan_node_evacuation.
var RebootTool = toolkit.Define("reboot", "Plan a node reboot (does not reboot)",
	"Checks whether a node is safe to reboot, and lists the guests and services that go down, what depends on them, and how each guest starts again. "+
		"It only plans and never reboots anything. "+
		"To migrate the guests first, use plan-node-evacuation.",
	toolkit.Policy[rebootIn, *judge.Reboot]{ForPeople: true},
	toolkit.With(toolkit.Inventory(inventory.NeedConfigs|inventory.NeedCluster|inventory.NeedHA|inventory.NeedLive), func(s *session.Session, inv *inventory.Inventory, in rebootIn) (*judge.Reboot, error) {
		if all := inv.Nodes(); in.Node == "" && len(all) == 1 {
			in.Node = all[0]
		} else if in.Node == "" {
			return nil, session.Errorf(show.InvalidArgument, "specify a node: %s", show.Few(all)).WithHint("pvelens reboot %s", judge.Pasted(all[0]))
		}
		at, err := inv.Node(in.Node)
		if err != nil {
			return nil, err
		}
		return rebootPlanOf(s, inv, *at), nil
	}))

func rebootPlanOf(s *session.Session, inv *inventory.Inventory, at inventory.Site) *judge.Reboot {
	var plan judge.Reboot
	var risks []judge.Finding
	var impact *judge.RebootImpact
	var containers []judge.GuestStart
	concurrent.Together(
		func() { plan = toolkit.JudgeOf(s).Reboot(rebootViewOf(s, inv, at)) },
		func() { risks = bootRisksOf(s, inv, at) },
		func() {
			if !model.Offline(at.Cluster.State, at.Node) {
				impact, containers = rebootImpactOf(s, inv, at)
			}
		},
	)
	plan.Services, plan.ContainersDown = impact, containers
	plan.AddBootRisks(risks)
	return &plan
}

// bootRisksOf returns the reasons why a node might not come back, including ignored ones.
func bootRisksOf(s *session.Session, inv *inventory.Inventory, at inventory.Site) []judge.Finding {
	e, err := at.Cluster.At(at.Node)
	if err != nil {
		return nil
	}
	j := toolkit.JudgeOf(s)
	j.Ignore = nil
	var host, filesystems []*judge.Finding
	concurrent.Together(
		func() { host = scan.BootRisks(s, j, inv, at) },
		func() {
			filesystems = j.BootFilesystems(inv.Label(at.Cluster), at.Node, storages.ReadHost(s, e, model.ComponentFilesystem))
		},
	)
	return judge.Findings(append(host, filesystems...)...)
}
