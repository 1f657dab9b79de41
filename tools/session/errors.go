package session

import (
	"context"
	"errors"
	"fmt"
	"net"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/show"
	"pvelens/transport"
)

// An Error is why a tool could not answer at all: a code of the closed list, a
// fact and, where there is one, the next step.
type Error show.Problem

// Error renders the text that callers see: `CODE: fact. Hint: next step.`
func (e *Error) Error() string {
	s := string(e.Code) + ": " + e.Message
	if e.Hint != "" {
		s += ". Hint: " + e.Hint
	}
	return s
}

func Errorf(code show.Code, format string, args ...any) *Error {
	return &Error{Code: code, Message: fmt.Sprintf(format, args...)}
}

func (e *Error) WithHint(format string, args ...any) *Error {
	e.Hint = fmt.Sprintf(format, args...)
	return e
}

// AsError gives any error of this program its code. An error without one is
// INTERNAL.
func AsError(err error) *Error {
	var (
		own     *Error
		config  *profiles.Error
		remote  *transport.Error
		refusal *allowlist.Refusal
	)
	switch {
	case errors.As(err, &own):
		return own
	case errors.As(err, &config):
		return &Error{Code: show.Code(config.Code), Message: show.CleanError(config.Message), Hint: show.CleanError(config.Hint)}
	case errors.As(err, &remote):
		e := &Error{Code: show.Code(remote.Code), Message: show.CleanError(remote.Message), Hint: show.CleanError(remote.Hint), Node: remote.Node}
		if dns, ok := errors.AsType[*net.DNSError](err); ok && dns.IsNotFound {
			e.Cause = show.CauseNoSuchHost
		} else if errors.Is(err, transport.ErrShuttingDown) {
			e.Cause = show.CauseShuttingDown
		} else if errors.Is(err, transport.ErrConnectionRefused) {
			e.Cause = show.CauseSSHRefused
		} else if _, ok := errors.AsType[*transport.UnknownKey](err); ok {
			e.Cause = show.CauseUnknownHostKey
		}
		return e
	case errors.As(err, &refusal):
		return &Error{Code: show.Refused, Message: string(refusal.Class) + ": " + refusal.Reason()}
	case errors.Is(err, context.DeadlineExceeded):
		return &Error{Code: show.Timeout, Message: "the call exceeded its deadline"}
	case errors.Is(err, context.Canceled):
		return &Error{Code: show.Cancelled, Message: "the call was cancelled"}
	}
	return &Error{Code: show.Internal, Message: show.Clean(err.Error())}
}
