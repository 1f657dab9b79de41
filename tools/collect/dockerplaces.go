package collect

import (
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

// AllDockerPlaces are all guests, also those that cannot be asked now, and the docker
// hosts.
func AllDockerPlaces(s *Session, inv *Inventory) (places []*DockerPlace) {
	if inv != nil {
		for _, c := range inv.Clusters {
			MissOfflineNodes(s, c, "")
			for _, p := range inv.Places(c) {
				if !p.Template {
					places = append(places, NewDockerPlace(p))
				}
			}
		}
	}
	return append(places, show.Each(DockerHosts(s), NewDockerHost)...)
}

func findDockerHost(s *Session, name string) (*DockerPlace, error) {
	var names []string
	for _, e := range s.Dockers {
		if strings.EqualFold(e.Dest, name) || strings.EqualFold(shortName(e.Dest), name) {
			return NewDockerHost(e), nil
		}
		names = append(names, e.Dest)
	}
	if named := show.Only(s.Dockers, func(e *Entry) bool { return e.IsNamed(name) }); len(named) == 1 {
		return NewDockerHost(named[0]), nil
	}
	if names == nil {
		return nil, Errorf(show.NotFound, "profile %s has no docker_hosts", s.Profile.Name).
			WithHint("add docker_hosts = [%q] to the profile; for a VM or LXC container, use guest instead", name)
	}
	return nil, Errorf(show.NotFound, "no Docker host named %s", name).WithHint("docker_hosts are: %s", strings.Join(names, ", "))
}

// IsDockerHost reports whether a node is one of the docker hosts too, by its host key.
func IsDockerHost(s *Session, e *Entry) bool {
	return slices.ContainsFunc(DockerHosts(s), func(d *Entry) bool {
		_, err := ReadRuntimes(s, MachineAt(d, nil)) // shows the key
		return err == nil && e.sameKey(d)
	})
}

func NewDockerHost(e *Entry) *DockerPlace {
	p := &DockerPlace{Machine: Machine{Entry: e}}
	p.Place = model.ContainerPlace{Where: model.Where{Host: e.Dest}, Type: "host"}
	return p
}

func NewDockerPlace(g *Place) *DockerPlace {
	p := &DockerPlace{Machine: Machine{Guest: g}}
	p.Place = model.ContainerPlace{Where: model.Where{Guest: g.VMID, GuestName: g.Name, GuestType: g.Type, Cluster: g.Cluster}, Type: g.Type, Node: g.Node}
	if g.Type == "lxc" {
		p.Config = g.Config
	}
	return p
}

// Off reports whether nothing answers in a place because its guest is stopped, or its
// node offline.
func (p *DockerPlace) Off() bool { return p.Guest != nil && p.Guest.ForSession().IsOff() }
