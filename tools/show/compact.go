package show

import (
	"slices"
	"strings"
)

// minorColumns may be left out of a compact table. The least important comes first.
var minorColumns = []string{
	"volume", "ms", "profile", "caller", "limit", "policy", "service", "repositories", "ssh", "selection", "format", "source", "shared", "origin", "content",
	"project", "restarts", "excluded", "code", "notes", "why", "frag", "inodes", "meta", "duration", "health", "ports", "id",
	"free", "cpus", "type", "kind", "vmid", "exit", "tool", "user", "node",
}

// exactColumns hold values that are useless in part. They are cut only if nothing else helps.
var exactColumns = []string{"address", "ipv4", "ipv6", "mac", "serial", "code", "link"}

// proseColumns hold sentences, whose beginning matters most.
var proseColumns = []string{"what", "why", "note", "notes", "message", "because", "reason", "owner"}

const (
	columnGap      = 2
	widestWhole    = 44 // beyond this, even a whole column does not displace others
	narrowestWhole = 12
	widestVersion  = 12 // a longer one is a hash or a timestamp
)

// A compactColumn is a column with the widths that it can be given.
type compactColumn struct {
	index       int
	name        string
	identifies  bool // it says what the row is about
	width       int
	comfortable int // minor columns are left out to allow this width
	tight       int // any column is left out to allow this width
	least       int // a whole column is shortened to allow this width
}

// WithoutAdvice returns the table without its fixes, and reports whether it had any.
func (t Table) WithoutAdvice() (Table, bool) {
	t = t.withRowFixes()
	had := len(t.AdviceNotes) > 0 || slices.ContainsFunc(t.Fixes, func(f Fix) bool { return f.Advice != "" || len(f.Commands) > 0 })
	kept := t
	kept.Fixes, kept.Notes, kept.CommandNotes, kept.AdviceNotes = nil, nil, nil, nil
	for i, note := range t.Notes {
		if slices.Contains(t.AdviceNotes, i) {
			continue
		}
		if slices.Contains(t.CommandNotes, i) {
			kept.CommandNotes = append(kept.CommandNotes, len(kept.Notes))
		}
		kept.Notes = append(kept.Notes, note)
	}
	return kept, had
}

// Compact returns the table with one line for each row, and reports whether that lost any
// text. It leaves out minor columns first, and then shortens the widest cells.
func (t Terminal) Compact(table Table) (compact Table, shortened bool) {
	if table.Pairs || t.Width <= 0 {
		return table, false
	}
	table = table.withRowFixes().withoutEmpty()
	for _, row := range table.Rows {
		for i, text := range row {
			row[i] = t.Local(line(text))
		}
	}
	columns := chooseColumns(measureColumns(table), table, t.Width)
	narrow(columns, table.WholeColumns, t.Width)
	shortened = len(columns) < len(table.Columns)
	for n, row := range table.Rows {
		table.Rows[n] = Each(columns, func(c compactColumn) string {
			cell := abbreviate(c.name, row[c.index], c.width)
			shortened = shortened || cell != row[c.index]
			return cell
		})
	}
	table.Columns = Each(columns, func(c compactColumn) string { return table.Columns[c.index] })
	return table, shortened
}

