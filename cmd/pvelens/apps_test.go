package main

import (
	"testing"

	"pvelens/fixtures/scenarios"
)

func TestAppsAreFilteredByTheWordThatTheyShow(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "", nil)
	lab.simulate(scenarios.Variant(t, "backup-excluded-stopped", nil))
	lab.expect("apps --backup none", exitOK, "VM 101 (scratch)", "!No application")
}
