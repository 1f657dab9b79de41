//go:build linux

package main

import (
	"path/filepath"

	"pvelens/fixtures/scenarios"
)

// freezeNames has the release remember the names of guests, stacks and containers.
func (f freezer) freezeNames() {
	f.node.become(scenarios.Cluster(f.t, dockerInAVM))
	state := f.t.TempDir()
	f.onNodeNow(state, "list-guest-containers", "--profile", namesProfile)
	f.keep(state, filepath.Dir(storedNames))
}

// freezeAgentSilence has the release ask a guest agent that does not run.
func (f freezer) freezeAgentSilence() {
	f.node.become(vmWithoutAgent(f.t))
	state := f.t.TempDir()
	f.onNodeNow(state, "list-guest-containers", "--profile", silentProfile)
	f.keep(state, filepath.Dir(storedAgentSilence))
}
