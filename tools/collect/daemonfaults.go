package collect

import (
	"bytes"
	"errors"
	"regexp"

	"pvelens/allowlist"
	"pvelens/tools/show"
	"pvelens/transport"
)

// spoiledOutput reports whether a command ran, but failed or printed what cannot be used.
func spoiledOutput(err error) bool { return AsError(err).Code == show.Internal }

var userName = regexp.MustCompile(`^\w[\w.-]{0,63}$`)

// rootlessLimit is the time limit that the commands for a user's daemon set themselves.
const rootlessLimit = "7 s"

func asksRootlessDocker(f allowlist.Form) bool {
	_, precondition := f.After()
	return precondition == rootlessDocker
}

// socketOwner returns the name that a bundle prints just before it asks the daemon, or "".
func socketOwner(out Output) string {
	if name, _, _ := bytes.Cut(out.Stdout, []byte("\n")); userName.Match(name) {
		return string(name)
	}
	return ""
}

// hasDaemonHung reports whether a bundle reached a user's daemon, and then its time limit.
func hasDaemonHung(out Output) bool {
	const exitKilled = 137
	return (out.Exit == exitTimedOut || out.Exit == exitKilled) && socketOwner(out) != ""
}

// isSpoiledByDaemon reports whether the output of a bundle arrived but is of no use, as when it is too long.
func isSpoiledByDaemon(err error) bool {
	return err != nil && spoiledOutput(err) && !errors.As(err, new(*transport.Error))
}
