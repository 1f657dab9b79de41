package machines

import (
	"bytes"

	"pvelens/tools/model"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// NeedsGNU is the limit for a command that BusyBox has rejected.
func NeedsGNU(subject, what, program string) *session.Error {
	return session.NotInspectable(subject, what+" needs GNU "+program+", which it lacks")
}

// NodeUnreachable marks an error of a guest's node, which all of its guests share.
type NodeUnreachable struct{ error }

func (e NodeUnreachable) Unwrap() error { return e.error }

// A Verdict is why a place gave no answer, with the status that says so. Without a code
// it is no problem: nothing is missing, or it is told elsewhere.
type Verdict struct {
	Status     string
	Code       show.Code
	Text, Hint string
}

func (v Verdict) Error() string { return v.Text }

// Unwrap lets AsError find the code.
func (v Verdict) Unwrap() error { return &session.Error{Code: v.Code, Message: v.Text, Hint: v.Hint} }

const ContainerFrozen = "the guest is frozen"

const (
	WindowsOS     = "it runs Windows"
	UnsupportedOS = "it is an appliance or does not run Linux"
)

var (
	ErrWindows   = Verdict{Status: model.PlaceUnknown, Code: show.Unsupported, Text: WindowsOS}
	ErrAppliance = Verdict{Status: model.PlaceUnknown, Code: show.Unsupported, Text: UnsupportedOS}
)

// Filtered rejects the output of a filter that gave up, which only its message tells from a missing file.
func Filtered(out session.Output, err error) ([]byte, error) {
	switch {
	case err != nil:
		return nil, err
	case busybox.LacksPrlimit(out.Stdout, out.Stderr):
		return nil, session.NotInspectable("", "reading the configuration needs GNU find and prlimit")
	case busybox.Rejected(out.Stdout, out.Stderr):
		return nil, NeedsGNU("", "reading the configuration", "find")
	case bytes.Contains(out.Stderr, []byte("grep: ")), len(out.Stdout) > 0 && !bytes.HasSuffix(out.Stdout, []byte{0}):
		return nil, session.Errorf(show.Unsupported, "grep could not filter the configuration")
	case out.Exit > 2, len(out.Stdout) == 0 && (len(out.Stderr) > 0 || out.Exit == 2):
		return nil, session.FailureOf(out)
	}
	return out.Stdout, nil
}
