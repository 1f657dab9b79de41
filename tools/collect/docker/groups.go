package docker

import (
	"pvelens/tools/parse/groups"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// readGroups finds the stacks of Swarm's tasks and Compose's hooks. That takes another command, which is
// sent only if the list may have one of them.
func readGroups(s *session.Session, p *DockerPlace) {
	hasTasks := groups.HasTasks(p.Listed)
	if !hasTasks && !groups.MayHaveHook(p.Listed) {
		return
	}
	err := applyGroups(s, p)
	switch {
	case err == nil:
		return
	case !session.CauseOf(err).IsLimit():
		p.Err = session.Wrapf(err, "%s: the labels of Swarm and of Compose's hooks were not read", p.Name())
	case !p.isRootlessDocker():
		s.Note(p.ProblemNode(), err)
	}
	if hasTasks {
		p.Place.SwarmUnread = true
		p.Place.Note = show.Join("; ", p.Place.Note, "the stacks of Swarm's tasks could not be read")
	}
}

func applyGroups(s *session.Session, p *DockerPlace) error {
	out, err := runProgram(s, p, "docker", "groups")
	if err != nil {
		return err
	}
	if out.Exit != 0 {
		return session.FailureOf(out)
	}
	if err := groups.Apply(p.Listed, out.Stdout); err != nil {
		return session.Unread(out.Form.ID, err)
	}
	return nil
}
