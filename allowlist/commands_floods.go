package allowlist

// These commands repeat a search of /proc in parts, after one container has flooded it.
var floodCommands = []Form{
	{
		// No text that a container chooses is printed, so a process takes about 32 bytes.
		ID:      "process-owners",
		Why:     "The container that floods a search of /proc",
		Reveals: "Process IDs, and the container of each",
		Argv: argv{
			"/bin/grep", "-rasoE", "--include=cgroup", "--exclude-dir=[a-oq-z]*",
			`^[0-9]+:(name=systemd)?:/(lxc/[0-9]+)?`, "/proc",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 4,
		Limit: 15, Cap: 16 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "processes-by-pid",
		Why:     "Services, without the container that floods their search",
		Reveals: "Same as processes",
		Argv: argv{
			"/bin/grep", "-rasnoE", "--include=stat", "--include=cgroup", "--include=[0-9]*",
			"--exclude-dir=[a-eg-oq-z]*", "--exclude-dir=f[ds]", processesPattern,
			"/proc/stat", "/proc/self/stat", "/proc/{init}",
		},

		Role: PVE, Rights: Root, Effect: None, Since: 4,
		Limit: 10, Cap: 4 * mib, exits: files,
		output: filteredFiles, variantOf: "processes",
	},
	{
		ID:      "lxc-services-by-pid",
		Why:     "Container runtimes, without the container that floods their search",
		Reveals: "Same as lxc-services",
		Argv: argv{
			"/bin/grep", "-rasoE", "-m1", "--include=comm", "--include=cgroup",
			"--include=status", "--exclude-dir=[a-oq-z]*", lxcServicesPattern,
			"/proc/{init}",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 4,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles, variantOf: "lxc-services",
	},
	{
		ID:      "node-access-by-pid",
		Why:     "Access rights, without the container that floods their search",
		Reveals: "Same as node-access",
		Argv: argv{
			"/bin/grep", "-rzasoP", "--include=status", "--include=version", "--include=mtab",
			"--exclude-dir=[a-oq-z]*", accessPattern,
			"/sys/module/nvidia/version", "/etc/mtab", "/proc/{init}",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 4,
		Limit: 10, Cap: 256 * kib, exits: files,
		output: filteredFiles, variantOf: "node-access",
	},
}
