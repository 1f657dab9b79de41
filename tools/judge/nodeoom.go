package judge

import (
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:            "node-oom",
		Title:         "OOM kills on the node",
		Scope:         ScopeNode,
		Requires:      []Input{journalSource},
		HostOnly:      true,
		BackupServers: true,
	}, checkNodeOOM, Rule{
		Code:     "NODE_OOM",
		Severity: Warning,
		Path:     impact.Path{At: impact.Node, Effect: impact.MayBreak},
		Priority: priorityGuestDisk,
		Group:    groupGuestMemory,
		Event:    true,
		Why:      "The node itself ran out of memory, and the kernel killed a process or a whole VM.",
		Detection: "Reads global OOM kills from the journal and maps the victim's cgroup to a guest. Kills within an " +
			"LXC guest's own limit are GUEST_OOM.",
		Notes: "It shows the memory assigned to guests, the limit of the ZFS ARC, and running " +
			"guests that do not start at boot.",
		Remedy: &Remedy{
			Advice:   "Assign less memory to the guests on this node, or limit the ZFS ARC.",
			Commands: []Command{pvelens("capacity", "{node}")},
		},
	})
}

func checkNodeOOM(t *Target) []*Finding {
	all := journalEvents(t, allowlist.EventOOMCgroup, allowlist.EventOOMKill)
	// The line with the cgroup is rate-limited, so some kills have only the second line.
	located := all.of(allowlist.EventOOMCgroup)
	kills := all.where(func(e parse.JournalEvent) bool {
		return e.Kind == allowlist.EventOOMCgroup || !located.between(e.Time-2, e.Time)
	})
	victim := func(e parse.JournalEvent) string { return subjectOnNode(t, parse.GuestOfCgroup(e.Info)) }

	var findings []*Finding
	for subject, series := range kills.groupBy(victim) {
		process := show.Quote(series.last().Name)
		wholeVM := subject != t.Subject && strings.HasPrefix(series.last().Info, "/qemu.slice/")
		what := "ran out of memory and OOM-killed " + process
		if wholeVM {
			what = "node " + show.ID(t.Node) + " ran out of memory and OOM-killed the VM"
		} else if subject != t.Subject {
			what = "node " + show.ID(t.Node) + " " + what
		}
		f := series.report(t, "NODE_OOM", "", subject, what).detail(memoryClaims(t)).detail(onDemandGuests(t, subject))
		if subject == t.Subject {
			f.ofSubject("")
		}
		if wholeVM && !startedSince(t, parse.GuestOfCgroup(series.last().Info), series.last().Time) {
			f.explains(downCause(subject))
			if f != nil && shouldBeRunning(t, subject) {
				f.Severity = Warning // it does not age out while the VM is down
			}
		}
		if t.BackupServer {
			f.remedy(Remedy{Advice: "Add memory, or limit the ZFS ARC."})
		}
		findings = append(findings, f)
	}
	return findings
}

// shouldBeRunning reports whether a guest is stopped although onboot or HA wants it started.
func shouldBeRunning(t *Target, subject string) bool {
	return slices.ContainsFunc(t.Guests, func(g model.AuditGuest) bool {
		return g.Row.Subject() == subject && g.Row.Status == model.Stopped && g.Wanted() != ""
	})
}

func startedSince(t *Target, vmid int, unix int64) bool {
	log, _ := TasksSource.Try(t) // the tasks check reports a failure
	return slices.ContainsFunc(log.Tasks, func(task parse.Task) bool {
		return task.Type == "qmstart" && model.ValueOr(task.VMID, 0) == vmid && task.Start > unix && task.Class != parse.TaskFailed
	})
}

// onDemandGuests names the running guests that nothing starts automatically, which may have been
// left running by mistake. It returns "" if there are none besides the victim.
func onDemandGuests(t *Target, victim string) string {
	var labels []string
	for _, g := range t.Guests {
		if g.Row.Status == model.Running && g.Config != nil && g.Wanted() == "" && g.Row.Subject() != victim {
			labels = append(labels, guestLabel(g.Row)+" with "+show.Size(g.Row.MemoryTotalBytes))
		}
	}
	if len(labels) == 0 {
		return ""
	}
	return "Running, although not set to start at boot: " + show.Few(labels) + "."
}
