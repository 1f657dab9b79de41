package main

// securityCommands show and limit what pvelens does on the hosts, and help with a bug report.
var securityCommands = []*commandRecord{{
	name: "allowlist", group: security, define: (*app).allowlistCommand,
	title:    "Print every command that pvelens can run",
	examples: []string{"", "--allow reports", "--markdown"},
	subcommands: []*commandRecord{{
		name: "explain", usage: "-- ARGV… | explain --line STRING", define: (*app).explainCommand,
		title:    "Check a command against the allowlist",
		help:     "Shows which allowlist entry permits a command, or why it is refused (exit status 3). Give the command after --, or as one string with --line. Nothing is run.",
		examples: []string{"-- /usr/sbin/qm list"},
	}, {
		name: "diff", usage: "[FILE]", define: (*app).allowlistDiffCommand,
		title: "Show what this version adds to an earlier allowlist",
		help: "Lists the programs, options, paths and patterns that an earlier allowlist did not permit, then the commands that use them.\n\n" +
			"FILE is the output of an earlier release's `pvelens allowlist --json`, or of `pvelens-gate --version`; - reads standard input. " +
			"Without FILE, it compares with the gate on each host of the profile, and exits with status 4 if one cannot be read.",
		examples: []string{"old.json", "--profile home"},
	}},
}, {
	name: "audit", group: security, define: (*app).auditCommand,
	title: "Show the log of commands run on your hosts",
	help: "Lists the most recent commands in the audit log: time, tool, caller, host, and the guest, storage or address " +
		"involved. Command output is never logged. With --guest, --node, --tool or --since, all matches are shown.\n\n" +
		"--json prints the raw entries, two per command: \"allowed\" before it runs and \"done\" afterwards.",
	examples: []string{"--since 24h", "--node pve1 --tool status"},
	subcommands: []*commandRecord{{
		name: "verify", define: (*app).auditVerifyCommand,
		title: "Check the audit log for tampering",
		help: "Verifies the hash chain of the audit log, and exits with status 1 if entries are missing or were modified.\n\n" +
			"Anyone with write access to the log can rewrite the whole chain. To detect that, store the head hash on another " +
			"machine and pass it to --head later. This command prints the head, and so does serve when it starts. " +
			"The exit status is 4 if rotation may have removed the entry with that hash.",
		examples: []string{""},
	}},
}, {
	name: "gate", group: security,
	title: "Enforce the allowlist on the hosts themselves",
	help: "The gate is an optional SSH forced command that restricts a key to the allowlist, and removes the need for a root login. " +
		"pvelens only prints the installer. You run it on each host, with the program pvelens-gate and a new key; " +
		"docs/gate.md in the manual has the steps.\n\n" +
		"The gate restricts only that key, so keep your other keys and your SSH agent away from an assistant that has a shell.",
	examples: []string{"install-script > gate-install.sh"},
	subcommands: []*commandRecord{{
		name: "install-script", define: (*app).installScriptCommand,
		title:    "Print the script that installs, updates or removes the gate",
		examples: []string{"> gate-install.sh"},
	}},
}, {
	name: "record", usage: "FILE [GUEST…]", group: security, define: (*app).recordCommand, takesReplay: true,
	title: "Save an anonymised recording for a bug report",
	help: "Runs every query once and saves the hosts' output to a file that others can inspect with --replay FILE. " +
		"Name guests to include their details.\n\n" +
		"Names, IP addresses, MACs, email addresses and serial numbers are replaced consistently, and notes are removed. " +
		"VMIDs, times, sizes, versions and generic words such as \"backup\" or \"media\" remain. " +
		"Review the file before you share it.\n\n" +
		"A FILE that ends in .gz is compressed. Use - for standard output.",
	examples: []string{"bug.txt", "bug.txt immich"},
}, {
	name: "version", group: security, define: (*app).versionCommand,
	title:    "Print the version, commit and allowlist hash",
	examples: []string{"", "-o json"},
}}
