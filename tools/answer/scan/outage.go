package scan

import (
	"slices"

	"pvelens/tools/collect/backupdata"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ProbeOtherHosts reports, by destination, whether each backup server and Docker host answers
// over SSH. It replaces the SSH check when no cluster can be read.
func ProbeOtherHosts(s *session.Session) map[string]bool {
	hosts := slices.DeleteFunc(slices.Concat(s.BackupServers, inventory.DockerHosts(s)), func(e *session.Entry) bool {
		return slices.ContainsFunc(s.Nodes, e.SameHost)
	})
	errs := concurrent.Each(hosts, func(e *session.Entry) error { return sshFailure(s, e) })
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
func sshFailure(s *session.Session, e *session.Entry) (err error) {
	switch {
	case slices.Contains(s.Nodes, e):
		err = inventory.NodeFailure(s, e)
	case slices.Contains(s.Dockers, e):
		_, err = guestos.ReadRuntimes(s.Isolated(), machines.At(e, nil))
	default:
		_, err = session.Hear(s.Isolated(), e, "pbs-version", parse.PBSVersion)
		if err == nil {
			err = backupdata.CheckServerLogin(s.Isolated(), e)
		}
	}
	return err
}

// SilentHost returns the finding about a host that cannot be queried and that no cluster vouches for.
func SilentHost(s *session.Session, j judge.Judge, e *session.Entry, name string) *judge.Finding {
	f := j.Silent([]string{name})[0]
	if inventory.RefusesRoot(s, e) {
		return f.RefusingRoot()
	}
	if err := sshFailure(s, e); err != nil {
		return f.AfterSSHError(show.Problem(*session.AsError(err)))
	}
	return f
}

// isUnreachable reports whether err means that no SSH session could be used.
func isUnreachable(err error) bool {
	codes := []show.Code{show.HostUnreachable, show.Timeout, show.AuthFailed, show.HostKey}
	return err != nil && slices.Contains(codes, session.AsError(err).Code)
}
