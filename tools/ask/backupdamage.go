package ask

import (
	"slices"
	"time"

	"pvelens/tools/estate"
	"pvelens/tools/parse"
)

// recentDamage is how long a failed verification is presumed to matter if later logs cannot be read.
const recentDamage = 30 * 24 * time.Hour

// missesChunks searches the logs of garbage collections, unless the last one ended OK.
func (s *Session) missesChunks(e *Entry, store string, server *estate.BackupServer) bool {
	last, recorded := server.States[parse.PBSJobID{Kind: parse.PBSGarbageCollection, ID: store}]
	if !recorded || last.Result == parse.PBSOK || last.Result == parse.PBSNeverRan {
		return false
	}
	return estate.MissesChunks(store, Tell(s, e, "pbs-task-ends", parse.PBSTaskLogs).Value)
}

// remainingDamage drops the failed verifications whose snapshots are gone or have passed since.
// It reads each source only while a failure is left, the largest last.
func (s *Session) remainingDamage(e *Entry, damage estate.Damage, store estate.Datastore, server *estate.BackupServer) estate.Damage {
	if directory := datastoreDirectory(store, server.Mounts); len(damage) > 0 && directory != "" && store.Readable() {
		listing := Tell(s, e, "pbs-snapshots", parse.PBSSnapshots, directory)
		if !listing.Ok || listing.Lost {
			return nil // unknown: nothing else shows a snapshot that was deleted by hand
		}
		damage = damage.StillIn(listing.Value)
	}
	if len(damage) == 0 {
		return nil
	}
	// A log does not say how deep a run went, so a snapshot that exists must have passed by name.
	ends := Tell(s, e, "pbs-task-ends", parse.PBSTaskLogs)
	damage = slices.DeleteFunc(damage, func(f estate.FailedVerification) bool {
		return !f.Exists && f.DisprovedByFullRun(ends.Value, server.Jobs)
	})
	if len(damage) == 0 {
		return nil
	}
	events := Tell(s, e, "pbs-snapshot-events", parse.PBSTaskLogs)
	if ends.Ok && events.Ok {
		return damage.AfterEvents(events.Value)
	}
	return slices.DeleteFunc(damage.AfterEvents(events.Value), func(f estate.FailedVerification) bool {
		mayBeLongGone := !f.Exists && server.Now.Sub(time.Unix(f.Task.Started, 0)) > recentDamage
		return mayBeLongGone || f.DisprovedByFullRun(ends.Value, server.Jobs)
	})
}
