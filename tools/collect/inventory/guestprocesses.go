package inventory

import (
	"cmp"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file takes the states of guests from the processes on their nodes, because pvestatd's samples lag.

// needsStates are the needs of calls that show guests or act on them.
const needsStates = NeedConfigs | NeedLive

// memberPatience is how long the inventory waits for a member after the rest has been read.
const memberPatience = 2 * time.Second

func readGuestProcesses(s *session.Session, e *session.Entry) (parse.GuestProcesses, error) {
	return session.Hear(s, e, "guest-processes", parse.ParseGuestProcesses)
}

// requestGuestProcesses asks every node beside the inventory, so that it costs no round trip.
func requestGuestProcesses(s *session.Session) {
	quiet := s.Isolated()
	for _, e := range s.Nodes {
		go func() {
			defer func() { _ = recover() }() // it panics again where the reply is used
			_, _ = readGuestProcesses(quiet, e)
		}()
	}
}

// observeGuests corrects the cluster's samples. A guest whose node cannot tell keeps its sample, whose age is noted.
func observeGuests(s *session.Session, c *Cluster) {
	type reply struct {
		parse.GuestProcesses
		err      error
		wasAsked bool
	}
	replies := concurrent.By(c.Nodes(), func(node string) reply {
		e, err := awaitMember(s, c, node)
		if err != nil {
			return reply{err: err}
		}
		processes, err := readGuestProcesses(s.Isolated(), e)
		if err != nil && session.CauseOf(err) != show.CauseNotRecorded && c.hasGuestsOn(node) {
			s.Tolerate(node, err)
		}
		return reply{processes, err, true}
	})
	served := replies[c.State.Members.Node]
	now := cmp.Or(served.Now, s.Begun.Unix()) // this computer's clock may differ
	rrd := &c.State.RRD
	c.observed, c.stateAges, c.stateFailures = map[int]bool{}, map[int]int64{}, map[string]error{}
	for node, r := range replies {
		if r.wasAsked && !session.CauseOf(r.err).IsLimit() {
			c.stateFailures[node] = r.err
		}
	}
	for _, g := range c.State.Guests {
		old, isSampled := rrd.Guests[g.VMID]
		node := replies[g.Node]
		run, isRunning := node.Running[g.VMID]
		switch {
		case !isSampled && len(rrd.UnknownFamilies) > 0 && !c.filled: // ReadOtherNumbers may still find its sample
		case isRunning:
			rrd.Guests[g.VMID], c.observed[g.VMID] = model.RunningSample(old, node.Now, run, c.Config(g.VMID), rrd.Nodes[g.Node]), true
		case node.Covers(g.Type):
			rrd.Guests[g.VMID], c.observed[g.VMID] = model.StoppedSample(old, node.Now, c.Config(g.VMID), rrd.Nodes[g.Node]), true
		case old.Time != nil && session.CauseOf(served.err) != show.CauseNotRecorded: // nothing in a recording is the present
			c.stateAges[g.VMID] = max(now-*old.Time, 0)
		}
	}
}

// MissStateOf records it if a guest's node has failed to show its state. A call about one guest needs that,
// because it keeps the problems of the inventory to itself.
func MissStateOf(s *session.Session, p *Place) { s.Miss(p.Node, p.In.stateFailures[p.Node]) }

// HasFailedState reports whether a guest's node has failed to show its state.
func (p *Place) HasFailedState() bool { return p.In.stateFailures[p.Node] != nil }

// awaitMember is [Cluster.At], but gives up on a node that is slow to answer, because the rest of the call waits for
// the inventory. A recording must not depend on that.
func awaitMember(s *session.Session, c *Cluster, node string) (*session.Entry, error) {
	if model.Offline(c.State, node) || s.Via != nil {
		return c.At(node)
	}
	late := time.After(allowlist.TimeFactor(s.Profile.Slowness()).Of(memberPatience))
	for _, m := range c.members[node] {
		select {
		case <-m.said:
		case <-m.ctx.Done():
		case <-late:
			return nil, session.Errorf(show.Timeout, "node %s has not answered yet", node)
		}
		if m.confirm(c, node) == nil {
			break
		}
	}
	return c.At(node)
}

func (c *Cluster) hasGuestsOn(node string) bool {
	return model.Find(c.State.Guests, func(g parse.GuestRef) bool { return g.Node == node }) != nil
}
