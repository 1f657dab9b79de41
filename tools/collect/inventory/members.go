package inventory

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// A member is one of the profile's SSH destinations in one call. Which node of
// which cluster that is, only the node itself can say. An address or a name is a
// reason not to wait for it, and never enough to ask it for that node.
type member struct {
	*session.Entry
	ctx  context.Context // the call's
	full bool            // it is asked for everything

	said  chan struct{} // closed when the rest is set
	who   *parse.Members
	state *parse.State // nil unless it was asked for everything
	parts *Parts
	err   error
}

// A member that served last time sends more than the others, so it may answer
// this much later; then one of them serves.
const headStart = time.Second

// meetAll asks every destination who it is. Waiting ends when each one has
// answered, failed, or is known to belong to a quorate cluster that answered.
// Both lists have the order of the profile.
func meetAll(s *session.Session, n Need) (spoke, silent []*member) {
	all, answers := make([]*member, len(s.Nodes)), make(chan *member, len(s.Nodes))
	waiting := map[*member]bool{} // true: known to be of a cluster that answered
	// Before anybody has served, the first may: the state then comes with the names.
	known := slices.ContainsFunc(s.Nodes, func(e *session.Entry) bool { return servedLast(e).Load() })
	for i, e := range s.Nodes {
		m := &member{Entry: e, ctx: s.Ctx, said: make(chan struct{}), full: servedLast(e).Load() || !known && i == 0}
		all[i], waiting[m] = m, false
		go func() {
			// Nobody may wait for it any more, so a panic becomes its answer.
			defer func() {
				if p := recover(); p != nil {
					m.err = session.Errorf(show.Internal, "reading the node's state failed")
				}
				close(m.said)
				answers <- m
			}()
			meetMember(s, m, n)
		}()
	}
	metMembers(s).Store(&all)
	answered, patient := map[*member]bool{}, true
	// A recording must not depend on which node answers first, so all of them get the head start.
	reproducible := s.Source != "" || s.Via != nil
	var late <-chan time.Time
	for len(waiting) > 0 {
		select {
		case m := <-answers:
			delete(waiting, m)
			answered[m] = m.err == nil
			for other, known := range waiting {
				_, _ = s.HostOf(s.Ctx, other.Entry) // where it is, if its own goroutine has not asked yet
				waiting[other] = known || m.err == nil && m.who.HasQuorum() && other.seat(m) != ""
			}
			s.Progress(len(s.Nodes)-len(waiting), len(s.Nodes), "%s", m.Name())
		case <-late:
			patient = false
		case <-s.Ctx.Done():
			clear(waiting)
		}
		for m, known := range waiting {
			worthWaiting := patient && (m.full || reproducible)
			switch {
			case known && !worthWaiting:
				delete(waiting, m)
			case known && late == nil:
				late = time.After(headStart)
			}
		}
	}
	for _, m := range all {
		if answered[m] {
			spoke = append(spoke, m)
		} else {
			silent = append(silent, m)
		}
	}
	return spoke, silent
}

// meetMember asks a destination who it is, or for everything. The work goes on when
// nobody waits any more, so that the next call knows it.
func meetMember(s *session.Session, m *member, n Need) {
	ctx, cancel := s.Detach(s.Profile.ConnectTimeout + allowlist.TimeFactor(s.Profile.Slowness()).Of(12*time.Second))
	defer cancel()
	if !m.full {
		m.who, m.err = Meet(ctx, s, m.Entry)
	} else if m.state, m.parts, m.err = readEverything(ctx, s, m.Entry, n); m.err == nil {
		m.who = &m.state.Members
		m.SetMembers(m.who)
	}
}

// Meet asks an entry which node of which cluster it is.
func Meet(ctx context.Context, s *session.Session, e *session.Entry) (*parse.Members, error) {
	who, err := read(ctx, s, e, "members", parse.ParseMembers)
	if err == nil {
		e.SetMembers(who)
	}
	return who, err
}

