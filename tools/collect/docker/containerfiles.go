package docker

import (
	"cmp"

	"pvelens/tools/collect/lxc"
	"pvelens/tools/model"
	"pvelens/tools/model/containerstates"
	"pvelens/tools/parse/containerfiles"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func readPods(s *session.Session, p *DockerPlace) error {
	out, err := searchContainerFiles(s, p, "pod")
	if err != nil {
		return err
	}
	var containers []model.Container
	node, err := containerfiles.ParsePods(out)
	if err == nil {
		containers, err = containerstates.OfPods(node)
	}
	if err != nil {
		return session.NotInspectable(p.Place.Subject(""), err.Error())
	}
	p.Place.Note = "readiness and ingresses are unknown"
	p.setFromFiles(containers)
	return nil
}

func readRootlessPodman(s *session.Session, p *DockerPlace, instance runtimes.Instance) error {
	out, err := searchContainerFiles(s, p, "podman")
	if err != nil {
		return err
	}
	user, err := containerfiles.ParsePodman(out, instance.UID)
	if err != nil {
		return session.NotInspectable(p.Place.Subject(""), err.Error())
	}
	p.Place.User = cmp.Or(show.Clean(user.Name), instance.UID)
	p.Place.Note = "health, ports and stacks are unknown"
	if !user.HasStore {
		p.Place.Note += "; no list of containers was readable in the home of " + show.ID(p.Place.User) + ", so stopped ones may be missing"
	}
	if user.IsJournalCut {
		p.Place.Note += "; only the latest exits and restarts were read"
	} else if len(user.Events) == 0 {
		p.Place.Note += "; the journal has no recent events of Podman, so some exits and restarts are unknown"
	}
	p.setFromFiles(containerstates.OfPodman(user, instance.Cgroups))
	return nil
}

func searchContainerFiles(s *session.Session, p *DockerPlace, program string) ([]byte, error) {
	if p.Guest == nil {
		return nil, session.NotInspectable(p.Place.Subject(""), "it is read only in guests, not on Docker hosts")
	}
	if p.Place.Type == "lxc" {
		if err := lxc.LookInto(s, p.Machine); err != nil {
			return nil, err
		}
	}
	const timedOut = 124
	out, err := runProgram(s, p, program, "files")
	switch {
	case err != nil:
		return nil, err
	case out.Exit == timedOut:
		return nil, session.Errorf(show.Timeout, "the search of its containers' files timed out").WithHint("check for a share that does not respond")
	case out.Exit > 1: // find exits with 1 for the paths of other distributions
		return nil, session.FailureOf(out)
	}
	return out.Stdout, nil
}

func (p *DockerPlace) setFromFiles(containers []model.Container) {
	for i := range containers {
		c := &containers[i]
		c.Where, c.Runtime, c.User, c.UID = p.Place.Where, p.Place.Runtime, p.Place.User, p.Place.UID
		c.Name, c.Ports = runtimes.Qualify(c.Name, c.User), []model.ContainerPort{}
	}
	p.setContainers(containers)
}
