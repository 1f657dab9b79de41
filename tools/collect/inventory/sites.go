package inventory

import (
	"pvelens/tools/model"
	"pvelens/tools/session"
)

// Narrow returns the node that an argument names and its cluster alone, or with "" no
// node and every cluster.
func (inv *Inventory) Narrow(node string) (Site, []*Cluster, error) {
	if node == "" {
		return Site{}, inv.Clusters, nil
	}
	at, err := inv.Node(node)
	if err != nil {
		return Site{}, nil, err
	}
	return *at, []*Cluster{at.Cluster}, nil
}

// Wants reports whether a node is meant: the zero Site means every one.
func (at Site) Wants(node string) bool { return at.Node == "" || at.Node == node }

// ChooseSites are the nodes that an argument chooses: one, or with "" all. It says which of
// them are offline.
func ChooseSites(s *session.Session, inv *Inventory, node string) ([]Site, error) {
	at, clusters, err := inv.Narrow(node)
	var out []Site
	for _, c := range clusters {
		MissOfflineNodes(s, c, at.Node)
		for _, n := range c.Nodes() {
			if at.Wants(n) {
				out = append(out, Site{c, n})
			}
		}
	}
	return out, err
}

// EntryOf is who is asked for a node. Where that is nobody, why says so, and the answer
// is incomplete, unless the cluster calls the node offline, which MissOfflineNodes says.
func EntryOf(s *session.Session, c *Cluster, node string) (e *session.Entry, why string) {
	e, err := c.At(node)
	if err == nil {
		return e, ""
	}
	if s.IsInCheck() || !model.Offline(c.State, node) {
		s.Miss(node, err)
	}
	return nil, session.AsError(err).Message
}
