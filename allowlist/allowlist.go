// Package allowlist is the complete list of commands that pvelens can run.
//
// Package transport accepts only a [Command], and only [Check] creates one, from an
// argv that matches an entry of a commands_*.go file. Arguments are literals or typed
// parameters ("slots"). There are no deny rules and no wildcards, and no setting
// adds a command. When reviewing, check that no entry modifies anything and that no
// parameter accepts a path, a space, a quote or an option.
//
// This file, evidence.go, the command and the pattern files contain only data; a
// test enforces that.
package allowlist

// Roles: the kind of host a command is sent to.
const (
	PVE    Role = "pve"    // a Proxmox VE node
	Docker Role = "docker" // a Docker or Podman host, reached directly
	PBS    Role = "pbs"    // a Proxmox Backup Server
	Both   Role = "both"   // any host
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

	EntersPodman = Enters + ", " + Podman
	AgentPodman  = Agent + ", " + Podman
)

var effects = [][2]string{
	{"none", "No known side effect"},
	{"cache", "Makes rrdcached flush the values it holds"},
	{"probe", "Sends one ping to the requested address"},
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
		"log"},
	{"podman", "Opens Podman's database for writing; the first call creates its directories"},
	{"netfilter", "Can load the kernel's iptables modules and create a lock file in /run. The " +
		"client sends it only where Docker has done both; the gate cannot check that"},
}

// Access levels. A profile or a gate can be limited to one; each includes those above it.
const (
	Files  Reach = "files"  // only filePrograms, and not as root
	Node   Reach = "node"   // everything that runs on the host itself
	Guests Reach = "guests" // also commands with the effect enters or agent
)

var reaches = []Reach{Files, Node, Guests}

var filePrograms = argv{
	"/usr/bin/tail", "/bin/grep", "/usr/bin/stat", "/bin/df", "/bin/ip", "/sbin/bridge",
	"/bin/date", "/bin/lsblk", "/usr/bin/dpkg-query", "/usr/bin/find", "/usr/bin/head",
	"/bin/echo", "/bin/true", GatePath, // these reveal nothing about the node
}

// Parameters are the only arguments, or path segments, that vary. shape must match the
// whole value; most is how often its argument may repeat. All four fields are part of
// the hash of every command that uses the parameter.
var slots = []slot{
	{
		name: "{vmid}", shape: `[1-9][0-9]{2,8}`, most: 1,
		rule: "100..999999999, digits only, no sign, no leading zero",
	},
	{
		name: "{pid}", shape: `[1-9][0-9]{0,6}`, most: 1,
		rule: "1..9999999, digits only, no sign, no leading zero",
	},
	{
		name: "{init}", shape: `[1-9][0-9]{0,6}`, most: 100,
		rule: "a PID, as for {pid}; its argument may repeat with 1 to 100 values",
	},
	{
		name: "{node}", shape: `[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?`, most: 1,
		rule: "a DNS label: letters, digits and inner hyphens, at most 63",
	},
	{
		name: "{storage}", shape: `[A-Za-z][A-Za-z0-9._-]{0,99}`, most: 1,
		rule: "a letter, then letters, digits, dot, underscore or hyphen, at most 100",
	},
	{
		name: "{container}", shape: `[0-9a-f]{64}`, most: 100,
		rule: "64 lower-case hex digits, 1 to 100 of them as the last words",
	},
	{
		name: "{ip}", shape: `[0-9a-f:][0-9a-f:.]{1,44}`, most: 1,
		rule: "one unicast address in its shortest form: no zone, not IPv4-mapped, loopback " +
			"or unspecified",
	},
	{
		name: "{disk}", shape: `sd[a-z]{1,3}|nvme[0-9]{1,3}n[0-9]{1,3}`, most: 1,
		rule: "sd and 1 to 3 letters, or nvme0n1 and the like",
	},
	{
		name: "{pool}", shape: `[A-Za-z][A-Za-z0-9._:-]{0,99}`, most: 100,
		rule: "a letter, then letters, digits, dot, underscore, colon or hyphen, at most " +
			"100; 1 to 100 of them as the last words",
	},
	{
		name: "{since}", shape: `@[1-9][0-9]{9}`, most: 1,
		rule: "@ and a Unix time of 10 digits",
	},
	{
		name: "{until}", shape: `@[1-9][0-9]{9}`, most: 1,
		rule: "@ and a Unix time of 10 digits",
	},
}

