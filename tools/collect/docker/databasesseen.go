package docker

import (
	"maps"
	"slices"
	"time"

	"pvelens/tools/collect/containerhistory"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// RememberDatabases stores what a search has found in some containers, for the calls that do not search or cannot.
func RememberDatabases(s *session.Session, p *DockerPlace, containers []model.Container, searches map[string]model.DatabaseSearch) {
	changeDatabases(s, p, func(all map[string][]model.LooseDatabase) {
		for _, c := range show.Only(containers, func(c model.Container) bool { return searches[c.ID].Finished }) {
			delete(all, c.ID)
			for _, db := range model.LooseDatabases(c, searches[c.ID]) {
				db.FoundAt = s.Begun.UTC().Truncate(time.Second)
				all[c.ID] = append(all[c.ID], db)
			}
		}
	})
}

// withEarlierDatabases takes the containers of a place. It forgets the databases of those that are gone.
func withEarlierDatabases(s *session.Session, p *DockerPlace, containers []model.Container) []model.Container {
	if !p.HasRootDocker() {
		return containers
	}
	changeDatabases(s, p, func(all map[string][]model.LooseDatabase) {
		listed := map[string]bool{}
		for i, c := range containers {
			containers[i].EarlierDatabases, listed[c.ID] = all[c.ID], true
		}
		maps.DeleteFunc(all, func(id string, _ []model.LooseDatabase) bool { return !listed[id] && !p.part })
	})
	return containers
}

func changeDatabases(s *session.Session, p *DockerPlace, change func(map[string][]model.LooseDatabase)) {
	seenFile(s, p).Change(func(list *containerhistory.List) bool {
		before := list.Databases
		list.Databases = map[string][]model.LooseDatabase{}
		maps.Copy(list.Databases, before)
		change(list.Databases)
		return !maps.EqualFunc(before, list.Databases, slices.Equal)
	})
}
