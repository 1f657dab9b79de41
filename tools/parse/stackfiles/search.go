package stackfiles

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode"

	"pvelens/allowlist"
)

// A Search is the result of looking for Compose files in the fixed places of a machine.
type Search struct {
	// Files are sorted by path.
	Files []File
	// IsComplete is false if the search did not run, failed or reached its time limit.
	IsComplete bool
	// IsCut is set if the search, or that of a mount, was ended early, as by its time limit.
	IsCut bool
	// Unsearched are the symlinks, subvolumes and mount points at which it stopped.
	Unsearched []string
	// LocalMounts are those of them that hold a filesystem for disks, unlike a share or an automount.
	LocalMounts []string
}

// File returns the file at a path on the machine.
func (s Search) File(path string) (File, bool) {
	i := slices.IndexFunc(s.Files, func(f File) bool { return f.Path == path })
	if i < 0 {
		return File{}, false
	}
	return s.Files[i], true
}

// Lacks reports whether a file is certainly gone: a complete search would have found it.
func (s Search) Lacks(file string) bool {
	_, isFound := s.File(file)
	if isFound || !s.IsComplete || !IsSearched(file) {
		return false
	}
	start := startOf(file)
	return !slices.ContainsFunc(s.Unsearched, func(stop string) bool { return isWithin(file, stop) && isWithin(stop, start) })
}

