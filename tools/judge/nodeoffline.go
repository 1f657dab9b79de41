package judge

import (
	"strings"

	"pvelens/tools/estate"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:     "NODE_OFFLINE",
		Severity: Critical,
		Priority: priorityOutage,
		Down:     true,
		Why:      "The node has left the cluster, and its guests may be down.",
		Detection: "Reads the membership from a node with quorum. Information only after a clean shutdown in " +
			"maintenance mode; a warning if the shutdown cannot be confirmed.",
		Remedy: &Remedy{
			Advice: "Check its power, network and corosync service.",
		},
	}, Rule{
		Code:      "NODE_SILENT",
		Severity:  Critical,
		Priority:  priorityOutage,
		Down:      true,
		Why:       "A host in the profile cannot be queried over SSH, so its problems go unnoticed.",
		Detection: "SSH failed for a host that is not known to be offline. A backup server counts if it refuses the login, or if a node can still reach its storage.",
		Remedy: &Remedy{
			Advice:   "Check its power and network, then test the connection.",
			Commands: []Command{pvelens("doctor")},
		},
	})
}

func (j Judge) offline(subject, away string) *Finding {
	switch away {
	case estate.BackupYes:
		return j.Find("NODE_OFFLINE", Info, subject, "offline (maintenance mode)").
			remedy(Remedy{Advice: "Power it on when the maintenance is finished."})
	case estate.Unknown:
		return j.Find("NODE_OFFLINE", Warning, subject, "offline in maintenance mode, with no record of a clean shutdown").
			remedy(Remedy{Advice: "Check whether the maintenance is still in progress, then power it on."})
	}
	return j.Find("NODE_OFFLINE", "", subject, "offline")
}

// Silent finds the nodes that did not answer, and of which no other one knows.
func (j Judge) Silent(names []string) []*Finding {
	return show.Each(names, func(name string) *Finding {
		return j.sshFailure("host/"+strings.TrimPrefix(name, "ssh://"), "unreachable over SSH")
	})
}

func (j Judge) sshFailure(subject, summary string) *Finding {
	return j.Find("NODE_SILENT", "", subject, summary)
}

// SilentMember reports a node that its cluster sees but that pvelens cannot reach over SSH.
func (j Judge) SilentMember(subject, sshError string) *Finding {
	return j.sshFailure(subject, "cannot be queried over SSH, although the cluster reports it online").
		detail("Error: " + sshError + ".")
}
