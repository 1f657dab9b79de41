package recent

import (
	"errors"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A listing is the output of changed-files. It is empty if that was not read.
type listing struct {
	entries []entry // by change time
	zone    *time.Location
	links   parse.Symlinks
	steered []string // the folders of projects that the search for paths has entered
}

type entry struct {
	path, owner       string
	uid               int64
	mode              fs.FileMode
	changed, modified time.Time
	hasNewerChild     bool      // set only for leads
	directoryModified time.Time // zero if its directory is not listed
}

var (
	entryLine = regexp.MustCompile(`^(\d{1,11}) ([+-]\d{4}) (-?\d{1,11}) ([a-zA-Z]) ([0-7]{1,4}) (\d{1,10}) (.+?) (?:/proc/\d+/root)?(/.*)$`)
	zoneLine  = regexp.MustCompile(`^zone .*/zoneinfo/([\w/+-]+)$`)
	fileTypes = map[string]fs.FileMode{"f": 0, "d": fs.ModeDir, "l": fs.ModeSymlink}
)

// parseListing parses what GNU find 4.8 to 4.10 prints. With fromNode, the names, IDs and time
// zone are those of a container's node.
//
//	1795953400 +0100 1795953400 f 644 0 root /etc/nginx/nginx.conf
//	zone /usr/share/zoneinfo/Europe/Berlin
func parseListing(out []byte, fromNode bool) (l listing, err error) {
	var offset time.Time
	l.links = parse.Symlinks{}
	for line := range strings.SplitSeq(string(out), "\n") {
		l.links.Add(line)
		if m := zoneLine.FindStringSubmatch(line); m != nil {
			l.zone, _ = time.LoadLocation(m[1]) // nil for an unknown one
		}
		m := entryLine.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		number := func(i, base int) int64 {
			n, _ := strconv.ParseInt(m[i], base, 64) // the pattern has checked it
			return n
		}
		if kind, ok := fileTypes[m[4]]; ok {
			l.entries = append(l.entries, entry{
				path: m[8], owner: show.ID(m[7]), uid: number(6, 10), mode: kind | fs.FileMode(number(5, 8)).Perm(),
				changed: time.Unix(number(1, 10), 0).UTC(), modified: time.Unix(number(3, 10), 0).UTC(),
			})
			if changed := l.entries[len(l.entries)-1].changed; changed.After(offset) {
				zone, _ := time.Parse("-0700", m[2])
				_, seconds := zone.Zone()
				offset = changed.In(time.FixedZone("", seconds))
			}
		}
	}
	// A search of single directories lacks the root directory.
	root := slices.IndexFunc(l.entries, func(e entry) bool { return e.path == "/" || e.path == "/etc/passwd" })
	if root < 0 && (fromNode || l.entries == nil) {
		return listing{}, errors.New("the search needs GNU find")
	}
	if fromNode {
		l.shiftOwners(l.entries[root].uid)
	}
	if l.zone == nil && (!fromNode || strings.Contains(string(out), "\nzone \n")) {
		l.zone = offset.Location() // Proxmox VE copies or links the node's zone
	}
	l.arrange()
	return l, nil
}

// arrange sorts the entries, and dates their directories.
func (l listing) arrange() {
	show.Sort(l.entries, func(a, b entry) int { return a.changed.Compare(b.changed) })
	modified := map[string]time.Time{}
	for _, e := range l.entries {
		modified[e.path] = e.modified
	}
	for i, e := range l.entries {
		l.entries[i].directoryModified = modified[path.Dir(e.path)]
	}
}

// shiftOwners names owners as a container sees them, given the node's ID for its root user.
func (l listing) shiftOwners(root int64) {
	const mappedIDs = 65536
	for i := range l.entries {
		switch e := &l.entries[i]; {
		case e.uid == root:
			e.owner = "root"
		case root == 0 || e.uid > root && e.uid < root+mappedIDs:
			e.owner = "UID " + strconv.FormatInt(e.uid-root, 10)
		default:
			e.owner = "UID " + strconv.FormatInt(e.uid, 10) + " of the node"
		}
	}
}