// GuestPath is the entire environment of a command that enters a guest, so that
// variables of the node's login shell, such as a PBS password, do not reach it.
const GuestPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// Prefixes of the command line. Closing an SSH session does not end a root process on
// the node; timeout does. Docker hosts keep their environment, which rootless Podman
// needs, except for variables that select another daemon.
var (
	guestWords   = argv{"/usr/bin/env", "-i", GuestPath}
	runtimeWords = argv{
		"/usr/bin/env", "-u", "DOCKER_HOST", "-u", "DOCKER_CONTEXT", "-u", "DOCKER_TLS",
		"-u", "DOCKER_TLS_VERIFY", "-u", "CONTAINER_HOST", "-u", "CONTAINER_CONNECTION",
	}
	timeoutWords = argv{"/usr/bin/timeout", "-k", "2"} // followed by the command's Limit
	sudoWords    = argv{"/usr/bin/sudo", "-n", "--"}
)

// GatePath is where the optional node-side gate is installed.
const GatePath = "/usr/local/libexec/pvelens-gate"

// ClientOnly is the one command that a gate always refuses. If it succeeds, the host
// has no gate.
const ClientOnly = "lock-probe"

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
// storage. The gate repeats the check itself, except inside VMs.
var (
	vmSearches = argv{"qemu-services", "qemu-sockets", "qemu-overview"}

	// The runtime is already running.
	dockerInContainer = look{ids: argv{"lxc-services"}, shows: "docker"}
	podmanInContainer = look{ids: argv{"lxc-services"}, shows: "podman"}
	dockerInVM        = look{ids: vmSearches, shows: "docker"}
	podmanInVM        = look{ids: argv{"qemu-services", "qemu-overview"}, shows: "podman"}
	dockerOnHost      = look{ids: argv{"host-services", "host-sockets"}, shows: "docker"}
	podmanOnHost      = look{ids: argv{"host-services"}, shows: "podman"}

	// No path of the command is on an automount (autofs).
	noNodeAutomount      = look{ids: argv{"mounts"}, shows: "files"}
	noContainerAutomount = look{ids: argv{"lxc-automounts"}, shows: "files"}
	noVMAutomount        = look{ids: vmSearches, shows: "files"}
	noHostAutomount      = look{ids: argv{"host-services", "host-sockets", "mounts"}, shows: "files"}

	// pvestatd keeps the storage active, and already scans the LVM labels.
	storageActive = look{ids: argv{"state"}, shows: "storage"}
	lvmActive     = look{ids: argv{"state"}, shows: "lvm"}

	// The pool is imported and not suspended; ZFS commands hang on a suspended pool.
	poolImported = look{ids: argv{"zpool-state"}, shows: "zfs"}
)

// The commands, in one commands_*.go file per topic.
//
// Limit is the timeout in seconds and Cap the maximum output in bytes.
// Installed gates depend on released entries: edit one only to close a security hole.
// Otherwise, add another with Since set.
//
// pct, qm and pvesh start Perl, which costs the node 0.5 to 2 s. pvesh is only used with
// get, and with --noproxy, without which it would connect to other nodes as root.
var topics = []topic{
	{"Cluster", clusterCommands},
	{"Node", nodeCommands},
	{"Journal", journalCommands},
	{"Network", networkCommands},
	{"Storage", storageCommands},
	{"Backups", backupCommands},
	{"Usage history", historyCommands},
	{"Guests, from the node", guestCommands},
	{"Inside guests", insideGuestCommands},
	{"Logs inside guests", guestLogCommands},
	{"Docker hosts", dockerHostCommands},
	{"Backup server", backupServerCommands},
	{"Any host", anyHostCommands},
}
