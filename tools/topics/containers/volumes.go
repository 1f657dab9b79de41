package containers

import (
	"cmp"

	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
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
		Value: func(v dockerobjects.Volume) string {
			if v.Anonymous {
				return v.Name[:12] + " (anonymous)"
			}
			return v.Name
		},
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
	confirm: readIndirectMounts,
	sumUp: func(unused []dockerobjects.Volume) string {
		var total int64
		for _, v := range unused {
			total += *v.SizeBytes
		}
		return "Unused volumes hold " + show.Size(&total) + "."
	},
	caution: "No container mounts an unused volume, but it may hold the only copy of its data.",
	doubt:   "a container can write to the directory of all volumes",
}

// readIndirectMounts reads through which symlinks and devices containers reach volumes.
func readIndirectMounts(s *session.Session, p *docker.DockerPlace, m *dockerobjects.Machine) {
	concurrent.Together(
		func() {
			files, _ := composefiles.Read(s, p, composefiles.WaitUntilSure) // without them, paths count as written
			m.Files = files.Search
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
	"Lists Docker's volumes with the containers that use each, and the stack that it belongs or belonged to. Before a cleanup, --unused shows the leftover (dangling) ones.")
