package judge

import (
	"path"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var (
	taskErrorsSource       = NewSource("task-log-errors", parse.TaskErrors)
	containerToolkitSource = NewSource("node-packages", parse.ContainerToolkitVersion)
)

func init() {
	registerRules(Rule{
		Code:     "CT_START_BLOCKED",
		Severity: Warning,
		Path:     impact.Path{At: impact.Guest, Effect: impact.Breaks},
		Why:      "The guest cannot start, and LXC logs the reason only in a debug start.",
		Detection: "The last start failed in the pre-start hook, and the hook's exit status agrees with other evidence: a full " +
			"root volume, a bind mount, or a pve-container version that rejects current releases of the distribution. " +
			"Otherwise a custom hook of the failed phase is named or, if the log has no reason, the custom lxc.* lines.",
		Notes: "The result is a probable cause. A stopped LXC guest's files are not read, so its " +
			"OS release is inferred. On Proxmox VE 6.2 and earlier, lxc.cgroup2 lines are " +
			"named.\n" +
			"A ZFS subvolume is measured directly. Another root volume counts as full from " +
			"88%, by its last recorded usage in the past day or its allocation in a thin " +
			"pool. If the recorded usage was low and not growing, the volume may just be " +
			"untrimmed, and the allocation is only a lead. Either is an estimate, so the next " +
			"step is pct df.",
		Remedy: &Remedy{
			Advice:   "Start the guest with debug output to see which step fails.",
			Commands: []Command{guestTool("start", "--debug")},
		},
		Priority: priorityGuest,
	})
}

// lastStart returns the guest's newest start task, or the zero value.
func lastStart(t *Target) parse.Task { return lastStartOf(TasksSource.Get(t).Tasks, t.Guest.Row.VMID) }

func lastStartOf(tasks []parse.Task, vmid int) parse.Task {
	for _, task := range tasks {
		if model.ValueOr(task.VMID, 0) == vmid && (task.Type == "vzstart" || task.Type == "qmstart") {
			return task
		}
	}
	return parse.Task{}
}

// causesOf returns the known phrases in a task's log, if it can be read.
func causesOf(t *Target, task parse.Task) []parse.TaskCause {
	phrases, _ := taskErrorsSource.Try(t)
	return parse.TaskCauses(phrases[task.Name])
}

// startSeverity rates something that keeps a guest from starting, by whether anyone wants it to run.
func startSeverity(t *Target) Severity {
	if t.Guest.Row.Status == model.Running || t.Guest.Wanted() != "" {
		return Warning
	}
	if start := lastStart(t); start.Class == parse.TaskFailed && show.Age(t.Now, start.Start) < model.RecentTasks {
		return Warning
	}
	return Info
}

// CheckContainerStart explains a container's failed start. It calls readLVM only if the root
// volume may be full.
func CheckContainerStart(t *Target, readLVM func() parse.LVM) []*Finding {
	if t.Guest.Row.Type != "lxc" || t.Guest.Row.Status != model.Stopped {
		t.NotApplicable("the guest is not a stopped LXC guest")
		return nil
	}
	start := lastStart(t)
	if start.Class != parse.TaskFailed {
		return nil
	}
	var f *Finding
	causes := causesOf(t, start)
	switch parse.PreStartStatus(causes) {
	case "":
		f = customLXCLines(t, start, causes)
	case parse.HookSetupFailed, parse.HookNoSpace:
		f = fullRootVolume(t)
		if f == nil {
			f = nearlyFullRootVolume(t, readLVM)
		}
	case parse.HookRejected:
		f = outdatedToolkit(t)
	case parse.HookNotFound, parse.HookNoDevice, parse.HookHostDown, parse.HookStaleHandle, parse.HookDisconnected:
		f = unavailableBindSource(t)
	}
	if f == nil {
		f = customHook(t, causes)
	}
	return []*Finding{f}
}

func startBlocked(t *Target, summary string) *Finding {
	failedAt := lastStart(t).Start
	return t.Judge.Find("CT_START_BLOCKED", startSeverity(t), t.Subject, summary, fact("at", show.At(failedAt))).
		failingSince(failedAt).explains(downCause(t.Subject))
}

func probablyBlocked(t *Target, reason string) *Finding {
	return startBlocked(t, "cannot start, probably because "+reason).ofSubject("").givingReason()
}

// startLead proves nothing, so it is listed under the failed task or a better explanation.
func startLead(t *Target, summary string) *Finding {
	return t.Judge.Find("CT_START_BLOCKED", startSeverity(t), t.Subject, summary).causedBy(downCause(t.Subject))
}

// fullRootVolume can measure only a ZFS subvolume, which stays mounted on the node.
func fullRootVolume(t *Target) *Finding {
	root := model.Find(t.Guest.Config.Current.Disks, func(d parse.GuestDisk) bool { return d.Bus == "rootfs" })
	if root == nil || root.SizeBytes == nil {
		return nil
	}
	name := path.Base(strings.TrimPrefix(root.Volume, root.Storage+":"))
	const slack = 1 << 20
	for _, fs := range FilesystemsSource.Get(t) {
		// A full pool also leaves nothing available, but then the volume is below its quota.
		atQuota := model.ValueOr(fs.Available, slack) < slack && model.ValueOr(fs.Used, 0) > *root.SizeBytes-slack
		if path.Base(fs.Source) == name && atQuota {
			return startBlocked(t, "cannot start: its root volume is full ("+show.Size(fs.Used)+")").ofSubject("").
				remedy(Remedy{
					Advice:   "Enlarge the volume and start the guest.",
					Commands: []Command{guestTool("resize", "rootfs", "+2G"), guestTool("start")},
				}).
				unlessLocked(t.Guest.GuestLook)
		}
	}
	return nil
}

// rejectedReleases lists, from the changelog of pve-container, the first release of a distribution
// that its versions from since up to fixed refuse to start.
var rejectedReleases = []struct{ osType, release, since, fixed string }{
	{"debian", "Debian 12.1", "4", "4.4-5"},
	{"debian", "Debian 13.1", "4.4-5", "5.3.1"},
	{"debian", "Debian 13.1", "6", "6.0.10"},
	{"ubuntu", "Ubuntu 22.04", "4", "4.1-3"},
	{"ubuntu", "Ubuntu 24.04", "4.1-3", "4.4-7"},
	{"ubuntu", "Ubuntu 24.04", "5", "5.1.10"},
	{"ubuntu", "Ubuntu 24.10", "5.1.10", "5.2.2"},
	{"ubuntu", "Ubuntu 25.10", "5.2.2", "5.3.3"},
	{"ubuntu", "Ubuntu 25.10", "6", "6.0.12"},
	{"fedora", "Fedora 41", "4", "5.2.0"},
}

func outdatedToolkit(t *Target) *Finding {
	version := containerToolkitSource.Get(t)
	for _, r := range rejectedReleases {
		affected := parse.CompareReleases(version, r.since) >= 0 && parse.CompareReleases(version, r.fixed) < 0
		if affected && r.osType == t.Guest.Config.Current.OSType {
			return probablyBlocked(t, "pve-container "+show.ID(version)+" rejects "+r.release+" and later").
				remedy(Remedy{Advice: "Update the node, so that it has pve-container " + r.fixed + " or later, then start the guest."})
		}
	}
	return nil
}

func unavailableBindSource(t *Target) *Finding {
	sources := bindSources(*t.Guest)
	if sources == nil {
		return nil
	}
	summary := "its start failed, probably because the source of a bind mount was unavailable: " + show.Few(show.IDs(sources))
	f := startBlocked(t, summary).givingReason()
	f.mayFollowFromBindSources(*t.Guest)
	return f.remedy(Remedy{
		Advice:   "Check that the directory exists and that its disk or share is mounted, then start the guest.",
		Commands: []Command{onNode(slices.Concat([]string{"ls", "-ld"}, sources)...)},
	})
}

// hasOldSystemd reports whether Proxmox warned, at the last start, that the container's systemd
// cannot use cgroup v2.
func hasOldSystemd(t *Target) bool {
	start := lastStart(t)
	return start.Class == parse.TaskWarnings &&
		slices.ContainsFunc(causesOf(t, start), func(c parse.TaskCause) bool { return c.Kind == allowlist.FailureOldSystemd })
}
