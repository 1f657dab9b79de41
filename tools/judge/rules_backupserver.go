package judge

func init() { registerRules(backupServerRules...) }

var backupServerRules = []Rule{
	{
		Code:      "PBS_CORRUPT_CHUNKS",
		Severity:  Critical,
		Priority:  priorityNoBackup,
		Keyed:     true,
		Why:       "A datastore has corrupt chunks. Backups that use them cannot be restored completely.",
		Detection: "The last complete garbage collection counted bad chunks that backups still refer to.",
		Remedy: &Remedy{
			Advice: "Check the server's disks and memory. Then verify all of datastore {key} with Skip Verified cleared. " +
				"When that has finished, back up the affected guests. The count is updated by the next garbage collection.",
		},
	},
	{
		Code:     "PBS_DATASTORE_FULL",
		Severity: Warning,
		Compare:  ">=", Warning: 85, Critical: 95, Unit: "percent",
		Priority:  priorityStorage,
		Keyed:     true,
		Why:       "When a datastore is full, backups fail, and garbage collection can fail too.",
		Detection: "Used / (used + available) of the datastore's filesystem, or its inode usage if that is higher.",
		Remedy: &Remedy{
			Advice: "Add space, or lower the retention under Datastore → {key} → Prune & GC Jobs. Garbage collection " +
				"frees the space about a day after a backup is pruned.",
		},
	},
	{
		Code:      "PBS_DATASTORE_UNAVAILABLE",
		Severity:  Critical,
		Priority:  priorityStorage,
		Keyed:     true,
		Why:       "A datastore's disk or share is not mounted, so backups and restores fail.",
		Detection: "A datastore under /mnt/datastore has no .chunks directory. Unplugged removable datastores are not reported.",
		Remedy: &Remedy{
			Advice:   "Mount the disk or share, or import the ZFS pool, that holds datastore {key}.",
			Commands: []Command{onNode("systemctl", "--failed")},
		},
	},
	{
		Code:     "PBS_JOB_FAILED",
		Severity: Warning,
		Priority: priorityBackupJob,
		Keyed:    true,
		Why:      "The last garbage collection, prune, verify or sync job on a backup server failed or was interrupted.",
		Detection: "Read from the job's state file. It is critical if verification found a bad backup, and " +
			"information if the job is no longer scheduled.",
		Remedy: &Remedy{
			Advice:   "Read the task's log on the backup server under Administration → Tasks, then run the job again.",
			Commands: []Command{onNode("proxmox-backup-manager", "task", "list", "--all", "true")},
		},
	},
	{
		Code:     "PBS_JOB_MISSING",
		Severity: Warning,
		Priority: priorityBackup,
		Keyed:    true,
		Why:      "A datastore needs pruning and garbage collection to free space, and verification to find corruption.",
		Detection: "No such job is scheduled. Retention in a Proxmox VE job and a sync with remove-vanished count as " +
			"pruning, gc-on-unmount as garbage collection, and verify-new as verification, except of pulled backups. " +
			"It is informational for a removable datastore, one in maintenance mode, or if a job without a schedule " +
			"ran within 14 days.",
		Remedy: &Remedy{Advice: "Schedule the job on the backup server, on the datastore's Prune & GC Jobs or Verify Jobs tab."},
	},
	{
		Code:     "PBS_JOB_OVERDUE",
		Severity: Warning,
		Priority: priorityBackupJob,
		Keyed:    true,
		Why:      "A job on a backup server has missed its schedule. The server may still show its last result as OK.",
		Detection: "The next run after the last one, or after the schedule was set, is late by half the interval, " +
			"but at least 2 hours and at most a day. A job that is still running gets a week.",
		Remedy: &Remedy{
			Advice:   "Check that the datastore is available and that proxmox-backup-proxy, which starts the jobs, is running.",
			Commands: []Command{onNode("journalctl", "-u", "proxmox-backup-proxy", "-n", "50", "--no-pager")},
		},
	},
	{
		Code:     "PBS_JOB_WARNINGS",
		Severity: Warning,
		Priority: priorityBackupJob,
		Keyed:    true,
		Why: "A job on a backup server ended with warnings. That is how it reports missing chunks, and snapshots " +
			"that it could not read, copy or remove.",
		Detection: "Read from the job's state file. It is informational for a prune, verify or sync job that is no longer scheduled.",
		Remedy: &Remedy{
			Advice:   "Read the warnings in the task's log on the backup server under Administration → Tasks.",
			Commands: []Command{onNode("proxmox-backup-manager", "task", "list", "--all", "true")},
		},
	},
	{
		Code:      "PBS_MAINTENANCE",
		Severity:  Warning,
		Priority:  priorityBackupJob,
		Keyed:     true,
		Why:       "A datastore in maintenance mode accepts no new backups.",
		Detection: "Read from datastore.cfg. It is informational if no scheduled job uses the datastore, or its removable device is unplugged.",
		Remedy:    &Remedy{Advice: "When the maintenance is done, set the mode to None under Datastore → {key} → Options."},
	},
	{
		Code:     "PBS_OFFLINE",
		Severity: Info,
		Priority: priorityBackupJob,
		Why:      "A backup server does not answer. That is normal for one that is powered on only for backups.",
		Detection: "SSH gets no connection, and no node has an active storage on the server. It is a warning once a " +
			"scheduled Proxmox VE backup to the server has failed or not run.",
		Remedy: &Remedy{Advice: "If the server should be on, check its power, its network and whatever wakes it."},
	},
}
