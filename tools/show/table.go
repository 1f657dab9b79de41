package show

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/rivo/uniseg"
)

// A Table is what people see of a report on a terminal. A row's cells beyond
// the columns are dropped; an empty cell prints as a dash.
type Table struct {
	Title   string
	Columns []string // a name that begins with > is aligned to the right
	Rows    [][]string
	Notes   []string // lines below the table; what stands behind a tab is beside its label

	Fixes        []Fix // what to do about each row; may be shorter than Rows
	CommandNotes []int // indexes of the notes that are commands
	Pairs        bool  // each row is a label and its value, printed without a header
	AdviceNotes  []int // indexes of the notes that say what to do

	// KeyColumns stay at any width, and the other columns only if there is room. If it is empty,
	// [Terminal.Compact] decides by the columns' names.
	KeyColumns []string
	// PreferredColumns get the remaining room first, in this order.
	PreferredColumns []string
	// WholeColumns are shortened only if no other can give way, and then the last of them first.
	WholeColumns []string
	// NotedColumns are repeated by the notes, so nothing is missing if they do not fit.
	NotedColumns []string
	// Colours marks the cells that are in trouble, by row and column. It may be shorter than Rows.
	Colours []map[string]Colour
	// WideOnly keeps the table off the default screen, whose footer offers it with these words.
	WideOnly string
}

// A Tabler is a report that people can read.
type Tabler interface {
	Head() *Answer
	Tables() []Table
}

// Write prints the table as wide as it is, without colours.
func (t Table) Write(w io.Writer) error { return Terminal{}.Print(w, t) }

// A Terminal is where people read. Width is in columns, 0 without a limit. Times are
// told in Zone; nil leaves them as they are.
type Terminal struct {
	Width  int
	Colour bool
	Zone   *time.Location
}

