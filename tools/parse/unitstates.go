package parse

import (
	"fmt"
	"slices"
	"strings"
)

// The values of ActiveState, and of a service's SubState, from systemd's unit-def.c.
var (
	unitStates    = strings.Fields("active reloading refreshing activating deactivating inactive failed maintenance")
	serviceStates = strings.Fields(`dead dead-resources-pinned condition start-pre start start-post running exited
		refresh-extensions refresh-credentials reload reload-signal reload-notify reload-post mounting cleaning
		stop stop-watchdog stop-sigterm stop-sigkill stop-post final-watchdog final-sigterm final-sigkill failed auto-restart`)
)

// mergeRestartStates returns auto-restart for the steps into which newer versions of systemd divide it.
func mergeRestartStates(subState string) string {
	if slices.Contains([]string{"dead-before-auto-restart", "failed-before-auto-restart", "auto-restart-queued"}, subState) {
		return "auto-restart"
	}
	return subState
}

// unitStateNotes returns a note if a state is not one of the known.
func unitStateNotes(unit, state string, known []string) []Note {
	if state == "" || slices.Contains(known, state) {
		return nil
	}
	return []Note{Note(fmt.Sprintf("unit %.80q has the unrecognised state %.40q", unit, state))}
}
