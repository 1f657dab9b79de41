package inventory

import (
	"maps"
	"slices"
	"strings"
	"time"

	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadLiveStates fills in what .rrd does not tell: numbers in a form that is not known,
// and the guests' states of a node whose pvestatd says nothing. Where .rrd tells
// everything it runs no command. only is "" or the one node that counts.
func ReadLiveStates(s *session.Session, c *Cluster, only string) {
	ReadOtherNumbers(s, c)
	nodes := c.Nodes()
	for _, g := range c.State.Guests {
		if !slices.Contains(nodes, g.Node) && (only == "" || only == g.Node) {
			nodes = append(nodes, g.Node) // it is said once
			s.Miss(g.Node, session.Errorf(show.NotFound, "node %s is not a cluster member, so the states of its guests are unknown", g.Node).
				WithHint("its directory under /etc/pve/nodes may be left over from a removed node"))
		}
	}
	judging := c.Cluster != nil // plain lists do not read the cluster files, and must stay fast
	c.Live = map[int]string{}
	for _, states := range concurrent.Each(c.Nodes(), func(node string) map[int]string {
		if only != "" && only != node || model.Offline(c.State, node) {
			return nil
		}
		states := map[int]string{}
		if CheckReporting(s, c, node) == nil {
			maps.Copy(states, correctSamples(s, c, node, judging))
		}
		maps.Copy(states, readUnreportedStates(s, c, node))
		return states
	}) {
		maps.Copy(c.Live, states)
	}
	c.dropStaleUsage()
}

// ReadOtherNumbers asks pvesh for the resources when .rrd has key families that are
// not known and something is missing because of them.
func ReadOtherNumbers(s *session.Session, c *Cluster) {
	rrd := &c.State.RRD
	if c.filled || len(rrd.UnknownFamilies) == 0 || !c.lacks() {
		return
	}
	c.filled = true
	err := session.Errorf(show.Unsupported, "/etc/pve/.rrd has entries in unknown formats: %s", strings.Join(show.IDs(rrd.UnknownFamilies), ", "))
	r, failed := session.Hear(s, c.Server, "resources", parse.ClusterResources)
	if failed != nil {
		s.Miss(c.Server.Name(), err.WithHint("the fallback to pvesh failed: %s", session.AsError(failed).Message))
		return
	}
	fillRRD(rrd, r)
	s.Note(c.Server.Name(), err.WithHint("names, states and usage come from pvesh get /cluster/resources instead; a newer pvelens may support these formats"))
}

// lacks reports whether a guest or a node that should be in .rrd is not, or
// whether storages are in a family of their own.
func (c *Cluster) lacks() bool {
	rrd := c.State.RRD
	return slices.ContainsFunc(rrd.UnknownFamilies, func(f string) bool { return strings.Contains(f, "storage") }) ||
		slices.ContainsFunc(c.State.Guests, func(g parse.GuestRef) bool {
			_, ok := rrd.Guests[g.VMID]
			return !ok && !model.Offline(c.State, g.Node)
		}) ||
		slices.ContainsFunc(c.Nodes(), func(n string) bool {
			_, ok := rrd.Nodes[n]
			return !ok && !model.Offline(c.State, n)
		})
}

func fillRRD(rrd *parse.RRD, r parse.RRD) {
	guests, nodes, storages := maps.Clone(r.Guests), maps.Clone(r.Nodes), maps.Clone(r.Storages)
	maps.Copy(guests, rrd.Guests)
	maps.Copy(nodes, rrd.Nodes)
	maps.Copy(storages, rrd.Storages)
	rrd.Guests, rrd.Nodes, rrd.Storages = guests, nodes, storages
}

// A node whose row is older than this has a pvestatd that is dead or hangs; a
// round takes 10 s, with dead storages a minute.
const SilentAfter = 90 * time.Second

// CheckReporting says that a node's pvestatd is silent: there is no row of the node
// in .rrd, or an old one; nil when it reports.
func CheckReporting(s *session.Session, c *Cluster, node string) *session.Error {
	row, ok := c.State.RRD.Nodes[node]
	if empty := row.Time == nil && row.MemTotal == nil; ok && !empty && (row.Time == nil || !IsOlder(s, c, node, *row.Time, SilentAfter)) {
		return nil
	}
	err := staleStatus("pvestatd on %s is not reporting", node)
	if _, asked := c.At(node); asked != nil && ok && row.Time != nil {
		return staleStatus("the status data of %s is old: pvestatd has stopped, or the node's clock is behind", node).WithHint("on the node: date; systemctl status pvestatd")
	}
	return err.WithHint("on the node: systemctl status pvestatd; restart it if it hangs")
}

// MissUnmeasured says so of a node that is online, for answers that pvestatd's numbers are a
// part of, and returns why; "" when they are there. what is missing goes into the hint.
func MissUnmeasured(s *session.Session, at Site, what string) (why string) {
	if model.Offline(at.Cluster.State, at.Node) {
		return ""
	}
	err := CheckReporting(s, at.Cluster, at.Node)
	if err == nil {
		return ""
	}
	s.Miss(at.Node, err.WithHint("%s", show.Join("; ", what, err.Hint)))
	return err.Message
}

// readUnreportedStates returns the states of a node's guests that pvestatd does not report,
// from their processes or else the node's own lists: of all when it says nothing, else of those that it
// leaves out. What they do not tell either is unknown, whatever it was before. nil
// when none is missing.
func readUnreportedStates(s *session.Session, c *Cluster, node string) map[int]string {
	why := CheckReporting(s, c, node)
	missing := c.Stateless(node, why != nil)
	if len(missing) == 0 {
		return nil
	}
	if why == nil {
		why = staleStatus("pvestatd on %s does not report %s, such as %s", node, show.Many(len(missing), "guest"), show.Guest(missing[0].Type, missing[0].VMID, ""))
	}
	out, known, kinds := map[int]string{}, 0, []string{}
	for _, g := range missing {
		if !c.observed[g.VMID] {
			out[g.VMID], kinds = model.Unknown, show.AppendOnce(kinds, g.Type)
			continue
		}
		// An old sample cannot tell whether a VM is still paused.
		out[g.VMID] = show.Either(c.State.RRD.Guests[g.VMID].Status == model.Stopped, model.Stopped, model.Running)
		known++
	}
	e, err := c.At(node)
	if err != nil {
		s.Miss(node, why.WithHint("the states of its guests are unknown: %s", session.AsError(err).Message))
		return out
	}
	for _, listed := range concurrent.Each(kinds, func(kind string) map[int]string {
		rows, err := session.Hear(s, e, kind+"-list", parse.GuestList)
		s.Miss(node, err)
		return rows
	}) {
		for vmid, word := range listed {
			if state := model.GuestState(word); out[vmid] == model.Unknown && state != model.Unknown {
				out[vmid] = state
				known++
			}
		}
	}
	showsUsage := s.Whole || s.Detailed || s.Env.Uncut || s.Fields != nil
	if showsUsage || known < len(missing) {
		s.Incomplete()
	}
	told := "states come from pct list and qm list; usage is unknown"
	if len(kinds) == 0 {
		told = "states come from the node's processes; usage is unknown"
	} else if known == 0 {
		told = "pct list and qm list gave no states either"
	}
	s.Note(node, why.WithHint("%s; %s", told, why.Hint))
	return out
}

// Stateless are a node's guests whose state .rrd does not tell, or all of them.
func (c *Cluster) Stateless(node string, all bool) []parse.GuestRef {
	var out []parse.GuestRef
	round := c.State.RRD.Nodes[node].Time
	for _, g := range c.State.Guests {
		if g.Node != node {
			continue
		}
		row := c.State.RRD.Guests[g.VMID]
		// It writes the node first: a guest that it hangs at keeps its old row.
		old := round != nil && row.Time != nil && time.Duration(*round-*row.Time)*time.Second > SilentAfter
		if all || old || model.GuestState(row.Status) == model.Unknown {
			out = append(out, g)
		}
	}
	return out
}

// IsOlder reports whether a time that a node wrote is further back than limit. If
// this host's clock says so, the two clocks may differ: then the node's own
// clock decides, and where that cannot be read the time counts as old.
func IsOlder(s *session.Session, c *Cluster, node string, unix int64, limit time.Duration) bool {
	if d := s.Begun.Sub(time.Unix(unix, 0)).Abs(); d <= limit {
		return false
	}
	now, err := readClockOf(s, c, node)
	return err != nil || now.Sub(time.Unix(unix, 0)).Abs() > limit
}

// readClockOf reads a node's clock. Nodes that cannot be asked are measured by
// another one of their cluster.
func readClockOf(s *session.Session, c *Cluster, node string) (time.Time, error) {
	e, err := c.At(node)
	if err != nil {
		e = c.Server
	}
	t, err := ReadClock(s, e)
	return t.At, err
}
