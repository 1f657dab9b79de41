package backupjobs

import (
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Read reads a cluster's backup jobs and their last runs, without listing a storage.
func Read(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster) model.Backups {
	view := c.View(inv)
	v := model.Backups{
		Name: view.Name, Nodes: c.Nodes(), Guests: model.Guests(view, false), Configs: c.Configs, Now: s.Judged,
		JobsRead: c.Has(inventory.NeedCluster) && c.Cluster != nil, PoolsRead: c.Has(inventory.NeedPools),
	}
	if v.JobsRead {
		v.Jobs = c.Cluster.BackupJobs
		v.Storages = c.Cluster.Storages
		v.HA = c.Cluster.HAResources
	}
	concurrent.Together(
		func() {
			// Without the zone a backup may be as old as the longest time between two runs.
			if _, err := inventory.ReadClock(s, c.Server); err != nil {
				s.Note(c.Server.Name(), err)
			} else {
				v.Zone = inventory.ReadZone(s, c.Server)
			}
		},
		func() {
			v.Sites = concurrent.By(v.Nodes, func(node string) model.BackupSite { return readSite(s, c, node, &v) })
		},
	)
	v.TakeSettings()
	v.TakeLogs()
	return v
}

// readSite reads one node's backup settings, logs and tasks.
func readSite(s *session.Session, c *inventory.Cluster, node string, v *model.Backups) model.BackupSite {
	site := model.BackupSite{Spot: c.Spot(node), Boot: c.Boot(node), Offline: model.Offline(c.State, node)}
	e, err := c.At(node)
	if err != nil {
		if needsDefaultStorage, _ := v.NeedsDefaults(); needsDefaultStorage || !site.Offline {
			s.Miss(node, err)
		}
		return site
	}
	needsDetails := func(log parse.BackupLog) bool {
		guest := v.Guest(log.VMID)
		return guest != nil && (log.Failed || guest.Status == model.Stopped && !guest.Template)
	}
	concurrent.Together(
		func() {
			site.Logs = session.Tell(s, e, "backup-logs", parse.BackupLogs).Value
			if slices.ContainsFunc(site.Logs, needsDetails) {
				site.LogDetails = session.Told(s, e, "backup-log-details", parse.BackupLogDetails, s.Tolerate).Value
			}
		},
		func() {
			if tasks := inventory.ReadTasks(s, e); tasks.Ok {
				site.Tasks = &tasks.Value
			}
		},
		func() { site.Mounts = inventory.ReadMounts(s, c, node) },
		func() {
			// A server's MAC address shows whether it is one of the cluster's own guests.
			if slices.ContainsFunc(v.Storages, func(st parse.StorageConfig) bool { return st.Server != "" && model.TakesBackups(st) }) {
				site.Neighbours = session.Told(s, e, "neighbours", parse.Neighbours, s.Note).Value
			}
		},
		func() {
			if settings := readVzdumpSettings(s, e); settings != nil {
				site.Settings = *settings
				site.Defaults = &settings.VzdumpDefaults
			}
		},
	)
	return site
}

// readVzdumpSettings returns nil unless the settings were read completely, because a missing
// line can be an exclusion. Where a recording lacks vzdump-extras, the basic settings are used.
func readVzdumpSettings(s *session.Session, e *session.Entry) *parse.VzdumpSettings {
	var basic session.Heard[*parse.VzdumpSettings]
	unparsed := func(out []byte) ([]byte, []parse.Note, error) { return out, nil, nil }
	concurrent.Together(
		func() { basic = session.Tell(s, e, "vzdump-defaults", parse.ParseVzdumpConf) },
		func() { _, _ = session.Hear(s, e, "vzdump-extras", unparsed) }, // saves a round trip; parsed below
	)
	if !basic.Ok || basic.Lost {
		return nil
	}
	isUnrecorded := false
	all := session.Told(s, e, "vzdump-extras", basic.Value.WithExtras, func(node string, err error) {
		isUnrecorded = session.IsUnrecorded(err)
		s.Tolerate(node, err)
	})
	switch {
	case isUnrecorded:
		return basic.Value
	case all.Lost:
		return nil
	}
	return all.Value
}

// FindRestingStorages returns the backup storages that are offline or disabled between
// successful runs. It runs no command while all backup storages are active.
func FindRestingStorages(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster) map[string]bool {
	if !c.Has(inventory.NeedCluster) || c.Cluster == nil {
		return nil
	}
	type key struct{ cluster *inventory.Cluster }
	resting, _ := session.Once(s, key{c}, func() (map[string]bool, error) {
		candidates := show.Only(c.Cluster.Storages, func(st parse.StorageConfig) bool {
			return model.HoldsBackups(st) && !model.HoldsDisks(st) && (st.Disabled || isPoweredOff(s, c, st))
		})
		if len(candidates) == 0 {
			return nil, nil
		}
		jobs := Read(s, inv, c)
		resting := map[string]bool{}
		for _, st := range candidates {
			resting[st.ID] = jobs.MayRest(st)
		}
		return resting, nil
	})
	return resting
}

// isPoweredOff reports whether a storage is active nowhere and pvestatd's latest message says
// that its server does not answer. A wrong password or fingerprint does not count.
func isPoweredOff(s *session.Session, c *inventory.Cluster, st parse.StorageConfig) bool {
	var witness *session.Entry
	for _, node := range c.Nodes() {
		if _, err := ReachStorage(s, c, st, node); err == nil {
			return false
		}
		if e, err := c.At(node); err == nil && witness == nil && model.OnNode(st, node) {
			witness = e
		}
	}
	if witness == nil {
		return false
	}
	reasons, err := session.Hear(s, witness, "storage-reasons", parse.StorageReasons)
	latest := model.Find(reasons, func(r parse.StorageReason) bool { return r.Storage == st.ID })
	return err == nil && latest != nil && latest.ServerDown()
}
