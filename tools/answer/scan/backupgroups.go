package scan

import (
	"cmp"
	"strconv"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/pbsgroups"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

type serverGroups struct {
	rows     []judge.BackupGroup
	findings []*judge.Finding
	unread   bool
}

func judgeGroups(s *session.Session, j judge.Judge, inv *inventory.Inventory, e *session.Entry, server model.BackupServer) (groups serverGroups) {
	if server.NotRead != "" {
		return groups
	}
	var (
		logs    session.Heard[[]pbsgroups.Log]
		tasks   session.Heard[[]parse.Task]
		history pbsgroups.History
	)
	concurrent.Together(
		func() { logs = session.Tell(s, e, "pbs-activity", pbsgroups.Parse) },
		func() { tasks = session.Tell(s, e, "pbs-tasks", parse.PBSTaskList) },
	)
	if groups.unread = !logs.Ok || !tasks.Ok; !groups.unread {
		history = pbsgroups.HistoryOf(logs.Value, tasks.Value, server.Jobs, server.Now)
	}
	groups.rows, groups.findings = j.BackupGroups(server, history, clustersOf(cmp.Or(inv, &inventory.Inventory{}), server))
	return groups
}

func clustersOf(inv *inventory.Inventory, server model.BackupServer) pbsgroups.Clusters {
	clusters := pbsgroups.Clusters{Storages: map[pbsgroups.ID]bool{}, Guests: map[string]bool{}, Unread: server.ClientsUnread}
	for _, c := range inv.Clusters {
		for _, g := range c.State.Guests {
			clusters.Guests[show.Either(g.Type == "qemu", "vm/", "ct/")+strconv.Itoa(g.VMID)] = true
		}
		for _, storage := range model.ValueOr(c.Cluster, parse.ClusterConfigs{}).Storages {
			if server.Provides(storage) != model.Other {
				clusters.Storages[pbsgroups.ID{Store: storage.Datastore, Namespace: storage.Namespace}] = true
			}
		}
	}
	return clusters
}
