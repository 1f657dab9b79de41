package allowlist

// Where Compose files are searched, in the basic syntax that the find of GNU and of BusyBox share.
const (
	// A name is not hidden, and has nothing with which it could forge a line or a token.
	visibleName = `/[^./:][^/:]*`

	composeTrees = `/\(home\|root\|` + sharedTrees + `\)`
	sharedTrees  = `opt\|srv\|mnt\|data\|docker\|compose\|stacks\|app\|apps` +
		`\|etc/komodo\|etc/docker\|var/lib/casaos/apps`

	// hiddenPlaces are hidden names, and the inputs directly in such a directory, except at the top
	// of a home.
	hiddenPlaces = `/\(home` + visibleName + visibleName + `\|root` + visibleName +
		`\|` + sharedTrees + `\)\(` + visibleName + `\)*/\.[^/:]*` +
		`\(/[^/:]*\.yml\|/[^/:]*\.yaml\|/[^/:]*env[^/:]*\)*`

	// DockerVolumes and SnapVolumes are the starting points besides the root.
	DockerVolumes = `/var/lib/docker/volumes`
	SnapVolumes   = `/var/snap/docker/common/var-lib-docker/volumes`

	// managedPlaces are where Portainer, Dockhand and Arcane keep stacks in their volumes.
	managedPlaces = volumeRoots + `\|` + volumeRoots + visibleName + `\|` + volumeData +
		`\|` + volumeData + `/\(compose\|stacks\|projects\)` + fiveLevels
	volumeRoots = `\(` + DockerVolumes + `\|` + SnapVolumes + `\)`
	volumeData  = volumeRoots + visibleName + `/_data`

	// ComposePlaces matches every file and directory that the search visits without being steered.
	ComposePlaces = `/\|/etc\|/var\|/var/lib\|/var/lib/casaos` +
		`\|\(` + composeTrees + `\(` + visibleName + `\)*\|` + managedPlaces + `\)` +
		`\(` + hiddenEnvName + `\)*\|` + hiddenPlaces
	hiddenEnvName = `/\.\([^/:]*[._-]\)*env\([._-][^/:]*\)*`

	// ComposeSkipped matches what is left out of those: trees of libraries and of layers.
	ComposeSkipped = `.*/\(node_modules\|site-packages\|venv\|vendor\|custom_components` +
		`\|overlay2\|fuse-overlayfs\|vfs\|io\.containerd\.[^/]*\)`

	// ComposeDeepPlaces matches the only directories that are entered below the fifth level.
	ComposeDeepPlaces = `.*/compose\(/[0-9][0-9]*` + fiveLevels + `\|\)\|` + managedPlaces
	fiveLevels        = oneLevel + oneLevel + oneLevel + oneLevel + oneLevel
	oneLevel          = `\(` + visibleName + `\|\)` // or none; that syntax has no other way to say so
	sixthLevel        = `/*/*/*/*/*/*`

	// ComposeInputs matches the only files that are opened: YAML files, and env files such as
	// .env, db.env or .env.local.
	ComposeInputs = YAMLFiles + `\|.*[/._-]env\|.*\.env[._-][^/]*`
	YAMLFiles     = `.*\.\(yml\|yaml\)`

	// steeredInputs matches each of the given directories, and what may be an input directly in one.
	steeredInputs = `\({directories}\|\)` + maybeInput
	maybeInput    = `\(/[^/:]*\(\.yml\|\.yaml\|env[^/:]*\)\|\)`
	// steeredEntries matches all that is directly in one. Of those, DatedInputs matches the files
	// that Compose may read under another name than an env file's. Only their times are read.
	steeredEntries = `\({directories}\)/[^/]*`
	DatedInputs    = `.*[/._-]\(secret\|secrets\|vars\|label\|labels\)`
	// besideStacks matches two levels of directories below each given tree, and what may be an input there.
	besideStacks = `\({trees}\)` + oneLevel + oneLevel + maybeInput
)

