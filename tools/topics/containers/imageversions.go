package containers

import (
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/imagecheck"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// imageVersionsOf reads the images of a runtime only if they are not remembered, and may tell more than the tags
// of some containers.
func imageVersionsOf(s *session.Session, places []*docker.DockerPlace, containers []model.Container) imagecheck.KnownVersions {
	known := imagecheck.RememberedVersions(s)
	return imagecheck.ReadVersions(s.Isolated(), show.Only(places, func(p *docker.DockerPlace) bool {
		return slices.ContainsFunc(containers, func(c model.Container) bool {
			_, isRead := known.Of(c)
			return c.Where == p.Place.Where && containerRow{Container: c, hasImage: isRead}.mayHideVersion()
		})
	}))
}

// setImageVersions leaves out a version that only repeats the tag.
func setImageVersions(containers []model.Container, known imagecheck.KnownVersions) {
	for i, c := range containers {
		if version, _ := known.Of(c); version != c.Tag() {
			containers[i].ImageVersion = version
		}
	}
}
