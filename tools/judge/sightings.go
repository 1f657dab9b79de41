package judge

import (
	"slices"

	"pvelens/tools/estate"
)

// Listed returns what the checks of a code saw on a subject; see [CheckTrace.Listed].
func (r *ScanRecord) Listed(code, subject string) (listed []string) {
	for _, result := range r.Checks {
		if !slices.Contains(result.Codes, code) {
			continue
		}
		for _, outcome := range result.candidates(estate.ThingOf(subject)) {
			if outcome.Trace != nil && (outcome.Subject == subject || result.Scope == ScopeProfile) {
				listed = append(listed, outcome.Trace.Listed...)
			}
		}
	}
	return listed
}
