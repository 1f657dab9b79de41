package model

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/parse/appfiles"
)

// A DatabaseServer is the program that a data directory belongs to. MySQL stands for MariaDB too.
type DatabaseServer string

// serverFiles are the files that mark a data directory.
var serverFiles = map[string]DatabaseServer{
	"PG_VERSION": "PostgreSQL", "postmaster.opts": "PostgreSQL",
	"ibdata1":    "MySQL",
	"WiredTiger": "MongoDB", "WiredTiger.turtle": "MongoDB",
}

// These match what programs make again. Only whole names count, since a blog or a logbook is no log.
var (
	disposableDirectory = regexp.MustCompile(`(?i)/(([^/]*[._-])?caches?|\.?te?mp|logs?|sessions?|geoip)/`)
	disposableName      = regexp.MustCompile(`(?i)/([^/]*cache([._-]?v?\d+)?|te?mp|logs?|sessions?|thumbs|celerybeat[^/]*|geo(ip|lite)[^/]*)\.[^./]+$`)
	// systemTable matches the state of the system's own programs: the tables of mail servers and of
	// the name service, DNS zones, certificate stores, and the indexes of packages, manuals and files.
	systemTable = regexp.MustCompile(`^(/usr/local)?/(etc|var/(lib|spool|db))/(postfix|mail|exim4?|sendmail|sasl2?|vsftpd|opendkim|postgrey|` +
		`bind|named|nsd|pki|ssl|nscd|sss|misc|man-db|[mp]?locate|dnf|yum|rpm|PackageKit|command-not-found|lastlog|wtmpdb|fail2ban)/.*\.db$|` +
		`^/var/named/|^/var/(lib/)?db/(passwd|group|shadow|gshadow|services|protocols|rpc|ethers|netgroup)\.db$|` +
		`/(rpmdb|dnf/history|yum/history/[^/]+|fail2ban/fail2ban)\.sqlite3?$|^/etc/(aliases|sasldb2)\.db$|` +
		`/(cert[89]|key[34]|secmod)\.db$|/man/([^/]+/)?(index|mandoc)\.db$|/ld\.so\.[^/]*$`)
)

func isDisposable(f appfiles.File) bool {
	isCompiled := f.HasSource && path.Ext(f.Path) == ".db"
	return isCompiled || disposableDirectory.MatchString(f.Path) || disposableName.MatchString(f.Path) || systemTable.MatchString(f.Path)
}

// A Database is a server's data directory, or an SQLite file.
type Database struct {
	Path string `json:"path"`
	// Server is absent for a single file.
	Server DatabaseServer `json:"server,omitempty"`
}

// Directory returns the one that holds its files.
func (d Database) Directory() string {
	if d.Server != "" {
		return d.Path
	}
	return path.Dir(d.Path)
}

// Databases returns those among some files that have been written to since a time: first those of servers, then
// SQLite's from the largest down.
func Databases(files []appfiles.File, since time.Time) []Database {
	servers := map[string]DatabaseServer{}
	sizes := map[string]int64{}
	for _, f := range files {
		// In WAL mode, SQLite may not write to the database itself for a long time.
		f.Path = strings.TrimSuffix(f.Path, "-wal")
		server, isOfServer := serverFiles[path.Base(f.Path)]
		switch {
		case f.Bytes == 0, f.ModifiedAt.Unix() < since.Unix(), isDisposable(f):
		case isOfServer:
			directory := postgresDatabase.ReplaceAllString(path.Dir(f.Path), "")
			servers[cmp.Or(directory, "/")] = server
		default:
			sizes[f.Path] += f.Bytes
		}
	}
	var databases []Database
	for _, directory := range slices.Sorted(maps.Keys(servers)) {
		databases = append(databases, Database{Path: directory, Server: servers[directory]})
	}
	largestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(sizes[b], sizes[a]), cmp.Compare(a, b)) }
	for _, file := range slices.SortedFunc(maps.Keys(sizes), largestFirst) {
		databases = append(databases, Database{Path: file})
	}
	return databases
}

// postgresDatabase matches the directory of one of a server's databases, which repeats PG_VERSION.
var postgresDatabase = regexp.MustCompile(`/(base|PG_\d+_\d+)/\d+$`)

// DatabasesInVolume returns those below a directory of a machine, with their paths below the volume's mount point.
func DatabasesInVolume(onMachine []appfiles.File, source, mountPoint string) []Database {
	var inside []appfiles.File
	for _, f := range onMachine {
		rest, isInside := strings.CutPrefix(f.Path, source+"/")
		if isInside {
			f.Path = path.Join(mountPoint, rest)
			inside = append(inside, f)
		}
	}
	return Databases(inside, time.Time{})
}
