package allowlist

// Roles: the kind of host a command is sent to.
const (
	PVE    Role = "pve"    // a Proxmox VE node
	Docker Role = "docker" // a Docker or Podman host, reached directly
	PBS    Role = "pbs"    // a Proxmox Backup Server
	VM     Role = "vm"     // one VM of a node, reached directly; see vmLoginCommands
	Both   Role = "both"   // any host but a VM
)

// The privileges a command needs on the host.
const (
	Any     Rights = "any"      // any user
	WWWData Rights = "www-data" // root, or a member of the group www-data
	Root    Rights = "root"     // root
)

// Side effects that a read-only command can have. evidence.go documents them for
// commands that run Perl or a container runtime.
const (
	None      Effect = "none"
	Cache     Effect = "cache"
	Probe     Effect = "probe"
	Activates Effect = "activates"
	Labels    Effect = "labels"
	ZFS       Effect = "zfs"
	Smart     Effect = "smart"
	Reads     Effect = "reads"
	Sizes     Effect = "sizes"
	Enters    Effect = "enters"
	Peeks     Effect = "peeks"
	Agent     Effect = "agent"
	Podman    Effect = "podman"
	Netfilter Effect = "netfilter"
	apt       Effect = "apt"
	plugins   Effect = "plugins"

	// Only the evidence has this effect: in an entry, it would change a hash that gates compare.
	mountsContainers Effect = "layers"

	EntersPodman = Enters + ", " + Podman
	AgentPodman  = Agent + ", " + Podman
	entersProbe  = Enters + ", " + Probe
	entersAPT    = Enters + ", " + apt
	agentAPT     = Agent + ", " + apt

	entersNetfilter = Enters + ", " + Netfilter
	agentNetfilter  = Agent + ", " + Netfilter
	entersPlugins   = Enters + ", " + plugins
	agentPlugins    = Agent + ", " + plugins
)

var effects = [][2]string{
	{"none", "No known side effect"},
	{"cache", "Makes rrdcached flush the values it holds"},
	{"probe", "Sends one ping to the requested address, or to the gateway of its network"},
	{"activates", "Activates a storage, which can mount it, log in to it or activate volumes; " +
		"pvestatd does the same every 10 s"},
	{"labels", "Scans disk labels, which can wake a disk, and caches them in /run/lvm; runs " +
		"only where pvestatd does the same every 10 s"},
	{"zfs", "Queries ZFS pools, which can wake their disks (OpenZFS 2.4). The client " +
		"queries pools that pvestatd polls, and others only while no disk is in " +
		"standby; the gate cannot check that"},
	{"smart", "Reads SMART data. A disk in standby is skipped, unless it hides its power " +
		"state, as behind some USB bridges"},
	{"reads", "Reads files, which wakes their disk if it is in standby. Automounts " +
		"(autofs) are skipped, except for active storages and a container's system directories"},
	{"sizes", "Queries the size of each local filesystem, which can delay an idle unmount"},
	{"enters", "Starts a program in a container or its network namespace; df waits up to 15 " +
		"s for an unresponsive file server"},
	{"peeks", "Checks whether fixed paths exist, which blocks on an unresponsive file " +
		"server; skipped if a path is on an automount (autofs)"},
	{"agent", "Queries the QEMU guest agent or has it start a program, which the agent may " +
		"log. If the agent is silent, the node logs an error"},
	{"podman", "Opens Podman's database and locks for writing, and mounts its storage " +
		"directory; the first call creates its directories"},
	{"apt", "APT builds its index in the guest's memory, and copies each signed Release file " +
		"into a nameless temporary file in /dev/shm (in /tmp if that is missing). The client " +
		"skips a container with little free memory; the gate cannot check that"},
	{"netfilter", "Can load the kernel's iptables modules; on a node, it can also create a lock " +
		"file in /run. The client sends it only where that has happened already, as it has where " +
		"Docker runs; the gate cannot check that"},
	{"plugins", "`docker system info` starts each of Docker's CLI plugins, such as Compose, to ask " +
		"for its version"},
	{"layers", "`docker system df` can make dockerd briefly mount each container's filesystem, " +
		"writable, even if the container is stopped"},
}

// The kinds of output that leave a host.
const (
	logText         output = "Log text, only if the owner allows it"
	wholeFiles      output = "Files without a filter"
	journalMessages output = "Whole journal messages"
	filteredFiles   output = "Files filtered on the host"
	report          output = "Programs' reports"
	journalMetadata output = "Journal metadata"
	nothing         output = "Nothing about the host"
)

