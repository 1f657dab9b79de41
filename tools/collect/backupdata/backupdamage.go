package backupdata

import (
	"slices"
	"time"

	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// recentDamage is how long a failed verification is presumed to matter if later logs cannot be read.
const recentDamage = 30 * 24 * time.Hour

// readTaskFaults searches the task logs for causes, if a verification or a job's last run needs one.
func readTaskFaults(s *session.Session, e *session.Entry, failures []parse.PBSLogEntry, server *model.BackupServer) map[parse.PBSTask]parse.PBSTaskFaults {
	troubled := slices.ContainsFunc(server.Jobs, func(job parse.PBSJob) bool {
		result := server.States[job.PBSJobID].Result
		return result == parse.PBSFailed || result == parse.PBSWarnings
	})
	if !troubled && len(failures) == 0 {
		return nil
	}
	return session.Told(s, e, "pbs-task-faults", parse.ParsePBSTaskFaults, missIfRecorded(s)).Value
}

// findDamage reads what verifications and garbage collections say about a datastore.
func findDamage(s *session.Session, e *session.Entry, store *model.Datastore, failures []parse.PBSLogEntry, server *model.BackupServer) {
	failures = show.Only(failures, func(entry parse.PBSLogEntry) bool { return entry.Task.Store == store.Name })
	ends := func() []parse.PBSLogEntry { return session.Tell(s, e, "pbs-task-ends", parse.PBSTaskLogs).Value }
	last, recorded := server.States[parse.PBSJobID{Kind: parse.PBSGarbageCollection, ID: store.Name}]
	if recorded && last.Result != parse.PBSOK && last.Result != parse.PBSNeverRan {
		store.MissesChunks = model.MissesChunks(store.Name, ends())
	}
	failures, store.Verifications = model.WithoutUnsaved(failures, server.TaskFaults)
	damage, known := findRemainingDamage(s, e, model.DamageOf(store.Name, failures), *store, server)
	switch {
	case len(damage) > 0:
		store.Damage = withNamespaces(s, e, damage, *store, server)
		store.SetAsideDoubtful(failures, session.Tell(s, e, "pbs-snapshot-events", parse.PBSTaskLogs).Value, ends(), server.TaskFaults)
	case known && !server.FailuresUnread:
		for _, entry := range failures {
			store.Verifications[entry.Task] = model.VerificationRepaired
		}
		if store.MissesChunks && model.PassedSinceCollection(store.Name, ends(), server.Jobs) {
			store.MissesChunks, store.ChunksRestored = false, true
		}
	}
}

// readIntactSnapshots lists a datastore without the snapshots that have failed verification. It returns none if
// the failures cannot be read.
func readIntactSnapshots(s *session.Session, e *session.Entry, directory string, store model.Datastore, server model.BackupServer) []parse.PBSSnapshot {
	var (
		listing  []parse.PBSSnapshot
		failures session.Heard[[]parse.PBSLogEntry]
	)
	concurrent.Together(
		func() { listing = session.Told(s, e, "pbs-snapshots", parse.PBSSnapshots, s.Note, directory).Value },
		func() { failures = session.Told(s, e, "pbs-verify-failures", parse.PBSTaskLogs, s.Note) },
	)
	if !failures.Ok {
		return nil
	}
	quiet := s.Isolated() // a log that cannot be read clears no snapshot
	server.TaskFaults = readTaskFaults(quiet, e, failures.Value, &server)
	findDamage(quiet, e, &store, failures.Value, &server)
	return store.Damage.Spared(listing)
}

// withNamespaces takes each snapshot's namespace from the task's log, or else from the datastore.
func withNamespaces(s *session.Session, e *session.Entry, damage model.Damage, store model.Datastore, server *model.BackupServer) model.Damage {
	return show.Each(damage, func(f model.FailedVerification) model.FailedVerification {
		f.Namespace = server.TaskFaults[f.Task].Snapshots[f.Snapshot].Namespace
		if snapshot, _ := parse.PBSSnapshotNamed(f.Snapshot); f.Namespace == "" && f.Exists {
			listed := session.Tell(s, e, "pbs-snapshots", parse.PBSNamespaces, datastoreDirectory(store, server.Mounts)).Value[snapshot]
			if len(listed) == 1 {
				f.Namespace = listed[0]
			}
		}
		return f
	})
}

// findRemainingDamage drops the failed verifications whose snapshots are gone or have passed since.
// It reads each source only while a failure is left, the largest last.
func findRemainingDamage(s *session.Session, e *session.Entry, damage model.Damage, store model.Datastore, server *model.BackupServer) (_ model.Damage, known bool) {
	if directory := datastoreDirectory(store, server.Mounts); len(damage) > 0 && directory != "" && store.Readable() {
		listing := session.Tell(s, e, "pbs-snapshots", parse.PBSSnapshots, directory)
		if !listing.Ok || listing.Lost {
			return nil, false // nothing else shows a snapshot that was deleted by hand
		}
		damage = damage.StillIn(listing.Value)
	}
	if len(damage) == 0 {
		return nil, true
	}
	// A log does not say how deep a run went, so a snapshot that exists must have passed by name.
	ends := session.Tell(s, e, "pbs-task-ends", parse.PBSTaskLogs)
	damage = slices.DeleteFunc(damage, func(f model.FailedVerification) bool {
		return !f.Exists && f.DisprovedByFullRun(ends.Value, server.Jobs)
	})
	if len(damage) == 0 {
		return nil, true
	}
	events := session.Tell(s, e, "pbs-snapshot-events", parse.PBSTaskLogs)
	if ends.Ok && events.Ok {
		return damage.AfterEvents(events.Value), true
	}
	return slices.DeleteFunc(damage.AfterEvents(events.Value), func(f model.FailedVerification) bool {
		mayBeLongGone := !f.Exists && server.Now.Sub(time.Unix(f.Task.Started, 0)) > recentDamage
		return mayBeLongGone || f.DisprovedByFullRun(ends.Value, server.Jobs)
	}), false
}
