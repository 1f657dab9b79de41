package judge

import (
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/model/impact"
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
		Code:      "MOUNT_STALE",
		Severity:  Critical,
		Path:      impact.Path{At: impact.Mounts, Effect: impact.Breaks},
		Excusable: true,
		Priority:  priorityStorage,
		Keyed:     true,
		Why:       "Every process that touches a share hangs while its server does not respond.",
		Detection: "The kernel's last message about a mounted NFS or SMB server is that it does not respond. The " +
			"share itself is never accessed. Information only for an inactive backup storage that blocks " +
			"no backup. A warning if it recovered, but stalled five times in a day, or if the kernel lists an " +
			"SMB share outside /mnt/pve as disconnected.",
		Notes: "The inactive storage, and a backup that is stuck on it, are listed under this " +
			"finding. A server that has been down for over seven days without a new message " +
			"is no longer reported.",
		Remedy: &Remedy{
			Advice: "Check the file server and the network path to it.",
		},
	}, Rule{
		Code:      "MOUNT_MISSING",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Mounts, Effect: impact.Breaks},
		During:    impact.Down,
		Excusable: true,
		Priority:  priorityStorage,
		Keyed:     true,
		Why:       "Guests see an empty directory, and anything written there fills the filesystem below.",
		Detection: "A share or nofail disk in /etc/fstab is not mounted. Information only for a nofail entry that no " +
			"LXC guest bind-mounts, unless it is one of several numbered disks beside a mergerfs pool.",
		Remedy: &Remedy{
			Advice:   "Mount it, then restart the LXC guests that use it.",
			Commands: []Command{onNode("mount", "{key}")},
		},
	}, Rule{
		Code:     "FSTAB_BLOCKS_BOOT",
		Severity: Warning,
		During:   impact.Down,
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
		findings = append(findings, stalledServer(t, server, history).keyed(server).needsServer(server))
	}
	for _, entry := range missingMounts(t) {
		f := unmountedEntry(t, entry).keyed(entry.Target)
		explainMountFailure(t, f, entry.Target)
		findings = append(findings, f.explains(nodeMountCause(t.Subject, entry.Target)))
	}
	return worstPerKey(append(findings, disconnectedShares(t)...))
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

func reportedAfter(report *parse.RRDStorage, unix int64) bool {
	const margin = 60 // seconds; a report can be in flight when the server stalls
	return report != nil && report.Time != nil && *report.Time > unix+margin
}
