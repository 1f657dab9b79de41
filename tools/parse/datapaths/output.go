package datapaths

import (
	"io/fs"
	"maps"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"pvelens/allowlist"
	"pvelens/tools/parse"
)

// A Request has the parameters of one command.
type Request struct {
	MountPoint string
	// Paths are those of {directories}, and so include the ways to them.
	Paths []string
}

var (
	statusLine = regexp.MustCompile(`^path ([0-7]{1,4}) (\d{1,10}) (\d{1,10}) (\d+) (\S+) (\S+) (\S+) ([^/]+?) ` +
		`(directory|regular file|regular empty file|symbolic link|socket|fifo|\w+ special file) (/.*)$`)
	mountLine = regexp.MustCompile(`^ (/\S*) (\S+) $`)
	pathError = regexp.MustCompile(`^find: '?(/[^'\\]*)'?: ([^:]+)$`)
	// After such a name in a symlink, .. leads elsewhere if that name is a symlink too.
	detour = regexp.MustCompile(`(^|/)\.*[^./][^/]*/(.*/)?\.\.(/|$)`)

	fileTypes = map[string]fs.FileMode{
		"directory": fs.ModeDir, "symbolic link": fs.ModeSymlink, "socket": fs.ModeSocket, "fifo": fs.ModeNamedPipe,
		"block special file": fs.ModeDevice, "character special file": fs.ModeDevice,
	}
)

// Parse reads the output of lxc-data-paths and its variants (coreutils 9.1, BusyBox 1.35), and leaves out what it
// cannot read. Only a recording has lines like the last, which then replace the request's paths.
//
//	path 755 0 0 1793 1790000000.000000000 1795000000.000000000 1795000000.000000000 root directory /opt/notes
//	lrwxrwxrwx 1 0 0 9 Jan  9 13:31 "/opt/notes/data" -> "/mnt/disk"
//	asked /opt/notes
func (r Request) Parse(stdout, stderr []byte) Search {
	s := Search{
		Links: parse.Symlinks{}, Mounts: map[string]string{}, entries: map[string]Status{},
		entered: map[string]bool{}, absent: map[string]bool{}, unread: map[string]bool{},
	}
	var recorded []string
	isWhole := s.addErrors(string(stderr))
	for line := range strings.SplitSeq(string(stdout), "\n") {
		if name, isAsked := strings.CutPrefix(line, "asked "); isAsked {
			recorded = append(recorded, name)
		} else if !s.add(line) {
			isWhole = false
		}
	}
	// From a further disk, the search cannot tell whether a symlink is on the way to its other starting points.
	isElsewhere := func(name string) bool { return !strings.HasPrefix(name+"/", strings.TrimSuffix(r.MountPoint, "/")+"/") }
	maps.DeleteFunc(s.entries, func(name string, _ Status) bool { return isElsewhere(name) })
	maps.DeleteFunc(s.Links, func(name, text string) bool { return isElsewhere(name) || detour.MatchString(text) })
	if recorded != nil {
		r.Paths = recorded
	}
	if isWhole {
		s.noteAbsences(r)
	}
	return s
}

// add returns false if the status of a path is lost.
func (s Search) add(line string) bool {
	if m := mountLine.FindStringSubmatch(line); m != nil {
		s.Mounts[m[1]] = m[2]
		return true
	}
	m := statusLine.FindStringSubmatch(line)
	if m == nil {
		s.Links.Add(line)
		return !strings.HasPrefix(line, "path ")
	}
	number := func(i, base int) int64 {
		n, _ := strconv.ParseInt(m[i], base, 64) // the pattern has checked it
		return n
	}
	status := Status{
		Mode: fileTypes[m[9]] | fs.FileMode(number(1, 8)).Perm(), Octal: "0000"[len(m[1]):] + m[1],
		UID: number(2, 10), GID: number(3, 10), Owner: m[8], device: m[4],
		BornAt: unixTime(m[5]), ModifiedAt: unixTime(m[6]), ChangedAt: unixTime(m[7]),
	}
	if status.Owner == "UNKNOWN" {
		status.Owner = m[2]
	}
	s.entries[m[10]] = status
	return true
}

// addErrors returns false if find or stat has failed without saying at which path. Other programs, such as sudo, may warn.
func (s Search) addErrors(stderr string) (areLocated bool) {
	areLocated = true
	for line := range strings.SplitSeq(stderr, "\n") {
		m := pathError.FindStringSubmatch(line)
		switch {
		case m == nil:
			areLocated = areLocated && !strings.HasPrefix(line, "find:") && !strings.HasPrefix(line, "stat:")
		case m[2] != "No such file or directory":
			s.unread[m[1]] = true
		}
	}
	return areLocated
}

func (s Search) noteAbsences(r Request) {
	for name, status := range s.entries {
		way := name
		for status.Mode.IsDir() && !s.unread[way] && s.entries[way].device == status.device {
			if way == r.MountPoint || way == allowlist.DockerRoot {
				s.entered[name] = true
			}
			if way == "/" {
				break
			}
			way = path.Dir(way)
		}
	}
	for _, name := range r.Paths {
		if !s.Has(name) && s.entered[path.Dir(name)] {
			s.absent[name] = true
		}
	}
}

// unixTime reads seconds with nine decimals or none.
func unixTime(text string) time.Time {
	whole, fraction, _ := strings.Cut(text, ".")
	seconds, err := strconv.ParseInt(whole, 10, 64)
	if err != nil || seconds <= 0 {
		return time.Time{}
	}
	nanoseconds, _ := strconv.ParseInt(fraction, 10, 32) // 0 without decimals
	return time.Unix(seconds, nanoseconds)
}

// IsFixed reports whether a search lists a path without being steered to it, as it does Docker's volumes.
func IsFixed(name string) bool {
	return fixedPaths().MatchString(name) && !strings.ContainsFunc(name, unicode.IsControl)
}

var (
	fixedPaths   = parse.FindPattern(allowlist.FixedDataPaths)
	settingsName = parse.FindPattern(allowlist.SettingsName)
)
