package scan

import (
	"slices"

	"pvelens/tools/collect/clusterhealth"
	"pvelens/tools/collect/nodestatus"
	"pvelens/tools/collect/pvesettings"
	"pvelens/tools/collect/storages"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:    "cluster-health",
		Title: "Quorum, HA, versions and clocks",
		Scope: judge.ScopeCluster,
		Codes: []string{
			"CLUSTER_NO_QUORUM", "CLUSTER_QDEVICE_DOWN", "CLUSTER_TWO_NODE_NO_QDEVICE",
			"CLUSTER_VOTE_MARGIN_ZERO", "CLUSTER_VOTES_FORCED",
			"HA_DISARMED", "HA_FENCE", "HA_LRM_DEAD", "HA_MANAGER_DEAD",
			"HA_NODE_MAINTENANCE", "HA_RESOURCE_ERROR", "NODE_OFFLINE", "NODE_TIME_DRIFT",
			"NODE_TZ_MIXED", "NODE_VERSION_SKEW",
		},
		PerNode: true,
	}, checkClusterHealth)
	Register(judge.Check{
		ID:    "node-capacity",
		Title: "Node CPU and memory",
		Scope: judge.ScopeNode,
		Codes: []string{
			"NODE_ARC_LARGE", "NODE_CPU_HIGH", "NODE_CPU_OVERCOMMIT", "NODE_IO_WAIT", "NODE_MEM_HIGH",
			"NODE_MEM_OVERCOMMIT", "NODE_OFFLINE", "NODE_ROOTFS_FULL", "NODE_SWAP_USED", "PRESSURE_CPU",
			"PRESSURE_IO", "PRESSURE_MEM",
		},
		Offline: true,
	}, checkCapacity)
	Register(judge.Check{
		ID:    "updates",
		Title: "Updates and repositories",
		Scope: judge.ScopeNode,
		Codes: []string{
			"REBOOT_PENDING", "REPO_ENTERPRISE_NO_SUB", "REPO_NONE", "REPO_SEVERAL",
			"UPDATES_PENDING", "UPDATES_SECURITY", "UPDATES_STALE",
		},
		Offline:       true,
		BackupServers: true,
	}, checkUpdates)
	Register(judge.Check{
		ID:    "tasks",
		Title: "Failed and long-running tasks",
		Scope: judge.ScopeNode,
		Codes: []string{"BACKUP_JOB_FAILED", "TASK_FAILED", "TASK_LONG", "TASK_WARNINGS", "UPDATES_REFRESH_FAILED"},
	}, checkTasks)
}

func checkClusterHealth(t *Target) []*judge.Finding {
	health, findings := t.Judge.ClusterHealthOf(clusterhealth.Read(t.Session, t.Result.Inv, t.Cluster.Of), false)
	t.Cluster.Health = health
	if health.HA != nil && model.ValueOr(health.Quorate, false) {
		for _, n := range health.Nodes { // the HA manager also speaks for nodes that are offline
			t.Settle(model.Subject(t.View.Name, "node", n.Node), true, "HA_FENCE", "HA_NODE_MAINTENANCE")
		}
	}
	concurrent.Parallel(show.Only(findings, judge.IsHAError), func(_ int, f *judge.Finding) { explainHAError(*t, f) })
	return findings
}

// explainHAError reads from the guest's node. What it cannot read only costs the explanation.
func explainHAError(t Target, f *judge.Finding) {
	guest := t.Cluster.guestsByVMID[model.ThingOf(f.Subject).VMID()]
	if guest == nil {
		return
	}
	t.Session = t.Session.Isolated()
	node := t.On(guest.Row.Node)
	since := t.Now.Add(-model.RecentTasks)
	tasks := nodestatus.ReadTaskFacts(t.Session, t.Result.Inv, t.Cluster.Of, guest.Row.Node, since)
	if tasks.NotRead == "" {
		judge.ExplainHAError(&node.Target, f, guest, model.TaskRows(tasks, since))
	}
}

// nodePools is the state of a node's ZFS pools and RAID arrays, which the check of disks reads anyway.
var nodePools = &Fact[model.StorageSite]{Scope: judge.ScopeNode, Collect: func(t *Target) model.StorageSite {
	view := storages.Read(t.Session, t.Result.Inv, t.Cluster.Of, t.Site().Wants, model.ComponentZPool)
	return view.Sites[t.Node]
}}

func checkCapacity(t *Target) []*judge.Finding {
	capacity := judge.NodeCapacity(nodestatus.Read(t.Session, t.Result.Inv, t.Site()), t.Judge)
	t.Cluster.Node(t.Node).Capacity = capacity
	findings := show.Each(capacity.Findings, show.Ptr)
	if slices.ContainsFunc(findings, judge.WaitsForIO) {
		guests := concurrent.Each(judge.IOSuspects(&t.Target), func(g model.Guest) judge.GuestIO { return judge.ReadGuestIO(&t.Target, g) })
		judge.ExplainIOWait(&t.Target, findings, guests, nodePools.Peek(t))
	}
	return judge.ExplainFullRoot(&t.Target, findings)
}

func checkUpdates(t *Target) []*judge.Finding {
	if t.Cluster == nil {
		return checkBackupServerUpdates(t)
	}
	updates, findings := t.Judge.NodeUpdatesOf(pvesettings.UpdateFacts(t.Session, t.Result.Inv, t.Site()))
	t.Cluster.Node(t.Node).Updates = updates
	return findings
}

func checkBackupServerUpdates(t *Target) []*judge.Finding {
	if slices.ContainsFunc(t.Session.Nodes, t.Entry.SameHost) {
		t.NotApplicable("the backup server is updated as a node")
		return nil
	}
	_, findings := t.Judge.NodeUpdatesOf(nodestatus.ReadBackupServerUpdates(t.Session, t.Entry))
	return findings
}

func checkTasks(t *Target) []*judge.Finding {
	since := t.Now.Add(-model.RecentTasks)
	tasks := nodestatus.ReadTaskFacts(t.Session, t.Result.Inv, t.Cluster.Of, t.Node, since)
	rows := model.TaskRows(tasks, since)
	findings := t.Judge.TaskFindings(rows)
	judge.ExplainLateBridges(&t.Target, findings, rows)
	judge.ExplainFailedRefresh(&t.Target, findings)
	judge.ExplainCrashedBackups(&t.Target, findings, rows)
	judge.ExplainUnmountedBackups(&t.Target, findings, rows)
	judge.LinkLongBackups(&t.Target, findings)
	return findings
}
