package stackstate

import (
	"cmp"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

// clockSkew is how far a machine's clock may be ahead before its times are from the future.
const clockSkew = 5 * time.Minute

func byCreation(a, b model.Container) int { return createdAt(a).Compare(createdAt(b)) }

// isDated reports whether Compose is known to have read the files when it made a container.
func (f Facts) isDated(c model.Container) bool {
	return !createdAt(c).IsZero() && !f.isFromFuture(c) && !f.isCopy(c)
}

// isFromFuture is true of a container that was made while the clock was ahead. A later edit can look older.
func (f Facts) isFromFuture(c model.Container) bool { return createdAt(c).After(f.Now.Add(clockSkew)) }

func (f Facts) hasUsableTime(in input) bool {
	return in.IsDated() && !in.ModifiedAt.After(f.Now.Add(clockSkew))
}

// unknown keeps the first cause.
func (c *comparison) unknown(cause model.UnknownCause, file string) {
	if c.Unknown == nil {
		c.Unknown = model.NewUnknownDifference(cause, file)
	}
}

// compareTimes takes containers with the same directory. An edit is unapplied only if it is newer than all of them,
// because Compose replaces only those that it concerns. An older one is in doubt all the same: "up SERVICE" leaves
// the others as they are, and their environment is never read.
func (c *comparison) compareTimes(inputs []input, beside []model.Container) {
	switch {
	case beside[0].HasManagerPaths:
		c.unknown(model.UnknownInManager, "")
		return
	case slices.ContainsFunc(beside, func(m model.Container) bool { return createdAt(m).IsZero() }):
		c.unknown(model.UnknownWithoutSearch, "")
		return
	}
	dated := show.Only(beside, c.isDated)
	newest := slices.MaxFunc(beside, byCreation) // an edit after a copy is also one after its original
	if len(dated) > 0 {
		newest = slices.MaxFunc(dated, byCreation)
	}
	isEdited := false
	for _, in := range inputs {
		isEdited = c.compareTime(in, newest) || isEdited
	}
	for _, m := range beside {
		switch {
		case c.isCopy(m):
			c.unknown(model.UnknownByCopy, "")
		case c.isFromFuture(m):
			c.unknown(model.UnknownByTime, "")
		case lastEdit(inputs).After(createdAt(m)):
			c.unknown(model.UnknownAfterRun, "")
		}
	}
	previewable := []model.UnknownCause{model.UnknownAfterRun, model.UnknownByCopy, model.UnknownByTouch}
	if isEdited || c.Unknown != nil && slices.Contains(previewable, c.Unknown.Cause) {
		c.preview(inputs, newest, beside)
	}
}

// compareTime reports whether it has added a difference.
func (c *comparison) compareTime(in input, newest model.Container) bool {
	newer := model.StackDifference{Kind: model.DiffersByTime, File: in.Path, ModifiedAt: show.At(in.ModifiedAt.Unix())}
	if target, isLink := c.Files.File(in.Target); isLink && target.ModifiedAt.Equal(in.ModifiedAt) {
		newer.File = target.Path // by which all stacks that share it name it
	}
	switch {
	case in.gap == model.UnknownWithoutSearch:
		c.unknown(in.gap, "")
	case in.gap == model.UnknownBehindStop && c.isOnOtherDisk(in.Path):
		c.Unknown = cmp.Or(c.Unknown, model.UnknownOnOtherDisk(c.Files.StopBefore(in.Path)))
	case in.gap == model.UnknownBehindStop:
		c.unknown(in.gap, c.Files.StopBefore(in.Path))
	case in.gap != "":
		c.unknown(in.gap, in.Path)
	case !c.hasUsableTime(in):
		c.unknown(model.UnknownByTime, in.Path)
	case !in.ModifiedAt.After(createdAt(newest)) && in.touch.At.After(createdAt(newest)):
		c.unknown(model.UnknownByTouch, in.touch.Path)
	case !in.ModifiedAt.After(createdAt(newest)), slices.Contains(c.Differences, newer):
	case in.isGuess:
		c.unknown(model.UnknownByVariable, in.Path)
	default:
		c.Differences = append(c.Differences, newer)
		return true
	}
	return false
}

// mayBeEdited is false if each container is newer than all inputs that were found.
func (f Facts) mayBeEdited(inputs []input, beside []model.Container) bool {
	return slices.ContainsFunc(inputs, func(in input) bool { return in.gap == "" && !f.hasUsableTime(in) }) ||
		slices.ContainsFunc(beside, func(m model.Container) bool { return !f.isDated(m) || lastEdit(inputs).After(createdAt(m)) })
}
