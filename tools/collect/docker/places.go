package docker

import (
	"slices"
	"strings"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// AllPlaces are all guests, also those that cannot be asked now, and the docker
// hosts.
func AllPlaces(s *session.Session, inv *inventory.Inventory) (places []*DockerPlace) {
	if inv != nil {
		for _, c := range inv.Clusters {
			inventory.MissOfflineNodes(s, c, "")
			for _, p := range inv.Places(c) {
				if !p.Template {
					places = append(places, NewDockerPlace(p))
				}
			}
		}
	}
	return append(places, show.Each(inventory.DockerHosts(s), NewDockerHost)...)
}

func FindHost(s *session.Session, name string) (*DockerPlace, error) {
	var names []string
	for _, e := range s.Dockers {
		if strings.EqualFold(e.Dest, name) || strings.EqualFold(session.ShortName(e.Dest), name) {
			return NewDockerHost(e), nil
		}
		names = append(names, e.Dest)
	}
	if named := show.Only(s.Dockers, func(e *session.Entry) bool { return e.IsNamed(name) }); len(named) == 1 {
		return NewDockerHost(named[0]), nil
	}
	if names == nil {
		return nil, session.Errorf(show.NotFound, "profile %s has no docker_hosts", s.Profile.Name).
			WithHint("add docker_hosts = [%q] to the profile; for a VM or LXC container, use guest instead", name)
	}
	return nil, session.Errorf(show.NotFound, "no Docker host named %s", name).WithHint("docker_hosts are: %s", strings.Join(names, ", "))
}

// IsDockerHost reports whether a node is one of the docker hosts too, by its host key.
func IsDockerHost(s *session.Session, e *session.Entry) bool {
	return slices.ContainsFunc(inventory.DockerHosts(s), func(d *session.Entry) bool {
		_, err := guestos.ReadRuntimes(s, machines.At(d, nil)) // shows the key
		return err == nil && e.SameKey(d)
	})
}

func NewDockerHost(e *session.Entry) *DockerPlace {
	p := &DockerPlace{Machine: machines.Machine{Entry: e}}
	p.Place = model.ContainerPlace{Where: model.Where{Host: e.Dest}, Type: "host"}
	return p
}

func NewDockerPlace(g *inventory.Place) *DockerPlace {
	p := &DockerPlace{Machine: machines.Machine{Guest: g}}
	p.Place = model.ContainerPlace{Where: model.Where{Guest: g.VMID, GuestName: g.Name, GuestType: g.Type, Cluster: g.Cluster}, Type: g.Type, Node: g.Node}
	if g.Type == "lxc" {
		p.Config = g.Config
	}
	return p
}

// Off reports whether nothing answers in a place because its guest is stopped, or its
// node offline.
func (p *DockerPlace) Off() bool { return p.Guest != nil && p.Guest.ForSession().IsOff() }
