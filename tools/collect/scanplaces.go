package collect

import "slices"

// ScannedDockerPlaces returns where a scan looks for containers. It leaves out VMs that
// cannot be read.
func ScannedDockerPlaces(s *Session, inv *Inventory) []*DockerPlace {
	places := slices.DeleteFunc(AllDockerPlaces(s, inv), func(p *DockerPlace) bool {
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
