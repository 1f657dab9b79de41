package backupdata

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// readOpenDatastores returns the directories whose lock file the server holds open. It opens a
// datastore on first use, or within a minute if garbage collection is scheduled.
func readOpenDatastores(s *session.Session, e *session.Entry) session.Heard[[]string] {
	return session.Told(s, e, "pbs-open-datastores", parse.PBSOpenDatastores, missIfRecorded(s))
}

// locateDatastore finds the filesystem of a datastore whose path no command can name. If its own
// is not mounted, the path leads to the filesystem below.
func locateDatastore(s *session.Session, e *session.Entry, store *model.Datastore, server *model.BackupServer) {
	path := store.Directory()
	mount := model.ValueOr(model.MountOf(server.Mounts, path), parse.Mount{Target: "/"})
	if mount.Target != path && !onAutomount(server.Mounts, path) {
		if open := readOpenDatastores(s, e); !slices.Contains(open.Value, path) {
			store.Unmounted = findAbsentMount(s, e, path, mount.Target, open, server)
			store.Missing = store.Unmounted != ""
			presumed := !open.Ok && server.UsedSinceBoot(store.Name) && !model.BelowAny(path, []string{"/mnt", "/media"})
			if store.Missing || mount.Target == "/" && !presumed {
				store.NoUsage = "no separate filesystem is mounted at " + show.ID(path)
				return
			}
		}
	}
	df := session.Tell(s, e, "node-df", parse.DF)
	store.Usage = model.Find(df.Value, func(fs parse.NodeFilesystem) bool { return fs.Target == mount.Target })
	if store.Usage == nil {
		store.NoUsage = cmp.Or(df.Why, show.ID(path)+" is not on a local filesystem")
	}
}

// findAbsentMount returns a directory between the mount point mounted and path on which a filesystem
// should be mounted, or "".
func findAbsentMount(s *session.Session, e *session.Entry, path, mounted string, open session.Heard[[]string], server *model.BackupServer) string {
	var expected []string
	for _, entry := range session.Told(s, e, "node-config", parse.ParseNodeConfig, missIfRecorded(s)).Value.Fstab {
		expected = append(expected, entry.Target)
	}
	for _, unit := range session.Told(s, e, "node-units", parse.NodeUnits, missIfRecorded(s)).Value {
		expected = append(expected, unit.Where)
	}
	switch {
	case mounted != "/":
	case open.Ok:
		expected = append(expected, detachedMounts(path, open.Value, server)...)
	default:
		expected = append(expected, session.Told(s, e, "host-changed-files", parse.MountUnitFiles, missIfRecorded(s)).Value...)
	}
	return cmp.Or(show.Only(expected, func(target string) bool { return len(target) > len(mounted) && model.Below(path, target) })...)
}

// detachedMounts returns what is missing from the start of each open directory that is only the
// end of path. The kernel shows files that way after their filesystem was detached.
func detachedMounts(path string, open []string, server *model.BackupServer) (mountPoints []string) {
	for _, directory := range open {
		mountPoint, isEnd := strings.CutSuffix(path, strings.TrimSuffix(directory, "/"))
		mount := model.MountOf(server.Mounts, directory)
		symlinked := mount != nil && mount.Target != "/"
		another := slices.ContainsFunc(server.Datastores, func(store model.Datastore) bool { return store.Directory() == directory })
		if isEnd && !symlinked && !another {
			mountPoints = append(mountPoints, mountPoint)
		}
	}
	return mountPoints
}

// attributeAccessErrors marks the datastores that the server has just failed to open. failures
// has the latest first.
func attributeAccessErrors(s *session.Session, e *session.Entry, failures []parse.PBSAccessError, server *model.BackupServer) {
	if len(failures) == 0 {
		return
	}
	open := readOpenDatastores(s, e)
	var suspects []*model.Datastore
	for i := range server.Datastores {
		store := &server.Datastores[i]
		isOpen := slices.Contains(open.Value, store.Directory())
		own := model.Find(failures, func(f parse.PBSAccessError) bool { return f.Directory == store.Directory() })
		switch {
		case !store.Readable():
		case own != nil && own.NotFound(): // it may have been mounted since
			store.Missing = !isOpen && datastoreDirectory(*store, server.Mounts) == ""
		case own != nil:
			store.AccessError = own.Reason
		case !isOpen && store.GCSchedule != "":
			suspects = append(suspects, store)
		}
	}
	// The scheduler tries each datastore once a minute, so one round has an error for each culprit.
	const roundSeconds = 30
	unnamed := show.Only(failures, func(f parse.PBSAccessError) bool { return f.Directory == "" })
	round := show.Only(unnamed, func(f parse.PBSAccessError) bool { return unnamed[0].Time-f.Time < roundSeconds })
	for _, store := range suspects {
		if len(round) >= len(suspects) {
			store.AccessError = round[0].Reason
		} else if len(round) > 0 {
			store.Usage = nil
			store.NoUsage = "the server cannot open this datastore or another: " + show.Quote(round[0].Reason)
		}
	}
}
