package appfiles

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/parse/procfs"
)

// A File is named like a database. Its path is below the root of a process.
type File struct {
	Path       string
	Bytes      int64
	ModifiedAt time.Time
	// HasSource is set for NAME.db in /etc if a file NAME is beside it, as for a table of Postfix.
	HasSource bool
}

// A Listing is what host-database-files has found below the root of one process.
type Listing struct {
	Files []File
	// Volumes are the data directories of the volumes that were searched to the end.
	Volumes []string
	// Unread are the paths that could not be read. "/" is among them if the process has ended.
	Unread []string
}

var (
	// A record's first group says what it is about: a file's time and size, a volume's device, or "source".
	searchRecord = regexp.MustCompile(`(?s)^(\d{1,12} \d{1,18}|volume \d{1,20}|source) /proc/(\d{1,7})/root/*(/.+)\x00$`)
	findError    = regexp.MustCompile(`^\S*find: [^'‘]*['‘]/proc/(\d{1,7})/root/*([^'’]*)['’](.*)`)
)

// ParseListings parses the output and the errors of host-database-files, by process. isExplained is true if
// there are errors, and each names a path. Records end with NUL:
//
//	1799400000 249856 /proc/4711/root/etc/linkding/data/db.sqlite3
//	source /proc/4711/root/etc/postfix/virtual
//	volume 2049 /proc/1/root/var/lib/docker/volumes/notes/_data
func ParseListings(stdout, stderr []byte) (listings map[procfs.PID]Listing, isExplained bool) {
	roots := map[procfs.PID]*rootRecords{}
	rootOf := func(number string) *rootRecords {
		pid, _ := strconv.Atoi(number) // the patterns admit only numbers that fit
		if roots[procfs.PID(pid)] == nil {
			roots[procfs.PID(pid)] = &rootRecords{sources: map[string]bool{}, devices: map[string]string{}}
		}
		return roots[procfs.PID(pid)]
	}
	for record := range strings.SplitAfterSeq(string(stdout), "\x00") {
		m := searchRecord.FindStringSubmatch(record)
		if m != nil {
			rootOf(m[2]).add(m[1], m[3])
		}
	}
	isExplained = len(stderr) > 0
	for line := range strings.Lines(string(stderr)) {
		m := findError.FindStringSubmatch(line)
		if m == nil {
			isExplained = false
			continue
		}
		hasVanished := m[2] != "" && strings.HasSuffix(m[3], "No such file or directory")
		if !hasVanished {
			root := rootOf(m[1])
			root.unread = append(root.unread, path.Join("/", m[2]))
		}
	}
	listings = map[procfs.PID]Listing{}
	for pid, root := range roots {
		listings[pid] = root.listing()
	}
	return listings, isExplained
}

// LacksOptions reports whether find has rejected the command, as that of BusyBox does.
func LacksOptions(stderr []byte) bool {
	return strings.HasPrefix(string(stderr), "find: unrecognized: ")
}

// rootRecords are those of one process.
type rootRecords struct {
	files   []File
	sources map[string]bool
	// devices has that of the directory of all volumes, and of each volume's data.
	devices map[string]string
	unread  []string
}

func (r *rootRecords) add(about, file string) {
	first, second, _ := strings.Cut(about, " ")
	switch first {
	case "source":
		r.sources[file] = true
	case "volume":
		r.devices[file] = second
	default:
		// The pattern admits only numbers that fit.
		seconds, _ := strconv.ParseInt(first, 10, 64)
		size, _ := strconv.ParseInt(second, 10, 64)
		r.files = append(r.files, File{Path: file, Bytes: size, ModifiedAt: time.Unix(seconds, 0)})
	}
}

func (r *rootRecords) listing() Listing {
	listing := Listing{Files: r.files, Unread: r.unread}
	for i, f := range listing.Files {
		listing.Files[i].HasSource = r.sources[strings.TrimSuffix(f.Path, ".db")]
	}
	for directory, device := range r.devices {
		// find does not enter a volume on which another filesystem is mounted.
		wasEntered := device == r.devices[path.Dir(path.Dir(directory))]
		hasGap := slices.ContainsFunc(r.unread, func(unread string) bool { return strings.HasPrefix(unread+"/", directory+"/") })
		if wasEntered && !hasGap {
			listing.Volumes = append(listing.Volumes, directory)
		}
	}
	slices.Sort(listing.Volumes)
	return listing
}

var excludesRecord = regexp.MustCompile(`(?s)^excludes [1-9]\d* /proc/(\d{1,7})/root/*(/.+)$`)

// PxarExcludes returns the .pxarexclude files of one process in that output, unless they are empty:
//
//	excludes 12 /proc/4711/root/srv/.pxarexclude
func PxarExcludes(out []byte, pid string) (files []string) {
	for record := range strings.SplitSeq(string(out), "\x00") {
		if m := excludesRecord.FindStringSubmatch(record); m != nil && m[1] == pid {
			files = append(files, m[2])
		}
	}
	return files
}