const (
	// composeMounts matches the path and type of a mount.
	composeMounts = ` /[^ ]* [a-z][a-z0-9._-]* `

	// volumesOnDemand matches an automount that a start in Docker's volumes would trigger.
	volumesOnDemand = ` /var(/lib(/docker(/volumes)?)?|/snap[^ ]*)? autofs `

	// The device and inode tell which file a symlink leads to, and the owner and mode tell chown
	// from an edit. BusyBox prints no fraction of a second, and no time of birth.
	foundFormat      = `file %.9Y %d %i %.9Z %s %u:%g:%a %n`
	targetFormat     = `target %.9Y %d %i %.9Z %s %u:%g:%a %n`
	datedFormat      = `dated %.9Y %d %i %.9Z %s %u:%g:%a %n`
	enteredFormat    = `directory %.9Y %d %.9Z %W %n`
	unsearchedFormat = `unsearched %Y %n`
	excludesFormat   = `excludes %s %n`
	// A new entry explains why its directory has changed. Its name is not needed for that.
	entryFormat = `entry %.9W %.9Z %F`
	// A restore or a chown of the whole machine changes all files of its system.
	systemFormat = `system %Z`

	// volumeOptions matches the file in which Docker keeps a volume's options. Of those, volumeDevice
	// matches a device that is a local path. It also matches the first brace, so that grep succeeds.
	volumeOptions = volumeRoots + visibleName + `/opts\.json`
	volumeDevice  = `^[{]|"MountDevice":"/[^/"][^"]*"`

	// filterMemory is enough for a file of 1 MiB, and soon reached with a much larger one.
	filterMemory = "--data=67108864"

	// The exclusions of a grep -r that reads only the files directly in ./, and none whose name
	// could forge a line. The names that find adds have a slash, so grep reads none of those either.
	noSubdirectory = "--exclude-dir=*[!/]"
	noOddName      = "--exclude=*[[:cntrl:]:/]*"
)

