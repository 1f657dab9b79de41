package model

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// The verdicts on an address.
const (
	InUse    = "in_use"
	Reserved = "reserved"
	Free     = "free"
)

// How much a piece of evidence proves. Proof is an answer seen now, strong one
// that cannot well be wrong, weak one that may be old or of another network;
// configured is a static setting, which holds whether its guest runs or not.
const (
	Proof      = "proof"
	Strong     = "strong"
	Weak       = "weak"
	Configured = "configured"
)

// AddressEvidence is what one source says of an address. Found is false where
// the source was read and knows nothing of it, or an answer did not come.
type AddressEvidence struct {
	Source   string `json:"source"`
	Found    bool   `json:"found"`
	Strength string `json:"strength"`
	Detail   string `json:"detail"`
}

// A Segment is one layer-2 network: a bridge and, on it, a VLAN; 0 is untagged.
type Segment struct {
	Bridge string
	VLAN   int64
}

// SegmentOf is the network that a guest's device is on.
func SegmentOf(n parse.GuestNIC) Segment {
	return Segment{Bridge: show.Clean(n.Bridge), VLAN: ValueOr(n.VLAN, 0)}
}

// Same reports whether two segments are one network as far as names tell. VLAN 1
// is what untagged frames are in, unless somebody changed it.
func (s Segment) Same(o Segment) bool {
	return s.Network() == o.Network()
}

// Network is one value for every name of the untagged network.
func (s Segment) Network() Segment {
	if s.VLAN == 1 {
		s.VLAN = 0
	}
	return s
}

func (s Segment) String() string {
	if s.VLAN != 0 {
		return fmt.Sprintf("%s VLAN %d", show.ID(s.Bridge), s.VLAN)
	}
	return show.ID(s.Bridge)
}

// A Holder is somebody who has an address, or a MAC, or would have.
type Holder struct {
	VMID    int    // 0: no guest
	Subject string // of findings: guest/101
	Cluster string // whose guest it is
	Who     string // a guest or node, in words; "" for anybody else
	Detail  string // who, where and why, in words
	Role    string // "gateway" or "DNS server", for an address that a configuration depends on
	// Source is config, cloudinit, agent, lxc, container, node, sdn, storage, network,
	// file, profile, dhcp or docker; memory is who had it lately, while this process ran, and
	// remembered is what an earlier call has stored about a guest.
	Source  string
	Address netip.Addr
	MAC     string
	Segment *Segment // nil: not known
	State   string   // of the guest: running, stopped, unknown, …; a node that was not asked is unknown
	Aside   string   // "snapshot x" or "template": it does not hold the address now
	Maybe   string   // why it cannot be told whether it is on the network of the address
}

// HolderOf is a guest with one of its devices.
func HolderOf(g Guest, n parse.GuestNIC) Holder {
	return Holder{
		VMID: g.VMID, Subject: g.Subject(), Cluster: g.Cluster, Who: g.Who(), Detail: g.Who(), State: g.Status, MAC: show.Clean(n.MAC), Segment: new(SegmentOf(n)),
	}
}

// A Uplink is a node that is on-link for an address: it can ask for it on layer
// 2, itself or through one of its LXC guests.
type Uplink struct {
	Node, Dev string
	Guest     string // whose interface Dev is, in words; "" for the node's own
	Prefix    netip.Prefix
	Segment   Segment
	Cluster   string
	Local     bool   // a bridge that ends inside the node
	Second    bool   // the node sends through another interface
	Cut       string // why it does not lead out of the node, as it should: a cable is out
}

// Asker names the node or guest whose neighbour table has the answers.
func (u Uplink) Asker() string { return cmp.Or(u.Guest, u.Node) }

// SameNetwork reports whether asking on one uplink answers for the other: within
// a cluster a network has one name; what ends inside a node is that node's.
func (u Uplink) SameNetwork(o Uplink, nodes []Wiring) bool {
	return u.Cluster == o.Cluster && (u.Node == o.Node || !u.Local && !o.Local) && Relate(u.Segment, u.Cluster, o, nodes) == Same
}

