package scan

import (
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// ProbeOtherHosts reports, by destination, whether each backup server and Docker host answers
// over SSH. It replaces the SSH check when no cluster can be read.
func ProbeOtherHosts(s *ask.Session) map[string]bool {
	hosts := slices.DeleteFunc(slices.Concat(s.BackupServers, s.DockerHosts()), func(e *ask.Entry) bool {
		return slices.ContainsFunc(s.Nodes, e.SameHost)
	})
	errs := ask.Each(hosts, func(e *ask.Entry) error { return sshFailure(s, e) })
	answers := map[string]bool{}
	for i, e := range hosts {
		outOfTime := s.Ctx.Err() != nil // the nodes may have used up the deadline
		if err := errs[i]; err == nil || isUnreachable(err) && !outOfTime {
			answers[e.Dest] = err == nil
		}
	}
	return answers
}

// sshFailure returns the error of a host's first command, which is sent only once in a session.
func sshFailure(s *ask.Session, e *ask.Entry) (err error) {
	switch {
	case slices.Contains(s.Nodes, e):
		err = s.NodeFailure(e)
	case slices.Contains(s.Dockers, e):
		_, err = s.Isolated().Runtimes(ask.NewDockerHost(e))
	default:
		_, err = ask.Hear(s.Isolated(), e, "pbs-version", parse.PBSVersion)
		if err == nil {
			err = s.Isolated().BackupServerRefusal(e)
		}
	}
	return err
}

// SilentHost returns the finding about a host that cannot be queried and that no cluster vouches for.
func SilentHost(s *ask.Session, j judge.Judge, e *ask.Entry, name string) *judge.Finding {
	f := j.Silent([]string{name})[0]
	if s.RefusesRoot(e) {
		return f.RefusingRoot()
	}
	if err := sshFailure(s, e); err != nil {
		return f.AfterSSHError(show.Problem(*ask.AsError(err)))
	}
	return f
}

// isUnreachable reports whether err means that no SSH session could be used.
func isUnreachable(err error) bool {
	codes := []show.Code{show.HostUnreachable, show.Timeout, show.AuthFailed, show.HostKey}
	return err != nil && slices.Contains(codes, ask.AsError(err).Code)
}
