package judge

// backupFailed reports a guest's failed backup, or a failed task that no guest log explains.
func (j Judge) backupFailed(subject, summary string, evidence ...Evidence) *Finding {
	return j.Find("BACKUP_JOB_FAILED", "", subject, summary, evidence...).causedBy(backupFailureCause(subject))
}
