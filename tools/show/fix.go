package show

import (
	"slices"
	"strings"
)

// A Fix is what to do about a row of a table. The advice is wrapped like any text. Each
// command gets a line of its own and is never wrapped, so that it can be pasted.
type Fix struct {
	Advice   string
	Commands []string
}

// WithFixes sets the fix of each row. A zero Fix prints nothing.
func (t Table) WithFixes(fixes []Fix) Table {
	t.Fixes = fixes
	return t
}

// NotedCommand adds commands to the notes below the table. The label, which may be empty,
// is aligned with those of [Beside].
func (t Table) NotedCommand(label string, commands ...string) Table {
	for _, note := range Beside(label, commands...) {
		t.CommandNotes = append(slices.Clip(t.CommandNotes), len(t.Notes))
		t.Notes = append(slices.Clip(t.Notes), note)
	}
	return t
}

// AdviceFrom marks the notes from an index on as advice, which [Table.WithoutAdvice] removes.
func (t Table) AdviceFrom(first int) Table {
	for i := first; i < len(t.Notes); i++ {
		t.AdviceNotes = append(slices.Clip(t.AdviceNotes), i)
	}
	return t
}

// Command writes an indented command on one line, however long it is.
func (t Terminal) Command(b *strings.Builder, indent int, command string) {
	b.WriteString(strings.Repeat(" ", indent) + t.Paint(Cyan, line(command)) + "\n")
}

// fix writes a row's fix. A command never shares its line with the arrow.
func (t Terminal) fix(b *strings.Builder, fix Fix) {
	const indent = under + 2
	if fix.Advice != "" {
		t.Hang(b, "", strings.Repeat(" ", under)+"→", indent, t.Local(line(fix.Advice)))
	}
	for _, command := range fix.Commands {
		t.Command(b, indent, command)
	}
}

// withRowFixes returns a copy of the table that has exactly one Fix for each row. For other
// programs that use this package, it also accepts fixes as text in a column named "fix".
func (t Table) withRowFixes() Table {
	fixes := make([]Fix, len(t.Rows))
	copy(fixes, t.Fixes)
	column := slices.Index(t.Columns, "fix")
	t.Rows = Each(t.Rows, slices.Clone)
	for i, row := range t.Rows {
		if column < 0 || column >= len(row) {
			continue
		}
		if t.Fixes == nil {
			fixes[i] = fixFromText(row[column])
		}
		row[column] = ""
	}
	t.Fixes = fixes
	return t
}

func fixFromText(text string) Fix {
	advice, command := Steps(text)
	if command == "" {
		return Fix{Advice: advice}
	}
	if advice != "" {
		advice += ":"
	}
	return Fix{Advice: advice, Commands: []string{command}}
}

// Alike merges rows that differ only in the column named who and in the commands of their
// fixes. The advice is then printed once, followed by the commands of each row.
func (t Table) Alike(who string) Table {
	column := slices.Index(t.Columns, who)
	if column < 0 {
		return t
	}
	t = t.withRowFixes()
	merged := t
	merged.Rows = nil
	merged.Fixes = nil
	positions := map[string]int{}
	printed := map[[2]string]bool{} // a merged row's key and one sequence of commands
	for i, row := range t.Rows {
		fix := t.Fixes[i]
		key := strings.Join(slices.Concat(row[:column], row[column+1:], []string{fix.Advice}), "\n")
		position, seen := positions[key]
		if seen {
			merged.Rows[position][column] += ", " + row[column]
		} else {
			position = len(merged.Rows)
			positions[key] = position
			merged.Rows = append(merged.Rows, row)
			merged.Fixes = append(merged.Fixes, Fix{Advice: fix.Advice})
		}
		sequence := [2]string{key, strings.Join(fix.Commands, "\n")}
		if !printed[sequence] {
			printed[sequence] = true
			merged.Fixes[position].Commands = append(merged.Fixes[position].Commands, fix.Commands...)
		}
	}
	return merged
}
