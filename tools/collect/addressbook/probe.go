package addressbook

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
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
	concurrent.Together(func() {
		defer close(answered)
		found = concurrent.Each(views, probe)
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
		b.observe(show.Only(b.guestsOf(heard), func(d *networks.DynamicNIC) bool { return b.told[d.Place.Config] == nil }))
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
		b.askGuests(others)
	}
}

// heardThere are the containers that are heard when their network is asked, for their kernel
// is the node's, which answers for each address that it has; the others, of those that may
// have the address, must be asked themselves.
func (b *Book) heardThere(v model.AddressView) (heard, others []*networks.DynamicNIC) {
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
		return b.probeFromGuests(v)
	}
	networks := v.ToAsk()
	probes, why := make([]*model.AddressProbe, len(networks)), make([]string, len(networks))
	concurrent.Parallel(networks, func(i int, u model.Uplink) { probes[i], why[i] = b.probeOn(u, v.Address) })
	v.Probes, v.Unprobed, v.At = slices.DeleteFunc(probes, func(p *model.AddressProbe) bool { return p == nil }), cmp.Or(why...), b.s.Now().Unix()
	v.Seen = slices.DeleteFunc(slices.Clone(v.Seen), func(n model.NeighbourSeen) bool {
		return slices.ContainsFunc(v.Probes, func(p *model.AddressProbe) bool {
			return n.Node == p.Node && n.Dev == p.Dev && (p.HasReply() || !n.Answered())
		})
	})
	return v
}

// probeOn asks on one uplink; why says why its silence is no proof.
func (b *Book) probeOn(u model.Uplink, a netip.Addr) (_ *model.AddressProbe, why string) {
	at := *model.Find(b.nodes, func(n *nodeNet) bool { return n.Node == u.Node && n.Cluster == u.Cluster })
	if u.Second {
		return nil, fmt.Sprintf("it may also be on %s of %s, which routes the probe through another interface", u.Dev, u.Node)
	}
	if why := sizeFault(u.Prefix); why != "" {
		return nil, why
	}
	p, why := b.probeWith(&prober{s: b.s, node: at}, u.Dev, a)
	if p != nil && u.Cut != "" {
		return p, fmt.Sprintf("%s on %s is disconnected (%s), so a missing reply proves nothing", u.Dev, u.Node, u.Cut)
	}
	return p, why
}

func sizeFault(network netip.Prefix) string {
	isTooLarge := network.Addr().Is4() && network.Bits() < 16 || network.Addr().Is6() && network.Bits() < 64
	return show.If(isTooLarge, fmt.Sprintf("the network %s is too large", network))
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
func (b *Book) askGuests(nics []*networks.DynamicNIC) {
	guests := b.guestsOf(nics)
	places := b.mayHaveContainers(guests)
	unsearched := copyPlaces(show.Only(places, func(p *docker.DockerPlace) bool { return p.Place.Type != "lxc" }))
	declareEarlyReads(b.s)
	concurrent.Together(
		b.nodesThemselves,
		func() { b.containers(places) },
		func() { b.observe(guests) },
		func() { b.readDHCP(unsearched) },
		func() { b.unchecked(model.AddressView{}) }, // reads the task logs meanwhile
	)
	b.observed = true
	b.recall()
}

// guestsOf are the guests of nics, of which as many are asked as a call may. VMs come
// first: with one that is not asked, nobody knows the containers in it either, and a
// stopped one answers no ping.
func (b *Book) guestsOf(nics []*networks.DynamicNIC) []*networks.DynamicNIC {
	var out []*networks.DynamicNIC
	known, left := map[*inventory.Place]bool{}, networks.MaxObserved
	for _, kind := range []string{"qemu", "lxc"} {
		for _, d := range nics {
			switch {
			case d.Place.Type != kind || known[d.Place]:
				continue
			case d.Place.Route() != nil: // its own SSH costs the node nothing
				out = append(out, d)
			case left > 0:
				out, left = append(out, d), left-1
			default:
				b.notHeard(unheardGuest{who: d.Place.Who(), reason: fmt.Sprintf("not queried (limit: %d guests per call)", networks.MaxObserved)})
				if hasAgent(d) {
					b.miss("%s was not queried for its containers (limit: %d guests per call); give VMs their own SSH, which has no limit", d.Place.Who(), networks.MaxObserved)
				}
			}
			known[d.Place] = true
		}
	}
	return out
}

// hasAgent reports whether the guest is a VM whose agent can be asked.
func hasAgent(d *networks.DynamicNIC) bool {
	_, not := d.Place.Unreadable()
	return d.Place.Type == "qemu" && not == ""
}

// surveyVMs sends the first request of [Book.askGuests] to each guest agent. It is the slowest, and need not wait for
// the nodes. It only fills the session's cache.
func (b *Book) surveyVMs(nics []*networks.DynamicNIC) {
	declareEarlyReads(b.s)
	vms := slices.Compact(show.Each(show.Only(nics, hasAgent), func(d *networks.DynamicNIC) *inventory.Place { return d.Place }))
	concurrent.Parallel(vms[:min(len(vms), networks.MaxObserved)], func(_ int, vm *inventory.Place) {
		query := workloadread.Query{Session: b.s.Isolated(), Place: docker.WithFallback(b.s, docker.NewDockerPlace(vm))}
		_, _ = query.Runtimes() // ReadContainers reports a failure
	})
}

func declareEarlyReads(s *session.Session) {
	docker.Declare(s, docker.EarlyInspection, composefiles.SparingSearch)
}

// observe asks guests what addresses they have.
func (b *Book) observe(guests []*networks.DynamicNIC) {
	concurrent.Parallel(guests, func(_ int, d *networks.DynamicNIC) {
		found, err := b.directory.ReadInterfaces(b.s, d.Place)
		if err != nil {
			b.notHeard(unheardGuest{who: d.Place.Who(), reason: session.AsError(err).Message})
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
func holdersIn(p *inventory.Place, found []parse.GuestInterface) (out []model.Holder) {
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
