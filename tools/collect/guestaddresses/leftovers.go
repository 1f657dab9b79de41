package guestaddresses

import (
	"maps"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/history/statefile"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Linux keeps a stale neighbour entry for as long as its table is small. This file remembers the network
// devices of guests, so that the entries which a removed one leaves behind are not taken for a new device.

const (
	// reachableFor exceeds the time for which Linux calls a neighbour reachable after its last reply.
	reachableFor       = time.Minute
	mostAddressesOfNIC = 32
)

// A guestNIC is a network device that a guest has or had.
type guestNIC struct {
	Cluster string `json:"cluster"`
	Node    string `json:"node"`
	VMID    int    `json:"vmid"`
	// Addresses are those that its guest has used, the latest last.
	Addresses []netip.Addr `json:"addresses"`
	// ClearedOn are the nodes whose tables have lacked it since its removal. A new entry there is a new reply.
	ClearedOn []string `json:"cleared_on,omitempty"`
}

// guestNICs are keyed by MAC address.
type guestNICs map[string]guestNIC

// A nicChange is what a neighbour table shows about the device with a MAC address. One other field is set.
type nicChange struct {
	mac       string
	address   netip.Addr // its guest uses this
	clearedOn string
	// livesOn is set if it has replied since its removal, as when its guest was moved out of the profile.
	livesOn bool
}

// removedNICs returns the remembered devices that their cluster is known to have no longer.
func (d Directory) removedNICs() guestNICs {
	type key struct{ inv *inventory.Inventory }
	removed, _ := session.Once(d.s, key{d.inv}, func() (guestNICs, error) {
		all, _ := loadFile[string, guestNIC](d, nicsFile)
		maps.DeleteFunc(all, func(mac string, nic guestNIC) bool { return d.guestsByMAC()[mac] != nil || !d.isConfigKnown(nic) })
		return all, nil
	})
	return removed
}

func (d Directory) clusterOf(nic guestNIC) *inventory.Cluster {
	return model.ValueOr(model.Find(d.inv.Clusters, func(c *inventory.Cluster) bool { return c.Name == nic.Cluster }), nil)
}

// isConfigKnown reports whether this call has read the whole configuration of a device's guest, or that it has none.
func (d Directory) isConfigKnown(nic guestNIC) bool {
	c := d.clusterOf(nic)
	if c == nil || !c.Has(inventory.NeedConfigs) {
		return false
	}
	if config := c.Config(nic.VMID); config != nil {
		return config.BadLines == 0
	}
	return !slices.ContainsFunc(c.State.Guests, func(g parse.GuestRef) bool { return g.VMID == nic.VMID })
}

func observerOf(n model.NeighbourSeen) string { return model.Subject(n.Cluster, "node", n.Node) }

// IsLeftover reports whether a neighbour entry dates from before the removal of its guest, or of that guest's
// network device.
func (d Directory) IsLeftover(n model.NeighbourSeen) bool {
	nic, isRemoved := d.removedNICs()[n.MAC]
	if !isRemoved || !slices.Contains(nic.Addresses, n.Addr) || slices.Contains(nic.ClearedOn, observerOf(n)) {
		return false
	}
	return n.Grade() == parse.GradeSeen || n.Grade() == parse.GradeAnswered && d.wasJustDestroyed(nic)
}

func (d Directory) wasJustDestroyed(nic guestNIC) bool {
	node, err := d.clusterOf(nic).At(nic.Node)
	return err == nil && slices.ContainsFunc(inventory.ReadTasks(d.s.Isolated(), node).Value.Tasks, func(task parse.Task) bool {
		isRecent := d.s.Begun.Sub(time.Unix(task.Start, 0)).Abs() < reachableFor
		return isRecent && model.ValueOr(task.VMID, 0) == nic.VMID && model.TaskAction(task.Type) == "destroy"
	})
}

func (d Directory) learnNIC(change nicChange) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.unsavedNICs = append(d.unsavedNICs, change)
}

