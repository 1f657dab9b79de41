package judge

import (
	"slices"

	"pvelens/tools/model"
)

func isInSwarm(c model.Container) bool { return c.Swarm }

// forSwarm adapts a remedy that is written for Compose to the tasks of a Swarm stack. Swarm does not
// start a container again, and only a manager knows the stack.
func (f *Finding) forSwarm(of []model.Container) *Finding {
	if f == nil || f.draft == nil || f.draft.template == nil || slices.ContainsFunc(of, func(c model.Container) bool { return !c.Swarm }) {
		return f
	}
	const deploy = "Then run docker stack deploy on a manager."
	switch remedy := f.draft.template; {
	case f.Code == "PORT_ALL_INTERFACES":
		return f.remedy(Remedy{
			Advice:   "Swarm cannot publish a port on one address. If only other services need it, remove it from the stack's file.",
			howTo:    deploy,
			replaces: true,
		})
	case f.Code == "DOCKER_IMAGE_OLD":
		return f.remedy(Remedy{
			Advice:   "Update the service when convenient. Data outside its volumes is lost. For a database, first check that the image is no new major.",
			howTo:    "Then run docker service update --force for the service on a manager.",
			replaces: true,
		})
	case f.Code == "DOCKER_EXITED_NONZERO" && of[0].StartError != "":
		return f.remedyTemplate(&Remedy{
			Advice:   "Read the full error under State.Error, and fix its cause.",
			Commands: []Command{inGuest("docker", "inspect", "{key}")},
			howTo:    "If Swarm has stopped trying, run docker service update --force for the service on a manager.",
			replaces: true,
		})
	case slices.ContainsFunc(remedy.Commands, listsComposeProjects):
		return f.remedy(Remedy{Advice: remedy.Advice, howTo: deploy, replaces: true})
	}
	return f
}

func listsComposeProjects(c Command) bool {
	return slices.Equal(c.Argv, []string{"docker", "compose", "ls", "--all"})
}
