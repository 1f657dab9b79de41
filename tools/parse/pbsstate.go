package parse

import (
	"cmp"
	"errors"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A PBSResult is how a job's last run ended.
type PBSResult string

const (
	PBSNeverRan     PBSResult = "never_ran"
	PBSRunning      PBSResult = "running"
	PBSOK           PBSResult = "ok"
	PBSWarnings     PBSResult = "warnings"
	PBSFailed       PBSResult = "failed"
	PBSInterrupted  PBSResult = "interrupted"
	PBSUnrecognised PBSResult = "unknown"
)

// PBSJobState is the content of a job's state file.
type PBSJobState struct {
	Result  PBSResult
	Message string
	// Warnings is their number if the result is PBSWarnings.
	Warnings *int64
	// Changed is when the job was created or its schedule was edited. That is not a run.
	Changed *time.Time
	Started *time.Time
	Ended   *time.Time

	task string
}

var (
	pbsStateLine  = regexp.MustCompile(`^/var/lib/proxmox-backup/jobstates/([a-z_]+)-([^:/]+)\.json:(.*)$`)
	pbsStateKinds = map[string]PBSJobKind{
		"garbage_collection": PBSGarbageCollection, "prunejob": PBSPrune, "verificationjob": PBSVerify, "syncjob": PBSSync,
	}
	pbsResults = map[string]PBSResult{
		`"created"`: PBSNeverRan, `"started"`: PBSRunning,
		`"OK"`: PBSOK, `"Warning"`: PBSWarnings, `"Error"`: PBSFailed, `"Unknown"`: PBSInterrupted,
	}
)

// PBSJobStates reads the output of pbs-job-results, one piece of a state file per line:
//
//	/var/lib/proxmox-backup/jobstates/prunejob-daily.json:"OK"
//	/var/lib/proxmox-backup/jobstates/prunejob-daily.json:"endtime":1795910500
//	/var/log/proxmox-backup/tasks/active:UPID:pbs:000003A1:00000C2F:0000001B:6B0B8E29:
func PBSJobStates(out []byte) (map[PBSJobID]PBSJobState, []Note, error) {
	states := map[PBSJobID]PBSJobState{}
	active := map[string]bool{}
	notes, err := checkLines("backup server jobs", "STATE-FILE:VALUE", out, func(line string) bool {
		if task, ok := strings.CutPrefix(line, "/var/log/proxmox-backup/tasks/active:"); ok {
			active[task] = true
			return pbsTaskStart(task) != nil
		}
		m := pbsStateLine.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		if kind, known := pbsStateKinds[m[1]]; known {
			id := PBSJobID{kind, m[2]}
			states[id] = states[id].with(m[3])
		}
		return true
	})
	if err != nil {
		return nil, nil, err
	}
	for id, state := range states {
		switch {
		case !state.complete():
			state.Result = PBSUnrecognised
		case state.Result == PBSRunning && !active[state.task]: // "started" remains after a crash
			state.Result = PBSInterrupted
		}
		states[id] = state
	}
	return states, notes, nil
}

func (s PBSJobState) with(piece string) PBSJobState {
	key, value, _ := strings.Cut(piece, ":")
	switch key {
	case "UPID":
		s.task = piece
		s.Started = pbsTaskStart(piece)
	case `"time"`, `"updated"`:
		s.Changed = unixSeconds(parseInt(value))
	case `"endtime"`:
		s.Ended = unixSeconds(parseInt(value))
	case `"count"`:
		s.Warnings = parseInt(value)
	case `"message"`:
		s.Message = pbsErrorText(value)
	default:
		if strings.HasSuffix(piece, pbsMaintenanceError) {
			s.Message = piece
		}
		s.Result = cmp.Or(pbsResults[key], s.Result)
	}
	return s
}

// pbsErrorText removes a maintenance message, and the opening quote of a path that was withheld.
func pbsErrorText(value string) string {
	text := strings.SplitAfter(strings.Trim(value, ` "\`), pbsMaintenanceError)[0]
	return strings.TrimSuffix(text, " '")
}

// Ran reports whether task is the job's last run.
func (s PBSJobState) Ran(task PBSTask) bool { return s.task != "" && s.task == task.upid }

// Finished reports whether the last run reached its end without an error.
func (s PBSJobState) Finished() bool { return s.Result == PBSOK || s.Result == PBSWarnings }

// complete reports whether the state has a result and the time that belongs to it.
func (s PBSJobState) complete() bool {
	switch s.Result {
	case "":
		return false
	case PBSNeverRan:
		return s.Changed != nil
	case PBSRunning:
		return s.Started != nil
	}
	return s.Ended != nil
}

// pbsTaskID has one more field than a Proxmox VE task ID: node, PID, process start, counter,
// and then the start time.
var pbsTaskID = regexp.MustCompile(`^UPID:[^:]+(?::[0-9A-F]+){3}:([0-9A-F]{8,10}):`)

func pbsTaskStart(upid string) *time.Time {
	m := pbsTaskID.FindStringSubmatch(upid)
	if m == nil {
		return nil
	}
	seconds, _ := strconv.ParseInt(m[1], 16, 64)
	return unixSeconds(&seconds)
}

var pbsUsageLine = regexp.MustCompile(`^(\d{1,9}):(\d{1,18}):(\d{1,18}):(\d{1,18}):(\d+):(\d+)\n?$`)

// PBSUsage reads the output of pbs-usage: the block size; total, free and available blocks;
// total and free inodes. It returns nil if the chunk store does not exist.
func PBSUsage(out []byte) (*NodeFilesystem, []Note, error) {
	if len(out) == 0 {
		return nil, nil, nil
	}
	m := pbsUsageLine.FindStringSubmatch(string(out))
	if m == nil {
		return nil, nil, errors.New("datastore usage: expected six numbers")
	}
	blockSize := *parseInt(m[1])
	total := *parseInt(m[2])
	free := *parseInt(m[3])
	available := *parseInt(m[4])
	if blockSize == 0 || total == 0 || total > math.MaxInt64/blockSize || free > total || available > free {
		return nil, nil, errors.New("datastore usage: the block counts are inconsistent")
	}
	usage := &NodeFilesystem{Size: new(total * blockSize), Used: new((total - free) * blockSize), Available: new(available * blockSize)}
	if inodes, unused := positive(parseInt(m[5])), parseInt(m[6]); inodes != nil && unused != nil && *unused <= *inodes {
		usage.Inodes = inodes
		usage.InodesUsed = new(*inodes - *unused)
	}
	return usage, nil, nil
}

var pbsChunksLine = regexp.MustCompile(`^"still-bad": ?(\d{1,18})$`)

// PBSCorruptChunks reads the output of pbs-gc-status: the number of corrupt chunks that no backup
// needs any more. It returns nil if there is no count.
func PBSCorruptChunks(out []byte) (*int64, []Note, error) {
	counts, notes, err := eachMatch("garbage collection status", `"still-bad":COUNT`, out, pbsChunksLine,
		func(m []string) *int64 { return parseInt(m[1]) })
	return cmp.Or(counts...), notes, err
}

var pbsGCLogLine = regexp.MustCompile(
	`^/var/log/proxmox-backup/tasks/[0-9A-F]{2}/(UPID:.*:)garbage_collection:([^:]+):.*:(Leftover bad|On-Disk) chunks: (\d{1,18})$`)

// PBSGCLogs reads the output of pbs-gc-logs and returns, by datastore, the corrupt chunks
// that the latest complete garbage collection left. The log omits the count if it is zero.
func PBSGCLogs(out []byte) (map[string]*int64, []Note, error) {
	corrupt := map[string]*int64{}
	latest := map[string]time.Time{}
	notes, err := checkLines("garbage collection logs", "TASK-LOG:CHUNK COUNT", out, func(line string) bool {
		m := pbsGCLogLine.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		started := pbsTaskStart(m[1])
		if started == nil {
			return false
		}
		store := strings.ReplaceAll(m[2], `\x2d`, "-")
		if started.After(latest[store]) {
			latest[store] = *started
			corrupt[store] = new(int64(0))
		}
		if started.Equal(latest[store]) && m[3] == "Leftover bad" {
			corrupt[store] = parseInt(m[4])
		}
		return true
	})
	return corrupt, notes, err
}

// A PBSSnapshot identifies a complete backup of a guest, in whichever namespace it is.
type PBSSnapshot struct {
	Type string // lxc or qemu
	VMID int
	Time int64 // Unix seconds
}

var pbsManifestLine = regexp.MustCompile(`(?:^|/)((?:ns/[\w.-]+/)*)(vm|ct)/(\d+)/([^/]+)/index\.json\.blob$`)

// PBSSnapshotNamed decodes TYPE/VMID/TIME. ok is false unless that is a snapshot of a guest.
func PBSSnapshotNamed(name string) (snapshot PBSSnapshot, ok bool) {
	snapshots, _, _ := PBSSnapshots([]byte(name + "/index.json.blob\n"))
	return cmp.Or(snapshots...), len(snapshots) > 0
}

// PBSSnapshots reads the output of pbs-snapshots:
//
//	ns/lab/vm/101/2026-11-29T02:30:01Z/index.json.blob
func PBSSnapshots(out []byte) ([]PBSSnapshot, []Note, error) {
	snapshots, _, notes, err := pbsManifests(out)
	return snapshots, notes, err
}

// PBSNamespaces gives the prefixes of the namespaces that hold each snapshot, such as "ns/lab/".
func PBSNamespaces(out []byte) (map[PBSSnapshot][]string, []Note, error) {
	_, namespaces, notes, err := pbsManifests(out)
	return namespaces, notes, err
}

func pbsManifests(out []byte) (snapshots []PBSSnapshot, namespaces map[PBSSnapshot][]string, notes []Note, err error) {
	namespaces = map[PBSSnapshot][]string{}
	notes, err = checkLines("snapshots", "TYPE/VMID/TIME/index.json.blob", out, func(line string) bool {
		m := pbsManifestLine.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		created := zonedTime(m[4])
		if vmid := guestNumber(parseInt(m[3])); vmid != nil && created != nil {
			snapshot := PBSSnapshot{Type: guestKinds[m[2]], VMID: *vmid, Time: created.Unix()}
			snapshots = append(snapshots, snapshot)
			namespaces[snapshot] = append(namespaces[snapshot], m[1])
		}
		return created != nil
	})
	return snapshots, namespaces, notes, err
}
