package containers

import (
	"path"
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
		FileVerdict: stack.FileVerdict, now: now,
		members: stack.Members, isCompared: stack.IsCompared, removal: stack.Removal,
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

func (r stackRow) differsText() string { return show.If(!r.hidesDiffers, r.DiffersText()) }

// rowsForScreen empties the column differs, and so hides it, if it has nothing to report and was not asked for.
func (l *stackList) rowsForScreen() []stackRow {
	isWanted := l.showsDiffers()
	return show.Each(l.Items, func(row stackRow) stackRow {
		row.hidesDiffers = !isWanted
		return row
	})
}

func (l *stackList) isAboutDifferences() bool {
	return l.view.Names("differs") || l.view.Names("differences")
}

func (l *stackList) showsDiffers() bool {
	return l.view.Names("differs") || l.view.IsWide() || slices.ContainsFunc(l.Items, stackRow.hasDifferences)
}

// label adds the machine to the name of a stack that another machine has too.
func (l *stackList) label(row stackRow) string {
	isNamesake := func(other stackRow) bool { return other.Name == row.Name && other.Where != row.Where }
	isShared := slices.ContainsFunc(l.Items, isNamesake) || slices.ContainsFunc(l.uncompared, isNamesake)
	return show.ID(row.Name) + show.If(isShared, " in "+row.Text())
}

// withFileNotes says what the cells have no room for.
func (l *stackList) withFileNotes(t show.Table) show.Table {
	var removed, differing, missing []string
	for _, row := range l.Items {
		if row.isRemoved() {
			removed = append(removed, l.label(row)+": "+row.removalText())
		}
		if row.MissingFiles != nil {
			missing = append(missing, l.label(row)+": "+show.Few(show.IDs(row.MissingFiles)))
		}
		if found := show.Only(row.Differences, func(d model.StackDifference) bool { return d.Kind != model.DiffersByTime }); found != nil {
			const most = 2
			texts := show.Texts(found[:min(len(found), most)])
			differing = append(differing, l.label(row)+": "+show.Join("; ", strings.Join(texts, "; "), show.More(len(found)-len(texts), "")))
		}
	}
	t = t.Noted(show.Beside("Differs", differing...)...).Noted(show.Beside("File newer", l.newerNotes()...)...)
	t = t.Noted(show.Beside("File missing", missing...)...).Noted(show.Beside("Not compared", l.unknownNotes()...)...)
	t = l.withPreviews(t)
	return t.Noted(show.Beside("Removed", removed...)...)
}

// A sharedNote is one text about several stacks.
type sharedNote struct {
	text   string
	stacks []string
}

// sharedNotes lists stacks by their notes, in the order of first use.
type sharedNotes []sharedNote

func (notes *sharedNotes) add(stack, text string) {
	i := slices.IndexFunc(*notes, func(n sharedNote) bool { return n.text == text })
	if i < 0 {
		i, *notes = len(*notes), append(*notes, sharedNote{text: text})
	}
	(*notes)[i].stacks = append((*notes)[i].stacks, stack)
}

func (notes sharedNotes) lines() []string {
	return show.Each(notes, func(n sharedNote) string { return show.Few(n.stacks) + ": " + n.text })
}

// editedRows leaves out those whose note says what has changed, unless the list is about differences.
func (l *stackList) editedRows() []stackRow {
	return show.Only(l.Items, func(row stackRow) bool {
		return row.Agreement() == model.HasNewerFile || row.Agreement() == model.Disagrees && l.isAboutDifferences()
	})
}

func (l *stackList) newerNotes() []string {
	var notes sharedNotes
	for _, row := range l.editedRows() {
		for _, d := range row.Differences {
			if at, err := time.Parse(time.RFC3339, d.ModifiedAt); err == nil {
				notes.add(l.label(row), show.ID(d.File)+", changed "+show.Ago(*show.AgeS(row.now, at.Unix())))
			}
		}
	}
	return notes.lines()
}

// withPreviews prints a few commands. Each stack's own screen has its command.
func (l *stackList) withPreviews(t show.Table) show.Table {
	const most = 3
	rows := l.editedRows()
	if l.isAboutDifferences() {
		rows = slices.Concat(rows, l.uncompared)
	}
	rows = show.Only(rows, func(row stackRow) bool { return row.Preview != "" })
	if len(rows) > most {
		return t.Noted("Preview\t`pvelens stacks NAME` prints the Compose command for each")
	}
	t = t.NotedCommand("Preview", show.Each(rows, func(row stackRow) string { return row.Preview })...)
	if row := model.Find(rows, func(row stackRow) bool { return row.PreviewNote != "" }); row != nil {
		t = t.Noted(row.PreviewNote)
	}
	return t
}

// unknownNotes also has the stacks that a filter of differences has left out. While the column is hidden, it leaves out
// those that never have files to compare.
func (l *stackList) unknownNotes() []string {
	rows := l.Items
	if l.isAboutDifferences() {
		rows = l.uncompared
	}
	const mostFiles = 3 // each stack's own screen names its file
	rows = show.Only(rows, func(row stackRow) bool { return row.Unknown != nil })
	filesOf := map[model.UnknownCause][]string{}
	for _, row := range rows {
		filesOf[row.Unknown.Cause] = show.AppendOnce(filesOf[row.Unknown.Cause], row.Unknown.File)
	}
	var notes sharedNotes
	for _, row := range rows {
		switch cause := row.Unknown.Cause; {
		case cause == model.UnknownByMissingFile && slices.Contains(row.MissingFiles, row.Unknown.File) && !l.isAboutDifferences():
		case (cause == model.UnknownWithoutFiles || cause == model.UnknownWithoutSearch) && !l.showsDiffers():
		case len(filesOf[cause]) > mostFiles:
			notes.add(l.label(row), cause.Reason("a file of each"))
		default:
			notes.add(l.label(row), row.Unknown.Reason)
		}
	}
	return notes.lines()
}

// isFolderOf reports whether a name is that of a stack's directory.
func isFolderOf(name, directory string) bool {
	return name != "" && directory != "" && strings.EqualFold(path.Base(directory), name)
}

func (r stackRow) removalText() string {
	seen := "its last run is unknown"
	if r.unseenS != nil {
		seen = "last seen " + show.Ago(*r.unseenS)
	}
	return show.Join("; ", seen, r.removal.Leftovers(), show.If(r.Directory == "", r.removal.Whereabouts()), show.If(r.FilesUnchecked, "its files could not be checked"))
}
