package judge

import (
	"cmp"
	"fmt"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:      "SNAPSHOT_IMPOSSIBLE",
		Severity:  Info,
		Why:       "The guest cannot be snapshotted, so there is no quick rollback after a change.",
		Detection: "A disk is a bind mount or host device, or its storage type and format do not support snapshots.",
		Remedy: &Remedy{
			Advice: "Create a backup before risky changes, or move the disk to a storage with snapshot support under {vmid} → " +
				"{disks-tab}.",
		},
	}, Rule{
		Code:      "SNAPSHOT_MANY",
		Severity:  Warning,
		Compare:   ">",
		Warning:   10,
		Unit:      "count",
		Group:     groupSnapshots,
		Why:       "Many snapshots take up space and can slow the guest's disks.",
		Detection: "Counted in the guest's configuration. Snapshots that a tool rotates on a schedule are information.",
		Remedy: &Remedy{
			Advice: "Review which snapshots you still need under {vmid} → Snapshots.",
		},
	}, Rule{
		Code:     "SNAPSHOT_OLD",
		Severity: Warning,
		Compare:  ">",
		Warning:  7,
		Unit:     "days",
		Group:    groupSnapshots,
		Why:      "An old snapshot holds more and more space as the guest changes, and is not a backup.",
		Detection: "The age of the oldest snapshot. It is informational if a tool rotates it: the names differ only in digits " +
			"and new ones keep arriving on schedule.",
		Remedy: &Remedy{
			Advice: "Review whether you still need it under {vmid} → Snapshots.",
		},
	}, Rule{
		Code:      "SNAPSHOT_STUCK",
		Severity:  Warning,
		Excusable: true,
		Keyed:     true,
		Why:       "Creating or deleting a snapshot was interrupted. Later snapshots and backups can fail.",
		Detection: "The snapshot has a snapstate, or is named vzdump, and no running task explains it. Or a task has been creating an LXC guest's snapshot for 15 minutes.",
		Notes: "Proxmox freezes an LXC guest while it takes a snapshot, so it also warns if a " +
			"backup has not thawed one after 15 minutes. A failed snapshot task, its stale " +
			"lock and the unfinished snapshot are one item.",
		Remedy: &Remedy{
			Advice:   "Check the guest's Task History for the interrupted task, and review its snapshots.",
			Commands: []Command{guestTool("listsnapshot")},
		},
	})
}

// GuestSnapshots sums up a guest's snapshots and judges them. storages is
// storage.cfg, nil where it was not read.
func (j Judge) GuestSnapshots(subject string, g model.Guest, c parse.GuestConfig, rows []model.Snapshot, storages []parse.StorageConfig) (model.GuestSnapshots, []*Finding) {
	s := model.GuestSnapshots{VMID: g.VMID, Guest: g.Name, Type: g.Type, Node: g.Node, Cluster: g.Cluster, Status: g.Status, Count: len(rows), Snapshots: rows}
	a := about{judge: j, subject: subject}
	for _, r := range rows {
		switch {
		case g.Type == "lxc" && r.State == "prepare" && r.Overdue():
			s.Unfinished = append(s.Unfinished, r.Name)
			a.hanging(r, g.Node, c.Current)
			continue
		case r.Unfinished():
			s.Unfinished = append(s.Unfinished, r.Name)
			a.stuck(r)
			continue
		case r.AgeS != nil && (s.OldestAgeS == nil || *r.AgeS > *s.OldestAgeS):
			s.Oldest, s.OldestAgeS = r.Name, r.AgeS
		}
		s.WithRAM += model.BoolInt(r.WithRAM)
	}
	a.snapshotAgeAndCount(rows)
	s.State = worst(a.found, false)
	made := len(rows) > len(s.Unfinished) // then it was possible at least once
	if key, why := model.NoSnapshot(g.Type, c.Current, storages); why != "" && !g.Template && storages != nil && !made {
		s.Impossible = key + ": " + why
		a.find("SNAPSHOT_IMPOSSIBLE", "", "cannot be snapshotted because of "+key).detail(asSentence(why))
	}
	return s, a.found
}