// The rules of the search for Compose files, in their order. -type p is never true, so find goes on
// to the next rule after it.
var (
	// composeStart is for any find and grep, and gnuComposeStart ends the search unless they are
	// GNU's. Some versions of stat would trigger an automount.
	composeStart = argv{
		"-path", "/proc/mounts", "-exec", "grep", "-qE", volumesOnDemand, "/proc/mounts", ";", "-quit",
		"-o", "-path", "/proc/mounts", "-exec", "grep", "-oE", composeMounts, "/proc/mounts", ";",
		"-o", "-name", "opts.json", "-type", "f", "-size", "+0c", "-regex", volumeOptions,
		"-exec", "grep", "-HaoE", volumeDevice, "{}", "+",
	}
	gnuComposeStart = argv{
		"-path", "/proc/mounts", "-exec", "grep", "-qE", volumesOnDemand, "/proc/mounts", ";", "-quit",
		"-o", "-path", "/proc/mounts", "-not", "-exec", "prlimit", filterMemory,
		"grep", "-oP", "--devices=skip", composeMounts, "/proc/mounts", ";", "-quit",
		"-o", "-path", "/proc/mounts",
		"-o", "-name", "opts.json", "-type", "f", "-size", "+0c", "-regex", volumeOptions,
		"-exec", "prlimit", filterMemory, "grep", "-HaoE", "--devices=skip", volumeDevice, "{}", "+",
		"-o", "-type", "d", "-fstype", "autofs", "-prune",
		"-o", "-regex", steeredEntries, "-exec", "stat", "-c", entryFormat, "{}", "+",
		"-not", "-type", "d", "-regex", DatedInputs, "-not", "-path", "*[[:cntrl:]]*",
		"-exec", "stat", "-L", "-c", datedFormat, "{}", "+", "-type", "p",
	}

	// composeWalk opens no file, and leaves the inputs to the rules after it. It
	// reports symlinks and Btrfs subvolumes (inode 256), which could hide a file. ls -Q escapes what
	// could forge a line.
	composeWalk = argv{
		"-o", "-type", "l", "-not", "-name", ".*", "-exec", "ls", "-ldnQ", "{}", "+", "-type", "p",
		"-o", "-name", ".pxarexclude", "-exec", "stat", "-c", excludesFormat, "{}", "+",
		"-o", "-path", "/etc/*.conf", "-type", "f",
		"-exec", "stat", "-c", systemFormat, "{}", "+", "-type", "p",
		"-o", "-type", "f", "-not", "-name", "*.y*ml", "-not", "-name", "*env*", // for speed
		"-o", "-type", "d", "-regex", "{directories}", "-exec", "stat", "-c", enteredFormat, "{}", "+",
		"-o", "-path", "*[[:cntrl:]]*", "-prune",
		"-o", "-type", "d", "-regex", ComposeSkipped, "-prune",
		"-o", "-type", "d", "-not", "-inum", "256", "-regex", besideStacks,
		"-o", "-type", "d", "-not", "-regex", ComposePlaces, "-prune",
		"-o", "-type", "d", "-path", sixthLevel, "-not", "-regex", ComposeDeepPlaces, "-prune",
		"-o", "-type", "d", "-not", "-inum", "256",
		"-o", "-not", "-regex", steeredInputs, "-not", "-regex", ComposePlaces,
		"-not", "-regex", besideStacks,
		"-o", "-type", "f", "-not", "-regex", ComposeInputs,
		"-o", "-type", "l", "-name", ".*", "-exec", "ls", "-ldnQ", "{}", "+", "-type", "p",
		"-o", "-not", "-type", "f", "-exec", "stat", "-c", unsearchedFormat, "{}", "+",
		"-not", "-type", "l",
		"-o", "-type", "f", "-exec", "stat", "-c", foundFormat, "{}", "+", "-size", "+1024k",
	}

	// guestFilters give grep many files at once, which is fast.
	guestFilters = argv{
		"-o", "-type", "l", "-regex", ComposeInputs,
		"-exec", "stat", "-L", "-c", targetFormat, "{}", "+",
		"-o", "-type", "f", "-not", "-regex", YAMLFiles,
		"-exec", "prlimit", filterMemory,
		"grep", "-HazoP", "--devices=skip", "--null", "-m1", envClaims, "{}", "+",
		"-o", "-type", "f",
		"-exec", "prlimit", filterMemory,
		"grep", "-HaoE", "--devices=skip", composeKeywords, "{}", "+",
		"-exec", "prlimit", filterMemory,
		"grep", "-HazoP", "--devices=skip", "--null", "-m1", composeClaims, "{}", "+",
		"-not", "-size", "+256k",
		"-exec", "prlimit", filterMemory,
		"grep", "-HnazoP", "--devices=skip", "--null", "-m1", composeReferences, "{}", "+",
		"-exec", "prlimit", filterMemory,
		"grep", "-HnazoP", "--devices=skip", "--null", "-m1", composeVariables, "{}", "+",
		"-exec", "prlimit", filterMemory,
		"grep", "-HnazoP", "--devices=skip", "-m1", composeWords, "{}", "+",
		"-exec", "prlimit", filterMemory,
		"grep", "-HazoP", "--devices=skip", "-m1", composeFilterBy2, "{}", "+",
		"-exec", "prlimit", filterMemory,
		"grep", "-HazoP", "--devices=skip", "-m1", composeFilterBy4, "{}", "+",
	}

	// hostFilters read no file through a symlink that was swapped in. -execdir starts grep in the
	// directory that find has opened, and grep -r follows no symlink that it finds itself. The names
	// after ./ only make find start it once for a directory, and not once for each file.
	hostFilters = argv{
		"-o", "-type", "l", "-regex", ComposeInputs,
		"-exec", "stat", "-L", "-c", targetFormat, "{}", "+",
		"-o", "-type", "f", "-not", "-readable", "-printf", `unopened %p\n`,
		"-o", "-type", "f", "-printf", `beside %p\n`, "-not", "-regex", YAMLFiles,
		"-execdir", "prlimit", filterMemory, "grep", "-rHazoP", "--devices=skip", "--null", "-m1",
		"--include=env", "--include=*[._-]env", "--include=*.env[._-]*",
		"--exclude=*.yml", "--exclude=*.yaml", noOddName, noSubdirectory, envClaims, "./", "{}", "+",
		"-o", "-type", "f",
		"-execdir", "prlimit", filterMemory, "grep", "-rHaoE", "--devices=skip",
		"--include=*.yml", "--include=*.yaml", noOddName, noSubdirectory,
		composeKeywords, "./", "{}", "+",
		"-execdir", "prlimit", filterMemory, "grep", "-rHazoP", "--devices=skip", "--null", "-m1",
		"--include=*.yml", "--include=*.yaml", noOddName, noSubdirectory,
		composeClaims, "./", "{}", "+",
		"-not", "-size", "+256k",
		"-execdir", "prlimit", filterMemory, "grep", "-rHnazoP", "--devices=skip", "--null", "-m1",
		"--include=*.yml", "--include=*.yaml", noOddName, noSubdirectory,
		composeReferences, "./", "{}", "+",
		"-execdir", "prlimit", filterMemory, "grep", "-rHnazoP", "--devices=skip", "--null", "-m1",
		"--include=*.yml", "--include=*.yaml", noOddName, noSubdirectory,
		composeVariables, "./", "{}", "+",
		"-execdir", "prlimit", filterMemory, "grep", "-rHnazoP", "--devices=skip", "-m1",
		"--include=*.yml", "--include=*.yaml", noOddName, noSubdirectory,
		composeWords, "./", "{}", "+",
		"-execdir", "prlimit", filterMemory, "grep", "-rHazoP", "--devices=skip", "-m1",
		"--include=*.yml", "--include=*.yaml", noOddName, noSubdirectory,
		composeFilterBy2, "./", "{}", "+",
		"-execdir", "prlimit", filterMemory, "grep", "-rHazoP", "--devices=skip", "-m1",
		"--include=*.yml", "--include=*.yaml", noOddName, noSubdirectory,
		composeFilterBy4, "./", "{}", "+",
	}

	// busyBoxFilters are for a machine without prlimit, or with BusyBox's find or grep. That grep
	// rejects -P, so that only keywords are printed. That find starts no further program after one
	// has failed, so those come first, and each filter also matches the end of a file.
	busyBoxFilters = argv{
		"-o", "-type", "f", "-regex", YAMLFiles,
		"-exec", "grep", "-HaoE", composeKeywords, "{}", "+", "-type", "p",
		"-o", "-type", "l", "-regex", ComposeInputs,
		"-exec", "stat", "-L", "-c", targetFormat, "{}", "+",
		"-o", "-type", "f", "-not", "-regex", YAMLFiles,
		"-exec", "grep", "-HazoP", "--null", "-m1", envClaims, "{}", "+",
		"-o", "-type", "f",
		"-exec", "grep", "-HazoP", "--null", "-m1", composeClaims, "{}", "+",
		"-not", "-size", "+256k",
		"-exec", "grep", "-HnazoP", "--null", "-m1", composeReferences, "{}", "+",
		"-exec", "grep", "-HnazoP", "--null", "-m1", composeVariables, "{}", "+",
		"-exec", "grep", "-HnazoP", "-m1", composeWords, "{}", "+",
		"-exec", "grep", "-HazoP", "-m1", composeFilterBy2, "{}", "+",
		"-exec", "grep", "-HazoP", "-m1", composeFilterBy4, "{}", "+",
	}
)
