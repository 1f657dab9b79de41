package collect

import (
	"bytes"
	"errors"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/show"
	"pvelens/transport"
)

// Any user can make their own Docker daemon hang or answer wrongly. This file keeps that from counting as a
// failure of the machine, which would stop the heartbeat and hold the alerts about root's containers.

// rootlessLimit is the time limit that the commands for a user's daemon set themselves.
const rootlessLimit = "7 s"

var (
	errDaemonHangs   = verdict{model.PlaceDaemonUnreachable, show.Timeout, "the daemon did not answer within " + rootlessLimit, ""}
	errInvalidAnswer = verdict{model.PlaceDaemonUnreachable, show.HostUnreachable, "the daemon gave no valid answer", ""}
)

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

// daemonFault returns how the daemon has spoiled a whole bundle. It is nil if the bundle has ended
// normally, or has failed on its way to the daemon.
func daemonFault(out Output, err error) error {
	switch {
	case hasDaemonHung(out):
		return errDaemonHangs
	case isSpoiledByDaemon(err):
		return errInvalidAnswer
	}
	return nil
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

// hasFaultyDaemon reports whether the error of a place is the doing of a user's daemon.
func (p *DockerPlace) hasFaultyDaemon() bool {
	if !p.isRootlessDocker() || p.Err == nil {
		return false
	}
	if p.Place.Status != model.PlaceOK {
		return p.Place.Status == model.PlaceDaemonUnreachable
	}
	return errors.Is(p.Err, errDaemonHangs) || errors.Is(p.Err, errInvalidAnswer) || spoiledOutput(p.Err)
}

// MissPlace records why a place has no whole answer. A check reports a user's faulty daemon as a finding instead.
func (s *Session) MissPlace(p *DockerPlace) {
	if p.hasFaultyDaemon() {
		if p.Place.Reason == "" {
			p.Place.Reason = AsError(p.Err).Message
		}
		if s.IsInCheck() {
			return
		}
	}
	s.Miss(p.ProblemNode(), p.Err)
	s.missUndescribed(p)
	if p.Place.HidesContainers && !s.IsInCheck() { // a scan has a finding for it, and must stay complete
		s.Miss(p.ProblemNode(), s.stoppedDockerProblem(p))
	}
}
