package judge

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// backupCauses explains the failures that vzdump's final message usually hides.
var backupCauses = map[parse.BackupCause]struct{ reason, advice string }{
	parse.BackupTmpDirDenied: {
		"the unprivileged container cannot open vzdump's temporary directory on the backup storage",
		`Add "tmpdir: /var/tmp" to /etc/vzdump.conf on the node. In suspend mode, that directory needs room for a full copy of the container.`,
	},
	parse.BackupFileDenied: {
		"tar was denied access to a file",
		"Find the file in the backup task's log, and give it an owner within the guest's ID mapping.",
	},
	parse.BackupNoSpace: {
		"no space left on device",
		"Free up space on the backup storage and in vzdump's tmpdir, or lower the job's retention.",
	},
	parse.BackupReadOnly: {
		"a filesystem is read-only",
		"Check that the backup storage is mounted read-write, and look for disk errors in the kernel log.",
	},
	parse.BackupIOError: {
		"input/output error",
		"Check the guest's disks and the backup storage for hardware or network errors.",
	},
	parse.BackupStaleHandle: {
		"stale NFS file handle",
		"Check the export on the NFS server, then remount the share. It can hold the backups or the guest's disks.",
	},
	parse.BackupOwnerMismatch: {
		"its backup group on Proxmox Backup Server belongs to another user or token",
		"If the group holds this guest's backups, change its owner on the backup server under Datastore → Content. If another cluster uses the same VMID, give each its own namespace instead.",
	},
	parse.BackupGuestLocked: {
		"the guest was locked",
		"If no task of the guest is running, remove the lock with qm unlock or pct unlock. Then run the backup again.",
	},
	parse.BackupPruneFailed: {
		"old backups could not be pruned",
		"Check the storage user's permissions. On Proxmox Backup Server it needs Datastore.Prune, unless the job keeps all backups.",
	},
	parse.BackupSnapshotExists: {
		"a ZFS snapshot or fleecing volume of an interrupted backup already exists",
		"Look for a leftover snapshot named vzdump on the guest's datasets, or a volume named vm-VMID-fleece-N; it blocks each new backup.",
	},
	parse.BackupACLUnsupported: {
		"rsync could not set ACLs in vzdump's temporary directory",
		"Set tmpdir in /etc/vzdump.conf to a directory with POSIX ACL support (on ZFS, acltype=posix).",
	},
	parse.BackupSnapshotSpace: {
		"a storage pool is too full for the temporary snapshot or thin volume",
		"Free up space in the pool that holds the guest's disks.",
	},
	parse.BackupFileTooLarge: {
		"the archive exceeds the file size limit of the backup storage",
		"Use a filesystem without that limit. FAT32 allows only 4 GiB per file.",
	},
	parse.BackupNoMemory: {
		"the node had too little free memory",
		"Free up memory. A stopped VM is started for its backup, and needs its memory too.",
	},
	parse.BackupCorrupt: {
		"a filesystem is corrupt",
		"Find the file in the task's log. If it is in an LXC guest, stop the guest, copy its volume and run pct fsck.",
	},
	parse.BackupTimestamp: {
		"the backup server already has a backup with a later time",
		"Check the node's clock, and whether another cluster backs up the same VMID there. A backup that is dated in the future blocks new ones until then.",
	},
	parse.BackupNamespace: {
		"the storage's namespace does not exist on the backup server",
		"Create the namespace in the datastore, or correct it under Datacenter → Storage.",
	},
	parse.BackupPermission: {
		"the storage's user lacks a permission on the backup server",
		"Give the user, and its API token, the role DatastoreBackup on the datastore or namespace. Pruning needs DatastorePowerUser.",
	},
	parse.BackupMaintenance: {
		"the datastore is in maintenance mode",
		"End the maintenance mode under Datastore → Options on the backup server.",
	},
	parse.BackupFingerprint: {
		"the backup server's certificate does not match the storage's fingerprint",
		"If the certificate was renewed, update the fingerprint under Datacenter → Storage.",
	},
	parse.BackupChunkStore: {
		"the backup server cannot open or write to the chunk store of its datastore",
		"On the backup server, check that the datastore is mounted, has free space and belongs to the user backup.",
	},
	parse.BackupKeyMissing: {
		"the storage's encryption key file is missing",
		"Restore the key to /etc/pve/priv/storage. Existing backups cannot be read without it.",
	},
	parse.BackupSnapshotLeft: {
		"the snapshot of an interrupted backup still exists",
		"When no backup is running, remove the guest's snapshot named vzdump, and any logical volume of it whose name ends in _vzdump.",
	},
	parse.BackupServerDown: {
		"the file server stopped responding",
		"Check the server and its network, and that it does not sleep during the backup window.",
	},
	parse.BackupHookFailed: {
		"the job's hook script failed",
		"Read the script's output in the task's log. It is set as script in the job or in /etc/vzdump.conf.",
	},
	parse.BackupQMPTimeout: {
		"QEMU did not answer in time",
		"The backup storage is probably too slow, or the VM hangs. Avoid overlapping jobs, and enable fleecing or a bandwidth limit.",
	},
	parse.BackupVMStopped: {
		"the VM stopped or crashed during the backup",
		"Look for an OOM kill or a QEMU error in the node's journal at that time.",
	},
	parse.BackupVMStart: {
		"the stopped VM could not be started for its backup",
		"Start the VM by hand to see why. A passed-through device must be free during the backup.",
	},
	parse.BackupConnectionLost: {
		"the connection to the backup server broke",
		"Check the network path and its MTU, and the server's log. A router or backup server must not be frozen by its own backup.",
	},
	parse.BackupWriterDied: {
		"writing the archive failed",
		"Check the free space and the connection of the backup storage.",
	},
	parse.BackupTmpDirCreate: {
		"the node cannot write to the backup storage",
		"Check the share's permissions. An NFS export must let root write (no_root_squash, or a mapped user).",
	},
	parse.BackupPoolSuspended: {
		"a ZFS pool is suspended after disk errors",
		"Reconnect the pool's disks, then run zpool clear or reboot the node.",
	},
	parse.BackupSnapshotMount: {
		"the guest's volume or its snapshot could not be mounted",
		"Check the guest's storage, and read the kernel log for the reason.",
	},
	parse.BackupTooManyLinks: {
		"the backup storage's filesystem allows too few subdirectories",
		"Use a filesystem without that limit, such as ZFS, XFS, or ext4 with dir_nlink.",
	},
	parse.BackupMountLost: {
		"a FUSE mount has lost the program behind it",
		"Mount it again. If it is inside the guest, back the guest up in stop mode.",
	},
	parse.BackupTooManyFiles: {
		"a directory in the guest has more entries than the backup client allows",
		"Clean up or exclude that directory, or raise pbs-entries-max in /etc/vzdump.conf.",
	},
	parse.BackupGroupBusy: {
		"another backup of this guest was running on the backup server",
		"Stagger the jobs. If another cluster uses the same VMID there, give each its own namespace.",
	},
	parse.BackupLogin: {
		"the backup server rejected the storage's login or its permissions",
		"Check that the user or API token is enabled, has not expired, and has the role DatastoreBackup on the datastore.",
	},
	parse.BackupUnreachable: {
		"the node could not connect to the backup server",
		"Check that the server is running, and that port 8007 can be reached from the node.",
	},
	parse.BackupNoConnection: {
		"the node could not connect to the backup server, or did not trust its certificate",
		"Check that the server is running, and that port 8007 can be reached from the node. If its certificate was renewed, update the fingerprint under Datacenter → Storage.",
	},
	parse.BackupRefused: {
		"the backup server refused to start the backup",
		"Read this backup's task log on the backup server, and check the filesystem of its datastore.",
	},
	parse.BackupUnreadable: {
		"a block of the VM's disk could not be read",
		"Check the kernel log and the SMART data of the disks behind it, and keep the older backups.",
	},
	parse.BackupCancelled: {
		"the backup was stopped before it finished",
		"Check whether someone stopped it, or the guest or node shut down at that time, then run it again.",
	},
	parse.BackupLimit: {
		"the guest already has as many backups as the storage allows",
		"Remove or unprotect an old backup, or change the storage's Backup Retention.",
	},
	parse.BackupCopyFailed: {
		"rsync could not copy the guest to vzdump's temporary directory",
		"Set tmpdir in /etc/vzdump.conf to a local directory with room for the guest, or use stop mode.",
	},
	parse.BackupCopyPartial: {
		"rsync could not copy some files or their attributes, usually because vzdump's temporary directory does not support ACLs",
		"Set tmpdir in /etc/vzdump.conf to a local directory with POSIX ACL support (on ZFS, acltype=posix), or use stop mode.",
	},
	parse.BackupMountLeft: {
		"vzdump's mount point is still in use from an interrupted backup",
		"When no backup is running, unmount /mnt/vzsnap0 and move away any files that are left in it.",
	},
	parse.BackupHookMissing: {
		"the hook script is missing or not executable",
		"Install it on every node that runs the job, or remove script from the job or /etc/vzdump.conf.",
	},
	parse.BackupDirMissing: {
		"vzdump's tmpdir or dumpdir does not exist",
		"Create or mount that directory, or correct it in the job or /etc/vzdump.conf. If it belongs on another disk or a share, mount that first.",
	},
	parse.BackupContent: {
		"the storage does not accept backups",
		"Enable its Backup content type under Datacenter → Storage, or choose another storage for the job.",
	},
	parse.BackupLockWait: {
		"an earlier backup on the node was still running",
		"Stop that backup if it hangs. Otherwise stagger the jobs, or raise lockwait in /etc/vzdump.conf.",
	},
}

