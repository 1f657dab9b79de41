package storages

import (
	"cmp"
	"maps"
	"slices"

	"pvelens/tools/collect/backupjobs"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Read reads a cluster's storages, and the given kinds of component (see
// model.ComponentZPool) on the wanted nodes. It activates no storage, and starts Perl only
// if .rrd has an unknown format.
func Read(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster, wanted func(node string) bool, kinds ...string) model.StorageFacts {
	inventory.ReadOtherNumbers(s, c)
	v := model.StorageFacts{Name: inv.Label(c), State: c.State, Configs: c.Configs, Now: s.Judged}
	if c.Cluster != nil {
		v.Storages = c.Cluster.Storages
		v.Jobs = c.Cluster.BackupJobs
	}
	if len(c.State.RRD.UnknownFamilies) > 0 && len(c.State.RRD.Storages) == 0 {
		s.Incomplete()
	}
	nodes := show.Only(c.Nodes(), wanted)
	v.Silent = concurrent.By(nodes, func(node string) string { return missStaleStorages(s, c, node, v.LastReport(node)) })
	v.Sites = concurrent.By(nodes, func(node string) model.StorageSite {
		e, why := inventory.EntryOf(s, c, node)
		if e == nil {
			return model.StorageSite{Unread: map[string]string{model.ComponentNode: why}}
		}
		return readSite(s, c, e, v.InactiveOn(node), kinds)
	})
	v.Resting = backupjobs.FindRestingStorages(s, inv, c)
	return v
}

// ReadHost reads the disks, pools and filesystems of a host without a readable
// storage.cfg: a backup server, or a node whose cluster filesystem is down.
func ReadHost(s *session.Session, e *session.Entry, kinds ...string) model.StorageSite {
	if kinds == nil {
		kinds = []string{model.ComponentZPool, model.ComponentDisk, model.ComponentFilesystem}
	}
	return readSite(s, &inventory.Cluster{State: &parse.State{}}, e, nil, kinds)
}

// missStaleStorages says why pvestatd's storage figures for a node are not current, or "".
func missStaleStorages(s *session.Session, c *inventory.Cluster, node string, lastReport int64) string {
	row, reported := c.State.RRD.Nodes[node]
	if !reported && len(c.State.RRD.UnknownFamilies) > 0 {
		return ""
	}
	if why := inventory.MissUnmeasured(s, inventory.Site{Cluster: c, Node: node}, "its storages were not checked"); why != "" {
		return why
	}
	lag := model.ValueOr(row.Time, 0) - lastReport
	if lastReport == 0 || lag <= int64(inventory.SilentAfter.Seconds()) || model.Offline(c.State, node) {
		return ""
	}
	err := session.Errorf(show.Timeout, "pvestatd on %s has not reported any storage for %s", node, show.Seconds(&lag))
	s.Miss(node, err.WithHint("on the node: systemctl status pvestatd"))
	return err.Message
}

// readSite reads the given kinds of component on one host, and why storages are inactive.
func readSite(s *session.Session, c *inventory.Cluster, e *session.Entry, inactive, kinds []string) (site model.StorageSite) {
	disks := concurrent.OnceValues(func() ([]model.DiskFacts, string) { return readDisks(s, c, e, s.Miss) })
	var noPools, noLVM, noDisks, noFS string
	var jobs []func()
	when := func(wanted bool, read func()) {
		if wanted {
			jobs = append(jobs, read)
		}
	}
	when(slices.Contains(kinds, model.ComponentZPool), func() { noPools = zpoolsOf(s, c, e, inactive, &site, disks) })
	when(slices.Contains(kinds, model.ComponentThin) && HasLVM(s, c, e.Node(), e), func() {
		l := session.Tell(s, e, "lvs", parse.LVs)
		site.LVM = l.Value
		noLVM = l.Why
		missFlaggedVolumes(s, e, l.Value.Flagged)
	})
	when(slices.Contains(kinds, model.ComponentDisk), func() { site.Disks, noDisks = disks() })
	files := slices.Contains(kinds, model.ComponentFilesystem) || slices.Contains(kinds, model.ComponentSpace)
	when(files, func() {
		df := session.Tell(s, e, "node-df", parse.DF)
		site.FS = df.Value
		noFS = df.Why
	})
	when(slices.Contains(kinds, model.ComponentFilesystem), func() {
		site.Aborted = session.Told(s, e, "disk-activity", parse.ReadDiskActivity, s.Tolerate).Value.Aborted
	})
	needsMounts := files || len(inactive) > 0 || slices.Contains(kinds, model.ComponentStorage) || slices.Contains(kinds, model.ComponentZPool)
	when(needsMounts, func() { site.Mounts = session.Tell(s, e, "mounts", parse.Mounts).Value })
	when(len(inactive) > 0, func() { site.Reasons = session.Tell(s, e, "storage-reasons", parse.StorageReasons).Value })
	concurrent.Together(jobs...)
	if slices.ContainsFunc(site.Mounts, model.IsReadOnlyDisk) {
		config, _ := session.Hear(s, e, "node-config", parse.ParseNodeConfig) // without it, the mount counts as a fault
		site.Fstab = config.Fstab
	}
	site.Unread = map[string]string{
		model.ComponentZPool: noPools, model.ComponentThin: noLVM, model.ComponentDisk: noDisks, model.ComponentFilesystem: noFS,
	}
	return site
}

// missFlaggedVolumes keeps a state that no rule covers, such as a failed cache, from passing as healthy.
func missFlaggedVolumes(s *session.Session, e *session.Entry, flagged []parse.LogicalVolume) {
	if len(flagged) == 0 {
		return
	}
	names := show.Each(flagged, func(v parse.LogicalVolume) string { return show.ID(v.Group+"/"+v.Name) + " (" + show.ID(v.Attr) + ")" })
	err := session.Errorf(show.Unsupported, "LVM reports an abnormal state for %s", show.Few(names))
	s.Miss(e.Name(), err.WithHint("on the node: lvs -a -o +lv_health_status"))
}

// disksOf reads a node's disks, or says why it cannot.
type disksOf = func() ([]model.DiskFacts, string)

// zpoolsOf asks the kernel for the pools' states first: where one is suspended,
// zpool may hang so that nothing ends it, so it is not run.
func zpoolsOf(s *session.Session, c *inventory.Cluster, e *session.Entry, inactive []string, v *model.StorageSite, disks disksOf) (why string) {
	states := session.Tell(s, e, "zpool-state", parse.ReadPoolStates)
	if v.States, v.Arrays = states.Value.ZFS, states.Value.Arrays; !states.Ok {
		return states.Why
	}
	for _, pool := range c.ZFSPools(e.Node(), inactive...) {
		if v.States[pool] == "" {
			s.Miss(e.Name(), session.Errorf(show.Internal, "the kernel does not list pool %s, although a storage on it is active", show.ID(pool)))
		}
	}
	for name, state := range v.States {
		if state == "SUSPENDED" {
			v.Skipped = "not checked, because zpool could hang on suspended pool " + show.ID(name)
			s.Miss(e.Node(), session.Errorf(show.Unsupported, "pool %s on %s is suspended and zpool could hang, "+
				"so the node's pools were not checked for errors or space", show.ID(name), e.Node()))
			return ""
		}
	}
	if states.Lost {
		v.Skipped = "not checked, because a pool's state is unreadable and zpool hangs on a suspended pool"
		return ""
	}
	names := FindAwakePools(s, c, e.Node(), e, v.States, disks)
	if len(names) < len(v.States) {
		v.Skipped = "not checked, to avoid waking a disk"
		defer recallPools(s, c, e, v, names)
	}
	if names == nil {
		return ""
	}
	where := inventory.ReadZone(s, e)
	var pools session.Heard[[]parse.ZPool]
	var sizes session.Heard[[]parse.ZPoolSize]
	var datasets session.Heard[[]parse.Dataset]
	concurrent.Together(
		func() {
			pools = session.Tell(s, e, "zpool-status", func(b []byte) ([]parse.ZPool, []parse.Note, error) { return parse.ZPoolStatus(b, where) }, names...)
		},
		func() { sizes = session.Tell(s, e, "zpool-list", parse.ZPoolList, names...) },
		func() { datasets = session.Tell(s, e, "zfs-list", parse.ZFSList, names...) },
	)
	v.Pools, v.Sizes, v.Datasets, v.Skipped = pools.Value, sizes.Value, datasets.Value, cmp.Or(pools.Why, v.Skipped)
	if len(names) == len(v.States) && len(names) > len(c.ZFSPools(e.Node())) {
		rememberPools(s, c, e, names)
	}
	for _, name := range names {
		lacks := func(form string, read, told bool) {
			if read && !told {
				s.Miss(e.Name(), session.Errorf(show.Internal, "%s does not list the imported pool %s", form, show.ID(name)))
			}
		}
		lacks("zpool-status", pools.Ok, slices.ContainsFunc(v.Pools, func(p parse.ZPool) bool { return p.Name == name }))
		lacks("zpool-list", sizes.Ok, slices.ContainsFunc(v.Sizes, func(p parse.ZPoolSize) bool { return p.Name == name }))
		lacks("zfs-list", datasets.Ok, slices.ContainsFunc(v.Datasets, func(d parse.Dataset) bool { return d.Name == name }))
	}
	return ""
}

// ReadLogicalVolumes reads a node's LVM volumes, and reports whether the list is complete. The
// caller decides whether a failure is a problem.
func ReadLogicalVolumes(s *session.Session, c *inventory.Cluster, e *session.Entry) (parse.LVM, bool) {
	if !HasLVM(s, c, e.Node(), e) {
		return parse.LVM{}, false
	}
	volumes := session.Told(s, e, "lvs", parse.LVs, session.IgnoreProblem)
	return volumes.Value, volumes.Ok && !volumes.Lost
}

// ReadDatasets is ReadLogicalVolumes for the ZFS pools that hold a node's storages.
func ReadDatasets(s *session.Session, c *inventory.Cluster, e *session.Entry) ([]parse.Dataset, bool) {
	states := session.Told(s, e, "zpool-state", parse.ReadPoolStates, session.IgnoreProblem)
	if !states.Ok || states.Lost || slices.Contains(slices.Collect(maps.Values(states.Value.ZFS)), "SUSPENDED") {
		return nil, false
	}
	pools := FindAwakePools(s, c, e.Node(), e, states.Value.ZFS, func() ([]model.DiskFacts, string) {
		if !s.Whole {
			return nil, ""
		}
		return readDisks(s, c, e, session.IgnoreProblem) // the same pools as the scan, so one command serves both
	})
	if pools == nil {
		return nil, false
	}
	datasets := session.Told(s, e, "zfs-list", parse.ZFSList, session.IgnoreProblem, pools...)
	return datasets.Value, datasets.Ok && !datasets.Lost
}
