package inventory

import (
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse/reply"
	"pvelens/tools/session"
)

// GradeClusterReads grades the members and files of the inventory, on which checks rely without
// reading them. Any member can supply a file, so the best reply counts.
func GradeClusterReads(s *session.Session, c *Cluster) (reads []reply.Read) {
	add := func(name string, grade reply.Grade) {
		reads = append(reads, reply.Read{Source: reply.SourceOf("", name), Grade: grade})
	}
	for _, command := range []string{"guest-configs", "pools", "ha-state", "cluster-configs", "departures"} {
		var grades []reply.Grade
		for _, m := range c.answered {
			if grade, asked := s.Grades().Of(session.Question{Entry: m.Entry, Form: command}); asked {
				grades = append(grades, grade)
			}
		}
		if grades != nil {
			add(command, slices.Min(grades))
		}
	}
	if len(c.withoutConfig()) > 0 {
		add("guest-configs", reply.Failed)
	}
	for _, node := range c.Nodes() {
		if _, err := c.At(node); err == nil {
			add("member "+node, reply.Answered)
		} else if !model.Offline(c.State, node) {
			add("member "+node, reply.NotAsked)
		}
	}
	// The lists stand in for pvestatd, and corosync.conf tells which cluster an isolated node is from.
	for _, e := range s.Nodes {
		for _, command := range []string{"lxc-list", "qemu-list", "corosync"} {
			q := session.Question{Entry: e, Form: command}
			if grade, asked := s.Grades().Of(q); asked {
				reads = append(reads, reply.Read{Source: q.Source(), Grade: grade})
			}
		}
	}
	if c.Cluster == nil {
		return reads
	}
	// One command reads these files, and skips an unreadable one without a word.
	for file, entries := range map[string]int{
		"jobs.cfg":        len(c.Cluster.BackupJobs),
		"replication.cfg": len(c.Cluster.ReplicationJobs),
		"resources.cfg":   len(c.Cluster.HAResources),
	} {
		if entries > 0 {
			add(file, reply.Answered)
		} else {
			add(file, reply.Blank)
		}
	}
	return reads
}
