package web

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/internal/model/topology"
	"pvelens/tools/show"
)

// linksOnTile is how many links a tile shows. Its panel has them all.
const linksOnTile = 3

// A tile is an item on the map, with the panel that opens when it is selected.
type tile struct {
	*topology.Item
	selection
	// Anchor is the same in every scan, so that the live page keeps its selection.
	Anchor string
	// Equipment holds a node's networks and storages, and Workloads the stacks and services.
	Guests, Workloads, Equipment []*tile
	// Folded are the services that only the panel lists. Links and Problems include theirs.
	Folded, Links []*topology.Item
	Problems      int
	// Span is an area's width in columns.
	Span int

	parent *tile
}

// addLink lists each URL once. A site replaces its service, because it has the state of the URL.
func (t *tile) addLink(item *topology.Item) {
	if !strings.HasPrefix(item.Link, "http://") && !strings.HasPrefix(item.Link, "https://") {
		return
	}
	t.Links = slices.DeleteFunc(t.Links, func(other *topology.Item) bool { return other.Link == item.Link })
	t.Links = append(t.Links, item)
}

// FirstLinks are the links that fit on the tile, beginning with those that fail.
func (t *tile) FirstLinks() shortList[*topology.Item] {
	links := slices.Clone(t.Links)
	putFirst(links, func(link *topology.Item) bool { return link.State == topology.Down })
	return shorten(links, linksOnTile)
}

// IsChip reports whether the tile is only a name, and can share a line with others.
func (t *tile) IsChip() bool { return t.Kind == topology.Service && len(t.Links) == 0 }

// IsWide reports whether the tile's contents need several columns.
func (t *tile) IsWide() bool { return t.lines() > wideTileLines }

// lines estimates the height of the tile in one column.
func (t *tile) lines() int {
	n := 1 + min(len(t.Links), linksOnTile)
	if t.Kind.IsGuest() {
		n += 2
	}
	for _, inner := range slices.Concat(t.Guests, t.Workloads, t.Equipment) {
		n += inner.lines()
	}
	return n
}

// Caption is the line under the name.
func (t *tile) Caption() string {
	switch t.Kind {
	case topology.LXC, topology.VM:
		return show.Join(" · ", show.Guest(string(t.Kind), t.VMID, ""), t.Address)
	case topology.Storage:
		return show.Join(" · ", t.Cluster, show.Join(" of ", show.Share(t.UsedRatio), sizeOf(t.DiskBytes)))
	case topology.Stack, topology.Service:
		return ""
	}
	return show.Join(" · ", t.Cluster, t.Address, t.size())
}

func (t *tile) size() string {
	return show.Join(" · ", show.If(t.CPUs > 0, fmt.Sprintf("%g\u00a0CPU", t.CPUs)), sizeOf(t.MemoryBytes))
}

func sizeOf(bytes int64) string {
	return show.If(bytes > 0, strings.ReplaceAll(show.Memory(nil, &bytes), " ", "\u00a0"))
}

type tileFact struct{ Name, Value string }

var detailNames = map[topology.Kind]string{topology.Service: "Image", topology.Storage: "Type", topology.Network: "Ports"}

// Facts are what the panel says about the item itself.
func (t *tile) Facts() []tileFact {
	ports := show.Each(t.Ports, func(port uint16) string { return fmt.Sprint(port) })
	return show.Only([]tileFact{
		{"State", string(t.State)},
		{cmp.Or(detailNames[t.Kind], "Details"), t.Detail},
		{"Address", show.Join(" on ", t.Address, strings.Join(t.Networks, ", "))},
		{"Ports", show.Few(ports)},
		{"Size", t.size()},
		{"Disk space", sizeOf(t.DiskBytes)},
		{"Backup", t.Backup},
		{"Not inspected", t.NotInspected},
	}, func(f tileFact) bool { return f.Value != "" })
}

// A shortList is the start of a list, and the length of the rest.
type shortList[T any] struct {
	First []T
	More  int
}

func shorten[T any](list []T, limit int) shortList[T] {
	n := min(len(list), limit)
	return shortList[T]{list[:n], len(list) - n}
}
