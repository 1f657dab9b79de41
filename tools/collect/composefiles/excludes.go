package composefiles

import (
	"pvelens/tools/collect/docker"
	"pvelens/tools/session"
)

// FindPxarExcludes returns the .pxarexclude files that the search passes, also on the further filesystems from which
// containers mount something. One that runs out of time passes none.
func FindPxarExcludes(s *session.Session, p *docker.DockerPlace) ([]string, error) {
	if !p.HasRootDocker() {
		return nil, nil
	}
	m, err := searchComposeFiles(s, p, usualSearch(p))
	var sources []string
	for _, c := range p.Containers {
		for _, mount := range c.Mounts {
			sources = append(sources, m.Search.Links.Resolve(mount.Source)+"/")
		}
	}
	return withMounts(s, p, m.Search, usualSearch(p), func() []string { return sources }).PxarExcludes, err
}
