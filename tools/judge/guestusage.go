package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:      "GUEST_BALLOON_PRESSURE",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Guest, Effect: impact.MayBreak},
		Priority:  priorityGuest,
		Group:     groupGuestMemory,
		Transient: true,
		Why:       "The node is reclaiming memory from a VM that has little to spare, which can cause swapping or OOM kills.",
		Detection: "The balloon leaves the VM at most 95% of its memory, and the VM uses at least 90% of that. " +
			"Information only if it has hardly swapped or had major page faults since it booted.",
		Remedy: &Remedy{
			Advice: "Free up memory on the node, or raise Minimum memory under {vmid} → Hardware → Memory.",
		},
	}, Rule{
		Code:      "GUEST_CPU_HIGH",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Guest, Effect: impact.MayBreak},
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
	}, Rule{
		Code:      "GUEST_CPU_THROTTLED",
		Severity:  Info,
		Path:      impact.Path{At: impact.Guest, Effect: impact.MayBreak},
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
	}, Rule{
		Code:      "GUEST_MEM_HIGH",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Guest, Effect: impact.MayBreak},
		Compare:   ">=",
		Warning:   90,
		Critical:  95,
		Unit:      "percent",
		Priority:  priorityGuest,
		Group:     groupGuestMemory,
		Transient: true,
		Why:       "When a guest runs out of memory, the kernel OOM-kills its processes.",
		Detection: "An LXC guest's usage excludes the page cache. A VM's figure includes its cache, so it is only information.",
		Remedy: &Remedy{
			Advice: "Find the process that uses the memory, or add memory under {vmid} → {disks-tab}.",
		},
	}, Rule{
		Code:      "GUEST_OOM",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Guest, Effect: impact.MayBreak},
		Priority:  priorityGuest,
		Group:     groupGuestMemory,
		Why:       "The kernel killed processes in the guest because they ran out of memory.",
		Detection: "The oom_kill counter of the guest's cgroup is above zero. It resets when the guest restarts.",
		Remedy: &Remedy{
			Advice: "Add memory under {vmid} → {disks-tab}, or limit the workload. Then restart the guest to bring back the " +
				"killed services and reset the counter.",
		},
	}, Rule{
		Code:      "PRESSURE_CPU",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Node, Effect: impact.MayBreak, Scope: impact.Guests, OnlySlows: true},
		Compare:   ">",
		Warning:   10,
		Critical:  40,
		Unit:      "percent",
		Transient: true,
		Why:       "Processes are slowed down by waiting for CPU time.",
		Detection: "The share of the last five minutes in which tasks waited for the CPU. Up to 40%, which a scan or another " +
			"passing spike can cause, is reported only for a node whose load stays high. It is only information unless a " +
			"second measurement confirms it, such as high CPU usage.",
		Notes: "For a node, usage must be at least 70%, and all three load averages must reach " +
			"the number of CPUs.",
		Remedy: &Remedy{
			Advice:   "Find the busiest guests, then add cores or migrate some of them.",
			Commands: []Command{pvelens("top")},
		},
	}, Rule{
		Code:      "PRESSURE_IO",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Node, Effect: impact.MayBreak, Scope: impact.Guests, OnlySlows: true},
		Compare:   ">",
		Warning:   10,
		Critical:  40,
		Unit:      "percent",
		Transient: true,
		Why:       "Processes are slowed down by waiting for disk I/O.",
		Detection: "The share of the last five minutes in which tasks waited for I/O. Up to 40%, which a passing spike can " +
			"cause, is reported only for a node whose load stays high. It is only information unless a second measurement " +
			"confirms it, such as I/O wait on the node together with disk traffic.",
		Notes: "For a node, the 1- and 5-minute loads must reach half the number of CPUs and the " +
			"15-minute load a quarter, each at least 2, while no backup is running.",
		Remedy: &Remedy{
			Advice:   "Find the guests that wait longest, and check the disks they use.",
			Commands: []Command{pvelens("top", "--by", "wait")},
		},
	}, Rule{
		Code:      "PRESSURE_MEM",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Node, Effect: impact.MayBreak, Scope: impact.Guests},
		Compare:   ">",
		Warning:   10,
		Critical:  40,
		Unit:      "percent",
		Transient: true,
		Why:       "Processes are slowed down by memory reclaim or swapping.",
		Detection: "The share of the last five minutes in which tasks waited for memory. Up to 40%, which a passing spike " +
			"can cause, is reported only while memory is nearly full. It is only information unless a second measurement " +
			"confirms it, such as high memory usage.",
		Notes: "For a node, 85% of memory must be in use.",
		Remedy: &Remedy{
			Advice:   "Find the guests that use the most memory, then add memory or migrate some of them.",
			Commands: []Command{pvelens("top", "--by", "memory")},
		},
	})
}

