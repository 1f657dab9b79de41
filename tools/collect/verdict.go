package collect

import (
	"bytes"

	"pvelens/tools/model"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/show"
)

// needsGNU is the limit for a command that BusyBox has rejected.
func needsGNU(subject, what, program string) *Error {
	return NotInspectable(subject, what+" needs GNU "+program+", which it lacks")
}

// nodeUnreachable marks an error of a guest's node, which all of its guests share.
type nodeUnreachable struct{ error }

func (e nodeUnreachable) Unwrap() error { return e.error }

// A verdict is why a place gave no answer, with the status that says so. Without a code
// it is no problem: nothing is missing, or it is told elsewhere.
type verdict struct {
	status     string
	code       show.Code
	text, hint string
}

func (v verdict) Error() string { return v.text }

// Unwrap lets AsError find the code.
func (v verdict) Unwrap() error { return &Error{Code: v.code, Message: v.text, Hint: v.hint} }

const containerFrozen = "the container is frozen"

const (
	windowsOS     = "it runs Windows"
	unsupportedOS = "it is an appliance or does not run Linux"
)

var (
	errWindows   = verdict{status: model.PlaceUnknown, code: show.Unsupported, text: windowsOS}
	errAppliance = verdict{status: model.PlaceUnknown, code: show.Unsupported, text: unsupportedOS}
)

// filtered rejects the output of a filter that gave up, which only its message tells from a missing file.
func filtered(out Output, err error) ([]byte, error) {
	switch {
	case err != nil:
		return nil, err
	case busybox.Rejected(out.Stdout, out.Stderr):
		return nil, needsGNU("", "reading the configuration", "find")
	case bytes.Contains(out.Stderr, []byte("grep: ")), len(out.Stdout) > 0 && !bytes.HasSuffix(out.Stdout, []byte{0}):
		return nil, Errorf(show.Unsupported, "grep could not filter the configuration")
	case out.Exit > 2, len(out.Stdout) == 0 && (len(out.Stderr) > 0 || out.Exit == 2):
		return nil, failureOf(out)
	}
	return out.Stdout, nil
}
