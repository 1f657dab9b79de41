package parse

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
)

// A Link is one network interface of a node.
type Link struct {
	Name          string   `key:"ifname,required"`
	Kind          string   `key:"linkinfo.info_kind"` // bridge, vlan, bond, veth, tun, …; "" for a real card, or without -d
	MAC           string   `key:"address,mac"`        // lower case; "" when none
	State         string   `key:"operstate"`          // UP, DOWN, UNKNOWN, LOWERLAYERDOWN
	MTU           *int     `key:"mtu,positive"`
	Master        string   `key:"master"`                            // the bridge or bond that it is a port of
	Parent        string   `key:"link"`                              // vlan: the interface below
	VLAN          *int     `key:"linkinfo.info_data.id,positive"`    // vlan: its number
	VLANFiltering bool     `key:"linkinfo.info_data.vlan_filtering"` // bridge: VLAN-aware
	Isolated      bool     `key:"linkinfo.info_slave_data.isolated"` // port: it reaches no other isolated port
	Type          string   `key:"link_type"`                         // ether, loopback, none, …
	Flags         []string `key:"flags"`                             // UP, NO-CARRIER, …
	Bonding

	Addresses []LinkAddress // in the kernel's order
}

// A LinkAddress is one address of a node's interface.
type LinkAddress struct {
	Prefix netip.Prefix // the address with the length of its network
	Scope  string       `key:"scope"` // global, link, host, site
}

// Links reads ip -j -d addr show (iproute2 5.10 to 6.x), by name; without -d too, then
// kinds are unknown.
//
//	[{"ifindex":2,"ifname":"vmbr0","flags":["BROADCAST","MULTICAST","UP","LOWER_UP"],"mtu":1500,"operstate":"UP","address":"36:74:48:f4:9b:44","linkinfo":{"info_kind":"bridge","info_data":{"vlan_filtering":1}},"addr_info":[{"family":"inet","local":"192.168.20.11","prefixlen":24,"scope":"global"}]}]
func Links(out []byte) ([]Link, []Note, error) {
	links, notes, err := jsonRows("ip addr", out, func(l *Link, o jsonObject) bool {
		if l.Kind != "vlan" { // a vxlan has an ID too
			l.VLAN = nil
		}
		if !o.has("flags") {
			l.Flags = nil
		}
		l.Addresses = fillRows(o.objects("addr_info"), func(a *LinkAddress, o jsonObject) bool {
			a.Prefix = parsePrefix(cmp.Or(o.text("local"), o.text("address")) + "/" + o.text("prefixlen"))
			return o.want(a.Prefix.IsValid(), "local", "an address")
		})
		return true
	})
	sortRows(links, func(a, b Link) int { return strings.Compare(a.Name, b.Name) })
	return links, notes, err
}

// A BridgePort is one port of a VLAN-aware bridge, or the bridge itself.
type BridgePort struct {
	Name  string `key:"ifname,required"`
	PVID  *int   // the VLAN of untagged frames that come in; nil: none
	VLANs VLANSet
}

// BridgeVLANs reads bridge -j -compressvlans vlan show (iproute2 5.10 to 6.x), by name:
//
//	[{"ifname":"eno1","vlans":[{"vlan":1,"flags":["PVID","Egress Untagged"]},{"vlan":2,"vlanEnd":4094}]}]
//
// No VLAN-aware bridge is an empty list.
func BridgeVLANs(out []byte) ([]BridgePort, []Note, error) {
	ports, notes, err := jsonRows("bridge vlan", out, func(p *BridgePort, o jsonObject) bool {
		for _, v := range o.objects("vlans") {
			vlan := v.small("vlan")
			if !v.want(vlan != nil && *vlan >= 1 && *vlan <= 4095, "vlan", "1..4094") {
				continue
			}
			flags := v.texts("flags")
			if slices.Contains(flags, "PVID") {
				p.PVID = vlan
			}
			last := cmp.Or(v.small("vlanEnd"), vlan)
			p.VLANs = append(p.VLANs, VLANRange{int64(*vlan), int64(*last), slices.Contains(flags, "Egress Untagged")})
		}
		return true
	})
	sortRows(ports, func(a, b BridgePort) int { return strings.Compare(a.Name, b.Name) })
	return ports, notes, err
}

// A Neighbour is one line of a node's ARP or ND table.
type Neighbour struct {
	Addr  netip.Addr
	Dev   string `key:"dev"`        // evidence for the network of this interface alone
	MAC   string `key:"lladdr,mac"` // lower case; "" when nobody answered
	State string // the kernel's word for what it knows; NONE where it says none
	Proxy bool
}

// A NeighbourGrade is how much a neighbour's state proves.
type NeighbourGrade string

// The grades. An address that is not in the table has none of them: nothing is
// known, and that is not "free".
const (
	GradeAnswered NeighbourGrade = "answered" // somebody answered a moment ago
	GradeSeen     NeighbourGrade = "seen"     // somebody answered before
	GradeStatic   NeighbourGrade = "static"   // an entry made by hand or by SDN: reserved
	GradeSilent   NeighbourGrade = "silent"   // asked just now, nobody answered
	GradeUnknown  NeighbourGrade = "unknown"  // the question is under way, or there was none
)

// The states of an address that was asked for: nobody answered, or not yet.
const (
	NeighbourFailed     = "FAILED"
	NeighbourIncomplete = "INCOMPLETE"
)

