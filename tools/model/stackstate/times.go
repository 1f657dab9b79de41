package stackstate

import (
	"slices"
	"time"

	"pvelens/tools/desktop"
	"pvelens/tools/model"
	"pvelens/tools/show"
)

// clockSkew is how far a machine's clock may be ahead before its times are from the future.
const clockSkew = 5 * time.Minute

func byCreation(a, b model.Container) int { return createdAt(a).Compare(createdAt(b)) }

// isDated reports whether Compose is known to have read the files when it made a container.
func (f Facts) isDated(c model.Container) bool { return !createdAt(c).IsZero() && !f.isCopy(c) }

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
// because Compose replaces only those that it concerns.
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
	for _, in := range inputs {
		c.compareTime(in, newest, beside)
	}
	for _, m := range beside {
		switch {
		case c.isCopy(m) && (len(dated) == 0 || c.uncompared[m.ID]):
			c.unknown(model.UnknownByCopy, "")
		case c.uncompared[m.ID] && lastEdit(inputs).After(createdAt(m)):
			c.unknown(model.UnknownAfterRun, "")
		}
	}
}

func (c *comparison) compareTime(in input, newest model.Container, beside []model.Container) {
	newer := model.StackDifference{Kind: model.DiffersByTime, File: in.Path, ModifiedAt: show.At(in.ModifiedAt.Unix())}
	if target, isLink := c.Files.File(in.Target); isLink && target.ModifiedAt.Equal(in.ModifiedAt) {
		newer.File = target.Path // by which all stacks that share it name it
	}
	switch {
	case in.gap == model.UnknownWithoutSearch:
		c.unknown(in.gap, "")
	case in.gap == model.UnknownBehindStop:
		c.unknown(in.gap, c.Files.StopBefore(in.Path))
	case in.gap != "":
		c.unknown(in.gap, in.Path)
	case !c.hasUsableTime(in):
		c.unknown(model.UnknownByTime, in.Path)
	case !in.ModifiedAt.After(createdAt(newest)), slices.Contains(c.Differences, newer):
	case in.isGuess:
		c.unknown(model.UnknownByVariable, in.Path)
	default:
		c.Differences, c.Preview = append(c.Differences, newer), c.preview(newest, beside)
	}
}

// preview is "" where the labels' paths are a manager's, for Compose 1, which has no dry run, and if the screen would
// change an argument.
func (c *comparison) preview(newest model.Container, beside []model.Container) string {
	argv := newest.ComposeCommand(c.chosenFiles(beside), newest.EnvFiles, "up", "-d", "--dry-run")
	if newest.Manager != "" || newest.IsOfCompose1() || slices.ContainsFunc(argv, show.Altered) {
		return ""
	}
	return desktop.Linux.Line(argv...)
}

// mayBeEdited is false if each container is newer than all inputs that were found.
func (f Facts) mayBeEdited(inputs []input, beside []model.Container) bool {
	return slices.ContainsFunc(inputs, func(in input) bool { return in.gap == "" && !f.hasUsableTime(in) }) ||
		slices.ContainsFunc(beside, func(m model.Container) bool { return !f.isDated(m) || lastEdit(inputs).After(createdAt(m)) })
}
