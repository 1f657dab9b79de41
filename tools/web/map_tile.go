package web

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"pvelens/tools/judge"
	"pvelens/tools/model/protection"
	"pvelens/tools/model/topology"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

// linksOnTile is how many links a tile shows. Its panel has them all.
const linksOnTile = 3

// A tile is an item on the map, with the panel that opens when it is selected.
type tile struct {
	*topology.Item
	selection
	standing
	// Anchor is the same in every scan, so that the live page keeps its selection.
	Anchor string
	// Equipment holds a node's networks and storages, and Workloads the stacks and services.
	Guests, Workloads, Equipment []*tile
	// Folded are the services that only the panel lists. Links include theirs.
	Folded []foldedService
	Links  []tileLink
	// Own has the problems that its badge counts, which are those that no tile within it has.
	Own standing
	// Span is an area's width in columns.
	Span int
	// Stack is set for a stack, and member for a container in one.
	Stack  *judge.ReportStack
	member judge.ServiceRow
	// Data is set for a stack, and for a container outside one.
	Data protection.Protection

	parent *tile
	graph  *topology.Graph
	// uninspected says how many machines may depend on it unseen.
	uninspected string
	describer   *describer // nil for what `pvelens show` does not describe
}

type foldedService struct {
	*topology.Item
	standing
}

// machine is the tile that a stack or service runs in, or else the tile itself.
func (t *tile) machine() *tile {
	if t.parent != nil && (t.Kind == topology.Stack || t.Kind == topology.Service) {
		return t.parent.machine()
	}
	return t
}

// ShortName is that of a container's service, within a stack.
func (t *tile) ShortName() string { return cmp.Or(t.member.Name, t.Name, t.Label) }

type tileLink struct {
	URL string
	// Port stands for a URL with the tile's own address, or if it has none, with its machine's.
	Port string
	// Fault is set for a site that fails, unless the tile's own state says so.
	Fault *fault
}

// A fault is the state of a site that does not work well.
type fault struct {
	Word string
	Tone tone
}

// siteFaults includes the sites that have only an address, and so are no items.
func siteFaults(v *view) map[string]*fault {
	faults := map[string]*fault{}
	for _, site := range v.Sites {
		if tone := v.SiteTones.Of(site); tone != "" || site.State == uptime.NeverUp {
			faults[site.Address()] = &fault{site.Shown().Text(), tone}
		}
	}
	return faults
}

// addLink lists each web address once, beginning with those that fail.
func (t *tile) addLink(address string, faults map[string]*fault) {
	defaultPorts := map[string]string{"http": "80", "https": "443"}
	u, err := url.Parse(address)
	if err != nil || defaultPorts[u.Scheme] == "" || slices.ContainsFunc(t.Links, func(other tileLink) bool { return other.URL == address }) {
		return
	}
	link := tileLink{URL: address, Port: show.If(u.Hostname() == cmp.Or(t.Address, t.machine().Address), cmp.Or(u.Port(), defaultPorts[u.Scheme]))}
	if faults[address] != nil && t.State != topology.Down {
		link.Fault = faults[address]
		t.Links = slices.Insert(t.Links, 0, link)
	} else {
		t.Links = append(t.Links, link)
	}
}

// FirstLinks are the links that fit on the tile.
func (t *tile) FirstLinks() shortList[tileLink] { return shorten(t.Links, linksOnTile) }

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
		if t.FreeBytes != nil { // the share in use is not of the size, where space is reserved
			return show.Join(" · ", t.Cluster, show.Share(t.UsedRatio), show.If(t.FreeIsUpperBound, "≤\u00a0")+cmp.Or(sizeOf(*t.FreeBytes), "nothing")+" free")
		}
		return show.Join(" · ", t.Cluster, show.Join(" of ", show.Share(t.UsedRatio), sizeOf(t.DiskBytes)))
	case topology.Device:
		return cmp.Or(show.Join(" · ", t.Detail, t.Address), "other machine")
	case topology.Stack, topology.Service:
		return show.Join(" · ", t.Runtime, t.Address)
	}
	return show.Join(" · ", t.Cluster, t.Address)
}

// Size is a machine's CPUs and memory.
func (t *tile) Size() string {
	return show.Join(" · ", show.If(t.CPUs > 0, fmt.Sprintf("%g\u00a0CPU", t.CPUs)), sizeOf(t.MemoryBytes))
}

func sizeOf(bytes int64) string {
	return show.If(bytes > 0, strings.ReplaceAll(show.Memory(nil, &bytes), " ", "\u00a0"))
}

type tileFact struct{ Name, Value string }

var detailNames = map[topology.Kind]string{topology.Service: "Image", topology.Storage: "Type", topology.Network: "Ports"}

// Facts are what the panel says about an item that has no description.
func (t *tile) Facts() []tileFact {
	ports := show.Each(t.Ports, func(port uint16) string { return fmt.Sprint(port) })
	ports = append(ports, show.Each(t.UDPPorts, func(port uint16) string { return fmt.Sprint(port, "/udp") })...)
	return show.Only([]tileFact{
		{"State", t.Word},
		{cmp.Or(detailNames[t.Kind], "Details"), t.Detail},
		{"Address", t.Address},
		{"Gateway", t.Gateway},
		{"Ports", show.Few(ports)},
		{"Size", t.Size()},
		{"Disk space", sizeOf(t.DiskBytes)},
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