// neighbourGrades are what the kernel's states prove.
var neighbourGrades = map[string]NeighbourGrade{
	"PERMANENT": GradeStatic, "NOARP": GradeStatic, "REACHABLE": GradeAnswered, "DELAY": GradeSeen, "PROBE": GradeSeen, "STALE": GradeSeen,
	NeighbourFailed: GradeSilent, NeighbourIncomplete: GradeUnknown,
}

// Grade says what the entry proves. Without a MAC nobody can have answered.
func (n Neighbour) Grade() NeighbourGrade {
	grade := cmp.Or(neighbourGrades[n.State], GradeUnknown)
	if n.MAC == "" && (grade == GradeAnswered || grade == GradeSeen) {
		return GradeUnknown
	}
	return grade
}

// Answered reports whether somebody answered for the address, just now or before.
func (n Neighbour) Answered() bool { return n.Grade() == GradeAnswered || n.Grade() == GradeSeen }

// Neighbours reads ip -j neigh show (iproute2 5.10 to 6.x). The flag proxy is a key with
// the value null, or true in other versions.
//
//	[{"dst":"192.168.20.60","dev":"vmbr0","lladdr":"ba:19:f6:c4:ac:f1","state":["DELAY"]},{"dst":"fe80::1","dev":"vmbr0","lladdr":"ba:19:f6:c4:ac:f1","router":null,"state":["REACHABLE"]}]
//
// Entries are sorted by address, then interface.
func Neighbours(out []byte) ([]Neighbour, []Note, error) {
	table, notes, err := jsonRows("ip neigh", out, func(n *Neighbour, o jsonObject) bool {
		_, marked := o.fields["proxy"]
		n.Proxy = marked && (!o.has("proxy") || o.yes("proxy"))
		n.Addr, n.State = parsePrefix(o.text("dst")).Addr(), "NONE"
		if state := strings.ToUpper(strings.Join(o.texts("state"), "")); neighbourGrades[state] != "" {
			n.State = state
		}
		return o.want(n.Addr.IsValid(), "dst", "an address")
	})
	sortRows(table, func(a, b Neighbour) int { return cmp.Or(a.Addr.Compare(b.Addr), strings.Compare(a.Dev, b.Dev)) })
	return table, notes, err
}

// A Route is one line of a node's routing tables.
type Route struct {
	Type     string       `key:"type"` // unicast, local, broadcast, multicast, blackhole, unreachable, prohibit, …
	Dst      netip.Prefix // masked; that of a default route is the zero Prefix
	Devs     []string     // one, or several with next hops
	Gateways []netip.Addr // empty: on-link
	Table    string       `key:"table"`  // main, local, default or a number
	Metric   *int64       `key:"metric"` // nil is the best
	Down     bool         // its interface has no carrier, or is gone
}

// Routes reads ip -j route show table all (iproute2 5.10 to 6.x), both families:
//
//	[{"dst":"default","gateway":"192.168.20.1","dev":"vmbr0","flags":[]},{"dst":"192.168.20.0/24","dev":"vmbr0","protocol":"kernel","scope":"link","prefsrc":"192.168.20.11","flags":[]}]
//
// The order is the kernel's.
func Routes(out []byte) ([]Route, []Note, error) {
	return jsonRows("ip route", out, func(r *Route, o jsonObject) bool {
		r.Type, r.Table = cmp.Or(r.Type, "unicast"), cmp.Or(r.Table, "main")
		for _, hop := range append([]jsonObject{o}, o.objects("nexthops")...) {
			if gateway := parsePrefix(cmp.Or(hop.text("via.host"), hop.text("gateway"))).Addr(); gateway.IsValid() {
				r.Gateways = append(r.Gateways, gateway)
			}
			if dev := hop.text("dev"); dev != "" {
				r.Devs = appendOnce(r.Devs, dev)
			}
		}
		flags, dst := o.texts("flags"), o.text("dst")
		r.Down = slices.Contains(flags, "linkdown") || slices.Contains(flags, "dead")
		r.Dst = parsePrefix(dst).Masked()
		return dst == "default" || dst == "all" || o.want(r.Dst.IsValid(), "dst", "a network, an address or default")
	})
}

// OnLinks are the interfaces through which a node reaches an address without a router,
// and the network that they have: the one that it sends through first, then others. By
// its main table the longest match decides, as in the kernel. A link-local address, which
// every interface has a route for, is never on-link here, and neither is one of the node's
// own.
func OnLinks(routes []Route, addr netip.Addr) (devs []string, network netip.Prefix) {
	addr = addr.WithZone("").Unmap()
	if !addr.IsValid() || addr.IsLinkLocalUnicast() || addr.IsMulticast() {
		return nil, network
	}
	var best *Route
	for i, r := range routes {
		switch {
		case r.Down || !r.Dst.Contains(addr):
		case r.Table == "local" && r.Type == "local":
			return nil, network
		case r.Table == "main" && (best == nil || better(r, *best)):
			best = &routes[i]
		}
	}
	if best == nil || !best.onLink() {
		return nil, network
	}
	devs = slices.Clone(best.Devs)
	for _, r := range routes {
		if r.Table == "main" && !r.Down && r.onLink() && r.Dst == best.Dst {
			devs = appendOnce(devs, r.Devs[0])
		}
	}
	return devs, best.Dst
}

func (r Route) onLink() bool { return r.Type == "unicast" && r.Gateways == nil && len(r.Devs) == 1 }

// better: the longer prefix, then the smaller metric.
func better(a, b Route) bool {
	metric := func(r Route) int64 { return *cmp.Or(r.Metric, new(int64(0))) }
	return cmp.Or(cmp.Compare(b.Dst.Bits(), a.Dst.Bits()), cmp.Compare(metric(a), metric(b))) < 0
}
