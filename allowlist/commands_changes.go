package allowlist

// Recent changes inside a host or a guest. find opens no file and follows no symlink below its
// operand, and -xdev stops it at each mount point, so it enters no share or automount.
var changeCommands = []Form{
	{
		ID:  "lxc-changed-files",
		Why: "Configuration that changed in a container",
		Reveals: "Path, owner, mode and times of Compose files, of what changed in /etc in the " +
			"last week, and of configuration files that did in /opt, /srv, /home, /root and " +
			"similar places; symlinks there with their targets; the time zone; no contents",
		Argv: argv{
			"/usr/bin/find", "/proc/{pid}/root/", "/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
			"-maxdepth", "7", "-xdev", "-regextype", "posix-extended",
			"-regex", unsearchedPattern, "-prune",
			"-o", "-regex", timeZonePattern, "-printf", timeZoneFormat,
			"-o", "-regex", landmarkPattern, "-printf", changedFileFormat,
			"-o", "-regex", changedFilePattern, "-ctime", "-7", "-printf", changedFileFormat,
			"-o", "-type", "l", "-regex", linkPlaces, "-not", "-lname", "*[[:cntrl:]]*",
			"-printf", linkFormat,
			"-o", "-regex", searchedDirectoryPattern, "-o", "-prune",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 3,
		Limit: 10, Cap: 4 * mib, exits: missing,
		output: report,
	},
	{
		ID:      "qemu-changed-files",
		Why:     "Configuration that changed in a VM",
		Reveals: "Same as lxc-changed-files",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "find", "/",
			"-maxdepth", "7", "-xdev", "-regextype", "posix-extended",
			"-regex", unsearchedPattern, "-prune",
			"-o", "-regex", timeZonePattern, "-printf", timeZoneFormat,
			"-o", "-regex", landmarkPattern, "-printf", changedFileFormat,
			"-o", "-regex", changedFilePattern, "-ctime", "-7", "-printf", changedFileFormat,
			"-o", "-type", "l", "-regex", linkPlaces, "-not", "-lname", "*[[:cntrl:]]*",
			"-printf", linkFormat,
			"-o", "-regex", searchedDirectoryPattern, "-o", "-prune",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 3,
		Limit: 25, Cap: 4 * mib, exits: zero,
		output: report, variantOf: "lxc-changed-files",
	},
	{
		ID:      "host-changed-files",
		Why:     "Configuration that changed on a node or a Docker host",
		Reveals: "Same as lxc-changed-files; nothing in /etc/pve",
		Argv: argv{
			"/usr/bin/find", "/",
			"-maxdepth", "7", "-xdev", "-regextype", "posix-extended",
			"-regex", unsearchedPattern, "-prune",
			"-o", "-regex", timeZonePattern, "-printf", timeZoneFormat,
			"-o", "-regex", landmarkPattern, "-printf", changedFileFormat,
			"-o", "-regex", changedFilePattern, "-ctime", "-7", "-printf", changedFileFormat,
			"-o", "-type", "l", "-regex", linkPlaces, "-not", "-lname", "*[[:cntrl:]]*",
			"-printf", linkFormat,
			"-o", "-regex", searchedDirectoryPattern, "-o", "-prune",
		},

		Role: Both, Rights: Any, Effect: Reads, Since: 3,
		Limit: 10, Cap: 4 * mib, exits: search,
		output: report, variantOf: "lxc-changed-files",
	},
	{
		ID:  "config-times",
		Why: "When the settings of guests, firewalls and the node's network last changed",
		Reveals: "Path and time of each guest's configuration, of firewall files, of the applied " +
			"SDN configuration and of /etc/network/interfaces; no contents",
		Argv: argv{
			"/usr/bin/find", "/etc/pve/nodes", "/etc/pve/firewall", "/etc/pve/sdn",
			"/etc/network/interfaces", "-maxdepth", "3", "-regextype", "posix-extended",
			"-name", "priv", "-prune",
			"-o", "-regex", configFilePattern, "-printf", `%Ts:%s:%p\n`,
		},

		Role: PVE, Rights: WWWData, Effect: None, Since: 13,
		Limit: 10, Cap: 4 * mib, exits: search,
		output: report,
	},
	{
		// As in lxc-system-files, grep follows no symlink. The exclusions admit only directories
		// with three letters like those of var and log.
		ID:      "lxc-package-log",
		Why:     "Package history of a container",
		Reveals: "Same as package-log",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456",
			"/bin/grep", "-rahsoE", "-m20000", "--include=dpkg.log", "--include=dpkg.log.1",
			"--exclude-dir=*[!rg/]", "--exclude-dir=*[!ao][rg]", "--exclude-dir=*[!vl][ao][rg]",
			"--exclude-dir=?*[vl][ao][rg]", "--exclude-dir=[rg]", "--exclude-dir=[ao][rg]",
			packageChangePattern, "/proc/{pid}/root/", "/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 3,
		Limit: 10, Cap: 8 * mib, exits: files,
		output: filteredFiles, variantOf: "package-log",
	},
	{
		ID:      "qemu-package-log",
		Why:     "Package history of a VM",
		Reveals: "Same as package-log",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"grep", "-hsoE", packageChangePattern, "/var/log/dpkg.log.1", "/var/log/dpkg.log",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 3,
		Limit: 25, Cap: 8 * mib, exits: zero, after: noVMAutomount,
		output: filteredFiles, variantOf: "package-log",
	},
	{
		ID:      "host-package-log",
		Why:     "Package history of a Docker host",
		Reveals: "Same as package-log",
		Argv: argv{
			"/bin/grep", "-hsoE", packageChangePattern, "/var/log/dpkg.log.1", "/var/log/dpkg.log",
		},

		Role: Docker, Rights: Any, Effect: Reads, Since: 3,
		Limit: 10, Cap: 8 * mib, exits: files, after: noHostAutomount,
		output: filteredFiles, variantOf: "package-log",
	},
}
