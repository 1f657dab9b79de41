package composefiles

import (
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/session"
)

// FindPxarExcludes returns the .pxarexclude files that the search passes, also on the further filesystems from which
// containers mount something. One that runs out of time passes none.
func FindPxarExcludes(s *session.Session, p *docker.DockerPlace) ([]string, error) {
	if !p.HasRootDocker() {
		return nil, nil
	}
	found, sent, err := searchStacks(s, p, usualSearch(s, p))
	var sources []string
	for _, c := range p.Containers {
		for _, mount := range c.Mounts {
			sources = append(sources, found.Links.Resolve(mount.Source))
		}
	}
	if sent.Mounts = disksOf(s, p, found, sources); sent.Mounts == nil {
		return found.PxarExcludes, err
	}
	onDisks, _ := searchBy(s, p, &sent, usualSearch(s, p)) // an error would be that of the root again
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(found.PxarExcludes, onDisks.PxarExcludes)))), err
}
