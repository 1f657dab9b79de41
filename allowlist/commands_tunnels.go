package allowlist

// Cloudflare tunnels. One search runs on a machine that has a process named cloudflared. It prints
// the sockets and a few arguments of each such process, and the rules in the configuration files
// below the given roots. Only if {logs} is lib does it reach the journal and Docker's logs; the
// client and the gate then require log access. tunnelpatterns.go has the filters.
//
// The first journalctl dates the latest rules, which the second prints only if they hold no secret.
var tunnelCommands = []Form{
	{
		ID:  "lxc-cloudflared-state",
		Why: "Routes and connections of Cloudflare tunnels in a container",
		Reveals: "Site names, the start of paths and upstream addresses; cloudflared's " +
			"connections to port 7844, UDP sockets and the path of its configuration. With log " +
			"access, the same rules and the times of connections from its log. No token, " +
			"credentials, environment or Access settings",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "8", "env", "-i", GuestPath, "prlimit", "--data=268435456",
			"find",
			"/proc", "/proc/{init}/root/", "/var/{logs}",
			"-regextype", "posix-extended", "-not", "-regex", tunnelEntries, "-prune",

			"-o", "-regex", tunnelProcess, "-not", "-exec", "grep", "-q", "-rsE", "--include=comm",
			"--exclude-dir=[a-oq-z]*", "^cloudflared$", "{}", ";", "-prune",
			"-o", "-regex", tunnelSockets, "-lname", "socket:*", "-printf", `%p:%l\n`,
			"-o", "-regex", tunnelTables,
			"-exec", "grep", "-HasnoE", "-m5000", tunnelTablesPattern, "{}", "+",
			"-o", "-regex", tunnelArgv,
			"-exec", "grep", "-HaszoP", "--devices=skip", tunnelArgvFilter, "{}", "+",
			"-o", "-regex", tunnelFiles, "-type", "f", "-not", "-size", "+1024k",
			"-exec", "grep", "-HaszoP", "--devices=skip", ingressFilter, "{}", "+",

			"-o", "-path", "/var/lib",
			"-exec", "timeout", "2", "journalctl",
			"--output=json", "--output-fields=_SYSTEMD_UNIT", "--reverse", "--lines=1",
			"--identifier=cloudflared", anyRulesGrep, ";",
			"-exec", "timeout", "2", "journalctl", "--all",
			"--output=json", "--output-fields=MESSAGE,_SYSTEMD_UNIT", "--reverse", "--lines=1",
			"--identifier=cloudflared", journalRulesGrep, ";", "-false",
			"-o", "-path", "/var/lib",
			"-exec", "timeout", "1", "journalctl",
			"--output=json", "--output-fields=MESSAGE,_SYSTEMD_UNIT", "--reverse", "--lines=200",
			"--since=-7d", "--identifier=cloudflared",
			journalConnectionsGrep, ";",

			"-o", "-regex", tunnelContainer, "-not", "-exec", "grep", "-q", "-rsE",
			"--include=config.v2.json", "--exclude-dir=mounts", tunnelImage, "{}", ";", "-prune",
			"-o", "-regex", tunnelLogs, "-type", "f",
			"-exec", "timeout", "-v", "3",
			"grep", "-HasoP", "--devices=skip", "-m500", dockerRulesFilter, "{}", "+",
			"-exec", "timeout", "-v", "2",
			"grep", "-HasoP", "--devices=skip", "-m2000", dockerConnectionsFilter, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 5,
		Limit: 20, Cap: 16 * mib, exits: search, after: noContainerAutomount, below: tunnelTrees,
		output: journalMessages,
	},
	{
		ID:      "qemu-cloudflared-state",
		Why:     "Routes and connections of Cloudflare tunnels in a VM",
		Reveals: "Same as lxc-cloudflared-state",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "env", "-i", GuestPath, "prlimit", "--data=268435456",
			"find",
			"/proc", "/proc/{init}/root/", "/var/{logs}",
			"-regextype", "posix-extended", "-not", "-regex", tunnelEntries, "-prune",

			"-o", "-regex", tunnelProcess, "-not", "-exec", "grep", "-q", "-rsE", "--include=comm",
			"--exclude-dir=[a-oq-z]*", "^cloudflared$", "{}", ";", "-prune",
			"-o", "-regex", tunnelSockets, "-lname", "socket:*", "-printf", `%p:%l\n`,
			"-o", "-regex", tunnelTables,
			"-exec", "grep", "-HasnoE", "-m5000", tunnelTablesPattern, "{}", "+",
			"-o", "-regex", tunnelArgv,
			"-exec", "grep", "-HaszoP", "--devices=skip", tunnelArgvFilter, "{}", "+",
			"-o", "-regex", tunnelFiles, "-type", "f", "-not", "-size", "+1024k",
			"-exec", "grep", "-HaszoP", "--devices=skip", ingressFilter, "{}", "+",

			"-o", "-path", "/var/lib",
			"-exec", "timeout", "2", "journalctl",
			"--output=json", "--output-fields=_SYSTEMD_UNIT", "--reverse", "--lines=1",
			"--identifier=cloudflared", anyRulesGrep, ";",
			"-exec", "timeout", "2", "journalctl", "--all",
			"--output=json", "--output-fields=MESSAGE,_SYSTEMD_UNIT", "--reverse", "--lines=1",
			"--identifier=cloudflared", journalRulesGrep, ";", "-false",
			"-o", "-path", "/var/lib",
			"-exec", "timeout", "1", "journalctl",
			"--output=json", "--output-fields=MESSAGE,_SYSTEMD_UNIT", "--reverse", "--lines=200",
			"--since=-7d", "--identifier=cloudflared",
			journalConnectionsGrep, ";",

			"-o", "-regex", tunnelContainer, "-not", "-exec", "grep", "-q", "-rsE",
			"--include=config.v2.json", "--exclude-dir=mounts", tunnelImage, "{}", ";", "-prune",
			"-o", "-regex", tunnelLogs, "-type", "f",
			"-exec", "timeout", "-v", "3",
			"grep", "-HasoP", "--devices=skip", "-m500", dockerRulesFilter, "{}", "+",
			"-exec", "timeout", "-v", "2",
			"grep", "-HasoP", "--devices=skip", "-m2000", dockerConnectionsFilter, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 5,
		Limit: 25, Cap: 16 * mib, exits: zero, after: noVMAutomount, below: tunnelTrees,
		output: journalMessages, variantOf: "lxc-cloudflared-state",
	},
	{
		ID:      "host-cloudflared-state",
		Why:     "Routes and connections of Cloudflare tunnels on a Docker host",
		Reveals: "Same as lxc-cloudflared-state",
		Argv: argv{
			"/usr/bin/prlimit", "--data=268435456", "/usr/bin/env", "-i", "/usr/bin/find",
			"/proc", "/proc/{init}/root/", "/var/{logs}",
			"-regextype", "posix-extended", "-not", "-regex", tunnelEntries, "-prune",

			"-o", "-regex", tunnelProcess, "-not", "-exec", "/bin/grep", "-q", "-rsE",
			"--include=comm", "--exclude-dir=[a-oq-z]*", "^cloudflared$", "{}", ";", "-prune",
			"-o", "-regex", tunnelSockets, "-lname", "socket:*", "-printf", `%p:%l\n`,
			"-o", "-regex", tunnelTables,
			"-exec", "/bin/grep", "-HasnoE", "-m5000", tunnelTablesPattern, "{}", "+",
			"-o", "-regex", tunnelArgv,
			"-exec", "/bin/grep", "-HaszoP", "--devices=skip", tunnelArgvFilter, "{}", "+",
			"-o", "-regex", tunnelFiles, "-type", "f", "-not", "-size", "+1024k",
			"-exec", "/bin/grep", "-HaszoP", "--devices=skip", ingressFilter, "{}", "+",

			"-o", "-path", "/var/lib",
			"-exec", "/usr/bin/timeout", "2", "/usr/bin/journalctl",
			"--output=json", "--output-fields=_SYSTEMD_UNIT", "--reverse", "--lines=1",
			"--identifier=cloudflared", anyRulesGrep, ";",
			"-exec", "/usr/bin/timeout", "2", "/usr/bin/journalctl", "--all",
			"--output=json", "--output-fields=MESSAGE,_SYSTEMD_UNIT", "--reverse", "--lines=1",
			"--identifier=cloudflared", journalRulesGrep, ";", "-false",
			"-o", "-path", "/var/lib",
			"-exec", "/usr/bin/timeout", "1", "/usr/bin/journalctl",
			"--output=json", "--output-fields=MESSAGE,_SYSTEMD_UNIT", "--reverse", "--lines=200",
			"--since=-7d", "--identifier=cloudflared",
			journalConnectionsGrep, ";",

			"-o", "-regex", tunnelContainer, "-not", "-exec", "/bin/grep", "-q", "-rsE",
			"--include=config.v2.json", "--exclude-dir=mounts", tunnelImage, "{}", ";", "-prune",
			"-o", "-regex", tunnelLogs, "-type", "f",
			"-exec", "/usr/bin/timeout", "-v", "3",
			"/bin/grep", "-HasoP", "--devices=skip", "-m500", dockerRulesFilter, "{}", "+",
			"-exec", "/usr/bin/timeout", "-v", "2",
			"/bin/grep", "-HasoP", "--devices=skip", "-m2000", dockerConnectionsFilter, "{}", "+",
		},

		Role: Docker, Rights: Root, Effect: Reads, Since: 5,
		Limit: 10, Cap: 16 * mib, exits: search, after: noHostAutomount, below: tunnelTrees,
		output: journalMessages, variantOf: "lxc-cloudflared-state",
	},
	{
		ID:  "lxc-cloudflared-origins",
		Why: "How Cloudflare tunnels in a container ask their origins",
		Reveals: "The host names in httpHostHeader and originServerName, noTLSVerify, " +
			"matchSNItoHost, and whether caPool is set. No other setting",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "8", "env", "-i", GuestPath, "prlimit", "--data=268435456",
			"find", "/proc/{init}/root/",
			"-regextype", "posix-extended", "-not", "-regex", tunnelEntries, "-prune",
			"-o", "-regex", tunnelFiles, "-type", "f", "-not", "-size", "+1024k",
			"-exec", "grep", "-HaszoP", "--devices=skip", originFilter, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 6,
		Limit: 20, Cap: 16 * mib, exits: search, after: noContainerAutomount, below: tunnelTrees,
		output: filteredFiles,
	},
	{
		ID:      "qemu-cloudflared-origins",
		Why:     "How Cloudflare tunnels in a VM ask their origins",
		Reveals: "Same as lxc-cloudflared-origins",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "env", "-i", GuestPath, "prlimit", "--data=268435456",
			"find", "/proc/{init}/root/",
			"-regextype", "posix-extended", "-not", "-regex", tunnelEntries, "-prune",
			"-o", "-regex", tunnelFiles, "-type", "f", "-not", "-size", "+1024k",
			"-exec", "grep", "-HaszoP", "--devices=skip", originFilter, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 6,
		Limit: 25, Cap: 16 * mib, exits: zero, after: noVMAutomount, below: tunnelTrees,
		output: filteredFiles, variantOf: "lxc-cloudflared-origins",
	},
}
