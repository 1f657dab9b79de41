package deps

import (
	"net/netip"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// Collect builds the graph of the hosts, which should be all of the profile's. It starts no Perl.
// What it cannot read only makes the graph smaller.
func Collect(s *session.Session, inv *inventory.Inventory, hosts []services.Host) Graph {
	return graphOf(s, inv, hosts, true)
}

// CollectWithoutResolvers sends no command, and so knows only the DNS servers in the guests' configurations.
func CollectWithoutResolvers(s *session.Session, inv *inventory.Inventory, hosts []services.Host) Graph {
	return graphOf(s, inv, hosts, false)
}

func graphOf(s *session.Session, inv *inventory.Inventory, hosts []services.Host, readsResolvers bool) Graph {
	facts := Facts{
		Hosts:     hosts,
		Devices:   s.Profile.Devices,
		Configs:   map[string]*parse.GuestSettings{},
		Resolvers: map[string][]netip.Addr{},
		Former:    map[string][]netip.Addr{},
		Storages:  map[string][]parse.StorageConfig{},
	}
	facts.Remembered, _ = baseline.Known(s)
	known := baseline.Load(s)
	for _, h := range hosts {
		record, _ := known.For(h)
		for _, f := range record.FormerAddresses(h, s.Judged) {
			facts.Former[h.Subject] = append(facts.Former[h.Subject], f.Address)
		}
	}
	if inv == nil {
		return Build(facts)
	}
	quiet := s.Isolated()
	for _, c := range inv.Clusters {
		if c.Cluster != nil {
			facts.Storages[inv.Label(c)] = c.Cluster.Storages
		}
		resolvers := concurrent.By(c.Nodes(), func(node string) (byVMID map[int]parse.Resolvers) {
			if e, err := c.At(node); err == nil && readsResolvers {
				byVMID, _ = lxc.ReadResolvers(quiet, e)
			}
			return byVMID
		})
		for _, p := range inv.Places(c) {
			if p.Config != nil {
				facts.Configs[p.Subject()] = &p.Config.Current
			}
			own := resolvers[p.Node][p.VMID]
			facts.Resolvers[p.Subject()] = own.Servers
			if own.ResolvedServers != nil {
				facts.Resolvers[p.Subject()] = own.ResolvedServers
			}
		}
	}
	return Build(facts)
}
