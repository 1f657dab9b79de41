package stackstate

import (
	"path"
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

// withTouches dates the inputs whose inodes have changed by themselves since the oldest of some containers was made.
// That is all that shows of cp -p, rsync -a or mv, but a chown or chmod of the file looks the same.
func (f Facts) withTouches(inputs []input, beside []model.Container) []input {
	since := createdAt(slices.MinFunc(beside, byCreation))
	return show.Each(inputs, func(in input) input {
		if in.IsTouched() && in.ChangedAt.After(since) && !in.ChangedAt.After(f.Now.Add(clockSkew)) && !f.isSwept(in.File, since, beside) {
			in.touchedAt = in.ChangedAt
		}
		return in
	})
}

// isSwept reports whether a file was changed together with the whole machine, with a tree that has more than its
// own directory, or with all other files of a machine's only directory. Such a change leaves no older file behind.
func (f Facts) isSwept(file stackfiles.File, since time.Time, beside []model.Container) bool {
	if target, isLink := f.Files.File(file.Target); isLink {
		file = target
	}
	isTogether := func(other time.Time) bool { return areTogether(other, file.ChangedAt, beside) }
	if system := f.Files.SystemChangedAt; system.After(since) && (system.After(file.ChangedAt) || isTogether(system)) {
		return true
	}
	own := path.Dir(file.Path)
	isOlder := func(other stackfiles.File) bool { return !other.IsLink && !other.ChangedAt.After(since) }
	isAlone := len(f.Files.FilesBelow(own)) == len(f.Files.Files)
	isWitness := func(other stackfiles.File) bool {
		isApart := isAlone && other.Path != file.Path || !model.Below(other.Path, own)
		return !other.IsLink && isApart && other.IsTouched() && isTogether(other.ChangedAt)
	}
	for tree := own; tree != "/"; {
		tree = path.Dir(tree)
		files := f.Files.FilesBelow(tree)
		if slices.ContainsFunc(files, isOlder) {
			return false
		}
		if slices.ContainsFunc(files, isWitness) {
			return true
		}
	}
	return false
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
