package judge

import (
	"slices"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// faultingModules names the modules whose code was running when the faults happened, or returns "".
func faultingModules(t *Target, faults eventSeries) string {
	if faults.count() == 0 {
		return ""
	}
	var modules []string
	for _, e := range journalEvents(t, allowlist.EventFaultingModule).events {
		if faults.between(e.Time-2, e.Time) {
			modules = show.AppendOnce(modules, e.Name)
		}
	}
	if len(modules) == 0 {
		return ""
	}
	return "It was running code of module " + show.Few(show.IDs(modules)) + "."
}

// kernelChangeLead reports faults that began only after the node booted another kernel, or returns "".
func kernelChangeLead(t *Target, faults eventSeries) string {
	if faults.count() == 0 {
		return ""
	}
	boots := journalEvents(t, allowlist.EventBoot).during(0, faults.events[0].Time)
	kernel := boots.last().Name
	switch {
	case boots.count() == 0:
		return ""
	case boots.events[0].Name != kernel:
		return "Possibly related: it began after kernel " + show.ID(kernel) + " replaced " + show.ID(boots.events[0].Name) + "."
	}
	if day := recentKernelInstall(t, kernel); day != "" {
		return "Possibly related: kernel " + show.ID(kernel) + " was installed on " + day + "."
	}
	return ""
}

// explainHungTasks adds what the blocked tasks were probably waiting for.
func explainHungTasks(t *Target, f *Finding, hung eventSeries) *Finding {
	if f == nil {
		return nil
	}
	last := hung.last().Time
	diskErrors := journalEvents(t, allowlist.EventDiskError, allowlist.EventNVMeReset, allowlist.EventNVMeTimeout, allowlist.EventATAError).
		during(last-600, last+60)
	if diskErrors.count() > 0 {
		disk := diskErrors.last().Name
		f.detail("The kernel logged errors of " + show.ID(disk) + " at the same time.").causedBy(diskIOCause(t.Subject, disk))
	} else if slices.ContainsFunc(hung.events, parse.JournalEvent.IsZFSWriter) {
		f.detail("ZFS could not finish writing, which points to overloaded, SMR or failing disks.")
	}
	if duringBackups(t, hung) {
		f.detail("A backup was running at the time.")
	}
	return f.remedy(Remedy{
		Advice:   "A process was blocked for minutes, usually on a slow or failing disk. The trace shows where.",
		Commands: []Command{journalAround(last, "-t", "kernel")},
	})
}

// duringBackups reports whether a completed backup task covers each of the events.
func duringBackups(t *Target, s eventSeries) bool {
	if t.BackupServer || s.count() == 0 {
		return false
	}
	log, _ := TasksSource.Try(t)
	covered := s.where(func(e parse.JournalEvent) bool {
		return slices.ContainsFunc(log.Tasks, func(task parse.Task) bool {
			return task.Type == "vzdump" && task.End != nil && task.Start <= e.Time && e.Time <= *task.End
		})
	})
	return covered.count() == s.count()
}

// thirdPartyModules returns the loaded out-of-tree modules, or nil if they are unknown.
func thirdPartyModules(t *Target) []string {
	config, _ := nodeConfigSource.Try(t)
	return config.ThirdPartyModules()
}

// moduleLead names the out-of-tree modules of a node with kernel faults, or returns "".
func moduleLead(t *Target) string {
	modules := thirdPartyModules(t)
	if len(modules) == 0 {
		return ""
	}
	return "Possibly related: out-of-tree code is loaded (" + show.Few(show.IDs(modules)) + "); try running without it."
}

// compareKernels returns the only kernel on which the faults happened, and the latest other
// kernel that ran for longer than that one took to fail. Both are "" if there is no such pair.
func compareKernels(t *Target, faults eventSeries) (failing, working string) {
	boots := journalEvents(t, allowlist.EventBoot)
	needed := int64(time.Hour.Seconds())
	for i, fault := range faults.events {
		boot := boots.during(0, fault.Time).last()
		if boot.Name == "" || i > 0 && boot.Name != failing {
			return "", ""
		}
		if i == 0 {
			needed = max(needed, fault.Time-boot.Time)
		}
		failing = boot.Name
	}
	end := t.Now.Unix()
	for _, boot := range slices.Backward(boots.events) {
		if failing != "" && boot.Name != failing && end-boot.Time >= needed {
			return failing, boot.Name
		}
		end = boot.Time
	}
	return "", ""
}

// FreezeLeads lists what on a node could have made one of its VMs freeze.
func FreezeLeads(t *Target) []string {
	var leads []string
	if proc, err := ProcSource.Try(t); err == nil && proc != nil && proc.Kernel != "" {
		if day := recentKernelInstall(t, proc.Kernel); day != "" {
			leads = append(leads, "the node runs kernel "+show.ID(proc.Kernel)+", which was installed on "+day)
		}
	}
	if modules := thirdPartyModules(t); len(modules) > 0 {
		leads = append(leads, "the node has out-of-tree code loaded ("+show.Few(show.IDs(modules))+")")
	}
	if cpu, _ := cpuModelSource.Try(t); cpu == jasperLake {
		leads = append(leads, "the node has a Jasper Lake CPU, on which VMs freeze with old microcode or kernels")
	}
	return leads
}
