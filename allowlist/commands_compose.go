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
		`\|` + volumeData + `/\(compose\|stacks\|projects\)\(` + visibleName + `\)*`
	volumeRoots = `\(` + DockerVolumes + `\|` + SnapVolumes + `\)`
	volumeData  = volumeRoots + visibleName + `/_data`

	// ComposePlaces matches every file and directory that the search may visit.
	ComposePlaces = `/\|/etc\|/var\|/var/lib\|/var/lib/casaos` +
		`\|\(` + composeTrees + `\(` + visibleName + `\)*\|` + managedPlaces + `\)` +
		`\(` + hiddenEnvName + `\)*\|` + hiddenPlaces
	hiddenEnvName = `/\.\([^/:]*[._-]\)*env\([._-][^/:]*\)*`

	// ComposeSkipped matches what is left out of those: trees of libraries and of layers.
	ComposeSkipped = `.*/\(node_modules\|site-packages\|venv\|vendor\|custom_components` +
		`\|overlay2\|fuse-overlayfs\|vfs\|io\.containerd\.[^/]*\)`

	// ComposeDeepPlaces matches the only directories that are entered below the fifth level.
	ComposeDeepPlaces = `.*/compose\(/[0-9][0-9]*\(` + visibleName + `\)*\)*\|` + managedPlaces
	sixthLevel        = `/*/*/*/*/*/*`

	// ComposeInputs matches the only files that are opened: YAML files, and env files such as
	// .env, db.env or .env.local.
	ComposeInputs = YAMLFiles + `\|.*[/._-]env\|.*\.env[._-][^/]*`
	YAMLFiles     = `.*\.\(yml\|yaml\)`
)

const (
	stackTrees = `opt|srv|home|root|mnt|data|docker|compose|stacks|apps?`

	// composeMounts matches the path and type of each mount at which the search may stop.
	composeMounts = ` /((` + stackTrees +
		`|etc/(komodo|docker)|var/lib/casaos|var/[^ ]*docker/volumes)(/[^ ]*)?` +
		`|etc|var(/lib)?)? [a-z][a-z0-9._-]* `

	// volumesOnDemand matches an automount that a start in Docker's volumes would trigger.
	volumesOnDemand = ` /var(/lib(/docker(/volumes)?)?|/snap[^ ]*)? autofs `

	// dockerdSockets matches those that exist only while the daemon itself runs.
	dockerdSockets = `docker/(metrics\.sock|libnetwork/)`

	// The device and inode tell which file a symlink leads to.
	foundFormat      = `file %Y %d %i %Z %n`
	targetFormat     = `target %Y %d %i %Z %n`
	unsearchedFormat = `unsearched %Y %n`
	excludesFormat   = `excludes %s %n`
	// A restore or a chown of the whole machine changes all files of its system.
	systemFormat = `system %Z`

	// volumeOptions matches the file in which Docker keeps a volume's options. Of those, volumeDevice
	// matches a device that is a local path. It also matches the first brace, so that grep succeeds.
	volumeOptions = volumeRoots + visibleName + `/opts\.json`
	volumeDevice  = `^[{]|"MountDevice":"/[^/"][^"]*"`

	volumeTemplate = `{"volume":{{json .Name}},"driver":{{json .Driver}},` +
		`"path":{{json .Mountpoint}},` +
		`"project":{{json (.Label "com.docker.compose.project")}},` +
		`"key":{{json (.Label "com.docker.compose.volume")}}}`

	// Since version 29, the client leaves out images without a tag, unless it has --all or a filter.
	// --all adds the intermediate images of builds, which the list of dangling ones lacks.
	listedImageFields = `{"image":{{json .ID}},"name":{{json .Repository}},` +
		`"tag":{{json .Tag}},"digest":{{json .Digest}},"created":{{json .CreatedAt}}`
	anyImageTemplate      = listedImageFields + `,"all":true}`
	danglingImageTemplate = listedImageFields + `}`

	volumesListed = `volumes listed\n`
	imagesListed  = `images listed\n`
)