// asInformation lowers a finding to Info and says why.
func (f *Finding) asInformation(reason string) *Finding {
	if f != nil {
		f.Severity = Info
	}
	return f.detail(reason)
}

// unconfirmed is asInformation for a figure that nothing else supports. A threshold that the
// user set applies as it is.
func (j Judge) unconfirmed(f *Finding, reason string) *Finding {
	if f == nil || j.Limits[f.Code] != (Limit{}) {
		return f
	}
	return f.asInformation(reason)
}

// guestMemory evaluates the memory of a running guest.
func (j Judge) guestMemory(subject string, l model.GuestLook, st *GuestStatus) []*Finding {
	var high, balloon, oom *Finding
	isContainer := l.Row.Type == "lxc"
	// pvestatd does not say how old a VM's own figure is.
	reliable := isContainer || st.MemorySource == model.MemoryGuest && l.Status != nil
	if used := model.Ratio(st.MemoryUsedBytes, st.MemoryTotalBytes); used != nil && reliable {
		summary := "memory usage is " + show.Memory(st.MemoryUsedBytes, st.MemoryTotalBytes) + " (" + show.Share(used) + ")"
		high = j.Measure("GUEST_MEM_HIGH", subject, summary, "used", *used*100, fact("source", st.MemorySource))
		if !isContainer {
			high.asInformation("This includes the VM's cache, so it may be normal.")
		}
		balloon = j.balloon(subject, l, st, *used)
	}
	if m := st.Memory; m != nil && model.ValueOr(m.OOMKills, 0) > 0 {
		oom = j.Find("GUEST_OOM", "", subject, show.Many(int(*m.OOMKills), "OOM kill")+" since the guest started", fact("oom_kill", fmt.Sprint(*m.OOMKills))).ofSubject("has had")
	}
	// OOM kills alone may come from a limit inside the guest, which more memory does not lift.
	if isContainer && high == nil {
		oom.mayFollowFrom(innerLimitCause(subject)).
			advise("If a service or Docker container in the guest has reached its own memory limit, raise that. " +
				"Otherwise, add memory under {vmid} → {disks-tab}. Restarting the guest resets the counter.")
	}
	if isContainer && high != nil && l.Node != nil {
		if doubled := *st.MemoryTotalBytes * 2; model.ValueOr(l.Node.MemAvailable, 0) > doubled {
			more := Remedy{
				Advice:   "Raise its memory to " + show.Size(&doubled) + ". No restart is needed.",
				Commands: []Command{guestTool("set", "--memory", fmt.Sprint(doubled>>20))},
			}
			high.remedy(more).changes(l, "memory")
			oom.remedy(more).changes(l, "memory")
		}
	}
	found := []*Finding{high, balloon, oom}
	for _, f := range found {
		f.explains(guestLimitCause("memory", subject))
	}
	return found
}

