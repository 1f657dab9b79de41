package transport

import (
	"strings"

	"pvelens/allowlist"
)

// Intrusions counts the requests so far that should not be repeated every few seconds: probes, runs of APT,
// SMART queries, walks through Docker's volumes, and visits to registries.
func (p *Pool) Intrusions() uint64 { return p.intrusions.Load() }

func isIntrusive(f allowlist.Form) bool {
	return f.Effect.Has(allowlist.Probe) || f.Effect.Has("apt") || f.Effect.Has(allowlist.Smart) || strings.HasSuffix(f.ID, "docker-disk")
}
