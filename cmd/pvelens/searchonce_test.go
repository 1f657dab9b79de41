package main

import (
	"testing"

	"pvelens/fixtures/scenarios"
)

func TestAMissingNameIsSearchedForOnce(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"ip", "show"} {
		in, inventories := countingCommands(t, scenarios.Cluster(t, "usual-homelab"), "guest-configs")
		if _, err := in.try(command, "nosuch"); !isNotFound(err) || inventories.Load() != 1 {
			t.Errorf("%s read %d inventories: %v", command, inventories.Load(), err)
		}
	}
}
