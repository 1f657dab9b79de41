package allowlist

// find asks for the status of every directory that it meets, even of one that it skips, so a share
// that does not respond blocks a search from the root. After such a timeout, the client reads the
// mount points, and repeats the search in top-level directories that are not mount points.
var treeCommands = []Form{
	{
		ID:      "host-mount-points",
		Why:     "Which shares can have blocked a search of a host or its LXC guest",
		Reveals: "Path and filesystem type of each mount of a process; no sources or options",
		Argv:    argv{"/bin/grep", "-HnoE", ` /[^ ]* [^ ]+ `, "/proc/{pid}/mounts"},

		Role: Both, Rights: Root, Effect: None, Since: 8,
		Limit: 5, Cap: 4 * mib, exits: zero,
		output: filteredFiles,
	},
	{
		ID:  "host-trees",
		Why: "Owners of mounts and changed configuration, beside a share that does not respond",
		Reveals: "Same as host-mount-owners and lxc-changed-files, below some top-level " +
			"directories, even if one is a mount point",
		Argv: argv{
			"/usr/bin/find", "/proc/{pid}/root/{tree}",
			"-maxdepth", "6", "-xdev", "-regextype", "posix-extended",
			"-regex", mountPlaces, "-type", "d", "-printf", mountFormat, "-false",
			"-o", "-regex", mountPlaces, "-regex", MountedFiles, "-printf", mountFormat, "-false",
			"-o", "-regex", unsearchedPattern, "-prune",
			"-o", "-regex", timeZonePattern, "-printf", timeZoneFormat,
			"-o", "-regex", landmarkPattern, "-printf", changedPathFormat,
			"-o", "-regex", changedFilePattern, "-ctime", "-7", "-printf", changedPathFormat,
			"-o", "-regex", searchedDirectoryPattern, "-o", "-regex", mountPlaces, "-o", "-prune",
		},

		Role: Both, Rights: Root, Effect: Reads, Since: 8,
		Limit: 5, Cap: 8 * mib, exits: search, after: noHostAutomount,
		output: report,
	},
	{
		ID:      "qemu-trees",
		Why:     "Owners of mounts and changed configuration in a VM with a blocked share",
		Reveals: "Same as host-trees",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "5", "find", "/proc/1/root/{tree}",
			"-maxdepth", "6", "-xdev", "-regextype", "posix-extended",
			"-regex", mountPlaces, "-type", "d", "-printf", mountFormat, "-false",
			"-o", "-regex", mountPlaces, "-regex", MountedFiles, "-printf", mountFormat, "-false",
			"-o", "-regex", unsearchedPattern, "-prune",
			"-o", "-regex", timeZonePattern, "-printf", timeZoneFormat,
			"-o", "-regex", landmarkPattern, "-printf", changedPathFormat,
			"-o", "-regex", changedFilePattern, "-ctime", "-7", "-printf", changedPathFormat,
			"-o", "-regex", searchedDirectoryPattern, "-o", "-regex", mountPlaces, "-o", "-prune",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 8,
		Limit: 25, Cap: 8 * mib, exits: zero,
		output: report, variantOf: "host-trees",
	},
	{
		ID:      "qemu-busybox-trees",
		Why:     "Changed configuration in a BusyBox VM with a blocked share",
		Reveals: "Same as qemu-busybox-changes, below the directories of host-trees",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "5", "find", "/{tree}", "-maxdepth", "5", "-xdev",
			"-path", "*[![:print:]]*", "-prune",
			"-o", "-regex", unsearchedPaths, "-prune",
			"-o", "-not", "-regex", searchedPaths, "-prune",
			"-o", "-not", "-regex", landmarkPaths, "-not", "-ctime", "-7",
			"-o", "-not", "-regex", landmarkPaths, "-not", "-regex", changedFilePaths,
			"-o", "-type", "f", "-exec", "stat", "-c", "%Z +0000 %Y f %a %u %U %n", "{}", "+",
			"-o", "-type", "l", "-exec", "stat", "-c", "%Z +0000 %Y l %a %u %U %n", "{}", "+",
			"-o", "-type", "d", "-exec", "stat", "-c", "%Z +0000 %Y d %a %u %U %n", "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 8,
		Limit: 25, Cap: 8 * mib, exits: zero, after: noVMAutomount,
		output: report, variantOf: "host-trees",
	},
}

// changedPathFormat is changedFileFormat with the starting point in its path.
const changedPathFormat = `%Cs %Cz %Ts %y %m %U %u %p\n`