func measureColumns(table Table) []compactColumn {
	columns := make([]compactColumn, len(table.Columns))
	for i, head := range table.Columns {
		c := compactColumn{index: i, name: strings.TrimPrefix(head, ">"), comfortable: 26, tight: 16}
		c.identifies = i == 0 || i == 1 && slices.Contains([]string{"node", "id", "vmid"}, c.name)
		c.width = Columns(c.name)
		firstItem := 0
		for _, row := range table.Rows {
			c.width = max(c.width, Columns(row[i]))
			first, _, _ := strings.Cut(row[i], " ")
			firstItem = max(firstItem, Columns(first))
		}
		switch {
		case slices.Contains(table.WholeColumns, c.name):
			c.comfortable, c.tight = widestWhole, widestWhole
		case table.right(i), c.name == "time":
			c.comfortable, c.tight = c.width, c.width
		case slices.Contains(exactColumns, c.name):
			c.comfortable, c.tight = firstItem+len(" +9"), firstItem+len(" +9")
		case c.name == "ports": // the first one can have an address
			c.least = max(Columns(c.name), slices.Max(Each(table.Rows, func(row []string) int { return Columns(fewestPorts(row[i])) })))
			if !slices.Contains(table.WholeColumns, "directory") {
				c.least = max(c.least, 12)
			}
			c.tight = max(c.least, min(max(c.tight, firstItem+len(" +9")), len("192.168.178.100:8080 +9")))
		case c.name == "version": // half a number would read as another version
			c.tight = min(slices.Max(Each(table.Rows, func(row []string) int { return Columns(withoutVariant(row[i])) })), widestVersion)
		case c.name == "what": // the point of its row
			c.comfortable, c.tight = 56, 40
		case slices.Contains(proseColumns, c.name):
			c.comfortable = 20
		}
		c.comfortable = min(max(c.comfortable, Columns(c.name)), c.width)
		c.tight = min(max(c.tight, Columns(c.name)), c.width)
		if c.least == 0 || c.least > c.tight || table.WholeColumns == nil {
			c.least = c.tight
		}
		columns[i] = c
	}
	return columns
}

// chooseColumns returns the columns that have room, in their original order.
func chooseColumns(all []compactColumn, table Table, width int) []compactColumn {
	keys, preferred := table.KeyColumns, table.PreferredColumns
	rank := func(c compactColumn) int {
		switch {
		case slices.Contains(keys, c.name), len(keys) == 0 && c.identifies:
			return -1
		case slices.Contains(preferred, c.name):
			return len(minorColumns) + 1 + len(preferred) - slices.Index(preferred, c.name)
		case c.identifies:
			return len(minorColumns) + 1
		case len(keys) > 0 && !slices.Contains(minorColumns, c.name):
			return len(minorColumns)
		}
		return slices.Index(minorColumns, c.name)
	}
	chosen := Only(all, func(c compactColumn) bool { return rank(c) < 0 })
	for len(keys) == 0 && len(chosen) > 1 && rowWidth(chosen, func(c compactColumn) int { return c.tight }) > width {
		expendable := len(chosen) - 1
		if last := chosen[expendable]; expendable > nameColumns && slices.Contains(slices.Concat(exactColumns, proseColumns), last.name) {
			expendable-- // an address or a message is worth more than what precedes it
		}
		chosen = slices.Delete(chosen, expendable, expendable+1)
	}
	minor := Only(all, func(c compactColumn) bool { return rank(c) >= 0 })
	Sort(minor, func(a, b compactColumn) int { return rank(b) - rank(a) })
	for _, c := range minor {
		if rowWidth(chosen, func(c compactColumn) int { return c.comfortable })+columnGap+c.comfortable <= width {
			chosen = append(chosen, c)
		}
	}
	Sort(chosen, func(a, b compactColumn) int { return a.index - b.index })
	return chosen
}

// narrow takes room from the column that has most to spare, until the row fits.
func narrow(columns []compactColumn, whole []string, width int) {
	floors := []func(compactColumn) int{
		func(c compactColumn) int { return c.comfortable },
		func(c compactColumn) int { return c.tight },
		func(c compactColumn) int { return c.least },
	}
	for _, name := range slices.Backward(whole) {
		floors = append(floors, func(c compactColumn) int { return Either(c.name == name, narrowestWhole, c.width) })
	}
	for _, floor := range append(floors, func(compactColumn) int { return 1 }) {
		for excess := rowWidth(columns, func(c compactColumn) int { return c.width }) - width; excess > 0; excess-- {
			widest, spare := 0, 0
			for i, c := range columns {
				if c.width-floor(c) > spare {
					widest, spare = i, c.width-floor(c)
				}
			}
			if spare == 0 {
				break
			}
			columns[widest].width--
		}
	}
}

func rowWidth(columns []compactColumn, widthOf func(compactColumn) int) int {
	total := columnGap * (len(columns) - 1)
	for _, c := range columns {
		total += widthOf(c)
	}
	return total
}
