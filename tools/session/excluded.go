package session

import (
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/show"
)

// This file keeps track of what an access level has kept a call from reading. A call from which nothing was
// kept has read what it would at any level.

// Permits reports whether the profile's access level includes a command. A gate may still exclude it.
func (s *Session) Permits(command string) bool {
	return allowlist.ByID(command).Within(allowlist.Reach(s.Profile.Allow)) == nil
}

// exclude notes a command that the profile or a gate did not allow.
func (s *Session) exclude(node string, form allowlist.Form, err *Error) {
	if !form.Is(allowlist.Dispensable) {
		s.Miss(node, err)
	}
	if !form.Is(allowlist.ShowsNoClaims) {
		s.root().excluded.Store(err.Command, err)
	}
}

const ownSSH = "a VM's own SSH"

// excludeOwnSSH notes that a VM's guest agent has failed where the default level has a second route.
func (s *Session) excludeOwnSSH() {
	s.root().excluded.Store(ownSSH, &Error{Code: show.Refused, Cause: show.CauseNotAllowed, Command: IdentityCommand})
}

// Excluded says what the access level has kept from the call so far, even if the reader made do without it,
// or is "". Whatever it is could have a claim on an address or a port, so nothing may then be called free.
func (s *Session) Excluded() string {
	var all []string
	for what := range s.root().excluded.Range {
		all = append(all, what.(string))
	}
	needsOwnSSH := func(g Guest) bool { return g.SSH != nil && !g.HasAgent() && !g.IsOff() }
	if !s.permitsOwnSSH() && slices.ContainsFunc(s.Directory().AllGuests(), needsOwnSSH) {
		all = show.AppendOnce(all, ownSSH)
	}
	slices.Sort(all)
	return show.If(all != nil, "what the access level excludes ("+strings.Join(all, ", ")+`); allow = "guests" includes it`)
}

// NoteExcluded names all that was excluded in a result which is incomplete, since that may be the reason.
func (s *Session) NoteExcluded() {
	if !s.IsComplete() {
		for _, err := range s.root().excluded.Range {
			s.Note("", err.(*Error))
		}
	}
}

// WithExcluded adds the same to the error of a call that has not found something, or could not tell two things apart.
func (s *Session) WithExcluded(err error) error {
	e, excluded := *AsError(err), s.Excluded()
	if excluded == "" || e.Code != show.NotFound && e.Code != show.Ambiguous {
		return err
	}
	e.Message += "; not read: " + excluded
	return &e
}

// permitsOwnSSH reports whether the profile's access level lets anything connect to a VM.
func (s *Session) permitsOwnSSH() bool { return s.Permits(SurveyCommand) && s.Permits(IdentityCommand) }
