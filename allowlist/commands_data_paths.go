package allowlist

// What the search for data lists, in the basic syntax that the find of GNU and of BusyBox share.
const (
	// DockerRoot and UnitDirectory are the starting points besides {mountpoint}. Each may be on
	// another filesystem.
	DockerRoot    = `/var/lib/docker`
	UnitDirectory = `/etc/systemd/system`

	// FixedDataPaths matches what is listed without being given: the volumes of root's and of users'
	// Docker, the ways to them, and the services of systemd.
	FixedDataPaths = `/\|/var\|/var/lib\|` + DockerRoot + volumeEntries +
		`\|/home\(` + visibleName + `\(/\.local\(/share\(/docker` + volumeEntries + `\|\)\|\)\|\)\|\)` +
		`\|` + UnitDirectory + `\(/[^/]*\.wants\|\)\(/[^/]*\.service\|\)`
	volumeEntries = `\(/volumes\(` + visibleName + `\(/_data\|/opts\.json\|\)\|\)\|\)`

	listedPaths = `{directories}\|` + FixedDataPaths

	// SettingsName matches the last name of a configuration file, as changedFilePattern does.
	SettingsName = `/\(Caddyfile\|Dockerfile\|\(config\|settings\)\.\(json\|xml\|php\)` +
		`\|[^/]*\.\(yml\|yaml\|env\|conf\|cfg\|cnf\|toml\|ini\)\)`

	// settingsDirectories matches one such as config or conf.d in a given one, and two levels below.
	settingsDirectories = `\({directories}\)` + settingsTree
	settingsFiles       = `\({directories}\)\(` + settingsTree + `\|\)` + SettingsName
	settingsTree        = `/\(conf[^/]*\|[^./][^/]*\.d\)` + oneLevel + oneLevel

	// refusedNames matches a name in a given directory that {directories} cannot hold, and all below.
	refusedNames = `\({directories}\)/\([^./][^/]*\|\)[^A-Za-z0-9._/-][^/]*\(` + visibleName + `\)*`
	inStackTrees = composeTrees + `/.*`
	seventhLevel = `/*/*/*/*/*/*/*`

	// The mode, owner, group and device, the times of birth, modification and change, the owner's
	// name and the type. BusyBox prints no time of birth, and no fraction of a second.
	pathStatusFormat = `path %a %u %g %d %.9W %.9Y %.9Z %U %F %n`
)

// dataPathRules follow onlyDiskMounts. -type p is never true, so find goes on to the next rule
// after it. Refused names are listed only if {mountpoint} is the root: a disk of media has many.
var dataPathRules = argv{
	"-path", "/proc/mounts", "-exec", "grep", "-oE", composeMounts, "/proc/mounts", ";",
	"-o", "-path", "*[[:cntrl:]]*", "-prune",
	"-o", "-type", "l", "-regex", listedPaths, "-exec", "ls", "-ldnQ", "{}", "+", "-type", "p",
	"-o", "-regex", listedPaths, "-exec", "stat", "-c", pathStatusFormat, "{}", "+",
	"-o", "-regex", unsearchedPaths, "-prune",
	"-o", "-regex", settingsFiles, "-ctime", "-7",
	"-exec", "stat", "-c", pathStatusFormat, "{}", "+", "-type", "p",
	"-o", "-type", "f",
	"-o", "-type", "d", "-regex", settingsDirectories,
	"-o", "-not", "-path", "{mountpoint}[a-z]*", "-prune",
	"-o", "-not", "-regex", inStackTrees, "-prune",
	"-o", "-path", seventhLevel, "-prune",
	"-o", "-not", "-regex", refusedNames, "-prune",
	"-o", "-type", "l", "-exec", "ls", "-ldnQ", "{}", "+", "-type", "p",
	"-o", "-exec", "stat", "-c", pathStatusFormat, "{}", "+",
}

// These commands show what is at the paths that Docker names, and where those lead.
//
// The search opens no file but the table of mounts, and follows no symlink. -xdev keeps it on the
// filesystems of its starting points. steering.go has its two parameters for paths.
var dataPathCommands = []Form{
	{
		// The PIDs are those of one process in each Docker or Podman container.
		ID:      "lxc-container-mounts",
		Why:     "Where the volumes and bind mounts of containers in LXC guests lead",
		Reveals: "Mount points of a process, their root paths and types; no sources or options",
		Argv: argv{
			"/bin/grep", "-HsoE", mountDevicePattern, "/proc/{init}/mountinfo",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 14,
		Limit: 10, Cap: 4 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "lxc-data-paths",
		Why: "What is at the paths that Docker names in a container",
		Reveals: "Type, mode, owner and times of any given path of a local disk, of configuration " +
			"files near it that changed in the last week, of directories with unusual names in the " +
			"places of stacks, of homes, of Docker's volumes, and of services in " +
			"/etc/systemd/system; targets of such symlinks; all mount points; no contents",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "8", "env", "-i", GuestPath,
			"find", "/proc/mounts", "{mountpoint}", DockerRoot, UnitDirectory,
			"-xdev", "-maxdepth", "24",
		},
		then: []argv{onlyDiskMounts, dataPathRules},

		Role: PVE, Rights: Root, Effect: Enters, Since: 14,
		Limit: 15, Cap: 4 * mib, exits: search, after: noContainerAutomount,
		output: report,
	},
	{
		ID:      "qemu-data-paths",
		Why:     "What is at the paths that Docker names in a VM",
		Reveals: "Same as lxc-data-paths",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "env", "-i", GuestPath,
			"find", "/proc/mounts", "{mountpoint}", DockerRoot, UnitDirectory,
			"-xdev", "-maxdepth", "24",
		},
		then: []argv{onlyDiskMounts, dataPathRules},

		Role: PVE, Rights: Root, Effect: Agent, Since: 14,
		Limit: 25, Cap: 4 * mib, exits: zero, after: noVMAutomount,
		output: report, variantOf: "lxc-data-paths",
	},
	{
		ID:      "host-data-paths",
		Why:     "What is at the paths that Docker names on a host",
		Reveals: "Same as lxc-data-paths",
		Argv: argv{
			"/usr/bin/env", "-i", GuestPath, "timeout", "8",
			"find", "/proc/mounts", "{mountpoint}", DockerRoot, UnitDirectory,
			"-xdev", "-maxdepth", "24",
		},
		then: []argv{onlyDiskMounts, dataPathRules},

		Role: Docker, Rights: Root, Effect: Reads, Since: 14,
		Limit: 15, Cap: 4 * mib, exits: search, after: noHostAutomount,
		output: report, variantOf: "lxc-data-paths",
	},
}
