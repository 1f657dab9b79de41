package judge

import (
	"time"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:            "kernel-cpu",
		Title:         "CPUs that the kernel keeps busy",
		Scope:         ScopeNode,
		Requires:      []Input{ProcSource},
		HostOnly:      true,
		BackupServers: true,
	}, checkKernelCPU, Rule{
		Code:      "KERNEL_CPU_BUSY",
		Severity:  Warning,
		Priority:  priorityNode,
		Why:       "An interrupt storm or a looping kernel thread wastes a CPU and heats the node, although no guest is busy.",
		Detection: "An hour or more after boot, one CPU has spent at least 80% of its time in the kernel. Time in guests does not count.",
		Remedy: &Remedy{
			Advice: "Look for an interrupt whose count is far above the others, and check its device. For acpi, update the firmware. " +
				"If this began with a kernel update, boot the previous kernel.",
			Commands: []Command{onNode("cat", "/proc/interrupts")},
		},
	})
}

func checkKernelCPU(t *Target) []*Finding {
	const busyShare = 0.8
	proc := ProcSource.Get(t)
	if model.ValueOr(proc.Uptime, 0) < time.Hour.Seconds() {
		return t.tooEarly()
	}
	for _, cpu := range proc.CPUTimes {
		share := model.Ratio(&cpu.Kernel, &cpu.Total)
		if model.ValueOr(share, 0) < busyShare {
			continue
		}
		summary := "the kernel has kept " + cpu.Name + " busy for " + show.Share(share) + " of the time since boot"
		f := t.Judge.Find("KERNEL_CPU_BUSY", "", t.Subject, summary, fact("kernel", proc.Kernel))
		if day := recentKernelInstall(t, proc.Kernel); day != "" {
			f.detail("Possibly related: kernel " + show.ID(proc.Kernel) + " was installed on " + day + ".")
		}
		return []*Finding{f}
	}
	return nil
}
