package web

import (
	"cmp"
	"crypto/sha256"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/answer/overview"
	"pvelens/tools/model/description"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
)

//go:embed map.html
var mapText string

//go:embed map.css
var mapCSS string

const (
	mapColumns     = 5  // of guests, on a desktop
	detailedGuests = 60 // with more guests, their contents move into their panels
	wideTileLines  = 14 // a longer guest spreads over its node's width
	maxColumnLines = 36 // taller nodes go one below the other
)

// A labMap arranges a topology as nested tiles. The browser does the rest of the layout.
type labMap struct {
	// Areas are the nodes and Docker hosts. Shared are the storages and devices outside them.
	Areas, Shared []*tile
	Compact       bool
	Stacks        []stackRow
	// Undrawn are the stacks of a compact map, whose panels open from their table.
	Undrawn []*tile

	graph  topology.Graph
	counts map[topology.Kind]int
	tiles  []*tile
	tileOf map[topology.ID]*tile // an item that is not drawn belongs to the tile around it

	standings map[topology.ID]standing
	details   map[topology.ID]*description.Details
	services  map[serviceName]*topology.Item
	faults    map[string]*fault // of sites, by their links
}

// A serviceName is what a row and an item both know of a service. runtime is "" unless it tells two apart.
type serviceName struct {
	machine       topology.ID
	name, runtime string
}

func newLabMap(v *view) *labMap {
	model := v.Topology
	m := &labMap{graph: model.Graph(), counts: map[topology.Kind]int{}, tileOf: map[topology.ID]*tile{}}
	m.standings, m.faults, m.services = standingsOf(v), siteFaults(v), map[serviceName]*topology.Item{}
	for i, item := range model.Items {
		if m.counts[item.Kind]++; item.Kind == topology.Service {
			m.services[serviceName{m.graph.MachineOf(item.ID), item.Name, item.Runtime}] = &model.Items[i]
		}
	}
	m.Compact = m.guests() > detailedGuests
	for _, item := range m.graph.Children("") {
		if t := m.add(item, nil); item.Kind == topology.Storage || item.Kind == topology.Device {
			m.Shared = append(m.Shared, t)
		} else {
			m.Areas = append(m.Areas, t)
		}
	}
	m.addPortLinks(v.Services)
	m.describe(v)
	m.addStacks(v.Report.Stacks)
	m.addContainerData(v.Apps)
	uninspected := overview.UninspectedNote(len(show.Only(model.Items, func(item topology.Item) bool { return item.NotInspected != "" })))
	for i, t := range m.tiles {
		t.uninspected = uninspected
		if t.Own.Concerns = v.needsNumbered(model.ProblemsOf[t.ID]); m.Compact && t.Kind.IsGuest() {
			t.Own = t.standing
		}
		m.relate(t, selectionKey(i))
	}
	m.shareWidth()
	return m
}

func (m *labMap) guests() int { return m.counts[topology.LXC] + m.counts[topology.VM] }

func (m *labMap) newTile(item *topology.Item, parent *tile) *tile {
	t := &tile{Item: item, Anchor: anchor("m", string(item.ID)), standing: m.standings[item.ID], parent: parent, graph: &m.graph}
	m.tiles = append(m.tiles, t)
	return t
}

// anchor makes an element's ID from untrusted text.
func anchor(prefix, text string) string {
	hash := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%s%x", prefix, hash[:6])
}

// add makes the tiles of an item and its contents.
func (m *labMap) add(item *topology.Item, parent *tile) *tile {
	t := m.newTile(item, parent)
	m.tileOf[item.ID] = t
	t.addLink(item.Link, m.faults)
	for _, child := range m.graph.Children(item.ID) {
		switch {
		case child.Kind == topology.Site || m.Compact && item.Kind.IsGuest():
			m.fold(child, t)
		case child.Kind.IsGuest():
			t.Guests = append(t.Guests, m.add(child, t))
		case child.Kind == topology.Storage || child.Kind == topology.Network:
			t.Equipment = append(t.Equipment, m.add(child, t))
		default:
			t.Workloads = append(t.Workloads, m.add(child, t))
		}
	}
	putFirst(t.Guests, (*tile).IsWide)
	putFirst(t.Workloads, func(w *tile) bool { return w.State == topology.Down || w.State == topology.Degraded })
	putFirst(t.Workloads, func(w *tile) bool { return !w.IsChip() })
	return t
}

// addPortLinks adds the links of a service's further ports, since the topology has only the first.
func (m *labMap) addPortLinks(rows []servicelist.Row) {
	for _, row := range show.Only(rows, func(row servicelist.Row) bool { return row.Link != "" && !row.Down() }) {
		if item := m.serviceOf(topology.ID(row.Subject), row.Name, string(row.Kind)); item != nil {
			m.tileOf[item.ID].addLink(row.Link, m.faults)
		}
	}
}

// serviceOf returns the item of a machine's service, or nil.
func (m *labMap) serviceOf(machine topology.ID, name, runtime string) *topology.Item {
	return cmp.Or(m.services[serviceName{machine, name, runtime}], m.services[serviceName{machine, name, ""}])
}

// fold lets a tile stand for an item and its contents.
func (m *labMap) fold(item *topology.Item, into *tile) {
	for _, id := range m.graph.Subtree(item.ID) {
		inner := m.graph.Item(id)
		m.tileOf[id] = into
		into.addLink(inner.Link, m.faults)
		if inner.Kind == topology.Service {
			into.Folded = append(into.Folded, foldedService{inner, m.standings[id]})
		} else if inner.Kind == topology.Stack {
			m.Undrawn = append(m.Undrawn, m.newTile(inner, into))
		}
	}
}

func putFirst[T any](list []T, isFirst func(T) bool) { copy(list, show.ProblemsFirst(list, isFirst)) }

// shareWidth gives each further column to the tallest area, so that those in a row end about level.
func (m *labMap) shareWidth() {
	for _, area := range m.Areas {
		area.Span = 1
		if m.Compact || slices.ContainsFunc(area.Guests, (*tile).IsWide) {
			area.Span = mapColumns
		}
	}
	height := func(t *tile) int { return t.lines() / t.Span }
	narrow := show.Only(m.Areas, func(t *tile) bool { return t.Span == 1 })
	for row := range slices.Chunk(narrow, mapColumns) {
		for range mapColumns - len(row) {
			slices.MaxFunc(row, func(a, b *tile) int { return cmp.Compare(height(a), height(b)) }).Span++
		}
		if slices.ContainsFunc(row, func(t *tile) bool { return height(t) > maxColumnLines }) {
			for _, area := range row {
				area.Span = mapColumns
			}
		}
	}
}

// heading counts what the map shows, and the removed stacks that only their table has.
func (m *labMap) heading() string {
	var parts []string
	count := func(n int, what string) {
		if n > 0 {
			parts = append(parts, show.Many(n, what))
		}
	}
	count(m.counts[topology.Node], "node")
	count(m.counts[topology.DockerHost], "Docker host")
	count(m.guests(), "guest")
	count(m.counts[topology.Stack], "stack")
	if removed := len(show.Only(m.Stacks, stackRow.IsRemoved)); removed > 0 && m.counts[topology.Stack] > 0 {
		parts[len(parts)-1] += fmt.Sprintf(" (and %d removed)", removed)
	}
	count(m.counts[topology.Service], "service")
	return cmp.Or(strings.Join(parts, ", "), "Machines and services")
}

// Caveat says that the dependencies may be incomplete.
func (*labMap) Caveat() string { return topology.Caveat }
