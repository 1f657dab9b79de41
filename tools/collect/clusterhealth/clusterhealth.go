package clusterhealth

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadReplication reads how the replication of a node's guests went; nil when that is not
// known, or nothing is replicated.
func ReadReplication(s *session.Session, c *inventory.Cluster, e *session.Entry) []parse.ReplicationState {
	if c.Cluster == nil || len(c.Cluster.ReplicationJobs) == 0 {
		return nil
	}
	return session.Tell(s, e, "replication", parse.ReplicationStates).Value
}

// Read collects the facts about a cluster's health in parallel: the votes
// from one member, and from each node its versions, memory and clock.
func Read(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster) model.ClusterFacts {
	v := model.ClusterFacts{Display: c.Name, Cluster: c.View(inv), Now: s.Judged, AsOf: !s.Judged.Equal(s.Begun)}
	if c.Cluster != nil {
		managed := show.Only(c.Cluster.HAResources, func(r parse.HAResource) bool { return model.HAManages(&r) })
		v.Resources = show.Ptr(len(managed))
		v.Requested = map[string]string{}
		for _, r := range c.Cluster.HAResources {
			v.Requested[r.SID] = r.State
		}
	}
	concurrent.Together(
		func() {
			v.Facts = concurrent.By(c.Nodes(), func(node string) model.NodeFacts { return readNodeFacts(s, c, node) })
		},
		func() { v.Corosync, v.Quorum = ReadQuorum(s, c) },
	)
	return v
}

// ReadQuorum reads the votes: corosync's own word from the first member that gives
// it, and the configuration. Without root there is only the latter, which is
// enough unless a QDevice votes. A lone node has none.
func ReadQuorum(s *session.Session, c *inventory.Cluster) (conf *parse.Corosync, votes *parse.Quorum) {
	if c.Lone {
		return nil, nil
	}
	failed := error(session.Errorf(show.HostUnreachable, "quorum: no cluster member is reachable"))
	concurrent.Together(
		func() { conf = session.Tell(s, c.Server, "corosync", parse.ParseCorosync).Value },
		func() {
			for _, node := range c.ServerFirst() {
				e, err := c.At(node)
				if err != nil {
					continue
				}
				votes, failed = session.Hear(s, e, "quorum", parse.ParseQuorum)
				if failed == nil || session.AsError(failed).Code == show.PermissionDenied || s.Ctx.Err() != nil {
					return
				}
			}
		},
	)
	if failed != nil && conf != nil && conf.QDevice == nil {
		note := *session.AsError(failed)
		s.Note(c.Server.Name(), note.WithHint("votes were calculated from corosync.conf and the member list instead"))
	} else {
		s.Miss(c.Server.Name(), failed)
	}
	return conf, votes
}

// readNodeFacts asks a node.
func readNodeFacts(s *session.Session, c *inventory.Cluster, node string) (f model.NodeFacts) {
	e, why := inventory.EntryOf(s, c, node)
	if e == nil {
		return model.NodeFacts{Reason: why}
	}
	concurrent.Together(
		func() { f.Version = session.Tell(s, e, "node-packages", parse.ParsePackages).Value.PVE },
		func() { f.Proc = session.Tell(s, e, "node-proc", parse.ParseNodeProc).Value },
		func() {
			// It only softens a finding, so that it is missing takes nothing away.
			stamps := session.Told(s, e, "stamps", parse.Stamps, func(string, error) {}).Value
			f.Upgraded = model.ModifiedAt(stamps, model.DpkgStatusFile)
		},
		func() {
			if t, err := inventory.ReadClock(s, e); err != nil {
				s.Miss(node, err)
			} else {
				f.Clock = &t
			}
		},
	)
	return f
}
