package judge

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:      "GUEST_FROZEN",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Guest, Effect: impact.Symptom},
		Predicate: "is frozen",
		Why:       "Proxmox shows the guest as running, but it is not doing any work.",
		Detection: "An LXC guest or a VM's filesystems are frozen and no task explains it. Or a VM has neither sent network traffic nor written " +
			"to disk for an hour, while it keeps a core busy or its guest agent is not responding. Or its agent has stopped responding, " +
			"and its steady disk writes stopped an hour ago.",
		Notes: "Leads for a VM are a new kernel, out-of-tree modules and a Jasper Lake CPU.",
		Remedy: &Remedy{
			Advice: "Open {vmid} → Console and look for a kernel panic. If the VM does not respond, reset it.",
		},
		Priority:  priorityGuest,
		Transient: true,
	})
}

const notBeingCopied = "Make sure no backup, snapshot or replication of the guest is in progress."

// FrozenContainer reports a container whose cgroup is frozen.
func (j Judge) FrozenContainer(l model.GuestLook) *Finding {
	subject := l.Row.Subject()
	// Proxmox freezes a container without changing its LXC state, so lxc-unfreeze would do nothing.
	thaw := "echo 0 > /sys/fs/cgroup/lxc/" + strconv.Itoa(l.Row.VMID) + "/cgroup.freeze"
	return j.Find("GUEST_FROZEN", "", subject, "frozen, although Proxmox shows it as running", fact("cgroup", "frozen")).ofSubject("is").
		remedy(Remedy{
			Advice:       "Thaw the guest.",
			Precondition: notBeingCopied,
			Commands:     []Command{onNode("sh", "-c", thaw)},
		}).
		explains(hangCause(subject))
}

// FrozenByBackup reports a container that is still frozen long after a backup began its snapshot.
func (j Judge) FrozenByBackup(l model.GuestLook, snapshot model.Snapshot) *Finding {
	age := show.Long(model.ValueOr(snapshot.AgeS, 0))
	return j.FrozenContainer(l).
		detail("A backup began its snapshot " + age + " ago and has not thawed it. Stop that task first.").
		advise("Thaw the guest. If it recurs, back it up in stop mode.").
		explains(stuckBackupCause(nodeSubjectOf(l.Row)))
}

// FrozenFilesystems reports a VM whose agent froze its filesystems and was never told to thaw
// them.
func (j Judge) FrozenFilesystems(l model.GuestLook) *Finding {
	subject := l.Row.Subject()
	return j.Find("GUEST_FROZEN", "", subject, "its filesystems are frozen, but no backup is running", fact("agent", string(l.AgentState))).
		detail("Every write in the VM blocks until they are thawed.").
		remedy(Remedy{
			Advice:       "Thaw the filesystems.",
			Precondition: notBeingCopied,
			Commands:     []Command{onNode("qm", "guest", "cmd", strconv.Itoa(l.Row.VMID), "fsfreeze-thaw")},
		}).
		explains(hangCause(subject))
}

// VMResponsiveness reports a guest agent that is not responding, and a VM that appears to
// hang. history is the VM's last day, or nil.
func (j Judge) VMResponsiveness(l model.GuestLook, history []parse.HistoryPoint) []*Finding {
	points := sinceStart(l, history)
	hang := j.hungVM(l, points)
	if hang == nil {
		hang = j.stalledWrites(l, points)
	}
	out := []*Finding{hang}
	if l.AgentUnresponsive() {
		out = append(out, j.guestAgent(l.Row.Subject(), l))
	}
	return out
}

// sinceStart returns the samples of a VM's current run that have I/O figures.
func sinceStart(l model.GuestLook, history []parse.HistoryPoint) []parse.HistoryPoint {
	started := l.Now.Add(-time.Duration(model.ValueOr(l.Row.UptimeS, 0)) * time.Second)
	return show.Only(history, func(p parse.HistoryPoint) bool {
		return p.NetOut != nil && p.DiskWrite != nil && p.Time.After(started)
	})
}

// finalSilence returns the start of the silent samples at the end, or the zero time if they span
// less than an hour. wasSteady is set if there are earlier samples and none of them is silent.
func finalSilence(points []parse.HistoryPoint, silent func(parse.HistoryPoint) bool) (since time.Time, wasSteady bool) {
	first := len(points)
	for first > 0 && silent(points[first-1]) {
		first--
	}
	if first == len(points) || points[len(points)-1].Time.Sub(points[first].Time) < time.Hour {
		return time.Time{}, false
	}
	return points[first].Time, first > 1 && !slices.ContainsFunc(points[:first], silent)
}

// stalledWrites reports a VM whose storage driver hangs. Its kernel still answers on the network.
func (j Judge) stalledWrites(l model.GuestLook, points []parse.HistoryPoint) *Finding {
	since, wasSteady := finalSilence(points, func(p parse.HistoryPoint) bool { return *p.DiskWrite == 0 })
	if !wasSteady || !l.AgentWorked {
		return nil
	}
	subject := l.Row.Subject()
	summary := "probably frozen: its steady disk writes stopped " + show.Long(int64(l.Now.Sub(since).Seconds())) + " ago"
	f := j.Find("GUEST_FROZEN", "", subject, summary, fact("since", show.At(since.Unix()))).ofSubject("is").goneSilent().
		detail("Its guest agent is not responding.").
		explains(hangCause(subject))
	advice := "Check the VM's storage, and open {vmid} → Console. If the VM does not respond, reset it."
	if strings.HasPrefix(l.Config.Current.OSType, "w") {
		advice += " If Windows logged event 129 (reset to device), update its VirtIO drivers."
	}
	return f.advise(advice)
}

func (j Judge) hungVM(l model.GuestLook, points []parse.HistoryPoint) *Finding {
	since, wasSteady := finalSilence(points, func(p parse.HistoryPoint) bool { return *p.NetOut == 0 && *p.DiskWrite == 0 })
	if !l.MayHang() || since.IsZero() {
		return nil
	}
	// An idle VM can be silent for hours, and passthrough devices have no counters.
	shouldBeHeard := (l.KeepsCoreBusy() || l.AgentWorked) && len(l.Config.Current.NICs) > 0
	if !wasSteady && !shouldBeHeard {
		return nil
	}
	subject := l.Row.Subject()
	summary := "probably frozen: no network traffic or disk writes for " + show.Long(int64(l.Now.Sub(since).Seconds()))
	f := j.Find("GUEST_FROZEN", "", subject, summary, fact("since", show.At(since.Unix()))).ofSubject("is").goneSilent().explains(hangCause(subject))
	f.mayFollowFrom(bootCause(subject))
	if l.KeepsCoreBusy() {
		f.detail("CPU usage is " + show.Percent(l.Row.CPURatio) + ".")
	}
	if l.AgentUnresponsive() {
		f.detail("Its guest agent is not responding.")
	}
	return f
}
