package appread

import (
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// SearchContainers searches some containers of a machine for databases, before advice to recreate them.
// It reports no failure, because the advice then says that they were not searched.
func SearchContainers(s *session.Session, place *docker.DockerPlace, containers []model.Container) dataloss.Searches {
	containers = show.Only(containers, func(c model.Container) bool {
		hasProcess := c.State == parse.StateRunning || c.State == parse.StatePaused
		return hasProcess && c.IsOfRootDocker()
	})
	if len(containers) == 0 {
		return nil
	}
	s = s.Isolated()
	return SearchDatabases(s, place, survey.ContainerProcesses(s, place, containers))
}
