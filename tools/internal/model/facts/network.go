package facts

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/internal/decode/machine"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Network is how a machine is connected.
type Network struct {
	Interfaces     []Interface `json:"interfaces,omitempty"`
	MoreInterfaces int         `json:"more_interfaces,omitempty"`
	// Segments are those of a node, and NICs the configured devices of a guest.
	Segments     []Segment        `json:"guests_by_bridge,omitempty"`
	MoreSegments int              `json:"more_guests_by_bridge,omitempty"`
	NICs         []parse.GuestNIC `json:"nics,omitempty"`
	Routes       []Route          `json:"routes,omitempty"`
	MoreRoutes   int              `json:"more_routes,omitempty"`
	DNS          *machine.DNS     `json:"dns,omitempty"`
}

// An Interface is a link with its place among the others.
type Interface struct {
	machine.Link
	Ports []string `json:"ports,omitempty"`
	// VLANs are those that a port of a VLAN-aware bridge carries.
	VLANs     []string `json:"vlans,omitempty"`
	SpeedMbit *int64   `json:"speed_mbit_s,omitempty"`
}

// A Segment lists the guests that are configured for one VLAN of a bridge, or for none.
type Segment struct {
	Bridge string   `json:"bridge"`
	VLAN   int      `json:"vlan,omitempty"`
	Trunks []string `json:"trunks,omitempty"`
	Guests []string `json:"guests"`
}

// A Route is a line of a routing table. Type is absent for unicast, and Table for the main one.
type Route struct {
	Destination string       `json:"destination"`
	Gateways    []netip.Addr `json:"via,omitempty"`
	Interfaces  []string     `json:"interfaces,omitempty"`
	Type        string       `json:"type,omitempty"`
	Table       string       `json:"table,omitempty"`
	Metric      *int64       `json:"metric,omitempty"`
	LinkDown    bool         `json:"link_down,omitempty"`

	network netip.Prefix // zero for a default route
}

// A Guest is a guest's label with its configuration.
type Guest struct {
	Who     string
	Stopped bool
	parse.GuestSettings
}

func (g Guest) label() string { return g.Who + show.If(g.Stopped, " [stopped]") }

// Interfaces adds the ports of bridges and bonds to links.
func Interfaces(links []machine.Link) []Interface {
	ports := map[string][]string{}
	for _, link := range links {
		ports[link.PortOf] = append(ports[link.PortOf], link.Name)
	}
	return show.Each(links, func(link machine.Link) Interface { return Interface{Link: link, Ports: ports[link.Name]} })
}

// Routes leaves out the table of the machine's own addresses.
func Routes(all []parse.Route) (routes []Route) {
	for _, r := range all {
		if r.Table == "local" || r.Table == "255" {
			continue
		}
		route := Route{Destination: "default", network: r.Dst, Gateways: r.Gateways, Interfaces: r.Devs, Metric: r.Metric, LinkDown: r.Down}
		if r.Dst.IsValid() {
			route.Destination = r.Dst.String()
		}
		if r.Type != "unicast" {
			route.Type = r.Type
		}
		if r.Table != "main" {
			route.Table = r.Table
		}
		routes = append(routes, route)
	}
	return routes
}

// Segments groups a node's guests by bridge and VLAN. A device without a tag is in the VLAN of its
// bridge's uplink, if that is a VLAN interface.
func Segments(guests []Guest, links []machine.Link) (segments []Segment) {
	uplinkVLAN := map[string]int{}
	for _, link := range links {
		if link.VLAN != 0 {
			uplinkVLAN[link.PortOf] = link.VLAN
		}
	}
	for _, guest := range guests {
		for _, nic := range guest.AllNICs() {
			if nic.Bridge == "" {
				continue
			}
			own := Segment{Bridge: nic.Bridge, VLAN: uplinkVLAN[nic.Bridge], Trunks: nic.Trunks}
			if nic.VLAN != nil {
				own.VLAN = int(*nic.VLAN)
			}
			i, found := slices.BinarySearchFunc(segments, own, Segment.compare)
			if !found {
				segments = slices.Insert(segments, i, own)
			}
			segments[i].Guests = show.AppendOnce(segments[i].Guests, guest.label())
		}
	}
	return segments
}

