package guestlogins

import (
	"errors"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// The tests mostly use commands that a scan sends anyway.

// CheckRoute returns the failure of a running guest's own SSH if nothing else can read the guest, or else nil.
func CheckRoute(s *session.Session, p *inventory.Place) error {
	if host := docker.FindFallbackHost(s, p); host != nil {
		if err := checkHost(s, host); err != nil {
			return err
		}
	}
	if !p.Routes(s).TriesSSH() && !p.IsDockerHost() {
		return nil
	}
	_, readErr := guestos.ReadGuestRuntimes(s, p)
	if readErr == nil || session.CauseOf(readErr).IsRefusal() { // which has an alert of its own
		return nil
	}
	if p.Routes(s).TriesSSH() {
		switch _, err := p.Routes(s).LogIn(); {
		case errors.Is(err, session.ErrOnlyHostCommands) && p.IsDockerHost():
			return checkHostSudo(s, p.MergedHosts()[0].Entry)
		case err != nil && !session.CauseOf(err).IsLimit():
			return session.Wrapf(err, "SSH to %s", p.Route().Destination)
		case errors.As(readErr, new(session.SSHError)) && !session.CauseOf(readErr).IsLimit():
			return readErr
		}
	}
	return CheckDockerHost(s, p)
}

// CheckDockerHost returns why a guest's entry in docker_hosts runs no command, or nil.
func CheckDockerHost(s *session.Session, p *inventory.Place) error {
	if !p.IsDockerHost() {
		return nil
	}
	return checkHost(s, p.MergedHosts()[0].Entry)
}

func checkHost(s *session.Session, e *session.Entry) error {
	if _, err := guestos.ReadRuntimes(s, machines.At(e, nil)); err != nil && !session.CauseOf(err).IsLimit() && !session.CauseOf(err).IsRefusal() {
		return session.Wrapf(err, "SSH to %s", e.Dest)
	}
	return nil
}

// checkHostSudo tells a broken sudo from a rule that lists programs. If Docker runs, its query shows that.
func checkHostSudo(s *session.Session, e *session.Entry) error {
	if seen, err := guestos.ReadRuntimes(s, machines.At(e, nil)); err != nil || seen.Docker == parse.Present {
		return checkHost(s, e)
	}
	if _, err := s.Exec(s.Ctx, e, "host-mount-points", "1"); err != nil && session.AsError(err).Code == show.PermissionDenied {
		return session.Wrapf(err, "SSH to %s", e.Dest)
	}
	return nil
}
