package model

import (
	"cmp"
	"fmt"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// GuestSnapshots is one row of list_snapshots: a guest and its snapshots. Count is
// how many there are, MoreSnapshots how many of them are left out of Snapshots.
// Unfinished names those that are half made or half removed, or that a backup left
// behind; they do not count for the oldest. Impossible says why no snapshot can be
// made, where there is none.
type GuestSnapshots struct {
	VMID          int        `json:"vmid"`
	Guest         string     `json:"guest,omitempty"`
	Type          string     `json:"type"`
	Node          string     `json:"node"`
	Cluster       string     `json:"cluster,omitempty"`
	Status        string     `json:"status"`
	State         string     `json:"state"`
	Count         int        `json:"count"`
	WithRAM       int        `json:"with_ram,omitempty"`
	Oldest        string     `json:"oldest,omitempty"`
	OldestAgeS    *int64     `json:"oldest_age_s,omitempty"`
	Unfinished    []string   `json:"unfinished,omitempty"`
	Impossible    string     `json:"impossible,omitempty"`
	Snapshots     []Snapshot `json:"snapshots"`
	MoreSnapshots int        `json:"more_snapshots,omitempty"`
}

// A Snapshot is one snapshot of a guest. Depth is its place in the guest's tree, 0
// for a root; ParentMissing is set when its parent is not there any more. State is
// set while it is half made or half removed. Current marks the snapshot that the
// guest's running state comes from. CreatedAt is absent when the time is not known.
// Description is text by people, with detail=detailed and a guest only.
type Snapshot struct {
	Name          string `json:"name"`
	Parent        string `json:"parent,omitempty"`
	ParentMissing bool   `json:"parent_missing,omitempty"`
	Depth         int    `json:"depth,omitempty"`
	CreatedAt     string `json:"created_at,omitempty"`
	AgeS          *int64 `json:"age_s,omitempty"`
	WithRAM       bool   `json:"with_ram,omitempty"`
	State         string `json:"state,omitempty"`
	Current       bool   `json:"current,omitempty"`
	Rotating      bool   `json:"rotating,omitempty"` // one of a series that a tool renews
	Description   string `json:"description,omitempty"`

	// TaskRuns says that a running task explains why it is half made.
	TaskRuns bool `json:"-"`
	created  int64
}

// Unfinished reports whether a snapshot is none yet, or none any more: half made,
// half removed, or the one that a backup makes for itself.
func (s Snapshot) Unfinished() bool { return s.State != "" || s.Name == "vzdump" }

// Overdue reports whether a task that is still running began the snapshot so long ago that a
// container, which has no memory to save, should have been thawed.
func (s Snapshot) Overdue() bool { return s.TaskRuns && ValueOr(s.AgeS, 0) >= 15*60 }

// BackupSnapshot returns the temporary snapshot of a container's running backup, or nil.
func (l GuestLook) BackupSnapshot() *Snapshot {
	if l.Config == nil {
		return nil
	}
	rows := SnapshotRows(*l.Config, l.Now)
	Explain(rows, l.Tasks, l.Row.VMID, l.Boot())
	return Find(rows, func(s Snapshot) bool { return s.Name == "vzdump" && s.TaskRuns })
}

// Explain marks the unfinished snapshots that a running task of the guest's node is
// at. A backup without a guest of its own is at its own snapshot alone, and only at
// one that is not older than the backup.
func Explain(rows []Snapshot, tasks []parse.Task, vmid int, boot int64) {
	for _, t := range tasks {
		own := t.VMID != nil && *t.VMID == vmid
		backup := t.Type == "vzdump" && (own || t.VMID == nil)
		if !t.Runs(boot) || !backup && !(own && slices.Contains(snapshotTasks, t.Type)) {
			continue
		}
		for i, r := range rows {
			if r.Unfinished() && backup == (r.Name == "vzdump") && (!backup || r.created == 0 || r.created >= t.Start-60) {
				rows[i].TaskRuns = true
			}
		}
	}
}

// snapshotTasks make or remove snapshots.
var snapshotTasks = []string{"qmsnapshot", "vzsnapshot", "qmdelsnapshot", "vzdelsnapshot", "qmrollback", "vzrollback"}

// SnapshotRows returns a guest's snapshots in the order of their tree: a parent
// before its children, brothers by time.
func SnapshotRows(c parse.GuestConfig, now time.Time) []Snapshot {
	known, children, all := map[string]bool{}, map[string][]parse.GuestSnapshot{}, slices.Clone(c.Snapshots)
	for _, s := range all {
		known[s.Name] = true
	}
	show.Sort(all, func(a, b parse.GuestSnapshot) int {
		return cmp.Or(cmp.Compare(ValueOr(a.Time, math.MaxInt64), ValueOr(b.Time, math.MaxInt64)), strings.Compare(a.Name, b.Name))
	})
	for _, s := range all {
		parent := s.Settings.Parent
		if !known[parent] || parent == s.Name {
			parent = ""
		}
		children[parent] = append(children[parent], s)
	}
	rows := []Snapshot{}
	var add func(brothers []parse.GuestSnapshot, depth int)
	seen := map[string]bool{}
	add = func(brothers []parse.GuestSnapshot, depth int) {
		for _, s := range brothers {
			if seen[s.Name] {
				continue
			}
			seen[s.Name] = true
			row := Snapshot{
				Name: show.Clean(s.Name), Depth: depth, Parent: show.Clean(s.Settings.Parent), ParentMissing: s.Settings.Parent != "" && !known[s.Settings.Parent],
				WithRAM: s.Settings.VMState != "", State: show.Clean(s.State), Current: s.Name == c.Current.Parent,
			}
			if s.Time != nil {
				row.created, row.CreatedAt, row.AgeS = *s.Time, show.At(*s.Time), show.AgeS(now, *s.Time)
			}
			rows = append(rows, row)
			add(children[s.Name], depth+1)
		}
	}
	add(children[""], 0)
	add(c.Snapshots, 0) // a ring of parents has no root
	markRotation(rows)
	return rows
}

// Describe adds what people wrote, by the snapshot's name.
func Describe(rows []Snapshot, notes map[string]string) {
	for i, r := range rows {
		rows[i].Description = show.CleanNote(notes[r.Name])
	}
}

// NoSnapshot finds the first disk that cannot be snapshotted, as Proxmox decides
// (volume_has_feature of PVE 7 to 9); "" when all can, or it is not known.
func NoSnapshot(kind string, s parse.GuestSettings, storages []parse.StorageConfig) (key, why string) {
	for _, d := range s.Disks {
		switch {
		case d.Kind == parse.DiskCDROM || d.Kind == parse.DiskCloudInit || d.Kind == parse.DiskUnused:
			continue
		case d.Kind == parse.DiskBind || d.Kind == parse.DiskDevice:
			return show.Clean(d.Key), show.Either(d.Kind == parse.DiskBind, "bind mounts do not support snapshots", "host devices do not support snapshots")
		}
		if c := Find(storages, func(c parse.StorageConfig) bool { return c.ID == d.Storage }); c != nil {
			if why = storageLacks(kind, *c, d); why != "" {
				return show.Clean(d.Key), why
			}
		}
	}
	return "", ""
}

func storageLacks(kind string, c parse.StorageConfig, d parse.GuestDisk) string {
	where := fmt.Sprintf("storage %s (%s)", show.ID(c.ID), show.ID(c.Type))
	format := strings.TrimPrefix(path.Ext(d.Volume), ".")
	if o := Find(d.Options, func(o parse.Option) bool { return o.Key == "format" }); o != nil {
		format = o.Value
	}
	files := slices.Contains([]string{"dir", "nfs", "cifs", "glusterfs"}, c.Type)
	switch {
	case c.Type == "lvm" && c.SnapshotAsVolumes && kind == "qemu" && format == "qcow2":
		return ""
	case slices.Contains([]string{"iscsi", "iscsidirect", "lvm"}, c.Type):
		return where + " does not support snapshots"
	case files && kind == "lxc":
		return where + " does not support LXC guest snapshots"
	case files && format != "qcow2" && format != "qed" && format != "":
		return fmt.Sprintf("%s does not support snapshots of a %s image", where, show.ID(format))
	}
	return ""
}

// SortGuestSnapshots puts the worst first, then the oldest.
func SortGuestSnapshots(rows []GuestSnapshots) {
	rank := func(state string) int {
		return slices.Index([]string{HealthCritical, HealthWarning, HealthOK}, state)
	}
	show.Sort(rows, func(a, b GuestSnapshots) int {
		return cmp.Or(cmp.Compare(rank(a.State), rank(b.State)), cmp.Compare(ValueOr(b.OldestAgeS, 0), ValueOr(a.OldestAgeS, 0)),
			cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.VMID, b.VMID))
	})
}
