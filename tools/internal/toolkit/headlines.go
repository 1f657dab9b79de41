package tools

import (
	"cmp"
	"fmt"

	"pvelens/tools/show"
)

// countByState is the headline of a list, such as "3 nodes: 1 offline, 2 online."
func countByState[T any](page show.Page, noun string, rows []T, stateOf func(T) string) string {
	counts := ""
	for state, same := range show.Groups(rows, stateOf) {
		counts = show.Join(", ", counts, fmt.Sprint(len(same), " ", state))
	}
	return show.Join(": ", show.If(len(rows) < page.Total, fmt.Sprint(len(rows), " of "))+show.Many(page.Total, noun), counts) + "."
}

// pageNote says how to get the rest of a list, or is "" if the list is whole.
func pageNote(page show.Page, nouns string) string {
	return show.If(page.Returned < page.Total, page.Note(nouns))
}

// firstRows applies a limit, of which 0 is none.
func firstRows[T any](rows []T, limit int) []T {
	return rows[:min(len(rows), cmp.Or(limit, len(rows)))]
}

const noGuests = "No guests found."
