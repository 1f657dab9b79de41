package judge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:            "node-mounts",
		Title:         "Network shares and fstab",
		Scope:         ScopeNode,
		Requires:      []Input{MountsSource},
		Uses:          []Input{nodeConfigSource, journalSource},
		HostOnly:      true,
		BackupServers: true,
	}, checkNodeMounts, Rule{
		Code:     "MOUNT_STALE",
		Severity: Critical,
		Priority: priorityStorage,
		Keyed:    true,
		Why:      "Every process that touches a share hangs while its server does not respond.",
		Detection: "The kernel's last message about a mounted NFS or SMB server is that it does not respond. The " +
			"share itself is never accessed. Information only for an inactive backup storage that blocks " +
			"no backup. A warning if it recovered, but stalled five times in a day, or if the kernel lists an " +
			"SMB share outside /mnt/pve as disconnected.",
		Remedy: &Remedy{
			Advice: "Check the file server and the network path to it.",
		},
	}, Rule{
		Code:     "MOUNT_MISSING",
		Severity: Warning,
		Priority: priorityStorage,
		Keyed:    true,
		Why:      "Guests see an empty directory, and anything written there fills the filesystem below.",
		Detection: "A share or nofail disk in /etc/fstab is not mounted. Information only for a nofail entry that no " +
			"container bind-mounts, unless it is one of several numbered disks beside a mergerfs pool.",
		Remedy: &Remedy{
			Advice:   "Mount it, then restart the containers that use it.",
			Commands: []Command{onNode("mount", "{key}")},
		},
	}, Rule{
		Code:     "FSTAB_BLOCKS_BOOT",
		Severity: Warning,
		Priority: priorityStorage,
		Keyed:    true,
		Why: "If a required disk in /etc/fstab is missing at boot, the node stops in emergency mode, without " +
			"SSH.",
		Detection: "A local filesystem in /etc/fstab has neither nofail nor noauto, and is not mounted.",
		Remedy: &Remedy{
			Advice: "Mount it. If the disk is gone or removable, delete its line in /etc/fstab or add the nofail " +
				"option.",
			Commands: []Command{onNode("mount", "{key}")},
		},
	})
}

const shareStallsPerDay = 5

func checkNodeMounts(t *Target) []*Finding {
	var findings []*Finding
	events := journalEvents(t, allowlist.EventShareStalled, allowlist.EventShareTimeout, allowlist.EventShareOK)
	for server, history := range events.byName() {
		findings = append(findings, stalledServer(t, server, history).keyed(server))
	}
	for _, entry := range nodeConfigSource.Get(t).Fstab {
		f := unmountedEntry(t, entry).keyed(entry.Target)
		explainMountFailure(t, f, entry.Target)
		findings = append(findings, f.explains(nodeMountCause(t.Subject, entry.Target)))
	}
	return worstPerKey(append(findings, disconnectedShares(t)...))
}

var disconnectedSharesSource = NewSource("smb-disconnected", parse.DisconnectedShares)

// disconnectedShares covers SMB outages that the journal misses: the kernel logs one timeout at
// most, and then reconnects silently. Storages are left to pvestatd.
func disconnectedShares(t *Target) []*Finding {
	mounts := show.Only(MountsSource.Get(t), func(m parse.Mount) bool {
		return m.IsSMB() && !strings.HasPrefix(m.Target, storageMounts)
	})
	if len(mounts) == 0 {
		return nil
	}
	shares, _ := disconnectedSharesSource.Read(t)
	targetsByServer := map[string][]string{}
	for _, share := range shares {
		for _, m := range show.Only(mounts, share.IsSourceOf) {
			targetsByServer[share.Server] = show.AppendOnce(targetsByServer[share.Server], show.ID(m.Target))
		}
	}
	var findings []*Finding
	for server, targets := range targetsByServer {
		summary := fmt.Sprintf("SMB server %s is disconnected, so %s cannot be used", show.ID(server), show.Few(targets))
		findings = append(findings, t.Judge.Find("MOUNT_STALE", Warning, t.Subject, summary).keyed(server))
	}
	return findings
}

