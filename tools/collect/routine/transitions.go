package routine

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// closedLogins reports whether a host refuses the login because it is shutting down. It does so for
// every user but root, long before its cluster notices anything.
func (w *Work) closedLogins(n *node) bool {
	var err error
	switch {
	case n.cluster != nil:
		_, err = n.cluster.At(n.name)
	case w.answering(n) != nil:
		_, err = session.Hear(w.s, n.entry, "node-proc", parse.ParseNodeProc)
	default:
		return inventory.IsShuttingDown(w.s, n.entry)
	}
	return session.CauseOf(err) == show.CauseShuttingDown
}

// justReturned reports whether a member is back from a shutdown, but too recently for the list of
// members, which is read at the start of a scan.
func (w *Work) justReturned(c *inventory.Cluster, id int64) bool {
	joined := unix(read(w, c.Server, "departures", parse.Returns)[id])
	return w.within(powerLimit, joined) && w.s.Judged.Sub(joined) < handoverLimit
}
