package judge

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:     "TASK_FAILED",
		Severity: Warning,
		Keyed:    true,
		Event:    true,
		Why:      "A Proxmox task ended with an error.",
		Detection: "Reads the last 48 hours of tasks, and known error phrases from the logs of failed ones. Critical " +
			"after three failures in a row. Information only if a later task settled it, or if it was " +
			"cancelled or left nothing behind.",
		Notes: "A successful retry, a stop after a failed shutdown, or the guest's removal " +
			"settles a task. It is also information for a request that Proxmox never grants, " +
			"such as shrinking a disk; for a download or upload, unless the storage refused " +
			"the write; and for a creation, if a later one on the node succeeded, its error " +
			"is unknown, or its VMID was taken or locked.\n" +
			"The most specific phrase is shown, ahead of errors from the cleanup. Without " +
			"one, the next step prints the log, or is a debug start for an LXC guest.\n" +
			"Known reasons for any task: no space, memory or quorum; a lock; a timeout of SSH " +
			"or of a storage lock; an unwritable /etc/pve; a storage that is offline, " +
			"read-only, suspended or damaged, or whose plugin is missing.\n" +
			"For a start: hookscript; missing volume, ISO image, bridge or device; VLAN and " +
			"MTU. For a VM also KVM, CPU type, machine version, NUMA, firmware, TPM, PCI " +
			"passthrough, rejected QEMU options, locked or corrupt images, and a ZFS pool " +
			"imported too late. For an LXC guest also mount points, network setup, ID mapping, " +
			"AppArmor, custom lxc lines, cgroup limits, and an init program that cannot run.\n" +
			"For a migration or replication: SSH login, migration network, local snapshots or " +
			"devices, linked clones, encrypted ZFS, an older target, a conflicting volume. " +
			"For replication also no common snapshot, differing pool features, and shell " +
			"output on the target.\n" +
			"For a snapshot or rollback: unsupported storage, newer snapshots, a busy or " +
			"missing volume, a snapshot that replication needs. For a restore or creation: " +
			"damaged or renamed archive, missing chunk, encryption key, permissions, " +
			"unsupported OS release. For a disk move: unreadable source, differing sizes, " +
			"unsupported I/O mode. For ACME: failed challenge, port 80 in use, DNS plugin, " +
			"rate limit.\n" +
			"A task is listed under the stale lock, inactive storage or uncreated bridge that " +
			"it ran into. If the bridge exists now, the guests that failed on it are one " +
			"item. An LXC guest's error names no bridge, so it counts if another guest missed " +
			"the bridge within ten minutes, or several on it failed at boot.\n" +
			"Leads are the Proxmox packages upgraded since the last success and, for a start, " +
			"configuration edits. If a VM last started before an upgrade of the kernel, QEMU " +
			"or the UEFI firmware that can cause its error, the next step is the previous " +
			"version. A kernel counts only once the node has booted since, and a missing " +
			"firmware file needs no earlier start.",
		Remedy: &Remedy{
			Advice: "Read the task log under {node} → Task History.",
		},
	}, Rule{
		Code:      "TASK_WARNINGS",
		Severity:  Info,
		Keyed:     true,
		Event:     true,
		Why:       "A task succeeded but logged warnings.",
		Detection: "Reads the status of the latest task of each type in the last 48 hours.",
		Remedy: &Remedy{
			Advice: "Read the task log under {node} → Task History.",
		},
	}, Rule{
		Code:      "UPDATES_REFRESH_FAILED",
		Severity:  Warning,
		Group:     groupUpdates,
		Why:       "The package lists could not be refreshed, so new updates are not seen.",
		Detection: "The latest aptupdate task failed. The reason comes from its log.",
		Notes: "The nightly refresh discards APT's output. Unless the cause is an inaccessible " +
			"enterprise repository, it appears only after a manual refresh. A rejected " +
			"repository's host is named only if it is a standard Proxmox or Debian server; " +
			"other hosts, paths and credentials stay on the node.",
		Remedy: &Remedy{
			Advice:   "Refresh the package lists to see which repository fails.",
			Commands: []Command{onNode("pvesh", "create", "/nodes/{node}/apt/update")},
		},
	})
}

