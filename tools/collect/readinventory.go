package collect

import (
	"pvelens/tools/model"
	"pvelens/tools/show"
)

// ReadInventory reads the profile's clusters, and finds out which of their guests are its Docker hosts.
func ReadInventory(s *Session, n Need) (*Inventory, error) {
	inv, err := readClusters(s, n)
	if err != nil {
		return nil, err
	}
	identifyHosts(s, inv, n)
	mergeHosts(s, inv)
	return inv, nil
}

// ReadInventoryIfAny is [ReadInventory] for a tool that also covers backup servers. If the profile
// has those and no nodes, the inventory is empty.
func ReadInventoryIfAny(s *Session, n Need) (*Inventory, error) {
	if len(s.Nodes) > 0 || len(s.BackupServers) == 0 {
		return ReadInventory(s, n)
	}
	inv := &Inventory{}
	s.SetDirectory(inv)
	return inv, nil
}

// FindDockerPlaces are the places that an argument names: one guest, one docker host, or
// all of them. inv is nil where no cluster is needed.
func FindDockerPlaces(s *Session, guest Text, host string) (places []*DockerPlace, inv *Inventory, err error) {
	switch {
	case guest != "" && host != "":
		return nil, nil, Errorf(show.InvalidArgument, "specify either guest or host, not both")
	case host != "":
		p, err := findDockerHost(s, host)
		if err != nil {
			return nil, nil, err
		}
		if id := knownIdentity(s, p.Entry); len(s.Nodes) > 0 && (id == nil || id.isGuest()) {
			inv, _ = ReadInventory(s.Isolated(), NeedContainers) // without one, it is read as a host
			if g := inv.guestAt(p.Entry); g != nil {
				return []*DockerPlace{NewDockerPlace(g)}, inv, nil
			}
		}
		return []*DockerPlace{p}, nil, nil
	}
	if len(s.Nodes) > 0 {
		if inv, err = ReadInventory(s, NeedContainers); err != nil && (guest != "" || len(s.Dockers) == 0) {
			return nil, nil, err
		}
		s.Miss("", err)
	} else if guest != "" || len(s.Dockers) == 0 {
		return nil, nil, Errorf(show.Config, "profile %s has no nodes", s.Profile.Name).WithHint("add nodes = [\"HOST\"] to the profile")
	}
	if guest != "" {
		g, err := inv.Find(guest)
		if err != nil {
			return nil, nil, err
		}
		MissOfflineNodes(s, g.In, g.Node)
		return []*DockerPlace{NewDockerPlace(g)}, inv, nil
	}
	return AllDockerPlaces(s, inv), inv, nil
}

// ReadGuest finds a guest with everything that files say of it, and its state
// from its node where pvestatd reports none.
func ReadGuest(s *Session, guest Text) (*Inventory, *Place, error) {
	inv, err := ReadInventory(s, NeedConfigs|NeedPools|NeedCluster|NeedHA)
	if err != nil {
		return nil, nil, err
	}
	p, err := inv.Find(guest)
	if err != nil {
		return nil, nil, err
	}
	MissOfflineNodes(s, p.In, p.Node)
	if readLiveStates(s, p.In, p.Node); len(p.In.live) > 0 {
		s.Incomplete() // its numbers are pvestatd's
	}
	p.Guest = *model.Find(model.Guests(p.In.View(inv), true), func(g model.Guest) bool { return g.VMID == p.VMID })
	return inv, p, nil
}
