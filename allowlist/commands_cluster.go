package allowlist

// Cluster state and configuration. grep and tail only print. Where a file can hold
// a secret, the pattern lists the keys that may leave the node.
var clusterCommands = []Form{
	{
		ID:      "members",
		Why:     "Identity of the node and its cluster",
		Reveals: "Node names and addresses",
		Argv:    argv{"/usr/bin/tail", "-v", "-n", "+1", "/etc/pve/.members"},

		Role: PVE, Rights: WWWData, Effect: None,
		Limit: 10, Cap: mib, exits: missing,
		output: wholeFiles,
	},
	{
		ID:      "state",
		Why:     "Nodes, guests and storages of the cluster",
		Reveals: "Names, node addresses and current usage",
		Argv: argv{
			"/usr/bin/tail", "-v", "-n", "+1",
			"/etc/pve/.members", "/etc/pve/.vmlist", "/etc/pve/.rrd",
		},

		Role: PVE, Rights: WWWData, Effect: None,
		Limit: 10, Cap: 16 * mib, exits: missing,
		output: wholeFiles,
	},
	{
		ID:      "member-keys",
		Why:     "Host keys with which init verifies the other members of a cluster",
		Reveals: "Node names and public SSH host keys; no comments",
		Argv: argv{
			"/bin/grep", "-rasoE", "-m", "8", "--include=ssh_known_hosts", "--exclude-dir=priv",
			"^[A-Za-z0-9.-]+ (ssh-rsa|ssh-ed25519|ecdsa-sha2-nistp[0-9]+) AAAA[A-Za-z0-9+/=]+",
			"/etc/pve/nodes",
		},

		Role: PVE, Rights: WWWData, Effect: None, Since: 12,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "cluster-configs",
		Why: "Storages, backup jobs, replication, HA and resource mappings",
		Reveals: "Storages, servers, paths and jobs, as whole values; not the keys for passwords, " +
			"email addresses or comments",
		Argv: argv{
			"/bin/grep", "-asoHE", configKeysPattern,
			"/etc/pve/storage.cfg", "/etc/pve/jobs.cfg", "/etc/pve/replication.cfg",
			"/etc/pve/ha/resources.cfg", "/etc/pve/ha/groups.cfg",
			"/etc/pve/ha/rules.cfg", "/etc/pve/mapping/pci.cfg",
			"/etc/pve/mapping/usb.cfg", "/etc/pve/mapping/directory.cfg",
		},

		Role: PVE, Rights: WWWData, Effect: None,
		Limit: 10, Cap: 4 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "ha-state",
		Why:     "HA manager state and maintenance mode",
		Reveals: "HA services and nodes",
		Argv: argv{
			"/bin/grep", "-rs", "--exclude-dir=priv", "--include=manager_status",
			"--include=lrm_status", "^.",
			"/etc/pve/ha", "/etc/pve/nodes",
		},

		Role: PVE, Rights: WWWData, Effect: None,
		Limit: 10, Cap: 4 * mib, exits: files,
		output: wholeFiles,
	},
	{
		ID:  "pools",
		Why: "Resource pools and firewall status",
		Reveals: "Pools with their comments and members; where the firewall is enabled and its " +
			"number of rules; no users, tokens, rule contents or addresses",
		Argv: argv{
			"/bin/grep", "-rsoE", "--include=user.cfg", "--include=cluster.fw",
			"--include=[1-9]*.fw", "--exclude-dir=priv", poolsFirewallPattern,
			"/etc/pve/user.cfg", "/etc/pve/firewall",
		},

		Role: PVE, Rights: WWWData, Effect: None,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "corosync",
		Why:     "Expected votes, QDevice and fencing",
		Reveals: "Votes, node names, link addresses and the fencing mode; no keys",
		Argv: argv{
			"/bin/grep", "-hsE", corosyncPattern,
			"/etc/pve/corosync.conf", "/etc/pve/datacenter.cfg",
		},

		Role: PVE, Rights: WWWData, Effect: None,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "quorum",
		Why:     "Quorum status",
		Reveals: "Votes and cluster members",
		Argv:    argv{"/usr/sbin/corosync-quorumtool", "-s"},

		Role: PVE, Rights: Root, Effect: None,
		Limit: 10, Cap: mib, exits: quorate,
		output: report,
	},
	{
		ID:      "resources",
		Why:     "Cluster resources when the .rrd format is not recognised",
		Reveals: "Names, states and current usage",
		Argv: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/cluster/resources", "--output-format", "json",
		},

		Role: PVE, Rights: Root, Effect: None,
		Limit: 20, Cap: 16 * mib, exits: zero,
		output: report,
	},
}
