package model

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/parse/appfiles"
	"pvelens/tools/show"
)

// A LooseDatabase is one that a new container would not have. It is stored.
type LooseDatabase struct {
	// Path is that of a file or directory inside the container.
	Path string `json:"path"`
	// Directory is what has to be moved into a volume.
	Directory string `json:"directory"`
	// Volume names the anonymous volume that holds it. It is "" for one in the container's own layer.
	Volume string `json:"volume,omitempty"`
	// Source is the directory of that volume on its machine.
	Source string `json:"source,omitempty"`
	// FoundAt is zero unless it is remembered from an earlier search.
	FoundAt time.Time `json:"found_at,omitzero"`
}

// DatabaseSearch is what was found in a container's layer, and below the root of its machine.
// The zero value stands for a container that was not searched.
type DatabaseSearch struct {
	InLayer, OnMachine []appfiles.File
	// Finished is true if its layer and each of its anonymous volumes were searched to the end.
	Finished bool
	// Failed is true if a search was tried, and ended early or could not read a directory. Both are
	// false for what cannot be searched, such as a stopped container.
	Failed bool
}

// DatabaseStandIn marks the name of a database server in an anonymised recording. Random consonants follow it.
const DatabaseStandIn = "database"

// serverDirectories are those that the images of database servers declare as volumes.
var serverDirectories = []string{"/var/lib/postgresql/data", "/var/lib/postgresql", "/var/lib/mysql", "/data/db"}

// LooseDatabases returns every database that only this container has: first those in its layer, then those of each
// anonymous volume. Unless the search has finished, that includes those which an earlier one found. Without any search,
// it finds only those of a database server that has no other place to write to.
func LooseDatabases(c Container, found DatabaseSearch) []LooseDatabase {
	if c.Told == nil || c.OneOff {
		return nil
	}
	loose := looseDatabasesIn(c, found)
	if found.Finished {
		return loose
	}
	for _, earlier := range c.EarlierDatabases {
		isKnown := slices.ContainsFunc(loose, func(db LooseDatabase) bool { return db.Volume == earlier.Volume && Below(earlier.Path, db.Path) })
		if !isKnown {
			loose = append(loose, earlier)
		}
	}
	return show.ProblemsFirst(loose, func(db LooseDatabase) bool { return db.Volume == "" })
}

// DatabaseAtRisk is what every screen calls a [LooseDatabase]. AtRisk is the cell below a header.
const (
	AtRisk         = "at risk"
	DatabaseAtRisk = "database " + AtRisk
)

// HasDatabaseAtRisk reports whether its mounts or an earlier search show one. It may have one even if they do not.
func (c Container) HasDatabaseAtRisk() bool { return len(LooseDatabases(c, DatabaseSearch{})) > 0 }

func looseDatabasesIn(c Container, found DatabaseSearch) (loose []LooseDatabase) {
	mounts := c.Told.Mounts
	isMounted := func(file string) bool {
		return slices.ContainsFunc(mounts, func(m parse.ContainerMount) bool { return Below(file, m.Destination) })
	}
	if c.Told.Created != nil {
		// An older file is part of the image, and has never been written to.
		for _, db := range Databases(found.InLayer, *c.Told.Created) {
			if !isMounted(db.Path) {
				loose = append(loose, LooseDatabase{Path: db.Path, Directory: db.Directory()})
			}
		}
	}
	hasOtherPlace := slices.ContainsFunc(mounts, func(m parse.ContainerMount) bool {
		return !m.Anonymous && !m.ReadOnly && HoldsData(m) && !BelowAny(m.Destination, []string{"/etc", "/docker-entrypoint-initdb.d"})
	})
	for _, m := range show.Only(mounts, func(m parse.ContainerMount) bool { return m.Anonymous && !m.ReadOnly }) {
		databases := DatabasesInVolume(found.OnMachine, m.Source, m.Destination)
		for _, db := range databases {
			loose = append(loose, LooseDatabase{Path: db.Path, Directory: m.Destination, Volume: m.Name, Source: m.Source})
		}
		isServerVolume := slices.Contains(serverDirectories, m.Destination) && DatabaseImage.MatchString(c.Image)
		if isServerVolume && !hasOtherPlace && len(databases) == 0 {
			loose = append(loose, LooseDatabase{Path: m.Destination, Directory: m.Destination, Volume: m.Name, Source: m.Source})
		}
	}
	return loose
}

// DatabaseImage matches the image of a database server or cache in any registry and namespace, with any tag or digest.
var DatabaseImage = regexp.MustCompile(`(^|/)(postgres|postgresql(-repmgr)?|vchord-postgres|pgvector|pgvecto-rs|postgis|timescaledb(-ha)?|` +
	`mariadb(-aria|-galera)?|mysql(-server)?|mongo|mongodb(-community-server)?|percona-server(-mongodb)?|` +
	`redis(-stack(-server)?)?|valkey|` + DatabaseStandIn + `[^aeiou\W]{5,})(-[0-9]+)?([:@][^/]*)?$`)

// systemPaths are what containers borrow from their machine.
var systemPaths = strings.Fields(`/etc/localtime /etc/timezone /etc/hosts /etc/hostname /etc/resolv.conf /etc/machine-id /etc/os-release
	/etc/passwd /etc/group /etc/ssl/certs /lib/modules /usr/lib/modules /usr/share/zoneinfo /usr/share/fonts`)

// HoldsData is false for a mount of memory, an image, a socket, a device or a part of the machine's system.
func HoldsData(m parse.ContainerMount) bool {
	verdict, isDecided := WithoutGuest(m)
	return !isDecided || !verdict.NoFinding
}
