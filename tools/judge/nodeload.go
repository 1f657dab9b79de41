package judge

import (
	"fmt"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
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
	}, Rule{
		Code:      "NODE_CPU_HIGH",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Node, Effect: impact.MayBreak, Scope: impact.Guests, OnlySlows: true},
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
	}, Rule{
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
		Notes: "Saturated means that usage is at least 70% and all three load averages reach the " +
			"number of CPUs.",
		Remedy: &Remedy{
			Advice:   "Reduce the cores of the busiest guests, or migrate them.",
			Commands: []Command{pvelens("top", "--node", "{node}")},
		},
	}, Rule{
		Code:      "NODE_IO_WAIT",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Node, Effect: impact.MayBreak, Scope: impact.Guests, OnlySlows: true},
		Compare:   ">",
		Warning:   20,
		Unit:      "percent",
		Priority:  priorityNode,
		Transient: true,
		Why:       "The CPUs spend much of their time waiting for storage.",
		Detection: "Reads the I/O delay from pvestatd, if the 5-minute I/O pressure shows that it lasts. Information only, " +
			"unless the load averages show that processes are queuing.",
		Notes: "It warns only if I/O pressure is above 10% and the load condition of PRESSURE_IO " +
			"holds.\n" +
			"It names the disk with the longest queue, or else the busiest since boot; the " +
			"guests with the most I/O in recent minutes; running scrubs, rebuilds, restores " +
			"and disk moves; and the programs and guests that are waiting.\n" +
			"The history of at most twelve guests is read. Disk latency is an average since " +
			"boot. The queue and the blocked threads are one sample, and only well-known " +
			"programs of the node are named.",
		Remedy: &Remedy{
			Advice:   "Find the guest that causes the I/O.",
			Commands: []Command{pvelens("top", "--node", "{node}")},
		},
	}, Rule{
		Code:      "NODE_MEM_HIGH",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Node, Effect: impact.MayBreak, Scope: impact.Guests},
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
	}, Rule{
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
		Notes: "Memory pressure counts from 5%.",
		Remedy: &Remedy{
			Advice:   "Reduce the memory of guests that do not need it.",
			Commands: []Command{pvelens("top", "--node", "{node}")},
		},
	}, Rule{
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
		Notes: "Memory pressure counts from 5%.",
		Remedy: &Remedy{
			Advice:   "Find the guests that use the most memory.",
			Commands: []Command{pvelens("top", "--node", "{node}")},
		},
	})
}

// corroborated lowers findings to Info unless a second figure shows harm.
// A threshold that the user set applies as it is.
func (j Judge) corroborated(harm bool, findings ...*Finding) []*Finding {
	for _, f := range findings {
		if f != nil && !harm && j.Limits[f.Code] == (Limit{}) {
			f.Severity = Info
		}
	}
	return findings
}

func (c *Capacity) memoryFindings(j Judge, subject string) []*Finding {
	total := show.Size(c.MemoryTotalBytes)
	var found, signs []*Finding
	if used := model.Ratio(c.MemoryUsedWithoutCacheBytes, c.MemoryTotalBytes); used != nil {
		summary := fmt.Sprintf("memory is %s full (%s)", show.Share(used), show.Memory(c.MemoryUsedWithoutCacheBytes, c.MemoryTotalBytes))
		found = append(found, j.Measure("NODE_MEM_HIGH", subject, summary, "memory", *used*100))
	}
	if arc := model.Ratio(c.ZFSCacheMaxBytes, c.MemoryTotalBytes); arc != nil {
		summary := fmt.Sprintf("the ZFS ARC may grow to %s, %s of memory", show.Size(c.ZFSCacheMaxBytes), show.Share(arc))
		found = append(found, j.Measure("NODE_ARC_LARGE", subject, summary, "cache max", *arc*100))
	}
	if swap := model.Ratio(c.SwapUsedBytes, c.SwapTotalBytes); swap != nil {
		summary := fmt.Sprintf("swap is %s full (%s)", show.Share(swap), show.Memory(c.SwapUsedBytes, c.SwapTotalBytes))
		signs = append(signs, j.Measure("NODE_SWAP_USED", subject, summary, "swap", *swap*100))
	}
	if ratio := c.MemoryOvercommitRatio; ratio != nil {
		summary := fmt.Sprintf("running guests are assigned %s of memory, and the node has %s", show.Size(c.ConfiguredMemoryBytes), total)
		signs = append(signs, j.Measure("NODE_MEM_OVERCOMMIT", subject, summary, "configured / memory", *ratio))
	}
	// A container at its own limit also raises the node's pressure figure.
	scarce := model.ValueOr(model.Ratio(c.InUse(), c.MemoryTotalBytes), 1) >= 0.85
	stalling := model.ValueOr(c.sustained.MemSome, 0) >= 5
	return oneCause("memory", slices.Concat(found,
		j.corroborated(scarce || stalling, signs...),
		j.corroborated(scarce, j.sustainedPressure("PRESSURE_MEM", subject, "memory", c.sustained.MemSome, scarce))))
}

