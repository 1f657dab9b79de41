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

// freezeSeenStacks has the release see the guests, and a stack that runs.
func (f freezer) freezeSeenStacks() {
	f.node.become(scenarios.Cluster(f.t, stackInAContainer))
	state := f.t.TempDir()
	f.onNodeNow(state, "stacks", "--profile", stacksProfile)
	f.keep(state, filepath.Dir(storedSeenStacks))
}

// freezeDeclarations has the release check a declared VM against a harmless task, and then against a rollback.
func (f freezer) freezeDeclarations() {
	state := f.t.TempDir()
	for _, task := range []string{"vzdump", "qmrollback"} {
		f.node.become(nodeOfDeclaredVM("index", task))
		f.onNodeNow(state, "check-ip-availability", unusedAddress, "--profile", declaredProfile)
	}
	f.keep(state, filepath.Dir(storedDeclarations))
}