// A NeighbourSeen is one neighbour entry. Node is the [Uplink.Asker] that has it.
type NeighbourSeen struct {
	Cluster, Node string
	parse.Neighbour
	// Shared is how many addresses of the network the same MAC answers for.
	Shared int
}

// MayBeProxy reports whether somebody may answer for others' addresses: one MAC has many,
// and belongs to no known machine and to no group of routers.
func (n NeighbourSeen) MayBeProxy(owner string) bool {
	return n.Proxy || n.Shared >= ManyAddresses && !VirtualRouter(n.MAC) && owner == ""
}

// AddressProbe is what became of asking for the address from one node.
type AddressProbe struct {
	Node, Dev string
	Answered  bool            // it answered the ping
	After     []NeighbourSeen // the node's entries for it afterwards
}

// HasReply reports whether anything answered the ping, or has an entry for the address.
func (p AddressProbe) HasReply() bool {
	return p.Answered || slices.ContainsFunc(p.After, NeighbourSeen.Answered)
}

// A NamedRange is assigned by a DHCP server or by Docker, or is named in a firewall or the profile.
type NamedRange struct {
	parse.AddressRange
	Leased     bool   // by DHCP
	Source, Of string // "sdn", "SDN"
}

// An AddressPlan is what the addresses of all clusters are judged by.
type AddressPlan struct {
	On       *Segment // the one network that was asked about; nil: any
	Nodes    []Wiring // with SDN's names for VLANs
	Ranges   []NamedRange
	Networks []netip.Prefix    // of guests' and SDN's configuration, beside the uplinks'
	Owners   map[string]string // who has a MAC, in words
}

// AddressView is everything that was read about one address.
type AddressView struct {
	AddressPlan
	Address  netip.Addr
	At       int64 // unix seconds
	Uplinks  []Uplink
	Holders  []Holder // of this address
	Seen     []NeighbourSeen
	Probes   []*AddressProbe // one for each network that it may be on
	Missing  []string        // who could have the address and could not be asked
	Unheard  []string        // running guests that did not tell: where their network was asked, it told for them
	NotAsked []string        // why no guest could ask on a network that no node is on
	Unprobed string          // why the address was not asked for everywhere; "" when it was
}

// ToAsk are the uplinks to ask on: one for each network that the address may be on,
// where there is one that leads out of its node.
func (v AddressView) ToAsk() (out []Uplink) {
	rank := func(u Uplink) int { return 2*BoolInt(u.Second) + BoolInt(u.Cut != "") }
	for _, u := range slices.SortedStableFunc(slices.Values(v.Uplinks), func(x, y Uplink) int { return rank(x) - rank(y) }) {
		if !slices.ContainsFunc(out, func(o Uplink) bool { return u.SameNetwork(o, v.Nodes) }) {
			out = append(out, u)
		}
	}
	return out
}

// ManyAddresses is from how many addresses on one MAC may be proxy ARP.
const ManyAddresses = 3

// Edge says whether an address is the first or last of an IPv4 network, or the
// anycast address of an IPv6 one.
func Edge(p netip.Prefix, a netip.Addr) string {
	switch {
	case !p.Contains(a) || a.Is4() && p.Bits() >= 31 || a.Is6() && p.Bits() >= 127:
		return ""
	case a == p.Masked().Addr() && a.Is6():
		return "router anycast"
	case a == p.Masked().Addr():
		return "network"
	case a.Is4() && !p.Contains(a.Next()):
		return "broadcast"
	}
	return ""
}

// VirtualRouter reports whether a MAC is VRRP's or CARP's, which stands for an
// address, not for a machine.
func VirtualRouter(mac string) bool {
	mac = strings.ToLower(mac)
	return strings.HasPrefix(mac, "00:00:5e:00:01:") || strings.HasPrefix(mac, "00:00:5e:00:02:")
}

// An AddressRow is one known address and one who has it. How is config,
// cloudinit, agent, lxc, container, node, sdn, storage, network, file, profile, dhcp, docker, remembered or
// neighbour; Live is set where it was seen, not only configured.
type AddressRow struct {
	Address string `json:"address"`
	Who     string `json:"who"`
	How     string `json:"how,omitempty"`
	Where   string `json:"where,omitempty"`
	MAC     string `json:"mac,omitempty"`
	Live    bool   `json:"live,omitempty"`
	Note    string `json:"note,omitempty"`
	Of      string `json:"-"` // the guest or node that has it, if that is known
	Role    string `json:"-"` // what it is to the guests or nodes that use it, such as gateway
}

