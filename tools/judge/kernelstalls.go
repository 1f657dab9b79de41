package judge

import (
	"maps"
	"slices"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:            "kernel-stalls",
		Title:         "Kernel stalls and faults",
		Scope:         ScopeNode,
		Requires:      []Input{journalSource},
		HostOnly:      true,
		BackupServers: true,
	}, checkKernelStalls, Rule{
		Code:     "KERNEL_STALL",
		Severity: Warning,
		Path:     impact.Path{At: impact.Node, Effect: impact.MayBreak, Scope: impact.Guests},
		Priority: priorityHardware,
		Keyed:    true,
		Event:    true,
		Why: "The kernel stalled or hit a bug, or a Proxmox process crashed. Common causes are overloaded " +
			"storage, faulty memory and kernel regressions.",
		Detection: "Reads hung tasks, CPU lockups, oopses and segfaults of Proxmox daemons and QEMU from the " +
			"journal, and crashes of three or more system programs. Tasks that hung during an NFS, SMB or iSCSI outage or after a ZFS panic do not count. " +
			"An LXC guest's process of the same name counts too, because the kernel does not tell them apart. Split locks in VMs are information.",
		Notes: "For an oops or lockup, it names the module that was running, and a new kernel as " +
			"a lead. For a hung task, it names disk errors or a backup at the same time, or " +
			"stalled ZFS writes.",
		Remedy: &Remedy{
			Advice: "Read the kernel trace. If this began with a kernel update, boot the previous kernel; otherwise " +
				"test the memory.",
			Commands: []Command{journalLatest("-t", "kernel")},
		},
	})
}

func checkKernelStalls(t *Target) []*Finding {
	report := func(s eventSeries, key, what string) *Finding {
		return explainCrash(t, s.report(t, "KERNEL_STALL", "", t.Subject, what).keyed(key), s)
	}
	outages := journalEvents(t, allowlist.EventShareStalled, allowlist.EventShareTimeout, allowlist.EventShareOK,
		allowlist.EventZFSPanic, allowlist.EventISCSILost)
	hung := journalEvents(t, allowlist.EventHungTask).where(func(e parse.JournalEvent) bool {
		return !outages.between(e.Time-1800, e.Time+300)
	})
	lockups := journalEvents(t, allowlist.EventLockup)
	oopses := journalEvents(t, allowlist.EventOops)
	splitLocks := journalEvents(t, allowlist.EventSplitLock)
	findings := []*Finding{
		report(lockups, "lockup", "the kernel detected a CPU lockup").detail(faultingModules(t, lockups)).detail(kernelChangeLead(t, lockups)),
		report(oopses, "oops", "the kernel hit a fault (oops)").detail(faultingModules(t, oopses)).detail(kernelChangeLead(t, oopses)).
			mayFollowFrom(unstableHardwareCause(t)),
		explainHungTasks(t, report(hung, "hung-task", "the kernel reported a hung task ("+show.Quote(hung.last().Name)+")"), hung),
		splitLocks.report(t, "KERNEL_STALL", Info, t.Subject, "the kernel slowed a VM down for using split locks").keyed("split-lock").
			remedy(Remedy{Advice: "If the VM stutters, set the sysctl kernel.split_lock_mitigate to 0."}),
	}
	for program, crashes := range journalEvents(t, allowlist.EventSegfault).byName() {
		findings = append(findings, report(crashes, program, program+" crashed with a segfault").detail(containerDoubt(t)).
			mayFollowFrom(unstableHardwareCause(t)))
	}
	return append(findings, scatteredCrashes(t))
}

// containerDoubt qualifies a crash on a node that has containers, or returns "".
func containerDoubt(t *Target) string {
	hasContainers := slices.ContainsFunc(t.Guests, func(g model.AuditGuest) bool { return g.Row.Type == "lxc" })
	return show.If(hasContainers, "A process of the same name in an LXC guest leaves the same message.")
}

// scatteredCrashes reports crashes of several stable programs. Those within one minute count
// once, because they have one cause, such as a disk that vanished.
func scatteredCrashes(t *Target) *Finding {
	crashes := journalEvents(t, allowlist.EventSegfault, allowlist.EventToolCrash).episodes()
	programs := slices.Sorted(maps.Keys(crashes.byName()))
	if len(programs) < 3 {
		return nil
	}
	f := crashes.report(t, "KERNEL_STALL", "", t.Subject, "unrelated programs ("+show.Few(show.IDs(programs))+") crashed")
	f.keyed("programs").detail("That points to faulty RAM or an unstable CPU.").detail(cpuLead(t)).detail(containerDoubt(t)).remedy(Remedy{
		Advice: "Turn off memory overclocking (XMP or EXPO), update the firmware and run memtest86+. Verify recent backups afterwards.",
	})
	return explainCrash(t, f, crashes).explains(unstableHardwareCause(t))
}
