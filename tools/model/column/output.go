package column

import (
	"maps"
	"slices"
	"strings"

	"pvelens/tools/show"
)

// Show makes the table of a list that has been selected. Rows in trouble come first, unless the view has an order.
func Show[T any](l List[T], v *View, title string, rows []T) show.Table {
	return ShowInOrder(l, v, title, troubleFirst(l, v, rows))
}

// ScreenOrder puts the rows for a screen in the order of [Show], so that a limit keeps the top of the table.
func ScreenOrder[T any](l List[T], v *View, rows []T) []T {
	if !v.IsScreen() {
		return rows
	}
	return troubleFirst(l, v, rows)
}

// ShowInOrder is [Show] for rows that must stay in their order.
func ShowInOrder[T any](l List[T], v *View, title string, rows []T) show.Table {
	return v.table(gridOf(l, rows), title)
}

func (v *View) table(g grid, title string) show.Table {
	if v == nil {
		v = &View{set: setOf(g.columns, ""), isScreen: true}
	}
	t := show.Table{Title: title, Rows: make([][]string, g.rows.Len()), Colours: make([]map[string]show.Colour, g.rows.Len())}
	for _, i := range v.shown() {
		cells, isRight := g.cells(i)
		if slices.ContainsFunc(cells, func(cell string) bool { return cell != "" }) {
			t.Columns = append(t.Columns, show.If(isRight, ">")+v.set.Columns[i].header)
			for n, cell := range cells {
				t.Rows[n] = append(t.Rows[n], cell)
			}
		}
	}
	for i, c := range g.columns {
		for n := 0; c.Colour != nil && n < len(t.Rows); n++ {
			t.Colours[n] = withColour(t.Colours[n], v.set.Columns[i].header, c.Colour(g.row(n)))
		}
	}
	return v.finish(t)
}

// cells formats a plain field as every other table does.
func (g grid) cells(column int) (cells []string, isRight bool) {
	c := g.columns[column]
	if c.Value == nil && !c.hasFunction() {
		field := show.Picked(g.rows.Interface(), []string{c.Name})
		return slices.Concat(field.Rows...), isNumber(c.field.Type)
	}
	for n := range g.rows.Len() {
		cells = append(cells, g.at(n, column).cell)
	}
	return cells, c.Right || c.Value == nil && c.Words == nil && c.Flag == nil
}

// Renamed gives a column a header that depends on the data, or is only for the screen.
func Renamed(t show.Table, old, header string) show.Table {
	for _, names := range [][]string{t.Columns, t.KeyColumns, t.PreferredColumns, t.WholeColumns} {
		if i := slices.Index(names, old); i >= 0 {
			names[i] = header
		}
	}
	return t
}

func withColour(row map[string]show.Colour, header string, colour show.Colour) map[string]show.Colour {
	if colour == "" {
		return row
	}
	if row == nil {
		row = map[string]show.Colour{}
	}
	row[header] = colour
	return row
}

// isAsked reports whether a column is shown because the command line names it.
func (v *View) isAsked(i int) bool {
	isNamed := slices.Contains(v.named, i) && v.chosen == nil || slices.Contains(v.added, i)
	return slices.Contains(v.chosen, i) || isNamed && v.set.Columns[i].placement != Implied
}

// shown returns the columns of the screen, or of the records.
func (v *View) shown() []int {
	columns := slices.Clone(v.chosen)
	for i, d := range v.set.Columns {
		isUsual := d.placement == Always || d.placement == Key || v.isScreen && (d.placement == IfRoom || v.isWide && d.placement == OnRequest)
		if (v.isAsked(i) || isUsual && v.chosen == nil) && !slices.Contains(columns, i) {
			columns = append(columns, i)
		}
	}
	return columns
}

