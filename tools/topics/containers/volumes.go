package containers

import (
	"cmp"
	"path"
	"strings"

	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/pathsearch"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/model/dockerobjects"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

var volumeColumns = storedColumns(
	column.Column[dockerobjects.Volume]{
		Name: "name", Also: "volume", Placement: column.Key, Whole: true, Partial: true, Words: func(v dockerobjects.Volume) []string { return []string{v.Name} },
		Value: func(v dockerobjects.Volume) string { return shortName(v) + show.If(v.Anonymous, " (anonymous)") },
	},
	column.Column[dockerobjects.Volume]{
		Name: "has_database", Header: "database", Value: databaseText,
		Choices: []string{"yes", "none_found", "unknown"}, Words: func(v dockerobjects.Volume) []string { return strings.Fields(string(v.HasDatabase)) },
	},
	column.Column[dockerobjects.Volume]{Name: "full_name", Placement: column.OnRequest, Value: func(v dockerobjects.Volume) string { return show.If(v.Anonymous, v.Name) }},
	column.Column[dockerobjects.Volume]{Name: "anonymous", Placement: column.Implied},
	column.Column[dockerobjects.Volume]{Name: "driver", Placement: column.OnRequest, Value: func(v dockerobjects.Volume) string { return cmp.Or(v.Driver, "local") }},
)

var volumeKind = storedKind[dockerobjects.Volume]{
	noun: "volume", columns: volumeColumns,
	rows: func(_ *session.Session, m dockerobjects.Machine, listed stackfiles.Objects) ([]dockerobjects.Volume, bool) {
		return m.Volumes(listed.Volumes.Value), listed.Volumes.IsKnown
	},
	confirm: readUnusedVolumes,
	sumUp: func(unused []dockerobjects.Volume) string {
		var total int64
		for _, v := range unused {
			total += *v.SizeBytes
		}
		return "Unused volumes hold " + show.Size(&total) + "."
	},
	caution: volumeCaution,
	doubt:   "a container can write to the directory of all volumes",
}

func shortName(v dockerobjects.Volume) string {
	if v.Anonymous {
		return v.Name[:12]
	}
	return v.Name
}

func databaseText(v dockerobjects.Volume) string {
	if len(v.Databases) == 0 {
		return strings.ReplaceAll(string(v.HasDatabase), "_", " ")
	}
	first := v.Databases[0]
	return "! " + cmp.Or(string(first.Server), path.Base(first.Path)) + show.If(len(v.Databases) > 1, " and more")
}

func volumeCaution(unused []dockerobjects.Volume) string {
	var withDatabase []string
	unsearched := 0
	for _, v := range unused {
		switch v.HasDatabase {
		case dockerobjects.DatabaseFound:
			withDatabase = append(withDatabase, show.ID(shortName(v)))
		case dockerobjects.DatabaseUnknown:
			unsearched++
		}
	}
	var sentences []string
	if len(withDatabase) > 0 {
		isOne := len(withDatabase) == 1
		sentences = append(sentences, show.Either(isOne, "A database is in ", "Databases are in ")+show.Few(withDatabase)+
			", and pruning volumes can delete "+show.Either(isOne, "it.", "them."))
	}
	if unsearched > 0 {
		sentences = append(sentences, show.Many(unsearched, "unused volume")+" could not be searched for databases.")
	}
	return strings.Join(append(sentences, "Any unused volume may hold the only copy of its data, even if no database was found."), " ")
}

// readUnusedVolumes reads through which symlinks and devices containers reach volumes, and which hold databases.
func readUnusedVolumes(s *session.Session, p *docker.DockerPlace, m *dockerobjects.Machine, rows []dockerobjects.Volume) {
	var named []string
	for _, v := range rows {
		if v.State != dockerobjects.Used && !v.Anonymous {
			named = append(named, v.Name)
		}
	}
	concurrent.Together(
		func() { m.InVolumes = appread.SearchVolumes(s, p, named) },
		func() {
			files, _ := composefiles.Read(s, p, composefiles.WaitUntilSure) // without them, paths count as written
			m.Files = files.Search
			m.BoundLinks = pathsearch.Read(s, p, nil, m.BoundPaths()).Links
		},
		func() {
			if p.Guest != nil && !s.Profile.AllowsOnlyReports() {
				quiet := s.Isolated()
				host := survey.GuestFor(quiet, p.Guest, []model.RuntimeAnswer{p.RuntimeAnswer}, func(model.Container) bool { return false })
				m.Mounted = appread.ReadContainerMounts(quiet, p, host)
			}
		},
	)
}

// VolumesTool lists Docker's volumes for people. Models have list_workloads.
var VolumesTool = volumeKind.tool("List Docker volumes, and find unused ones",
	"Lists Docker's volumes with the containers that use each, and the stack that it belongs or belonged to. Before a cleanup, --unused shows those without a container (dangling), and marks databases in them.")