// hookPhaseEffects says how far a backup had come when its hook script failed.
var hookPhaseEffects = map[parse.HookPhase]string{
	parse.PhaseBackupStart: "before any data was copied",
	parse.PhasePreStop:     "before the guest was stopped, suspended or snapshotted",
	parse.PhasePreRestart:  "before the guest was resumed",
	parse.PhasePostRestart: "after the guest was resumed",
	parse.PhaseBackupEnd:   "after the backup was written",
}

// overridesBackupCause lists the errors whose words also match a backup cause with unsuitable advice.
var overridesBackupCause = []allowlist.FailureKind{allowlist.FailureClusterFS, allowlist.FailureHibernated, allowlist.FailureMounted}

func hasOwnAdvice(message string) bool {
	causes := parse.TaskCauses([]string{message})
	return len(causes) > 0 && slices.Contains(overridesBackupCause, causes[0].Kind)
}

// explainBackupError adds the meaning of an error that the summary quotes. An error that is
// not specific to backups gets the same advice as in any other task.
func (f *Finding) explainBackupError(cause parse.BackupCause, message string) *Finding {
	if meaning, known := backupCauses[cause]; known && !hasOwnAdvice(message) {
		return f.detail("This means that " + meaning.reason + ".").remedy(Remedy{Advice: meaning.advice})
	}
	advice := storageAdvice(message)
	if causes := parse.TaskCauses(strings.Split(message, "\n")); len(causes) > 0 {
		advice = cmp.Or(adviceFor(causes[0].Kind, actionBackup), advice)
	}
	if advice == "" {
		return f
	}
	return f.remedy(Remedy{Advice: advice})
}

