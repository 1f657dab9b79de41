package judge

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// hungShares reports the mounts of a server that is not responding, with what they block.
func hungShares(t *Target, server string, mounts []parse.Mount, history eventSeries) *Finding {
	recovered := history.of(allowlist.EventShareOK).last().Time
	stalls := history.since(max(recovered, nodeBootTime(t)))
	began := history.last().Time
	if i := slices.IndexFunc(stalls.events, func(e parse.JournalEvent) bool { return e.Kind != allowlist.EventShareOK }); i >= 0 {
		began = stalls.events[i].Time
	}
	backup := stuckBackup(t, mounts, began)
	// A backup NAS may be turned off between runs. STORAGE_INACTIVE decides whether that matters.
	inUse := slices.ContainsFunc(mounts, func(m parse.Mount) bool {
		forGuests := slices.ContainsFunc(storageContent(t, m), holdsGuestDisks) || len(bindMountUsers(t, m.Target)) > 0
		return forGuests || !isInactiveStorage(t, m)
	})
	severity := Critical
	if !inUse && backup == nil {
		severity = Info
	}
	targets := show.Each(mounts, func(m parse.Mount) string { return show.ID(m.Target) })
	summary := fmt.Sprintf("file server %s is not responding, so %s hangs", show.ID(server), show.Few(targets))
	f := staleMount(t, severity, summary, history.last().Time)
	for _, m := range mounts {
		f.explains(nodeMountCause(t.Subject, m.Target))
	}
	f.explains(loadCause("io", t.Subject))
	if backup != nil {
		f.detail("The backup that started at " + nodeTime(t, backup.Start) + " is probably stuck on it.").explains(stuckBackupCause(t.Subject))
	}
	advice := "Check the file server and the network path to it. Blocked processes continue when it answers again."
	if address, err := netip.ParseAddr(server); err == nil && overlayRange.Contains(address) {
		advice += " Its address is in the range that Tailscale uses, so check the VPN first."
	}
	return f.remedy(Remedy{Advice: advice, Commands: []Command{onNode("ping", "-c3", operand(server))}})
}

func holdsGuestDisks(content string) bool { return content == "images" || content == "rootdir" }

func isInactiveStorage(t *Target, m parse.Mount) bool {
	report, isStorage := storageReport(t, m.Target)
	return isStorage && report == nil
}

// storageContent returns the content types of the storages at or below a mount point.
func storageContent(t *Target, m parse.Mount) []string {
	if t.Files == nil {
		return nil
	}
	var content []string
	for _, storage := range t.Files.Storages {
		if storageMounts+storage.ID == m.Target || strings.HasPrefix(storage.Path+"/", m.Target+"/") {
			content = append(content, storage.Content...)
		}
	}
	return content
}

// stuckBackup returns a backup task that was running when a share for backups stalled, and
// still is. The task list does not name a backup's storage.
func stuckBackup(t *Target, mounts []parse.Mount, stalled int64) *parse.Task {
	forBackups := slices.ContainsFunc(mounts, func(m parse.Mount) bool { return slices.Contains(storageContent(t, m), "backup") })
	if !forBackups {
		return nil
	}
	log, _ := TasksSource.Try(t)
	for _, task := range log.Tasks {
		if task.Type == "vzdump" && task.Runs(nodeBootTime(t)) && task.Start <= stalled {
			return &task
		}
	}
	return nil
}

// LinkLongBackups lists a node's long-running backups under a hung share that blocks them.
func LinkLongBackups(t *Target, findings []*Finding) {
	for _, f := range findings {
		if f != nil && f.Code == "TASK_LONG" && f.Key == "vzdump" {
			f.mayFollowFrom(stuckBackupCause(t.Subject))
		}
	}
}
