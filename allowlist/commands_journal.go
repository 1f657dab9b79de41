package allowlist

// The journal.
var journalCommands = []Form{
	{
		ID:      "departures",
		Why:     "Whether an offline node shut down or crashed",
		Reveals: "When nodes joined and left the cluster, by node ID",
		Argv: argv{
			"/usr/bin/journalctl", "--unit=corosync.service", "--lines=200",
			"--no-pager", "--quiet", "--output=short-unix", departuresPattern,
		},

		Role: PVE, Rights: Root, Effect: None,
		Limit: 10, Cap: mib, exits: search,
		output: journalMessages,
	},
	{
		ID:  "storage-reasons",
		Why: "Why a storage is inactive",
		Reveals: "pvestatd messages, except those that contain =, @ or a URL; a message can " +
			"quote a malformed line of a guest's configuration",
		Argv: argv{
			"/usr/bin/journalctl", "--unit=pvestatd.service", "--since=-15min",
			"--lines=300", "--no-pager", "--quiet", "--output=short-unix",
			journalPattern,
		},

		Role: PVE, Rights: Root, Effect: None,
		Limit: 10, Cap: mib, exits: search,
		output: journalMessages,
	},
	{
		ID:      "journal-mail",
		Why:     "Undelivered mail",
		Reveals: "When delivery of old mail failed, and the boot ID; no message text",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=json",
			"--output-fields=SYSLOG_IDENTIFIER", "--reverse", "--since=-3h", "--lines=5",
			"--case-sensitive=true", deferredMailPattern,
			"--identifier=postfix/smtp", "--identifier=postfix/local", "--identifier=postfix/error",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 10, Cap: 64 * kib, exits: search,
		output: journalMetadata,
	},
	// journalGrep[ID] is --grep=^(A|B|...) with that command's patterns in signatures.go.
	// journal-events has them all; the others are sent only if it reaches its line limit.
	{
		ID:  "journal-events",
		Why: "Kernel and daemon events",
		Reveals: "Whole messages that begin like those in signatures.go, from any listed program. " +
			"They name devices, processes, cgroups, file servers, UPSs, modules, files in a " +
			"filesystem error, cluster links and the client of a failed root login; no " +
			"command lines",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-events"], "--identifier=QEMU", "--identifier=corosync",
			"--identifier=kernel", "--identifier=pmxcfs", "--identifier=postfix/bounce",
			"--identifier=pveproxy", "--identifier=systemd-journald",
			"--identifier=systemd-logind", "--identifier=systemd-shutdown",
			"--identifier=systemd-modules-load", "--identifier=watchdog-mux",
			"--identifier=pvedaemon", "--identifier=systemd-pstore",
			"--identifier=nut-monitor", "--identifier=upsmon", "--identifier=apcupsd",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages,
	},
	{
		ID:      "journal-boots",
		Why:     "Boots and shutdowns",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-boots"], "--identifier=kernel", "--identifier=pveproxy",
			"--identifier=systemd-journald", "--identifier=systemd-logind",
			"--identifier=systemd-shutdown", "--identifier=watchdog-mux",
			"--identifier=systemd-pstore",
			"--identifier=nut-monitor", "--identifier=upsmon", "--identifier=apcupsd",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-oom",
		Why:     "OOM kills",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-oom"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-nic",
		Why:     "Network errors",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-nic"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-links",
		Why:     "Link changes",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-links"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-packets",
		Why:     "Dropped and looped packets",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-packets"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-pci",
		Why:     "PCI and IOMMU errors",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-pci"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-dma",
		Why:     "DMA faults",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-dma"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-aer",
		Why:     "Corrected PCIe errors",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-aer"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-storage",
		Why:     "ZFS, thin pool and iSCSI errors",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-storage"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-gpu",
		Why:     "GPU hangs",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-gpu"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-usb",
		Why:     "USB disconnects and resets",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-usb"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-disks",
		Why:     "Disk errors",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-disks"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-filesystems",
		Why:     "Filesystem errors",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-filesystems"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-hardware",
		Why:     "Hardware errors",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-hardware"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-stalls",
		Why:     "Kernel stalls",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-stalls"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-faults",
		Why:     "Oopses, segfaults and rejected modules",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-faults"], "--identifier=QEMU", "--identifier=kernel",
			"--identifier=systemd-modules-load",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-shares",
		Why:     "NFS and SMB outages",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-shares"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-corosync",
		Why:     "Corosync link losses",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-corosync"], "--identifier=corosync",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-pmxcfs",
		Why:     "Errors of pmxcfs",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-pmxcfs"], "--identifier=pmxcfs",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-proxy",
		Why:     "Errors of pveproxy",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-proxy"], "--identifier=pveproxy", "--identifier=pvedaemon",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:      "journal-bounces",
		Why:     "Bounced mail",
		Reveals: "A subset of journal-events",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-bounces"], "--identifier=postfix/bounce",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
	{
		ID:  "journal-daemons",
		Why: "Errors that Proxmox daemons keep repeating",
		Reveals: "Whole messages that begin like those in servicesignatures.go, which name guests," +
			" their hardware options, storages, metric servers, files and certificate " +
			"fingerprints",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-15min", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-daemons"], "--identifier=pmxcfs", "--identifier=pveproxy",
			"--identifier=pvescheduler", "--identifier=pvestatd", "--identifier=systemd",
		},

		Role: PVE, Rights: Root, Effect: None, Since: 2,
		Limit: 10, Cap: 4 * mib, exits: search,
		output: journalMessages,
	},
	{
		ID:  "journal-units",
		Why: "Why a unit, mount or storage failed",
		Reveals: "Whole messages that begin like those in servicesignatures.go, which name units, " +
			"mount points, NFS exports, pools, storages and Perl symbols; no mount options or" +
			" command lines",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-units"], "--identifier=mount", "--identifier=pmxcfs",
			"--identifier=pveproxy", "--identifier=rrdcached", "--identifier=systemd",
			"--identifier=zfs", "--identifier=zpool", "--identifier=pvedaemon",
			"--identifier=pvestatd",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 2,
		Limit: 10, Cap: 4 * mib, exits: search,
		output: journalMessages,
	},
	{
		ID:  "journal-devices",
		Why: "Faults of NVIDIA GPUs and NVMe namespaces",
		Reveals: "Whole messages that begin like those in devicesignatures.go, which name devices " +
			"and processes",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-devices"], "--identifier=kernel",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 3,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages,
	},
	{
		// With --since, journalctl stops at the first entry that has an older date.
		ID:      "journal-undated",
		Why:     "Events before a boot with a wrong clock",
		Reveals: "The messages of journal-events, of any date",
		Argv: argv{
			"/usr/bin/journalctl", "--no-pager", "--quiet", "--output=short-unix",
			"--reverse", "--lines=1000", "--case-sensitive=true",
			journalGrep["journal-events"], "--identifier=QEMU", "--identifier=corosync",
			"--identifier=kernel", "--identifier=pmxcfs", "--identifier=postfix/bounce",
			"--identifier=pveproxy", "--identifier=systemd-journald",
			"--identifier=systemd-logind", "--identifier=systemd-shutdown",
			"--identifier=systemd-modules-load", "--identifier=watchdog-mux",
			"--identifier=pvedaemon", "--identifier=systemd-pstore",
			"--identifier=nut-monitor", "--identifier=upsmon", "--identifier=apcupsd",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: None, Since: 3,
		Limit: 20, Cap: 4 * mib, exits: search,
		output: journalMessages, variantOf: "journal-events",
	},
}
