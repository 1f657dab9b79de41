package probes

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// mostLeases is how many addresses outside its configuration one guest may have verified in a call.
const mostLeases = 4

// verify fails unless the machine has the address. It reads nothing from inside a guest.
func (m probedMachine) verify(a netip.Addr) error {
	err := m.verifyAtEntry(a)
	isPeer := func(host inventory.MergedHost) bool {
		return m.guest.Status == model.Running && peerOf(m.s, host.Entry) == a
	}
	if err != nil && slices.ContainsFunc(m.guest.MergedHosts(), isPeer) { // as for any Docker host
		return nil
	}
	return err
}

func (m probedMachine) verifyAtEntry(a netip.Addr) error {
	e, err := m.entry()
	if err != nil {
		return err
	}
	switch host, err := m.s.HostOf(m.s.Ctx, e); {
	case err != nil:
		return err
	case len(host.Target.ProxyJump) > 0, host.Target.ProxyCommand != "":
		return errors.New("it is behind an SSH proxy, so its address may mean another machine here")
	case m.guest == nil && slices.Contains(m.hostAddresses(e), a):
		return nil
	case m.guest == nil:
		return errors.New("the host is not known to have this address")
	case m.guest.Status != model.Running:
		return errors.New("the guest is not running")
	case slices.Contains(configuredAddresses(m.nics()), a):
		return nil
	case m.isStatic():
		return errors.New("the guest's configuration gives it another address")
	}
	type key struct {
		subject string
		address netip.Addr
	}
	_, err = session.Cached(m.s, key{m.names[0], a}, func() (struct{}, error) { return struct{}{}, m.verifyLease(e, a) })
	return err
}

// isStatic is true for a container with a fixed IPv4 address on each interface. A VM may ignore cloud-init.
func (m probedMachine) isStatic() bool {
	return m.guest.Type == "lxc" && !slices.ContainsFunc(m.nics(), func(nic parse.GuestNIC) bool {
		return !slices.ContainsFunc(configuredAddresses([]parse.GuestNIC{nic}), netip.Addr.Is4)
	})
}

// leaseholder returns a guest's MACs and its node's address, unless the guest is configured to have a.
func (m probedMachine) leaseholder(a netip.Addr) (macs []string, node netip.Addr) {
	if m.guest == nil || slices.Contains(configuredAddresses(m.nics()), a) {
		return nil, node
	}
	if e, err := m.entry(); err == nil {
		node = cmp.Or(m.hostAddresses(e)...)
	}
	return m.macs(), node
}

// macs returns those in a guest's configuration. Other machines have none.
func (m probedMachine) macs() []string {
	if m.guest == nil {
		return nil
	}
	return show.Each(m.nics(), func(nic parse.GuestNIC) string { return nic.MAC })
}

// hostAddresses returns the address of the SSH connection. Only a node is believed about its other
// addresses, because a Docker host or a backup server may be a guest.
func (m probedMachine) hostAddresses(e *session.Entry) (found []netip.Addr) {
	if m.cluster != nil {
		found = show.Each(m.nodeNetworks(e), netip.Prefix.Addr)
	}
	if host, err := m.s.HostOf(m.s.Ctx, e); err == nil {
		found = slices.Insert(found, 0, m.s.Connections.Peer(m.s.Ctx, host))
	}
	return found
}

// verifyLease requires the node's neighbour table to map the address to a MAC in the guest's
// configuration. A node knows only the neighbours that it has talked to, so it may ping first.
func (m probedMachine) verifyLease(e *session.Entry, a netip.Addr) error {
	if !slices.ContainsFunc(m.nodeNetworks(e), func(n netip.Prefix) bool { return isHostIn(n, a) }) {
		return errors.New("the address is neither in the guest's configuration nor on a network of its node")
	}
	routes, err := session.Hear(m.s, e, "routes", parse.Routes)
	if err != nil {
		return errors.New("the gateways of its node could not be read")
	}
	if m.isReserved(e, a, routes) {
		return errors.New("the address is that of a gateway, a node or another guest")
	}
	if _, ok := countUse(m.s, m.names[0], a, mostLeases); !ok {
		return errors.New("the guest claims too many addresses")
	}
	table, _ := session.Hear(m.s, e, "neighbours", parse.Neighbours) // an unread table confirms nothing
	isFresh := func(n parse.Neighbour) bool { return n.Addr == a && n.Grade() == parse.GradeAnswered }
	if !m.isSeenAt(a, table) && !slices.ContainsFunc(table, isFresh) && m.s.Env.Probes.Take(time.Now()) {
		// ARP is answered even if the ping is not.
		if ping, err := m.s.Exec(m.s.Ctx, e, "ping", a.String()); err == nil {
			if bad := session.Failure(ping); bad != nil && bad.Code == show.PermissionDenied {
				return errors.New("its node cannot confirm the address, because " + bad.Message)
			}
		}
		after, _ := session.Anew(m.s.Ctx, m.s, e, "neighbours", parse.Neighbours, nil)
		table = after.Value
	}
	if !m.isSeenAt(a, table) {
		return errors.New("the node does not see the guest's MAC at this address")
	}
	return nil
}

// isSeenAt reports whether the table has the guest, and nobody else, at an address.
func (m probedMachine) isSeenAt(a netip.Addr, table []parse.Neighbour) bool {
	holders := show.Only(table, func(n parse.Neighbour) bool { return n.Addr == a && n.MAC != "" })
	return len(holders) > 0 && !slices.ContainsFunc(holders, func(n parse.Neighbour) bool { return !hasMAC(m.nics(), n.MAC) })
}

// isReserved is true for addresses that no ARP reply can win.
func (m probedMachine) isReserved(e *session.Entry, a netip.Addr, routes []parse.Route) bool {
	return slices.Contains(m.hostAddresses(e), a) ||
		slices.ContainsFunc(routes, func(r parse.Route) bool { return slices.Contains(r.Gateways, a) }) ||
		slices.ContainsFunc(m.cluster.State.Members.Nodes, func(n parse.Member) bool { return n.IP == a.String() }) ||
		slices.ContainsFunc(m.configs(), func(c parse.GuestConfig) bool {
			return slices.Contains(configuredAddresses(configuredNICs(&c)), a)
		})
}

// isHostIn is false for a network's first address and its broadcast address.
func isHostIn(network netip.Prefix, a netip.Addr) bool {
	return network.Contains(a.Prev()) && network.Contains(a.Next())
}

func hasMAC(nics []parse.GuestNIC, mac string) bool {
	return mac != "" && slices.ContainsFunc(nics, func(nic parse.GuestNIC) bool { return strings.EqualFold(nic.MAC, mac) })
}
