package scan

import (
	"cmp"
	"strconv"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/decode/pbsgroups"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

type serverGroups struct {
	rows     []judge.BackupGroup
	findings []*judge.Finding
	unread   bool
}

func judgeGroups(s *ask.Session, j judge.Judge, inv *ask.Inventory, e *ask.Entry, server estate.BackupServer) (groups serverGroups) {
	if server.NotRead != "" {
		return groups
	}
	var (
		logs    ask.Heard[[]pbsgroups.Log]
		tasks   ask.Heard[[]parse.Task]
		history pbsgroups.History
	)
	ask.Together(
		func() { logs = ask.Tell(s, e, "pbs-activity", pbsgroups.Parse) },
		func() { tasks = ask.Tell(s, e, "pbs-tasks", parse.PBSTaskList) },
	)
	if groups.unread = !logs.Ok || !tasks.Ok; !groups.unread {
		history = pbsgroups.HistoryOf(logs.Value, tasks.Value, server.Jobs, server.Now)
	}
	groups.rows, groups.findings = j.BackupGroups(server, history, clustersOf(cmp.Or(inv, &ask.Inventory{}), server))
	return groups
}

func clustersOf(inv *ask.Inventory, server estate.BackupServer) pbsgroups.Clusters {
	clusters := pbsgroups.Clusters{Storages: map[pbsgroups.ID]bool{}, Guests: map[string]bool{}, Unread: server.ClientsUnread}
	for _, c := range inv.Clusters {
		for _, g := range c.State.Guests {
			clusters.Guests[show.Either(g.Type == "qemu", "vm/", "ct/")+strconv.Itoa(g.VMID)] = true
		}
		for _, storage := range estate.ValueOr(c.Cluster, parse.ClusterConfigs{}).Storages {
			if server.Provides(storage) != estate.Other {
				clusters.Storages[pbsgroups.ID{Store: storage.Datastore, Namespace: storage.Namespace}] = true
			}
		}
	}
	return clusters
}
