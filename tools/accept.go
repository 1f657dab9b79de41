package tools

import (
	"pvelens/tools/ask"
	"pvelens/tools/internal/baseline"
	"pvelens/tools/show"
)

// AcceptAsNormal changes a profile's baseline so that it no longer expects what a finding misses.
// place is the finding's subject with the name of its cluster.
func AcceptAsNormal(f *ask.Fleet, place, key string) error {
	if err := baseline.Accept(f.History, place, key, f.Now()); err != nil {
		return ask.Errorf(show.Config, "cannot change the baseline: %s", err)
	}
	return nil
}
