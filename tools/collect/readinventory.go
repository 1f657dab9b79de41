package collect

import (
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/dockerhosts"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadInventory reads the profile's clusters, and finds out which of their guests are its Docker hosts.
func ReadInventory(s *session.Session, n inventory.Need) (*inventory.Inventory, error) {
	inv, err := inventory.ReadClusters(s, n)
	if err != nil {
		return nil, err
	}
	dockerhosts.Identify(s, inv, n)
	inventory.MergeHosts(s, inv)
	return inv, nil
}

// ReadInventoryIfAny is [ReadInventory] for a tool that also covers backup servers. If the profile
// has those and no nodes, the inventory is empty.
func ReadInventoryIfAny(s *session.Session, n inventory.Need) (*inventory.Inventory, error) {
	if len(s.Nodes) > 0 || len(s.BackupServers) == 0 {
		return ReadInventory(s, n)
	}
	inv := &inventory.Inventory{}
	s.SetDirectory(inv)
	return inv, nil
}

// ExpectAllGuests is for a call that will look into every guest. What needs no inventory then begins beside it.
func ExpectAllGuests(s *session.Session, nodeCommands ...string) {
	s.ConnectToVMs()
	s.Ahead(append(nodeCommands, "lxc-services")...)
}

// FindDockerPlaces are the places that an argument names: one guest, one docker host, or
// all of them. inv is nil where no cluster is needed.
func FindDockerPlaces(s *session.Session, guest inventory.Text, host string) (places []*docker.DockerPlace, inv *inventory.Inventory, err error) {
	switch {
	case guest != "" && host != "":
		return nil, nil, session.Errorf(show.InvalidArgument, "specify either guest or host, not both")
	case host != "":
		p, err := docker.FindHost(s, host)
		if err != nil {
			return nil, nil, err
		}
		if id := inventory.KnownIdentity(s, p.Entry); len(s.Nodes) > 0 && (id == nil || id.IsGuest()) {
			inv, _ = ReadInventory(s.Isolated(), inventory.NeedContainers) // without one, it is read as a host
			if g := inv.GuestAt(p.Entry); g != nil {
				return []*docker.DockerPlace{docker.NewDockerPlace(g)}, inv, nil
			}
		}
		return []*docker.DockerPlace{p}, nil, nil
	}
	if len(s.Nodes) > 0 {
		if guest == "" {
			ExpectAllGuests(s)
		}
		if inv, err = ReadInventory(s, inventory.NeedContainers); err != nil && (guest != "" || len(s.Dockers) == 0) {
			return nil, nil, err
		}
		s.Miss("", err)
	} else if guest != "" || len(s.Dockers) == 0 {
		return nil, nil, session.Errorf(show.Config, "profile %s has no nodes", s.Profile.Name).WithHint("add nodes = [\"HOST\"] to the profile")
	}
	if guest != "" {
		g, err := inv.Find(guest)
		if err != nil {
			return nil, nil, err
		}
		inventory.MissOfflineNodes(s, g.In, g.Node)
		return []*docker.DockerPlace{docker.NewDockerPlace(g)}, inv, nil
	}
	return docker.AllPlaces(s, inv), inv, nil
}

// ReadGuest finds a guest with everything that files say of it, and its state
// from its node where pvestatd reports none.
func ReadGuest(s *session.Session, guest inventory.Text) (*inventory.Inventory, *inventory.Place, error) {
	inv, err := ReadInventory(s, inventory.NeedConfigs|inventory.NeedPools|inventory.NeedCluster|inventory.NeedHA)
	if err != nil {
		return nil, nil, err
	}
	p, err := inv.Find(guest)
	if err != nil {
		return nil, nil, err
	}
	inventory.MissOfflineNodes(s, p.In, p.Node)
	if inventory.ReadLiveStates(s, p.In, p.Node); len(p.In.Live) > 0 {
		s.Incomplete() // its numbers are pvestatd's
	}
	p.Guest = *model.Find(model.Guests(p.In.View(inv), true), func(g model.Guest) bool { return g.VMID == p.VMID })
	return inv, p, nil
}
