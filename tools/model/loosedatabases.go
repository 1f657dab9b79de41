package model

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/parse/appfiles"
	"pvelens/tools/show"
)

// A LooseDatabase is one that a new container would not have.
type LooseDatabase struct {
	// Path is that of a file or directory inside the container.
	Path string
	// Directory is what has to be moved into a volume.
	Directory string
	// Volume names the anonymous volume that holds it. It is "" for one in the container's own layer.
	Volume string
	// Source is the directory of that volume on its machine.
	Source string
}

// DatabaseSearch is what was found in a container's layer, and below the root of its machine.
// The zero value stands for a container that was not searched.
type DatabaseSearch struct {
	InLayer, OnMachine []appfiles.File
	// Finished is false if the search did not run, or ended early.
	Finished bool
}

// DatabaseStandIn marks the name of a database server in an anonymised recording. Random consonants follow it.
const DatabaseStandIn = "database"

// serverDirectories are those that the images of database servers declare as volumes.
var serverDirectories = []string{"/var/lib/postgresql/data", "/var/lib/postgresql", "/var/lib/mysql", "/data/db"}

// LooseDatabases returns every database that only this container has: first those in its layer, then those of each
// anonymous volume. Without a search, it finds only those of a database server that has no other place to write to.
func LooseDatabases(c Container, found DatabaseSearch) (loose []LooseDatabase) {
	if c.Told == nil || c.OneOff {
		return nil
	}
	mounts := c.Told.Mounts
	isMounted := func(file string) bool {
		return slices.ContainsFunc(mounts, func(m parse.ContainerMount) bool { return Below(file, m.Destination) })
	}
	// An older file is part of the image, and has never been written to.
	isWritten := func(f appfiles.File) bool {
		return c.Told.Created != nil && f.ModifiedAt.Unix() >= c.Told.Created.Unix()
	}
	inLayer := show.Only(found.InLayer, func(f appfiles.File) bool { return isWritten(f) && !isMounted(f.Path) })
	for _, f := range databaseFiles(inLayer) {
		loose = append(loose, LooseDatabase{Path: databasePath(f), Directory: path.Dir(f)})
	}
	hasOtherPlace := slices.ContainsFunc(mounts, func(m parse.ContainerMount) bool {
		return !m.Anonymous && !m.ReadOnly && HoldsData(m) && !BelowAny(m.Destination, []string{"/etc", "/docker-entrypoint-initdb.d"})
	})
	for _, m := range show.Only(mounts, func(m parse.ContainerMount) bool { return m.Anonymous && !m.ReadOnly }) {
		var inside []appfiles.File
		for _, f := range found.OnMachine {
			if rest, ok := strings.CutPrefix(f.Path, m.Source+"/"); ok {
				f.Path = path.Join(m.Destination, rest)
				inside = append(inside, f)
			}
		}
		files := databaseFiles(inside)
		for _, f := range files {
			loose = append(loose, LooseDatabase{Path: databasePath(f), Directory: m.Destination, Volume: m.Name, Source: m.Source})
		}
		isServerVolume := slices.Contains(serverDirectories, m.Destination) && DatabaseImage.MatchString(c.Image)
		if isServerVolume && !hasOtherPlace && len(files) == 0 {
			loose = append(loose, LooseDatabase{Path: m.Destination, Directory: m.Destination, Volume: m.Name, Source: m.Source})
		}
	}
	return loose
}

var (
	// DatabaseImage matches the image of a database server or cache in any registry and namespace, with any tag or digest.
	DatabaseImage = regexp.MustCompile(`(^|/)(postgres|postgresql(-repmgr)?|vchord-postgres|pgvector|pgvecto-rs|postgis|timescaledb(-ha)?|` +
		`mariadb(-aria|-galera)?|mysql(-server)?|mongo|mongodb(-community-server)?|percona-server(-mongodb)?|` +
		`redis(-stack(-server)?)?|valkey|` + DatabaseStandIn + `[^aeiou\W]{5,})(-[0-9]+)?([:@][^/]*)?$`)
	// disposable matches what programs can make again.
	disposable = regexp.MustCompile(`(?i)cache|session|celerybeat|\b(te?mp|logs?)\b|geoip|/(cert[89]|key[34]|thumbs|aliases)\.db$`)
)

func isServerFile(file string) bool { return path.Ext(file) == "" }

// databaseFiles returns one file for each database: first those of servers, then SQLite's from the largest down.
func databaseFiles(files []appfiles.File) []string {
	var servers, singles []appfiles.File
	for _, f := range files {
		switch {
		case f.Bytes == 0 || disposable.MatchString(f.Path):
		case isServerFile(f.Path):
			servers = append(servers, f)
		default:
			singles = append(singles, f)
		}
	}
	slices.SortFunc(servers, func(a, b appfiles.File) int {
		return cmp.Or(len(a.Path)-len(b.Path), cmp.Compare(a.Path, b.Path))
	})
	slices.SortFunc(singles, func(a, b appfiles.File) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Path, b.Path))
	})
	var paths, directories []string
	for _, f := range servers {
		// PostgreSQL repeats PG_VERSION in the directory of each of its databases.
		if !BelowAny(f.Path, directories) {
			paths = append(paths, f.Path)
			directories = append(directories, path.Dir(f.Path))
		}
	}
	for _, f := range singles {
		paths = append(paths, f.Path)
	}
	return paths
}

func databasePath(file string) string { return show.Either(isServerFile(file), path.Dir(file), file) }

// systemPaths are what containers borrow from their machine.
var systemPaths = strings.Fields(`/etc/localtime /etc/timezone /etc/hosts /etc/hostname /etc/resolv.conf /etc/machine-id /etc/os-release
	/etc/passwd /etc/group /etc/ssl/certs /lib/modules /usr/lib/modules /usr/share/zoneinfo /usr/share/fonts`)

// HoldsData is false for a mount of memory, an image, a socket, a device or a part of the machine's system.
func HoldsData(m parse.ContainerMount) bool {
	verdict, isDecided := WithoutGuest(m)
	return !isDecided || !verdict.NoFinding
}
