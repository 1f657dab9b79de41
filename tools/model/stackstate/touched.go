package stackstate

import (
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// How long a restore or a recursive chown may take from one file to another.
const (
	sweepWhileStopped = 6 * time.Hour
	sweepWhileRunning = 2 * time.Minute
)

// withTouches dates the inputs that may have been replaced since the oldest of some containers was made, although their
// modification times are older. That is what cp -p, rsync -a and mv do.
func (f Facts) withTouches(inputs []input, beside []model.Container) []input {
	return show.Each(inputs, func(in input) input {
		if in.gap == "" {
			in.touch = f.lastTouch(in.File, beside)
		}
		return in
	})
}

// lastTouch goes by change times, in which a new owner or mode looks like a replacement. An earlier call that has seen
// the file with these containers can tell them apart, and also notices what no change time shows any more.
func (f Facts) lastTouch(file stackfiles.File, beside []model.Container) (last stackfiles.Change) {
	earlier, wasSeen := f.seenVersion(file.Path, beside)
	if wasSeen && earlier.isStill(file) {
		return last
	}
	changes := f.Files.ChangesOnTheWay(file.Path)
	if file.IsTouched() {
		changes = append(changes, stackfiles.Change{Path: file.Path, At: file.ChangedAt})
	}
	since := createdAt(slices.MinFunc(beside, byCreation))
	for _, change := range changes {
		isNews := change.At.After(since) && !change.At.After(f.Now.Add(clockSkew)) && !f.isRestored(file, change.At, beside)
		if isNews && !change.At.Before(last.At) {
			last = change
		}
	}
	if wasSeen && last.At.IsZero() && !f.isRestored(file, file.ChangedAt, beside) {
		last = stackfiles.Change{Path: file.Path, At: earlier.Until.Add(time.Second)}
	}
	return last
}

// isRestored reports whether a change is part of one to the whole machine or to a file's whole filesystem, after some
// containers were made. A restore, a migration and a move to another storage keep all contents.
func (f Facts) isRestored(file stackfiles.File, changed time.Time, beside []model.Container) bool {
	since := createdAt(slices.MinFunc(beside, byCreation))
	system, born := f.Files.SystemChangedAt, f.Files.FilesystemBornAt(file.Path)
	isWithSystem := system.After(since) && (system.After(changed) || areTogether(system, changed, beside))
	return isWithSystem || born.After(since) && areTogether(born, changed, beside)
}

// areTogether reports whether one command can have made a change after another. No container starts during a restore.
func areTogether(other, changed time.Time, beside []model.Container) bool {
	limit := sweepWhileStopped
	for _, m := range beside {
		switch started := startedAt(m); {
		case started.After(other) && started.Before(changed):
			return false
		case started.Before(changed) && m.State == parse.StateRunning:
			limit = sweepWhileRunning
		}
	}
	return changed.Sub(other).Abs() <= limit
}

func startedAt(c model.Container) time.Time {
	if c.Told == nil {
		return time.Time{}
	}
	return model.ValueOr(c.Told.Started, time.Time{})
}