// Print prints tables with an empty line between them. Nothing is cut: where a table
// is too wide, columns that say nothing are left out, sentences stand below their
// row, and a long name has a line of its own.
func (t Terminal) Print(w io.Writer, tables ...Table) error {
	var b strings.Builder
	for i, table := range tables {
		if i > 0 {
			b.WriteString("\n")
		}
		for _, l := range wrap(t.Local(line(table.Title)), t.Width, wordsAndGuests) {
			if l != "" {
				b.WriteString(t.Paint(Bold, l) + "\n")
			}
		}
		t.rows(&b, table)
		t.notes(&b, table.Notes, table.CommandNotes)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// notes writes lines with their labels in one column. A command stays whole: it is to
// be pasted.
func (t Terminal) notes(b *strings.Builder, notes []string, commands []int) {
	column := 0
	for _, n := range notes {
		if label, _, beside := strings.Cut(n, "\t"); beside {
			column = max(column, Columns(t.Local(line(label)))+2)
		}
	}
	for i, n := range notes {
		at, label, text := 0, "", n
		if before, after, beside := strings.Cut(n, "\t"); beside {
			at, label, text = column, t.Local(line(before)), after
		}
		if slices.Contains(commands, i) {
			b.WriteString(label + strings.Repeat(" ", at-Columns(label)) + t.Paint(Cyan, line(text)) + "\n")
		} else if continues(notes, i) || continues(notes, i+1) {
			t.listItem(b, label, at, t.Local(line(text)))
		} else {
			t.Hang(b, "", label, at, t.Local(line(text)))
		}
	}
}

// continues reports whether a note stands beside the label of the one before it.
func continues(notes []string, i int) bool {
	return i < len(notes) && strings.HasPrefix(notes[i], "\t")
}

// listItem is [Terminal.Hang] for one of several texts beside a label. Its further lines are
// indented, so that they do not read as the next item.
func (t Terminal) listItem(b *strings.Builder, label string, column int, text string) {
	const indent = 2
	lines := wrap(text, t.Width-column, wordsAndGuests)
	t.Hang(b, "", label, column, lines[0])
	if len(lines) > 1 {
		t.Hang(b, "", "", column+indent, strings.Join(lines[1:], " "))
	}
}

// Hang writes text beside a label: its lines begin in one column.
func (t Terminal) Hang(b *strings.Builder, c Colour, label string, column int, text string) {
	for _, l := range wrap(text, t.Width-column, wordsAndGuests) {
		b.WriteString(t.Paint(c, label) + strings.Repeat(" ", max(column-Columns(label), 0)) + l + "\n")
		label = ""
	}
}

// A grid is a table as it stands on a terminal: the columns beside each other with
// their widths, and those that stand below their row.
type grid struct {
	Table
	widths        []int
	beside, below []int
	unpadded      []int
}

func (t Terminal) rows(b *strings.Builder, table Table) {
	if table.Pairs {
		t.notes(b, Each(table.Rows, func(row []string) string { return strings.Join(Each(row, line), "\t") }), nil)
		return
	}
	g := grid{Table: table.withRowFixes().withoutEmpty()}
	if len(g.Columns) == 0 {
		return
	}
	for _, row := range g.Rows {
		for i, text := range row {
			row[i] = t.Local(line(text))
		}
	}
	g.fit(t.Width)
	head := make([]string, len(g.Columns))
	for i, c := range g.Columns {
		head[i] = strings.ToUpper(strings.TrimPrefix(c, ">"))
	}
	t.row(b, g, head, Dim, nil)
	for i, r := range g.Rows {
		var marks map[string]Colour
		if i < len(g.Colours) {
			marks = g.Colours[i]
		}
		t.row(b, g, r, "", marks)
		t.under(b, g, r)
		t.fix(b, g.Fixes[i])
	}
}

// under writes what stands below a row: the sentences, then the short facts in one
// paragraph.
func (t Terminal) under(b *strings.Builder, g grid, row []string) {
	var said, facts []string
	for _, i := range g.below {
		switch name := strings.TrimPrefix(g.Columns[i], ">"); {
		case row[i] == "":
		case slices.Contains(proseColumns, name):
			said = append(said, row[i])
		default:
			facts = append(facts, name+": "+row[i])
		}
	}
	if facts != nil {
		said = append(said, strings.Join(facts, "; "))
	}
	for _, text := range said {
		t.Hang(b, "", "", under, text)
	}
}

const (
	under = 4  // how far what stands below a row is moved in
	usual = 24 // a longer name has a line of its own, where room is short

	nameColumns = 2 // the leading columns, which identify a row
)

// fit decides what stands beside each other, and how wide.
func (g *grid) fit(width int) {
	g.widths = make([]int, len(g.Columns))
	sentence := make([]bool, len(g.Columns))
	for i, name := range g.Columns {
		g.beside = append(g.beside, i)
		g.widths[i] = Columns(strings.TrimPrefix(name, ">"))
		for _, r := range g.Rows {
			g.widths[i] = max(g.widths[i], Columns(r[i]))
			sentence[i] = sentence[i] || strings.Count(r[i], " ") > 3
		}
	}
	if width <= 0 {
		g.moveProseLast(sentence)
		return
	}
	isMinor := func(i int) bool {
		return g.KeyColumns != nil && !slices.Contains(g.KeyColumns, strings.TrimPrefix(g.Columns[i], ">"))
	}
	g.lower(width, isMinor)
	g.lower(width, func(i int) bool { return sentence[i] })
	g.lower(width, func(i int) bool { return i >= nameColumns && !g.right(i) && g.widths[i] > usual })
	for _, i := range g.beside[:len(g.beside)-1] {
		if g.total() > width && !g.right(i) {
			g.widths[i] = Columns(g.Columns[i])
			for _, r := range g.Rows {
				if n := Columns(r[i]); n <= usual {
					g.widths[i] = max(g.widths[i], n)
				}
			}
		}
	}
	g.lower(width, func(i int) bool { return !g.right(i) })
	g.lower(width, func(int) bool { return true })
	slices.Sort(g.below)
}

// moveProseLast lays out a table without a width limit. Each row stays on one line, for grep.
// Long sentences go last and are not padded, so that one of them does not stretch every row.
func (g *grid) moveProseLast(sentence []bool) {
	const widestPadded = 40
	isProse := func(i int) bool { return i > 0 && sentence[i] && g.widths[i] > widestPadded }
	g.unpadded = Only(g.beside, isProse)
	g.beside = append(slices.DeleteFunc(g.beside, isProse), g.unpadded...)
}

// lower moves columns below their row until the others fit, the last first. The
// first one stays: it says what the row is about.
func (g *grid) lower(width int, may func(i int) bool) {
	for n := len(g.beside) - 1; n > 0 && g.total() > width; n-- {
		if may(g.beside[n]) {
			g.below = append(g.below, g.beside[n])
			g.beside = slices.Delete(g.beside, n, n+1)
		}
	}
}

// total is the width of a row.
func (g *grid) total() int {
	n := 2 * (len(g.beside) - 1)
	for _, i := range g.beside {
		n += g.widths[i]
	}
	return n
}

// right reports whether a column is aligned to the right, as numbers are.
func (t Table) right(i int) bool { return strings.HasPrefix(t.Columns[i], ">") }

func (t Terminal) row(b *strings.Builder, g grid, cells []string, c Colour, marks map[string]Colour) {
	blanks, at := 0, 0 // blanks are written only where something follows
	for n, i := range g.beside {
		text := cmp.Or(cells[i], "-")
		if cells[i] == "" && g.Columns[i] == "" && c != "" {
			text = ""
		}
		pad := max(0, g.widths[i]-Columns(text))
		if slices.Contains(g.unpadded, i) {
			pad = 0
		}
		if g.right(i) {
			blanks, pad = blanks+pad, 0
		} else if t.Width > 0 && n > 0 && n == len(g.beside)-1 && at+Columns(text) > t.Width {
			b.WriteString("\n")
			blanks = under
		}
		if text != "" {
			colour := cmp.Or(c, markedTone(text, marks[strings.TrimPrefix(g.Columns[i], ">")]))
			b.WriteString(strings.Repeat(" ", blanks) + t.Paint(colour, text))
			blanks = 0
		}
		if at += g.widths[i] + 2; Columns(text) > g.widths[i] && n < len(g.beside)-1 {
			b.WriteString("\n")
			blanks = at
			continue
		}
		blanks += pad + 2
	}
	b.WriteString("\n")
}

// withoutEmpty is a table of its own without the columns in which no row says anything.
func (t Table) withoutEmpty() Table {
	out := t
	out.Columns, out.Rows = nil, make([][]string, len(t.Rows))
	for i, name := range t.Columns {
		has := func(row []string) bool { return i < len(row) && row[i] != "" }
		if !slices.ContainsFunc(t.Rows, has) {
			continue
		}
		out.Columns = append(out.Columns, name)
		for n, row := range t.Rows {
			text := ""
			if has(row) {
				text = row[i]
			}
			out.Rows[n] = append(out.Rows[n], text)
		}
	}
	return out
}

// line makes one line of text that drives no terminal.
func line(s string) string {
	if plain(s) {
		return s
	}
	return strip(s, ' ')
}

// Wrap breaks text at its blanks into lines of at most width columns. A longer word
// has a line of its own and stays whole, as does a command that fits. A width of 0 is no limit.
func Wrap(s string, width int) []string { return wrap(s, width, unbrokenWords) }

func wrap(s string, width int, split func(text string, width int) []string) []string {
	if width <= 0 || Columns(s) <= width {
		return []string{s}
	}
	indent := s[:len(s)-len(strings.TrimLeft(s, " "))]
	var out []string
	now := ""
	for i, word := range split(s, width) {
		if i == 0 {
			word = indent + word
		}
		switch {
		case i == 0:
			now = word
		case Columns(now)+1+Columns(word) <= width:
			now += " " + word
		default:
			out, now = append(out, now), word
		}
	}
	return append(out, now)
}

// Columns is the width of text on a terminal, where colours take none.
func Columns(s string) int {
	if plain(s) {
		return len(s)
	}
	if strings.Contains(s, "\x1b") {
		s = escape.ReplaceAllString(s, "")
	}
	return uniseg.StringWidth(s)
}

// Bytes renders a size with one decimal, for a sentence that compares two close figures; "" when it is absent.
// Otherwise, use [Size].
func Bytes(n *int64) string {
	if n == nil {
		return ""
	}
	v, unit := float64(*n), 0
	for math.Abs(v) >= 1024 && unit < 5 {
		v, unit = v/1024, unit+1
	}
	if unit == 0 {
		return fmt.Sprintf("%d B", *n)
	}
	return fmt.Sprintf("%.1f %ciB", v, "KMGTP"[unit-1])
}

// Size renders a size as [Memory] rounds it: "384 GiB", "2 GiB"; "" when it is absent.
func Size(n *int64) string {
	if n != nil && *n < 10<<20 { // Memory has no fraction of a MiB
		return strings.Replace(Bytes(n), ".0 ", " ", 1)
	}
	return Memory(nil, n)
}

// Memory renders used and total as "7.4 of 12 GiB", or as "12 GiB" when used is absent.
func Memory(used, total *int64) string {
	if total == nil {
		return ""
	}
	size, unit := amount(*total)
	if used == nil {
		return size + " " + unit
	}
	n, own := amount(*used)
	return n + If(own != unit && *used != 0, " "+own) + " of " + size + " " + unit
}

// Disk is another name for [Memory].
func Disk(used, total *int64) string { return Memory(used, total) }

// amount renders a size in MiB or a larger unit, with one decimal below 10.
func amount(n int64) (number, unit string) {
	v, unit := float64(n)/(1<<30), "GiB"
	for _, larger := range []string{"TiB", "PiB"} {
		if v >= 1024 {
			v, unit = v/1024, larger
		}
	}
	if n > 0 && n < 1<<30 {
		return fmt.Sprint(max(n>>20, 1)), "MiB"
	}
	if v >= 9.95 {
		return fmt.Sprintf("%.0f", v), unit
	}
	return strings.TrimSuffix(fmt.Sprintf("%.1f", v), ".0"), unit
}

// Percent renders a share 0..1 for people; "" when it is absent.
func Percent(r *float64) string {
	if r == nil {
		return ""
	}
	return fmt.Sprintf("%.1f%%", *r*100)
}

// Share renders a share 0..1 in whole percent; "" when it is absent.
func Share(r *float64) string {
	if r == nil {
		return ""
	}
	return fmt.Sprintf("%.0f%%", *r*100)
}

// Seconds renders how long something took, as "1h55m"; "" when it is absent. For an age, use [Elapsed].
func Seconds(s *int64) string {
	if s == nil {
		return ""
	}
	d := time.Duration(*s) * time.Second
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%dd", int(d.Hours())/24)
	case d >= time.Hour:
		return fmt.Sprintf("%dh%02dm", int(d.Hours()), int(d.Minutes())%60)
	case d >= time.Minute:
		return fmt.Sprintf("%dm", int(d.Minutes()))
	}
	return fmt.Sprintf("%ds", int(d.Seconds()))
}

// Elapsed is [Long] for an age that may be absent, which gives "".
func Elapsed(seconds *int64) string {
	if seconds == nil {
		return ""
	}
	return Long(*seconds)
}

// Long renders a duration in seconds within a sentence: "19 days", "5 hours".
func Long(n int64) string {
	switch {
	case n >= 48*3600:
		return Many(int(n/86400), "day")
	case n >= 3600:
		return Many(int(n/3600), "hour")
	case n >= 60:
		return Many(int(n/60), "minute")
	}
	return Many(int(n), "second")
}

// Ago renders an age in seconds: "just now", "5 hours ago".
func Ago(seconds int64) string {
	if seconds < 60 {
		return "just now"
	}
	return Long(seconds) + " ago"
}

// Yes renders a flag for people: "yes", or "" when it is not set.
func Yes(b bool) string {
	if b {
		return "yes"
	}
	return ""
}
