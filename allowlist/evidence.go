package allowlist

// Evidence for the side effects of commands that run Perl, lxc-attach or a container runtime.
//
// The verb is no proof: `pvesh get /nodes/{node}/replication` takes the cluster lock and
// writes. A test therefore requires an entry for each such program, and another for what
// it runs inside a guest. Proxmox sources were read as of November and December 2026
// (Proxmox VE 9.2). This file contains only data.
//
// `just trace` observes the effects, and accepts only those that are declared, path by path,
// in tools/tests/effects/declared_test.go. Two kinds are not repeated below:
//   - pct, qm and pvesh try to create ten directories that a working node has, and reach
//     pmxcfs through files in /dev/shm.
//   - Logins are logged. One status of two guests added 2.5 kB to the journal as root,
//     4.5 kB through the gate and 48 kB with sudo.
var evidence = []Proof{
	{
		Words:  argv{"/usr/sbin/pct", "list"},
		Effect: None,
		Source: "pve-container src/PVE/LXC.pm vmstatus",
		Does: "reads configurations, /proc and control groups; asks each running " +
			"container's root for its size; LXC opens a lock file in /run/lxc",
	},
	{
		Words:  argv{"/usr/sbin/qm", "list"},
		Effect: None,
		Source: "qemu-server src/PVE/QemuServer.pm vmstatus",
		Does:   "reads configurations, /proc and control groups; queries no VM",
	},
	{
		Words:  argv{"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--"},
		Effect: Enters,
		Source: "LXC 5.0.2, 6.0 and 7.0: src/lxc/tools/lxc_attach.c, src/lxc/attach.c; " +
			"pct exec ends in the same program (pve-container src/PVE/CLI/pct.pm)",
		Does: "fails unless the container runs on this node; starts the argv unchanged, without a " +
			"shell or terminal, in the container's namespaces and control group, with its " +
			"capabilities, seccomp filter and AppArmor profile; the environment is PATH, " +
			"container=lxc and the container's own variables; opens or creates a lock file in " +
			"/run/lxc and the control group .lxc, which a helper in a new user namespace joins " +
			"for an unprivileged container",
	},
	{
		Words: argv{
			"/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--clear-groups",
			"--inh-caps=+net_raw", "--ambient-caps=+net_raw", "/bin/ping",
		},
		Effect: Probe,
		Source: "setpriv(1) of util-linux; ping(8) of iputils",
		Does:   "sends one echo request as the user nobody, with only the capability CAP_NET_RAW",
	},
	{
		Words: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "-f", "/dev/null",
			"-s", "NETWORK", "--",
		},
		Effect: Enters,
		Source: "LXC 5.0.2, 6.0 and 7.0: src/lxc/tools/lxc_attach.c, src/lxc/attach.c " +
			"lxc_attach_set_environment; Proxmox's patches for 7.0.0-2 do not affect this",
		Does: "fails unless the container runs on this node; starts the node's own program as root, " +
			"in the container's network namespace and no other, and outside its control group and " +
			"restrictions; reads the container's configuration and discards it, so the environment " +
			"is only PATH and container=lxc; takes the container's 32-bit or 64-bit personality; " +
			"opens or creates a lock file in /run/lxc",
	},
	{
		Words:  argv{"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--"},
		Effect: Agent,
		Source: "qemu-server src/PVE/QemuServer/Agent.pm, src/PVE/CLI/qm.pm exec",
		Does: "pings the agent, then lets it start the argv unchanged; no shell; on a " +
			"timeout the program keeps running; logs an error if the agent is silent",
	},
	{
		Words:  argv{"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "30", "--"},
		Effect: Agent,
		Source: "qemu-server src/PVE/QemuServer/Agent.pm, src/PVE/CLI/qm.pm exec",
		Does:   "as with --timeout 10",
	},
	{
		Words:  argv{"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "50", "--"},
		Effect: Agent,
		Source: "qemu-server src/PVE/QemuServer/Agent.pm, src/PVE/CLI/qm.pm exec",
		Does:   "as with --timeout 10",
	},
	{
		Words:  argv{"env", "-i", memoryTempDir, "/usr/bin/apt", "list"},
		Effect: apt,
		Source: "apt 2.6.1: files, sockets and child processes traced",
		Does: "opens only /dev/null and nameless files in TMPDIR for writing; takes no lock, " +
			"opens no socket, and runs only dpkg --print-foreign-architectures",
	},
	{
		Words:  argv{"iptables-save"},
		Effect: Netfilter,
		Source: "iptables 1.8.9, nf_tables and legacy: files and sockets traced",
		Does: "opens no file for writing, takes no lock and creates no table; its netlink " +
			"request makes the kernel load nf_tables if that is missing",
	},

	{
		Words:  argv{"/usr/bin/pvesh", "--noproxy", "get", "/cluster/resources"},
		Effect: None,
		Source: "pve-manager PVE/API2/Cluster.pm resources",
		Does:   "reads what pmxcfs holds: configurations, HA state, pvestatd metrics",
	},
	{
		Words: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/lxc/{vmid}/status/current",
		},
		Effect: None,
		Source: "pve-container src/PVE/API2/LXC/Status.pm vm_status",
		Does:   "as pct list, one container; reads the HA state",
	},
	{
		Words: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/qemu/{vmid}/status/current",
		},
		Effect: None,
		Source: "qemu-server src/PVE/QemuServer.pm vmstatus",
		Does: "sends QEMU's monitor five queries (query-status, -blockstats, -machines, " +
			"-version, -balloon) and query-proxmox-support",
	},
	{
		Words: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/lxc/{vmid}/interfaces",
		},
		Effect: Enters,
		Source: "pve-container src/PVE/LXC.pm get_interfaces",
		Does:   "runs the node's own ip in the container's network namespace",
	},
	{
		Words: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/qemu/{vmid}/agent/network-get-interfaces",
		},
		Effect: Agent,
		Source: "qemu-server src/PVE/API2/Qemu/Agent.pm",
		Does:   "pings the agent, then requests this list; logs an error if the agent is silent",
	},
	{
		Words: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/qemu/{vmid}/agent/get-fsinfo",
		},
		Effect: Agent,
		Source: "qemu-server src/PVE/API2/Qemu/Agent.pm",
		Does:   "pings the agent, then requests this list; logs an error if the agent is silent",
	},
	{
		Words: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/storage/{storage}/content",
		},
		Effect: Activates,
		Source: "pve-storage src/PVE/API2/Storage/Content.pm index, src/PVE/Storage.pm " +
			"activate_storage",
		Does: "may make directories, mount, import a pool, log in to iSCSI or activate " +
			"volumes",
	},
	{
		Words: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/lxc/{vmid}/rrddata",
		},
		Effect: Cache,
		Source: "pve-cluster src/PVE/RRD.pm create_rrd_data",
		Does:   "lets rrdcached write the values that it holds for this file",
	},
	{
		Words: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/qemu/{vmid}/rrddata",
		},
		Effect: Cache,
		Source: "pve-cluster src/PVE/RRD.pm create_rrd_data",
		Does:   "lets rrdcached write the values that it holds for this file",
	},

	{
		Words:  argv{"/usr/bin/ceph"},
		Effect: None,
		Source: "ceph 16.2: files traced, the monitor's log read",
		Does:   "sends the monitors one query, which they log; writes no file",
	},

	{
		Words:  argv{"docker", "ps"},
		Effect: None,
		Source: "docker 28.2: requests recorded, files traced",
		Does: "sends GET containers/json and writes no file; where systemd holds the " +
			"socket, this starts a daemon that does not run",
	},
	{
		Words:  argv{"docker", "container", "inspect"},
		Effect: None,
		Source: "docker 28.2: requests recorded",
		Does:   "sends one GET for each container",
	},
	{
		Words:  argv{"docker", "container", "logs"},
		Effect: None,
		Source: "docker/cli cli/command/container/logs.go; dockerd 20.10 traced",
		Does: "sends one GET for the container and one for its logs; dockerd opens a stopped " +
			"container's log for appending, and appends nothing",
	},
	{
		Words:  argv{"docker", "system", "df"},
		Effect: mountsContainers,
		Source: "dockerd 20.10 and 26.1 traced; moby overlay2 DiffSize",
		Does: "dockerd walks the volumes and containers; where it cannot read a layer directly, " +
			"as in an unprivileged LXC guest, it briefly mounts each container, writable",
	},
	{
		Words:  argv{"docker", "{container,network}", "inspect"},
		Effect: None,
		Source: "docker 28.2: requests recorded",
		Does: "sends one GET for each container or network; dockerd 20.10 opens its database " +
			"of networks for writing, and leaves it unchanged",
	},
	{
		Words:  argv{"docker", "{system,network}", "{info,ls}"},
		Effect: plugins,
		Source: "docker 20.10 and 28.2: requests recorded, programs traced",
		Does: "sends GET info or GET networks; system info also starts each CLI plugin with " +
			"the argument docker-cli-plugin-metadata",
	},
	{
		Words:  argv{"docker", "network", "ls"},
		Effect: None,
		Source: "docker 20.10 and 28.2: requests recorded, programs traced",
		Does:   "sends GET networks",
	},
	{
		Words:  argv{"docker", "system", "info"},
		Effect: plugins,
		Source: "docker 20.10 and 28.2: requests recorded, programs traced",
		Does:   "sends GET info, and starts each CLI plugin with the argument docker-cli-plugin-metadata",
	},
	{
		Words:  argv{"docker", "image", "inspect"},
		Effect: None,
		Source: "docker 28.2: requests recorded",
		Does:   "sends one GET for each image",
	},
	{
		Words:  argv{"docker", "image", "ls"},
		Effect: None,
		Source: "docker 28.2 with dockerd 20.10: requests recorded, files traced",
		Does:   "sends GET images/json",
	},
	{
		Words:  argv{"docker", "volume", "ls"},
		Effect: None,
		Source: "docker 28.2 with dockerd 20.10: requests recorded, files traced",
		Does:   "sends GET volumes",
	},
	{
		Words:  argv{"docker", "version"},
		Effect: None,
		Source: "docker 28.2: requests recorded",
		Does:   "sends GET version",
	},
	{
		Words:  argv{"podman", "ps"},
		Effect: Podman,
		Source: "podman 4.3.1: files traced",
		Does: "opens its database and locks for writing, and mounts its storage directory; " +
			"the first call on a host also makes directories and locks in /etc, /run, " +
			"/dev/shm, /var/cache and /var/lib or the user's home",
	},
	{
		Words:  argv{"podman", "image", "inspect"},
		Effect: Podman,
		Source: "podman 4.3.1: files traced",
		Does:   "as podman ps; it also buffers each image's configuration in /var/tmp",
	},
	{
		Words:  argv{"podman", "container", "logs"},
		Effect: Podman,
		Source: "podman 4.3.1: files traced",
		Does:   "as podman ps, then reads the journal or the container's log file",
	},
	{
		Words:  argv{"podman", "container", "inspect"},
		Effect: Podman,
		Source: "podman 4.3.1: files traced",
		Does:   "as podman ps",
	},
}