// Access levels. A profile or a gate can be limited to one. Each of reaches includes those
// before it; only Guests includes Reports.
const (
	Files   Reach = "files"   // only filePrograms, and not as root
	Node    Reach = "node"    // everything that runs on the host itself
	Guests  Reach = "guests"  // also commands with the effect enters or agent
	Reports Reach = "reports" // only reportCommands
)

var reaches = []Reach{Files, Node, Guests}

var filePrograms = argv{
	"/usr/bin/tail", "/bin/grep", "/usr/bin/stat", "/bin/df", "/bin/ip", "/sbin/bridge",
	"/bin/date", "/bin/lsblk", "/usr/bin/dpkg-query", "/usr/bin/find", "/usr/bin/head",
	"/bin/echo", "/bin/true", GatePath, // these reveal nothing about the node
}

const (
	kib = 1 << 10
	mib = 1 << 20
)

// Successful exit statuses. grep exits 1 if nothing matches and 2 if a file is missing.
// With partial, 1 is accepted only if stderr reports nothing but missing files or
// packages. smartctl's status is a bit mask.
var (
	zero          = exits{codes: []int{0}}
	search        = exits{codes: []int{0, 1}}
	files         = exits{codes: []int{0, 1, 2}}
	missing       = exits{codes: []int{0, 1}, partial: true}
	quorate       = exits{codes: []int{0, 2}}
	mask          = exits{codes: []int{0}, mask: true}
	podmanInspect = exits{codes: []int{0, 125}}
)

// Preconditions. A command that could start, mount or wake something runs only after a
// passive command (one of ids) has shown that this is safe for the same host, guest or
// storage. The gate repeats the check itself, except through a guest agent.
var (
	vmProcesses = argv{
		"qemu-services", "qemu-overview", "qemu-processes", "qemu-survey", "qemu-busybox-survey",
	}
	vmSearches = argv{
		"qemu-services", "qemu-sockets", "qemu-overview", "qemu-processes", "qemu-survey",
		"qemu-busybox-survey",
	}

	// The runtime is already running.
	dockerInContainer = look{ids: argv{"lxc-services"}, shows: "docker"}
	podmanInContainer = look{ids: argv{"lxc-services"}, shows: "podman"}
	dockerInVM        = look{ids: vmSearches, shows: "docker"}
	podmanInVM        = look{ids: vmProcesses, shows: "podman"}
	dockerOnHost      = look{ids: argv{"host-services", "host-sockets"}, shows: "docker"}
	podmanOnHost      = look{ids: argv{"host-services"}, shows: "podman"}

	// No path of the command is on an automount (autofs).
	noNodeAutomount      = look{ids: argv{"mounts"}, shows: "files"}
	noContainerAutomount = look{ids: argv{"lxc-mount-tables"}, shows: "files"}
	noVMAutomount        = look{ids: vmSearches, shows: "files"}
	noHostAutomount      = look{ids: argv{"host-services", "host-sockets", "mounts"}, shows: "files"}

	// pvestatd keeps the storage active, and already scans the LVM labels.
	storageActive = look{ids: argv{"state"}, shows: "storage"}
	lvmActive     = look{ids: argv{"state"}, shows: "lvm"}

	// The pool is imported and not suspended; ZFS commands hang on a suspended pool.
	poolImported = look{ids: argv{"zpool-state"}, shows: "zfs"}
)

// readMountedFiles may open a regular file that is mounted over another, since that is how Docker
// gives a container its configuration. No other command opens a mounted file; see mountedfiles.go.
var readMountedFiles = argv{
	"lxc-nginx-routes", "lxc-nginx-sites", "lxc-caddy-routes", "lxc-traefik-config",
	"lxc-dhcp-records", "lxc-dhcp-kea", "lxc-dhcp-adguard",
}

// kernelFilesystems may have files whose reading has an effect, such as /proc/kmsg.
var kernelFilesystems = argv{
	"proc", "sysfs", "devtmpfs", "devpts", "debugfs", "tracefs", "securityfs", "selinuxfs",
	"configfs", "cgroup", "cgroup2", "bpf", "pstore", "efivarfs", "mqueue", "fusectl",
	"binfmt_misc", "nsfs", "nfsd", "rpc_pipefs",
}