const unknownDevice = "unknown device"

// Brief leaves who has the address and whether it was seen, and of a device that
// nobody knows its MAC.
func (r *AddressRow) Brief() {
	if r.How == "neighbour" {
		r.Note = ""
	}
	if r.Who != unknownDevice {
		r.MAC = ""
	}
	r.How, r.Where = "", ""
}

// holdersSeen is how many holders of one address are looked at for each neighbour
// that answers for it; more is no network any more.
const holdersSeen = 100

// Rows has a row for each holder of the address and each neighbour that answers for it; one
// that is a known guest's or node's device is part of that one's row.
func (v AddressView) Rows() []AddressRow {
	var rows []AddressRow
	have, stopped := map[AddressRow]bool{}, map[int]bool{}
	for _, h := range v.Holders {
		if h.Source == "memory" {
			continue
		}
		r := AddressRow{
			Address: v.Address.String(), Who: show.Clean(h.Detail), How: h.Source, MAC: strings.ToLower(show.Clean(h.MAC)), Of: h.Who, Role: h.Role,
			Note: show.Clean(cmp.Or(h.Aside, h.Maybe)), Live: slices.Contains([]string{"agent", "lxc", "node", "container"}, h.Source) && h.State != Unknown && h.State != Stopped,
		}
		if h.Segment != nil {
			r.Where = show.Clean(h.Segment.String())
		}
		if !have[r] {
			have[r], stopped[len(rows)] = true, h.State == Stopped
			rows = append(rows, r)
		}
	}
	for _, n := range v.Seen {
		if n.MAC == "" || n.Grade() == parse.GradeUnknown || n.Grade() == parse.GradeSilent {
			continue
		}
		owner, known := v.Owners[n.MAC], false
		for i, r := range rows[:min(len(rows), holdersSeen)] {
			bare := r.MAC == "" && (r.How == "node" || r.How == "profile") && owner == ""
			if r.MAC == n.MAC || bare || owner != "" && r.Of == owner {
				rows[i].Live, known = r.Live || !stopped[i] || n.Grade() == parse.GradeAnswered, true
				if r.How == "profile" {
					rows[i].MAC = n.MAC
				}
			}
		}
		if !known {
			rows = append(rows, AddressRow{
				Address: v.Address.String(), Who: cmp.Or(owner, unknownDevice), How: "neighbour", Where: n.Dev, MAC: n.MAC, Live: n.Grade() != parse.GradeStatic, Note: n.State, Of: owner,
			})
		}
	}
	show.Sort(rows, func(x, y AddressRow) int { return cmp.Or(cmp.Compare(x.How, y.How), cmp.Compare(x.Who, y.Who)) })
	return rows
}

// A Wiring is the network interfaces of one node, from which it can be told
// which names mean one layer-2 network there: a VLAN of a bridge, a VLAN
// interface on it or on the card below, and a bridge on that VLAN interface.
type Wiring struct {
	Node, Cluster string
	Links         []parse.Link
	Ports         []parse.BridgePort // of VLAN-aware bridges, where they were read
}

// Link is one interface; its name is empty where there is none.
func (w Wiring) Link(name string) parse.Link {
	return *cmp.Or(Find(w.Links, func(l parse.Link) bool { return l.Name == name }), &parse.Link{})
}

// Segment is the network that the node itself has on an interface: a bridge, or
// a VLAN on one. A VLAN-aware bridge may put the node into a VLAN of its own.
func (w Wiring) Segment(dev string) Segment {
	switch l := w.Link(dev); {
	case l.Kind == "vlan" && l.VLAN != nil:
		return Segment{Bridge: l.Parent, VLAN: int64(*l.VLAN)}
	case l.VLANFiltering:
		for _, p := range w.Ports {
			if p.Name == dev && p.PVID != nil && *p.PVID != 1 {
				return Segment{Bridge: dev, VLAN: int64(*p.PVID)}
			}
		}
	}
	return Segment{Bridge: dev}
}

