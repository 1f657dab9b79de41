package session

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/parse/logscope"
	"pvelens/tools/show"
)

// A LogSwitch decides whose logs a call may read. Its errors say how to allow them.
type LogSwitch struct{ s *Session }

// Logs returns the switch that every command of the call passes.
func (s *Session) Logs() LogSwitch { return LogSwitch{s} }

// AllowAny returns an error unless the logs of some machine may be read.
func (l LogSwitch) AllowAny() error { return l.allow(l.Access().Only...) }

// AllowHost returns an error unless a host's own logs may be read, which include a node's tasks.
func (l LogSwitch) AllowHost(e *Entry) error {
	return l.allow(e.Name(), e.Dest, ShortName(e.Dest), e.Node())
}

// Access is the profile's setting as it is now, or none if that cannot be read.
func (l LogSwitch) Access() profiles.LogAccess {
	access, _ := l.current()
	return access
}

// current reads the profile once for each call. Access that was off when the profile was
// opened stays off, because its connections refuse log commands.
func (l LogSwitch) current() (profiles.LogAccess, error) {
	if !l.s.Profile.Logs.Any() {
		return l.s.Profile.Logs, nil
	}
	profile, err := l.s.CurrentProfile()
	if err != nil {
		return profiles.LogAccess{}, err
	}
	return profile.Logs, nil
}

// AllowGuest is [LogSwitch.AllowHost] for a guest. It ignores a name that the profile would use for
// something else: a number, which is a VMID, the name of a node, or one of the gate's words.
func (l LogSwitch) AllowGuest(vmid, name string) error {
	isNumber := strings.Trim(name, "0123456789") == ""
	isNode := slices.ContainsFunc(l.s.Nodes, func(e *Entry) bool { return e.IsNamed(name) }) ||
		slices.ContainsFunc(l.s.Directory().Nodes(), func(node string) bool { return strings.EqualFold(node, name) })
	if isNumber || isNode || slices.Contains(gateWords, strings.ToLower(name)) {
		return l.allow(vmid)
	}
	return l.allow(vmid, name)
}

// allow takes the names of one machine, first the one to recommend.
func (l LogSwitch) allow(names ...string) error {
	refusal := &Error{Code: show.Refused, Cause: show.CauseNotAllowed}
	switch access, err := l.current(); {
	case logscope.Denied(l.s.Caller):
		refusal.Message, refusal.Hint = "this client may not read logs", "use a token with the scope logs"
	case l.s.Via != nil:
		refusal.Message = "logs are never read for a recording"
	case err != nil:
		refusal.Message, refusal.Hint = "log access is off while the profile cannot be read", "the owner can run `pvelens doctor`"
	case !access.Any():
		refusal.Message, refusal.Hint = "log access is off", logscope.HowToAllow
	case !access.Covers(names...):
		refusal.Message = "log access is off for " + show.ID(names[0])
		refusal.Hint = "the owner can add " + show.Quote(names[0]) + " to logs in the profile"
		if access.Covers("all") {
			refusal.Hint = `"all" in the list does not mean every machine; the owner can set logs = true in the profile`
		}
	default:
		return nil
	}
	return refusal
}

// allowCommand enforces the switch for every command.
func (l LogSwitch) allowCommand(e *Entry, c allowlist.Command) error {
	if !c.NeedsLogAccess() {
		return nil
	}
	vmid := c.Values()["vmid"]
	if vmid == nil {
		return l.AllowHost(e)
	}
	return l.AllowGuest(vmid[0], l.s.Directory().GuestName(e, vmid[0]))
}

// gateWords have a meaning in the gate's list of logs, but none in the profile's.
var gateWords = []string{"all", "none", "host"}

func logsRefusedByGate(e *Entry, c allowlist.Command) *Error {
	owner := "host"
	if vmid := c.Values()["vmid"]; vmid != nil {
		owner = vmid[0]
	}
	return &Error{
		Code: show.Refused, Cause: show.CauseNotAllowed, Node: e.Name(), Command: c.ID(), ByGate: true,
		Message: "the gate on " + e.Name() + " does not allow these logs",
		Hint:    "as root on that host: sh gate-install.sh --update --logs all (or a list that includes " + owner + ")",
	}
}

var stampedLine = regexp.MustCompile(`^\d{4}-\d\d-\d\dT`)

// WithoutLogText removes what a container printed from standard error, so that it is neither
// taken for a message of the runtime nor quoted in an error. Each such line has a timestamp.
func WithoutLogText(out Output) Output {
	if !out.Form.ReadsLogs() {
		return out
	}
	var own []byte
	for line := range bytes.Lines(out.Stderr) {
		if !stampedLine.Match(line) {
			own = append(own, line...)
		}
	}
	out.Stderr = own
	return out
}
