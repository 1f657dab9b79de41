package dockerobjects

import (
	"cmp"
	"path"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// A DatabaseVerdict says whether a volume holds a database.
type DatabaseVerdict string

// The verdicts. The search goes by names, so a volume in which none was found may still hold one.
const (
	DatabaseFound   DatabaseVerdict = "yes"
	NoDatabaseFound DatabaseVerdict = "none_found"
	DatabaseUnknown DatabaseVerdict = "unknown"
)

// mostDatabases is how many are listed for one volume.
const mostDatabases = 5

func (m Machine) databasesOf(v stackfiles.Volume) (DatabaseVerdict, []model.Database) {
	directory := cmp.Or(v.Path, path.Join(defaultVolumes, v.Name, "_data"))
	databases := model.DatabasesInVolume(m.InVolumes.Files, directory, "/")
	databases = databases[:min(len(databases), mostDatabases)]
	for i := range databases {
		databases[i].Path = show.Clean(databases[i].Path)
	}
	_, isBoundElsewhere := m.Files.Devices[v.Name] // its directory is empty while no container mounts it
	switch {
	case len(databases) > 0:
		return DatabaseFound, databases
	case slices.Contains(m.InVolumes.Volumes, directory) && !isBoundElsewhere:
		return NoDatabaseFound, nil
	}
	return DatabaseUnknown, nil
}
