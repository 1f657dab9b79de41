package scan

import (
	"slices"

	"pvelens/tools/collect/guestlook"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

func init() {
	Register(judge.Check{
		ID:    "backups",
		Title: "Backup jobs and archives",
		Scope: judge.ScopeCluster,
		Codes: []string{
			"BACKUP_DISK_EXCLUDED", "BACKUP_INCOMPLETE", "BACKUP_JOB_BAD_STORAGE",
			"BACKUP_JOB_AT_LIMIT", "BACKUP_JOB_HA_CONFLICT",
			"BACKUP_JOB_DISABLED", "BACKUP_JOB_FAILED", "BACKUP_JOB_NO_SCHEDULE",
			"BACKUP_JOB_UNKNOWN_VMID", "BACKUP_MISSED", "BACKUP_NONE", "BACKUP_NO_RETENTION", "BACKUP_ORPHAN",
			"BACKUP_OWNER_UNKNOWN", "BACKUP_SAME_POOL", "BACKUP_STALE", "BACKUP_STORAGE_SHARED", "BACKUP_STUCK",
			"BACKUP_UNCOVERED", "BACKUP_UNVERIFIED", "BACKUP_VERIFY_FAILED",
			"PBS_SHARED_NO_NAMESPACE",
		},
		PerNode: true,
	}, checkBackups)
	Register(judge.Check{
		ID:      "snapshots",
		Title:   "Old and stuck snapshots",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"SNAPSHOT_IMPOSSIBLE", "SNAPSHOT_MANY", "SNAPSHOT_OLD", "SNAPSHOT_STUCK"},
		Offline: true,
	}, checkSnapshots)
}

func checkBackups(t *Target) []*judge.Finding {
	report := backupReport.Get(t)
	t.Cluster.Backups = report
	for _, guest := range report.Guests {
		if guest.Verdict == model.Unknown {
			t.Settle(t.Cluster.Facts.Guest(guest.VMID), false, "BACKUP_NONE", "BACKUP_STALE", "BACKUP_VERIFY_FAILED", "BACKUP_SAME_POOL")
		}
		if mayHideMissedRun(guest) {
			t.Settle(t.Cluster.Facts.Guest(guest.VMID), false, "BACKUP_MISSED")
		}
	}
	report.ExplainUnmounted()
	report.ExplainMissedRuns(t.View.State)
	addUpgradeLeads(t, report)
	return slices.Concat(report.Findings, report.JobFindings, t.Judge.StuckBackups(report, t.View.State))
}

// mayHideMissedRun reports whether a missed run would go unreported because of something worse.
func mayHideMissedRun(guest model.GuestBackup) bool {
	overdue := guest.Verdict == model.BackupStale || guest.Verdict == model.BackupNever
	return overdue || guest.Unresolved() || guest.NodeOffline || guest.Failed()
}

// addUpgradeLeads reads a node's package log only after a backup that used to succeed has failed.
func addUpgradeLeads(t *Target, report judge.BackupReport) {
	for _, guest := range report.Guests {
		if !guest.Failed() || guest.Newest == nil {
			continue
		}
		node := t.On(guest.LastRun.Node)
		if changes, err := packageLogSource.Try(node); err == nil {
			report.AddUpgradeLead(guest, changes, node.Zone())
		}
	}
}

func checkSnapshots(t *Target) []*judge.Finding {
	var storages []parse.StorageConfig
	if t.Files != nil {
		storages = t.Files.Storages
	}
	_, findings := t.Judge.GuestSnapshots(t.Subject, t.Place.Guest, *t.Place.Config, guestlook.ReadSnapshots(t.Session, t.Place), storages)
	return findings
}
