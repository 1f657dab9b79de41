package allowlist

// For VMs whose find and grep are BusyBox's, as in Alpine and Home Assistant OS. These lack
// -printf, -false, --include and -P, so printf and stat print, and find selects every file.
//
// BusyBox runs the commands that end in + last, in order, and stops at the first that fails.
var busyBoxCommands = []Form{
	{
		// A bundle; see commands_bundles.go. No starting point is a FIFO, so -type p stands for
		// -false. df asks only filesystems of the given type, and thus no share or automount.
		ID:  "qemu-busybox-survey",
		Why: "Services, containers, ports, mounts and free space of a BusyBox VM",
		Reveals: "Same as qemu-survey and qemu-df-inodes; names of ZFS datasets; names of OpenRC " +
			"services, and when their states changed",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "env", "-i", GuestPath,
			"find", dockerIsActive, "/var/run/openrc", "/proc", "/etc/init.d", "/etc/runlevels",
			"/sys/fs/cgroup", "-maxdepth", "3",

			"-regex", dockerStartedPaths, "-exec", "printf", `\0qemu-docker-ps\n`, ";",
			"-exec", "timeout", "2",
			"docker", "--host", "unix:///var/run/docker.sock", "ps", "-a", "--no-trunc",
			"--format", psTemplate,
			";", "-exec", "printf", partSucceeded, ";", "-type", "p", "-o",

			"-path", "/proc", "-exec", "printf", `\0qemu-df\n`, ";",
			"-exec", "timeout", "2", "df", "-P", "-k", "-T", "-t", "ext4", ";",
			"-exec", "timeout", "2", "df", "-P", "-k", "-T", "-t", "vfat", ";",
			"-exec", "timeout", "2", "df", "-P", "-k", "-T", "-t", "zfs", ";",
			"-exec", "printf", partSucceeded, ";", "-type", "p", "-o",

			"-path", "/proc", "-exec", "printf", `\0qemu-df-inodes\n`, ";",
			"-exec", "timeout", "2", "df", "-P", "-i", "-T", "-t", "ext4", ";",
			"-exec", "timeout", "2", "df", "-P", "-i", "-T", "-t", "xfs", ";",
			"-exec", "printf", partSucceeded, ";", "-type", "p", "-o",

			"-path", "/proc", "-exec", "printf", lastHeading, ";",
			"-exec", "grep", "-HsnoE", "-m5000",
			processesPattern + "|" + socketTablesPattern + "|" + vmOverviewPattern,
			"/proc/stat", "/proc/self/stat", "/proc/vmstat",
			"/proc/net/tcp", "/proc/net/tcp6", "/proc/net/udp", "/proc/net/udp6",
			"/proc/net/fib_trie", "/proc/net/route", "/etc/mtab", "/etc/fstab", "/etc/os-release",
			";", "-type", "p",

			"-o", "-regex", openRCStatePaths, "-prune", "-exec", "stat", "-c", "%Y:%n", "{}", "+",
			"-o", "-path", "/proc/*/net",
			"-not", "-exec", "grep", "-q", "-sE", `^NSpid:.*[0-9][[:space:]]1$`, statusBesideNet, ";",
			"-prune",
			"-o", "-regex", surveyedDirectoryPaths,
			"-o", "-not", "-regex", processFilePaths, "-prune",
			"-o", "-exec", "grep", "-HsnoE", "-m5000", processFilesPattern, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 7,
		Limit: 25, Cap: 16 * mib, exits: zero,
		output: filteredFiles,
	},
	{
		ID:  "qemu-busybox-proxy-config",
		Why: "Routes of all proxies in a BusyBox VM",
		Reveals: "Same as qemu-proxy-config, without domains in variables; the names of all " +
			"sections in Traefik's files, and lines of a text block there that look like its " +
			"settings; the brackets, quotes and separators in the files " +
			"of nginx and Caddy, even within a comment or a secret",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "env", "-i", GuestPath, "find", "/proc/{init}/root/", "-maxdepth", "8",
			"-path", "*[![:print:]]*", "-prune",
			"-o", "-not", "-regex", proxyEntryPaths, "-prune",
			"-o", "-type", "d", "-exec", "stat", "-c", "d %s %Y %N", "{}", "+",
			"-o", "-exec", "stat", "-c", "f %s %Y %N", "{}", "+", "-not", "-type", "f",
			"-o", "-size", "+1024k",
			"-o", "-regex", containerRecordPaths,
			"-exec", "grep", "-HsnoiE", containerFragments, "{}", "+",
			"-o", "-regex", caddyPaths,
			"-exec", "grep", "-HsnoE", caddyFragments, "{}", "+",
			"-o", "-regex", nginxPaths,
			"-exec", "grep", "-HsnoE", nginxFragments, "{}", "+",
			"-o", "-not", "-regex", traefikYAMLPaths,
			"-o", "-not", "-exec", "grep", "-q", "-siE", traefikSections, "{}", ";",
			"-o", "-exec", "grep", "-HsnoiE", traefikFragments, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 7,
		Limit: 25, Cap: 16 * mib, exits: zero, after: noVMAutomount, below: routeTrees,
		output: filteredFiles,
	},
	{
		ID:      "qemu-busybox-changes",
		Why:     "Recently changed configuration in a BusyBox VM",
		Reveals: "Same as qemu-changed-files, also for the configuration of Home Assistant",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "find", "/", "/mnt/data/supervisor/homeassistant", "-maxdepth", "6", "-xdev",
			"-path", "*[![:print:]]*", "-prune",
			"-o", "-regex", unsearchedPaths, "-prune",
			"-o", "-type", "l", "-not", "-path", "/etc/*", "-not", "-name", ".*",
			"-exec", "ls", "-ldnQ", "{}", "+", "-type", "p",
			"-o", "-not", "-regex", searchedPaths, "-prune",
			"-o", "-not", "-regex", landmarkPaths, "-not", "-ctime", "-7",
			"-o", "-not", "-regex", landmarkPaths, "-not", "-regex", changedFilePaths,
			"-o", "-type", "f", "-exec", "stat", "-c", "%Z +0000 %Y f %a %u %U %n", "{}", "+",
			"-o", "-type", "l", "-exec", "stat", "-c", "%Z +0000 %Y l %a %u %U %n", "{}", "+",
			"-o", "-type", "d", "-exec", "stat", "-c", "%Z +0000 %Y d %a %u %U %n", "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 7,
		Limit: 25, Cap: 8 * mib, exits: zero, after: noVMAutomount,
		output: report, variantOf: "lxc-changed-files",
	},
}
