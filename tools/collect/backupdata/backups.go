package backupdata

import (
	"slices"
	"strings"

	"pvelens/tools/collect/backupjobs"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Read reads everything that the backups of a cluster are judged from, at once.
// Without archives that is files only.
func Read(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster, archives bool) *model.Backups {
	inventory.ReadOtherNumbers(s, c)
	var stores []parse.StorageConfig
	if archives && c.Has(inventory.NeedCluster) && c.Cluster != nil {
		stores = show.Only(c.Cluster.Storages, model.TakesBackups)
	}
	var (
		v       model.Backups
		sources [][]model.BackupSource
		others  map[string][]model.Tenant
	)
	done := s.Counter(len(stores) + 1)
	concurrent.Together(
		func() {
			defer done("backups")
			v = backupjobs.Read(s, inv, c)
		},
		func() {
			sources = concurrent.Each(stores, func(st parse.StorageConfig) []model.BackupSource {
				defer done("backups")
				return storages.ListContent(s, c, st, func(why *session.Error) {
					if why.Cause == show.CauseNotInspectable || backupjobs.FindRestingStorages(s, inv, c)[st.ID] { // both are reported below
						return
					}
					why.Message = "backup storage " + show.ID(st.ID) + " was not read: " + why.Message
					s.Miss(why.Node, why)
				})
			})
		},
		func() { others = findTenants(s, inv, c, stores) },
	)
	v.Asked = archives
	v.Others = others
	v.Sources = slices.Concat(sources...)
	reportSkipped(s, &v)
	v.Resting = backupjobs.FindRestingStorages(s, inv, c)
	for _, st := range v.Storages {
		if !archives || !v.Resting[st.ID] {
			continue
		}
		s.Tolerate("", session.NotInspectable(v.At("storage", show.Clean(st.ID)), "the storage is offline between backup runs; the last run succeeded"))
		if st.Disabled {
			v.Sources = append(v.Sources, model.BackupSource{Storage: st.ID, Shared: st.Shared, Reason: "disabled between backup runs"})
		}
	}
	locateCopies(s, &v)
	v.JobEdits = func() []parse.Request { return readJobEdits(s, c) }
	return &v
}

type jobEditsKey struct{ cluster *inventory.Cluster }

// readJobEdits asks every node, because only the one that served a request logs it. A log that
// cannot be read has no edits.
func readJobEdits(s *session.Session, c *inventory.Cluster) []parse.Request {
	edits, _ := session.Once(s, jobEditsKey{c}, func() ([]parse.Request, error) {
		quiet := s.Isolated()
		return slices.Concat(concurrent.Each(c.Nodes(), func(node string) []parse.Request {
			e, err := c.At(node)
			if err != nil {
				return nil
			}
			requests, _ := session.Hear(quiet, e, "api-log", parse.Requests)
			return show.Only(requests, func(r parse.Request) bool { return strings.HasPrefix(r.Path, "cluster/backup") })
		})...), nil
	})
	return edits
}

// findTenants finds the profile's other clusters that may keep their archives in the
// place of a cluster's storages, by storage.
func findTenants(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster, stores []parse.StorageConfig) map[string][]model.Tenant {
	// A place as the node sees it that answers for the cluster.
	place := func(c *inventory.Cluster, st parse.StorageConfig) model.Place {
		return inventory.LocateStorage(s, c, st, c.State.Members.Node)
	}
	out := map[string][]model.Tenant{}
	for _, other := range inv.Clusters {
		if other == c || other.Cluster == nil {
			continue
		}
		t := model.Tenant{Cluster: other.Name, Guests: map[int]model.Guest{}}
		for _, g := range model.Guests(other.View(inv), false) {
			t.Guests[g.VMID] = g
		}
		for _, mine := range stores {
			same := model.Other
			for _, theirs := range show.Only(other.Cluster.Storages, model.TakesBackups) {
				same = max(same, place(c, mine).Same(place(other, theirs)))
			}
			if t.Sure = same == model.Same; same != model.Other {
				out[mine.ID] = append(out[mine.ID], t)
			}
		}
	}
	return out
}
