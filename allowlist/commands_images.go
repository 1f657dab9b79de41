package allowlist

// What image inspect sends: no environment, command or history, and only three labels. The source
// is sent only if it is on one of three forges, which leaves no room for a password.
const (
	imageFields = `{"id":{{json .ID}},"created":{{json .Created}},` +
		`"tags":{{json .RepoTags}},"digests":{{json .RepoDigests}}{{with .Config}},` +
		`"version":{{json (index .Labels "org.opencontainers.image.version")}},` +
		`{{with index .Labels "org.opencontainers.image.source"}}` +
		`{{if eq (printf "%.19s" .) "https://github.com/" "https://gitlab.com/" "https://codeberg.or"}}` +
		`"source":{{json .}},{{end}}{{end}}` +
		`"project":{{json (index .Labels "com.docker.compose.project")}}{{end}}`

	dockerImageTemplate = imageFields + `,"tagged":{{json .Metadata.LastTagTime}}}`
	podmanImageTemplate = imageFields + `}`
)

// The images of containers, read only for a list of updates.
var imageCommands = []Form{
	{
		ID:      "lxc-docker-image-inspect",
		Why:     "Versions of Docker's images in a container",
		Reveals: "Names, digests and dates of images; their version, source and Compose project labels",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"docker", "--host", "unix:///var/run/docker.sock",
			"image", "inspect", "--format", dockerImageTemplate, "{object}",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 9,
		Limit: 25, Cap: 8 * mib, exits: search, after: dockerInContainer,
		output: report,
	},
	{
		ID:      "qemu-docker-image-inspect",
		Why:     "Versions of Docker's images in a VM",
		Reveals: "Same as lxc-docker-image-inspect",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"docker", "--host", "unix:///var/run/docker.sock",
			"image", "inspect", "--format", dockerImageTemplate, "{object}",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 9,
		Limit: 25, Cap: 8 * mib, exits: zero, after: dockerInVM,
		output: report, variantOf: "lxc-docker-image-inspect",
	},
	{
		ID:      "host-docker-image-inspect",
		Why:     "Versions of Docker's images on a host",
		Reveals: "Same as lxc-docker-image-inspect",
		Argv: argv{
			"docker", "--host", "unix:///var/run/docker.sock",
			"image", "inspect", "--format", dockerImageTemplate, "{object}",
		},

		Role: Docker, Rights: Root, Effect: None, Since: 9,
		Limit: 25, Cap: 8 * mib, exits: search, after: dockerOnHost,
		output: report, variantOf: "lxc-docker-image-inspect",
	},
	{
		ID:      "lxc-podman-image-inspect",
		Why:     "Versions of Podman's images in a container",
		Reveals: "Same as lxc-docker-image-inspect",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"podman", "image", "inspect", "--format", podmanImageTemplate, "{object}",
		},

		Role: PVE, Rights: Root, Effect: EntersPodman, Since: 9,
		Limit: 25, Cap: 8 * mib, exits: podmanInspect, after: podmanInContainer,
		output: report, variantOf: "lxc-docker-image-inspect",
	},
	{
		ID:      "qemu-podman-image-inspect",
		Why:     "Versions of Podman's images in a VM",
		Reveals: "Same as lxc-docker-image-inspect",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"podman", "image", "inspect", "--format", podmanImageTemplate, "{object}",
		},

		Role: PVE, Rights: Root, Effect: AgentPodman, Since: 9,
		Limit: 25, Cap: 8 * mib, exits: zero, after: podmanInVM,
		output: report, variantOf: "lxc-docker-image-inspect",
	},
	{
		ID:      "host-podman-image-inspect",
		Why:     "Versions of Podman's images on a host",
		Reveals: "Same as lxc-docker-image-inspect",
		Argv: argv{
			"podman", "image", "inspect", "--format", podmanImageTemplate, "{object}",
		},

		Role: Docker, Rights: Any, Effect: Podman, Since: 9,
		Limit: 25, Cap: 8 * mib, exits: podmanInspect, after: podmanOnHost,
		output: report, variantOf: "lxc-docker-image-inspect",
	},
}