// finish says which columns give way, marks the rows in trouble, and explains the filters.
func (v *View) finish(t show.Table) show.Table {
	v.matchesFirst(t)
	var keys, whole []string
	needsRoom := false
	for _, i := range v.shown() {
		d := v.set.Columns[i]
		isMarked := markTrouble(t, d)
		switch {
		case d.placement == Always && isMarked && d.isMarked: // the mark ends the cell, so it is shortened last
			t.KeyColumns, t.WholeColumns = append(t.KeyColumns, d.header), slices.Insert(t.WholeColumns, 0, d.header)
		case d.placement == Always:
			t.KeyColumns, t.WholeColumns = append(t.KeyColumns, d.header), append(t.WholeColumns, d.header)
		case v.isAsked(i), isMarked:
			t.KeyColumns, whole = append(t.KeyColumns, d.header), append(whole, d.header)
			needsRoom = needsRoom || d.placement != Key
		case d.placement == Key:
			keys = append(keys, d.header)
			if d.isWhole {
				whole = append(whole, d.header)
			}
		}
	}
	t.WholeColumns = append(t.WholeColumns, whole...)
	if t.PreferredColumns = keys; !needsRoom {
		t.KeyColumns = append(t.KeyColumns, keys...)
	}
	return v.explain(t)
}

// matchesFirst begins a cell that lists several words with those that a filter has matched, since its end may be cut.
func (v *View) matchesFirst(t show.Table) {
	for _, f := range v.filters {
		d := v.set.Columns[f.column]
		matches := func(word string) bool {
			passes, _ := f.passes(fact{words: []string{word}})
			return passes
		}
		if at := slices.Index(t.Columns, d.header); at >= 0 && d.isList {
			for _, row := range t.Rows {
				row[at] = strings.Join(show.ProblemsFirst(strings.Split(row[at], ", "), matches), ", ")
			}
		}
	}
}

// markTrouble adds an exclamation mark to the coloured cells of a column that has no word for a state.
func markTrouble(t show.Table, d Description) (isMarked bool) {
	left, right := slices.Index(t.Columns, d.header), slices.Index(t.Columns, ">"+d.header)
	for n, row := range t.Rows {
		if t.Colours[n][d.header] == "" || d.Choices != nil && !d.isMarked {
			continue
		}
		if isMarked = true; right >= 0 {
			row[right] = "! " + row[right]
		} else if left >= 0 {
			row[left] += " !"
		}
	}
	return isMarked
}

// troubleFirst orders rows by their worst colour, unless the view has an order.
func troubleFirst[T any](l List[T], v *View, rows []T) []T {
	if v.IsOrdered() {
		return rows
	}
	return show.Each(gridOf(l, rows).byTrouble(), func(n int) T { return rows[n] })
}

func (g grid) byTrouble() []int {
	order, ranks := make([]int, g.rows.Len()), make([]int, g.rows.Len())
	for n := range order {
		order[n] = n
		for _, c := range g.columns {
			if c.Colour == nil {
				continue
			}
			if colour := c.Colour(g.row(n)); colour != "" {
				ranks[n] = max(ranks[n], show.Either(colour == show.Red, 2, 1))
			}
		}
	}
	show.Sort(order, func(a, b int) int { return ranks[b] - ranks[a] })
	return order
}

// explain says what an empty result was filtered by, and which rows could not be compared.
func (v *View) explain(t show.Table) show.Table {
	filters := slices.Concat(v.applied, show.Each(v.filters, func(f filter) string { return f.text }))
	if len(t.Rows) == 0 && len(filters) > 0 {
		t.Title = "No " + v.set.noun + show.Either(len(v.unknownIn) > 0, " is known to match ", " matches ") + strings.Join(filters, " and ") + "."
	}
	for i, d := range v.set.Columns {
		values, isFutile := slices.Sorted(maps.Keys(v.valuesIn[i])), v.valuesIn[i] != nil && !v.passed[i]
		isHidden := len(t.Rows) > 0 && !slices.Contains(t.Columns, d.header) && !slices.Contains(t.Columns, ">"+d.header)
		if isFutile && values != nil {
			t = t.Noted("The values of " + d.Name + " are " + show.Few(values) + ".")
		} else if isFutile || isHidden && v.isAsked(i) {
			t = t.Noted("The column " + d.Name + " is empty.")
		}
	}
	return t.Noted(v.Doubts()...)
}

// Doubts names the rows that were left out only because a value is unknown.
func (v *View) Doubts() (sentences []string) {
	for _, i := range slices.Sorted(maps.Keys(v.unknownIn)) {
		rows := slices.Compact(slices.Clone(v.unknownIn[i]))
		sentences = append(sentences, "Left out, because the value of "+v.set.Columns[i].Name+" is unknown: "+show.Few(rows)+".")
	}
	return sentences
}

// IsScreen reports whether a person will read the list as a table.
func (v *View) IsScreen() bool { return v != nil && v.isScreen }
