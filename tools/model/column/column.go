// Package column declares the columns of a table, each with its name, header and value together. A list that
// is filtered, sorted and laid out by its columns takes a [View].
package column

import (
	"cmp"
	"strings"

	"pvelens/tools/show"
)

// A Column is one column of a table whose rows have the type T.
type Column[T any] struct {
	// Name is the JSON field that the column shows, or in the same style the name of what Value returns.
	Name string
	// Header replaces the usual header, which is Name without its underscores and a field's unit.
	Header string
	// Value returns a row's cell. If it is nil, the field is formatted by its type and unit.
	Value func(T) string
	// Right aligns the column to the right. A field that is a number always is.
	Right bool

	// The other fields matter only to a [View]. Users call a column by its header, its Name, or a word of Also.
	Also      string
	Placement Placement
	// Whole lets other columns give way before this one is shortened.
	Whole bool
	// Colour marks the cell of a row that is in trouble. Such rows come first.
	Colour func(T) show.Colour
	// IsMarked gives such a cell an exclamation mark, although the column has Choices.
	IsMarked bool

	// Filters and orders compare what one of these functions returns. Size and Share may be combined. Without
	// any, they compare the field if it is a number or has no Value, and otherwise the cell.
	Words         func(T) []string
	Flag          func(T) *bool
	Size, Age     func(T) *int64
	Share, Number func(T) *float64
	// Known tells a value that was not read from an empty one. By default, only a nil pointer and the
	// word unknown are unknown, and that word not in a plain text field or a row's name.
	Known func(T) bool
	// Incomplete says that a row may have more words than were read. A filter that matches none of them
	// takes its value for unknown.
	Incomplete func(T) bool
	// Choices are all the words that the column can have.
	Choices []string
	// Partial makes a filter match a part of a word.
	Partial bool
	// Ranges makes a word such as 8000-8010 match each of its numbers.
	Ranges bool
	// Items is the list that JSON gives in place of the Value, unless the rows have a field of the column's name.
	Items func(T) []string
}

// A Placement says when a column is on the screen. One that a command line names always is.
type Placement int

const (
	IfRoom    Placement = iota
	Always              // and it is whole: it names the row, or says its state
	Key                 // unless a column that was asked for needs its room
	OnRequest           // or with -o wide
	Implied             // another column has its value, so only --columns shows it
)

// A List is the columns of a table, from left to right.
type List[T any] []Column[T]

// Table makes a table of structs, from the first four fields of each column. It leaves out a column in which
// no row says anything, and panics if a column without a Value names no field.
func Table[T any](title string, rows []T, columns List[T]) show.Table {
	var words []string
	var values []func(T) string
	for _, c := range columns {
		words = append(words, c.word())
		if c.Value != nil {
			values = append(values, c.Value)
		}
	}
	return show.TableOf(title, rows, strings.Join(words, " "), values...)
}

// word spells a column for [show.TableOf].
func (c Column[T]) word() string {
	header := show.If(c.Right, ">") + strings.ReplaceAll(cmp.Or(c.Header, c.Name), " ", "_")
	switch {
	case c.Value != nil:
		return header + "()"
	case header == c.Name:
		return c.Name
	}
	return header + "=" + c.Name
}
