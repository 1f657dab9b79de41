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
		Notes: "The most specific known phrase in the guest's last log is shown; file names stay " +
			"on the node. Other errors are quoted with up to three further lines, and get the " +
			"advice of TASK_FAILED, whose phrases about ID mapping, KVM, passthrough, disk " +
			"images, thin pools and keys also apply unless they contain a name.\n" +
			"Known reasons in the job: a hook script and its phase, missing tmpdir or " +
			"dumpdir, wrong content type, retention limit, an earlier backup that still runs. " +
			"In the guest: stale lock, leftover snapshot or mount, full thin pool, unreadable " +
			"or corrupt disk, a VM that hangs, stops or cannot start.\n" +
			"On a file storage: no space, permissions, stale handle, file size limit, a " +
			"server that stops responding. On a backup server: connection, fingerprint, " +
			"login, permissions, owner, namespace, maintenance mode, encryption key, chunk " +
			"store.\n" +
			"If a running LXC guest's snapshot does not mount, its storage is named and " +
			"another backup mode is suggested. A crash of the node is also named. Proxmox " +
			"packages upgraded since the guest's newest backup are a lead.",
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
