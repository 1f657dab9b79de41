package judge

import (
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:            "kernel-events",
		Title:         "Network, PCI and storage events",
		Scope:         ScopeNode,
		Requires:      []Input{journalSource},
		HostOnly:      true,
		BackupServers: true,
	}, checkKernelEvents, Rule{
		Code:     "NODE_NETWORK_ERRORS",
		Severity: Warning,
		Path:     impact.Path{At: impact.Network, Effect: impact.MayBreak, Scope: impact.Guests},
		Priority: priorityHardware,
		Keyed:    true,
		Event:    true,
		Why:      "The node is losing packets, so connections fail at random.",
		Detection: "The kernel logged a full conntrack or neighbour table, a bridge received its own packets 100 times within " +
			"a day, or the removal of an interface has hung for ten minutes.",
		Remedy: &Remedy{
			Advice:   "Read the kernel log.",
			Commands: []Command{journalLatest("-t", "kernel")},
		},
	}, Rule{
		Code:      "NODE_SUSPENDED",
		Severity:  Warning,
		Priority:  priorityNode,
		Event:     true,
		Why:       "A laptop suspends when its lid is closed, which takes the node and its guests offline.",
		Detection: "The kernel suspended within a minute after the lid was closed.",
		Remedy:    &Remedy{Advice: "Set HandleLidSwitch=ignore in /etc/systemd/logind.conf, then restart systemd-logind."},
	}, Rule{
		Code:     "NODE_DEVICE_ERROR",
		Severity: Warning,
		Priority: priorityHardware,
		Keyed:    true,
		Event:    true,
		Why:      "A PCI device, its driver or hardware virtualisation failed, which breaks the guests that use it.",
		Detection: "Reads lost PCI devices, failed driver probes, IOMMU timeouts, NVIDIA version mismatches and KVM entry failures from " +
			"the journal, and corrected PCIe errors or DMA faults in 30 different minutes of a day.",
		Notes: "A KVM entry failure names the VM that ended with it, whose stopped state is " +
			"listed below.\n" +
			"A GPU driver that nomodeset or DRIVER.modeset=0 on the kernel command line turns " +
			"off is not a fault, unless an LXC guest needs the GPU. Options in /etc/modprobe.d " +
			"are not read.",
		Remedy: &Remedy{
			Advice:   "Read the kernel log.",
			Commands: []Command{journalLatest("-t", "kernel")},
		},
	}, Rule{
		Code:     "STORAGE_IO_FAULT",
		Severity: Warning,
		Priority: priorityStorage,
		Keyed:    true,
		Event:    true,
		Why: "A storage layer failed or refused writes, even if it looks healthy now. Guests on it may be " +
			"damaged.",
		Detection: "Reads ZFS panics and past suspensions, thin pools and LUNs that ran out of space, " +
			"thin pool metadata errors, SAS controller faults, lost iSCSI sessions and repeated USB disk resets from the journal.",
		Remedy: &Remedy{
			Advice:   "Read the kernel log.",
			Commands: []Command{journalLatest("-t", "kernel")},
		},
	})
}

// An eventReport turns one kind of journal event into a finding for each device it names.
type eventReport struct {
	kind     allowlist.EventKind
	code     string
	perDay   int    // fewer events than this within a day are normal
	minutes  int    // for messages that come in bursts: a day needs them in this many different minutes
	fatal    bool   // it can take the node down
	thisBoot bool   // a reboot may have fixed it
	what     string // {device} stands for the event's name
	advice   string
}

