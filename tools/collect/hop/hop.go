// Package hop judges one connection from both of its ends: the routes there and back, the Proxmox
// firewall of each, and the rules inside each guest.
package hop

import (
	"net/netip"
	"slices"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Connection is one that a client needs.
type Connection struct {
	// Client has no Subject if it is a visitor, and then an address only if that is known.
	Client services.Host
	// Unit is the client's service, if that is known.
	Unit string
	// Server has no Subject if it is outside the profile.
	Server services.Host
	// Address is zero if the one that the client uses is not known.
	Address netip.Addr
	Port    services.Port
	State   State
}

// A State says what is known of a connection, and so how much is worth reading.
type State int

// The states.
const (
	// Works starts no Perl.
	Works State = iota
	// Untested reads a guest's rules only for a port that Docker publishes.
	Untested
	// MayFail reads everything.
	MayFail
)

// A Kind is the type of an [Obstacle].
type Kind int

// The kinds.
const (
	Routing Kind = iota + 1
	Filtering
)

// An Obstacle keeps a connection from being made.
type Obstacle struct {
	Kind     Kind
	AtServer bool
	// Doubtful is set if the connection may work all the same.
	Doubtful bool
	// ConfirmedByTimeout is set if no doubt remains once the connection is known to time out.
	ConfirmedByTimeout bool
	// OnlyDrops is set if it cannot refuse a connection, and OfMachine if it is not peculiar to one port.
	OnlyDrops, OfMachine bool
	// Client is the subject of the machine that connects to Destination.
	Client      string
	Destination netip.AddrPort
	// Clause names both machines, and can follow "because". Evidence is the rule or route.
	Clause, Evidence string
	// Settings is how the paths of the files that can set it up begin, or "".
	Settings string
	// Change is the change of address that explains it, or "".
	Change string
	Next   string
	// Replaces holds the containers that following Next may recreate.
	Replaces []model.Container
}

// A Verdict is the result of [Judge].
type Verdict struct {
	services.Passage
	// Obstacle is nil if none was found.
	Obstacle *Obstacle
	// Route is a clause about the entry of the client's routing table that applies, or "" if that is not known.
	Route string
	// Neighbours says for each address in the client's ARP table whether it has answered.
	Neighbours map[netip.Addr]bool
	// ServerRulesPass is set if the iptables rules inside the server were read, and admit the client.
	ServerRulesPass bool
	// ServerRulesUndecided is set if that depends on a condition that is not evaluated.
	ServerRulesUndecided bool
}

type end struct {
	services.Host
	address netip.Addr
	former  []normal.FormerAddress
	network parse.NetworkNamespace
	// guest and node are nil unless it is a running guest whose node answers.
	guest *inventory.Place
	node  *session.Entry
}

type inspection struct {
	Connection
	s              *session.Session
	inv            *inventory.Inventory
	client, server end
	verdict        Verdict
}

// Judge returns the first certain obstacle, or else the first doubtful one. What it cannot read
// yields none, and leaves the session complete.
func Judge(s *session.Session, inv *inventory.Inventory, c Connection) Verdict {
	in := inspection{Connection: c, s: s.Isolated(), inv: inv}
	concurrent.Together(func() { in.client = in.read(c.Client) }, func() { in.server = in.read(c.Server) })
	if slices.ContainsFunc(in.server.former, func(f normal.FormerAddress) bool { return f.Address == c.Address }) {
		c.Address = netip.Addr{}
	}
	passage := survey.Passage(in.s, inv, c.Client, show.Either(c.Server.Subject != "", &c.Server, nil), c.Address, c.Port)
	in.verdict.Passage, in.client.address, in.server.address = passage, passage.Source, passage.Destination
	in.verdict.Route, in.verdict.Neighbours = in.describeRoute(), in.client.network.Answered
	for _, test := range []func() *Obstacle{in.routeThere, in.routeBack, in.outbound, in.inbound, in.link, in.serverForwarding, in.serverRules, in.clientRules} {
		if o := test(); o != nil && (in.verdict.Obstacle == nil || !o.Doubtful) {
			o.Client, o.Destination = c.Client.Subject, netip.AddrPortFrom(in.server.address, c.Port.Number)
			if in.verdict.Obstacle = o; !o.Doubtful {
				break
			}
		}
	}
	return in.verdict
}

func (in *inspection) read(h services.Host) end {
	record, _ := baseline.Load(in.s).For(h)
	e := end{Host: h, former: record.FormerAddresses(h, in.s.Judged)}
	if h.VMID == 0 || !h.Has(services.PortsPart) {
		return e
	}
	guest, err := in.inv.Find(inventory.Text(h.Subject))
	if err != nil {
		return e
	}
	node, err := guest.In.At(guest.Node)
	if err != nil {
		return e
	}
	e.guest, e.node = guest, node
	if h.Kind == services.LXC {
		networks, _ := lxc.ReadNetworks(in.s, node)
		e.network = networks[h.VMID]
	} else if in.State == MayFail || in.State == Untested && e.publishes(in.Port) {
		e.network, _ = guestos.ReadVMNetwork(in.s, node, guest)
	}
	return e
}

func (e end) publishes(port services.Port) bool {
	return slices.ContainsFunc(e.Services, func(s services.Service) bool {
		return slices.ContainsFunc(s.Ports, func(p services.Port) bool { return p.Published && p.Number == port.Number })
	})
}

// String names the end with its address.
func (e end) String() string {
	return e.Who + show.If(e.address.Is4() && e.Who != e.address.String(), " at "+e.address.String())
}

// Moved describes a change of address. The host must have an address.
func Moved(h services.Host, from netip.Addr) string {
	return h.Who + " moved from " + from.String() + " to " + h.Addresses[0].String()
}