func stalledServer(t *Target, server string, history eventSeries) *Finding {
	last := history.last()
	var mounts []parse.Mount
	answersAgain := false
	for _, m := range MountsSource.Get(t) {
		fromServer := m.Address == server || strings.HasPrefix(m.Source, server+":") || strings.HasPrefix(m.Source, "//"+server+"/")
		// A soft mount fails instead of hanging, which STORAGE_INACTIVE says well enough.
		failsCleanly := isInactiveStorage(t, m) && last.Kind != allowlist.EventShareStalled
		if fromServer && !failsCleanly {
			mounts = append(mounts, m)
			report, _ := storageReport(t, m.Target)
			answersAgain = answersAgain || reportedAfter(report, last.Time)
		}
	}
	// Only a hard NFS mount logs its recovery. Others repeat their timeout while in use.
	down := last.Kind == allowlist.EventShareStalled || last.Kind == allowlist.EventShareTimeout && history.ongoing(t)
	if down && len(mounts) > 0 && last.Time >= nodeBootTime(t) {
		if answersAgain { // a forced remount logs no recovery
			return history.episodes().report(t, "MOUNT_STALE", Warning, t.Subject, "file server "+show.ID(server)+" stopped responding").
				detail("Its storage is active again.")
		}
		return hungShares(t, server, mounts, history)
	}
	// Every waiting request logs its own recovery.
	episodes := history.of(allowlist.EventShareOK).episodes()
	if episodes.busiestDay() < shareStallsPerDay {
		return nil
	}
	return episodes.report(t, "MOUNT_STALE", Warning, t.Subject, "NFS server "+show.ID(server)+" stalled and recovered")
}

func staleMount(t *Target, severity Severity, summary string, lastAt int64) *Finding {
	return t.Judge.Find("MOUNT_STALE", severity, t.Subject, summary, fact("last_at", show.At(lastAt)))
}

// storageMounts is where Proxmox VE mounts its network storages.
const storageMounts = "/mnt/pve/"

// storageReport returns pvestatd's report on the storage at a mount point, or nil if it is inactive.
func storageReport(t *Target, target string) (report *parse.RRDStorage, isStorage bool) {
	id, isStorage := strings.CutPrefix(target, storageMounts)
	if !isStorage || t.View.State == nil {
		return nil, false
	}
	return t.View.State.RRD.Storages[parse.StorageOn{Node: t.Node, Storage: id}], true
}

func reportedAfter(report *parse.RRDStorage, unix int64) bool {
	const margin = 60 // seconds; a report can be in flight when the server stalls
	return report != nil && report.Time != nil && *report.Time > unix+margin
}

func unmountedEntry(t *Target, entry parse.NodeFstabEntry) *Finding {
	mounted := slices.ContainsFunc(MountsSource.Get(t), func(m parse.Mount) bool { return m.Target == entry.Target })
	if mounted || entry.OnDemand || bootedWithin(t, 2*time.Minute) {
		return nil
	}
	summary := show.ID(entry.Target) + " is in /etc/fstab but not mounted"
	users := bindMountUsers(t, entry.Target)
	var f *Finding
	switch {
	case !entry.Network && !entry.NoFail:
		f = t.Judge.Find("FSTAB_BLOCKS_BOOT", "", t.Subject, summary).detail("If its disk is missing, the next boot stops in emergency mode.")
	case entry.NoFail && len(users) == 0 && !likelyMergerfsBranch(t, entry.Target):
		f = t.Judge.Find("MOUNT_MISSING", Info, t.Subject, summary)
	default:
		f = t.Judge.Find("MOUNT_MISSING", "", t.Subject, summary)
	}
	if len(users) > 0 {
		f.detail("It is bind-mounted into " + show.Few(users) + ".")
	}
	return f
}

// likelyMergerfsBranch guesses from names such as /mnt/disk1 and /mnt/disk2, because a pool's
// branches are in the source field of fstab, which is not read.
func likelyMergerfsBranch(t *Target, target string) bool {
	mounts := MountsSource.Get(t)
	hasPool := slices.ContainsFunc(mounts, func(m parse.Mount) bool { return m.Type == "fuse.mergerfs" })
	hasSibling := slices.ContainsFunc(mounts, func(m parse.Mount) bool { return unnumbered(m.Target) == unnumbered(target) })
	return hasPool && hasSibling
}

func bindMountUsers(t *Target, target string) []string {
	var users []string
	for _, g := range t.Guests {
		var sources []string
		for _, disk := range g.Config.Current.Disks {
			sources = append(sources, disk.Source)
		}
		for _, mount := range g.Config.Current.Mounts {
			sources = append(sources, mount.Source)
		}
		if slices.ContainsFunc(sources, func(source string) bool { return strings.HasPrefix(source+"/", target+"/") }) {
			users = append(users, show.Guest(g.Row.Type, g.Row.VMID, g.Row.Name))
		}
	}
	return users
}
