package ask

import (
	"errors"

	"pvelens/allowlist"
	"pvelens/tools/internal/decode/procfs"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// This file tests the SSH destinations of guests, mostly with commands that a scan sends anyway.

// IsDockerHost reports whether the guest is an entry of docker_hosts.
func (p *Place) IsDockerHost() bool { return len(p.mergedHosts()) > 0 }

// LostRoute returns the failure of a running guest's own SSH if nothing else can read the guest, or else nil.
func (s *Session) LostRoute(p *Place) error {
	if host := s.FallbackHost(p); host != nil {
		if err := s.hostFailure(host, true); err != nil {
			return err
		}
	}
	if !s.triesSSH(p) && !p.IsDockerHost() {
		return nil
	}
	_, readErr := s.guestRuntimes(p)
	if readErr == nil {
		return nil
	}
	if s.triesSSH(p) {
		if _, err := s.logIn(p); err != nil && !CauseOf(err).IsLimit() {
			return Wrapf(err, "SSH to %s", p.route().Destination)
		}
		if errors.As(readErr, new(sshError)) && !CauseOf(readErr).IsLimit() {
			return readErr
		}
	}
	return s.DockerHostFailure(p)
}

// DockerHostFailure returns why a guest's entry in docker_hosts runs no command, or nil.
func (s *Session) DockerHostFailure(p *Place) error {
	if !p.IsDockerHost() {
		return nil
	}
	return s.hostFailure(p.mergedHosts()[0].Entry, false)
}

// hostFailure leaves a refusal of sudo to the query of Docker, if that runs.
func (s *Session) hostFailure(e *Entry, needsSudo bool) error {
	seen, err := s.Runtimes(NewDockerHost(e))
	const search = "host-processes"
	if err == nil && needsSudo && seen.Docker != parse.Present && allowlist.ByID(search).Raised(allowlist.Become(s.Profile.Become)) {
		if _, failure := Hear(s, e, search, procfs.Parse); failure != nil && AsError(failure).Code == show.PermissionDenied {
			err = failure
		}
	}
	if err == nil || CauseOf(err).IsLimit() {
		return nil
	}
	return Wrapf(err, "SSH to %s", e.Dest)
}