// read asks an entry for files that pmxcfs makes itself.
func read[T any](ctx context.Context, s *session.Session, e *session.Entry, form string, parser func([]byte) (*T, []parse.Note, error)) (*T, error) {
	out, err := s.Ask(ctx, e, form)
	if err != nil {
		return nil, err
	}
	if len(bytes.TrimSpace(out)) == 0 {
		return nil, session.ClusterFSDown()
	}
	v, _, err := parser(out)
	if err != nil {
		return nil, session.Errorf(show.Internal, "%s", show.Clean(err.Error()))
	}
	return v, nil
}

// add puts a member that answered into its cluster.
func (inv *Inventory) add(m *member) {
	i := slices.IndexFunc(inv.Clusters, func(c *Cluster) bool { return slices.ContainsFunc(c.answered, m.fellow) })
	if i < 0 {
		i = len(inv.Clusters)
		inv.Clusters = append(inv.Clusters, &Cluster{Lone: m.who.Cluster == nil, members: map[string][]*member{}})
	}
	c := inv.Clusters[i]
	c.answered = append(c.answered, m)
	c.members[m.who.Node] = append(c.members[m.who.Node], m)
}

// fellow reports whether two destinations that answered are members of one
// cluster, or one lone node under two names.
func (m *member) fellow(a *member) bool {
	if m.who.Cluster != nil || a.who.Cluster != nil {
		return sameCluster(m.who, a.who)
	}
	return m.who.Node == a.who.Node && (m.Endpoint() == a.Endpoint() || m.SameKey(a.Entry))
}

// sameCluster compares the names of two clusters and of their nodes. Two that
// share these, but not the addresses of the nodes, are two.
func sameCluster(a, b *parse.Members) bool {
	return a.Cluster != nil && b.Cluster != nil && a.Cluster.Name == b.Cluster.Name &&
		slices.EqualFunc(a.Nodes, b.Nodes, func(x, y parse.Member) bool {
			return x.Name == y.Name && (x.IP == "" || y.IP == "" || x.IP == y.IP)
		})
}

// seat is the node of an answered member's cluster that a silent destination is
// known to be, by what it said before or by its address; "" when it is not known.
func (m *member) seat(a *member) string {
	here, there := m.Endpoint(), a.Endpoint()
	if here == there {
		return a.who.Node
	}
	if last := m.Members(); last != nil && sameCluster(last, a.who) {
		return last.Node
	}
	for _, n := range a.who.Nodes {
		if n.IP != "" && n.IP == here.Address && here.Way == there.Way {
			return n.Name
		}
	}
	return ""
}

// placeOthers places the destinations that failed or were not waited for. Members of a
// cluster that answered take nothing from the answer; any other one may be a
// cluster of its own, so the answer is incomplete.
func placeOthers(s *session.Session, inv *Inventory, silent []*member) {
	var strange []*member
	for _, m := range silent {
		if c, node := inv.expect(m); c != nil {
			c.members[node] = append(c.members[node], m)
			s.Note(node, m.failureAs(c, node))
		} else {
			strange = append(strange, m)
		}
	}
	for _, m := range strange {
		if c, node := inv.namesake(m.Dest); c != nil {
			c.members[node] = append(c.members[node], m)
			s.Note(node, m.failureAs(c, node))
		} else {
			s.Miss(m.Dest, unreached(m.failure()))
			inv.Unplaced = append(inv.Unplaced, m.Entry)
		}
	}
}

// expect finds the cluster and node that a silent destination is known to be.
func (inv *Inventory) expect(m *member) (*Cluster, string) {
	for _, c := range inv.Clusters {
		for _, a := range c.answered {
			if node := m.seat(a); node != "" {
				return c, node
			}
		}
	}
	return nil, ""
}

// namesake finds the node that a destination is named after, where there is one
// alone and no other destination stands for it. Members whose destinations have
// another domain are of another site.
func (inv *Inventory) namesake(dest string) (found *Cluster, node string) {
	name, domain := session.SplitName(dest)
	for _, c := range inv.Clusters {
		elsewhere := slices.ContainsFunc(c.answered, func(a *member) bool {
			_, d := session.SplitName(a.Dest)
			return d != "" && domain != "" && !strings.EqualFold(d, domain)
		})
		for _, m := range c.State.Members.Nodes {
			if elsewhere || len(c.members[m.Name]) > 0 || !strings.EqualFold(m.Name, name) {
				continue
			}
			if found != nil {
				return nil, ""
			}
			found, node = c, m.Name
		}
	}
	return found, node
}

