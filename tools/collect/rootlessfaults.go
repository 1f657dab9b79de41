package collect

import (
	"errors"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

// Any user can make their own Docker daemon hang or answer wrongly. This file keeps that from counting as a
// failure of the machine, which would stop the heartbeat and hold the alerts about root's containers.

var (
	errDaemonHangs   = verdict{model.PlaceDaemonUnreachable, show.Timeout, "the daemon did not answer within " + rootlessLimit, ""}
	errInvalidAnswer = verdict{model.PlaceDaemonUnreachable, show.HostUnreachable, "the daemon gave no valid answer", ""}
)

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
func MissPlace(s *Session, p *DockerPlace) {
	if p.hasFaultyDaemon() {
		if p.Place.Reason == "" {
			p.Place.Reason = AsError(p.Err).Message
		}
		if s.IsInCheck() {
			return
		}
	}
	s.Miss(p.ProblemNode(), p.Err)
	missUndescribed(s, p)
	if p.Place.HidesContainers && !s.IsInCheck() { // a scan has a finding for it, and must stay complete
		s.Miss(p.ProblemNode(), stoppedDockerProblem(s, p))
	}
}
