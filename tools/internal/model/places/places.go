// Package places lets stored state follow its machines when their cluster gets another name. A place is
// a subject with that name, such as homelab/guest/101. A guest's place has no node, so it survives a migration.
package places

import (
	"maps"
	"slices"
	"strings"

	"pvelens/tools/estate"
)

// Renames maps former names of clusters to their current ones.
type Renames map[string]string

// Current returns today's form of a place, or of a key that begins with one.
func (r Renames) Current(place string) string {
	if len(r) == 0 {
		return place
	}
	former := estate.ThingOf(place).Cluster
	if current, ok := r[former]; ok {
		return current + strings.TrimPrefix(place, former)
	}
	return place
}

// Rekey returns the records under their current places, and whether any has moved. A record that is
// already there wins. The argument is not modified.
func Rekey[T any](r Renames, records map[string]T) (map[string]T, bool) {
	var stale []string
	for place := range records {
		if r.Current(place) != place {
			stale = append(stale, place)
		}
	}
	if stale == nil {
		return records, false
	}
	slices.Sort(stale)
	moved := maps.Clone(records)
	for _, place := range stale {
		if _, isTaken := moved[r.Current(place)]; !isTaken {
			moved[r.Current(place)] = records[place]
		}
		delete(moved, place)
	}
	return moved, true
}
