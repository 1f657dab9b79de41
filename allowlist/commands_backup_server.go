package allowlist

// Proxmox Backup Server. Commands marked OnPBS above run there too.
var backupServerCommands = []Form{
	{
		ID:      "pbs-version",
		Why:     "Backup server version",
		Reveals: "The package version",
		Argv: argv{
			"/usr/bin/dpkg-query", "-W", "-f", packageFormat, "proxmox-backup-server",
		},

		Role: PBS, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: 64 * kib, exits: missing,
	},
	{
		ID:      "pbs-config",
		Why:     "Datastores and their jobs",
		Reveals: "Names, paths, schedules and retention; no comments or credentials",
		Argv: argv{
			"/bin/grep", "-asoHP", pbsConfigPattern,
			"/etc/proxmox-backup/datastore.cfg", "/etc/proxmox-backup/prune.cfg",
			"/etc/proxmox-backup/verification.cfg", "/etc/proxmox-backup/sync.cfg",
		},

		Role: PBS, Rights: Root, Effect: None, Since: 2,
		Limit: 10, Cap: mib, exits: files,
	},
	{
		ID:      "pbs-jobs",
		Why:     "Results of backup server jobs",
		Reveals: "Times, results and filtered errors of each job's last run",
		Argv: argv{
			"/bin/grep", "-rasoHP", "--include=*.json", "--include=active",
			pbsJobsPattern, "/var/lib/proxmox-backup/jobstates",
			"/var/log/proxmox-backup/tasks/active",
		},

		Role: PBS, Rights: Root, Effect: None, Since: 2,
		Limit: 10, Cap: 4 * mib, exits: files,
	},
	{
		ID:      "pbs-gc-logs",
		Why:     "Corrupt chunks in datastores at other paths",
		Reveals: "Task IDs, users and chunk counts of garbage collections",
		Argv: argv{
			"/bin/grep", "-rasoHE", "--include=UPID*garbage_collection*",
			pbsGCLogPattern, "/var/log/proxmox-backup/tasks",
		},

		Role: PBS, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 16 * mib, exits: files,
	},
	{
		ID:      "pbs-usage",
		Why:     "Datastore usage",
		Reveals: "Block and inode counts of the datastore's filesystem",
		Argv: argv{
			"/usr/bin/stat", "--file-system", "--format=%S:%b:%f:%a:%c:%d",
			"/mnt/datastore/{storage}/.chunks",
		},

		Role: PBS, Rights: Root, Effect: Reads, Since: 2,
		Limit: 10, Cap: kib, exits: missing, after: noNodeAutomount,
	},
	{
		ID:      "pbs-chunks",
		Why:     "Corrupt chunks in a datastore",
		Reveals: "One count from the last garbage collection",
		Argv: argv{
			"/bin/grep", "-asoE", pbsChunksPattern,
			"/mnt/datastore/{storage}/.gc-status",
		},

		Role: PBS, Rights: Root, Effect: Reads, Since: 2,
		Limit: 10, Cap: kib, exits: files, after: noNodeAutomount,
	},
	{
		ID:      "pbs-snapshots",
		Why:     "Backup copies in a datastore",
		Reveals: "Namespaces, VMIDs and times of snapshots; .chunks is not entered",
		Argv: argv{
			"/usr/bin/find", "/mnt/datastore/{storage}",
			"-maxdepth", "18", "-regextype", "posix-extended",
			"-name", ".*", "-prune", "-o",
			"-regex", pbsManifestPattern, "-printf", `%P\n`,
		},

		Role: PBS, Rights: Root, Effect: Reads, Since: 2,
		Limit: 30, Cap: 16 * mib, exits: zero, after: noNodeAutomount,
	},
}
