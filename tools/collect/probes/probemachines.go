package probes

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// A probedMachine is a guest, a node or another host of the profile. An unknown one has no names.
type probedMachine struct {
	s       *session.Session
	names   []string           // the subject first
	cluster *inventory.Cluster // of a guest or a node
	node    string
	guest   *inventory.Place
	host    *session.Entry // of a Docker host or a backup server
}

func findProbedMachine(s *session.Session, inv *inventory.Inventory, subject string) probedMachine {
	type key struct{ inv *inventory.Inventory }
	machines, _ := session.Cached(s, key{inv}, func() (map[string]probedMachine, error) {
		return machinesBySubject(s, cmp.Or(inv, &inventory.Inventory{})), nil
	})
	m := machines[subject]
	m.s = s.Isolated()
	return m
}

func machinesBySubject(s *session.Session, inv *inventory.Inventory) map[string]probedMachine {
	machines := map[string]probedMachine{}
	add := func(m probedMachine, names ...string) {
		m.names = names
		machines[names[0]] = m
	}
	for _, e := range slices.Concat(s.Dockers, s.BackupServers) {
		for _, name := range []string{e.Dest, model.HostName(e.Dest)} { // as in a backup server's subject
			add(probedMachine{host: e}, "host/"+name, session.ShortName(e.Dest), "host/"+session.ShortName(e.Dest))
		}
	}
	for _, c := range inv.Clusters {
		for _, node := range c.Nodes() {
			add(probedMachine{cluster: c, node: node}, model.Subject(inv.Label(c), "node", node), c.Name+"/node/"+node, "node/"+node, node)
		}
		for _, g := range inv.Places(c) {
			vmid := strconv.Itoa(g.VMID)
			names := []string{g.Subject(), c.Name + "/guest/" + vmid, "guest/" + vmid, vmid, g.Name}
			for _, host := range g.MergedHosts() {
				names = append(names, machines["host/"+host.Dest].names...)
			}
			add(probedMachine{cluster: c, node: g.Node, guest: g}, names...)
		}
	}
	return machines
}

// entry returns the SSH destination that vouches for the machine.
func (m probedMachine) entry() (*session.Entry, error) {
	if m.host != nil {
		return m.host, nil
	}
	return m.cluster.At(m.node)
}

// addresses returns those that are known without asking the machine's own system.
func (m probedMachine) addresses() []netip.Addr {
	if m.names == nil {
		return nil
	}
	e, err := m.entry()
	if err != nil {
		return nil
	}
	if m.guest == nil {
		return m.hostAddresses(e)
	}
	nics := m.nics()
	found := configuredAddresses(nics)
	table, _ := session.Hear(m.s, e, "neighbours", parse.Neighbours) // without it, there are fewer
	for _, n := range table {
		if n.Grade() == parse.GradeAnswered && hasMAC(nics, n.MAC) {
			found = append(found, n.Addr)
		}
	}
	return found
}

// peerOf returns the address of the SSH connection to a Docker host, or the zero address.
func peerOf(s *session.Session, e *session.Entry) netip.Addr {
	host, err := s.HostOf(s.Ctx, e)
	if err != nil {
		return netip.Addr{}
	}
	if !s.Connections.Peer(s.Ctx, host).IsValid() {
		_, _ = guestos.ReadRuntimes(s, machines.At(e, nil)) // connects
	}
	return s.Connections.Peer(s.Ctx, host)
}

// configs returns none if they cannot be read, so that nothing is verified.
func (m probedMachine) configs() []parse.GuestConfig {
	if m.cluster.Configs != nil {
		return m.cluster.Configs
	}
	configs, _ := session.Hear(m.s, m.cluster.Server, "guest-configs", parse.GuestConfigs)
	return configs
}

func (m probedMachine) nics() []parse.GuestNIC {
	config := model.ConfigOf(m.configs(), m.guest.VMID)
	if config == nil {
		return nil
	}
	return configuredNICs(config)
}

func configuredNICs(config *parse.GuestConfig) []parse.GuestNIC {
	return config.Current.NICsAndIPConfigs()
}

func configuredAddresses(nics []parse.GuestNIC) (found []netip.Addr) {
	for _, nic := range nics {
		for _, p := range append([]netip.Prefix{nic.IPv4Address, nic.IPv6Address}, nic.Addresses...) {
			if p.IsValid() {
				found = append(found, p.Addr())
			}
		}
	}
	return found
}

// nodeNetworks returns a node's addresses with their prefix lengths, or none if they cannot be read.
func (m probedMachine) nodeNetworks(e *session.Entry) (found []netip.Prefix) {
	links, _ := session.Hear(m.s, e, "addresses", parse.Links)
	for _, link := range links {
		for _, a := range link.Addresses {
			if !parse.VirtualInterface(link.Name) {
				found = append(found, a.Prefix)
			}
		}
	}
	return found
}
