package parse

import (
	"regexp"
	"strconv"
	"strings"
)

// A PBSTask identifies a task on a backup server.
type PBSTask struct {
	Kind  PBSJobKind
	Store string
	// Job is the ID of the verify job that ran, if one did.
	Job string
	// Part is the namespace, group or snapshot to which any other verification was limited.
	Part    string
	Started int64 // Unix seconds

	upid string // tells apart tasks that started in the same second
}

// A PBSEvent is something that a task logged.
type PBSEvent int

const (
	// PBSDamaged is a failed verification. Without a snapshot, it is the result of the task.
	PBSDamaged PBSEvent = iota + 1
	// PBSVerifying is the start of a snapshot's verification.
	PBSVerifying
	// PBSRemoving is the start of a snapshot's removal.
	PBSRemoving
	// PBSLeftOut means that a verification did not read every snapshot within its scope.
	PBSLeftOut
	PBSChunkMissing
	PBSEndedOK
	PBSEndedWithWarnings
)

// A PBSLogEntry is one event in a task's log.
type PBSLogEntry struct {
	Task  PBSTask
	Event PBSEvent
	// Snapshot is TYPE/ID/TIME, without the namespace.
	Snapshot string
}

const (
	pbsSnapshotName = `((?:vm|ct|host)/[\w.-]+/[0-9T:-]+Z)`
	pbsUPID         = `(UPID:[^:]+(?::[0-9A-F]+){4}:)([\w-]+):([^:]*):`
)

var (
	pbsTaskLogLine  = regexp.MustCompile(`^/var/log/proxmox-backup/tasks/[0-9A-F]{2}/` + pbsUPID + `[^:]*::(.+)$`)
	pbsTaskListLine = regexp.MustCompile(`^/var/log/proxmox-backup/tasks/(?:active|archive):` + pbsUPID + `$`)
	pbsEscape       = regexp.MustCompile(`\\x[0-9a-f]{2}`)
)

var pbsEvents = []struct {
	phrase *regexp.Regexp
	event  PBSEvent
}{
	{regexp.MustCompile(`^TASK OK$`), PBSEndedOK},
	{regexp.MustCompile(`^TASK WARNINGS$`), PBSEndedWithWarnings},
	{regexp.MustCompile(`^TASK ERROR: verification failed - please$`), PBSDamaged},
	{regexp.MustCompile(`^` + pbsSnapshotName + `$`), PBSDamaged},
	{regexp.MustCompile(`^verify [\w.-]+:` + pbsSnapshotName + `$`), PBSVerifying},
	{regexp.MustCompile(`^(?:remove|delete vanished snapshot) ` + pbsSnapshotName + `$`), PBSRemoving},
	{regexp.MustCompile(`^` + pbsSnapshotName + ` remove$`), PBSRemoving},
	{regexp.MustCompile(`^(?:SKIPPED: verify|limiting to backups|unable to list backups|error on iterating groups)$`), PBSLeftOut},
	{regexp.MustCompile(`^unable to access non-existent chunk$`), PBSChunkMissing},
}

// PBSTaskLogs reads the output of pbs-verify-failures, pbs-task-ends and pbs-snapshot-events
// (Proxmox Backup Server 4.2). A task list contributes only failed verifications.
//
//	/var/log/proxmox-backup/tasks/2F/UPID:pbs:000003A1:00000C2F:0000001B:6B0B8E29:verify:main:root@pam::TASK OK
//	/var/log/proxmox-backup/tasks/archive:UPID:pbs:000003A1:00000C2F:0000001B:6B0B8E29:verify:main:
func PBSTaskLogs(out []byte) ([]PBSLogEntry, []Note, error) {
	var entries []PBSLogEntry
	notes, err := checkLines("backup server task logs", "TASK-LOG:PHRASE", out, func(line string) bool {
		var entry PBSLogEntry
		m := pbsTaskLogLine.FindStringSubmatch(line)
		if m != nil {
			entry.Event, entry.Snapshot = pbsEventOf(m[4])
		} else if m = pbsTaskListLine.FindStringSubmatch(line); m != nil {
			entry.Event = PBSDamaged
		}
		if entry.Event == 0 || pbsTaskStart(m[1]) == nil {
			return false
		}
		if entry.Task = pbsTaskOf(m[1], m[2], m[3]); entry.Task.Store != "" {
			entries = append(entries, entry)
		}
		return true
	})
	return entries, notes, err
}

func pbsEventOf(phrase string) (event PBSEvent, snapshot string) {
	for _, known := range pbsEvents {
		if m := known.phrase.FindStringSubmatch(phrase); m != nil {
			return known.event, strings.Join(m[1:], "")
		}
	}
	return 0, ""
}

// pbsUnescape decodes a task's ID, which is escaped like the name of a systemd unit.
func pbsUnescape(id string) string {
	return pbsEscape.ReplaceAllStringFunc(strings.ReplaceAll(id, "-", "/"), func(escape string) string {
		code, _ := strconv.ParseUint(escape[2:], 16, 8)
		return string(rune(code))
	})
}

// pbsTaskOf decodes a task's type and ID. The store is empty for a type that is not known.
func pbsTaskOf(upid, taskType, id string) PBSTask {
	store, rest, _ := strings.Cut(pbsUnescape(id), ":")
	task := PBSTask{Store: store, Started: pbsTaskStart(upid).Unix(), upid: upid}
	switch taskType {
	case "garbage_collection":
		task.Kind = PBSGarbageCollection
	case "prune", "prunejob":
		task.Kind = PBSPrune
	case "verificationjob":
		task.Kind, task.Job = PBSVerify, rest
	case "verify", "verify_group", "verify_snapshot":
		task.Kind, task.Part = PBSVerify, rest
	case "syncjob": // REMOTE:REMOTE-STORE:STORE:NAMESPACE:JOB
		_, local, _ := strings.Cut(rest, ":")
		task.Kind = PBSSync
		task.Store, _, _ = strings.Cut(local, ":")
	default:
		return PBSTask{}
	}
	return task
}
