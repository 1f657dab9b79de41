package judge

import (
	"slices"
	"time"

	"pvelens/tools/estate"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

const (
	// startGrace is how long after its scheduled time a job may start.
	startGrace = 10 * time.Minute
	// unseenRunGrace is how much longer than last time a job may take to reach a guest, if
	// the node's tasks are unknown.
	unseenRunGrace = 4 * time.Hour
)

// checkLastRuns withdraws a fresh verdict if a job's last scheduled run left no backup.
func (k *keeping) checkLastRuns() {
	r := &k.row
	if r.Verdict != estate.BackupFresh || r.Template {
		return
	}
	for i, p := range k.promises {
		due, missed := k.missedRun(p)
		if !missed {
			continue
		}
		p.Verdict, p.Reason = k.missedVerdict(p, due)
		r.Promises[i] = p.BackupPromise
		if estate.WorseBackup(p.Verdict, r.Verdict) < 0 {
			k.worst = p
			r.Verdict, r.Reason = p.Verdict, k.jobReason()
		}
	}
}

// missedRun returns the job's last scheduled run, if no backup is known from it and none is
// on its way.
func (k *keeping) missedRun(p promise) (due time.Time, missed bool) {
	if !p.job.readable || k.Zone == nil || p.newest == nil || p.newest.Created == nil {
		return due, false
	}
	site := k.Sites[k.g.Node]
	grace := startGrace
	if site.Tasks == nil && !site.Offline {
		lastDelay, _ := p.job.SinceRun(k.Wall(*p.newest.Created))
		grace = lastDelay + unseenRunGrace
	}
	due, scheduled := p.job.RunBefore(k.Wall(k.Now.Add(-grace)))
	// After a change to or from summer time, a punctual backup can look an hour early.
	early := min(summer, k.interval(p.job, p.newest.Created)/2)
	return due, scheduled && p.newest.Created.Add(early).Before(due) && !k.backupUnderWay()
}

// backupUnderWay reports whether a running or queued task may still back up the guest.
func (k *keeping) backupUnderWay() bool {
	site := k.Sites[k.g.Node]
	return site.Tasks != nil && slices.ContainsFunc(site.Tasks.Tasks, func(t parse.Task) bool {
		return t.Type == "vzdump" && t.Runs(site.Boot) && estate.ValueOr(t.VMID, k.g.VMID) == k.g.VMID
	})
}

// missedVerdict is late, or unknown if the run's backup may exist.
func (k *keeping) missedVerdict(p promise, due time.Time) (verdict, reason string) {
	run := "the run due on " + due.Format("2 Jan at 15:04")
	doubtful := slices.ContainsFunc(k.mine, func(a estate.Archive) bool {
		return a.Storage == p.Storage && a.Useless == "" && (a.Created == nil || a.Owner != "" && a.Created.After(*p.newest.Created))
	})
	if doubtful || len(k.unreadOf(p.Storage, false)) > 0 {
		return estate.Unknown, "no backup from " + run + " could be confirmed on " + show.ID(p.Storage)
	}
	return estate.BackupLate, run + " left no usable backup" + show.If(k.row.NodeOffline, "; "+k.g.Node+" is offline")
}
