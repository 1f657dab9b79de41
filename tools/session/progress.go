package session

import (
	"sync"

	"pvelens/allowlist"
)

// A narration counts the steps of a call that has no known number of them.
type narration struct {
	mu    sync.Mutex
	steps int
}

// Narrate makes the session and its views report each slow command as progress, when it starts.
func (s *Session) Narrate() { s.root().narration.Store(new(narration)) }

// Reading reports a step if the call is narrated.
func (s *Session) Reading(what string) {
	root := s.root()
	if n := root.narration.Load(); n != nil && !root.answered.Load() {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.steps++
		root.Progress(n.steps, 0, "%s", what)
	}
}

// announce puts the machine first, because a narrow terminal cuts the end.
func (s *Session) announce(e *Entry, c allowlist.Command) {
	if s.root().narration.Load() == nil {
		return
	}
	f, who := c.Form(), e.Name()
	if vmid := c.Values()["vmid"]; vmid != nil {
		who = "guest " + vmid[0]
	}
	if f.Costly() || f.ReadsLogs() {
		s.Reading(who + ": " + f.Why)
	}
}
