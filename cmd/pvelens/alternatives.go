package main

import (
	"slices"
	"strings"
)

// longestAlternative is the length above which a pattern is split for reading.
const longestAlternative = 100

// alternatives splits a long regular expression after its outermost bars, and a long JSON
// template after its commas, so that a change shows as a few short lines. The pieces, joined,
// are the original text.
func alternatives(pattern string) []string {
	if len(pattern) <= longestAlternative {
		return []string{pattern}
	}
	if strings.HasPrefix(pattern, `{"`) {
		return strings.SplitAfter(pattern, ",")
	}
	var pieces []string
	start := 0
	for _, bar := range outermostBars(pattern) {
		pieces = append(pieces, pattern[start:bar+1])
		start = bar + 1
	}
	if pieces == nil {
		return []string{pattern}
	}
	var split []string
	for _, piece := range append(pieces, pattern[start:]) {
		split = append(split, alternatives(piece)...)
	}
	return split
}

// outermostBars returns the positions of the least nested bars, except for a final one.
func outermostBars(pattern string) []int {
	bars := map[int][]int{} // by depth
	var depths []int
	depth, inClass := 0, false
	for i := 0; i < len(pattern)-1; i++ {
		switch c := pattern[i]; {
		case c == '\\':
			i++
		case c == '[' || c == ']':
			inClass = c == '['
		case inClass:
		case c == '(':
			depth++
		case c == ')':
			depth--
		case c == '|':
			bars[depth] = append(bars[depth], i)
			depths = append(depths, depth)
		}
	}
	if depths == nil {
		return nil
	}
	return bars[slices.Min(depths)]
}