var eventReports = []eventReport{
	{
		kind:   allowlist.EventHBAFault,
		code:   "STORAGE_IO_FAULT",
		fatal:  true,
		what:   "the firmware of SAS controller {device} faulted",
		advice: "Check the controller's cooling, update its firmware and turn off PCIe power saving for it.",
	},
	{
		kind: allowlist.EventConntrackFull,
		code: "NODE_NETWORK_ERRORS",
		what: "the conntrack table was full and dropped packets",
		advice: "Raise nf_conntrack_max under Firewall → Options, or find the guest that opens so many " +
			"connections.",
	},
	{
		kind:   allowlist.EventBridgeLoop,
		code:   "NODE_NETWORK_ERRORS",
		perDay: 100,
		what:   "bridge {device} received its own packets (network loop)",
		advice: "Look for two bridge ports on the same switch, or a bond mode that the switch is not set up for.",
	},
	{
		kind: allowlist.EventNeighbourFull,
		code: "NODE_NETWORK_ERRORS",
		what: "the neighbour (ARP) table was full",
		advice: "Raise the sysctls net.ipv4.neigh.default.gc_thresh3 and net.ipv6.neigh.default.gc_thresh3, or find the " +
			"LXC guest that scans the network.",
	},
	{
		kind:     allowlist.EventNetdevStuck,
		code:     "NODE_NETWORK_ERRORS",
		thisBoot: true,
		minutes:  10,
		what:     "the kernel could not release interface {device}",
		advice:   "LXC guests can hang when they start or stop until the node is rebooted. Unmount shares inside an LXC guest before it stops.",
	},
	{
		kind:     allowlist.EventPCIeCorrected,
		code:     "NODE_DEVICE_ERROR",
		thisBoot: true,
		minutes:  30,
		what:     "the PCIe link of {device} had a corrected error",
		advice:   "Reseat the card. If that does not help, turn off PCIe power saving (ASPM) in the firmware or with the kernel option pcie_aspm=off.",
	},
	{
		kind:     allowlist.EventDMAFault,
		code:     "NODE_DEVICE_ERROR",
		thisBoot: true,
		minutes:  30,
		what:     "the IOMMU blocked a memory access of PCI device {device}",
		advice:   "Update the firmware of the device and the mainboard. If the node itself uses the device, try the kernel option iommu=pt.",
	},
	{
		kind:  allowlist.EventPCILost,
		code:  "NODE_DEVICE_ERROR",
		fatal: true,
		what:  "PCI device {device} stopped responding",
		advice: "Power-cycle the node to bring it back. If it recurs, turn off PCIe power saving (ASPM and " +
			"D3cold) for the device.",
	},
	{
		kind:     allowlist.EventPCIBusy,
		thisBoot: true,
		code:     "NODE_DEVICE_ERROR",
		perDay:   10,
		what:     "passthrough could not reserve the memory of PCI device {device}",
		advice:   "The node's own console or driver still uses the device. Bind it to vfio-pci at boot.",
	},
	{
		kind:   allowlist.EventIOMMUTimeout,
		code:   "NODE_DEVICE_ERROR",
		fatal:  true,
		what:   "the IOMMU timed out",
		advice: "A passed-through device probably did not reset. Check its reset method and firmware.",
	},
	{
		kind:     allowlist.EventNVIDIAMismatch,
		thisBoot: true,
		code:     "NODE_DEVICE_ERROR",
		perDay:   3,
		what:     "the NVIDIA driver rejected a library of another version",
		advice:   "Install the same driver version on the node and in its LXC guests, then reboot.",
	},
	{
		kind:  allowlist.EventZFSPanic,
		code:  "STORAGE_IO_FAULT",
		fatal: true,
		what:  "ZFS panicked in the kernel",
		advice: "I/O on the pool can hang until a reboot. If the panic returns, import the pool read-only, copy " +
			"its data and test the memory.",
	},
	{
		kind:   allowlist.EventThinPoolFull,
		code:   "STORAGE_IO_FAULT",
		what:   "thin pool {device} ran out of space and rejected writes",
		advice: "Make sure that the pool has free space, then check the filesystems of the guests on it.",
	},
	{
		kind:   allowlist.EventThinMetadata,
		code:   "STORAGE_IO_FAULT",
		what:   "thin pool {device} failed to update its metadata",
		advice: "Back up the guests on it, then check its disk and its metadata usage. The pool may need an offline repair (see lvmthin(7)).",
	},
	{
		kind:   allowlist.EventLUNFull,
		code:   "STORAGE_IO_FAULT",
		what:   "the server behind SCSI device {device} warned that it is low on space",
		advice: "Free or add space on the storage server.",
	},
	{
		kind:   allowlist.EventISCSILost,
		code:   "STORAGE_IO_FAULT",
		what:   "iSCSI {device} timed out",
		advice: "Check the storage server and its network, then the filesystems of the guests on it.",
	},
	{
		kind:   allowlist.EventUASReset,
		code:   "STORAGE_IO_FAULT",
		perDay: 3,
		what:   "the USB disk on SCSI {device} hung and was reset",
		advice: "Check its cable and power, or turn off UAS for the enclosure with usb-storage.quirks.",
	},
}

