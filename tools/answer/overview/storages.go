package overview

import (
	"cmp"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/backupdata"
	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

var storageStates = map[string]topology.State{
	model.StorageActive: topology.Up, model.StorageInactive: topology.Down, model.StorageDisabled: topology.Stopped,
}

// addStorages makes one item of a shared storage, which has a row for each node.
func (b *builder) addStorages(c *scan.Cluster) {
	for _, row := range c.Storages {
		if row.State == model.StorageElsewhere {
			continue
		}
		storage := b.add(topology.Item{
			ID: topology.ID(row.Subject()), Kind: topology.Storage, Cluster: row.Cluster, State: topology.Unknown,
			Name: row.Storage, Label: "storage " + show.ID(row.Storage), Detail: row.Type,
		})
		if node := b.byID[nodeID(row.Cluster, row.Node)]; node != nil && !row.Shared {
			storage.Parent, storage.Label = node.ID, storage.Label+" on "+node.Label
		}
		if storage.DiskBytes == 0 {
			storage.DiskBytes, storage.UsedBytes, storage.UsedRatio = model.ValueOr(row.TotalBytes, 0), row.UsedBytes, row.UsedRatio
			storage.FreeBytes, storage.FreeIsUpperBound = cmp.Or(row.AvailableBytes, row.AvailableAtMostBytes), row.AvailableBytes == nil
		}
		if state, isKnown := storageStates[row.State]; isKnown && state != storage.State {
			storage.State = show.Either(storage.State == topology.Unknown, state, topology.Degraded)
			storage.Condition = model.ConditionOf(show.Either(storage.State == topology.Degraded, "partly active", row.State))
		}
	}
}

func (b *builder) storageID(cluster, node, name string) topology.ID {
	if shared := topology.ID(model.StorageSubject(cluster, node, name, true)); b.byID[shared] != nil {
		return shared
	}
	return topology.ID(model.StorageSubject(cluster, node, name, false))
}

func (b *builder) needDisks(c *scan.Cluster, p *inventory.Place) {
	if c.Of.Cluster == nil {
		return
	}
	for _, storage := range c.Of.Cluster.Storages {
		if storage.Type == "zfspool" { // for bind mounts of its datasets
			storage.Path = cmp.Or(storage.Mountpoint, "/"+storage.Pool)
		}
		if deps.UsesStorage(&services.Host{}, &p.Config.Current, storage) {
			b.need(topology.Dependency{
				Client: topology.ID(p.Subject()), Server: b.storageID(p.Cluster, p.Node, storage.ID), Role: topology.Disks, Source: topology.Configured, Required: true,
			})
		}
	}
}

// addBackupServers adds those that are no node or guest. It returns their names by the subjects of their storages.
func (b *builder) addBackupServers(entries []*session.Entry, graph deps.Graph) map[string]string {
	names := map[string]string{}
	for _, entry := range entries {
		server := backupdata.ReadServer(b.session, b.scan.Inv, entry) // from the scan's commands
		name, isItem := show.Clean(server.Name), server.Node != ""
		for _, client := range show.Only(server.Clients, func(c model.DatastoreClient) bool { return c.Certain }) {
			names[client.Subject] = name
			for _, end := range graph.ServersOf(model.ThingOf(client.Subject).Cluster, client.Storage) {
				isItem = isItem || end.Subject != ""
			}
		}
		if !isItem {
			device := b.addDevice(name)
			device.State = show.Either(server.NotRead == "", topology.Up, topology.Unknown)
			device.Address = cmp.Or(device.Address, show.If(server.Address != server.Name, show.Clean(server.Address)))
		}
	}
	return names
}

// needStorageServers also covers a directory on a share that its node has mounted.
func (b *builder) needStorageServers(c *scan.Cluster, graph deps.Graph, backupServers map[string]string) {
	for _, row := range c.Storages {
		servers := graph.ServersOf(row.Cluster, row.Storage)
		for _, d := range graph.From(string(nodeID(row.Cluster, row.Node))) {
			if len(servers) == 0 && d.MountPoint != "" && row.Config != nil && model.Below(row.Config.Path, d.MountPoint) {
				servers = []deps.End{d.Server}
			}
		}
		for _, server := range servers {
			if name := backupServers[row.Subject()]; name != "" && server.Subject == "" && name != server.Host {
				b.addDevice(name).Address, server.Host = server.Host, name // which is how the nodes reach it
			}
			b.need(topology.Dependency{
				Client: topology.ID(row.Subject()), Server: b.serverID(server), Role: show.Either(row.Type == "pbs", topology.BackupServer, topology.Share),
				Source: topology.Configured, Required: len(servers) == 1,
			})
		}
	}
}
