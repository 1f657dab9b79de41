package judge

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/estate"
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
		Remedy: &Remedy{
			Advice:   "Refresh the package lists to see which repository fails.",
			Commands: []Command{onNode("pvesh", "create", "/nodes/{node}/apt/update")},
		},
	})
}

// TaskFindings checks tasks, which must be sorted newest first. Tasks of one type
// on one target give at most one finding of each code.
func (j Judge) TaskFindings(rows []estate.Task) []*Finding {
	type target struct{ subject, taskType, id string }
	var order []target
	series := map[target][]estate.Task{}
	for i, r := range rows {
		if estate.IsConsole(r.Type) {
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

func isCreation(t estate.Task) bool { return estate.TaskAction(t.Type) == "create" }

// createdSince reports whether a failed creation was followed by a successful one on the same
// node. A second attempt often uses another VMID.
func createdSince(t estate.Task, later []estate.Task) bool {
	return isCreation(t) && t.Result == parse.TaskFailed && slices.ContainsFunc(later, func(other estate.Task) bool {
		succeeded := other.Result == parse.TaskOK || other.Result == parse.TaskWarnings
		return succeeded && other.Type == t.Type && other.Node == t.Node && other.Cluster == t.Cluster
	})
}

func (j Judge) taskSeries(tasks []estate.Task) []*Finding {
	var found []*Finding
	var ended []estate.Task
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
	if failed := show.Only(ended, func(t estate.Task) bool { return t.Result == parse.TaskFailed }); len(failed) > 0 {
		found = append(found, j.taskFailed(failed, last))
	}
	if last.Result == parse.TaskWarnings {
		count := int(estate.ValueOr(last.Warnings, 0))
		summary := fmt.Sprintf("%s finished with %s at %s", taskLabel(last), show.Many(count, "warning"), last.EndedAt)
		found = append(found, j.Find("TASK_WARNINGS", "", last.Subject(), summary, fact("warnings", fmt.Sprint(count))).keyed(last.Type))
	}
	return found
}

func taskLabel(t estate.Task) string {
	label := "the " + show.ID(estate.TaskAction(t.Type)) + " task"
	if t.ID != "" {
		label += " for " + show.ID(t.ID)
	}
	return label
}

func (j Judge) taskFailed(failed []estate.Task, last estate.Task) *Finding {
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

	unsettled := show.Only(failed, func(t estate.Task) bool { return !t.Settled })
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
func harmlessFailure(t estate.Task) bool {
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

func failureReason(t estate.Task) string {
	if parse.PreStartStatus(t.Causes) == parse.HookMountFailed {
		return "a volume could not be mounted (pre-start hook status 32)"
	}
	if failureKind(t) == allowlist.FailureTimeout && t.Cause != "" { // the phrase does not name the command
		return "a command timed out (" + show.Quote(t.Message) + ")"
	}
	if failureKind(t) == allowlist.FailureInitExec {
		return "the container's init program could not be run"
	}
	reason := show.Quote(cmp.Or(t.Cause, t.Message))
	if len(t.Causes) > 1 && t.Causes[0].Kind == allowlist.FailureHook {
		reason += ", " + show.Quote(t.Causes[1].Text)
	}
	return reason
}

func describeLead(lead estate.TaskLead) string {
	changes := describeUpgrades(lead.Upgrades)
	if edit := lead.ConfigEdit; edit != nil {
		changes = append(changes, show.ID(edit.User)+" edited the configuration")
	}
	if changes == nil {
		return ""
	}
	return "Possibly related: " + strings.Join(changes, " and ") + " before the first failure."
}

func (j Judge) backupTaskFailed(t estate.Task, evidence []Evidence) *Finding {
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

func (j Judge) refreshFailed(t estate.Task, evidence []Evidence) *Finding {
	reason := failureReason(t)
	if len(t.Causes) > 0 {
		reason = cmp.Or(refreshReasons[t.Causes[0].Kind], reason)
	}
	f := j.Find("UPDATES_REFRESH_FAILED", "", t.Subject(), "refreshing the package lists failed: "+reason, evidence...)
	return withRepositoryHosts(withFailureRemedy(f, t), t)
}
