package judge

import "slices"

// A Severity grades a finding.
type Severity string

const (
	Critical Severity = "critical"
	Warning  Severity = "warning"
	Info     Severity = "info"
)

// Rank orders severities: critical is 0.
func (s Severity) Rank() int { return slices.Index([]Severity{Critical, Warning, Info}, s) }
