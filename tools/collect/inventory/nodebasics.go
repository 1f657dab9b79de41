package inventory

import (
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Destination is a node's SSH destination, "" where the profile has none.
func (c *Cluster) Destination(node string) string {
	for _, way := range c.members[node] {
		return way.Dest
	}
	return ""
}

// Boot is when a node started, 0 when its pvestatd does not tell.
func (c *Cluster) Boot(node string) int64 { return c.State.RRD.Nodes[node].Boot() }

// ReadTasks reads a node's tasks.
func ReadTasks(s *session.Session, e *session.Entry) session.Heard[parse.TaskLog] {
	return session.Tell(s, e, "node-tasks", parse.Tasks)
}

// ReadMounts reads a node's mounts, once a call; nil when they cannot be read.
func ReadMounts(s *session.Session, c *Cluster, node string) []parse.Mount {
	e, err := c.At(node)
	if err != nil {
		return nil
	}
	return session.Tell(s, e, "mounts", parse.Mounts).Value
}

// LocateStorage tells where a storage lies, as a node sees it.
func LocateStorage(s *session.Session, c *Cluster, st parse.StorageConfig, node string) model.Place {
	return model.PlaceOf(st, c.Spot(node), ReadMounts(s, c, node))
}

// Spot is a node as places know it.
func (c *Cluster) Spot(node string) model.Spot {
	at := model.Spot{Cluster: c.Name, Node: node}
	if m := c.State.Members.Find(node); m != nil {
		at.IP = m.IP
	}
	return at
}

// ZFSPools are the pools that a node's storages lie on, but for those named in without.
func (c *Cluster) ZFSPools(node string, without ...string) (pools []string) {
	if c.Cluster == nil {
		return nil
	}
	for _, st := range c.Cluster.Storages {
		if st.Type == "zfspool" && !st.Disabled && model.OnNode(st, node) && !slices.Contains(without, st.ID) {
			pool, _, _ := strings.Cut(st.Pool, "/")
			pools = show.AppendOnce(pools, pool)
		}
	}
	return pools
}

// ServerFirst are a cluster's nodes after the one that answers already.
func (c *Cluster) ServerFirst() []string { return append([]string{c.Server.Node()}, c.Nodes()...) }

// ReadClock reads a node's clock, once a call. The node read it between the question and
// the answer, in the middle if both ways are alike.
func ReadClock(s *session.Session, e *session.Entry) (model.ClockReading, error) {
	q := session.Question{Entry: e, Form: "clock"}
	defer s.Grades().Consult(q)
	return session.Cached(s, q, func() (c model.ClockReading, err error) {
		before := s.Now()
		out, err := s.Ask(s.Ctx, e, "clock")
		if err != nil {
			return c, err
		}
		c.Error = s.Now().Sub(before) / 2
		if c.At, err = parse.Clock(out); err != nil {
			return c, session.Unread("clock", err)
		}
		c.Ahead = c.At.Sub(before.Add(c.Error)).Round(time.Millisecond)
		return c, nil
	})
}

// ReadZone is a node's time zone, UTC where its clock cannot be read. Where this host does not
// know it by name, it is the one that the node has now, also before clocks were changed.
func ReadZone(s *session.Session, e *session.Entry) *time.Location {
	t, err := ReadClock(s, e)
	if err != nil {
		s.Miss(e.Name(), err)
		return t.At.Location()
	}
	name := ""
	if p := session.Told(s, e, "node-proc", parse.ParseNodeProc, s.Note).Value; p != nil {
		name = p.TimeZone
	}
	zone, err := time.LoadLocation(name)
	if err != nil || name == "" || name == "Local" || t.At.In(zone).Format("-0700") != t.At.Format("-0700") {
		return t.At.Location()
	}
	return zone
}
