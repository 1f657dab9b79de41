package judge

func init() { registerRules(guestRules...) }

var guestRules = []Rule{
	{
		Code:     "CT_APPARMOR_OFF",
		Severity: Warning,
		Why:      "Without AppArmor, it is easier for a compromised process to escape from the container.",
		Detection: "The configuration sets lxc.apparmor.profile to unconfined. This is a warning for a privileged container " +
			"and information for an unprivileged one.",
		Remedy: &Remedy{
			Advice: "Enable the features the container needs under {vmid} → Options → Features, remove the " +
				"lxc.apparmor.profile line from /etc/pve/lxc/{vmid}.conf on {node}, and restart the container.",
		},
	},
	{
		Code:      "CT_PRIVILEGED",
		Severity:  Info,
		Why:       "Root in a privileged container has the same user ID as root on the node.",
		Detection: "The configuration does not set unprivileged: 1.",
		Remedy: &Remedy{
			Advice: "To make it unprivileged, restore its backup under a new VMID with Privilege Level set to Unprivileged " +
				"(Storage → Backups → Restore). Bind mounts and devices then need new permissions.",
		},
	},
	{
		Code:     "CT_PRIVILEGED_NESTING",
		Severity: Info,
		Why:      "Nesting exposes the node's /proc and /sys, so root in a privileged container can take over the node.",
		Detection: "A privileged container has the nesting feature. Only root@pam can choose this, so it is reported as " +
			"information.",
		Remedy: &Remedy{
			Advice: "To make it unprivileged, restore its backup under a new VMID with Privilege Level set to Unprivileged " +
				"(Storage → Backups → Restore). Bind mounts and devices then need new permissions.",
		},
	},
	{
		Code:     "GUEST_AGENT_OFF",
		Severity: Info,
		Priority: priorityGuest,
		Why: "Without the guest agent, backups cannot freeze the VM's filesystems, and its addresses and disk usage are " +
			"unknown.",
		Detection: "The VM's agent option is not enabled.",
		Remedy: &Remedy{
			Advice: "Install the QEMU guest agent in the VM and enable it under {vmid} → Options. The change takes effect at " +
				"the next start.",
		},
	},
	{
		Code:      "GUEST_AGENT_SILENT",
		Severity:  Info,
		Priority:  priorityGuest,
		Transient: true,
		Why: "While the guest agent is not responding, backups cannot freeze the VM's filesystems and pvelens cannot " +
			"inspect it.",
		Detection: "The agent option is enabled, but a request fails. This is a warning if the agent is known to have worked " +
			"before, and information if it may never have been installed.",
		Remedy: &Remedy{
			Advice: "Open {vmid} → Console and install or restart the QEMU guest agent. If the VM is not meant to have one, " +
				"disable it under {vmid} → Options.",
		},
	},
	{
		Code:      "GUEST_BALLOON_PRESSURE",
		Severity:  Warning,
		Priority:  priorityGuest,
		Group:     groupGuestMemory,
		Transient: true,
		Why:       "The node is reclaiming memory from a VM that has little to spare, which can cause swapping or OOM kills.",
		Detection: "The balloon leaves the VM at most 95% of its memory, and the VM uses at least 90% of that. " +
			"Information only if it has hardly swapped or had major page faults since it booted.",
		Remedy: &Remedy{
			Advice: "Free up memory on the node, or raise Minimum memory under {vmid} → Hardware → Memory.",
		},
	},
	{
		Code:      "GUEST_CPU_HIGH",
		Severity:  Warning,
		Compare:   ">",
		Warning:   90,
		Unit:      "percent",
		Priority:  priorityGuest,
		Transient: true,
		Why:       "A guest that keeps all of its cores busy responds slowly, and may have a runaway process.",
		Detection: "CPU usage is averaged over the last hour. High usage without CPU pressure is only information.",
		Remedy: &Remedy{
			Advice: "Find the busy process in the guest, or add cores under {vmid} → {disks-tab}.",
		},
	},
	{
		Code:      "GUEST_CPU_THROTTLED",
		Severity:  Info,
		Compare:   ">",
		Info:      25,
		Unit:      "percent",
		Priority:  priorityGuest,
		Transient: true,
		Why:       "The guest would use more CPU time than its limit allows.",
		Detection: "The guest's cgroup counts the scheduler periods in which it was throttled since it started.",
		Remedy: &Remedy{
			Advice: "If the guest is too slow, raise its CPU limit (cpulimit) under {vmid} → {disks-tab}.",
		},
	},
	{
		Code:      "GUEST_CPU_TYPE_KVM64",
		Severity:  Info,
		Priority:  priorityGuest,
		Why:       "The kvm64 CPU type lacks instructions that many current distributions and applications require.",
		Detection: "An x86 VM sets its CPU type to kvm64, or sets none.",
		Remedy: &Remedy{
			Advice: "Choose x86-64-v2-AES under {vmid} → Hardware → Processors, or host if all nodes have the same CPU.",
		},
	},
	{
		Code:      "GUEST_DISK_IDE",
		Severity:  Info,
		Priority:  priorityGuest,
		Keyed:     true,
		Why:       "Emulated IDE is much slower than VirtIO SCSI.",
		Detection: "A disk other than a CD drive is attached as ideN.",
		Remedy: &Remedy{
			Advice: "Make sure the VM has VirtIO drivers. Then shut it down, reattach the disk as SCSI under {vmid} → " +
				"Hardware, and update the boot order.",
		},
	},
	{
		Code:     "GUEST_FS_FULL",
		Severity: Warning,
		Compare:  ">=",
		Warning:  85,
		Critical: 95,
		Unit:     "percent",
		Priority: priorityGuest,
		Keyed:    true,
		Why:      "When a filesystem fills up, applications fail to write and databases can stop.",
		Detection: "Usage is used / (used + available), from df in a container or from a VM's guest agent. Network shares, " +
			"read-only images and Windows partitions without a drive letter are ignored. With the default thresholds, " +
			"the severity is one level lower while 256 GiB or more is available.",
		Remedy: &Remedy{
			Advice:   "Find out what is using the space, or enlarge the disk under {vmid} → {disks-tab}.",
			Commands: []Command{inGuest("du", "-xhd2", "{key}")},
		},
	},
	{
		Code:      "GUEST_IO_ERROR",
		vmOnly:    true,
		Severity:  Critical,
		Priority:  priorityGuestDisk,
		Why:       "QEMU pauses a VM when a write fails, usually because its storage is full or unreachable.",
		Detection: "QEMU reports the run state io-error.",
		Remedy: &Remedy{
			Advice:       "Fix the VM's storage, then resume the VM.",
			Precondition: "Make sure the storage is online and has free space.",
			Commands:     []Command{guestTool("resume")},
		},
	},
	{
		Code:     "GUEST_LOCKED",
		Severity: Info,
		Priority: priorityGuest,
		Why:      "A lock blocks backups, snapshots, migration and configuration changes.",
		Detection: "The configuration has a lock. This is a warning if no running task holds it, and information during a " +
			"task or hibernation.",
		Remedy: &Remedy{
			Advice:   "If a task holds the lock, wait for it. Only if none does, release the lock with qm unlock or pct unlock.",
			Commands: []Command{pvelens("recent-tasks", "--node", "{node}")},
		},
	},
	{
		Code:      "GUEST_MEM_HIGH",
		Severity:  Warning,
		Compare:   ">=",
		Warning:   90,
		Critical:  95,
		Unit:      "percent",
		Priority:  priorityGuest,
		Group:     groupGuestMemory,
		Transient: true,
		Why:       "When a guest runs out of memory, the kernel OOM-kills its processes.",
		Detection: "A container's usage excludes the page cache. A VM's figure includes its cache, so it is only information.",
		Remedy: &Remedy{
			Advice: "Find the process that uses the memory, or add memory under {vmid} → {disks-tab}.",
		},
	},
	{
		Code:      "GUEST_NO_ONBOOT",
		Severity:  Info,
		Priority:  priorityGuest,
		Why:       "The guest will stay stopped after its node reboots.",
		Detection: "A running guest has no onboot setting and is not managed by HA.",
		Remedy: &Remedy{
			Advice:   "Enable Start at boot if the guest should always run.",
			Commands: []Command{guestTool("set", "--onboot", "1")},
		},
	},
	{
		Code:      "GUEST_OOM",
		Severity:  Warning,
		Priority:  priorityGuest,
		Group:     groupGuestMemory,
		Why:       "The kernel killed processes in the guest because they ran out of memory.",
		Detection: "The oom_kill counter of the guest's cgroup is above zero. It resets when the guest restarts.",
		Remedy: &Remedy{
			Advice: "Add memory under {vmid} → {disks-tab}, or limit the workload. Then restart the guest to bring back the " +
				"killed services and reset the counter.",
		},
	},
	{
		Code:     "GUEST_PAUSED",
		vmOnly:   true,
		Severity: Warning,
		Priority: priorityGuest,
		Why:      "The VM holds its memory but is not executing.",
		Detection: "QEMU reports a paused or crashed state, or a transitional state with no task running. A VM that its own " +
			"OS put to sleep is information, unless it is set to start at boot or managed by HA.",
		Remedy: &Remedy{
			Advice:       "Resume the VM.",
			Precondition: "Make sure it was not paused on purpose.",
			Commands:     []Command{guestTool("resume")},
		},
	},
	{
		Code:     "GUEST_RESTART_PENDING",
		Severity: Info,
		Priority: priorityGuest,
		Why: "Pending changes take effect only when Proxmox restarts the guest. Rebooting a VM from inside is not " +
			"enough.",
		Detection: "A running guest's configuration has a pending section.",
		Remedy: &Remedy{
			Advice:       "Restart the guest to apply its pending changes.",
			Precondition: "Choose a time when a short outage is acceptable.",
			Commands:     []Command{guestTool("reboot")},
		},
	},
	{
		Code:     "GUEST_STOPPED_ONBOOT",
		Severity: Warning,
		Priority: priorityGuest,
		Down:     true,
		Why:      "A guest that is configured to run is stopped.",
		Detection: "The guest is stopped although onboot is set or its requested HA state is started. This is information " +
			"while a task holds its lock or the node is still starting its guests.",
		Remedy: &Remedy{
			Advice:   "Start the guest, or disable Start at boot if it should stay off.",
			Commands: []Command{guestTool("start")},
		},
	},
	{
		Code:      "ISO_LEFT_MOUNTED",
		Severity:  Info,
		Keyed:     true,
		Why:       "The VM cannot start or migrate where the ISO image is unavailable.",
		Detection: "A CD drive refers to a storage volume.",
		Remedy: &Remedy{
			Advice: "When the installation is finished, eject the image under {vmid} → Hardware → CD/DVD Drive.",
		},
	},
	{
		Code:     "NET_BRIDGE_MISSING",
		Severity: Critical,
		Keyed:    true,
		Why:      "A guest cannot start while its bridge is missing.",
		Detection: "A network device names a bridge that is not among the node's interfaces. This is only a warning for a " +
			"stopped guest that does not start at boot.",
		Remedy: &Remedy{
			Advice: "Create the bridge under {node} → System → Network, or choose another one under {vmid} → {network-tab}.",
		},
	},
	{
		Code:      "NET_LINK_DOWN",
		Severity:  Info,
		Keyed:     true,
		Why:       "A disconnected network device carries no traffic.",
		Detection: "The device has link_down=1.",
		Remedy: &Remedy{
			Advice: "To reconnect it, clear Disconnect under {vmid} → {network-tab} → Edit.",
		},
	},
	{
		Code:      "NET_NO_BRIDGE",
		Severity:  Warning,
		Keyed:     true,
		Why:       "Without a bridge, the VM uses QEMU's user-mode NAT and cannot be reached from the network.",
		Detection: "A VM's network device has no bridge option.",
		Remedy: &Remedy{
			Advice: "Choose a bridge under {vmid} → Hardware → Network Device.",
		},
	},
	{
		Code:      "PRESSURE_CPU",
		Severity:  Warning,
		Compare:   ">",
		Warning:   10,
		Critical:  40,
		Unit:      "percent",
		Transient: true,
		Why:       "Processes are slowed down by waiting for CPU time.",
		Detection: "The share of the last five minutes in which tasks waited for the CPU. Up to 40%, which a scan or another " +
			"passing spike can cause, is reported only for a node whose load stays high. It is only information unless a " +
			"second measurement confirms it, such as high CPU usage.",
		Remedy: &Remedy{
			Advice:   "Find the busiest guests, then add cores or migrate some of them.",
			Commands: []Command{pvelens("top")},
		},
	},
	{
		Code:      "PRESSURE_IO",
		Severity:  Warning,
		Compare:   ">",
		Warning:   10,
		Critical:  40,
		Unit:      "percent",
		Transient: true,
		Why:       "Processes are slowed down by waiting for disk I/O.",
		Detection: "The share of the last five minutes in which tasks waited for I/O. Up to 40%, which a passing spike can " +
			"cause, is reported only for a node whose load stays high. It is only information unless a second measurement " +
			"confirms it, such as I/O wait on the node together with disk traffic.",
		Remedy: &Remedy{
			Advice:   "Find the guests that wait longest, and check the disks they use.",
			Commands: []Command{pvelens("top", "--by", "wait")},
		},
	},
	{
		Code:      "PRESSURE_MEM",
		Severity:  Warning,
		Compare:   ">",
		Warning:   10,
		Critical:  40,
		Unit:      "percent",
		Transient: true,
		Why:       "Processes are slowed down by memory reclaim or swapping.",
		Detection: "The share of the last five minutes in which tasks waited for memory. Up to 40%, which a passing spike " +
			"can cause, is reported only while memory is nearly full. It is only information unless a second measurement " +
			"confirms it, such as high memory usage.",
		Remedy: &Remedy{
			Advice:   "Find the guests that use the most memory, then add memory or migrate some of them.",
			Commands: []Command{pvelens("top", "--by", "memory")},
		},
	},
	{
		Code:      "UNUSED_DISK",
		Severity:  Info,
		Keyed:     true,
		Why:       "A detached disk still uses storage space and is not backed up.",
		Detection: "The configuration has an unusedN entry.",
		Remedy: &Remedy{
			Advice: "Check what the disk contains, because it may hold the only copy. You can reattach it under {vmid} → " +
				"{disks-tab}.",
		},
	},
	{
		Code:     "GUEST_CACHE_UNSAFE",
		Severity: Warning,
		Why:      "With cache=unsafe, QEMU ignores flushes, so a node crash or power loss can corrupt the disk.",
		Detection: "A writable VM disk has cache=unsafe. A disk with backup=0 is taken to be scratch space and is only " +
			"information.",
		Remedy: &Remedy{
			Advice: "Set Cache to Default or Write back under {vmid} → Hardware → {key}. The change takes effect at the next " +
				"start.",
		},
		Priority: priorityGuest,
		Keyed:    true,
	},
	{
		Code:     "GUEST_EMULATED",
		Severity: Info,
		Why:      "Emulated network cards and SCSI controllers are slower than VirtIO and can hang under load.",
		Detection: "A Linux VM uses an e1000 or rtl8139 card, or has a disk on an LSI controller. Other systems are skipped " +
			"because they may lack VirtIO drivers.",
		Remedy: &Remedy{
			Advice: "Switch the device to VirtIO under {vmid} → Hardware. A network interface may get a new name inside the " +
				"VM.",
		},
		Priority: priorityGuest,
		Keyed:    true,
	},
	{
		Code:     "GUEST_MACHINE_OLD",
		Severity: Warning,
		Why: "QEMU drops machine versions older than 6.0 during the lifetime of Proxmox VE 9. A VM pinned to one will " +
			"then fail to start.",
		Detection: "The VM's machine option names a version below 6.0. It is informational if only snapshots do.",
		Remedy: &Remedy{
			Advice: "Back up the VM, then choose a newer version under {vmid} → Hardware → Machine. Windows may detect its " +
				"network card as new and lose a static address.",
		},
		Priority: priorityGuest,
	},
}
