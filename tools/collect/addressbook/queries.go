package addressbook

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Check judges one address, and probes for it unless what was read settles the question.
func (b *Book) Check(a netip.Addr) judge.AddressCheck {
	defer b.directory.Save()
	v := b.view(a)
	if !isCertain(v) {
		v = b.ask(answersWithin, a)[0]
	} else if b.holders[a] == nil {
		b.readFromNodes() // a lease may name the device
	}
	b.nameContainer(v)
	return b.conclude(v)
}

// Observe queries running guests and their containers for their current addresses.
func (b *Book) Observe() {
	b.readFromNodes()
	b.askGuests(b.dynamic)
}

// Rows lists the known addresses in the networks, with one row per owner.
func (b *Book) Rows(networks ...netip.Prefix) []model.AddressRow {
	b.readFromNodes()
	var rows []model.AddressRow
	for _, a := range b.known(networks...) {
		v := b.view(a)
		if container := b.containerAt(a); container != nil {
			v = withContainerAsOwner(v, *container)
		}
		own := v.Rows()
		for i, r := range own {
			if p := b.machines[r.Of].guest; p != nil && r.Note == "" && b.directory.HasNow(p, a) {
				own[i].Live = true
			}
		}
		rows = append(rows, show.Only(own, func(r model.AddressRow) bool { // a guest's lease or DNS record needs no second row
			return r.How != sourceDHCP || !slices.ContainsFunc(own, func(o model.AddressRow) bool {
				return o.How != sourceDHCP && o.Of != "" && (o.Of == r.Of || r.MAC == "")
			})
		})...)
	}
	return rows
}

// Gaps lists what may hold more addresses and what could not be read.
func (b *Book) Gaps() []string {
	_, stopped := b.unchecked(model.AddressView{})
	gaps := slices.Concat(show.Each(b.unread, func(s unreadServer) string { return s.reason }), b.unreadRecords, b.missingIn(b.s.Profile.PermittedNetworks...), describeUnheard(b.unheard), stopped)
	unread := show.Only(b.dynamic, func(d *networks.DynamicNIC) bool { return !b.observed && !b.directory.IsRead(d.Place) })
	unread = slices.CompactFunc(unread, func(x, y *networks.DynamicNIC) bool { return x.Place == y.Place })
	for some := range slices.Chunk(unread, guestsPerLine) {
		who := strings.Join(show.Each(some, func(d *networks.DynamicNIC) string { return d.Place.Who() }), ", ")
		if len(some) == 1 {
			gaps = append(gaps, fmt.Sprintf("%s may have an address that is not in its configuration (%s)", who, networks.ModeText(some[0].Nic)))
		} else {
			gaps = append(gaps, who+" may have more addresses")
		}
	}
	for some := range slices.Chunk(b.unaskedRuntimes(), guestsPerLine) {
		gaps = append(gaps, "the containers in "+strings.Join(some, ", ")+" may have addresses of their own")
	}
	return show.Each(gaps, show.Clean)
}

// unaskedRuntimes names the LXC guests and hosts whose Docker or Podman this call has not asked.
func (b *Book) unaskedRuntimes() (names []string) {
	if b.observed {
		return nil
	}
	for _, p := range b.mayHaveContainers(nil) {
		if p.Guest == nil || b.runsContainers(p) {
			names = append(names, p.Name())
		}
	}
	return names
}

// runsContainers sends no command beyond those of the search for DHCP servers, which reports a failure.
func (b *Book) runsContainers(p *docker.DockerPlace) bool {
	if p.Reach() != nil {
		return false
	}
	runtimes, _ := guestos.ReadRuntimes(b.s.Isolated(), p.Machine)
	return runtimes.Docker == parse.Present || runtimes.Podman == parse.Present
}

// Facts returns, for each cluster, the input of the address checks.
func (b *Book) Facts() []model.AuditFacts {
	return show.Each(b.inv.Clusters, func(c *inventory.Cluster) model.AuditFacts {
		facts := model.AuditFacts{Name: b.inv.Label(c), Nodes: map[string]model.AuditNode{}}
		for _, p := range b.inv.Places(c) {
			if p.Config != nil {
				guest := model.AuditGuest{GuestLook: p.Filed()}
				guest.Seen = b.told[p.Config]
				facts.Guests = append(facts.Guests, guest)
			}
		}
		for _, n := range b.nodes {
			if n.Cluster == c.Name {
				table := show.Each(n.seen, func(s model.NeighbourSeen) parse.Neighbour { return s.Neighbour })
				facts.Nodes[n.Node] = model.AuditNode{Links: n.Links, Neighbours: table}
			}
		}
		facts.TakeAnswered()
		return facts
	})
}

// A machineName is the kind ("guest" or "node") and plain name of an address's owner.
type machineName struct {
	kind, name string
	guest      *inventory.Place // nil for a node
}

// Usage lists the addresses of a network that are taken, without sending a probe.
func (b *Book) Usage(network netip.Prefix) judge.AddressUse {
	b.readFromNodes()
	_, stopped := b.unchecked(model.AddressView{})
	usage := judge.AddressUse{Network: network.String(), Taken: []judge.Address{}, Missing: slices.Concat(b.missingIn(network), stopped)}
	usage.Ranges, usage.RangeBounds = b.ReservedRanges(network), show.Only(b.rangesIn(network), isSetAside)
	for _, a := range b.known(network) {
		v := b.view(a)
		v.Ranges = nil // a failed probe makes an address known, but not taken
		if verdict := judge.JudgeAddress(v).Verdict; verdict != model.Unknown {
			taken := b.owner(v)
			taken.Reserved = verdict == model.Reserved && !isSeenWithItsOwner(v)
			usage.Taken = append(usage.Taken, taken)
		}
	}
	if candidate, check := b.firstCandidate(network); candidate.IsValid() {
		usage.Candidate, usage.Doubts, usage.LacksRange = check.Address, check.Missing, b.NeedsRange(candidate)
	} else {
		usage.Doubts = usage.Missing
		usage.LacksRange = len(b.pools(network)) == 0 && !b.isDeclaredWithoutRange(network.Addr())
	}
	return usage
}

// isSeenWithItsOwner reports whether a node has a neighbour with the MAC of a remembered holder that runs, such
// as a macvlan container.
func isSeenWithItsOwner(v model.AddressView) bool {
	return slices.ContainsFunc(v.Holders, func(h model.Holder) bool {
		hasItsMAC := func(n model.NeighbourSeen) bool { return strings.EqualFold(n.MAC, h.MAC) }
		return h.State == model.Running && h.MAC != "" && slices.ContainsFunc(v.Seen, hasItsMAC)
	})
}

// owner prefers a guest or node to a device that is known only by its role.
func (b *Book) owner(v model.AddressView) judge.Address {
	var label, device string
	for _, h := range v.Holders {
		if h.Aside == "" && h.Source != "memory" {
			label = cmp.Or(label, h.Who)
			device = cmp.Or(device, h.Role, h.Detail)
		}
	}
	for _, n := range v.Seen {
		label = cmp.Or(label, v.Owners[n.MAC])
	}
	row := judge.Address{Address: v.Address.String(), MACs: show.Each(v.Seen, func(n model.NeighbourSeen) string { return n.MAC })}
	if machine, ok := b.machines[label]; ok {
		row.Kind = machine.kind
		row.Who, row.Label = machine.name, machine.name
		if machine.guest != nil {
			row.Label = label
		}
	} else if device != "" {
		row.Kind = "device"
		row.Who, row.Label = show.Clean(device), show.Clean(device)
	}
	return row
}
