package allowlist

// These commands show the versions of applications outside Docker, and where data is kept.
var appCommands = []Form{
	{
		// grep follows no symlink, and enters only directories named root, opt, usr and bin.
		// It holds a whole text in memory, so logs, histories and dumps are left out.
		ID:  "lxc-script-versions",
		Why: "Versions that the community scripts have noted in containers",
		Reveals: "Name and content of each dotfile and NAME_version.txt in /, /root, /opt, /usr and " +
			"/usr/bin that holds only a version; the script that a file named update runs",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456",
			"/bin/grep", "-rasozP", "-m1", "--include=.[a-z0-9]*", "--include=*_version.txt",
			"--include=update", "--exclude=.*history", "--exclude=.*[._-]log", "--exclude=.*.log.*",
			"--exclude=.*-errors*", "--exclude=.*.out", "--exclude=.*.err", "--exclude=.*.sql",
			"--exclude=.*.csv", "--exclude=.*.json*", "--exclude=.*.bak",
			"--exclude-dir=*[!trn/]", "--exclude-dir=*[!op]t",
			"--exclude-dir=*[!o][op]t", "--exclude-dir=*[!r]oot", "--exclude-dir=?*root",
			"--exclude-dir=?*opt", "--exclude-dir=*[!s]r", "--exclude-dir=*[!u]sr",
			"--exclude-dir=?*usr", "--exclude-dir=*[!i]n", "--exclude-dir=*[!b]in",
			"--exclude-dir=?*bin", "--exclude-dir=[trn]", "--exclude-dir=[op]t",
			"--exclude-dir=oot", "--exclude-dir=sr", "--exclude-dir=in",
			scriptVersionPattern, "/proc/{init}/root/",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 13,
		Limit: 10, Cap: mib, exits: files,
		after: noContainerAutomount, below: argv{"/root", "/opt", "/usr/bin"},
		output: filteredFiles,
	},
	{
		ID:      "lxc-program-owner",
		Why:     "The package of a program that runs in a container",
		Reveals: "Paths of running programs and of packaged files with one name, and their packages",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "8", "env", "-i", GuestPath, "find", "/proc", "-maxdepth", "2",
			"-path", "/proc", "-exec", "dpkg-query", "-S", "*/{name}", ";",
			"-o", "-name", "exe", "-lname", "*/{name}*", "-printf", `runs %l\n`,
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 13,
		Limit: 15, Cap: mib, exits: search,
		output: report,
	},
	{
		ID:      "qemu-program-owner",
		Why:     "The package of a program that runs in a VM",
		Reveals: "Same as lxc-program-owner",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "env", "-i", GuestPath, "find", "/proc", "-maxdepth", "2",
			"-path", "/proc", "-exec", "dpkg-query", "-S", "*/{name}", ";",
			"-o", "-name", "exe", "-lname", "*/{name}*", "-printf", `runs %l\n`,
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 13,
		Limit: 25, Cap: mib, exits: zero,
		output: report, variantOf: "lxc-program-owner",
	},
	{
		ID:  "qemu-mount-devices",
		Why: "The disks behind the mounts of a VM and its containers",
		Reveals: "Mount points, their root paths and types; the bus addresses of block devices; " +
			"no sources or options",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "env", "-i", GuestPath,
			"find", "/sys/dev/block", "/sys/devices/virtual/block", "-maxdepth", "3",
			"-path", "/sys/dev/block",
			"-exec", "grep", "-HsoE", mountDevicePattern, "/proc/{init}/mountinfo", ";",
			"-o", "-path", "/sys/dev/block/*", "-printf", `device %f %l\n`,
			"-o", "-path", "*/slaves/*", "-printf", `part %P\n`,
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 13,
		Limit: 25, Cap: 4 * mib, exits: zero,
		output: report,
	},
	{
		// Below the root of {machine}, only Docker's volumes are searched for databases. A second
		// find does that, because they may be on a filesystem of their own. It enters the anonymous
		// ones and the one called {name}, or all if that is "volumes".
		ID:  "host-database-files",
		Why: "Databases in the containers and volumes on a host or in its LXC guests",
		Reveals: "Path, size and time of files that are named like databases, in a container's root " +
			"filesystem and Docker's volumes; names of volumes, of files without a suffix in a " +
			"container's /etc, and of .pxarexclude files; no contents",
		Argv: argv{
			"/usr/bin/find", "/proc/{init}/root/", "-maxdepth", "12", "-xdev",
			"-ignore_readdir_race", "-regextype", "posix-extended",
			"-type", "f", "-name", otherSuffixes,
			"-o", "-path", "/proc/{machine}/root/var/lib/docker", "-type", "d", "-prune",
			"-exec", "/usr/bin/find", "/proc/{machine}/root/var/lib/docker/volumes",
			"-maxdepth", "10", "-xdev", "-ignore_readdir_race", "-regextype", "posix-extended",
			"-type", "f", "-regex", databaseNames, "-printf", `%Ts %s %p\0`,
			"-o", "-name", ".pxarexclude", "-printf", `excludes %s %p\0`,
			"-o", "-not", "-type", "d",
			"-o", "-regex", topOfVolumes, "-not", "-regex", anonymousVolumes,
			"-not", "-path", "/proc/*/root/var/lib/docker*/{name}/*", "-prune",
			"-o", "-regex", volumeDirectories, "-printf", `volume %D %p\0`,
			"-o", "-regex", withoutDatabasesInVolumes, "-prune", ";",
			"-o", "-name", ".pxarexclude", "-printf", `excludes %s %p\0`,
			"-o", "-path", "/proc/{machine}/root/*", "-type", "d", "-regex", withoutExcludes, "-prune",
			"-o", "-path", "/proc/{machine}/root/*",
			"-o", "-type", "d", "-regex", withoutDatabases,
			"-not", "-regex", globalPackages, "-prune",
			"-o", "-not", "-type", "f",
			"-o", "-regex", databaseNames, "-printf", `%Ts %s %p\0`,
			"-o", "-regex", tableSources, "-not", "-executable", "-printf", `source %p\0`,
		},

		Role: Both, Rights: Root, Effect: Reads, Since: 13,
		Limit: 10, Cap: mib, exits: search,
		output: report,
	},
	{
		ID:      "qemu-database-files",
		Why:     "Databases in the containers and volumes of a VM",
		Reveals: "Same as host-database-files",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "find", "/proc/{init}/root/", "-maxdepth", "12", "-xdev",
			"-ignore_readdir_race", "-regextype", "posix-extended",
			"-type", "f", "-name", otherSuffixes,
			"-o", "-path", "/proc/{machine}/root*", "-prune",
			"-exec", "find", "/proc/{machine}/root/var/lib/docker/volumes",
			"-maxdepth", "10", "-xdev", "-ignore_readdir_race", "-regextype", "posix-extended",
			"-type", "f", "-regex", databaseNames, "-printf", `%Ts %s %p\0`,
			"-o", "-not", "-type", "d",
			"-o", "-regex", topOfVolumes, "-not", "-regex", anonymousVolumes,
			"-not", "-path", "/proc/*/root/var/lib/docker*/{name}/*", "-prune",
			"-o", "-regex", volumeDirectories, "-printf", `volume %D %p\0`,
			"-o", "-regex", withoutDatabasesInVolumes, "-prune", ";",
			"-o", "-type", "d", "-regex", withoutDatabases,
			"-not", "-regex", globalPackages, "-prune",
			"-o", "-not", "-type", "f",
			"-o", "-regex", databaseNames, "-printf", `%Ts %s %p\0`,
			"-o", "-regex", tableSources, "-not", "-executable", "-printf", `source %p\0`,
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 13,
		Limit: 25, Cap: mib, exits: zero,
		output: report, variantOf: "host-database-files",
	},
}

// scriptVersionPattern matches from the start of a file. Its last branch is empty, so that grep
// stops at the first NUL byte.
const scriptVersionPattern = `\A(?:v?(?!(?:\d{1,3}\.){3}\d{1,3}(?!\d))` + // no IPv4 address
	`\d{1,4}(?:\.\d{1,6}){1,3}(?:[-.]?(?:alpha|beta|rc|b)[-.]?\d{0,3}|-\d{1,3})?(?=\n?\z)` +
	`|bash -c "\$\([a-zA-Z -]{1,20} https://[^ "]*/(?:community-scripts|tteck)/[^ "]*/` +
	`\Kct/[a-z0-9._-]{1,40}\.sh(?=\)"\n?\z)` +
	`|#!.*\n# Community-Scripts update entrypoint.*\n(?:.*\n){0,4}?` +
	`export \KUPDATE_SCRIPT_NAME="[a-z0-9._-]{1,40}"|)`

// mountDevicePattern adds the type of a filesystem, which follows the only lone hyphen of its line.
const mountDevicePattern = mountInfoPattern + `| - [a-z0-9._]{1,24} `
