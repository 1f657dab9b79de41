package scan

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/usagehistory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:      "storage-growth",
		Title:   "Storages that will soon be full",
		Scope:   judge.ScopeCluster,
		Codes:   []string{"STORAGE_FILLING"},
		PerNode: true,
	}, checkStorageGrowth)
}

func checkStorageGrowth(t *Target) (findings []*judge.Finding) {
	trends := concurrent.By(t.Cluster.Of.Nodes(), func(node string) map[string]model.StorageTrend {
		trends, err := usagehistory.ReadStorageTrends(t.Session, inventory.Site{Cluster: t.Cluster.Of, Node: node})
		t.Session.Miss(node, err)
		return trends
	})
	t.Miss(t.Cluster.Of.Unread(inventory.NeedCluster))
	forecasts := 0
	for _, r := range model.DistinctStorages(judge.StorageRows(storageSpace.Peek(t), false, false)) {
		trend := trends[r.Node][r.Config.ID]
		if trend.Err != nil && r.State == model.StorageActive {
			t.Session.Miss(r.Node, session.Wrapf(session.Unread("storage-history", trend.Err), "storage %s", show.ID(r.Storage)).
				WithHint("check the storage's file under /var/lib/rrdcached/db; once it is moved away, Proxmox VE starts a new one"))
		}
		if !trend.Used.Known || r.State != model.StorageActive {
			t.Settle(r.Subject(), false, "STORAGE_FILLING")
			continue
		}
		forecasts++
		findings = append(findings, t.Judge.StorageFilling(r, trend.Forecast(r)))
	}
	if forecasts == 0 && t.Session.IsComplete() {
		t.NotApplicable("no storage has ten days of history")
	}
	return findings
}
