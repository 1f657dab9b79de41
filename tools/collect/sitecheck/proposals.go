package sitecheck

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Proposal is an entry that the owner could add to devices.
type Proposal struct {
	profiles.Device
	// Reason says what pvelens knows it as.
	Reason string
}

// ProposeDevices returns the gateways, DNS servers, file servers and upstreams that are not watched yet.
// It sends nothing to them. Guests can name any address, so only the owner may list one.
func (p *Plan) ProposeDevices() []Proposal {
	c := proposer{Plan: p}
	graph := deps.Collect(p.s, p.inv, p.all)
	resolvers := graph.Resolvers()
	for _, cluster := range cmp.Or(p.inv, &inventory.Inventory{}).Clusters {
		for _, node := range cluster.Nodes() {
			if e, err := cluster.At(node); err == nil {
				c.addGateways(e)
				logs, _ := session.Hear(p.s, e, "node-logs", parse.ParseNodeLogs) // without it, there are fewer
				resolvers = slices.Concat(logs.Nameservers, resolvers)
			}
		}
	}
	for _, address := range resolvers {
		c.add("dns", profiles.DeviceDNS, address, 53, "DNS server")
	}
	for _, d := range graph.NeededOutside() {
		if d.Basis == deps.Mount {
			c.add("nas", profiles.DeviceTCP, d.Address, d.Port, d.Reason())
		}
	}
	for _, site := range p.Sites {
		for _, e := range site.Upstreams {
			name, _, _ := strings.Cut(site.Host, ".")
			protocol := cmp.Or(profiles.DeviceProtocol(e.Upstream.Scheme), profiles.DeviceTCP)
			if p.harmTo(e) != "" || isTransmission(e) {
				protocol = profiles.DeviceTCP
			}
			if e.Host.Subject == "" && !e.Removed {
				c.add(name, protocol, e.Upstream.Address(), e.Upstream.Port, "upstream of "+site.Label())
			}
		}
	}
	return c.found
}

type proposer struct {
	*Plan
	found []Proposal
}

func (c *proposer) addGateways(node *session.Entry) {
	table, _ := session.Hear(c.s, node, "routes", parse.Routes) // without it, there are fewer
	for _, r := range show.Only(table, func(r parse.Route) bool { return !r.Dst.IsValid() }) {
		for _, gateway := range r.Gateways {
			// That it has a web interface is a guess, which any entry of the owner's replaces.
			if !slices.ContainsFunc(c.s.Profile.Devices, func(d profiles.Device) bool { return d.Address.Addr() == gateway }) {
				c.add("router", profiles.DeviceHTTP, gateway, 80, "gateway")
			}
		}
	}
}

// add proposes only what the profile would accept. Of the profile's own machines, only DNS servers are
// not watched anyway.
func (c *proposer) add(name string, protocol profiles.DeviceProtocol, address netip.Addr, port uint16, reason string) {
	profile := c.s.Profile
	known := slices.Concat(profile.Devices, show.Each(c.found, func(p Proposal) profiles.Device { return p.Device }))
	d := profiles.Device{Name: name, Protocol: protocol, Address: netip.AddrPortFrom(address, port)}
	isWatched := slices.ContainsFunc(c.Sites, func(site *uptime.Site) bool {
		return site.Front.Host.Kind == uptime.BackupServer && site.Front.Request.Address == d.Address
	})
	if isWatched || slices.ContainsFunc(known, func(other profiles.Device) bool { return other.Address == d.Address }) ||
		protocol != profiles.DeviceDNS && (c.machineAt(address) != nil || c.mayBeUnreached(address)) ||
		profile.ExcludesProbe(d.Address, "", nil) ||
		!slices.ContainsFunc(profile.PermittedNetworks, func(n netip.Prefix) bool { return n.Contains(address) }) {
		return
	}
	for n := 2; slices.ContainsFunc(known, func(other profiles.Device) bool { return other.Name == d.Name }); n++ {
		d.Name = fmt.Sprint(name, "-", n)
	}
	if same := model.Find(known, func(other profiles.Device) bool { return other.Address.Addr() == address }); same != nil {
		d.Name = same.Name
	}
	for _, d.Name = range []string{d.Name, ""} { // a site's name need not be a valid one for a device
		if new(profiles.Device).UnmarshalText([]byte(d.String())) == nil {
			c.found = append(c.found, Proposal{d, reason})
			return
		}
	}
}
