package toolkit

import (
	"cmp"
	"context"

	"pvelens/allowlist"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// OpenSession starts a session: one call's deadline, clock and record of what it read.
func OpenSession(env *session.Env, ctx context.Context, in Common) (*session.Session, error) {
	f, err := env.Fleet(in.Profile)
	if err != nil {
		return nil, err
	}
	now := f.Now()
	s := &session.Session{Fleet: f, Env: env, Caller: ctx, Begun: now, Judged: now, Detailed: in.Detail == "detailed"}
	if env.At != nil {
		s.Judged = *env.At
	}
	late := session.Errorf(show.Timeout, "the deadline of %s was exceeded", f.Profile.Deadline).WithHint("raise `deadline` in the profile, or narrow the request")
	s.Ctx, s.Cancel = context.WithTimeoutCause(ctx, f.Profile.Deadline, late)
	return s, nil
}

// AllowsGuests reports whether the profile lets commands run inside guests.
func AllowsGuests(s *session.Session) bool {
	return cmp.Or(allowlist.Reach(s.Profile.Allow), allowlist.Guests) == allowlist.Guests
}
