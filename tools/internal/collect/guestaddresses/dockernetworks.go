package guestaddresses

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/internal/collect/workloadread"
	"pvelens/tools/show"
)

// ReadNetworks returns the ranges and addresses that the macvlan and ipvlan networks of a running Docker
// daemon reserve. A network cannot be edited, so they are inspected only if their IDs have changed.
func (d Directory) ReadNetworks(place *ask.DockerPlace, query workloadread.Query) ([]Entry, error) {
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
			return nil, ask.Unread("docker network inspect", err)
		}
	}
	d.learn(update{guest: place.Guest, source: Networks, version: version, entries: entries})
	return entries, nil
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
	AuxiliaryAddresses map[string]netip.Addr
}

func parseNetworks(out []byte) (entries []Entry, err error) {
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var network dockerNetwork
		if err := decoder.Decode(&network); err != nil {
			return nil, err
		}
		keys := network.Keys[0]
		if keys.Driver != "macvlan" && keys.Driver != "ipvlan" && !keys.ConfigOnly {
			continue
		}
		for _, raw := range keys.IPAM.Config {
			var pool dockerPool
			if err := json.Unmarshal(raw, &pool); err != nil && string(raw) != `""` { // which closes the list
				return nil, err
			}
			entries = append(entries, pool.entries(network.Name)...)
		}
	}
	return entries, nil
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
