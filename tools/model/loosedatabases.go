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

// LooseDatabases returns the databases that only this container has, one for each place. Without a search, it finds
// only those of a database server that has no other place to write to.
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
	if f := mainDatabase(show.Only(found.InLayer, func(f appfiles.File) bool { return isWritten(f) && !isMounted(f.Path) })); f != "" {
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
		if f := mainDatabase(inside); f != "" {
			loose = append(loose, LooseDatabase{Path: databasePath(f), Directory: m.Destination, Volume: m.Name, Source: m.Source})
		} else if !hasOtherPlace && slices.Contains(serverDirectories, m.Destination) && DatabaseImage.MatchString(c.Image) {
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

// mainDatabase returns a server's topmost file, or else the largest SQLite database, or "".
func mainDatabase(files []appfiles.File) string {
	files = show.Only(files, func(f appfiles.File) bool { return f.Bytes > 0 && !disposable.MatchString(f.Path) })
	show.Sort(files, func(a, b appfiles.File) int {
		if isServerFile(a.Path) && isServerFile(b.Path) {
			return len(a.Path) - len(b.Path)
		}
		return cmp.Or(BoolInt(isServerFile(b.Path))-BoolInt(isServerFile(a.Path)), cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Path, b.Path))
	})
	if len(files) == 0 {
		return ""
	}
	return files[0].Path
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