// balloon finds a VM that is short of memory because the node has reclaimed some.
func (j Judge) balloon(subject string, l model.GuestLook, st *GuestStatus, used float64) *Finding {
	m := cmp.Or(st.Memory, &model.Memory{})
	granted := model.Ratio(m.BalloonBytes, l.Numbers().MemMax)
	if granted == nil || m.GuestFreeBytes == nil || *granted > 0.95 || used < 0.9 {
		return nil
	}
	summary := fmt.Sprintf("ballooned down to %s, and %s of that is in use", show.Memory(m.BalloonBytes, l.Numbers().MemMax), show.Percent(&used))
	f := j.Find("GUEST_BALLOON_PRESSURE", "", subject, summary,
		Evidence{"balloon_bytes", fmt.Sprint(*m.BalloonBytes), "bytes"}, Evidence{"guest_free_bytes", fmt.Sprint(*m.GuestFreeBytes), "bytes"}).ofSubject("is")
	if hardlyPages(l.Numbers()) {
		f.asInformation("It hardly pages, so much of that is probably cache.")
	}
	return f
}

// guestCPU evaluates the last hour's CPU usage. A single sample, which may be of the scan's own
// commands, raises nothing.
func (j Judge) guestCPU(subject string, l model.GuestLook, st *GuestStatus, hour *float64) *Finding {
	if hour == nil {
		return nil
	}
	f := j.Measure("GUEST_CPU_HIGH", subject, "CPU usage averaged "+show.Percent(hour)+" over the last hour", "cpu", *hour*100).
		mayFollowFrom(hangCause(subject)).
		explains(guestLimitCause("cpu", subject))
	if !j.mayLackCPU(l, st) {
		f.asInformation("Its tasks are hardly waiting for CPU time.")
	}
	return f
}

func (j Judge) throttled(subject string, st *GuestStatus) *Finding {
	share := st.Throttling.Share()
	if share == nil {
		return nil
	}
	// The kernel counts no period while the guest is idle.
	summary := "throttled by its CPU limit in " + show.Percent(share) + " of the periods in which it has run"
	return j.Measure("GUEST_CPU_THROTTLED", subject, summary, "throttled", *share*100).ofSubject("was")
}

// guestPressure reports pressure stalls that have lasted for minutes and have not ended. A
// warning needs a second measurement that points the same way.
func (j Judge) guestPressure(subject string, l model.GuestLook, st *GuestStatus) []*Finding {
	p := st.Pressure
	if p == nil {
		return nil
	}
	const (
		busy    = 0.8 // share of CPU or memory in use
		stalled = 10  // percent of the time in which all tasks waited
		alone   = "No other measurement confirms a shortage."
	)
	atLeast := func(value *float64, limit float64) bool { return value != nil && *value >= limit }
	node := cmp.Or(l.Node, &parse.RRDNode{})
	throttled := atLeast(st.Throttling.Share(), 0.05)
	memoryScarce := atLeast(model.Ratio(st.MemoryUsedBytes, st.MemoryTotalBytes), busy)
	measure := func(code, resource string, latest, sustained *float64, confirmed bool) *Finding {
		if !j.stillStalls(code, latest) {
			return nil
		}
		return j.sustainedPressure(code, subject, resource, sustained, confirmed)
	}
	cpu := measure("PRESSURE_CPU", "CPU", p.CPUSome, l.Sustained.CPUSome, false).mayFollowFrom(guestLimitCause("cpu", subject))
	io := measure("PRESSURE_IO", "disk I/O", p.IOSome, l.Sustained.IOSome, false)
	memory := measure("PRESSURE_MEM", "memory", p.MemSome, l.Sustained.MemSome, memoryScarce).mayFollowFrom(guestLimitCause("memory", subject))
	if memory != nil { // it reads back the pages that it had to give up
		io.mayFollowFrom(guestLimitCause("memory", subject))
	}

	switch {
	case cpu != nil && throttled:
		cpu.Evidence = append(cpu.Evidence, measured("throttled", st.Throttling.Throttled, "periods")...)
		cpu.asInformation("The guest is throttled by its own CPU limit.").remedyOf("GUEST_CPU_THROTTLED")
	case !atLeast(node.CPU, busy) && !atLeast(l.Sustained.CPUFull, stalled):
		j.unconfirmed(cpu, alone)
	}

	// With io_uring, an idle VM appears to wait for I/O nearly all the time. That raises the
	// node's I/O wait too, but not its load.
	traffic := model.ValueOr(st.DiskReadBytes, 0) + model.ValueOr(st.DiskWriteBytes, 0)
	littleTraffic := traffic/max(model.ValueOr(st.UptimeS, 0), 1) < 100<<10
	idleVM := l.Row.Type == "qemu" && (littleTraffic || !atLeast(node.Load1, 2))
	switch {
	case l.NodeRuns("vzdump"):
		io.asInformation("A backup is running on the node.")
	case idleVM, !atLeast(node.IOWait, 0.05):
		j.unconfirmed(io, alone)
	}

	if !memoryScarce && !atLeast(l.Sustained.MemFull, stalled) {
		j.unconfirmed(memory, alone)
	}
	return []*Finding{cpu, io, memory}
}

