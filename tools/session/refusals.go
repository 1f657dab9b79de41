package session

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/show"
	"pvelens/transport"
)

// This file handles hosts that refuse commands because their gate or their sudoers rule is out of date.
// One refusal makes the whole call incomplete, whatever the reader of the command does with its error.

// GateOutdated is the error for a host whose gate is not that of this release.
func GateOutdated(host string) *Error {
	e := gatesOutdated([]string{host})
	e.Node = host
	return e
}

func gatesOutdated(hosts []string) *Error {
	message := show.Either(len(hosts) > 1, "the gates on %s are outdated", "the gate on %s is outdated")
	return Errorf(show.Unsupported, message, show.Few(hosts)).WithCause(show.CauseGateOutdated).WithHint("%s", allowlist.GateUpdateHint())
}

// programRefused is the error for a command whose program is not in a node's sudoers rule.
func programRefused(node string, f allowlist.Form) *Error {
	e := programsRefused([]string{node}, []string{sudoProgram(f)})
	e.Node, e.Command = node, f.ID
	return e
}

// programsRefused has a hint for two cases, since sudo's words are the same for a program that a rule
// lacks and for a user who always needs a password.
func programsRefused(nodes, programs []string) *Error {
	list := strings.Join(programs, ", ")
	return Errorf(show.PermissionDenied, "sudo on %s refuses to run %s", show.Few(nodes), list).WithCause(show.CauseSudoRefused).
		WithHint("give the SSH user a NOPASSWD rule for all programs in sudoers or, if it has one that lists programs, "+
			"add %s to that list. Then run here: `pvelens doctor`", list)
}

// sudoProgram is what a sudoers rule must list for a command.
func sudoProgram(f allowlist.Form) string {
	return append(f.MemoryLimit(), f.Argv[0])[0]
}

// needsListedProgram reports whether a node's sudoers rule decides about a command.
func needsListedProgram(host *transport.Host, f allowlist.Form) bool {
	return host.Role == allowlist.PVE && host.Become != allowlist.ViaGate && f.Rights == allowlist.Root && f.Raised(host.Become)
}

// isProgramRefused reports whether a node's sudo has no rule that runs the program of a command without a password.
func isProgramRefused(host *transport.Host, f allowlist.Form, r transport.Result) bool {
	if !needsListedProgram(host, f) || r.Exit == 0 || len(r.Stdout) > 0 {
		return false
	}
	text := strings.ToLower(string(WithoutLogText(Output{Result: r, Form: f}).Stderr))
	return slices.ContainsFunc(sudoSaysUnlisted, func(words string) bool { return strings.Contains(text, words) })
}

// Refused returns err, which it first adds to the result if it is a refusal.
func (s *Session) Refused(err error) error {
	if CauseOf(err).IsRefusal() {
		s.root().Miss("", err)
	}
	return err
}

// A Refusal stands for all that a call was refused for one cause.
type Refusal struct {
	show.Problem
	Hosts []string
}

// Refusals returns what the call has been refused so far.
func (s *Session) Refusals() []Refusal { return s.refusalsIn(s.root().Gaps()) }

func (s *Session) refusalsIn(problems []show.Problem) (refusals []Refusal) {
	for _, cause := range []show.Cause{show.CauseGateOutdated, show.CauseSudoRefused} {
		group := show.Only(problems, func(p show.Problem) bool { return p.Cause == cause && p.Node != "" })
		if len(group) == 0 {
			continue
		}
		hosts := distinct(group, func(p show.Problem) string { return s.nameOf(p.Node) })
		merged := gatesOutdated(hosts)
		if cause == show.CauseSudoRefused {
			group = show.Only(group, func(p show.Problem) bool { return p.Command != "" })
			merged = programsRefused(hosts, distinct(group, func(p show.Problem) string { return sudoProgram(allowlist.ByID(p.Command)) }))
		}
		refusals = append(refusals, Refusal{show.Problem(*merged), hosts})
	}
	return refusals
}

// nameOf gives a node one name, also if it refused a command before it had said which node it is.
func (s *Session) nameOf(host string) string {
	if i := slices.IndexFunc(s.Nodes, func(e *Entry) bool { return e.Dest == host }); i >= 0 {
		return s.Nodes[i].Name()
	}
	return host
}

// WithRefusals adds to the error of a call that something was refused, since that may be its reason.
func (s *Session) WithRefusals(err error) error {
	refusals := s.Refusals()
	e := *AsError(err)
	if len(refusals) == 0 || e.Code == show.InvalidArgument || e.Code == show.Ambiguous {
		return err
	}
	first := refusals[0]
	if !e.Cause.IsRefusal() {
		e.Message += "; " + first.Message
	}
	if !strings.Contains(e.Hint, first.Hint) {
		e.Hint = show.Join("; ", e.Hint, first.Hint)
	}
	e.Cause = cmp.Or(e.Cause, first.Cause)
	return &e
}

// SudoLacksPrograms reports whether a host's sudo has refused a program, and has not accepted it since.
func (s *Session) SudoLacksPrograms(host *transport.Host) bool {
	return s.rejectionsOf(host).lacksPrograms()
}
