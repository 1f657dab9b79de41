package allowlist

// The Proxmox VE firewall.
var firewallCommands = []Form{
	{
		ID:  "firewall-rules",
		Why: "Ports that the firewall blocks",
		Reveals: "Enabled inbound rules, input policies, aliases and IP sets, with their names " +
			"and addresses; no comments",
		Argv: argv{
			"/bin/grep", "-rasoiE", "--include=cluster.fw", "--include=host.fw",
			"--include=[1-9]*.fw", "--exclude-dir=priv", firewallRulesPattern,
			"/etc/pve/firewall", "/etc/pve/nodes",
		},

		Role: PVE, Rights: WWWData, Effect: None, Since: 3,
		Limit: 10, Cap: 8 * mib, exits: files,
		output: filteredFiles,
	},
}

// firewallRulesPattern matches a well-formed line up to the # that starts its comment.
const firewallRulesPattern = `^\s*(\[[a-z]+(\s+[a-z0-9_-]+)?\]` +
	`|(enable|dhcp):\s*[0-9]+|policy_in:\s*(ACCEPT|DROP|REJECT)` +
	`|(IN|GROUP)\s+[a-z0-9_()-]+(\s+--?[a-z-]+ [a-z0-9_.:/,+-]+)*` +
	`|([a-z][a-z0-9_-]+\s|!\s*)?[0-9a-f]*[.:][0-9a-f.:/]+` + // an alias, or an address in a set
	`|(!\s*)?(dc/|guest/)?[a-z][a-z0-9_-]+` + // an alias in a set
	`)\s*(#|$)`
