package judge

func init() { registerRules(nodeRules...) }

var nodeRules = []Rule{
	{
		Code:      "NODE_ARC_LARGE",
		Severity:  Info,
		Compare:   ">=",
		Info:      50,
		Unit:      "percent",
		Priority:  priorityNode,
		Why:       "The ZFS ARC may use a large share of memory. It shrinks slowly, so starting a large VM can fail.",
		Detection: "Compares c_max in arcstats with total memory.",
		Remedy: &Remedy{
			Advice: "Set zfs_arc_max in /etc/modprobe.d/zfs.conf, update the initramfs and reboot. The installer uses " +
				"10% of memory, up to 16 GiB.",
			Precondition: "Edit the file first.",
			Commands:     []Command{onNode("update-initramfs", "-u", "-k", "all")},
		},
	},
	{
		Code:      "NODE_CPU_HIGH",
		Severity:  Warning,
		Compare:   ">=",
		Warning:   90,
		Unit:      "percent",
		Priority:  priorityNode,
		Transient: true,
		Why:       "The CPUs have been saturated for some time, which slows down every guest.",
		Detection: "CPU usage is high and the 15-minute load exceeds the number of CPUs. Information only, unless " +
			"the 5-minute CPU pressure is above 10% or the load is four times the number of CPUs.",
		Remedy: &Remedy{
			Advice:   "Find the guest that uses the CPU.",
			Commands: []Command{pvelens("top", "--node", "{node}")},
		},
	},
	{
		Code:      "NODE_CPU_OVERCOMMIT",
		Severity:  Warning,
		Compare:   ">",
		Warning:   4,
		Unit:      "ratio",
		Priority:  priorityNode,
		Transient: true,
		Why: "Running guests have many more cores than the node, which slows them down when they are busy at " +
			"the same time.",
		Detection: "Divides the cores of running guests by the CPUs of the node. Information only, unless the CPUs " +
			"have been saturated for 15 minutes.",
		Remedy: &Remedy{
			Advice:   "Reduce the cores of the busiest guests, or migrate them.",
			Commands: []Command{pvelens("top", "--node", "{node}")},
		},
	},
	{
		Code:      "NODE_IO_WAIT",
		Severity:  Warning,
		Compare:   ">",
		Warning:   20,
		Unit:      "percent",
		Priority:  priorityNode,
		Transient: true,
		Why:       "The CPUs spend much of their time waiting for storage.",
		Detection: "Reads the I/O delay from pvestatd, if the 5-minute I/O pressure shows that it lasts. Information only, " +
			"unless the load averages show that processes are queuing.",
		Remedy: &Remedy{
			Advice:   "Find the guest that causes the I/O.",
			Commands: []Command{pvelens("top", "--node", "{node}")},
		},
	},
	{
		Code:      "NODE_MEM_HIGH",
		Severity:  Warning,
		Compare:   ">=",
		Warning:   90,
		Critical:  95,
		Unit:      "percent",
		Priority:  priorityNode,
		Transient: true,
		Why:       "When a node runs out of memory, the OOM killer usually stops its largest VM.",
		Detection: "Reads /proc/meminfo. The reclaimable part of the ZFS ARC does not count as used.",
		Remedy: &Remedy{
			Advice:   "Reduce the memory of the largest guests, or migrate them.",
			Commands: []Command{pvelens("top", "--node", "{node}")},
		},
	},
	{
		Code:      "NODE_MEM_OVERCOMMIT",
		Severity:  Info,
		Compare:   ">",
		Info:      1,
		Warning:   1.5,
		Unit:      "ratio",
		Priority:  priorityNode,
		Transient: true,
		Why:       "Running guests are allowed more memory than the node has.",
		Detection: "Divides the memory of running and paused guests by that of the node. Information only while less " +
			"than 85% is in use and there is no memory pressure.",
		Remedy: &Remedy{
			Advice:   "Reduce the memory of guests that do not need it.",
			Commands: []Command{pvelens("top", "--node", "{node}")},
		},
	},
	{
		Code:      "NODE_SWAP_USED",
		Severity:  Warning,
		Compare:   ">",
		Warning:   20,
		Unit:      "percent",
		Priority:  priorityNode,
		Transient: true,
		Why:       "Swapping slows guests down when the node is short of memory.",
		Detection: "Reads /proc/meminfo. Information only while less than 85% of memory is in use and there is no " +
			"memory pressure.",
		Remedy: &Remedy{
			Advice:   "Find the guests that use the most memory.",
			Commands: []Command{pvelens("top", "--node", "{node}")},
		},
	},
	{
		Code:      "REBOOT_PENDING",
		Severity:  Info,
		Notable:   true,
		Why:       "The node is not running the kernel that it would boot next.",
		Detection: "Compares the running kernel with the pinned or newest installed one.",
		Remedy: &Remedy{
			Advice:   "Reboot when convenient. Check the impact first.",
			Commands: []Command{pvelens("reboot", "{node}")},
		},
	},
	{
		Code:     "REPO_ENTERPRISE_NO_SUB",
		Severity: Info,
		Group:    groupUpdates,
		Why:      "The enterprise repository provides updates only with a subscription.",
		Detection: "The repository is enabled, but APT has never downloaded its index. A warning if no other Proxmox " +
			"VE repository is enabled.",
		Remedy: &Remedy{
			Advice: "Without a subscription, disable it and add the no-subscription repository under {node} → Updates " +
				"→ Repositories.",
		},
	},
	{
		Code:      "REPO_NONE",
		Severity:  Warning,
		Why:       "Without a Proxmox VE repository, the node gets no Proxmox or kernel updates.",
		Detection: "Reads the components of the enabled APT sources. Their URLs stay on the node.",
		Remedy: &Remedy{
			Advice: "Add the enterprise or no-subscription repository under {node} → Updates → Repositories.",
		},
	},
	{
		Code:      "REPO_SEVERAL",
		Severity:  Info,
		Why:       "With several Proxmox VE repositories enabled, packages come from the least tested one.",
		Detection: "Reads the components of the enabled APT sources.",
		Remedy: &Remedy{
			Advice: "Disable all but one under {node} → Updates → Repositories.",
		},
	},
	{
		Code:     "TASK_FAILED",
		Severity: Warning,
		Keyed:    true,
		Event:    true,
		Why:      "A Proxmox task ended with an error.",
		Detection: "Reads the last 48 hours of tasks, and known error phrases from the logs of failed ones. Critical " +
			"after three failures in a row. Information only if a later task settled it, or if it was " +
			"cancelled or left nothing behind.",
		Remedy: &Remedy{
			Advice: "Read the task log under {node} → Task History.",
		},
	},
	{
		Code:     "TASK_LONG",
		Severity: Warning,
		Compare:  ">",
		Warning:  24,
		Unit:     "hours",
		Keyed:    true,
		Event:    true,
		Why: "A task that runs this long may be stuck on a storage or guest. A stuck backup blocks later " +
			"backups on the node and keeps its guest locked.",
		Detection: "Reads the active tasks started since the node booted, except consoles. A backup is reported " +
			"sooner, after at least six hours and four times the duration of its job's recent runs.",
		Remedy: &Remedy{
			Advice: "Check its progress under {node} → Task History. A large disk can take this long.",
		},
	},
	{
		Code:      "TASK_WARNINGS",
		Severity:  Info,
		Keyed:     true,
		Event:     true,
		Why:       "A task succeeded but logged warnings.",
		Detection: "Reads the status of the latest task of each type in the last 48 hours.",
		Remedy: &Remedy{
			Advice: "Read the task log under {node} → Task History.",
		},
	},
	{
		Code:      "UPDATES_PENDING",
		Severity:  Info,
		Group:     groupUpdates,
		Notable:   true,
		Why:       "Package updates are available.",
		Detection: "Reads the update list that Proxmox refreshes daily, without packages installed since.",
		Remedy: &Remedy{
			Advice:   "Install the updates.",
			Commands: []Command{onNode("apt", "dist-upgrade").interactive()},
		},
	},
	{
		Code:      "UPDATES_REFRESH_FAILED",
		Severity:  Warning,
		Group:     groupUpdates,
		Why:       "The package lists could not be refreshed, so new updates are not seen.",
		Detection: "The latest aptupdate task failed. The reason comes from its log.",
		Remedy: &Remedy{
			Advice:   "Refresh the package lists to see which repository fails.",
			Commands: []Command{onNode("pvesh", "create", "/nodes/{node}/apt/update")},
		},
	},
	{
		Code:      "UPDATES_SECURITY",
		Severity:  Warning,
		Group:     groupUpdates,
		Why:       "Security updates are available.",
		Detection: "Looks in the update list for a security origin or a Debian stable update (+debNuM).",
		Remedy: &Remedy{
			Advice:   "Install the updates.",
			Commands: []Command{onNode("apt", "dist-upgrade").interactive()},
		},
	},
	{
		Code:     "UPDATES_STALE",
		Severity: Warning,
		Compare:  ">",
		Warning:  7,
		Unit:     "days",
		Group:    groupUpdates,
		Why:      "An outdated update list can hide available updates.",
		Detection: "Checks the age of the list that Proxmox keeps. Information only if it is recent but packages " +
			"changed after it was written.",
		Remedy: &Remedy{
			Advice:   "Refresh the update list.",
			Commands: []Command{onNode("pvesh", "create", "/nodes/{node}/apt/update")},
		},
	},
}
