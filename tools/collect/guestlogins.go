package collect

import (
	"errors"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// This file tests the SSH destinations of guests, mostly with commands that a scan sends anyway.

// CheckRoute returns the failure of a running guest's own SSH if nothing else can read the guest, or else nil.
func CheckRoute(s *Session, p *Place) error {
	if host := FindFallbackHost(s, p); host != nil {
		if err := checkHost(s, host); err != nil {
			return err
		}
	}
	if !p.Routes(s).TriesSSH() && !p.IsDockerHost() {
		return nil
	}
	_, readErr := readGuestRuntimes(s, p)
	if readErr == nil || CauseOf(readErr).IsRefusal() { // which has an alert of its own
		return nil
	}
	if p.Routes(s).TriesSSH() {
		switch _, err := p.Routes(s).LogIn(); {
		case errors.Is(err, errOnlyHostCommands) && p.IsDockerHost():
			return checkHostSudo(s, p.mergedHosts()[0].Entry)
		case err != nil && !CauseOf(err).IsLimit():
			return Wrapf(err, "SSH to %s", p.route().Destination)
		case errors.As(readErr, new(sshError)) && !CauseOf(readErr).IsLimit():
			return readErr
		}
	}
	return CheckDockerHost(s, p)
}

// CheckDockerHost returns why a guest's entry in docker_hosts runs no command, or nil.
func CheckDockerHost(s *Session, p *Place) error {
	if !p.IsDockerHost() {
		return nil
	}
	return checkHost(s, p.mergedHosts()[0].Entry)
}

func checkHost(s *Session, e *Entry) error {
	if _, err := ReadRuntimes(s, MachineAt(e, nil)); err != nil && !CauseOf(err).IsLimit() && !CauseOf(err).IsRefusal() {
		return Wrapf(err, "SSH to %s", e.Dest)
	}
	return nil
}

// checkHostSudo tells a broken sudo from a rule that lists programs. If Docker runs, its query shows that.
func checkHostSudo(s *Session, e *Entry) error {
	if seen, err := ReadRuntimes(s, MachineAt(e, nil)); err != nil || seen.Docker == parse.Present {
		return checkHost(s, e)
	}
	if _, err := s.Exec(s.Ctx, e, "host-mount-points", "1"); err != nil && AsError(err).Code == show.PermissionDenied {
		return Wrapf(err, "SSH to %s", e.Dest)
	}
	return nil
}
