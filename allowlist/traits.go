package allowlist

// Traits say how to treat a command and its reply. None of them permits anything, so they
// are not part of a hash.
const (
	// NeverShared replies are not given to another call.
	NeverShared Trait = "never shared"
	// DescribesContainers replies are about the containers or proxies of a VM.
	DescribesContainers Trait = "describes containers"
	// Survey commands print the parts of a bundle, and then search a VM's processes.
	Survey Trait = "survey"
	// ShowsOwnCgroup commands also print the cgroup of whoever runs them.
	ShowsOwnCgroup Trait = "shows own cgroup"

	// MatchesBytes commands run in the locale C. In UTF-8, they would be slower, and would miss a
	// name that is no valid text, such as that of a process which the kernel has cut in a letter.
	MatchesBytes Trait = "matches bytes"

	// WholeWithoutRoot commands either print for any user what they print for root, or show that
	// they could not. Most others skip in silence what they may not read.
	WholeWithoutRoot Trait = "whole without root"
	// MarksDenied commands have a parser that takes what is denied for unknown.
	MarksDenied Trait = "marks denied"
	// PartialWithoutRoot commands are still of use to a login without root's rights.
	PartialWithoutRoot Trait = "partial without root"

	// Dispensable commands leave a result complete if an access level excludes them.
	Dispensable Trait = "dispensable"
	// ShowsNoClaims commands show no address or port, so those can be free without them.
	ShowsNoClaims Trait = "shows no claims"
)

var traits = map[Trait]argv{
	NeverShared: {
		"qemu-services", "qemu-sockets", "qemu-overview", // repeated to see what has changed
		"lxc-ping", "lxc-neighbours", // a probe must be the call's own
		"qemu-cloudflared-state", "lxc-cloudflared-state", // they can search a log
	},
	DescribesContainers: {
		"qemu-checkup", "qemu-docker-survey", "qemu-docker-settings-survey",
		"qemu-docker-ps", "qemu-docker-inspect", "qemu-docker-groups", "qemu-docker-errors",
		"qemu-docker-overview", "qemu-docker-settings-inspect", "qemu-docker-image-inspect",
		"qemu-docker-disk", "qemu-docker-objects", "qemu-docker-env-files",
		"qemu-rootless-docker-containers", "qemu-rootless-docker-image-inspect",
		"qemu-rootless-docker-settings",
		"qemu-podman-ps", "qemu-podman-inspect", "qemu-podman-image-inspect",
		"qemu-podman-files", "qemu-podman-storage", "qemu-pod-files",
		"qemu-proxy-config", "qemu-busybox-proxy-config",
	},
	Survey:         {"qemu-survey", "qemu-busybox-survey"},
	ShowsOwnCgroup: {"qemu-services", "qemu-overview"},

	MatchesBytes: {
		"processes", "processes-by-pid", "process-owners", "guest-processes", "cgroups",
		"lxc-services", "lxc-services-by-pid", "host-processes", "host-services",
		"qemu-processes", "qemu-services", "qemu-overview",
		"sockets", "listeners", "lxc-routes", "host-container-sockets", "qemu-container-sockets",
		"lxc-mount-tables", "lxc-mountinfo", "lxc-file-types", "lxc-container-mounts",
		"lxc-unit-links", "lxc-runtime-traces", "lxc-system-files", "lxc-resolvers",
		"lxc-script-versions", "host-database-files", "qemu-database-files",
		"host-macs", "storage-history",
	},

	WholeWithoutRoot: {
		"qemu-services", "qemu-kernel-tables", "qemu-df", "qemu-df-inodes", "qemu-route-rules",
		"qemu-docker-ps", "qemu-docker-inspect", "qemu-docker-groups", "qemu-docker-health",
		"qemu-docker-logs", "qemu-docker-logs-tail", "qemu-docker-image-inspect",
		"qemu-docker-env-files", "qemu-docker-objects",
		"qemu-compose-files", "qemu-busybox-compose-files",
	},
	MarksDenied: {"qemu-compose-files", "qemu-busybox-compose-files"},
	PartialWithoutRoot: {
		"qemu-survey", "qemu-busybox-survey", "qemu-processes", "qemu-overview",
		"qemu-container-sockets",
	},

	Dispensable: {
		"qemu-docker-survey", // it only saves a round, and its parts are sent instead
		"lxc-runtime-traces", // it only saves two commands for each container
		"vmid-rules",         // its reader says what is unknown without it
	},
	ShowsNoClaims: {"qemu-docker-survey", "vmid-rules", "lxc-unit-links", "lxc-runtime-traces"},
}
