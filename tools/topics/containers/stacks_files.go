package containers

import (
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/show"
)

// This file has what the list of stacks takes from their files.

var differenceKinds = []model.DifferenceKind{model.DiffersByImage, model.DiffersByPort, model.DiffersByOrphan, model.DiffersByMissing, model.DiffersByTime}

func rowOf(at model.ContainerPlace, stack stackstate.Stack, now time.Time) stackRow {
	whole := model.StackOf(stack.Members, stack.Name)
	row := stackRow{
		Stack: stack.Stack, Where: at.Where, Node: at.Node, Runtime: at.Runtime, Swarm: whole.Swarm, Missing: whole.Missing(),
		Differences: stack.Differences, members: stack.Members, isCompared: stack.IsCompared, removal: stack.Removal,
	}
	if differs := len(stack.Differences) > 0; differs || stack.IsCompared && !row.isRemoved() {
		row.Differs = &differs
	}
	if r := stack.Removal; r != nil {
		row.LastSeenAt, row.LeftoverVolumes, row.FilesUnchecked = r.LastSeenAt, r.Volumes, r.FilesUnchecked
		if at, err := time.Parse(time.RFC3339, r.LastSeenAt); err == nil {
			row.unseenS = show.AgeS(now, at.Unix())
		}
	}
	return row
}

func (r stackRow) isRemoved() bool { return r.removal != nil }

func (r stackRow) hasDifferences() bool { return len(r.Differences) > 0 }

// knowsDifferences is also true of a removed stack, which has no container that could differ.
func (r stackRow) knowsDifferences() bool { return r.Differs != nil || r.isRemoved() }

func (r stackRow) differenceWords() (words []string) {
	for _, d := range r.Differences {
		words = show.AppendOnce(words, string(d.Kind))
	}
	return words
}

func (r stackRow) differsText() string {
	switch {
	case r.isRemoved(), r.hidesDiffers:
		return ""
	case r.Differs == nil:
		return model.Unknown
	case !*r.Differs:
		return "no"
	case r.Differences[0].Kind == model.DiffersByTime:
		return "file newer"
	}
	return strings.Join(r.differenceWords(), ", ")
}

// rowsForScreen empties the column differs, and so hides it, if it has nothing to report and was not asked for.
func (l *stackList) rowsForScreen() []stackRow {
	isWanted := l.view.Names("differs") || l.view.IsWide() || slices.ContainsFunc(l.Items, stackRow.hasDifferences)
	return show.Each(l.Items, func(row stackRow) stackRow {
		row.hidesDiffers = !isWanted
		return row
	})
}

// fileNotes say what the cells have no room for.
func (l *stackList) fileNotes() []string {
	var removed, differing, newer []string
	for _, row := range l.Items {
		name := show.ID(row.Name)
		if slices.ContainsFunc(l.Items, func(other stackRow) bool { return other.Name == row.Name && other.Where != row.Where }) {
			name += " in " + row.Text()
		}
		switch {
		case row.isRemoved():
			removed = append(removed, name+": "+row.removalText())
		case !row.hasDifferences():
		case row.Differences[0].Kind == model.DiffersByTime:
			newer = append(newer, name)
		default:
			const most = 2
			texts := show.Texts(row.Differences[:min(len(row.Differences), most)])
			differing = append(differing, name+": "+show.Join("; ", strings.Join(texts, "; "), show.More(len(row.Differences)-len(texts), "")))
		}
	}
	return slices.Concat(show.Beside("Differs", differing...), []string{show.If(newer != nil, "File newer\t"+show.Few(newer))}, show.Beside("Removed", removed...))
}

func (r stackRow) removalText() string {
	seen := "its last run is unknown"
	if r.unseenS != nil {
		seen = "last seen " + show.Ago(*r.unseenS)
	}
	return show.Join("; ", seen, r.removal.Leftovers(), show.If(r.Directory == "", r.removal.Whereabouts()), show.If(r.FilesUnchecked, "its files could not be checked"))
}
