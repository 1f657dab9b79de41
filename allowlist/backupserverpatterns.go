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
