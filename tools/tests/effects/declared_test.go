package effects

// leastObserved is how many commands must do real work. The exact number depends on the hardware.
const leastObserved = 300

// declarations are all the effects that the trace accepts. allowlist/traced-effects.md prints them.
var declarations = []declaration{
	{
		name:    "User look-up",
		does:    "Asks the system's name services for the name of a user or group.",
		permits: map[action][]string{connects: {"/var/run/nscd/socket"}},
	},
	{
		name:    "Ping",
		of:      []string{"/bin/ping"},
		does:    "Sends one packet to the requested address.",
		permits: map[action][]string{connects: {"10.0.0.9:*"}},
	},
	{
		name:    "Query of chronyd",
		of:      []string{"/usr/bin/chronyc"},
		does:    "Asks the daemon over loopback.",
		permits: map[action][]string{connects: {"127.0.0.1:*"}},
	},
	{
		name:    "APT's temporary files",
		of:      []string{"/usr/bin/apt list"},
		does:    "Writes nameless files in `/dev/shm`.",
		permits: map[action][]string{writes: {"/dev/shm/#*"}},
	},
	{
		name:    "Lock of iptables",
		of:      []string{"/usr/sbin/iptables"},
		does:    "The legacy variant opens or creates `/run/xtables.lock`.",
		permits: map[action][]string{opens: {"/run/xtables.lock"}},
	},
	{
		name: "Query of dockerd",
		of:   []string{"docker"},
		does: "Connects to the daemon, which may log a warning, and may open its database of networks without changing it.",
		permits: map[action][]string{
			connects: {"/var/run/docker.sock", "/run/user/*/docker.sock"},
			opens:    {"/var/lib/docker/network/files/local-kv.db"},
			writes:   {"/var/log/daemons"},
		},
	},
	{
		name:    "Opening a container's log",
		of:      []string{"container logs"},
		does:    "dockerd opens the log of a stopped container for appending, and appends nothing.",
		permits: map[action][]string{opens: {"/var/lib/docker/containers/*/*-json.log"}},
	},
	{
		name: "Mounting containers",
		of:   []string{"system df"},
		does: "**dockerd can mount the filesystem of each container, even a stopped one, writable**, as it does in an " +
			"unprivileged LXC guest. It measures and unmounts them, and creates and removes directories for that.",
		permits: map[action][]string{
			mounts: {"/var/lib/docker/overlay2/*/merged"},
			writes: {"/var/lib/docker/overlay2/*/{merged,work/work}"},
		},
	},
	{
		name: "Podman's locks and storage",
		of:   []string{"podman"},
		does: "Opens or creates its database, event log and locks, in its storage, `/run`, `/dev/shm`, `/etc` and " +
			"`/var/cache`. It mounts its storage directory, but no container.",
		permits: map[action][]string{
			opens: {
				"/var/lib/containers/storage/{libpod/bolt_state.db,db.sql}", "/dev/shm/libpod_lock", "/run/lock/netavark.lock",
				"/{var/lib,var/cache,run,etc}/{containers,cni}/**.lock", "/run/libpod/{alive.lck,events/events.log}",
			},
			mounts: {"/var/lib/containers/storage/overlay"},
		},
	},
	{
		name:    "Podman's temporary files",
		of:      []string{"podman image inspect"},
		does:    "Copies the image's configuration briefly to `/var/tmp`.",
		permits: map[action][]string{writes: {"/var/tmp/*"}},
	},

	// TestRealNode observes the following.
	{
		name:    "Query of systemd",
		of:      []string{"/bin/systemctl show"},
		does:    "Connects to systemd.",
		permits: map[action][]string{connects: {"/run/systemd/private", "@*/bus/systemctl/"}},
	},
	{
		name: "Start of Proxmox's tools",
		of:   []string{"/usr/sbin/pct", "/usr/sbin/qm", "/usr/bin/pvesh"},
		does: "Tries to create ten directories that a working node already has, four of them in `/etc/pve`. " +
			"Its connection to pmxcfs briefly takes 3 MB in `/dev/shm`.",
		permits: map[action][]string{
			makesDir: {
				"/etc/pve/nodes/*{,/lxc,/qemu-server}", "/etc/pve/virtual-guest", "/run/lock/lxc",
				"/var/{lock,run}/qemu-server", "/var/lib/pve-firewall", "/var/log/pve{,/tasks}",
			},
			connects: {"@pve2"},
			writes:   {"/dev/shm/qb-**"},
		},
	},
	{
		name: "Query of LXC",
		of:   []string{"/usr/bin/lxc-attach", "/usr/sbin/pct", "/usr/bin/pvesh"},
		does: "Connects to a container's monitor, and opens or creates a lock file in `/run/lxc`. " +
			"It may enter the container's namespaces.",
		permits: map[action][]string{
			connects: {"@/var/lib/lxc/*/command"},
			opens:    {"/run/lxc/lock/var/lib/lxc/.*", "/var/lib/lxc/*/partial"}, // the latter only if it exists
			calls:    {"setns"},
		},
	},
	{
		name: "Joining a container",
		of:   []string{"/usr/bin/lxc-attach"},
		does: "Joins the container's control group `.lxc`, and creates that if it is missing. For an unprivileged " +
			"container, a helper does so from a new user namespace with the container's IDs.",
		permits: map[action][]string{
			writes: {"/sys/fs/cgroup/lxc/*/ns/.lxc{,/cgroup.procs}", "/proc/*/{uid_map,gid_map}"},
			opens:  {"/sys/fs/cgroup/lxc/*/ns/cgroup.procs"},
			calls:  {"unshare"},
		},
	},
	{
		name:    "Reading disk images",
		of:      []string{"/usr/bin/pvesh"},
		does:    "To list a directory storage, `qemu-img` opens its images for reading. It sets up an io_uring, which the trace cannot see into.",
		permits: map[action][]string{calls: {"io_uring_setup"}},
	},
	{
		name: "Query of QEMU",
		of:   []string{"/usr/sbin/qm guest exec", "/usr/bin/pvesh"},
		does: "Connects to a VM's monitor or guest agent. If the agent is silent, Proxmox logs the error " +
			"`'guest-ping' failed` on the node.",
		permits: map[action][]string{connects: {"/var/run/qemu-server/*.{qmp,qga}", "/dev/log"}},
	},
	{
		name: "Flushing metrics",
		of:   []string{"--timeframe"},
		does: "For `pvesh`, rrdcached writes the values that it holds to the guest's file of metrics.",
		permits: map[action][]string{
			connects: {"/var/run/rrdcached.sock"},
			writes:   {"/var/lib/rrdcached/{db/*,journal}/*"},
		},
	},
}
