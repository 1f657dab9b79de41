package allowlist

// Where data is searched, in the basic syntax that the find of GNU and of BusyBox share.
const (
	// DataPlaces matches every directory, symlink and file that the search may visit.
	DataPlaces = `/\|` + visibleName + `\|/var/lib\|/var/lib/docker\|/var/lib/casaos` +
		`\|` + composeTrees + `\(` + visibleName + `\)*` +
		`\|/home` + visibleName + `/\.local\(/share\(/docker\)*\)*` +
		`\|\(/var/lib/docker\|/home` + visibleName + `/\.local/share/docker\)` + volumePlaces +
		`\|/etc/systemd/system\(/[^/]*\.wants\)*\(/[^/]*\.service\)*`

	// volumePlaces matches a directory of volumes, each volume, and the two entries of a volume.
	volumePlaces = `\(/volumes\|/volumes` + visibleName + `\(/_data\|/opts\.json\)*\)`

	// Below the sixth level, only those are visited.
	seventhLevel = `/*/*/*/*/*/*/*`
	deepVolumes  = `.*` + volumePlaces

	// The times of birth and of the last modification, and the device. BusyBox has no time of birth.
	directoryTimesFormat = `directory %W %Y %d %n`
	entryTimesFormat     = `entry %W %Y %d %n`
)

// These commands show where the paths of containers lead, and whether data is older than a backup.
//
// The search opens no file and follows no symlink. -xdev keeps it on the filesystems of its
// starting points, and the patterns also apply to those, so a parameter cannot add a place.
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
		Why: "Whether the data and services of a container are in its backup",
		Reveals: "Paths and times of directories and symlinks in the usual places of stacks, down " +
			"to the sixth level, of Docker's volumes, and of services in /etc/systemd/system; " +
			"targets of those symlinks; no contents",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "8", "env", "-i", GuestPath,
			"find", "/", DockerVolumes, "/etc/systemd/system", "/{top}", "/{parent}/{mount}",
			"-xdev", "-maxdepth", "9",
			"-type", "f", "-not", "-name", "opts.json", "-not", "-name", "*.service",
			"-o", "-not", "-regex", DataPlaces, "-prune",
			"-o", "-path", "*[[:cntrl:]]*", "-prune",
			"-o", "-regex", ComposeSkipped, "-prune",
			"-o", "-path", seventhLevel, "-not", "-regex", deepVolumes, "-prune",
			"-o", "-type", "d", "-exec", "stat", "-c", directoryTimesFormat, "{}", "+",
			"-o", "-type", "l", "-exec", "ls", "-ldnQ", "{}", "+", "-type", "p",
			"-o", "-not", "-type", "d", "-exec", "stat", "-c", entryTimesFormat, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 14,
		Limit: 15, Cap: 4 * mib, exits: search, after: noContainerAutomount,
		output: report,
	},
	{
		ID:      "qemu-data-paths",
		Why:     "Whether the data and services of a VM are in its backup",
		Reveals: "Same as lxc-data-paths",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "env", "-i", GuestPath,
			"find", "/", DockerVolumes, "/etc/systemd/system", "/{top}", "/{parent}/{mount}",
			"-xdev", "-maxdepth", "9",
			"-type", "f", "-not", "-name", "opts.json", "-not", "-name", "*.service",
			"-o", "-not", "-regex", DataPlaces, "-prune",
			"-o", "-path", "*[[:cntrl:]]*", "-prune",
			"-o", "-regex", ComposeSkipped, "-prune",
			"-o", "-path", seventhLevel, "-not", "-regex", deepVolumes, "-prune",
			"-o", "-type", "d", "-exec", "stat", "-c", directoryTimesFormat, "{}", "+",
			"-o", "-type", "l", "-exec", "ls", "-ldnQ", "{}", "+", "-type", "p",
			"-o", "-not", "-type", "d", "-exec", "stat", "-c", entryTimesFormat, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 14,
		Limit: 25, Cap: 4 * mib, exits: zero, after: noVMAutomount,
		output: report, variantOf: "lxc-data-paths",
	},
}