// TaskFindings checks tasks, which must be sorted newest first. Tasks of one type
// on one target give at most one finding of each code.
func (j Judge) TaskFindings(rows []model.Task) []*Finding {
	type target struct{ subject, taskType, id string }
	var order []target
	series := map[target][]model.Task{}
	for i, r := range rows {
		if model.IsConsole(r.Type) {
			continue
		}
		r.Settled = r.Settled || createdSince(r, rows[:i])
		key := target{r.Subject(), r.Type, r.ID}
		if series[key] == nil {
			order = append(order, key)
		}
		series[key] = append(series[key], r)
	}
	var found []*Finding
	for _, key := range order {
		found = append(found, j.taskSeries(series[key])...)
	}
	return worstPerKey(found)
}

func isCreation(t model.Task) bool { return model.TaskAction(t.Type) == "create" }

// createdSince reports whether a failed creation was followed by a successful one on the same
// node. A second attempt often uses another VMID.
func createdSince(t model.Task, later []model.Task) bool {
	return isCreation(t) && t.Result == parse.TaskFailed && slices.ContainsFunc(later, func(other model.Task) bool {
		succeeded := other.Result == parse.TaskOK || other.Result == parse.TaskWarnings
		return succeeded && other.Type == t.Type && other.Node == t.Node && other.Cluster == t.Cluster
	})
}

func (j Judge) taskSeries(tasks []model.Task) []*Finding {
	var found []*Finding
	var ended []model.Task
	for _, t := range tasks {
		if t.Result != parse.TaskRunning {
			ended = append(ended, t)
		} else if t.DurationS != nil {
			found = append(found, j.taskLong(t, tasks))
		}
	}
	if len(ended) == 0 {
		return found
	}
	last := ended[0]
	if failed := show.Only(ended, func(t model.Task) bool { return t.Result == parse.TaskFailed }); len(failed) > 0 {
		found = append(found, j.taskFailed(failed, last))
	}
	if last.Result == parse.TaskWarnings {
		count := int(model.ValueOr(last.Warnings, 0))
		summary := fmt.Sprintf("%s finished with %s at %s", taskLabel(last), show.Many(count, "warning"), last.EndedAt)
		found = append(found, j.Find("TASK_WARNINGS", "", last.Subject(), summary, fact("warnings", fmt.Sprint(count))).keyed(last.Type))
	}
	return found
}

func taskLabel(t model.Task) string {
	label := "the " + show.ID(model.TaskAction(t.Type)) + " task"
	if t.ID != "" {
		label += " for " + show.ID(t.ID)
	}
	return label
}

func (j Judge) taskFailed(failed []model.Task, last model.Task) *Finding {
	t := failed[0]
	failedAt := cmp.Or(t.EndedAt, t.StartedAt)
	evidence := []Evidence{fact("at", failedAt), fact("node", t.Node)}
	settled := t.Settled || last.Result == parse.TaskOK || last.Result == parse.TaskWarnings
	switch {
	case settled && (t.Type == "vzdump" || t.Type == "aptupdate"):
		return nil
	case t.Type == "vzdump":
		return j.backupTaskFailed(t, evidence).failingSinceTask(failedAt)
	case t.Type == "aptupdate":
		return j.refreshFailed(t, evidence).failingSinceTask(failedAt)
	}

	unsettled := show.Only(failed, func(t model.Task) bool { return !t.Settled })
	inARow := len(unsettled)
	severity := Warning
	summary := taskLabel(t) + " failed"
	switch {
	case settled, harmlessFailure(t):
		severity = Info
	case inARow >= 3:
		severity = Critical
		summary += fmt.Sprintf(" %d times", inARow)
	}
	if len(unsettled) > 1 {
		failedAt = unsettled[len(unsettled)-1].StartedAt
		evidence = append(evidence, fact("first_at", failedAt))
	}
	summary += ": " + failureReason(t)
	f := j.Find("TASK_FAILED", severity, t.Subject(), summary, append(evidence, fact("times", fmt.Sprint(len(failed))))...).keyed(t.Type)
	f.failingSinceTask(failedAt)
	if settled {
		return f.detail("A later task succeeded.")
	}
	joinTaskToCause(f, t)
	return withFailureRemedy(f.detail(describeLead(t.Lead)), t)
}

// harmlessStatus matches Proxmox's errors for a cancelled or redundant request.
var harmlessStatus = regexp.MustCompile(`(interrupted by signal|received interrupt|^(VM|CT) \d+ (already|not) running)$`)

