package logtext

import (
	"regexp"
	"slices"
)

// skippedStart matches how systemd reports a start that a Condition, ExecCondition or Assert has prevented.
var skippedStart = regexp.MustCompile(`^Condition check resulted in .* being skipped| (was skipped because|skipped,) .*condition check` +
	`|^(\S+: )?Skipped due to 'exec-condition'|^Assertion failed for `)

// skippedLast returns systemd's report that it has skipped the last start of a unit, or nil.
func (t timeline) skippedLast() *Group {
	for _, e := range slices.Backward(t.entries) {
		if e.role == unitStarted || e.role == unitExited {
			return nil
		}
		if e.role == supervision && skippedStart.MatchString(e.Text.redacted) {
			g := Group{Latest: e.Text, Rank: statesFault, EndsRun: true}
			g.add(e)
			return &g
		}
	}
	return nil
}