// failure is why a destination has not answered; nil while it still may.
func (m *member) failure() error {
	select {
	case <-m.said:
		return m.err
	default:
		return context.Cause(m.ctx)
	}
}

// failureAs is [member.failure] under the name of its node, with advice that fits what the cluster knows.
func (m *member) failureAs(c *Cluster, node string) error {
	err := m.failure()
	if err == nil || c.Lone {
		return unreached(err)
	}
	named := session.AsError(unreached(err))
	named.Node = node
	if unknown, ok := errors.AsType[*transport.UnknownKey](err); ok && unknown.Destination == m.Dest {
		named.Message = unknown.Error()
		named.Hint = "run `pvelens init --trust-cluster`, which takes the key from the cluster, or says how to verify it"
	}
	dial, isNetwork := errors.AsType[*net.OpError](err)
	if isNetwork && dial.Op == "dial" && named.Cause == "" && named.Code != show.Config && !model.Offline(c.State, node) {
		named.Hint = "the cluster reports it online, so check its sshd, and the address and firewall for SSH"
	}
	return named
}

// unreached returns a marked copy of a destination's failure, or nil.
func unreached(err error) error {
	if err == nil {
		return nil
	}
	marked := *session.AsError(err)
	marked.Unreached = true
	return &marked
}

// At returns the entry of a node, once it has said that it is that node, or why
// its node forms cannot be asked.
func (c *Cluster) At(node string) (*session.Entry, error) {
	if model.Offline(c.State, node) {
		return nil, session.NodeOffline(node)
	}
	var failed error
	for _, m := range c.members[node] {
		err := m.confirm(c, node)
		if err == nil {
			return m.Entry, nil
		}
		failed = cmp.Or(failed, err)
	}
	if failed != nil {
		return nil, failed
	}
	return nil, &session.Error{
		Code: show.Unsupported, Cause: show.CauseNotInProfile, Node: node, Unreached: true,
		Message: "node " + node + " is not in the profile, so it cannot be queried",
		Hint:    "run `pvelens init " + show.ID(node) + "`, or add it to `nodes` in the profile",
	}
}

// confirm waits until a destination has said who it is, and reports when that is
// not the node that it was taken for.
func (m *member) confirm(c *Cluster, node string) error {
	m.await()
	if err := m.failureAs(c, node); err != nil {
		return err
	}
	if m.who.Node != node || !slices.ContainsFunc(c.answered, m.fellow) {
		return session.Errorf(show.NotFound, "%s was expected to be node %s, but identifies as %s", m.Dest, node, m.who.Node).WithHint("try again")
	}
	return nil
}

// noAnswer is the error when no destination answered: the first one's code, and
// what each one said. Who has said nothing against it, because another member of its
// cluster answered first, has no part in it.
func noAnswer(silent []*member) error {
	type word struct {
		dest string
		*session.Error
	}
	var words []word
	for _, m := range silent {
		if err := m.failure(); err != nil { // asked once: it may answer meanwhile
			words = append(words, word{m.Dest, session.AsError(err)})
		}
	}
	switch len(words) {
	case 0:
		return session.Errorf(show.HostUnreachable, "none of the profile's nodes responded").WithHint("`pvelens doctor` checks each node")
	case 1:
		node := cmp.Or(words[0].Node, words[0].dest)
		e := session.Wrapf(words[0].Error, "%s", node)
		e.Node = node
		return e
	}
	if !slices.ContainsFunc(words, func(w word) bool { return w.Code != show.Config || w.Message != words[0].Message }) {
		return &session.Error{Code: show.Config, Message: words[0].Message, Hint: words[0].Hint} // a local fault: no node was asked
	}
	show.Sort(words, func(a, b word) int { return cmp.Compare(a.dest, b.dest) })
	var said []string
	code, hint := show.Code(""), ""
	for _, e := range words {
		if code == "" || code == show.Cancelled {
			code, hint = e.Code, e.Hint
		}
		said = append(said, fmt.Sprintf("%s: %s", e.dest, e.Message))
	}
	const most = 5
	if len(said) > most {
		said = append(said[:most], fmt.Sprintf("and %d more", len(said)-most))
	}
	return &session.Error{Code: code, Message: "none of the profile's nodes responded: " + strings.Join(said, "; "), Hint: cmp.Or(hint, "`pvelens doctor` checks each node")}
}

