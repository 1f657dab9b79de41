package docker

import (
	"bytes"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Docker can list a container that it cannot describe, as after its layer was lost. That says nothing
// against the rest of the list.

// remnantNote names the containers of a list that are left out because they are only remnants.
func remnantNote(listed []parse.Container) string {
	names := show.Each(show.Only(listed, parse.Container.IsRemnant), func(c parse.Container) string { return c.Name })
	if len(names) == 0 {
		return ""
	}
	return "Docker lists " + show.Many(len(names), "container") + " without a name, which cannot start: " + show.Few(names)
}

// refusedOneByOne returns the containers with some IDs, if none of them runs and the daemon has answered
// for each with an error. Otherwise it returns nil.
func (p *DockerPlace) refusedOneByOne(ids []string, inspection session.Output) []parse.Container {
	refusals := bytes.Count(inspection.Stderr, []byte("Error response from daemon"))
	stopped := show.Only(p.Listed, func(c parse.Container) bool { return slices.Contains(ids, c.ID) && c.IsStopped() })
	if len(ids) == 0 || len(stopped) < len(ids) || refusals < len(ids) || p.isRootlessDocker() {
		return nil
	}
	return stopped
}

func undescribedText(containers []parse.Container) string {
	names := show.Each(containers, func(c parse.Container) string { return show.ID(c.Name) })
	return "Docker cannot inspect the stopped " + show.Either(len(names) == 1, "container ", "containers ") + show.Few(names)
}

// missUndescribed makes a result incomplete if it lacks the ports and mounts of a stack, or if it is a scan.
// A search for addresses judges by the containers' networks instead.
func missUndescribed(s *session.Session, p *DockerPlace) {
	if p.Undescribed == nil {
		return
	}
	problem := session.Errorf(show.Unsupported, "%s: %s", p.Name(), undescribedText(p.Undescribed)).
		WithHint("%s", removalOf("remove such a container with `docker rm`, or create it again", p.Undescribed...)).About(p.Place.Subject(""))
	isInStack := slices.ContainsFunc(p.Undescribed, func(c parse.Container) bool { return c.Compose != nil })
	if s.IsInCheck() || isInStack && !p.OnlyRoot {
		s.Miss(p.ProblemNode(), problem)
	} else {
		s.Note(p.ProblemNode(), problem)
	}
}

// RemoveUndescribed is the way out of a doubt that a container casts which Docker cannot inspect.
func RemoveUndescribed(c parse.Container) string { return removalOf("remove it with `docker rm`", c) }

// removalOf never knows of a database, since the mounts of such containers cannot be read.
func removalOf(step string, undescribed ...parse.Container) string {
	containers := show.Each(undescribed, func(c parse.Container) model.Container { return model.Container{ID: c.ID, Name: c.Name} })
	return dataloss.Of(containers, nil).GuardClause(step)
}
