package judge

import (
	"strings"

	"pvelens/tools/estate"
	"pvelens/tools/show"
)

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
