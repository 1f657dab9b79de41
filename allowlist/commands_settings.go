package allowlist

// The settings of Proxmox VE. grep only prints. settingkeys.go lists the keys whose values may
// leave the node; of any other key, only the name is sent.
var settingCommands = []Form{
	{
		ID:  "guest-settings",
		Why: "Every setting of all guests",
		Reveals: "The listed keys with their values, and the names of all others; no notes, " +
			"passwords, SSH keys, environments or command lines",
		Argv: argv{
			"/bin/grep", "-rasoP", "--include=[1-9]*.conf", "--exclude-dir=priv",
			"--exclude-dir=openvz", guestSettingsPattern, "/etc/pve/nodes",
		},

		Role: PVE, Rights: WWWData, Effect: None, Since: 8,
		Limit: 20, Cap: 32 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "option-settings",
		Why: "Options of the datacenter, the nodes and vzdump",
		Reveals: "The listed keys with their values, and the names of all others; no notes, " +
			"proxy, location or email addresses",
		Argv: argv{
			"/bin/grep", "-rasoP", "--include=datacenter.cfg", "--include=config",
			"--include=vzdump.conf", "--include=.members", "--exclude-dir=priv",
			"--exclude-dir=lxc", "--exclude-dir=qemu-server", optionSettingsPattern,
			"/etc/pve/datacenter.cfg", "/etc/pve/nodes", "/etc/vzdump.conf", "/etc/pve/.members",
		},

		Role: PVE, Rights: WWWData, Effect: None, Since: 8,
		Limit: 10, Cap: 4 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "vmid-rules",
		Why:     "Which VMID a new guest may have",
		Reveals: "The datacenter's option next-id, and the VMIDs that guests have had",
		Argv: argv{
			"/bin/grep", "-ahsoP", vmidRulesPattern,
			"/etc/pve/datacenter.cfg", "/etc/pve/virtual-guest/used-guest-ids", "/etc/pve/.members",
		},

		Role: PVE, Rights: WWWData, Effect: None, Since: 13,
		Limit: 10, Cap: 2 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "cluster-settings",
		Why: "Every setting of storages, jobs, replication, HA, mappings and custom CPUs",
		Reveals: "The listed keys with their values, and the names of all others; no logins, " +
			"mount options, email addresses or comments",
		Argv: argv{
			"/bin/grep", "-asoP", clusterSettingsPattern,
			"/etc/pve/storage.cfg", "/etc/pve/jobs.cfg", "/etc/pve/replication.cfg",
			"/etc/pve/ha/resources.cfg", "/etc/pve/ha/groups.cfg", "/etc/pve/ha/rules.cfg",
			"/etc/pve/mapping/pci.cfg", "/etc/pve/mapping/usb.cfg",
			"/etc/pve/mapping/directory.cfg", "/etc/pve/virtual-guest/cpu-models.conf",
			"/etc/pve/.members",
		},

		Role: PVE, Rights: WWWData, Effect: None, Since: 8,
		Limit: 10, Cap: 8 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "service-settings",
		Why: "Every setting of notifications, realms, metric servers and SDN",
		Reveals: "The listed keys with their values, and the names of all others; no URLs, " +
			"headers, tokens, keys, logins, email addresses or comments",
		Argv: argv{
			"/bin/grep", "-asoP", serviceSettingsPattern,
			"/etc/pve/notifications.cfg", "/etc/pve/domains.cfg", "/etc/pve/status.cfg",
			"/etc/pve/sdn/zones.cfg", "/etc/pve/sdn/vnets.cfg", "/etc/pve/sdn/subnets.cfg",
			"/etc/pve/sdn/controllers.cfg", "/etc/pve/sdn/fabrics.cfg", "/etc/pve/sdn/ipams.cfg",
			"/etc/pve/sdn/dns.cfg", "/etc/pve/.members",
		},

		Role: PVE, Rights: WWWData, Effect: None, Since: 8,
		Limit: 10, Cap: 4 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "users",
		Why: "Who can log in, and what each may do",
		Reveals: "IDs of users, which can be email addresses, and of API tokens; expiry dates, " +
			"groups, pools, roles and ACLs; no names, comments, keys or token secrets",
		Argv: argv{"/bin/grep", "-ashnoP", usersPattern, "/etc/pve/user.cfg", "/etc/pve/.members"},

		Role: PVE, Rights: WWWData, Effect: None, Since: 8,
		Limit: 10, Cap: 8 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "apt-sources",
		Why: "Every APT repository, enabled or not",
		Reveals: "Servers, suites, components and the paths of signing keys; no credentials or " +
			"comments, and only the usual paths of Debian and Proxmox",
		Argv: argv{
			"/bin/grep", "-RasHnoP", "--include=*.list", "--include=*.sources", aptSourcesPattern,
			"/etc/apt/sources.list", "/etc/apt/sources.list.d",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 8,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
}
