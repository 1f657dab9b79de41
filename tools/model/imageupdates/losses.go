package imageupdates

import (
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/show"
)

// ToSearch returns the containers that following the report's advice may recreate. The caller searches them
// for databases, and sets [Daemon.Searches].
func (d *Daemon) ToSearch() []model.Container {
	advised := show.Only(d.Containers, func(c *Container) bool { return c.needsAction() || c.Retagged })
	recreated := d.updatedWith(advised...)
	return modelsOf(show.Only(d.Containers, func(c *Container) bool { return slices.ContainsFunc(recreated, c.isInProjectOf) }))
}

// isInProjectOf is also true of the container itself, even if it has no project.
func (c *Container) isInProjectOf(other *Container) bool {
	return c == other || (c.of.Project != "" && c.of.Project == other.of.Project)
}

func (d *Daemon) riskOf(containers ...*Container) dataloss.Risk {
	return dataloss.Of(modelsOf(containers), d.Searches)
}

func modelsOf(containers []*Container) []model.Container {
	return show.Each(containers, func(c *Container) model.Container { return c.of })
}

// withReplicas adds the other containers of the same services, which Compose recreates together.
func (d *Daemon) withReplicas(containers []*Container) []*Container {
	return show.Only(d.Containers, func(c *Container) bool {
		return slices.ContainsFunc(containers, func(other *Container) bool {
			isReplica := c.of.Service != "" && c.of.Service == other.of.Service && !c.of.OneOff
			return c == other || (isReplica && c.isInProjectOf(other))
		})
	})
}

// updatedWith returns the given containers, and those that are recreated with them: replicas, containers that
// use their network, and the rest of a stack that only its manager or Swarm can update.
func (d *Daemon) updatedWith(containers ...*Container) []*Container {
	updated := d.withReplicas(containers)
	for _, c := range containers {
		if !d.canCompose(c) {
			updated = append(updated, show.Only(d.Containers, c.isInProjectOf)...)
		}
	}
	return d.withReplicas(slices.Concat(updated, d.plan(updated).sharers))
}

// withhold sets the rescue that replaces the commands for containers whose update would lose a known database.
func (s *Stack) withhold(d *Daemon, held []*Container, shell Shell) {
	risk := d.riskOf(d.updatedWith(held...)...)
	for _, e := range risk.Endangered {
		atRisk := AtRisk{Container: e.Container.Name}
		for _, db := range e.Databases[:min(len(e.Databases), dataloss.MostNamed)] {
			atRisk.Databases = append(atRisk.Databases, show.Clean(db.Path))
		}
		s.AtRisk = append(s.AtRisk, atRisk)
	}
	s.RescueAdvice = risk.Guard("", "")
	if others := show.Only(held, func(c *Container) bool { return !d.riskOf(c).IsKnown() }); others != nil {
		s.RescueAdvice += " The update of " + namesOf(others) + " must wait too, because it can recreate " +
			show.Either(len(risk.Endangered) == 1, "that container.", "those containers.")
	}
	rescue := risk.Rescue()
	s.Rescue = shell(held[0].of.Subject(""), rescue.Commands...)
	if s.Rescue != nil {
		s.RescueAdvice += " " + rescue.Instructions
	}
}