func (s Segment) compare(other Segment) int {
	return cmp.Or(cmp.Compare(s.Bridge, other.Bridge), cmp.Compare(s.VLAN, other.VLAN), slices.Compare(s.Trunks, other.Trunks))
}

// guestPort matches the interfaces that Proxmox VE and Docker create for each guest or container.
var guestPort = regexp.MustCompile(`^((tap|veth|fwbr|fwln|fwpr)\d+[ip]\d+|veth[0-9a-f]{7,8})$`)

func isLinkLocal6(p netip.Prefix) bool { return p.Addr().Is6() && p.Addr().IsLinkLocalUnicast() }

func (n *Network) hidePlumbing() {
	n.Interfaces = slices.DeleteFunc(n.Interfaces, func(i Interface) bool {
		hasOwnAddress := slices.ContainsFunc(i.Addresses, func(p netip.Prefix) bool { return p.Addr().IsGlobalUnicast() })
		return !hasOwnAddress && (i.Name == "lo" || guestPort.MatchString(i.Name))
	})
	for k := range n.Interfaces {
		i := &n.Interfaces[k]
		i.Ports = slices.DeleteFunc(i.Ports, guestPort.MatchString)
		i.Addresses = slices.DeleteFunc(slices.Clone(i.Addresses), isLinkLocal6)
	}
	n.Routes = slices.DeleteFunc(n.Routes, func(r Route) bool { return isLinkLocal6(r.network) || r.network.Addr().IsLoopback() })
}

var vlanName = regexp.MustCompile(`(?i)^(?:(?:vlan|tag)[ =:-]?)?(\d{1,4})$`)

// VLANOf returns the ID in a text such as "20", "vlan20" or "VLAN 20", or else 0.
func VLANOf(text string) int {
	m := vlanName.FindStringSubmatch(text)
	if m == nil {
		return 0
	}
	id, _ := strconv.Atoi(m[1]) // it has at most four digits
	return id
}

// Matches reports whether a text is the interface's name, kind or VLAN.
func (i Interface) Matches(text string) bool {
	return isAmong(text, i.Name, string(i.Kind)) || i.VLAN != 0 && i.VLAN == VLANOf(text)
}

// Carries reports whether the segment's guests are in a VLAN, by their tag or through a trunk.
func (s Segment) Carries(vlan int) bool {
	return vlan != 0 && (s.VLAN == vlan || parse.ParseVLANSet(s.Trunks).Contains(int64(vlan)))
}

func segmentOf(nic parse.GuestNIC) Segment {
	return Segment{Bridge: nic.Bridge, Trunks: nic.Trunks, VLAN: int(*cmp.Or(nic.VLAN, new(int64(0))))}
}

func keepNetwork(m *Machine, name string) bool {
	chosen := map[string]bool{strings.ToLower(name): true}
	for _, i := range m.Interfaces {
		chosen[i.Name] = i.Matches(name)
	}
	isChosen := func(name string) bool { return chosen[name] }
	isOnChosen := func(s Segment) bool { return chosen[s.Bridge] || s.Carries(VLANOf(name)) }
	m.Interfaces = show.Only(m.Interfaces, func(i Interface) bool {
		return chosen[i.Name] || (chosen[i.PortOf] || chosen[i.Parent]) && !guestPort.MatchString(i.Name)
	})
	m.Segments = show.Only(m.Segments, isOnChosen)
	m.NICs = show.Only(m.NICs, func(nic parse.GuestNIC) bool {
		return chosen[nic.Key] || chosen[nic.Name] || isOnChosen(segmentOf(nic))
	})
	m.Routes = show.Only(m.Routes, func(r Route) bool { return slices.ContainsFunc(r.Interfaces, isChosen) })
	m.DNS = nil
	return len(m.Interfaces)+len(m.Segments)+len(m.NICs) > 0
}

func networkNames(m Machine) (names []string) {
	add := func(name string, vlan int) {
		if name != "" && !guestPort.MatchString(name) {
			names = append(names, name)
		}
		if vlan != 0 {
			names = append(names, "vlan"+strconv.Itoa(vlan))
		}
	}
	for _, i := range m.Interfaces {
		add(i.Name, i.VLAN)
	}
	for _, s := range append(show.Each(m.NICs, segmentOf), m.Segments...) {
		add(s.Bridge, s.VLAN)
	}
	return names
}
