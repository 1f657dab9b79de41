package show

import (
	"cmp"
	"fmt"
	"time"
)

// A Code says what kind of error or problem it is. The list is closed.
type Code string

// The codes of errors and problems.
const (
	InvalidArgument  Code = "INVALID_ARGUMENT"
	NotFound         Code = "NOT_FOUND"
	Ambiguous        Code = "AMBIGUOUS"
	Refused          Code = "REFUSED" // only from allowlist.Check
	HostUnreachable  Code = "HOST_UNREACHABLE"
	AuthFailed       Code = "AUTH_FAILED"
	HostKey          Code = "HOST_KEY"
	PermissionDenied Code = "PERMISSION_DENIED"
	Timeout          Code = "TIMEOUT"
	Unsupported      Code = "UNSUPPORTED"
	Config           Code = "CONFIG"
	Internal         Code = "INTERNAL"
	Cancelled        Code = "CANCELLED"
)

// Codes is the closed list with what each means, in the order of the documentation.
var Codes = []struct {
	Code  Code
	Means string
}{
	{InvalidArgument, "An argument is invalid; the message says what is expected."},
	{NotFound, "There is no such guest, node, storage or stack."},
	{Ambiguous, "The name has several matches; the hint says how to choose one."},
	{Refused, "The allowlist or the allow setting does not permit the command. It was not run."},
	{HostUnreachable, "The host is down, or there is no network path to it."},
	{AuthFailed, "The host rejected every SSH key."},
	{HostKey, "The host key is unknown or has changed. Verify it before connecting."},
	{PermissionDenied, "The SSH user lacks the permission to read this."},
	{Timeout, "The host did not respond in time."},
	{Unsupported, "The host, guest, gate or recording cannot provide this data."},
	{Config, "The pvelens configuration is invalid or incomplete."},
	{Internal, "A command gave unexpected output, or pvelens has a bug."},
	{Cancelled, "The caller cancelled the request."},
}

// A Problem is a source that could not be read, or an answer that is less than
// what was asked. Node is a PVE name or an SSH destination.
type Problem struct {
	Node    string `json:"node,omitempty"`
	Code    Code   `json:"code"`
	Message string `json:"message"`
	Hint    string `json:"hint,omitempty"`
	Cause   Cause  `json:"cause,omitempty"`
	// Subject is set if the problem concerns only one finding subject, such as guest/101.
	Subject string `json:"subject,omitempty"`
	// Command is the allowlist ID of a command that was excluded or unavailable.
	Command string `json:"-"`
	// ByGate is set if the allow level of a gate excluded the command, not that of the profile.
	ByGate bool `json:"-"`
	// Unreached is set if no command could be run on the node. The hint is then the step.
	Unreached bool `json:"-"`
	// Choices is set for a name that has several matches, or only an inexact one.
	Choices *Choices `json:"-"`
	// Sought is set for a name that was not found, unless the message says what has become of it.
	Sought Sought `json:"-"`
}

// unmarked is how a command that was sent before the node was known to be unreached reports the same problem.
func (p Problem) unmarked() Problem {
	p.Unreached = false
	return p
}

// A Source is one command that the answer was made from: its form, exit status
// and the milliseconds it took. It is given with detail=detailed.
type Source struct {
	Node string `json:"node"`
	Form string `json:"form"`
	Exit int    `json:"exit"`
	Ms   int64  `json:"ms"`
}

// An Answer is the part that every report has: how far it can be trusted.
// Complete is true if and only if every source that the answer's fields need
// was read in this call. InShort is what the answer comes to, for whoever reads but its
// beginning. MoreProblems counts those left out, LeftOut what lists within the rows lost.
type Answer struct {
	Profile      string    `json:"profile"`
	CollectedAt  string    `json:"collected_at"`
	ReusedAgeS   *int64    `json:"reused_age_s,omitempty"` // of the oldest data from an earlier call
	JudgedAt     string    `json:"judged_at,omitempty"`
	Source       string    `json:"source,omitempty"`
	Complete     bool      `json:"complete"`
	InShort      string    `json:"in_short,omitempty"`
	Problems     []Problem `json:"problems"`
	MoreProblems int       `json:"more_problems,omitempty"`
	LeftOut      int       `json:"left_out,omitempty"`
	Sources      []Source  `json:"sources,omitempty"`
	Fields       []string  `json:"-"` // of the rows, where not all were asked for
}

// Head returns the answer itself, so that every report that embeds it can be
// handled alike.
func (a *Answer) Head() *Answer { return a }

// Sort puts problems and sources into their stable order and drops repeated
// problems.
func (a *Answer) Sort() {
	Sort(a.Problems, func(x, y Problem) int {
		return cmp.Or(cmp.Compare(x.Node, y.Node), cmp.Compare(x.Code, y.Code), cmp.Compare(x.Message, y.Message),
			cmp.Compare(x.Hint, y.Hint), cmp.Compare(x.Subject, y.Subject), cmp.Compare(x.Cause, y.Cause))
	})
	var distinct []Problem
	for _, p := range a.Problems {
		if last := len(distinct) - 1; last >= 0 && distinct[last].unmarked() == p.unmarked() {
			distinct[last].Unreached = distinct[last].Unreached || p.Unreached
		} else {
			distinct = append(distinct, p)
		}
	}
	a.Problems = distinct
	if a.Problems == nil {
		a.Problems = []Problem{}
	}
	Sort(a.Sources, func(x, y Source) int {
		return cmp.Or(cmp.Compare(x.Node, y.Node), cmp.Compare(x.Form, y.Form))
	})
}

// A Page says which part of a list was returned. Next is the offset of the next
// part, absent on the last. Truncated is set if there is a next part.
type Page struct {
	Total     int  `json:"total"`
	Returned  int  `json:"returned"`
	Truncated bool `json:"truncated"`
	Next      *int `json:"next,omitempty"`
}

// Cut returns the items from offset on, at most limit of them, and the page
// that says so. The items are never nil.
func Cut[T any](all []T, offset, limit int) ([]T, Page) {
	p := Page{Total: len(all)}
	from := min(max(offset, 0), len(all))
	to := min(from+limit, len(all))
	out := append([]T{}, all[from:to]...)
	p.Returned, p.Truncated = len(out), to < len(all)
	if to < len(all) {
		p.Next = &to
	}
	return out, p
}

// At renders a Unix time in seconds as RFC 3339 in UTC.
func At(unix int64) string { return time.Unix(unix, 0).UTC().Format(time.RFC3339) }

// Ptr returns a pointer to v, for fields that may be absent.
func Ptr[T any](v T) *T { return &v }

// Note says which part of a list is shown.
func (p Page) Note(what string) string {
	switch {
	case p.Next != nil:
		return fmt.Sprintf("%d of %d %s; more with --offset %d", p.Returned, p.Total, what, *p.Next)
	case p.Returned < p.Total:
		return fmt.Sprintf("%d of %d %s", p.Returned, p.Total, what)
	}
	return Count(&p.Total, what)
}

// Part says that what follows was made from a part of a list.
func (p Page) Part(what string) string {
	return If(p.Returned < p.Total, fmt.Sprintf("Of %d of %d %s: ", p.Returned, p.Total, what))
}

// Less makes the page say that its last rows are gone.
func (p *Page) Less(gone int) {
	end := p.Total
	if p.Next != nil {
		end = *p.Next
	}
	p.Returned, p.Truncated, p.Next = p.Returned-gone, true, Ptr(end-gone)
}
