package docker

import (
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/session"
)

// ScannedPlaces returns where a scan looks for containers. It leaves out VMs that
// cannot be read.
func ScannedPlaces(s *session.Session, inv *inventory.Inventory) []*DockerPlace {
	places := slices.DeleteFunc(AllPlaces(s, inv), func(p *DockerPlace) bool {
		if p.Guest == nil || p.Guest.Type != "qemu" {
			return false
		}
		_, reason := p.Guest.Unreadable()
		return reason != "" && !mayFallBackToHost(s, p.Guest)
	})
	for _, p := range places {
		p.Brief = true
	}
	return places
}