func (k *keeping) failed(run model.BackupRun) *Finding {
	const prefix = "the last backup failed: "
	evidence := []Evidence{fact("started (local time)", cmp.Or(run.StartedLocal, model.Unknown)), fact("node", run.Node)}
	cause, recognised := backupCauses[run.Cause]
	message := strings.Join(append([]string{run.Failure}, run.LaterErrors...), "\n")
	if !recognised || hasOwnAdvice(message) {
		f := k.add(k.judge.backupFailed(k.subject, prefix+show.Because(run.Failure, "the log gives no reason"), evidence...))
		if len(run.LaterErrors) > 0 {
			f.detail("The error continues: " + strings.Join(show.Quotes(run.LaterErrors), ", ") + ".")
		}
		k.explainFinalError(f, run, message)
		f.mayFollowFromError(k.Name, k.subject, message)
		if run.FirstError != "" {
			f.detail("The first error was " + show.Quote(run.FirstError) + ".")
		}
		return f
	}
	evidence = append(evidence, fact("error", run.Failure))
	if effect := hookPhaseEffects[run.HookPhase]; effect != "" && run.Cause == parse.BackupHookFailed {
		cause.reason += " in phase " + string(run.HookPhase) + ", " + effect
	}
	f := k.add(k.judge.backupFailed(k.subject, prefix+cause.reason, evidence...))
	f.mayFollowFromError(k.Name, k.subject, message)
	for _, promise := range k.row.Promises {
		if storage := k.Storage(promise.Storage); storage != nil && run.Cause == parse.BackupNoSpace {
			f.causedBy(filledCause(model.StorageSubject(k.Name, k.g.Node, storage.ID, storage.Shared)))
		}
	}
	f.remedy(Remedy{Advice: cause.advice})
	if run.Cause == parse.BackupSnapshotMount {
		k.explainFailedMount(f, run)
	}
	return f
}

// explainFinalError explains a backup whose log has no phrase that is specific to backups.
func (k *keeping) explainFinalError(f *Finding, run model.BackupRun, message string) {
	final := parse.FinalBackupCause(message)
	f.explainBackupError(final, message)
	if final == parse.BackupSnapshotMount {
		k.explainFailedMount(f, run)
	}
	advice := adviceFor(run.TaskCause.Kind, actionBackup)
	if advice == "" || hasOwnAdvice(message) {
		return
	}
	if !strings.Contains(message, run.TaskCause.Text) {
		f.detail("Its log says " + show.Quote(run.TaskCause.Text) + ".")
	}
	onlyNamesStep := final == parse.BackupVMStart || final == parse.BackupSnapshotMount
	if onlyNamesStep || final == "" && parse.TaskCauses([]string{message}) == nil {
		f.remedy(Remedy{Advice: advice})
	}
}

// explainFailedMount handles a container that was running. Its volumes were mounted already, so
// it is probably their snapshot that did not mount.
func (k *keeping) explainFailedMount(f *Finding, run model.BackupRun) {
	config := k.Config(k.g.VMID)
	if run.GuestStopped || config == nil || k.g.Status != model.Running {
		return
	}
	storages := show.Few(show.IDs(model.DiskStorages(*config)))
	f.remedy(Remedy{
		Advice: "The guest itself runs, so check how its storage (" + storages + ") provides snapshots, and update any third-party plugin. " +
			"Until then, set the job's mode to Suspend or Stop, which need no snapshot.",
	})
}
