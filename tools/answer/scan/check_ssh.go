package scan

import (
	"slices"

	"pvelens/tools/collect/backupdata"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:    "ssh",
		Title: "SSH access to every host",
		Scope: judge.ScopeProfile,
		Codes: []string{"GATE_OUTDATED", "NODE_SILENT", "SUDO_REFUSED"},
	}, checkSSH)
}

func checkSSH(t *Target) []*judge.Finding {
	inv := t.Result.Inv
	findings := silentGuests(t)
	answering := inventory.NodesWithoutClusterFS(t.Session)
	explained := offlineMembersExplainUnplaced(t)
	for _, e := range inv.Unplaced {
		if _, answers := answering[e]; answers || explained {
			t.Settle(model.HostSubject(e.Dest), answers, "NODE_SILENT")
		} else {
			findings = append(findings, SilentHost(t.Session, t.Judge, e, e.Name()))
		}
	}
	silent := show.Only(inventory.DockerHosts(t.Session), func(e *session.Entry) bool { return isUnusable(sshFailure(t.Session, e)) })
	for _, e := range append(silent, silentBackupServers(t)...) {
		findings = append(findings, SilentHost(t.Session, t.Judge, e, e.Dest))
	}
	for _, c := range inv.Clusters {
		for _, node := range c.Nodes() {
			subject := model.Subject(inv.Label(c), "node", node)
			switch _, err := c.At(node); {
			case session.CauseOf(err) == show.CauseNodeOffline:
				t.Settle(subject, false, "NODE_SILENT")
			case isUnusable(err):
				failure := show.Problem(*session.AsError(err))
				findings = append(findings, t.Judge.SilentMember(subject, failure.Message).AfterSSHError(failure))
			}
		}
	}
	return findings
}

// silentBackupServers returns the backup servers that are up but cannot be queried.
func silentBackupServers(t *Target) []*session.Entry {
	quiet := t.Session.Isolated() // the backup-servers check records what could not be read
	var silent []*session.Entry
	for _, e := range quiet.BackupServers {
		if !isUnreachable(sshFailure(quiet, e)) && backupdata.CheckServerLogin(quiet, e) == nil {
			continue
		}
		server := backupdata.ReadServer(quiet, t.Result.Inv, e)
		switch {
		case server.Node != "": // reported as a node
		case server.Offline:
			t.Settle(server.Subject(), false, "NODE_SILENT")
		default:
			silent = append(silent, e)
		}
	}
	return silent
}

// offlineMembersExplainUnplaced reports whether the destinations that could not be matched to a
// node must be the offline members, which have their own finding. That is assumed if the profile
// lists every online member, and as many destinations are down as members lack one.
func offlineMembersExplainUnplaced(t *Target) bool {
	inv := t.Result.Inv
	unmatched := 0
	for _, c := range inv.Clusters {
		for _, node := range show.Only(c.Nodes(), func(node string) bool { return c.Destination(node) == "" }) {
			if !model.Offline(c.State, node) {
				return false
			}
			unmatched++
		}
	}
	return unmatched == len(inv.Unplaced) && !slices.ContainsFunc(inv.Unplaced, func(e *session.Entry) bool {
		knownToBeAnother := e.Node() != ""
		return knownToBeAnother || !inventory.IsDown(t.Session, e)
	})
}

// isUnusable reports whether a host failed to run even the first command, for a reason that is
// not reported elsewhere.
func isUnusable(err error) bool {
	if err == nil || session.AsError(err).Code == show.Cancelled {
		return false
	}
	cause := session.CauseOf(err)
	return !cause.IsLimit() && cause != show.CauseNotInProfile && cause != show.CauseClusterFSDown
}