// snapshotAgeAndCount warns about manual snapshots. Those under rotation are information.
func (a *about) snapshotAgeAndCount(rows []model.Snapshot) {
	manual := show.Only(rows, func(r model.Snapshot) bool { return !r.Rotating })
	for _, measure := range []func([]model.Snapshot) *Finding{a.oldestSnapshot, a.snapshotCount} {
		if measure(manual) == nil && len(manual) < len(rows) {
			measure(rows).expected("The snapshots are rotated on a schedule.")
		}
	}
}

func (a *about) oldestSnapshot(rows []model.Snapshot) *Finding {
	dated := show.Only(rows, func(r model.Snapshot) bool { return r.AgeS != nil && !r.Unfinished() })
	if len(dated) == 0 {
		return nil
	}
	oldest := slices.MaxFunc(dated, func(x, y model.Snapshot) int { return cmp.Compare(*x.AgeS, *y.AgeS) })
	summary := fmt.Sprintf("snapshot %s is %s old", show.ID(oldest.Name), show.Long(*oldest.AgeS))
	return a.measure("SNAPSHOT_OLD", summary, "age", float64(*oldest.AgeS)/86400)
}

func (a *about) snapshotCount(rows []model.Snapshot) *Finding {
	return a.measure("SNAPSHOT_MANY", "has "+show.Many(len(rows), "snapshot"), "snapshots", float64(len(rows)))
}

// stuck judges one that is half made, half removed, or a backup's own.
func (a *about) stuck(r model.Snapshot) {
	made := fact("created_at", cmp.Or(r.CreatedAt, model.Unknown))
	name := "snapshot " + show.ID(r.Name)
	switch {
	case r.State != "" && r.TaskRuns:
		a.find("SNAPSHOT_STUCK", "", name+" is in state "+show.ID(r.State), fact("snapstate", r.State), made).
			keyed(r.Name).expected("A task is still working on it.")
	case r.State != "":
		a.find("SNAPSHOT_STUCK", "", name+" is stuck in state "+show.ID(r.State), fact("snapstate", r.State), made).
			keyed(r.Name).causedBy(interruptedCause(a.subject, snapstateLocks[r.State]))
	case !r.TaskRuns:
		a.find("SNAPSHOT_STUCK", "", name+" was left behind by a backup", made).keyed(r.Name)
	}
}

// hanging reports a container snapshot that its task is taking far too long to create.
func (a *about) hanging(r model.Snapshot, node string, settings parse.GuestSettings) {
	summary := "a task has been creating snapshot " + show.ID(r.Name) + " for " + show.Long(*r.AgeS)
	f := a.find("SNAPSHOT_STUCK", "", summary, fact("snapstate", r.State), fact("created_at", r.CreatedAt)).
		keyed(r.Name).
		causedBy(hangCause(a.subject)).
		detail("A running LXC guest is frozen during this step.").
		remedy(checkTasks(node, "Check the storage, then stop the task. FUSE and NFS mounts in an LXC guest can block the freeze; back it up in stop mode if it has any."))
	if slices.Contains(settings.Features, parse.Option{Key: "fuse", Value: "1"}) {
		f.detail("This one has FUSE enabled (fuse=1), and a FUSE mount can deadlock the freeze.").
			advise("Stop the task. Back the guest up in stop mode, or remove its FUSE mounts and turn off FUSE under Options → Features.")
	}
}

// The lock that a snapshot operation holds, by task action and by snapstate.
var (
	snapshotLocks  = map[string]string{"snapshot": "snapshot", "delsnapshot": "snapshot-delete", "rollback": "rollback"}
	snapstateLocks = map[string]string{"prepare": "snapshot", "delete": "snapshot-delete"}
)
