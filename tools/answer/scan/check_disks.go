package scan

import (
	"cmp"
	"slices"
	"sync"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/nodestatus"
	"pvelens/tools/collect/storages"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
)

func init() {
	Register(judge.Check{
		ID:      "storages",
		Title:   "Storage state and free space",
		Scope:   judge.ScopeCluster,
		Codes:   []string{"GUEST_STORAGE_UNUSABLE", "STORAGE_DIR_NOT_MOUNTED", "STORAGE_FULL", "STORAGE_INACTIVE"},
		PerNode: true,
	}, checkStorages)
	Register(judge.Check{
		ID:    "disks",
		Title: "SMART data, ZFS pools and RAID arrays",
		Scope: judge.ScopeNode,
		Codes: slices.Concat(smartCodes, poolDetailCodes,
			[]string{"BTRFS_ERRORS", "RAID_DEGRADED", "ZFS_POOL_DEGRADED", "ZFS_POOL_SUSPENDED"}),
		HostOnly:      true,
		BackupServers: true,
	}, checkComponents(model.ComponentDisk, model.ComponentZPool))
	Register(judge.Check{
		ID:            "filesystems",
		Title:         "Node filesystems",
		Scope:         judge.ScopeNode,
		Codes:         []string{"NODE_FS_FULL", "NODE_FS_READ_ONLY", "NODE_INODES_FULL", "NODE_ROOTFS_FULL"},
		HostOnly:      true,
		BackupServers: true,
	}, checkNodeFilesystems)
	Register(judge.Check{
		ID:    "lvm",
		Title: "LVM volume groups and thin pools",
		Scope: judge.ScopeNode,
		Codes: []string{"LVM_DISK_MISSING", "RAID_DEGRADED", "THIN_DATA_FULL", "THIN_METADATA_FULL", "THIN_OVERCOMMIT", "THIN_POOL_FAILED"},
	}, checkComponents(model.ComponentThin))
}

// The codes that stay undecided for a disk in standby, and for a pool that was left alone.
var (
	smartCodes      = []string{"DISK_HOT", "DISK_NOT_RESPONDING", "SMART_CABLE", "SMART_FAILED", "SMART_MEDIA_ERRORS", "SMART_WEAR"}
	poolDetailCodes = []string{
		"NODE_FS_READ_ONLY", "ZFS_DATA_ERRORS", "ZFS_DEVICE_ERRORS", "ZFS_DEVICE_LOST", "ZFS_DISK_ALONE",
		"ZFS_FRAGMENTED", "ZFS_LOCKED", "ZFS_POOL_FULL", "ZFS_SCRUB_OVERDUE",
	}
)

func checkStorages(t *Target) []*judge.Finding {
	if err := t.Cluster.Of.Unread(inventory.NeedCluster); err != nil || t.Files == nil {
		t.Miss(err)
		return nil
	}
	view := storageSpace.Get(t)
	t.Cluster.Storages = judge.StorageRows(view, false, false)
	for _, r := range model.DistinctStorages(t.Cluster.Storages) {
		if r.State != model.StorageActive { // a full storage that goes offline is still full
			t.Settle(r.Subject(), false, "STORAGE_FULL")
		}
	}
	findings := exceptCode(t.Judge.StorageFindings(view, t.Cluster.Storages), "NODE_FS_READ_ONLY")
	view.ExplainServers(&t.Target, findings)
	return append(findings, t.Judge.Unusable(view, view.Configs...)...)
}

// exceptCode drops the findings that another check reports.
func exceptCode(findings []*judge.Finding, code string) []*judge.Finding {
	return slices.DeleteFunc(findings, func(f *judge.Finding) bool { return f == nil || f.Code == code })
}

// checkComponents returns a node check for some kinds of storage component.
func checkComponents(kinds ...string) func(*Target) []*judge.Finding {
	return func(t *Target) []*judge.Finding {
		view := judge.StorageView{Now: t.Now}
		if t.Cluster == nil {
			view.Sites = map[string]model.StorageSite{t.Node: storages.ReadHost(t.Session, t.Entry, kinds...)}
		} else {
			view = judge.StorageView(storages.Read(t.Session, t.Result.Inv, t.Cluster.Of, t.Site().Wants, kinds...))
		}
		rows := t.Judge.StorageComponents(view)
		if slices.ContainsFunc(rows, judge.StorageComponent.BlamesDisk) { // a healthy host is not asked
			serials := nodestatus.ReadDiskSerials(t.Session.Isolated(), t.Entry)
			for i := range rows {
				rows[i].AddSerials(serials)
			}
		}
		if len(rows) == 0 && t.Session.IsComplete() {
			t.NotApplicable("the host has none")
		}
		for _, row := range rows {
			// A volume group or RAID volume has a row only while it lacks a disk.
			if volumeGroup := row.Kind == model.ComponentThin && row.SizeBytes == nil; !volumeGroup {
				t.listed = append(t.listed, row.Subject())
			}
			if row.Unread() {
				t.Settle(row.Subject(), false, slices.Concat(smartCodes, poolDetailCodes)...)
			}
			if row.LacksSMART() {
				t.Miss(session.NotInspectable(row.Subject(), "disk "+row.Name+" provides no SMART status, so its health is unknown"))
			}
		}
		if t.Cluster != nil {
			t.Cluster.addComponents(rows)
		}
		return exceptCode(judge.FindingsOf(rows), "STORAGE_FULL")
	}
}

// componentsMu guards Cluster.Components, to which the checks of all nodes add.
var componentsMu sync.Mutex

func (c *Cluster) addComponents(rows []judge.StorageComponent) {
	componentsMu.Lock()
	defer componentsMu.Unlock()
	for _, row := range rows {
		i, _ := slices.BinarySearchFunc(c.Components, row, func(a, b judge.StorageComponent) int {
			return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
		})
		c.Components = slices.Insert(c.Components, i, row)
	}
}

func checkNodeFilesystems(t *Target) []*judge.Finding {
	return judge.ExplainFullRoot(&t.Target, checkComponents(model.ComponentFilesystem)(t))
}
