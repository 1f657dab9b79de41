package addressbook

import (
	"bytes"
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// answersWithin is when a machine that is there has answered: only then are guests
// asked, which costs their nodes more.
const answersWithin = 300 * time.Millisecond

// ask asks the network for addresses and, at the same time, guests and containers,
// which are asked once a call. Where one address is meant, an answer at once is enough.
// The guests are asked after wait at the latest.
func (b *Book) ask(wait time.Duration, addresses ...netip.Addr) []model.AddressView {
	return b.askWith(b.probe, wait, addresses)
}

func (b *Book) askWith(probe func(model.AddressView) model.AddressView, wait time.Duration, addresses []netip.Addr) []model.AddressView {
	if len(addresses) == 0 {
		return nil
	}
	views := show.Each(addresses, b.view)
	var found []model.AddressView
	answered := make(chan struct{})
	collect.Together(func() {
		defer close(answered)
		found = collect.Each(views, probe)
	}, func() {
		patience := time.After(wait)
		b.readFromNodes()
		select {
		case <-answered:
		case <-patience:
		}
		select {
		case <-answered:
			if len(found) == 1 && isCertain(found[0]) {
				return
			}
		default:
		}
		b.askOnce(views[0])
	})
	if found[0].Unprobed != "" {
		heard, _ := b.heardThere(views[0])
		b.observe(show.Only(b.guestsOf(heard), func(d *collect.DynamicNIC) bool { return b.told[d.Place.Config] == nil }))
		b.recall()
	}
	return found
}

// isCertain reports whether an address is taken, and not just by a range, a lease or a memory.
func isCertain(v model.AddressView) bool {
	v.Ranges = show.Only(v.Ranges, func(r model.NamedRange) bool { return r.Source == "sdn" || r.Source == "file" })
	v.Holders = show.Only(v.Holders, func(h model.Holder) bool { return h.Source != sourceRemembered && h.Source != sourceDHCP })
	return judge.JudgeAddress(v).Settled
}

// askOnce asks the guests that may have an address and would not be heard, unless this call has done so.
func (b *Book) askOnce(v model.AddressView) {
	if !b.observed {
		_, others := b.heardThere(v)
		b.askGuests(others, b.observeAfterSearch)
	}
}

// heardThere are the containers that are heard when their network is asked, for their kernel
// is the node's, which answers for each address that it has; the others, of those that may
// have the address, must be asked themselves.
func (b *Book) heardThere(v model.AddressView) (heard, others []*collect.DynamicNIC) {
	for _, d := range b.onSegment(v, b.dynamic) {
		if d.Place.Type == "lxc" && !d.Anywhere && slices.ContainsFunc(v.Uplinks, func(u model.Uplink) bool {
			return u.Cut == "" && !u.Second && b.relate(d, u) == model.Same
		}) {
			heard = append(heard, d)
		} else {
			others = append(others, d)
		}
	}
	return heard, others
}

// probe asks for an address on each network that a node is on-link with: a ping
// makes the kernel ask on layer 2, and the neighbour table then tells, even where
// the ping is dropped. The answers replace what the tables said before. Silence does
// not replace an entry with a MAC address, for the kernel has asked only that device.
func (b *Book) probe(v model.AddressView) model.AddressView {
	if len(v.Uplinks) == 0 {
		return b.probeRouted(v)
	}
	networks := v.ToAsk()
	probes, why := make([]*model.AddressProbe, len(networks)), make([]string, len(networks))
	collect.Parallel(networks, func(i int, u model.Uplink) { probes[i], why[i] = b.probeOn(u, v.Address) })
	v.Probes, v.Unprobed, v.At = slices.DeleteFunc(probes, func(p *model.AddressProbe) bool { return p == nil }), cmp.Or(why...), b.s.Now().Unix()
	v.Seen = slices.DeleteFunc(slices.Clone(v.Seen), func(n model.NeighbourSeen) bool {
		return slices.ContainsFunc(v.Probes, func(p *model.AddressProbe) bool {
			hasReply := p.Answered || slices.ContainsFunc(p.After, model.NeighbourSeen.Answered)
			return n.Node == p.Node && n.Dev == p.Dev && (hasReply || !n.Answered())
		})
	})
	return v
}

// ping returns nil and the reason if nothing was sent.
func (b *Book) ping(at *nodeNet, a netip.Addr) (_ *model.AddressProbe, why string) {
	switch {
	case b.probed.Add(1) > collect.MaxProbes:
		return nil, fmt.Sprintf("a call sends at most %d probes", collect.MaxProbes)
	case !b.s.Env.Probes.Take(time.Now()):
		return nil, fmt.Sprintf("this process has sent %d probes in the last minute", collect.ProbesPerMinute)
	}
	out, err := b.s.Exec(b.s.Ctx, at.entry, "ping", a.String())
	if err == nil {
		if bad := collect.Failure(out); bad != nil {
			// Without a socket, no ping works. A route may deny only this address.
			if bad.Code == show.PermissionDenied && bytes.Contains(out.Stderr, []byte("ping: socket:")) {
				b.pingDenied.Store(bad)
				b.s.Miss(at.Node, bad)
				return nil, bad.Message
			}
			err = bad
		}
	}
	if err == nil && out.Exit != 0 && bytes.Contains(out.Stderr, []byte("ping: ")) { // a firewall of the node's own: nothing was asked
		err = collect.Errorf(show.Internal, "ping: %s", collect.FirstLine(out.Stderr))
	}
	if err != nil {
		b.isUnrecorded.Store(b.s.Env.Recording != "")
		b.s.Miss(at.Node, err)
		return nil, "ping could not be run: " + collect.AsError(err).Message
	}
	return &model.AddressProbe{Node: at.Node, Answered: out.Exit == 0}, ""
}

// probeOn asks on one uplink; why says why its silence is no proof.
func (b *Book) probeOn(u model.Uplink, a netip.Addr) (_ *model.AddressProbe, why string) {
	at := *model.Find(b.nodes, func(n *nodeNet) bool { return n.Node == u.Node && n.Cluster == u.Cluster })
	switch {
	case u.Second:
		return nil, fmt.Sprintf("it may also be on %s of %s, which routes the probe through another interface", u.Dev, u.Node)
	case u.Prefix.Addr().Is4() && u.Prefix.Bits() < 16, u.Prefix.Addr().Is6() && u.Prefix.Bits() < 64:
		return nil, fmt.Sprintf("the network %s is too large", u.Prefix)
	}
	p, why := b.pingOn(at, u.Dev, a)
	hadLeftover := slices.ContainsFunc(at.seen, func(n model.NeighbourSeen) bool {
		return n.Addr == a && n.Dev == u.Dev && b.directory.IsLeftover(n)
	})
	if p != nil && hadLeftover && !p.Answered && !slices.ContainsFunc(p.After, hasNotFailed) {
		p, why = b.pingOn(at, u.Dev, a) // the first went only to the removed guest's MAC address
	}
	if p == nil {
		return nil, why
	}
	b.learnReply(p, a)
	if u.Cut != "" {
		return p, fmt.Sprintf("%s on %s is disconnected (%s), so a missing reply proves nothing", u.Dev, u.Node, u.Cut)
	}
	return p, ""
}

func hasNotFailed(n model.NeighbourSeen) bool { return n.State != parse.NeighbourFailed }

// How long after an unanswered ping Linux may take to give up a new entry, and a stale one.
const (
	newEntryFailsWithin = time.Second
	leftoverFailsWithin = 6 * time.Second
)

// pingOn pings an address, and reads what the neighbour table then has for it on an interface.
func (b *Book) pingOn(at *nodeNet, dev string, a netip.Addr) (_ *model.AddressProbe, why string) {
	p, why := b.ping(at, a)
	if p == nil {
		return nil, why
	}
	p.Dev = dev
	for waited := time.Duration(0); ; {
		table, err := collect.Anew(b.s.Ctx, b.s, at.entry, "neighbours", parse.Neighbours, nil)
		if err != nil || table.Lost {
			b.s.Miss(at.Node, err)
			return nil, "the neighbour table could not be read after the probe"
		}
		p.After = show.Only(at.neighbours(table.Value), func(n model.NeighbourSeen) bool { return n.Addr == a && n.Dev == dev })
		var patience time.Duration
		for i, n := range p.After {
			if n.State == parse.NeighbourIncomplete {
				patience = newEntryFailsWithin
			} else if !p.Answered && b.directory.IsLeftover(n) {
				p.After[i].MAC = "" // it is no reply, and no silence yet
				if n.Grade() == parse.GradeSeen {
					patience = leftoverFailsWithin
				}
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

// learnReply remembers who replied to a probe, if anyone did.
func (b *Book) learnReply(p *model.AddressProbe, a netip.Addr) {
	replies := show.Only(p.After, model.NeighbourSeen.Answered)
	if p.Answered && len(replies) == 0 {
		b.directory.LearnUse(guestaddresses.Use{Address: a, Node: p.Node, Dev: p.Dev})
	}
	for i := range replies {
		if p.Answered { // whatever the table says, the reply is fresh and no proxy's
			replies[i].State, replies[i].Shared = "REACHABLE", 1
		}
	}
	b.directory.LearnReplies(replies)
}

// askGuests asks running guests, the containers in all that may have some, and the nodes
// what addresses they have, all at once.
func (b *Book) askGuests(nics []*collect.DynamicNIC, observe func([]*collect.DynamicNIC)) {
	guests := b.guestsOf(nics)
	places := b.mayHaveContainers(guests)
	unsearched := copyPlaces(show.Only(places, func(p *collect.DockerPlace) bool { return p.Place.Type != "lxc" }))
	b.s.ExpectContainers()
	b.s.ExpectStackFilesLast()
	collect.Together(
		b.nodesThemselves,
		func() { b.containers(places) },
		func() { observe(guests) },
		func() { b.readDHCP(unsearched) },
		func() { b.unchecked(model.AddressView{}) }, // reads the task logs meanwhile
	)
	b.observed = true
	b.recall()
}

// guestsOf are the guests of nics, of which as many are asked as a call may. VMs come
// first: with one that is not asked, nobody knows the containers in it either, and a
// stopped one answers no ping.
func (b *Book) guestsOf(nics []*collect.DynamicNIC) []*collect.DynamicNIC {
	var out []*collect.DynamicNIC
	known := map[*collect.Place]bool{}
	for _, kind := range []string{"qemu", "lxc"} {
		for _, d := range nics {
			switch {
			case d.Place.Type != kind || known[d.Place]:
				continue
			case len(out) < collect.MaxObserved:
				out = append(out, d)
			default:
				b.notHeard(unheardGuest{who: d.Place.Who(), reason: fmt.Sprintf("not queried (limit: %d guests per call)", collect.MaxObserved)})
				if hasAgent(d) {
					b.miss("%s was not queried for its containers (limit: %d guests per call)", d.Place.Who(), collect.MaxObserved)
				}
			}
			known[d.Place] = true
		}
	}
	return out
}

// hasAgent reports whether the guest is a VM whose agent can be asked.
func hasAgent(d *collect.DynamicNIC) bool {
	_, not := d.Place.Unreadable()
	return d.Place.Type == "qemu" && not == ""
}

// observeAfterSearch leaves a small node's CPU to the search of a VM, for which further reads wait. Nothing
// waits for the VM's interfaces, and they still arrive before a silent address's ping has ended.
func (b *Book) observeAfterSearch(guests []*collect.DynamicNIC) {
	collect.Parallel(guests, func(i int, d *collect.DynamicNIC) {
		if hasAgent(d) {
			query := workloadread.Query{Session: b.s.Isolated(), Place: b.s.WithFallback(collect.NewDockerPlace(d.Place))}
			_, _ = query.Runtimes() // AskDocker reports a failure
		}
		b.observe(guests[i : i+1])
	})
}

// observe asks guests what addresses they have.
func (b *Book) observe(guests []*collect.DynamicNIC) {
	collect.Parallel(guests, func(_ int, d *collect.DynamicNIC) {
		found, err := b.directory.ReadInterfaces(b.s, d.Place)
		if err != nil {
			b.notHeard(unheardGuest{who: d.Place.Who(), reason: collect.AsError(err).Message})
		}
		b.mu.Lock()
		b.told[d.Place.Config] = found
		b.mu.Unlock()
		holders := holdersIn(d.Place, found)
		for _, h := range holders {
			b.hold(h)
		}
		b.rememberInProcess(holders)
	})
}

// holdersIn are the addresses that a guest told, each on the network of the device with its
// MAC. What is on none of them, as a bridge of Docker, is the guest's own business.
func holdersIn(p *collect.Place, found []parse.GuestInterface) (out []model.Holder) {
	with := map[string]int{}
	for _, i := range found {
		with[i.MAC]++
	}
	for _, i := range found {
		device := model.Find(p.Config.Current.AllNICs(), func(n parse.GuestNIC) bool { return i.MAC != "" && strings.EqualFold(n.MAC, i.MAC) })
		if device == nil && i.Virtual {
			continue
		}
		h := holderOf(p, show.Either(p.Type == "qemu", "agent", "lxc"), parse.GuestNIC{Key: show.ID(i.Name), MAC: i.MAC})
		h.Segment = nil
		if device != nil && (with[i.MAC] == 1 || model.SegmentOf(*device).VLAN != 0) { // else a VLAN of the guest's own may be on it
			h.Segment = new(model.SegmentOf(*device))
		}
		for _, a := range i.Addresses {
			h.Address = a.Addr()
			out = append(out, h)
		}
	}
	return out
}
