package history

import (
	"slices"
	"strings"

	"pvelens/tools/judge"
)

// Releases up to afbfabc4 had one finding for all of Ceph's health checks, and one for a corosync
// link that was either down or unstable. This file applies their stored data to the separate findings.

// splitFrom reports whether those releases had the key merged for what now has key.
func splitFrom(code, merged, key string) bool {
	switch code {
	case "CEPH_UNHEALTHY":
		return merged == "" && key != ""
	case "COROSYNC_LINK":
		return strings.HasPrefix(key, merged+" ")
	}
	return false
}

// reported reports whether a merged finding was about the fault with a key.
func reported(merged *Finding, key string) bool {
	if len(merged.Evidence) == 0 {
		return key == "no answer" || key == merged.Key+" down"
	}
	check, entity, _ := strings.Cut(key, " ")
	return key == merged.Key+" drops" || slices.ContainsFunc(merged.Evidence, func(e judge.Evidence) bool {
		shortened := strings.HasSuffix(e.Value, "…")
		return e.Name == check && (entity == "" || shortened || strings.Contains(e.Value, entity+" "))
	})
}

// splitMerged replaces each merged finding by one for each of its faults that this scan still has.
func (l *Look) splitMerged(earlier []Finding) []Finding {
	current := map[string][]*Finding{}
	for i, f := range l.Findings {
		if f.Code == "CEPH_UNHEALTHY" || f.Code == "COROSYNC_LINK" {
			current[f.Code] = append(current[f.Code], &l.Findings[i])
		}
	}
	for i, merged := range earlier {
		var parts []Finding
		for _, f := range current[merged.Code] {
			if l.placeOf(f) != merged.Place || !splitFrom(f.Code, merged.Key, f.Key) || !reported(&merged, f.Key) {
				continue
			}
			part := merged
			part.Key, part.Legacy = f.Key, false
			if f.Severity.Rank() > merged.Severity.Rank() { // it had the severity of its worst fault
				part.Severity = f.Severity
			}
			parts = append(parts, part)
		}
		if len(parts) > 0 {
			earlier[i] = parts[0]
			earlier = append(earlier, parts[1:]...)
		}
	}
	return earlier
}