// harmlessFailure reports whether a failed task leaves nothing to repair. Certificate
// renewal is retried daily, and CERT_EXPIRING warns in time.
func harmlessFailure(t model.Task) bool {
	kind := failureKind(t)
	switch {
	case harmlessStatus.MatchString(t.Message), slices.Contains(refusedRequests, kind):
		return true
	case isCreation(t): // most known errors will stop the next attempt too
		return kind == "" || slices.Contains(passingFaults, kind)
	}
	oneOff := []string{"acmerenew", "download", "imgcopy", "push_file", "pull_file", "pbs-download"}
	return slices.Contains(oneOff, t.Type) && !slices.Contains(storageDefects, kind)
}

var (
	// refusedRequests ask for something that Proxmox never does, and change nothing.
	refusedRequests = []allowlist.FailureKind{allowlist.FailureShrink, allowlist.FailureTemplate}
	// passingFaults concern one request, not the node.
	passingFaults = []allowlist.FailureKind{allowlist.FailureExists, allowlist.FailureLockTimeout, allowlist.FailureLocked, allowlist.FailureHibernated, allowlist.FailureMounted}
	// storageDefects will stop the next download or upload too.
	storageDefects = []allowlist.FailureKind{allowlist.FailurePermission, allowlist.FailureFilesystem, allowlist.FailureShare}
)

func failureReason(t model.Task) string {
	if parse.PreStartStatus(t.Causes) == parse.HookMountFailed {
		return "a volume could not be mounted (pre-start hook status 32)"
	}
	if failureKind(t) == allowlist.FailureTimeout && t.Cause != "" { // the phrase does not name the command
		return "a command timed out (" + show.Quote(t.Message) + ")"
	}
	if failureKind(t) == allowlist.FailureInitExec {
		return "the guest's init program could not be run"
	}
	reason := show.Quote(cmp.Or(t.Cause, t.Message))
	if len(t.Causes) > 1 && t.Causes[0].Kind == allowlist.FailureHook {
		reason += ", " + show.Quote(t.Causes[1].Text)
	}
	return reason
}

func describeLead(lead model.TaskLead) string {
	changes := describeUpgrades(lead.Upgrades)
	if edit := lead.ConfigEdit; edit != nil {
		changes = append(changes, show.ID(edit.User)+" edited the configuration")
	}
	if changes == nil {
		return ""
	}
	return "Possibly related: " + strings.Join(changes, " and ") + " before the first failure."
}

func (j Judge) backupTaskFailed(t model.Task, evidence []Evidence) *Finding {
	if len(t.Guests) > 0 || t.MadeUp {
		return nil // reported for each guest, or all were backed up since
	}
	f := j.backupFailed(t.Subject(), "the last backup task failed: "+show.Quote(t.Message), evidence...)
	f.needsStorage(t.Cluster, parse.UnavailableStorage(t.Message))
	if t.Message == parse.TaskStatusUnexpected {
		return f.detail("It was killed, or timed out waiting for another backup to release the vzdump lock.")
	}
	cause := parse.BackupTaskCause(t.Message)
	f.explainBackupError(cause, t.Message)
	if cause == parse.BackupHookFailed && t.BackedUp { // the status is sent without the script's arguments
		f.detail("It failed in phase job-end or job-abort, after a backup was written.")
	}
	return f.detail(describeLead(t.Lead))
}

var refreshReasons = map[allowlist.FailureKind]string{
	allowlist.FailureDNS:        "a repository's name does not resolve",
	allowlist.FailureAuth:       "a repository requires a subscription (401 Unauthorized)",
	allowlist.FailureRepository: "a repository has no Release file",
	allowlist.FailureSigningKey: "a repository's signing key is missing or expired",
}

func (j Judge) refreshFailed(t model.Task, evidence []Evidence) *Finding {
	reason := failureReason(t)
	if len(t.Causes) > 0 {
		reason = cmp.Or(refreshReasons[t.Causes[0].Kind], reason)
	}
	f := j.Find("UPDATES_REFRESH_FAILED", "", t.Subject(), "refreshing the package lists failed: "+reason, evidence...)
	return withRepositoryHosts(withFailureRemedy(f, t), t)
}
