package overview

import (
	"cmp"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
)

func (b *builder) needBackups(guest *topology.Item, p *inventory.Place, backup *model.GuestBackup) {
	d := topology.Dependency{Client: guest.ID, Role: topology.Backups}
	for _, job := range backup.Promises {
		d.Server, d.Source, d.Detail = b.storageID(p.Cluster, p.Node, job.Storage), topology.Configured, "job "+show.ID(job.Job)
		b.need(d)
	}
	for _, location := range backup.Locations {
		d.Server, d.Source, d.Detail = b.storageOf(p, location), topology.Observed, "holds archives"
		guest.BackupStorages = append(guest.BackupStorages, d.Server)
		b.need(d)
	}
}

func (b *builder) storageOf(p *inventory.Place, location model.BackupCopy) topology.ID {
	return b.storageID(p.Cluster, cmp.Or(location.Node, p.Node), location.Storage)
}

// hasSeveralBackupStorages is false if it is evident where each backup is.
func hasSeveralBackupStorages(guests []model.GuestBackup) bool {
	names := map[string]bool{}
	for _, g := range guests {
		for _, job := range g.Promises {
			names[job.Storage] = true
		}
		for _, location := range g.Locations {
			names[location.Storage] = true
		}
	}
	return len(names) > 1
}

// backupLocations begins with that of the newest backup.
func (b *builder) backupLocations(p *inventory.Place, backup *model.GuestBackup) string {
	var names []string
	for _, location := range backup.Locations {
		host := cmp.Or(location.Server, location.Node)
		name := show.Join(" on ", show.ID(cmp.Or(location.Storage, location.Datastore)), show.If(host != "", show.ID(host)))
		if storage := b.byID[b.storageOf(p, location)]; storage != nil && (storage.Parent == "" || storage.Parent == nodeID(p.Cluster, p.Node)) {
			name = show.ID(storage.Name)
		}
		names = show.AppendOnce(names, "on "+qualified(name, show.If(location.Outdated, "outdated")))
	}
	return show.Join(", also ", names...)
}
