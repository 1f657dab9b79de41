package collect

import (
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/show"
)

// This file keeps track of what an access level has kept a call from reading. A call from which nothing was
// kept has read what it would at any level.

// permits reports whether the profile's access level includes a command. A gate may still exclude it.
func (s *Session) permits(command string) bool {
	return allowlist.ByID(command).Within(allowlist.Reach(s.Profile.Allow)) == nil
}

// exclude notes a command that the profile or a gate did not allow. A bundle only saves a round, and its
// parts are sent instead. The datacenter's options only choose among free VMIDs.
func (s *Session) exclude(node string, err *Error) {
	if err.Command != vmSurveyBundle && err.Command != "option-settings" {
		s.Miss(node, err)
		s.root().excluded.Store(err.Command, true)
	}
}

const ownSSH = "a VM's own SSH"

// Excluded says what the access level has kept from the call so far, even if the reader made do without it,
// or is "". Whatever it is could have a claim on an address or a port, so nothing may then be called free.
func (s *Session) Excluded() string {
	var all []string
	for what := range s.root().excluded.Range {
		all = append(all, what.(string))
	}
	if inv := s.Last(); inv != nil && !s.permitsOwnSSH() {
		if slices.ContainsFunc(inv.VMsWithSSH(), func(p *Place) bool { return !p.HasAgent() && !NewDockerPlace(p).Off() }) {
			all = show.AppendOnce(all, ownSSH)
		}
	}
	slices.Sort(all)
	return show.If(all != nil, "what the access level excludes ("+strings.Join(all, ", ")+`); allow = "guests" includes it`)
}

// permitsOwnSSH reports whether the profile's access level lets anything connect to a VM.
func (s *Session) permitsOwnSSH() bool { return s.permits(surveyCommand) && s.permits(identityCommand) }