// learnCleared notes which removed devices a node's table no longer has.
func (d Directory) learnCleared(table []model.NeighbourSeen) {
	if len(table) == 0 { // it was not read
		return
	}
	leftovers := model.Index(show.Only(table, d.IsLeftover), func(n *model.NeighbourSeen) string { return n.MAC })
	for mac := range d.removedNICs() {
		if leftovers[mac] == nil {
			d.learnNIC(nicChange{mac: mac, clearedOn: observerOf(table[0])})
		}
	}
}

// presentNICs returns the devices of today's guests, each with all addresses of its guest: Linux answers for
// those on any device. The caller holds d.mu.
func (d Directory) presentNICs() guestNICs {
	present := guestNICs{}
	for _, p := range Guests(d.inv) {
		addresses := configuredAddresses(p)
		r := d.records[keyOf(p)].of(p)
		for _, source := range []Source{IPv4, IPv6, Neighbour, Lease} {
			addresses = append(addresses, show.Each(r[source].Entries, func(e Entry) netip.Addr { return e.Address })...)
		}
		for _, nic := range nicsOf(p) {
			if nic.MAC != "" {
				present[strings.ToLower(nic.MAC)] = guestNIC{Cluster: p.In.Name, Node: p.Node, VMID: p.VMID, Addresses: addresses}
			}
		}
	}
	return present
}

func (d Directory) withAddresses(known []netip.Addr, more ...netip.Addr) []netip.Addr {
	known = slices.Clone(known)
	for _, a := range more {
		if d.networkOf(a).IsValid() && !slices.Contains(known, a) {
			known = append(known, a)
		}
	}
	return known[max(0, len(known)-mostAddressesOfNIC):]
}

// writeNICs leaves an unchanged file alone.
func (d Directory) writeNICs() error {
	stored, canReplace := loadFile[string, guestNIC](d, nicsFile)
	if !canReplace {
		return nil
	}
	all, present := maps.Clone(stored), d.presentNICs()
	for mac, nic := range present {
		if _, isStored := stored[mac]; isStored || len(all) < mostUsed {
			nic.Addresses = d.withAddresses(stored[mac].Addresses, nic.Addresses...)
			all[mac] = nic
		}
	}
	for _, change := range d.unsavedNICs {
		nic, isKnown := all[change.mac]
		switch {
		case !isKnown:
			continue
		case change.livesOn:
			nic.Addresses = nil
		case change.clearedOn != "":
			nic.ClearedOn = show.AppendOnce(slices.Clone(nic.ClearedOn), change.clearedOn)
		default:
			nic.Addresses = d.withAddresses(nic.Addresses, change.address)
		}
		all[change.mac] = nic
	}
	maps.DeleteFunc(all, func(_ string, nic guestNIC) bool { return len(nic.Addresses) == 0 || d.leavesNoTrace(nic) })
	if reflect.DeepEqual(all, stored) {
		return nil
	}
	return statefile.Replace(d.path(nicsFile), d.path("next"), statefile.JSON(all))
}

// leavesNoTrace reports whether no table can have a leftover of a device, or its cluster has left the profile.
func (d Directory) leavesNoTrace(nic guestNIC) bool {
	if len(d.inv.Unplaced) > 0 {
		return false
	}
	isProbedByGuests := func(a netip.Addr) bool { // whose tables are not all read
		return !slices.ContainsFunc(d.nodeSubnets, func(subnet netip.Prefix) bool { return subnet.Contains(a) })
	}
	mayHaveLeftover := func(c *inventory.Cluster) bool {
		return nic.ClearedOn == nil || slices.ContainsFunc(nic.Addresses, isProbedByGuests) || slices.ContainsFunc(c.Nodes(), func(node string) bool {
			return !slices.Contains(nic.ClearedOn, model.Subject(c.Name, "node", node))
		})
	}
	return d.clusterOf(nic) == nil || !slices.ContainsFunc(d.inv.Clusters, mayHaveLeftover)
}
