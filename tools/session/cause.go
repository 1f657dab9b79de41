package session

import (
	"errors"
	"fmt"

	"pvelens/allowlist"
	"pvelens/tools/show"
	"pvelens/transport"
)

// WithCause sets the typed cause.
func (e *Error) WithCause(cause show.Cause) *Error {
	e.Cause = cause
	return e
}

// About limits the error to one finding subject, such as guest/101.
func (e *Error) About(subject string) *Error {
	e.Subject = subject
	return e
}

// Seeking says what was not found.
func (e *Error) Seeking(sought show.Sought) *Error {
	e.Sought = sought
	return e
}

// Wrapf returns a copy of err with context before its message. All other fields are kept.
func Wrapf(err error, format string, args ...any) *Error {
	wrapped := *AsError(err)
	wrapped.Message = fmt.Sprintf(format, args...) + ": " + wrapped.Message
	return &wrapped
}

// CauseOf returns the typed cause of err, or "" if err is nil or has none.
func CauseOf(err error) show.Cause {
	if err == nil {
		return ""
	}
	return AsError(err).Cause
}

// Unavailable reports whether a command is unknown to the gate or missing from the recording, so that
// sending it again or by another route is of no use.
func Unavailable(err error) bool {
	cause := CauseOf(err)
	return cause == show.CauseGateOutdated || cause == show.CauseNotRecorded
}

// NotInspectable is the error for a subject that cannot be inspected by its nature.
// The reason is a clause without the subject's name, such as "guest-exec is disabled".
func NotInspectable(subject, reason string) *Error {
	return &Error{Code: show.Unsupported, Cause: show.CauseNotInspectable, Subject: subject, Message: reason}
}

// NodeOffline is the error for a node that its cluster reports as offline.
func NodeOffline(node string) *Error {
	return &Error{
		Code: show.HostUnreachable, Cause: show.CauseNodeOffline, Node: node, Unreached: true, Message: "node " + node + " is offline",
		Hint: "start it; if it is running, check its network and corosync",
	}
}

// ClusterFSDown is the error for a host that answers over SSH but has no /etc/pve.
func ClusterFSDown() *Error {
	return Errorf(show.NotFound, "no /etc/pve/.members: the cluster filesystem (pmxcfs) is not running, or this is not a Proxmox VE node").
		WithCause(show.CauseClusterFSDown).WithHint("on the node: systemctl status pve-cluster")
}

// notAllowed returns an error if the allow level of the profile or gate excluded the command.
func notAllowed(node string, f allowlist.Form, r transport.Result, err error) *Error {
	var refusal *allowlist.Refusal
	byProfile := errors.As(err, &refusal) && refusal.Class == allowlist.Narrowed
	class, _ := allowlist.GateRefusal(r.Exit, r.Stderr)
	if !byProfile && class != allowlist.Narrowed {
		return nil
	}
	level := allowlist.GateLevel(r.Stderr)
	if byProfile {
		level = refusal.Allow
	}
	return &Error{
		Code:    show.Refused,
		Cause:   show.CauseNotAllowed,
		Node:    node,
		Command: f.ID,
		ByGate:  !byProfile,
		Message: fmt.Sprintf("needs allow = %q in %s", f.Needs(level), allowOwner(!byProfile, node)),
	}
}

func allowOwner(byGate bool, nodes string) string {
	if byGate {
		return "the gate on " + nodes
	}
	return "the profile"
}

// unavailable returns an error if the gate does not know the command, or the recording predates it.
func unavailable(node string, f allowlist.Form, r transport.Result, err error) *Error {
	switch {
	case f.UnknownToGate(r.Exit, r.Stderr):
		return GateOutdated(node)
	case f.Optional() && errors.Is(err, transport.ErrNotRecorded):
		return &Error{Code: show.Unsupported, Cause: show.CauseNotRecorded, Node: node, Command: f.ID, Message: f.ID + " was not recorded"}
	}
	return nil
}
