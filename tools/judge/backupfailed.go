package judge

func init() {
	registerRules(Rule{
		Code:     "BACKUP_JOB_FAILED",
		Severity: Critical,
		Priority: priorityBackupJob,
		Group:    groupBackupMissing,
		Why:      "The last backup failed, so recent changes cannot be restored.",
		Detection: "The guest's last vzdump log ends in an error and there is no newer backup, or the last backup task failed" +
			" before it reached a guest.",
		Remedy: &Remedy{
			Advice:   "Fix the error in the task log, then select Run now under Datacenter → Backup.",
			Commands: []Command{pvelens("tasks", "--type", "vzdump")},
		},
	})
}

// backupFailed reports a guest's failed backup, or a failed task that no guest log explains.
func (j Judge) backupFailed(subject, summary string, evidence ...Evidence) *Finding {
	return j.Find("BACKUP_JOB_FAILED", "", subject, summary, evidence...).causedBy(backupFailureCause(subject))
}
