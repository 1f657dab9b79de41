package judge

import "pvelens/tools/estate"

// Listed returns what the checks of a code saw on a subject; see [CheckTrace.Listed].
func (r *ScanRecord) Listed(code, subject string) (listed []string) {
	for _, trace := range r.tracesWhere(code, estate.ThingOf(subject), func(_ Scope, target string) bool { return target == subject }) {
		listed = append(listed, trace.Listed...)
	}
	return listed
}