// stillStalls reports whether the ten-second pressure, which fluctuates, is near half of a
// threshold or above.
func (j Judge) stillStalls(code string, percent *float64) bool {
	return percent != nil && j.Approaches(code, new(2**percent/100))
}

// StallingCodes lists the pressure findings that a guest's five-minute figures could raise.
func (j Judge) StallingCodes(l model.GuestLook) []string {
	p := cmp.Or(BuildGuestStatus(l).Pressure, &model.PressureShare{})
	latest := map[string]*float64{"PRESSURE_CPU": p.CPUSome, "PRESSURE_IO": p.IOSome, "PRESSURE_MEM": p.MemSome}
	return show.Only(slices.Sorted(maps.Keys(latest)), func(code string) bool { return j.stillStalls(code, latest[code]) })
}

// mayLackCPU is false for a guest that is busy but keeps up, such as a video encoder.
func (j Judge) mayLackCPU(l model.GuestLook, st *GuestStatus) bool {
	const waiting = 10 // percent
	latest := cmp.Or(st.Pressure, &model.PressureShare{}).CPUSome
	pressure := min(model.ValueOr(latest, waiting), model.ValueOr(l.Sustained.CPUSome, waiting))
	return pressure >= waiting || j.Limits["GUEST_CPU_HIGH"] != (Limit{})
}

// NeedsCPUHistory reports whether the last hour could turn a guest's CPU usage into a warning.
func (j Judge) NeedsCPUHistory(l model.GuestLook) bool {
	return j.Approaches("GUEST_CPU_HIGH", l.Row.CPURatio) && j.mayLackCPU(l, BuildGuestStatus(l))
}

// GuestCPU evaluates a guest's CPU usage over the last hour of history, which may be nil.
func (j Judge) GuestCPU(l model.GuestLook, history []parse.HistoryPoint) *Finding {
	return j.guestCPU(l.Row.Subject(), l, BuildGuestStatus(l), model.LastHour(history))
}

// GuestBalloon evaluates the balloon figures in l.Status.
func (j Judge) GuestBalloon(l model.GuestLook) *Finding {
	st := BuildGuestStatus(l)
	return j.balloon(l.Row.Subject(), l, st, model.ValueOr(model.Ratio(st.MemoryUsedBytes, st.MemoryTotalBytes), 0))
}

// Approaches reports whether a ratio is within a tenth of a percentage threshold of the rule,
// or past it, so that a costlier measurement is worthwhile.
func (j Judge) Approaches(code string, ratio *float64) bool {
	for _, level := range j.levels(RuleOf(code)) {
		if ratio != nil && level.limit > 0 && *ratio*100 >= 0.9*level.limit {
			return true
		}
	}
	return false
}
