package guests

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// MainAddresses holds the address at which a program reaches each guest, by the guest's subject. A guest is
// absent unless an address is known to lead to it.
type MainAddresses struct {
	show.Answer
	ByGuest map[string]netip.Addr `json:"by_guest"`

	guests []model.Guest // with their pools
	nodes  []NodeAddress
}

// A NodeAddress says where a node's SSH server is. Host is "" if that is not known, and Port 0 if it is the usual one.
type NodeAddress struct {
	Name, Cluster, Host string
	Port                int
}

// GuestsOf returns the guests of some rows, with the pools that a row may lack.
func (m *MainAddresses) GuestsOf(rows []GuestInUse) []model.Guest {
	bySubject := model.Index(m.guests, (*model.Guest).Subject)
	return show.Each(rows, func(row GuestInUse) model.Guest {
		row.guest.Pool = model.ValueOr(bySubject[row.guest.Subject()], row.guest).Pool
		return row.guest
	})
}

// NodesFor returns the nodes of some guests. For all guests, it returns the empty nodes too.
func (m *MainAddresses) NodesFor(listed []model.Guest) []NodeAddress {
	return show.Only(m.nodes, func(n NodeAddress) bool {
		isOnIt := func(g model.Guest) bool { return g.Node == n.Name && g.Cluster == n.Cluster }
		return len(listed) >= len(m.guests) || slices.ContainsFunc(listed, isOnIt)
	})
}

var hostName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9.-]*$`)

// addressOfNode prefers the way by which pvelens reaches a node, since a standalone one tells no address.
func addressOfNode(c *inventory.Cluster, node model.Node) NodeAddress {
	found := NodeAddress{Name: node.Node, Cluster: node.Cluster}
	if entry, err := c.At(node.Node); err == nil && entry.Host.Load() != nil {
		target := entry.Host.Load().Target
		if isRemote(target.HostName) || hostName.MatchString(target.HostName) && !strings.EqualFold(target.HostName, "localhost") {
			const usualPort = 22
			found.Host = target.HostName
			if target.Port != usualPort {
				found.Port = target.Port
			}
			return found
		}
	}
	if isRemote(node.Address) {
		found.Host = node.Address
	}
	return found
}

// isRemote is false for a loopback address, which would make Ansible change the control machine.
func isRemote(address string) bool {
	a, err := netip.ParseAddr(address)
	return err == nil && a.IsGlobalUnicast() && a.Zone() == ""
}

// Tables is empty, because the result only goes into an inventory.
func (*MainAddresses) Tables() []show.Table { return nil }

// MainAddressesTool supplies the Ansible inventory.
var MainAddressesTool = toolkit.Define("guests", "Find the main address of each guest", "Asks the guests whose nodes cannot confirm their addresses.",
	toolkit.Policy[toolkit.Common, *MainAddresses]{ForPeople: true},
	toolkit.With(toolkit.Inventory(inventory.NeedConfigs|inventory.NeedPools|inventory.NeedLive), func(s *session.Session, inv *inventory.Inventory, _ toolkit.Common) (*MainAddresses, error) {
		known, guests := guestaddresses.Open(s, inv), guestaddresses.Guests(inv)
		known.ConfirmMain(guests)
		known.Save()
		out := &MainAddresses{ByGuest: map[string]netip.Addr{}}
		for _, p := range guests {
			if current := show.Only(known.Listed(p).Current, isRemote); len(current) > 0 {
				out.ByGuest[p.Subject()] = netip.MustParseAddr(current[0])
			}
		}
		for _, c := range inv.Clusters {
			view := c.View(inv)
			out.guests = append(out.guests, show.Only(model.Guests(view, false), func(g model.Guest) bool { return !g.Template })...)
			for _, node := range model.Nodes(view) {
				out.nodes = append(out.nodes, addressOfNode(c, node))
			}
		}
		return out, nil
	}))