// What stacks leave on a machine besides their containers. The search has no free path. It opens
// only regular files, and -xdev keeps it on the root filesystem and that of Docker's volumes. It
// reports symlinks and Btrfs subvolumes (inode 256), which could hide a file, and follows a symlink
// only for the times of an input. ls -Q escapes what could forge a line.
//
// BusyBox's grep rejects -P, so that only paths, times and keywords are printed there. Its find
// starts no further program after one has failed, so those come first. -type p is never true.
//
// TestComposeVariantsSearchAlike checks that the variants have the same search.
var composeCommands = []Form{
	{
		ID:  "lxc-compose-files",
		Why: "Compose files in a container",
		Reveals: "Paths and times of YAML and env files, symlinks and mounts in the usual " +
			"places of stacks; of Compose files, names of projects and services, images, ports, " +
			"fixed addresses, paths of further inputs, and whether some other keys are set; " +
			"of env files, ports and private addresses without their names; targets of " +
			"symlinks, local paths that volumes are bound to, and paths of .pxarexclude files",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "{seconds}", "env", "-i", GuestPath,
			"find", "/", DockerVolumes, SnapVolumes, "-xdev", "-maxdepth", "9",
			"-path", "/", "-exec", "grep", "-qE", volumesOnDemand, "/proc/mounts", ";", "-quit",
			"-o", "-path", "/", "-exec", "grep", "-oE", composeMounts, "/proc/mounts", ";",
			"-o", "-type", "l", "-not", "-name", ".*", "-exec", "ls", "-ldnQ", "{}", "+", "-type", "p",
			"-o", "-name", ".pxarexclude", "-exec", "stat", "-c", excludesFormat, "{}", "+",
			"-o", "-path", "/etc/*.conf", "-type", "f",
			"-exec", "stat", "-c", systemFormat, "{}", "+", "-type", "p",
			"-o", "-name", "opts.json", "-type", "f", "-size", "+0c", "-regex", volumeOptions,
			"-exec", "grep", "-HaoE", volumeDevice, "{}", "+",
			"-o", "-type", "f", "-not", "-name", "*.y*ml", "-not", "-name", "*env*", // for speed
			"-o", "-not", "-regex", ComposePlaces, "-prune",
			"-o", "-path", "*[[:cntrl:]]*", "-prune",
			"-o", "-type", "f", "-not", "-regex", ComposeInputs,
			"-o", "-regex", ComposeSkipped, "-prune",
			"-o", "-path", sixthLevel, "-not", "-regex", ComposeInputs,
			"-not", "-regex", ComposeDeepPlaces, "-prune",
			"-o", "-type", "d", "-not", "-inum", "256",
			"-o", "-not", "-type", "f", "-exec", "stat", "-c", unsearchedFormat, "{}", "+",
			"-not", "-type", "l",
			"-o", "-type", "f", "-exec", "stat", "-c", foundFormat, "{}", "+", "-size", "+1024k",
			"-o", "-type", "f", "-regex", YAMLFiles,
			"-exec", "grep", "-HaoE", composeKeywords, "{}", "+", "-type", "p",
			"-o", "-type", "l", "-regex", ComposeInputs,
			"-exec", "stat", "-L", "-c", targetFormat, "{}", "+",
			"-o", "-type", "f", "-not", "-regex", YAMLFiles,
			"-exec", "grep", "-HazoP", "--null", "-m1", envClaims, "{}", "+",
			"-o", "-type", "f", "-regex", YAMLFiles,
			"-exec", "grep", "-HazoP", "--null", "-m1", composeClaims, "{}", "+",
			"-not", "-size", "+256k",
			"-exec", "grep", "-HnazoP", "--null", "-m1", composeReferences, "{}", "+",
			"-exec", "grep", "-HnazoP", "--null", "-m1", composeVariables, "{}", "+",
			"-exec", "grep", "-HnazoP", "-m1", composeWords, "{}", "+",
			"-exec", "grep", "-HazoP", "-m1", composeFilterBy2, "{}", "+",
			"-exec", "grep", "-HazoP", "-m1", composeFilterBy4, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 12,
		Limit: 15, Cap: 4 * mib, exits: search, after: dockerInContainer,
		output: filteredFiles,
	},
	// This variant is sent beside qemu-survey, so it finds out for itself whether Docker runs. It
	// also lists Docker's objects, which saves a Perl start.
	{
		ID:      "qemu-compose-files",
		Why:     "Compose files in a VM, with Docker's volumes and images",
		Reveals: "Same as lxc-compose-files and lxc-docker-objects",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "{seconds}", "env", "-i", GuestPath,
			"find", dockerIsActive, "/", DockerVolumes, SnapVolumes, "-xdev", "-maxdepth", "9",
			"-path", dockerIsActive,
			"-exec", "timeout", "1", "docker", "--host", "unix:///var/run/docker.sock",
			"volume", "ls", "--format", volumeTemplate, ";", "-exec", "printf", volumesListed, ";",
			"-exec", "timeout", "1", "docker", "--host", "unix:///var/run/docker.sock",
			"image", "ls", "--all", "--no-trunc", "--digests", "--format", anyImageTemplate, ";",
			"-exec", "timeout", "1", "docker", "--host", "unix:///var/run/docker.sock",
			"image", "ls", "--filter", "dangling=true", "--no-trunc", "--digests",
			"--format", danglingImageTemplate, ";",
			"-exec", "printf", imagesListed, ";",
			"-o", "-path", "/", "-not",
			"-exec", "grep", "-qE", dockerdSockets, "/proc/net/unix", ";", "-quit", "-o",

			"-path", "/", "-exec", "grep", "-qE", volumesOnDemand, "/proc/mounts", ";", "-quit",
			"-o", "-path", "/", "-exec", "grep", "-oE", composeMounts, "/proc/mounts", ";",
			"-o", "-type", "l", "-not", "-name", ".*", "-exec", "ls", "-ldnQ", "{}", "+", "-type", "p",
			"-o", "-name", ".pxarexclude", "-exec", "stat", "-c", excludesFormat, "{}", "+",
			"-o", "-path", "/etc/*.conf", "-type", "f",
			"-exec", "stat", "-c", systemFormat, "{}", "+", "-type", "p",
			"-o", "-name", "opts.json", "-type", "f", "-size", "+0c", "-regex", volumeOptions,
			"-exec", "grep", "-HaoE", volumeDevice, "{}", "+",
			"-o", "-type", "f", "-not", "-name", "*.y*ml", "-not", "-name", "*env*", // for speed
			"-o", "-not", "-regex", ComposePlaces, "-prune",
			"-o", "-path", "*[[:cntrl:]]*", "-prune",
			"-o", "-type", "f", "-not", "-regex", ComposeInputs,
			"-o", "-regex", ComposeSkipped, "-prune",
			"-o", "-path", sixthLevel, "-not", "-regex", ComposeInputs,
			"-not", "-regex", ComposeDeepPlaces, "-prune",
			"-o", "-type", "d", "-not", "-inum", "256",
			"-o", "-not", "-type", "f", "-exec", "stat", "-c", unsearchedFormat, "{}", "+",
			"-not", "-type", "l",
			"-o", "-type", "f", "-exec", "stat", "-c", foundFormat, "{}", "+", "-size", "+1024k",
			"-o", "-type", "f", "-regex", YAMLFiles,
			"-exec", "grep", "-HaoE", composeKeywords, "{}", "+", "-type", "p",
			"-o", "-type", "l", "-regex", ComposeInputs,
			"-exec", "stat", "-L", "-c", targetFormat, "{}", "+",
			"-o", "-type", "f", "-not", "-regex", YAMLFiles,
			"-exec", "grep", "-HazoP", "--null", "-m1", envClaims, "{}", "+",
			"-o", "-type", "f", "-regex", YAMLFiles,
			"-exec", "grep", "-HazoP", "--null", "-m1", composeClaims, "{}", "+",
			"-not", "-size", "+256k",
			"-exec", "grep", "-HnazoP", "--null", "-m1", composeReferences, "{}", "+",
			"-exec", "grep", "-HnazoP", "--null", "-m1", composeVariables, "{}", "+",
			"-exec", "grep", "-HnazoP", "-m1", composeWords, "{}", "+",
			"-exec", "grep", "-HazoP", "-m1", composeFilterBy2, "{}", "+",
			"-exec", "grep", "-HazoP", "-m1", composeFilterBy4, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 12,
		Limit: 25, Cap: 4 * mib, exits: zero,
		output: filteredFiles,
	},
	{
		ID:      "host-compose-files",
		Why:     "Compose files on a host",
		Reveals: "Same as lxc-compose-files",
		Argv: argv{
			"/usr/bin/env", "-i", GuestPath, "timeout", "{seconds}",
			"find", "/", DockerVolumes, SnapVolumes, "-xdev", "-maxdepth", "9",
			"-path", "/", "-exec", "grep", "-qE", volumesOnDemand, "/proc/mounts", ";", "-quit",
			"-o", "-path", "/", "-exec", "grep", "-oE", composeMounts, "/proc/mounts", ";",
			"-o", "-type", "l", "-not", "-name", ".*", "-exec", "ls", "-ldnQ", "{}", "+", "-type", "p",
			"-o", "-name", ".pxarexclude", "-exec", "stat", "-c", excludesFormat, "{}", "+",
			"-o", "-path", "/etc/*.conf", "-type", "f",
			"-exec", "stat", "-c", systemFormat, "{}", "+", "-type", "p",
			"-o", "-name", "opts.json", "-type", "f", "-size", "+0c", "-regex", volumeOptions,
			"-exec", "grep", "-HaoE", volumeDevice, "{}", "+",
			"-o", "-type", "f", "-not", "-name", "*.y*ml", "-not", "-name", "*env*", // for speed
			"-o", "-not", "-regex", ComposePlaces, "-prune",
			"-o", "-path", "*[[:cntrl:]]*", "-prune",
			"-o", "-type", "f", "-not", "-regex", ComposeInputs,
			"-o", "-regex", ComposeSkipped, "-prune",
			"-o", "-path", sixthLevel, "-not", "-regex", ComposeInputs,
			"-not", "-regex", ComposeDeepPlaces, "-prune",
			"-o", "-type", "d", "-not", "-inum", "256",
			"-o", "-not", "-type", "f", "-exec", "stat", "-c", unsearchedFormat, "{}", "+",
			"-not", "-type", "l",
			"-o", "-type", "f", "-exec", "stat", "-c", foundFormat, "{}", "+", "-size", "+1024k",
			"-o", "-type", "f", "-regex", YAMLFiles,
			"-exec", "grep", "-HaoE", composeKeywords, "{}", "+", "-type", "p",
			"-o", "-type", "l", "-regex", ComposeInputs,
			"-exec", "stat", "-L", "-c", targetFormat, "{}", "+",
			"-o", "-type", "f", "-not", "-regex", YAMLFiles,
			"-exec", "grep", "-HazoP", "--null", "-m1", envClaims, "{}", "+",
			"-o", "-type", "f", "-regex", YAMLFiles,
			"-exec", "grep", "-HazoP", "--null", "-m1", composeClaims, "{}", "+",
			"-not", "-size", "+256k",
			"-exec", "grep", "-HnazoP", "--null", "-m1", composeReferences, "{}", "+",
			"-exec", "grep", "-HnazoP", "--null", "-m1", composeVariables, "{}", "+",
			"-exec", "grep", "-HnazoP", "-m1", composeWords, "{}", "+",
			"-exec", "grep", "-HazoP", "-m1", composeFilterBy2, "{}", "+",
			"-exec", "grep", "-HazoP", "-m1", composeFilterBy4, "{}", "+",
		},

		Role: Docker, Rights: Root, Effect: Reads, Since: 12,
		Limit: 15, Cap: 4 * mib, exits: search, after: dockerOnHost,
		output: filteredFiles, variantOf: "lxc-compose-files",
	},
	// The same search on one further filesystem, which is mounted at one of the two starting points.
	// The patterns still apply, so a parameter cannot add a place.
	{
		ID:      "lxc-compose-mount",
		Why:     "Compose files on a mount point of a container",
		Reveals: "Same as lxc-compose-files",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "{seconds}", "env", "-i", GuestPath,
			"find", "/proc/mounts", "/{top}", "/{parent}/{mount}", "-xdev", "-maxdepth", "9",
			"-path", "/proc/mounts", "-exec", "grep", "-oE", composeMounts, "/proc/mounts", ";",
			"-o", "-type", "l", "-not", "-name", ".*", "-exec", "ls", "-ldnQ", "{}", "+", "-type", "p",
			"-o", "-name", ".pxarexclude", "-exec", "stat", "-c", excludesFormat, "{}", "+",
			"-o", "-path", "/etc/*.conf", "-type", "f",
			"-exec", "stat", "-c", systemFormat, "{}", "+", "-type", "p",
			"-o", "-name", "opts.json", "-type", "f", "-size", "+0c", "-regex", volumeOptions,
			"-exec", "grep", "-HaoE", volumeDevice, "{}", "+",
			"-o", "-type", "f", "-not", "-name", "*.y*ml", "-not", "-name", "*env*", // for speed
			"-o", "-not", "-regex", ComposePlaces, "-prune",
			"-o", "-path", "*[[:cntrl:]]*", "-prune",
			"-o", "-type", "f", "-not", "-regex", ComposeInputs,
			"-o", "-regex", ComposeSkipped, "-prune",
			"-o", "-path", sixthLevel, "-not", "-regex", ComposeInputs,
			"-not", "-regex", ComposeDeepPlaces, "-prune",
			"-o", "-type", "d", "-not", "-inum", "256",
			"-o", "-not", "-type", "f", "-exec", "stat", "-c", unsearchedFormat, "{}", "+",
			"-not", "-type", "l",
			"-o", "-type", "f", "-exec", "stat", "-c", foundFormat, "{}", "+", "-size", "+1024k",
			"-o", "-type", "f", "-regex", YAMLFiles,
			"-exec", "grep", "-HaoE", composeKeywords, "{}", "+", "-type", "p",
			"-o", "-type", "l", "-regex", ComposeInputs,
			"-exec", "stat", "-L", "-c", targetFormat, "{}", "+",
			"-o", "-type", "f", "-not", "-regex", YAMLFiles,
			"-exec", "grep", "-HazoP", "--null", "-m1", envClaims, "{}", "+",
			"-o", "-type", "f", "-regex", YAMLFiles,
			"-exec", "grep", "-HazoP", "--null", "-m1", composeClaims, "{}", "+",
			"-not", "-size", "+256k",
			"-exec", "grep", "-HnazoP", "--null", "-m1", composeReferences, "{}", "+",
			"-exec", "grep", "-HnazoP", "--null", "-m1", composeVariables, "{}", "+",
			"-exec", "grep", "-HnazoP", "-m1", composeWords, "{}", "+",
			"-exec", "grep", "-HazoP", "-m1", composeFilterBy2, "{}", "+",
			"-exec", "grep", "-HazoP", "-m1", composeFilterBy4, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 12,
		Limit: 15, Cap: 4 * mib, exits: search, after: dockerInContainer,
		output: filteredFiles, variantOf: "lxc-compose-files",
	},
	{
		ID:      "qemu-compose-mount",
		Why:     "Compose files on a further disk of a VM",
		Reveals: "Same as lxc-compose-files",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "{seconds}", "env", "-i", GuestPath,
			"find", "/proc/mounts", "/{top}", "/{parent}/{mount}", "-xdev", "-maxdepth", "9",
			"-path", "/proc/mounts", "-exec", "grep", "-oE", composeMounts, "/proc/mounts", ";",
			"-o", "-type", "l", "-not", "-name", ".*", "-exec", "ls", "-ldnQ", "{}", "+", "-type", "p",
			"-o", "-name", ".pxarexclude", "-exec", "stat", "-c", excludesFormat, "{}", "+",
			"-o", "-path", "/etc/*.conf", "-type", "f",
			"-exec", "stat", "-c", systemFormat, "{}", "+", "-type", "p",
			"-o", "-name", "opts.json", "-type", "f", "-size", "+0c", "-regex", volumeOptions,
			"-exec", "grep", "-HaoE", volumeDevice, "{}", "+",
			"-o", "-type", "f", "-not", "-name", "*.y*ml", "-not", "-name", "*env*", // for speed
			"-o", "-not", "-regex", ComposePlaces, "-prune",
			"-o", "-path", "*[[:cntrl:]]*", "-prune",
			"-o", "-type", "f", "-not", "-regex", ComposeInputs,
			"-o", "-regex", ComposeSkipped, "-prune",
			"-o", "-path", sixthLevel, "-not", "-regex", ComposeInputs,
			"-not", "-regex", ComposeDeepPlaces, "-prune",
			"-o", "-type", "d", "-not", "-inum", "256",
			"-o", "-not", "-type", "f", "-exec", "stat", "-c", unsearchedFormat, "{}", "+",
			"-not", "-type", "l",
			"-o", "-type", "f", "-exec", "stat", "-c", foundFormat, "{}", "+", "-size", "+1024k",
			"-o", "-type", "f", "-regex", YAMLFiles,
			"-exec", "grep", "-HaoE", composeKeywords, "{}", "+", "-type", "p",
			"-o", "-type", "l", "-regex", ComposeInputs,
			"-exec", "stat", "-L", "-c", targetFormat, "{}", "+",
			"-o", "-type", "f", "-not", "-regex", YAMLFiles,
			"-exec", "grep", "-HazoP", "--null", "-m1", envClaims, "{}", "+",
			"-o", "-type", "f", "-regex", YAMLFiles,
			"-exec", "grep", "-HazoP", "--null", "-m1", composeClaims, "{}", "+",
			"-not", "-size", "+256k",
			"-exec", "grep", "-HnazoP", "--null", "-m1", composeReferences, "{}", "+",
			"-exec", "grep", "-HnazoP", "--null", "-m1", composeVariables, "{}", "+",
			"-exec", "grep", "-HnazoP", "-m1", composeWords, "{}", "+",
			"-exec", "grep", "-HazoP", "-m1", composeFilterBy2, "{}", "+",
			"-exec", "grep", "-HazoP", "-m1", composeFilterBy4, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 12,
		Limit: 25, Cap: 4 * mib, exits: zero, after: dockerInVM,
		output: filteredFiles, variantOf: "lxc-compose-files",
	},
	// find only runs one program after another. No list makes the daemon walk a volume.
	{
		ID:  "lxc-docker-objects",
		Why: "Docker's volumes and images in a container",
		Reveals: "Names, drivers, directories and two Compose labels of volumes; names, digests " +
			"and dates of images",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "8", "find", "/proc", "-maxdepth", "0",
			"-exec", "docker", "--host", "unix:///var/run/docker.sock",
			"volume", "ls", "--format", volumeTemplate, ";", "-exec", "printf", volumesListed, ";",
			"-exec", "docker", "--host", "unix:///var/run/docker.sock",
			"image", "ls", "--all", "--no-trunc", "--digests", "--format", anyImageTemplate, ";",
			"-exec", "docker", "--host", "unix:///var/run/docker.sock",
			"image", "ls", "--filter", "dangling=true", "--no-trunc", "--digests",
			"--format", danglingImageTemplate, ";",
			"-exec", "printf", imagesListed, ";",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 12,
		Limit: 15, Cap: 4 * mib, exits: zero, after: dockerInContainer,
		output: report,
	},
	{
		ID:      "qemu-docker-objects",
		Why:     "Docker's volumes and images in a VM",
		Reveals: "Same as lxc-docker-objects",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "find", "/proc", "-maxdepth", "0",
			"-exec", "docker", "--host", "unix:///var/run/docker.sock",
			"volume", "ls", "--format", volumeTemplate, ";", "-exec", "printf", volumesListed, ";",
			"-exec", "docker", "--host", "unix:///var/run/docker.sock",
			"image", "ls", "--all", "--no-trunc", "--digests", "--format", anyImageTemplate, ";",
			"-exec", "docker", "--host", "unix:///var/run/docker.sock",
			"image", "ls", "--filter", "dangling=true", "--no-trunc", "--digests",
			"--format", danglingImageTemplate, ";",
			"-exec", "printf", imagesListed, ";",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 12,
		Limit: 25, Cap: 4 * mib, exits: zero, after: dockerInVM,
		output: report, variantOf: "lxc-docker-objects",
	},
	{
		ID:      "host-docker-objects",
		Why:     "Docker's volumes and images on a host",
		Reveals: "Same as lxc-docker-objects",
		Argv: argv{
			"/usr/bin/env", "-u", "DOCKER_CONTEXT", "-u", "DOCKER_TLS", "-u", "DOCKER_TLS_VERIFY",
			"/usr/bin/find", "/proc", "-maxdepth", "0",
			"-exec", "docker", "--host", "unix:///var/run/docker.sock",
			"volume", "ls", "--format", volumeTemplate, ";",
			"-exec", "/usr/bin/printf", volumesListed, ";",
			"-exec", "docker", "--host", "unix:///var/run/docker.sock",
			"image", "ls", "--all", "--no-trunc", "--digests", "--format", anyImageTemplate, ";",
			"-exec", "docker", "--host", "unix:///var/run/docker.sock",
			"image", "ls", "--filter", "dangling=true", "--no-trunc", "--digests",
			"--format", danglingImageTemplate, ";",
			"-exec", "/usr/bin/printf", imagesListed, ";",
		},

		Role: Docker, Rights: Root, Effect: None, Since: 12,
		Limit: 10, Cap: 4 * mib, exits: zero, after: dockerOnHost,
		output: report, variantOf: "lxc-docker-objects",
	},
}
