package appread

import (
	"slices"

	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse/appfiles"
	"pvelens/tools/session"
)

// FindPxarExcludes searches a running LXC guest's root filesystem from its node. If the guest has Docker, the search
// for Compose files adds the volumes, and the disks with its containers' data.
func FindPxarExcludes(s *session.Session, place *docker.DockerPlace) model.PxarExcludes {
	if place.Guest.Status != model.Running || place.Reach() != nil {
		return model.PxarExcludes{}
	}
	var onRoot, nearStacks []string
	var rootErr, stacksErr error
	concurrent.Together(
		func() { onRoot, rootErr = excludesOnRoot(s, place) },
		func() { nearStacks, stacksErr = composefiles.FindPxarExcludes(s, place) },
	)
	hasFailed := func(err error) bool { return err != nil && !session.IsUnrecorded(err) }
	return model.PxarExcludes{
		Files:     slices.Compact(slices.Sorted(slices.Values(slices.Concat(onRoot, nearStacks)))),
		HasFailed: hasFailed(rootErr) || hasFailed(stacksErr),
	}
}

func excludesOnRoot(s *session.Session, place *docker.DockerPlace) ([]string, error) {
	pid, _, err := lxc.FindInits(s, place.Entry, place.Guest.VMID)
	if err != nil {
		return nil, err
	}
	out, err := docker.RunFind(s, docker.NewDockerHost(place.Entry), "database-files", pid, pid, string(anonymousVolumes))
	return appfiles.PxarExcludes(out.Stdout, pid), err
}