// With adds the result of searching one of LocalMounts.
func (s Search) With(mount string, below Search) Search {
	s.Files = slices.Concat(s.Files, below.Files)
	slices.SortStableFunc(s.Files, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	s.Files = slices.CompactFunc(s.Files, func(a, b File) bool { return a.Path == b.Path })
	s.IsCut = s.IsCut || below.IsCut
	if below.IsComplete {
		further := slices.DeleteFunc(slices.Clone(below.Unsearched), func(stop string) bool { return !isWithin(stop, mount) })
		s.Unsearched = slices.DeleteFunc(slices.Concat(s.Unsearched, further), func(stop string) bool { return stop == mount })
	}
	return s
}

func isWithin(file, dir string) bool {
	return strings.HasPrefix(file+"/", strings.TrimSuffix(dir, "/")+"/")
}

// startOf returns the starting point of the search that leads to a path.
func startOf(file string) string {
	for _, start := range []string{allowlist.DockerVolumes, allowlist.SnapVolumes} {
		if isWithin(file, start) {
			return start
		}
	}
	return "/"
}

// The patterns of the search, in Go's syntax.
var (
	places     = pathPattern(allowlist.ComposePlaces)
	skipped    = pathPattern(allowlist.ComposeSkipped)
	deepPlaces = pathPattern(allowlist.ComposeDeepPlaces)
	yamlFiles  = pathPattern(allowlist.YAMLFiles)
)

func pathPattern(basic string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(` + strings.NewReplacer(`\(`, `(`, `\)`, `)`, `\|`, `|`).Replace(basic) + `)$`)
	})
}

// IsSearched reports whether the search lists a file at this path, unless a mount or symlink is in its way.
func IsSearched(file string) bool {
	const usualDepth, mostDepth = 6, 9
	isPlain := path.Clean(file) == file && !strings.ContainsFunc(file, unicode.IsControl)
	if !isPlain || !yamlFiles().MatchString(file) || !places().MatchString(file) {
		return false
	}
	start, depth := startOf(file), 1
	for dir := path.Dir(file); dir != start; dir = path.Dir(dir) {
		depth++
		if skipped().MatchString(dir) || strings.Count(dir, "/") >= usualDepth && !deepPlaces().MatchString(dir) {
			return false
		}
	}
	return depth <= mostDepth
}

// printed is the output of the search, by kind.
type printed struct {
	modified      map[string]time.Time
	tokens, words map[string][]string
	stops         []string
	// mounts maps each path to the type of the last mount on it.
	mounts map[string]string
}

// splitOutput separates the lines of stat and of the mount table from grep's tokens, which begin with
// a path and end with NUL.
func splitOutput(out string) printed {
	p := printed{modified: map[string]time.Time{}, tokens: map[string][]string{}, words: map[string][]string{}, mounts: map[string]string{}}
	for out != "" {
		var record string
		if out[0] == '/' {
			record, out, _ = strings.Cut(out, "\x00")
			file, token, _ := strings.Cut(record, ":")
			if word, isWord := strings.CutPrefix(token, "1:"); isWord {
				p.words[file] = append(p.words[file], word)
			} else {
				p.tokens[file] = append(p.tokens[file], token)
			}
			continue
		}
		record, out, _ = strings.Cut(out, "\n")
		kind, rest, _ := strings.Cut(record, " ")
		first, second, _ := strings.Cut(rest, " ")
		switch seconds, err := strconv.ParseInt(first, 10, 36); {
		case kind == "file" && err == nil:
			p.modified[second] = time.Unix(seconds, 0).UTC()
		case kind == "unsearched":
			p.stops = append(p.stops, rest)
		case kind == "" && strings.HasPrefix(first, "/"):
			// What an automount has mounted may be gone at any time.
			if mount := mountEscapes.Replace(first); p.mounts[mount] != "autofs" {
				p.mounts[mount] = strings.TrimSpace(second)
			}
		}
	}
	return p
}

var localTypes = []string{"ext4", "xfs", "btrfs", "zfs"}

var mountEscapes = strings.NewReplacer(`\040`, " ", `\134`, `\`)

// complaints says what standard error holds, apart from files that do not exist.
type complaints struct{ ofSearch, ofFilter bool }

func complaintsIn(stderr string) (c complaints) {
	for line := range strings.Lines(stderr) {
		program, message, _ := strings.Cut(strings.TrimSpace(line), ": ")
		isGrep := path.Base(program) == "grep"
		switch isMissing := strings.HasSuffix(message, "No such file or directory"); {
		case isGrep && (isMissing || strings.HasSuffix(message, "Permission denied")): // that file has no tokens
		case isGrep, program == "find" && !strings.Contains(message, "/") && strings.Contains(message, "grep"):
			c.ofFilter = true
		case isMissing && strings.Contains(message, "/"):
		case strings.Contains(message, "/lost+found"): // which an unprivileged guest cannot enter
		case program == "find", program == "stat":
			c.ofSearch = true
		}
	}
	return c
}

// ParseSearch reads the output of lxc-compose-files and its variants, from GNU's programs or BusyBox.
func ParseSearch(exit int, stdout, stderr []byte) Search {
	out, complaints := splitOutput(string(stdout)), complaintsIn(string(stderr))
	if isCut := exit < 0 || exit > 1; isCut || out.mounts["/"] == "" { // its tokens may end anywhere
		return Search{IsCut: isCut}
	}
	s := Search{IsComplete: !complaints.ofSearch, Unsearched: out.stops}
	for _, mount := range slices.Sorted(maps.Keys(out.mounts)) {
		if mount == startOf(mount) {
			continue
		}
		s.Unsearched = append(s.Unsearched, mount)
		if slices.Contains(localTypes, out.mounts[mount]) && out.mounts[path.Dir(mount)] != "autofs" {
			s.LocalMounts = append(s.LocalMounts, mount)
		}
	}
	reader := tokenReader{portsLeft: mostPorts}
	for _, name := range slices.Sorted(maps.Keys(out.modified)) {
		file := File{Path: name, ModifiedAt: out.modified[name]}
		if !complaints.ofFilter {
			file.Project = reader.project(out.tokens[name], out.words[name])
			file.IsCompose = isCompose(file.Project, out.words[name])
		}
		s.Files = append(s.Files, file)
	}
	return s
}

// noSection is all that is printed of a file that has neither services nor include.
const noSection = "\n"

func isCompose(p Project, words []string) Fact[bool] {
	if len(p.Services.Value) > 0 {
		return Known(true)
	}
	return Fact[bool]{IsKnown: slices.Equal(words, []string{noSection})}
}
