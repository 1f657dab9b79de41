package guestaddresses

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadNetworks returns the ranges and addresses that the macvlan and ipvlan networks of a running Docker
// daemon reserve. A network cannot be edited, so they are inspected only if their IDs have changed.
func (d Directory) ReadNetworks(place *docker.DockerPlace, query workloadread.Query) ([]Entry, error) {
	ids, err := query.NetworkIDs()
	if err != nil {
		return nil, err
	}
	var known reading
	if place.Guest != nil {
		known = d.recordOf(place.Guest)[Networks]
	}
	entries, version := known.Entries, strings.Join(ids, " ")
	if version != known.Version {
		out, err := query.InspectNetworks(ids)
		if err != nil {
			return nil, err
		}
		if entries, err = parseNetworks(out); err != nil {
			return nil, session.Unread("docker network inspect", err)
		}
	}
	d.learn(update{guest: place.Guest, source: Networks, version: version, entries: entries})
	return entries, nil
}

// A DockerNetwork is where the containers on one of Docker's networks get their addresses.
type DockerNetwork struct {
	Subnets  []netip.Prefix
	Gateways []netip.Addr
	// IsOnLAN is set for a macvlan or ipvlan network.
	IsOnLAN bool
}

// DockerNetworks returns the networks of a running Docker daemon by their names.
func DockerNetworks(query workloadread.Query) (map[string]DockerNetwork, error) {
	ids, err := query.NetworkIDs()
	if err != nil {
		return nil, err
	}
	out, err := query.InspectNetworks(ids)
	if err != nil {
		return nil, err
	}
	networks := map[string]DockerNetwork{}
	err = eachPool(out, func(network dockerNetwork, pool dockerPool) {
		known := networks[network.Name]
		known.IsOnLAN = network.isOnLAN()
		if pool.Subnet.IsValid() {
			known.Subnets = append(known.Subnets, pool.Subnet)
		}
		if gateway, err := netip.ParseAddr(pool.Gateway); err == nil {
			known.Gateways = append(known.Gateways, gateway)
		}
		networks[network.Name] = known
	})
	return networks, err
}

type dockerNetwork struct {
	Name string
	Keys [1]struct {
		Driver     string
		ConfigOnly bool // holds the addresses of a Swarm's macvlan network
		IPAM       struct{ Config []json.RawMessage }
	}
}

type dockerPool struct {
	Subnet, IPRange    netip.Prefix
	Gateway            string
	AuxiliaryAddresses map[string]netip.Addr
}

func (n dockerNetwork) isOnLAN() bool {
	keys := n.Keys[0]
	return keys.Driver == "macvlan" || keys.Driver == "ipvlan" || keys.ConfigOnly
}

func parseNetworks(out []byte) (entries []Entry, err error) {
	err = eachPool(out, func(network dockerNetwork, pool dockerPool) {
		if network.isOnLAN() {
			entries = append(entries, pool.entries(network.Name)...)
		}
	})
	return entries, err
}

func eachPool(out []byte, use func(dockerNetwork, dockerPool)) error {
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var network dockerNetwork
		if err := decoder.Decode(&network); err != nil {
			return err
		}
		for _, raw := range network.Keys[0].IPAM.Config {
			var pool dockerPool
			if err := json.Unmarshal(raw, &pool); err != nil && string(raw) != `""` && network.isOnLAN() { // "" closes the list
				return err
			}
			use(network, pool)
		}
	}
	return nil
}

// entries has no range for a pool that is its whole subnet, which Docker shares with all other machines.
func (p dockerPool) entries(network string) (entries []Entry) {
	label := "Docker network " + show.ID(network)
	if p.IPRange.Bits() > p.Subnet.Bits() {
		raw := p.IPRange.Addr().AsSlice()
		for bit := p.IPRange.Bits(); bit < 8*len(raw); bit++ {
			raw[bit/8] |= 0x80 >> (bit % 8)
		}
		last, _ := netip.AddrFromSlice(raw)
		entries = append(entries, Entry{Address: p.IPRange.Masked().Addr(), Last: last, What: label, Network: network})
	}
	for _, name := range slices.Sorted(maps.Keys(p.AuxiliaryAddresses)) {
		entries = append(entries, Entry{Address: p.AuxiliaryAddresses[name], What: "auxiliary address " + show.Quote(name) + " of " + label})
	}
	return entries
}
