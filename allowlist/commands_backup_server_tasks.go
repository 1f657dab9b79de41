package allowlist

// The tasks and updates of a Proxmox Backup Server. None of these commands touches a datastore.
var backupServerTaskCommands = []Form{
	{
		ID:      "pbs-tasks",
		Why:     "Task history of a backup server",
		Reveals: "Tasks, their users and filtered error messages; no maintenance message",
		Argv: argv{
			"/bin/grep", "-rhaoP", "--include=active", "--include=archive",
			"--exclude-dir=[0-9A-F][0-9A-F]", pbsTaskListPattern, "/var/log/proxmox-backup/tasks",
		},

		Role: PBS, Rights: Root, Effect: None, Since: 4,
		Limit: 10, Cap: 8 * mib, exits: search,
		output: filteredFiles,
	},
	{
		// Each prune log names every group, so fewer of them are enough.
		ID:  "pbs-activity",
		Why: "When each backup group was backed up, copied and verified",
		Reveals: "Datastores, namespaces, snapshot names, job IDs and results in the task logs " +
			"of 90 days; no addresses, users, file names or error messages",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456",
			"/usr/bin/find", "/var/log/proxmox-backup/tasks", "-maxdepth", "2",
			"-regextype", "posix-extended", "-name", "*:prunejob:*", "-not", "-mtime", "-8",
			"-o", "-type", "f", "-mtime", "-90", "-regex", pbsActivityLogs,
			"-exec", "/bin/grep", "-hasozP", pbsActivityPattern, "{}", "+",
		},

		Role: PBS, Rights: Root, Effect: None, Since: 4,
		Limit: 30, Cap: 32 * mib, exits: zero,
		output: filteredFiles,
	},
	{
		ID:      "pbs-task-log",
		Why:     "The log of a backup server's task",
		Reveals: "The last 256 KiB of the log of one task, which cannot be a console",
		Argv: argv{
			"/usr/bin/find", "/var/log/proxmox-backup/tasks", "-maxdepth", "2", "-type", "f",
			"-name", "{pbstask}:*", "-exec", "/usr/bin/tail", "-v", "-c", "262144", "{}", "+",
		},

		Role: PBS, Rights: Root, Effect: None, Since: 4,
		Limit: 10, Cap: mib, exits: zero,
		output: logText,
	},
	{
		// The name of a package list holds its URL, so only a fixed word is printed for it.
		ID:  "pbs-updates",
		Why: "Pending updates of a backup server, without refreshing the package index",
		Reveals: "Names and versions of pending updates, two file times, and which Proxmox " +
			"repositories were fetched; no URLs",
		Argv: argv{
			"/usr/bin/find", "/var/lib/proxmox-backup/pkg-state.json", "/var/lib/dpkg/status",
			"/var/lib/apt/lists", "-maxdepth", "1",
			"-name", "*_pbs-enterprise_*Packages*", "-printf", `pbs-enterprise\n`,
			"-o", "-name", "*_pbs-no-subscription_*Packages*", "-printf", `pbs-no-subscription\n`,
			"-o", "-name", "*_pbs*test_*Packages*", "-printf", `pbs-test\n`,
			"-o", "-name", "status", "-printf", `%Ts:%s:%p\n`,
			"-o", "-name", "pkg-state.json", "-type", "f", "-printf", `%Ts:%s:%p\n`,
			"-exec", "/bin/grep", "-haoE", pbsUpdatesPattern, "{}", "+",
		},

		Role: PBS, Rights: Root, Effect: None, Since: 4,
		Limit: 10, Cap: 16 * mib, exits: missing,
		output: filteredFiles,
	},
}

const pbsUpdatesPattern = `"package_status":\[|"(Package|Version|OldVersion|Origin)":"[^"\\]*"`

// pbsTaskListPattern is tasksPattern, but also stops before the owner's maintenance message.
const pbsTaskListPattern = `^UPID:\S+( [0-9A-F]{8}(((?<!maintenance mode:) +(- +)?` +
	noSecret + `([A-Za-z]+'t|` + errorWord + `|["']` + errorWord + `["'])` +
	`[:,.)]*)++| .)?)?`

const pbsActivityLogs = `.*/UPID:[^:]+(:[0-9A-F]+){4}:(backup|prunejob|sync(job)?|verif[a-z_]+):.*`

// pbsActivityPattern sees each log as a whole. It sends the time with which the log starts, which
// separates it from the one before, and then fixed phrases with names.
const pbsActivityPattern = `(?m)\A[0-9T:+Z-]{20,25}(?=: )|(?<=[0-9]{2}:[0-9]{2}|[0-9]{2}Z): \K(` +
	`TASK (OK|WARNINGS|ERROR(: verification failed)?)` +
	`|starting new backup on datastore '[\w.-]+'` +
	`|Starting datastore (sync|verify) job '[\w.:/-]+'|sync datastore '[\w.-]+' to` +
	`|Syncing .* \Kinto ` + pbsPlace + `|[Ff]ound \d+ groups to sync( \(out of \d+)?` +
	`|sync snapshot ` + pbsSnapshotName + ` done|\[(vm|ct|host)/[\w.-]+\]: [0-9T:-]+Z: sync done` +
	`|verify [\w.-]+:` + pbsSnapshotName + `($| - manifest load error|/\S+ \Kfailed)` +
	`|Starting datastore \Kprune on ` + pbsPlace + `, (down to full depth|to depth \d|non-recursive)` +
	`|Pruning group [\w./-]*:"(vm|ct|host)/[\w.-]+"` +
	`|keep (protected )?` + pbsSnapshotName + `$(?!\n\S+: (keep (?!partial)|remove ))` +
	`)|(?<=')( from \S+)?: \K"(ns/[\w.-]+/)*` + pbsSnapshotName + `"$`

const pbsPlace = `datastore '[\w.-]+', (root namespace|namespace '[\w./-]+')`
