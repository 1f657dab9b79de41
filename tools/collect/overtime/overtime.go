// Package overtime reserves time for sites after the deadline of a call. They are asked last, so a
// guest that hangs until the deadline would otherwise hide every outage.
//
// The routes have a period of their own before that of the probes, because a proxy's guest may hang too.
package overtime

import (
	"context"
	"errors"
	"time"

	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// step is the time for the routes, which grows with the deadline.
func step(p *profiles.Profile) time.Duration { return max(4*time.Second, p.Deadline/5) }

// Round is the longest that asking all sites takes: the wait for a turn, a probe and its confirmation.
func Round(p *profiles.Profile) time.Duration { return 3 * max(10*time.Second, step(p)) }

// ForRoutes returns the context in which to read routes. s must have the call's own deadline.
func ForRoutes(s *session.Session) context.Context { return extend(s, step(s.Profile)) }

// ForProbes returns the context in which to ask sites, and after which the call is over. s must have
// the call's own deadline.
func ForProbes(s *session.Session) context.Context {
	return extend(s, step(s.Profile)+Round(s.Profile))
}

// extend returns a context that ends when the session's is cancelled, but outlasts its deadline.
func extend(s *session.Session, by time.Duration) context.Context {
	own := s.Ctx
	deadline, isLimited := own.Deadline()
	if !isLimited || !s.Profile.Probe {
		return own
	}
	late := session.Errorf(show.Timeout, "the deadline and the extra time for sites were exceeded").WithHint("raise `deadline` in the profile")
	ctx, cancel := context.WithDeadlineCause(s.Caller, deadline.Add(by), late)
	context.AfterFunc(own, func() {
		if errors.Is(own.Err(), context.Canceled) {
			cancel()
		}
	})
	return ctx
}