// NodesWithoutClusterFS returns the profile's nodes that have answered over SSH in this call but have
// no /etc/pve, each with its best known name. It does not wait for nodes that have not answered.
func NodesWithoutClusterFS(s *session.Session) map[*session.Entry]Site {
	met := metMembers(s).Load()
	if met == nil {
		return nil
	}
	sites := map[*session.Entry]Site{}
	for _, m := range *met {
		if session.CauseOf(m.failure()) == show.CauseClusterFSDown {
			sites[m.Entry] = siteOf(s, m)
		}
	}
	return sites
}

// siteOf returns the node that a destination was matched to. Without a match, Cluster is nil.
func siteOf(s *session.Session, m *member) Site {
	if inv := Last(s); inv != nil {
		for _, c := range inv.Clusters {
			for node, members := range c.members {
				if slices.Contains(members, m) {
					return Site{c, node}
				}
			}
		}
	}
	return Site{Node: cmp.Or(m.Node(), m.Dest)}
}

// NodeName returns the Proxmox name of a member given by that name or by its SSH destination,
// or "" if it is neither.
func (c *Cluster) NodeName(nameOrDestination string) string {
	if c.members[nameOrDestination] != nil || c.State.Members.Find(nameOrDestination) != nil {
		return nameOrDestination
	}
	for node, members := range c.members {
		if slices.ContainsFunc(members, func(m *member) bool { return m.Dest == nameOrDestination }) {
			return node
		}
	}
	return ""
}

// NodeFailure returns why a node of the last inventory has not answered, or nil.
func NodeFailure(s *session.Session, e *session.Entry) error {
	for _, m := range model.ValueOr(metMembers(s).Load(), nil) {
		if m.Entry == e {
			return m.failure()
		}
	}
	return nil
}

// AwaitNode is [NodeFailure] for a caller that waits for the node's answer.
func AwaitNode(s *session.Session, e *session.Entry) error {
	for _, m := range model.ValueOr(metMembers(s).Load(), nil) {
		if m.Entry == e {
			m.await()
		}
	}
	return NodeFailure(s, e)
}

func (m *member) await() {
	select {
	case <-m.said:
	case <-m.ctx.Done():
	}
}

// IsDown reports whether a node of the last inventory refused the connection or timed out, as
// opposed to answering or rejecting the login.
func IsDown(s *session.Session, e *session.Entry) bool {
	err := NodeFailure(s, e)
	return err != nil && (session.AsError(err).Code == show.HostUnreachable || session.AsError(err).Code == show.Timeout)
}

// IsShuttingDown reports whether a node of the last inventory refused the login for that reason.
func IsShuttingDown(s *session.Session, e *session.Entry) bool {
	return session.CauseOf(NodeFailure(s, e)) == show.CauseShuttingDown
}

// RefusesRoot reports whether a node of the last inventory rejected a login as root, whose
// authorized_keys is in /etc/pve.
func RefusesRoot(s *session.Session, e *session.Entry) bool {
	err, host := NodeFailure(s, e), e.Host.Load()
	return err != nil && host != nil && host.Target.User == "root" && session.AsError(err).Code == show.AuthFailed
}

// metMembers holds the destinations of the call's last inventory, even if it failed.
func metMembers(s *session.Session) *atomic.Pointer[[]*member] {
	return session.Kept[atomic.Pointer[[]*member]](s.CallMemory())
}

// servedLast says whether an entry told its cluster's state last time.
func servedLast(e *session.Entry) *atomic.Bool {
	type served struct{ atomic.Bool }
	return &session.Kept[served](&e.Memory).Bool
}
