package judge

import (
	"slices"

	"pvelens/tools/show"
)

// A Severity grades a finding.
type Severity string

const (
	Critical Severity = "critical"
	Warning  Severity = "warning"
	Info     Severity = "info"
)

// Rank orders severities: critical is 0.
func (s Severity) Rank() int { return slices.Index([]Severity{Critical, Warning, Info}, s) }

// Colour marks what has a finding of this severity. Information has none.
func (s Severity) Colour() show.Colour {
	return map[Severity]show.Colour{Critical: show.Red, Warning: show.Yellow}[s]
}
