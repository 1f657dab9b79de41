package scan

import (
	"slices"
	"strings"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Glance runs the routine checks that can report on one machine. Unlike [Examine], it leaves out the deep
// checks, and those of a guest's node. The result's only host is that machine, and only gaps that concern
// it reach the session. Unless wantsSockets is nil, only the sockets of the containers that it selects are read.
func Glance(s *session.Session, j judge.Judge, inv *inventory.Inventory, focus Focus, wantsSockets func(model.Container) bool) *Result {
	r := newRunner(storages.FocusedOn(s, focus.Guest), j, show.Only(registry, focus.isReportedOnBy), inv)
	r.base.focused, r.base.focusedGuest = true, focus.Guest
	r.wantsSockets = wantsSockets
	var machine Target
	parts := []func(){func() { r.checkContainersOf(machine) }}
	if focus.Docker != nil {
		machine = r.runtimeTarget(docker.NewDockerHost(focus.Docker))
	} else {
		c := r.result.Clusters[slices.Index(inv.Clusters, focus.Cluster)]
		node := r.nodeTarget(c, focus.Node)
		parts = append(parts, func() { r.runAll(r.inScope(judge.ScopeCluster), r.clusterTarget(c)) })
		if c.Node(focus.Node) != nil {
			parts = append(parts, func() { r.runAll(r.inScope(judge.ScopeNode), node) })
		}
		if machine = node; focus.Guest != nil {
			machine = node.forGuest(focus.Guest)
			parts = append(parts, func() { r.checkGuests(node, []*inventory.Place{focus.Guest}) })
		}
	}
	concurrent.Together(parts...)
	r.checkOneHost(machine)
	result := r.finish()
	result.Record = result.reportGaps(s, machine.Subject, machine.Node)
	return result
}

func (f Focus) isReportedOnBy(check registered) bool {
	reports := func(prefixes ...string) bool {
		return slices.ContainsFunc(check.Codes, func(code string) bool {
			return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(code, prefix) })
		})
	}
	switch {
	case check.Scope != judge.ScopeCluster && check.Scope != judge.ScopeNode:
		return true
	case reports("GUEST_DISK_MISSING"): // it lists every storage
		return f.Guest != nil && f.Guest.Status == model.Stopped
	case f.Guest == nil:
		return !reports("BACKUP_STALE")
	}
	files := model.ValueOr(f.Cluster.Cluster, parse.ClusterConfigs{})
	isReplicated := slices.ContainsFunc(files.ReplicationJobs, func(job parse.ReplicationJob) bool { return job.VMID == f.Guest.VMID })
	return reports("GUEST", "BACKUP_", "IP_") || f.Guest.HAState != "" && reports("HA_") || isReplicated && reports("REPL_")
}
