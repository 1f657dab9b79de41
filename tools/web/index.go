package web

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
)

// An indexEntry has what a thing can be searched by. A browser searches no closed panel, but it does
// search closed details, where the page lists these.
type indexEntry struct {
	Label string
	// Tile is nil for what is not on the map.
	Tile  *tile
	Terms []string
}

// Text lists each term once.
func (e indexEntry) Text() string {
	var terms []string
	for _, term := range e.Terms {
		terms = show.AppendOnce(terms, term)
	}
	return show.Join(" · ", terms...)
}

// Index lists machines and storages, then containers, and then the addresses in use.
func (v *view) Index() (entries []indexEntry) {
	for _, t := range v.Map.tiles {
		d := v.Map.details[t.ID]
		if d == nil || slices.Contains([]topology.Kind{topology.Stack, topology.Service, topology.Network}, t.Kind) {
			continue
		}
		terms := slices.Concat(d.Addresses, show.Each(d.NICs, func(n description.NIC) string { return n.MAC }), model.Prefixed("tag ", d.Tags), d.Devices)
		if s := d.Storage; s != nil {
			terms = append(terms, show.Join(":", s.Server, s.Export), s.Path)
		}
		entries = append(entries, indexEntry{t.Label, t, terms})
	}
	for _, g := range show.Only(v.Guests, func(g model.Guest) bool { return g.Template }) {
		entries = append(entries, indexEntry{Label: g.Who(), Terms: append([]string{"template"}, model.Prefixed("tag ", g.Tags)...)})
	}
	entries = append(entries, show.Each(v.ContainerStates, v.entryOfContainer)...)
	for _, node := range v.NodeNetworks {
		for _, i := range node.Interfaces {
			entries = append(entries, indexEntry{Label: i.Name + " on " + node.Name, Terms: []string{i.MAC}})
		}
	}
	for _, network := range v.Networks {
		for _, a := range network.Taken {
			entries = append(entries, indexEntry{Label: a.Address, Terms: append([]string{cmp.Or(a.Label, "unknown device")}, a.MACs...)})
		}
	}
	return show.Only(entries, func(e indexEntry) bool { return strings.Join(e.Terms, "") != "" })
}

func (v *view) entryOfContainer(c judge.ContainerState) indexEntry {
	entry := indexEntry{Label: c.Name + show.Either(c.Host == "", " in ", " on ") + c.Text(), Terms: c.Terms}
	if item := v.Map.serviceOf(topology.ID(c.Subject("")), c.Name, c.Runtime); item != nil {
		entry.Tile = v.Map.tileOf[item.ID]
		if d := v.Map.details[item.ID]; d != nil {
			entry.Terms = slices.Concat(entry.Terms, d.Ports)
		}
	}
	return entry
}
