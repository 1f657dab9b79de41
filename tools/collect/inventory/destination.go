package inventory

import (
	"slices"

	"pvelens/tools/session"
)

// FindDestination returns the profile's entry for a node or another host, or nil if it has none.
// It sends nothing and also works for a node that is offline. An empty cluster name means
// the only cluster.
func FindDestination(s *session.Session, cluster, host string) *session.Entry {
	if c := lastCluster(s, cluster); c != nil {
		var unconfirmed *session.Entry
		for _, m := range c.members[host] {
			if m.Node() == host {
				return m.Entry
			}
			if unconfirmed == nil && m.Node() == "" {
				unconfirmed = m.Entry
			}
		}
		if unconfirmed != nil {
			return unconfirmed
		}
	}
	if cluster != "" {
		return nil // a host with this name would belong to another cluster
	}
	for _, e := range slices.Concat(s.Dockers, s.Nodes) {
		if e.Name() == host {
			return e
		}
	}
	return nil
}

// AnsweringNode names the node that answered for a cluster, or returns "".
func AnsweringNode(s *session.Session, cluster string) string {
	c := lastCluster(s, cluster)
	if c == nil || c.Server == nil {
		return ""
	}
	return c.Server.Node()
}

func lastCluster(s *session.Session, name string) *Cluster {
	inv := Last(s)
	if inv == nil {
		return nil
	}
	if name == "" && len(inv.Clusters) == 1 {
		return inv.Clusters[0]
	}
	for _, c := range inv.Clusters {
		if c.Name == name {
			return c
		}
	}
	return nil
}
