package docker

import (
	"errors"

	"pvelens/tools/collect/machines"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Any user can make their own Docker daemon hang or answer wrongly. This file keeps that from counting as a
// failure of the machine, which would stop the heartbeat and hold the alerts about root's containers.

var (
	errDaemonHangs   = machines.Verdict{Status: model.PlaceDaemonUnreachable, Code: show.Timeout, Text: "the daemon did not answer within " + session.RootlessLimit, Hint: ""}
	errInvalidAnswer = machines.Verdict{Status: model.PlaceDaemonUnreachable, Code: show.HostUnreachable, Text: "the daemon gave no valid answer", Hint: ""}
)

// daemonFault returns how the daemon has spoiled a whole bundle. It is nil if the bundle has ended
// normally, or has failed on its way to the daemon.
func daemonFault(out session.Output, err error) error {
	switch {
	case session.HasDaemonHung(out):
		return errDaemonHangs
	case session.IsSpoiledByDaemon(err):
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
	return errors.Is(p.Err, errDaemonHangs) || errors.Is(p.Err, errInvalidAnswer) || session.SpoiledOutput(p.Err)
}

// MissPlace records why a place has no whole answer. A check reports a user's faulty daemon as a finding instead.
func MissPlace(s *session.Session, p *DockerPlace) {
	if p.hasFaultyDaemon() {
		if p.Place.Reason == "" {
			p.Place.Reason = session.AsError(p.Err).Message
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
