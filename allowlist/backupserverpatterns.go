package allowlist

const (
	// pbsLogLine skips the time with which each line of a task log starts.
	pbsLogLine      = `^\S+: \K`
	pbsSnapshotName = `(vm|ct|host)/[\w.-]+/[0-9T:-]+Z`
	pbsFoundDamage  = `verification failed - please`
)

// pbsVerifyFailuresPattern matches a snapshot that failed verification, and the result of such
// a task in its log or in a list of tasks. File names, namespaces and reasons do not match.
const pbsVerifyFailuresPattern = `^\S+: verify [\w.-]+:\K` + pbsSnapshotName + `(?=/\S+ failed: | - manifest \w+ error)` +
	`|^\S+: \s*(ns/\S+/)?\K` + pbsSnapshotName + `$` +
	`|` + pbsLogLine + `TASK ERROR: ` + pbsFoundDamage +
	`|^` + pbsTaskID + `verif\w+:[^:\s]+:(?=\S+ [0-9A-F]+ ` + pbsFoundDamage + `)`

// pbsTaskEndsPattern matches fixed phrases: a missing chunk, signs that a verification left
// something out, and the last line of a task that ran to its end.
const pbsTaskEndsPattern = `unable to access non-existent chunk|unable to list backups|error on iterating groups` +
	`|` + pbsLogLine + `(SKIPPED: verify|limiting to backups|TASK (OK|WARNINGS|ERROR: ` + pbsFoundDamage + `))`

// pbsSnapshotEventsPattern matches the start of a snapshot's verification, its removal by a
// prune job, a client or a sync, and the last line of a task that ran to its end.
const pbsSnapshotEventsPattern = pbsLogLine + `((verify [\w.-]+:|remove )` + pbsSnapshotName + `$|` + pbsSnapshotName + ` remove$` +
	`|TASK (OK|WARNINGS|ERROR: ` + pbsFoundDamage + `))` +
	`|delete vanished snapshot ` + pbsSnapshotName + `$`

// pbsUnmountPattern selects gc-on-unmount, which pbsConfigPattern lacks, with its section.
const pbsUnmountPattern = `^datastore: *\S+|^\s+gc-on-unmount(\s+\w+)?`

// pbsJobResultsPattern is pbsJobsPattern, except that of an error which quotes a maintenance
// message, only the mode matches.
const pbsJobResultsPattern = `"message": ?"(?=.*maintenance mode:)` +
	`|(datastore '[\w.-]+' is unavailable: )?(offline|read-only|S3 refresh) maintenance mode(?=:)` +
	`|(?<=maintenance mode):([^"\\]|\\.)*+(*SKIP)(*FAIL)` +
	`|` + pbsJobsPattern

const (
	pbsSystemErrors = `(Permission denied|Operation not permitted|No space left on device|Disk quota exceeded` +
		`|Read-only file system|Input/output error|I/O error|Stale file handle|Structure needs cleaning` +
		`|Transport endpoint is not connected|Host is down)`
	pbsSnapshotPath = `(ns/[\w.-]+/)*` + pbsSnapshotName
)

// pbsTaskFaultsPattern matches a task's result, fixed phrases for its cause, and the snapshots
// concerned. A verification lists a snapshot as failed even if it only could not save its result.
// Lines about single chunks, which can be very many, are skipped.
const pbsTaskFaultsPattern = `^\S+: verify [\w.-]+:\K` + pbsSnapshotName +
	`( - manifest update error|(?=/\S+ failed: | - manifest load error))` +
	`|^\S+: \s*\Kns/[\w.-]+/` + pbsSnapshotPath + `$` +
	`|` + pbsLogLine + `TASK (ERROR|WARNINGS)` +
	`|^(?!.*(sync group \S+ failed|not owned by|failed to remove dir)).*(*SKIP)(*FAIL)` +
	`|maintenance mode:.*(*SKIP)(*FAIL)` +
	`|/\K` + pbsSnapshotPath + `(?=/[^/"]+\.[df]idx")` +
	`|owner check failed|not owned by remote user|index too small|` + pbsSystemErrors

// pbsDatastoreErrorsPattern matches whole messages that consist of a path and a system error.
const pbsDatastoreErrorsPattern = `--grep=^(lookup_datastore failed( - unable to open chunk store ('[\w.-]+' )?at "[^"\n]*")?` +
	`|read fs info on "[^"\n]*" failed) - (E[A-Z]+: [A-Za-z/ -]{1,50}|[A-Za-z/ -]{1,50} \(os error \d+\))$`
