package addressbook

import (
	"bytes"
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// answersWithin is when a machine that is there has answered: only then are guests
// asked, which costs their nodes more.
const answersWithin = 300 * time.Millisecond

// ask asks the network for addresses and, at the same time, guests and containers,
// which are asked once a call. Where one address is meant, an answer at once is enough.
func (b *Book) ask(addresses ...netip.Addr) []judge.AddressCheck {
	if len(addresses) == 0 {
		return nil
	}
	views := show.Each(addresses, b.view)
	var found []estate.AddressView
	var heard []*ask.DynamicNIC
	answered := make(chan struct{})
	ask.Together(func() {
		defer close(answered)
		found = ask.Each(views, b.probe)
	}, func() {
		select {
		case <-answered:
			if len(found) == 1 && judge.JudgeAddress(found[0]).Settled {
				return
			}
		case <-time.After(answersWithin):
		}
		if !b.observed {
			b.observed = true
			var others []*ask.DynamicNIC
			heard, others = b.heardThere(views[0])
			b.askGuests(others)
		}
	})
	if found[0].Unprobed != "" {
		b.observe(b.guestsOf(heard))
	}
	return show.Each(found, func(v estate.AddressView) judge.AddressCheck {
		v.Holders = b.view(v.Address).Holders // others may have told meanwhile
		return judge.JudgeAddress(b.unasked(v))
	})
}

// heardThere are the containers that are heard when their network is asked, for their kernel
// is the node's, which answers for each address that it has; the others, of those that may
// have the address, must be asked themselves. A container costs its node a start of Perl.
func (b *Book) heardThere(v estate.AddressView) (heard, others []*ask.DynamicNIC) {
	for _, d := range b.onSegment(v, b.dynamic) {
		if d.Place.Type == "lxc" && !d.Anywhere && slices.ContainsFunc(v.Uplinks, func(u estate.Uplink) bool {
			return u.Cut == "" && !u.Second && b.relate(d, u) == estate.Same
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
// the ping is dropped. The answers replace what the tables said before.
func (b *Book) probe(v estate.AddressView) estate.AddressView {
	networks := v.ToAsk()
	probes, why := make([]*estate.AddressProbe, len(networks)), make([]string, len(networks))
	ask.Parallel(networks, func(i int, u estate.Uplink) { probes[i], why[i] = b.probeOn(u, v.Address) })
	v.Probes, v.Unprobed, v.At = slices.DeleteFunc(probes, func(p *estate.AddressProbe) bool { return p == nil }), cmp.Or(why...), b.s.Now().Unix()
	v.Seen = slices.DeleteFunc(slices.Clone(v.Seen), func(n estate.NeighbourSeen) bool {
		return slices.ContainsFunc(v.Probes, func(p *estate.AddressProbe) bool { return n.Node == p.Node && n.Dev == p.Dev })
	})
	return v
}

// probeOn asks on one uplink; why says why its silence is no proof.
func (b *Book) probeOn(u estate.Uplink, a netip.Addr) (_ *estate.AddressProbe, why string) {
	at := *estate.Find(b.nodes, func(n *nodeNet) bool { return n.Node == u.Node && n.Cluster == u.Cluster })
	switch {
	case u.Second:
		return nil, fmt.Sprintf("it may also be on %s of %s, which routes the probe through another interface", u.Dev, u.Node)
	case u.Prefix.Addr().Is4() && u.Prefix.Bits() < 16, u.Prefix.Addr().Is6() && u.Prefix.Bits() < 64:
		return nil, fmt.Sprintf("the network %s is too large", u.Prefix)
	case b.probed.Add(1) > ask.MaxProbes:
		return nil, fmt.Sprintf("a call sends at most %d probes", ask.MaxProbes)
	case !b.s.Env.Probes.Take(time.Now()):
		return nil, fmt.Sprintf("this process has sent %d probes in the last minute", ask.ProbesPerMinute)
	}
	out, err := b.s.Exec(b.s.Ctx, at.entry, "ping", a.String())
	if err == nil {
		if bad := ask.Failure(out); bad != nil {
			err = bad
		}
	}
	if err == nil && out.Exit != 0 && bytes.Contains(out.Stderr, []byte("ping: ")) { // a firewall of the node's own: nothing was asked
		err = ask.Errorf(show.Internal, "ping: %s", ask.FirstLine(out.Stderr))
	}
	if err != nil {
		b.s.Miss(u.Node, err)
		return nil, "ping could not be run: " + ask.AsError(err).Message
	}
	p := &estate.AddressProbe{Node: u.Node, Dev: u.Dev, Answered: out.Exit == 0}
	for try := range 2 {
		table, err := ask.Anew(b.s.Ctx, b.s, at.entry, "neighbours", parse.Neighbours, nil)
		if err != nil || table.Lost {
			b.s.Miss(u.Node, err)
			return nil, "the neighbour table could not be read after the probe"
		}
		p.After = show.Only(at.neighbours(table.Value), func(n estate.NeighbourSeen) bool { return n.Addr == a && n.Dev == u.Dev })
		awaited := slices.ContainsFunc(p.After, func(n estate.NeighbourSeen) bool { return n.State == parse.NeighbourIncomplete })
		if try > 0 || !awaited {
			break
		}
		select {
		case <-time.After(time.Second):
		case <-b.s.Ctx.Done():
		}
	}
	if u.Cut != "" {
		return p, fmt.Sprintf("%s on %s is disconnected (%s), so a missing reply proves nothing", u.Dev, u.Node, u.Cut)
	}
	return p, ""
}

// askGuests asks running guests, the containers in all that may have some, and the nodes
// what addresses they have, all at once.
func (b *Book) askGuests(nics []*ask.DynamicNIC) {
	guests := b.guestsOf(nics)
	ask.Together(b.nodesThemselves, func() { b.containers(b.mayHaveContainers(guests)) }, func() { b.observe(guests) })
}

// guestsOf are the guests of nics, of which as many are asked as a call may. VMs come
// first: with one that is not asked, nobody knows the containers in it either, and a
// stopped one answers no ping.
func (b *Book) guestsOf(nics []*ask.DynamicNIC) []*ask.DynamicNIC {
	var out []*ask.DynamicNIC
	known := map[*ask.Place]bool{}
	for _, kind := range []string{"qemu", "lxc"} {
		for _, d := range nics {
			switch {
			case d.Place.Type != kind || known[d.Place]:
				continue
			case len(out) < ask.MaxObserved:
				out = append(out, d)
			default:
				b.notHeard("%s was not queried for its addresses (limit: %d guests per call)", d.Place.Who(), ask.MaxObserved)
				if hasAgent(d) {
					b.miss("%s was not queried for its containers (limit: %d guests per call)", d.Place.Who(), ask.MaxObserved)
				}
			}
			known[d.Place] = true
		}
	}
	return out
}

// hasAgent reports whether the guest is a VM whose agent can be asked.
func hasAgent(d *ask.DynamicNIC) bool {
	_, not := d.Place.Unreadable()
	return d.Place.Type == "qemu" && not == ""
}

// observe asks guests what addresses they have.
func (b *Book) observe(guests []*ask.DynamicNIC) {
	ask.Parallel(guests, func(_ int, d *ask.DynamicNIC) {
		found, err := b.s.Observed(d.Place)
		if err != nil {
			b.notHeard("addresses of %s (%s): %s", d.Place.Who(), ask.ModeText(d.Nic), ask.AsError(err).Message)
		}
		b.mu.Lock()
		b.told[d.Place.Config] = found
		b.mu.Unlock()
		holders := holdersIn(d.Place, found)
		for _, h := range holders {
			b.hold(h)
		}
		b.s.Sightings.Remember(b.s.Begun, holders)
	})
}

// holdersIn are the addresses that a guest told, each on the network of the device with its
// MAC. What is on none of them, as a bridge of Docker, is the guest's own business.
func holdersIn(p *ask.Place, found []parse.GuestInterface) (out []estate.Holder) {
	with := map[string]int{}
	for _, i := range found {
		with[i.MAC]++
	}
	for _, i := range found {
		device := estate.Find(p.Config.Current.AllNICs(), func(n parse.GuestNIC) bool { return i.MAC != "" && strings.EqualFold(n.MAC, i.MAC) })
		if device == nil && i.Virtual {
			continue
		}
		h := holderOf(p, show.Either(p.Type == "qemu", "agent", "lxc"), parse.GuestNIC{Key: show.ID(i.Name), MAC: i.MAC})
		h.Segment = nil
		if device != nil && (with[i.MAC] == 1 || estate.SegmentOf(*device).VLAN != 0) { // else a VLAN of the guest's own may be on it
			h.Segment = new(estate.SegmentOf(*device))
		}
		for _, a := range i.Addresses {
			h.Address = a.Addr()
			out = append(out, h)
		}
	}
	return out
}

// mayHaveContainers are the docker hosts, the containers of Proxmox that run, and the VMs
// among guests whose agent can be asked.
func (b *Book) mayHaveContainers(guests []*ask.DynamicNIC) []*ask.DockerPlace {
	places := slices.DeleteFunc(b.s.AllDockerPlaces(b.inv), func(p *ask.DockerPlace) bool {
		return p.Guest != nil && (p.Guest.Type != "lxc" || p.Off())
	})
	for _, d := range show.Only(guests, hasAgent) {
		places = append(places, ask.NewDockerPlace(d.Place))
	}
	return places
}

// nodesThemselves names the nodes that have a container runtime of their own, which is
// asked only as one of docker_hosts.
func (b *Book) nodesThemselves() {
	ask.Parallel(b.nodes, func(_ int, n *nodeNet) {
		there, err := ask.Hear(b.s, n.entry, "host-programs", parse.RuntimePrograms)
		found := slices.Concat(there.Installed, there.Left)
		switch {
		case err != nil:
			b.miss("containers running directly on node %s: %s", n.Node, ask.AsError(err).Message)
		case len(found) > 0 && !b.s.IsDockerHost(n.entry):
			b.miss("%s containers running directly on node %s; add the node to docker_hosts", strings.Join(found, " and "), n.Node)
		}
	})
}

// containers takes the addresses of containers on networks of their own (macvlan
// and ipvlan), also those that stopped ones will have again. Addresses inside a
// bridge network of Docker are the guest's own business.
func (b *Book) containers(places []*ask.DockerPlace) {
	for _, p := range b.s.AskDocker(places) {
		why := p.Place.Reason
		where := p.Place.Text()
		if p.Guest != nil {
			where = p.Guest.Who()
		}
		switch {
		case p.Place.Status == estate.PlaceOK:
			if p.Err != nil {
				b.miss("containers in %s: %s", where, ask.AsError(p.Err).Message)
			}
		case p.Place.Status == estate.PlaceNoDocker && p.Guest == nil:
			b.miss("containers on Docker host %s: %s", where, why)
		case p.Place.Status == estate.PlaceNoDocker, p.Place.Status == estate.PlaceGuestStopped:
		case p.Place.Type == "qemu" && !p.HasRuntime():
			b.notHeard("containers in %s: %s", where, why)
		default:
			b.miss("containers in %s: %s", where, why)
		}
		b.containersOf(p, where)
	}
}

// containersOf takes the addresses of the containers that one runtime told.
func (b *Book) containersOf(p *ask.DockerPlace, where string) {
	outside := map[string]bool{} // whether a network leads out of the guest, where its gateway is told
	for _, c := range p.Containers {
		for _, n := range c.Networks {
			if n.Gateway.IsValid() {
				outside[n.Name] = outside[n.Name] || b.outside(n.Gateway)
			}
		}
	}
	for _, c := range p.Containers {
		for _, n := range c.Networks {
			if slices.Contains([]string{"bridge", "host", "none", "podman"}, n.Name) { // the runtime's own
				continue
			}
			leads, told := outside[n.Name]
			if !n.Assigned && len(n.Fixed) == 0 && (leads || !told && p.Place.Runtime == "podman") {
				b.miss("container %s in %s is stopped; its address on network %s is unknown", show.ID(c.Name), where, show.ID(n.Name))
			}
			h := estate.Holder{Source: "container", MAC: n.MAC}
			h.Detail = fmt.Sprintf("container %s in %s, network %s%s", show.ID(c.Name), where, show.ID(n.Name), show.If(!n.Assigned, " (stopped)"))
			if !leads {
				h.Maybe = "network " + show.ID(n.Name) + " may be internal to the guest"
				if g := p.Guest; g != nil && g.Config != nil && len(g.Config.Current.AllNICs()) > 0 {
					h.Cluster, h.Segment = g.In.Name, new(estate.SegmentOf(g.Config.Current.AllNICs()[0])) // it may share the guest's network
				}
			}
			addresses := append([]netip.Addr{n.IPv4.Addr(), n.IPv6.Addr()}, n.Fixed...)
			show.Sort(addresses, netip.Addr.Compare)
			for _, h.Address = range slices.Compact(addresses) {
				if h.Address.IsValid() {
					b.hold(h)
				}
			}
		}
	}
}

// outside reports whether the gateway of a container's network is none of its guest's own:
// others need it, or a node is in its network with an interface that leads out.
func (b *Book) outside(gateway netip.Addr) bool {
	return b.reserved("network", gateway) || slices.ContainsFunc(b.uplinks(gateway), func(u estate.Uplink) bool { return !u.Local })
}
