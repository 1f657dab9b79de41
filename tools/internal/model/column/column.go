// Package column declares the columns of a table, each with its name, header and value together.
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
}

// A List is the columns of a table, from left to right.
type List[T any] []Column[T]

// Table makes a table of structs. It leaves out a column in which no row says anything, and panics if
// a column without a Value names no field.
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
