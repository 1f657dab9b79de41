package scan

import (
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// ProbeOtherHosts reports, by destination, whether each backup server and Docker host answers
// over SSH. It replaces the SSH check when no cluster can be read.
func ProbeOtherHosts(s *ask.Session) map[string]bool {
	quiet := s.Isolated()
	hosts := slices.DeleteFunc(slices.Concat(s.BackupServers, s.Dockers), func(e *ask.Entry) bool {
		return slices.ContainsFunc(s.Nodes, e.SameHost)
	})
	errs := ask.Each(hosts, func(e *ask.Entry) (err error) {
		if slices.Contains(s.Dockers, e) {
			_, err = quiet.Runtimes(ask.NewDockerHost(e))
		} else {
			_, err = ask.Hear(quiet, e, "pbs-version", parse.PBSVersion)
		}
		return err
	})
	answers := map[string]bool{}
	for i, e := range hosts {
		outOfTime := s.Ctx.Err() != nil // the nodes may have used up the deadline
		if err := errs[i]; err == nil || isUnreachable(err) && !outOfTime {
			answers[e.Dest] = err == nil
		}
	}
	return answers
}

// isUnreachable reports whether err means that no SSH session could be used.
func isUnreachable(err error) bool {
	codes := []show.Code{show.HostUnreachable, show.Timeout, show.AuthFailed, show.HostKey}
	return err != nil && slices.Contains(codes, ask.AsError(err).Code)
}
