package allowlist

// The Proxmox VE firewall, and those inside guests.
var firewallCommands = []Form{
	{
		ID:  "firewall-config",
		Why: "Ports and connections that the firewall blocks",
		Reveals: "Enabled rules, policies, aliases and IP sets, with their names and addresses, " +
			"and the options for the backend and the IP filter; no comments",
		Argv: argv{
			"/bin/grep", "-rasoiE", "--include=cluster.fw", "--include=host.fw",
			"--include=[1-9]*.fw", "--exclude-dir=priv", firewallConfigPattern,
			"/etc/pve/firewall", "/etc/pve/nodes",
		},

		Role: PVE, Rights: WWWData, Effect: None, Since: 4,
		Limit: 10, Cap: 8 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "firewall-errors",
		Why:     "A firewall that cannot apply its configuration",
		Reveals: "When its updates failed in the last minute, and the boot ID; no message text",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=json",
			"--output-fields=SYSLOG_IDENTIFIER", "--reverse", "--since=-1min", "--lines=5",
			"--case-sensitive=true", firewallErrorsPattern,
			"--unit=pve-firewall.service", "--unit=proxmox-firewall.service",
		},

		Role: PVE, Rights: Root, Effect: None, Since: 4,
		Limit: 10, Cap: 64 * kib, exits: search,
		output: journalMetadata,
	},
	{
		ID:      "firewall-load-errors",
		Why:     "Firewall rules that are not in effect",
		Reveals: "A subset of firewall-errors",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=json",
			"--output-fields=SYSLOG_IDENTIFIER", "--reverse", "--since=-1min", "--lines=5",
			"--case-sensitive=true", firewallLoadErrorsPattern,
			"--unit=pve-firewall.service", "--unit=proxmox-firewall.service",
		},

		Role: PVE, Rights: Root, Effect: None, Since: 4,
		Limit: 10, Cap: 64 * kib, exits: search,
		output: journalMetadata, variantOf: "firewall-errors",
	},
	{
		ID:      "lxc-filter-state",
		Why:     "Whether a container forwards packets, and its rules can be listed safely",
		Reveals: "Whether nf_tables is loaded, and whether IPv4 forwarding is on",
		Argv: argv{
			"/bin/grep", "-hsoE", `^nf_tables\b|^Ip: [12]\b`, "/proc/modules", "/proc/{init}/net/snmp",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 4,
		Limit: 5, Cap: 64 * kib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "lxc-filter-rules",
		Why: "Connections that a container's own firewall blocks",
		Reveals: "All its iptables rules, because iptables cannot omit comments. The client keeps " +
			"only chains, addresses, ports, interfaces, states and targets, so comments reach no " +
			"result or recording",
		Argv: argv{"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--", "iptables-save"},

		Role: PVE, Rights: Root, Effect: entersNetfilter, Since: 4,
		Limit: 15, Cap: mib, exits: zero,
		output: report,
	},
	{
		ID:      "qemu-filter-rules",
		Why:     "Connections that the firewall of a VM with Docker blocks",
		Reveals: "Same as lxc-filter-rules",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--", "iptables-save",
		},

		Role: PVE, Rights: Root, Effect: agentNetfilter, Since: 4,
		Limit: 25, Cap: mib, exits: zero,
		output: report, variantOf: "lxc-filter-rules",
	},
}

// firewallErrorsPattern leaves out the error that only says that pve-cluster is stopped.
const firewallErrorsPattern = `--grep=^(status update error|error updating firewall rules): ` +
	`(?!Connection refused)`

// firewallLoadErrorsPattern also leaves out what pve-firewall reports after loading its IP rules.
const firewallLoadErrorsPattern = firewallErrorsPattern +
	`(?!unable to apply firewall changes|ebtables_restore_cmdlist)`

// firewallConfigPattern matches a well-formed line up to the # that starts its comment.
const firewallConfigPattern = `^\s*(\[[a-z]+(\s+[a-z0-9_-]+)?\]` +
	`|(enable|dhcp|ipfilter|nftables)\s*:\s*([0-9]+|true|false|yes|no|on|off)` +
	`|policy_(in|out)\s*:\s*(ACCEPT|DROP|REJECT)` +
	`|(IN|OUT|GROUP)\s+[a-z0-9_()/-]+(\s+--?[a-z-]+ [a-z0-9_.:/,+-]+)*` +
	`|([a-z][a-z0-9_-]+\s+|!\s*)?[0-9a-f]*[.:][0-9a-f.:/-]+` + // an alias, or an address in a set
	`|(!\s*)?(dc/|guest/)?[a-z][a-z0-9_-]+` + // an alias in a set
	`)\s*(#|$)`
