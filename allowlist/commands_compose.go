package allowlist

const (
	// dockerdSockets matches those that exist only while the daemon itself runs.
	dockerdSockets = `docker/(metrics\.sock|libnetwork/)`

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

// inVMWithDocker are the first rules in a VM. Its search is sent beside qemu-survey, so it finds
// out for itself whether Docker runs. That of the root also lists Docker's objects, which saves a
// Perl start.
var inVMWithDocker = argv{
	"-path", dockerIsActive, "-path", "{mountpoint}var/*",
	"-exec", "timeout", "1", "docker", "--host", "unix:///var/run/docker.sock",
	"volume", "ls", "--format", volumeTemplate, ";", "-exec", "printf", volumesListed, ";",
	"-exec", "timeout", "1", "docker", "--host", "unix:///var/run/docker.sock",
	"image", "ls", "--all", "--no-trunc", "--digests", "--format", anyImageTemplate, ";",
	"-exec", "timeout", "1", "docker", "--host", "unix:///var/run/docker.sock",
	"image", "ls", "--filter", "dangling=true", "--no-trunc", "--digests",
	"--format", danglingImageTemplate, ";",
	"-exec", "printf", imagesListed, ";",
	"-o", "-path", dockerIsActive,
	"-o", "-path", "/proc/mounts", "-not",
	"-exec", "grep", "-qE", dockerdSockets, "/proc/net/unix", ";", "-quit",
	"-o",
}

// What stacks leave on a machine besides their containers. composesearch.go has the rules of the
// search for their files, and steering.go its two parameters for paths. It opens only regular
// files, and -xdev keeps it on the filesystem at {mountpoint} and that of Docker's volumes. It
// follows a symlink only for the times of an input.
var composeCommands = []Form{
	{
		ID:  "lxc-compose-files",
		Why: "Compose files in a container",
		Reveals: "Paths, sizes and times of YAML and env files, and symlinks with their targets, " +
			"in the usual places of stacks and in any given directory of a local disk; times of " +
			"those directories, and of their entries without names; all mount points; " +
			"of Compose files, names of projects and services, images, ports, " +
			"fixed addresses, paths of further inputs, and whether some other keys are set; " +
			"of env files, ports and private addresses without their names; " +
			"local paths that volumes are bound to, and paths of .pxarexclude files",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "{seconds}", "env", "-i", GuestPath,
			"find", "/proc/mounts", "{mountpoint}", DockerVolumes, SnapVolumes,
			"-xdev", "-maxdepth", "21",
		},
		then: []argv{onlyDiskMounts, gnuComposeStart, composeWalk, guestFilters},

		Role: PVE, Rights: Root, Effect: Enters, Since: 12,
		Limit: 15, Cap: 4 * mib, exits: search, after: dockerInContainer,
		output: filteredFiles,
	},
	{
		ID:      "qemu-compose-files",
		Why:     "Compose files in a VM, with Docker's volumes and images",
		Reveals: "Same as lxc-compose-files and lxc-docker-objects",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "{seconds}", "env", "-i", GuestPath,
			"find", dockerIsActive, "/proc/mounts", "{mountpoint}", DockerVolumes, SnapVolumes,
			"-xdev", "-maxdepth", "21",
		},
		then: []argv{inVMWithDocker, onlyDiskMounts, gnuComposeStart, composeWalk, guestFilters},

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
			"find", "/proc/mounts", "{mountpoint}", DockerVolumes, SnapVolumes,
			"-xdev", "-maxdepth", "21",
		},
		then: []argv{onlyDiskMounts, gnuComposeStart, composeWalk, hostFilters},

		Role: Docker, Rights: Root, Effect: Reads, Since: 12,
		Limit: 15, Cap: 4 * mib, exits: search, after: dockerOnHost,
		output: filteredFiles, variantOf: "lxc-compose-files",
	},
	{
		ID:      "lxc-busybox-compose-files",
		Why:     "Compose files in a container without GNU's tools",
		Reveals: "Same as lxc-compose-files",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "{seconds}", "env", "-i", GuestPath,
			"find", "/proc/mounts", "{mountpoint}", DockerVolumes, SnapVolumes,
			"-xdev", "-maxdepth", "21",
		},
		then: []argv{onlyDiskMounts, composeStart, composeWalk, busyBoxFilters},

		Role: PVE, Rights: Root, Effect: Enters, Since: 14,
		Limit: 15, Cap: 4 * mib, exits: search, after: dockerInContainer,
		output: filteredFiles, variantOf: "lxc-compose-files",
	},
	{
		ID:      "qemu-busybox-compose-files",
		Why:     "Compose files in a VM without GNU's tools",
		Reveals: "Same as qemu-compose-files",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "{seconds}", "env", "-i", GuestPath,
			"find", dockerIsActive, "/proc/mounts", "{mountpoint}", DockerVolumes, SnapVolumes,
			"-xdev", "-maxdepth", "21",
		},
		then: []argv{inVMWithDocker, onlyDiskMounts, composeStart, composeWalk, busyBoxFilters},

		Role: PVE, Rights: Root, Effect: Agent, Since: 14,
		Limit: 25, Cap: 4 * mib, exits: zero,
		output: filteredFiles, variantOf: "qemu-compose-files",
	},
	{
		ID:      "host-busybox-compose-files",
		Why:     "Compose files on a host without GNU's tools",
		Reveals: "Same as lxc-compose-files",
		Argv: argv{
			"/usr/bin/env", "-i", GuestPath, "timeout", "{seconds}",
			"find", "/proc/mounts", "{mountpoint}", DockerVolumes, SnapVolumes,
			"-xdev", "-maxdepth", "21",
		},
		then: []argv{onlyDiskMounts, composeStart, composeWalk, busyBoxFilters},

		Role: Docker, Rights: Root, Effect: Reads, Since: 14,
		Limit: 15, Cap: 4 * mib, exits: search, after: dockerOnHost,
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