// waitingPressure is the five-minute pressure, in percent, that confirms a single sample.
const waitingPressure = 10

func (c *Capacity) cpuFindings(j Judge, subject string) []*Finding {
	cpus := float64(model.ValueOr(c.CPUCount, 1))
	usage := model.ValueOr(c.CPURatio, 0)
	load15 := model.ValueOr(c.Load15, 0)
	waiting := model.ValueOr(c.sustained.CPUSome, 0) > waitingPressure
	// The load also counts tasks that wait for I/O. The usage is one sample, which may be of this scan.
	ioBound := !waiting && model.ValueOr(c.sustained.IOSome, 0) > waitingPressure
	saturated := min(c.recentLoad(), load15) >= cpus && usage >= 0.7 && !ioBound

	found := []*Finding{j.sustainedPressure("PRESSURE_CPU", subject, "CPU", c.sustained.CPUSome, saturated)}
	if ratio := c.CPUOvercommitRatio; ratio != nil {
		summary := fmt.Sprintf("running guests are assigned %s cores, and the node has %s", show.Number(*c.ConfiguredCPUs), show.Number(cpus))
		found = append(found, j.Measure("NODE_CPU_OVERCOMMIT", subject, summary, "configured / cores", *ratio))
	}
	j.corroborated(saturated, found...)

	if load15 > cpus && !ioBound {
		summary := fmt.Sprintf("CPU usage is %s, with a 15-minute load of %s on %s CPUs", show.Share(&usage), show.Number(load15), show.Number(cpus))
		found = append(found, j.corroborated(waiting || load15 >= 4*cpus, j.Measure("NODE_CPU_HIGH", subject, summary, "cpu", usage*100))...)
	}
	return oneCause("cpu", found)
}

func (c *Capacity) ioFindings(j Judge, subject string, backingUp bool) []*Finding {
	cpus := float64(model.ValueOr(c.CPUCount, 1))
	// An idle VM that uses io_uring counts as waiting for I/O, but not as load.
	queuing := c.recentLoad() >= max(2, cpus/2) && model.ValueOr(c.Load15, 0) >= max(2, cpus/4)

	found := []*Finding{j.sustainedPressure("PRESSURE_IO", subject, "disk I/O", c.sustained.IOSome, queuing)}
	// The I/O delay is one sample. A kernel without pressure figures has only the load to confirm it.
	lasting := queuing
	if pressure := c.sustained.IOSome; pressure != nil {
		lasting = *pressure > passingPressure || *pressure > waitingPressure && (queuing || j.Limits["NODE_IO_WAIT"] != Limit{})
	}
	if c.IOWaitRatio != nil && lasting {
		found = append(found, j.Measure("NODE_IO_WAIT", subject, "I/O delay is "+show.Share(c.IOWaitRatio), "I/O wait", *c.IOWaitRatio*100))
	}
	return oneCause("io", j.corroborated(queuing && !backingUp, found...))
}

// recentLoad is the load that has lasted for five minutes and has not ended, or 0 if it is unknown.
func (c *Capacity) recentLoad() float64 {
	return min(model.ValueOr(c.Load1, 0), model.ValueOr(c.Load5, 0))
}

// oneCause makes the findings about one resource of a node a single item in status.
func oneCause(resource string, findings []*Finding) []*Finding {
	for _, f := range findings {
		if f != nil {
			f.causedBy(loadCause(resource, f.Subject))
		}
	}
	return findings
}

// IsLoad reports whether a finding says only that a machine is busy.
func (f Finding) IsLoad() bool {
	return RuleOf(f.Code).Path.OnlySlows || f.Code == "NODE_CPU_OVERCOMMIT"
}
