package addressbook

import (
	"bytes"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A prober is a node that pings from its own network namespace, or from that of an LXC guest.
type prober struct {
	s     *session.Session // receives the failures
	node  *nodeNet
	guest *inventory.Place // nil for the node's own
}

func (at *prober) name() string {
	if at.guest != nil {
		return at.guest.Who()
	}
	return at.node.Node
}

// command returns the variant of a command for the prober's namespace.
func (at *prober) command(id string, values ...string) (string, []string) {
	if at.guest != nil {
		return "lxc-" + id, append([]string{strconv.Itoa(at.guest.VMID)}, values...)
	}
	return id, values
}

// ping returns nil and the reason if nothing was sent.
func (b *Book) ping(at *prober, a netip.Addr) (_ *model.AddressProbe, why string) {
	switch {
	case b.probed.Add(1) > session.MaxProbes:
		return nil, fmt.Sprintf("a call sends at most %d probes", session.MaxProbes)
	case !b.s.Env.Probes.Take(time.Now()):
		return nil, fmt.Sprintf("this process has sent %d probes in the last minute", session.ProbesPerMinute)
	}
	id, values := at.command("ping", a.String())
	out, err := at.s.Exec(b.s.Ctx, at.node.entry, id, values...)
	if err == nil {
		if bad := session.Failure(out); bad != nil {
			// Without a socket, no ping works. A route may deny only this address.
			if at.guest == nil && bad.Code == show.PermissionDenied && bytes.Contains(out.Stderr, []byte("ping: socket:")) {
				b.pingDenied.Store(bad)
				at.s.Miss(at.node.Node, bad)
				return nil, bad.Message
			}
			err = bad
		}
	}
	if err == nil && out.Exit != 0 && bytes.Contains(out.Stderr, []byte("ping: ")) { // a firewall of the prober's own: nothing was asked
		err = session.Errorf(show.Internal, "ping: %s", session.FirstLine(out.Stderr))
	}
	if err != nil {
		if at.guest == nil {
			b.isUnrecorded.Store(b.s.Env.Recording != "")
		} else if session.CauseOf(err).IsLimit() {
			b.probed.Add(-1) // the ping through the router takes its place
		}
		at.s.Miss(at.node.Node, err)
		return nil, "ping could not be run: " + session.AsError(err).Message
	}
	return &model.AddressProbe{Node: at.name(), Answered: out.Exit == 0}, ""
}

// probeWith asks for an address on an interface, and remembers who replies.
//
// If the table has a stale entry, the ping goes to that MAC address without an ARP request. The kernel asks that
// device only seconds later, and asks the whole network only at the next ping.
func (b *Book) probeWith(at *prober, dev string, a netip.Addr) (_ *model.AddressProbe, why string) {
	hadLeftover := at.guest == nil && slices.ContainsFunc(at.node.seen, func(n model.NeighbourSeen) bool {
		return n.Addr == a && n.Dev == dev && b.directory.IsLeftover(n)
	})
	var earlier []model.NeighbourSeen // the stale entry of a device that may still exist
	review := func(n *model.NeighbourSeen) time.Duration {
		patience := awaitConfirmation(n)
		if b.directory.IsLeftover(*n) {
			hadLeftover, n.MAC = true, "" // it is no reply, and no silence yet
		} else if n.Grade() == parse.GradeSeen {
			earlier = []model.NeighbourSeen{*n}
		}
		return patience
	}
	p, why := b.pingOn(at, dev, a, review)
	switch {
	case p == nil, isConfirmed(p):
	case earlier != nil:
		if again, _ := b.pingOn(at, dev, a, review); again != nil && isConfirmed(again) {
			p = again
		} else {
			p.After = earlier // which the kernel has forgotten by now
		}
	case hadLeftover && !slices.ContainsFunc(p.After, hasNotFailed):
		p, why = b.pingOn(at, dev, a, review)
	}
	if p != nil && (at.guest == nil || len(p.After) > 0) { // without an entry, a guest may have answered itself
		b.learnReply(p, a)
	}
	return p, why
}

// isConfirmed reports whether anything has replied to a probe's ping, or to its ARP or NDP request.
func isConfirmed(p *model.AddressProbe) bool {
	return p.Answered || slices.ContainsFunc(p.After, func(n model.NeighbourSeen) bool { return n.Grade() == parse.GradeAnswered })
}

func hasNotFailed(n model.NeighbourSeen) bool { return n.State != parse.NeighbourFailed }

// How long after an unanswered ping Linux may take to give up a new entry, and a stale one.
const (
	newEntryFailsWithin   = time.Second
	staleEntryFailsWithin = 6 * time.Second
)

// awaitConfirmation waits until the kernel has confirmed a stale entry, or given it up.
func awaitConfirmation(n *model.NeighbourSeen) time.Duration {
	if n.Grade() == parse.GradeSeen {
		return staleEntryFailsWithin
	}
	return 0
}

// pingOn pings an address, and reads what the neighbour table then has for it on an interface. After an
// unanswered ping, review sees each settled entry, and says how long to wait for it to change.
func (b *Book) pingOn(at *prober, dev string, a netip.Addr, review func(*model.NeighbourSeen) time.Duration) (_ *model.AddressProbe, why string) {
	p, why := b.ping(at, a)
	if p == nil {
		return nil, why
	}
	p.Dev = dev
	id, values := at.command("neighbours")
	for waited := time.Duration(0); ; {
		table, err := session.Anew(b.s.Ctx, at.s, at.node.entry, id, parse.Neighbours, values)
		if err != nil || table.Lost {
			at.s.Miss(at.node.Node, err)
			return nil, "the neighbour table could not be read after the probe"
		}
		p.After = show.Only(guestaddresses.Neighbours(at.node.Cluster, at.name(), table.Value), func(n model.NeighbourSeen) bool {
			return n.Addr == a && n.Dev == dev
		})
		var patience time.Duration
		for i, n := range p.After {
			if n.State == parse.NeighbourIncomplete {
				patience = newEntryFailsWithin
			} else if !p.Answered {
				patience = review(&p.After[i])
			}
		}
		if waited >= patience {
			return p, ""
		}
		// A new entry usually fails a moment after the ping has ended.
		pause := min(max(waited, 50*time.Millisecond), time.Second, patience-waited)
		waited += pause
		select {
		case <-time.After(pause):
		case <-b.s.Ctx.Done():
		}
	}
}
