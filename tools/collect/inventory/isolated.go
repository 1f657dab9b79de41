package inventory

import (
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// adoptIsolated returns nodes that only look standalone to their cluster. pmxcfs learns the
// member list from corosync, so it has none if corosync has not run since boot.
func adoptIsolated(s *session.Session, inv *Inventory) {
	all := slices.Clone(inv.Clusters)
	inv.Clusters = slices.DeleteFunc(inv.Clusters, func(lone *Cluster) bool {
		if !lone.Lone {
			return false
		}
		m := lone.answered[0]
		i := slices.IndexFunc(all, func(c *Cluster) bool { return isMissingFrom(s, c, m) })
		if i >= 0 {
			all[i].members[m.who.Node] = append(all[i].members[m.who.Node], lone.answered...)
		}
		return i >= 0
	})
}

// isMissingFrom reports whether the cluster lists the node as offline, and the node's own
// configuration names that cluster.
func isMissingFrom(s *session.Session, c *Cluster, m *member) bool {
	peer := c.answered[0].who
	listed := peer.Find(m.who.Node)
	if c.Lone || listed == nil || model.ValueOr(listed.Online, true) {
		return false
	}
	config, err := session.Hear(s, m.Entry, "corosync", parse.ParseCorosync)
	return err == nil && config != nil && config.ClusterName == peer.Cluster.Name
}

// Isolated returns the entry of an offline member that has answered over SSH in this call, or
// nil. It does not wait.
func (c *Cluster) Isolated(node string) *session.Entry {
	if !model.Offline(c.State, node) {
		return nil
	}
	for _, m := range c.members[node] {
		select {
		case <-m.said:
			if m.err == nil && m.who.Node == node {
				return m.Entry
			}
		default:
		}
	}
	return nil
}
