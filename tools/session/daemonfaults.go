package session

import (
	"bytes"
	"errors"
	"regexp"

	"pvelens/allowlist"
	"pvelens/tools/show"
	"pvelens/transport"
)

// SpoiledOutput reports whether a command ran, but failed or printed what cannot be used.
func SpoiledOutput(err error) bool { return AsError(err).Code == show.Internal }

var userName = regexp.MustCompile(`^\w[\w.-]{0,63}$`)

// RootlessLimit is the time limit that the commands for a user's daemon set themselves.
const RootlessLimit = "7 s"

func asksRootlessDocker(f allowlist.Form) bool {
	_, precondition := f.After()
	return precondition == rootlessDocker
}

// SocketOwner returns the name that a bundle prints just before it asks the daemon, or "".
func SocketOwner(out Output) string {
	if name, _, _ := bytes.Cut(out.Stdout, []byte("\n")); userName.Match(name) {
		return string(name)
	}
	return ""
}

// HasDaemonHung reports whether a bundle reached a user's daemon, and then its time limit.
func HasDaemonHung(out Output) bool {
	const exitKilled = 137
	return (out.Exit == ExitTimedOut || out.Exit == exitKilled) && SocketOwner(out) != ""
}

// IsSpoiledByDaemon reports whether the output of a bundle arrived but is of no use, as when it is too long.
func IsSpoiledByDaemon(err error) bool {
	return err != nil && SpoiledOutput(err) && !errors.As(err, new(*transport.Error))
}
