package setup

import (
	"cmp"
	"context"
	"net/netip"
	"slices"

	"pvelens/profiles"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// A Discovery is what nodes told of their clusters, for a first profile. Cluster is ""
// for nodes that are alone. Networks are those in which the nodes are.
type Discovery struct {
	Cluster  string
	Nodes    []FoundNode
	Guests   int
	Networks []string
	// BackupServers are the servers of the enabled PBS storages. They are not contacted.
	BackupServers []string
	GuestNames    []string
}

// A FoundNode is one node of the cluster.
type FoundNode struct {
	Name string
	// Destination is "" when none is known.
	Destination string
	// Trouble says why it does not answer, and Step what to do about that.
	Trouble, Step string
	// RejectsKey is set if the trouble is its host key.
	RejectsKey bool
	// Offer is nil unless its cluster has a host key for it that this computer lacks.
	Offer *KeyOffer
}

// Discover asks destinations who they are, and tries the other members of their clusters under their
// names, then under their addresses. open gives the backend for a list of destinations. peers returns the
// destinations to try for a member's name or address, given the destination that reported it.
func Discover(ctx context.Context, destinations []string, peers func(seed, host string) []string, open func(nodes []string) (*session.Backend, error)) (*Discovery, error) {
	s, inv, err := inventoryWith(ctx, destinations, open)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	// A cluster is known by its members: another one may have the same name.
	key := func(c *inventory.Cluster) (members string) {
		if c.Lone {
			return c.State.Members.Node
		}
		for _, m := range c.State.Members.Nodes {
			members += m.Name + " " + m.IP + " "
		}
		return members
	}
	all, meant := slices.Clone(destinations), []string{}
	guesses := map[string][]string{} // the destinations of each member, best first, by cluster and name
	for _, c := range inv.Clusters {
		meant = append(meant, key(c))
		for _, m := range c.State.Members.Nodes {
			if _, err := c.At(m.Name); err == nil {
				continue
			}
			byName, byAddress := peers(c.Server.Dest, m.Name), peers(c.Server.Dest, m.IP)
			guesses[key(c)+m.Name] = slices.Concat(byName, byAddress)
			if model.Offline(c.State, m.Name) {
				if isAddress(c.Server.Dest) { // nothing suggests that this computer can resolve the names
					guesses[key(c)+m.Name] = slices.Concat(byAddress, byName)
				}
				continue
			}
			for _, destination := range guesses[key(c)+m.Name] {
				all = show.AppendOnce(all, destination)
			}
		}
	}
	if len(all) > len(destinations) {
		more, wider, err := inventoryWith(ctx, slices.DeleteFunc(all, func(d string) bool { return d == "" }), open)
		if err != nil {
			return nil, err
		}
		defer more.Close()
		s, inv = more, wider
	}
	out := &Discovery{Networks: show.Texts(networks.ReadOwn(s))}
	strangers := map[string]bool{} // names that led to another cluster
	for _, c := range inv.Clusters {
		for _, node := range c.Nodes() {
			if e, err := c.At(node); err == nil && !slices.Contains(meant, key(c)) {
				strangers[e.Dest] = true
			}
		}
	}
	for _, c := range inv.Clusters {
		if !slices.Contains(meant, key(c)) {
			continue
		}
		if !c.Lone {
			out.Cluster = show.Join(" and ", out.Cluster, c.Name)
		}
		for _, server := range backupServersOf(c) {
			out.BackupServers = show.AppendOnce(out.BackupServers, server)
		}
		out.Guests += len(c.State.Guests)
		for _, p := range inv.Places(c) {
			out.GuestNames = append(out.GuestNames, p.Name)
		}
		for _, node := range c.Nodes() {
			n, guessed := FoundNode{Name: node}, guesses[key(c)+node]
			own := show.Only(guessed, func(d string) bool { return d != "" && !strangers[d] })
			switch e, err := c.At(node); {
			case err == nil:
				n.Destination = cmp.Or(firstAnswering(s, c, node, own), e.Dest)
			case len(own) == 0 && len(guessed) > 0 && strangers[guessed[0]]:
				n.Trouble = "this host name belongs to another cluster, so it is left out"
				n.Step = "add its address to `nodes` in the profile"
			default: // one that is off comes back
				n = unreachedMember(s, c, node, own, slices.Contains(destinations, c.Destination(node)))
			}
			out.Nodes = append(out.Nodes, n)
		}
	}
	for _, e := range inv.Unplaced { // whoever was named belongs into the profile, silent or not, but no slip of the pen
		if slices.Contains(destinations, e.Dest) {
			n := FoundNode{Name: e.Dest, Destination: e.Dest, Trouble: "no response"}
			if i := slices.IndexFunc(s.Problems, func(p show.Problem) bool { return p.Node == e.Dest }); i >= 0 {
				n.Trouble, n.Step = s.Problems[i].Message, s.Problems[i].Hint
				if s.Problems[i].Cause == show.CauseNoSuchHost {
					n.Destination = ""
					n.Trouble = "the host name does not resolve, so it is left out"
				}
			}
			out.Nodes = append(out.Nodes, n)
		}
	}
	return out, nil
}

func isAddress(destination string) bool {
	_, err := netip.ParseAddr(profiles.HostPart(destination))
	return err == nil
}

func backupServersOf(c *inventory.Cluster) []string {
	if c.Cluster == nil {
		return nil
	}
	var servers []string
	for _, storage := range c.Cluster.Storages {
		if storage.Type == "pbs" && !storage.Disabled {
			servers = append(servers, show.Each(storage.Servers(), show.Clean)...)
		}
	}
	return servers
}

func inventoryWith(ctx context.Context, nodes []string, open func([]string) (*session.Backend, error)) (*session.Session, *inventory.Inventory, error) {
	env := &session.Env{Open: func(string) (*session.Backend, error) { return open(nodes) }}
	s, err := toolkit.OpenSession(env, ctx, toolkit.Common{})
	if err != nil {
		return nil, nil, err
	}
	s.Tool = "init"
	inv, err := collect.ReadInventory(s, inventory.NeedCluster)
	if err != nil {
		s.Close()
		e := *session.AsError(err)
		show.Scrub(&e)
		return nil, nil, &e
	}
	return s, inv, nil
}