// Local reports whether a bridge ends inside the node: none of its ports leads
// out, although the node has cards.
func (w Wiring) Local(bridge string) bool {
	cards := slices.ContainsFunc(w.Links, func(l parse.Link) bool { return l.Kind == "" && l.Name != "lo" })
	return w.Link(bridge).Kind == "bridge" && cards && len(w.outside(bridge)) == 0
}

// outside are the ports of a bridge that may lead out of the node: all but those
// of guests.
func (w Wiring) outside(bridge string) []string {
	var out []string
	for _, l := range w.Links {
		if l.Master == bridge && l.Kind != "veth" && l.Kind != "tun" && l.Kind != "tap" {
			out = append(out, l.Name)
		}
	}
	return out
}

// Cut says why a bridge, bond or VLAN that should lead out of the node does not, or
// "": everything below it has lost its link. The bridge itself is up all the same
// while a guest is on it.
func (w Wiring) Cut(dev string) string {
	if dead := w.dead(dev, 8); len(dead) > 0 {
		return "no link on " + strings.Join(dead, ", ")
	}
	return ""
}

func (w Wiring) dead(dev string, depth int) []string {
	l := w.Link(dev)
	if l.Name == "" || depth == 0 {
		return nil
	}
	ports := w.outside(dev)
	if l.Kind == "vlan" && l.Parent != "" {
		ports = append(ports, l.Parent)
	}
	var out []string
	for _, p := range ports {
		below := w.dead(p, depth-1)
		if below == nil {
			return nil
		}
		out = append(out, below...)
	}
	if out == nil && (l.State == "DOWN" || l.State == "LOWERLAYERDOWN") {
		out = []string{dev}
	}
	return out
}

// below follows a network down to the interface that carries it; ok is false
// where the node has no such interface.
func (w Wiring) below(s Segment) (_ Segment, ok bool) {
	for range 8 {
		l := w.Link(s.Bridge)
		if l.Name == "" {
			return s, false
		}
		ports := w.outside(l.Name)
		switch {
		case l.Kind == "vlan" && l.VLAN != nil && l.Parent != "" && (s.VLAN == 0 || s.VLAN == 1):
			s = Segment{Bridge: l.Parent, VLAN: int64(*l.VLAN)}
		case l.Kind == "bridge" && len(ports) == 1:
			s.Bridge = ports[0]
		default:
			return s, true
		}
	}
	return s, true
}

// same reports whether two names mean one network on this node.
func (w Wiring) same(a, b Segment) bool {
	x, ok := w.below(a)
	y, ok2 := w.below(b)
	return ok && ok2 && x.Same(y)
}

// readable reports whether the names tell the network of an interface: guests
// are on bridges, and what a card, a bond or Open vSwitch is connected to is not
// seen.
func (w Wiring) readable(dev string) bool {
	l := w.Link(dev)
	if l.Kind == "vlan" {
		l = w.Link(l.Parent)
	}
	return l.Name == "" || l.Kind == "bridge"
}

// A Relation says whether two things are one: two networks, two storages' places.
type Relation int

// The relations; Unsure is where neither can be told, such as of a server that has
// a name here and an address there.
const (
	Other Relation = iota
	Unsure
	Same
)

// Relate compares a network of a cluster with an uplink's: by name, and by how any
// node is wired. What another cluster calls its networks says nothing.
func Relate(s Segment, cluster string, u Uplink, nodes []Wiring) Relation {
	if s.Same(u.Segment) {
		return Same
	}
	if cluster != u.Cluster {
		if s.Bridge == "" {
			return Other
		}
		return Unsure
	}
	if slices.ContainsFunc(nodes, func(w Wiring) bool { return w.Cluster == cluster && w.same(s, u.Segment) }) {
		return Same
	}
	i := slices.IndexFunc(nodes, func(w Wiring) bool { return w.Node == u.Node && w.Cluster == u.Cluster })
	if s.Bridge != "" && i >= 0 && u.Guest == "" && !nodes[i].readable(u.Dev) {
		return Unsure
	}
	return Other
}