func checkKernelEvents(t *Target) []*Finding {
	findings := append(failedProbes(t), lidSuspends(t), kvmCrashes(t))
	for _, r := range eventReports {
		for device, series := range journalEvents(t, r.kind).byName() {
			if r.thisBoot {
				series = series.since(nodeBootTime(t))
			}
			if series.busiestDay() < r.perDay || !series.persists(r.minutes) {
				continue
			}
			f := series.report(t, r.code, "", t.Subject, strings.ReplaceAll(r.what, "{device}", show.ID(device)))
			f.keyed(show.Join(" ", string(r.kind), device)).advise(r.advice)
			if r.fatal {
				explainCrash(t, f, series)
			}
			if r.kind == allowlist.EventThinPoolFull || r.kind == allowlist.EventThinMetadata {
				f.mayFollowFrom(thinPoolCause(t.Subject))
			}
			findings = append(findings, f)
		}
	}
	// ZFS_POOL_SUSPENDED reports a pool that is suspended now.
	boot := nodeBootTime(t)
	earlier := journalEvents(t, allowlist.EventPoolSuspended).where(func(e parse.JournalEvent) bool { return e.Time < boot })
	for pool, suspensions := range earlier.byName() {
		f := suspensions.report(t, "STORAGE_IO_FAULT", "", t.Subject, "ZFS pool "+show.ID(pool)+" was suspended after I/O failures")
		f.keyed("pool " + pool).advise("Check the cables, power and controller of its disks, then scrub the pool.")
		findings = append(findings, explainCrash(t, f, suspensions))
	}
	return findings
}

// failedProbes reports devices whose driver gave up at boot. Later failures are normal when a
// VM hands a device back.
func failedProbes(t *Target) []*Finding {
	boot := nodeBootTime(t)
	atBoot := journalEvents(t, allowlist.EventProbeFailed, allowlist.EventFirmwareMissing).during(boot-5, boot+120)
	bootLogged := journalEvents(t, allowlist.EventBoot).between(boot-5, boot+120)
	t.Undecided = func(string) bool { return !bootLogged }
	var findings []*Finding
	for device, events := range atBoot.byName() {
		failures := events.of(allowlist.EventProbeFailed)
		driver := failures.last().Info
		if !parse.IsEssentialDriver(driver) || passedToGuest(t, device) || optionDisabling(t, driver) != "" {
			continue
		}
		f := failures.report(t, "NODE_DEVICE_ERROR", "", t.Subject, "driver "+driver+" failed to initialise PCI device "+show.ID(device))
		if firmware := events.of(allowlist.EventFirmwareMissing).last().Info; firmware != "" {
			f.detail("It could not load the firmware file " + show.ID(firmware) + ".")
		}
		findings = append(findings, f.stillOngoing().keyed("probe "+device).remedy(Remedy{
			Advice:   "Read the driver's messages. If this began with a kernel upgrade, update pve-firmware or boot the previous kernel.",
			Commands: []Command{onNode("journalctl", "-k", "-g", operand(device))},
		}))
	}
	return findings
}

// lidSuspends ignores other suspends, which can be scheduled to save power.
func lidSuspends(t *Target) *Finding {
	closed := journalEvents(t, allowlist.EventLidClosed)
	suspends := journalEvents(t, allowlist.EventSuspend).where(func(e parse.JournalEvent) bool { return closed.between(e.Time-60, e.Time) })
	return explainCrash(t, suspends.report(t, "NODE_SUSPENDED", "", t.Subject, "suspended because its lid was closed").ofSubject("was").givingReason(), suspends)
}

// passedToGuest reports whether a VM is configured with a PCI device, so that the node needs no
// driver for it.
func passedToGuest(t *Target, address string) bool {
	for _, g := range t.Guests {
		if slices.ContainsFunc(pciPassthroughsOf(t, g), func(p passthrough) bool { return p.covers(address) }) {
			return true
		}
	}
	return false
}
