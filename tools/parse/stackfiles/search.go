package stackfiles

import (
	"encoding/json"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"pvelens/allowlist"
	"pvelens/tools/parse"
)

// A Search is the result of looking for Compose files in the fixed places of a machine.
type Search struct {
	// Files are sorted by path.
	Files []File
	// IsComplete is false if the search did not run, failed or reached its time limit.
	IsComplete bool
	// IsCut is set if the search, or that of a mount, was ended early, as by its time limit.
	IsCut bool
	// IsDenied is set if it is incomplete because its user may not enter a directory.
	IsDenied bool
	// LacksFilter is set if the machine's grep has found keywords, but could not run the filters, like that of BusyBox.
	LacksFilter bool
	// Unsearched are the symlinks, subvolumes and mount points at which it stopped, sorted.
	Unsearched []string
	// LocalMounts are those of them that hold a filesystem for disks, unlike a share or an automount.
	LocalMounts []string

	// Links are the symlinks that it has passed.
	Links parse.Symlinks
	// Devices has the local path that a volume is bound to, by the volume's name.
	Devices map[string]string
	// PxarExcludes are the files of that name that it has passed, unless they are empty.
	PxarExcludes []string
	// SystemChangedAt is the oldest change time of the files /etc/*.conf, or zero.
	SystemChangedAt time.Time
}

// FilesBelow returns the files in a directory and its subdirectories.
func (s Search) FilesBelow(dir string) []File {
	index := func(path string) int {
		i, _ := slices.BinarySearchFunc(s.Files, path, func(f File, path string) int { return strings.Compare(f.Path, path) })
		return i
	}
	dir = strings.TrimSuffix(dir, "/")
	return s.Files[index(dir+"/"):index(dir+"0")] // the character after the slash
}

// File returns the file at a path on the machine.
func (s Search) File(path string) (File, bool) {
	i, isFound := slices.BinarySearchFunc(s.Files, path, func(f File, path string) int { return strings.Compare(f.Path, path) })
	if !isFound {
		return File{}, false
	}
	return s.Files[i], true
}

// Lacks reports whether a file is certainly gone: a complete search would have found it.
func (s Search) Lacks(file string) bool {
	_, isFound := s.File(file)
	return !isFound && s.IsComplete && IsSearched(file) && s.StopBefore(file) == ""
}

// StopBefore returns the one of Unsearched that is on the way to a file, or "".
func (s Search) StopBefore(file string) string {
	for start := startOf(file); path.IsAbs(file) && file != start && file != "/"; file = path.Dir(file) {
		if _, isStop := slices.BinarySearch(s.Unsearched, file); isStop {
			return file
		}
	}
	return ""
}

// With adds the result of searching one of LocalMounts.
func (s Search) With(mount string, below Search) Search {
	s.Files = slices.Concat(s.Files, below.Files)
	slices.SortStableFunc(s.Files, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	s.Files = slices.CompactFunc(s.Files, func(a, b File) bool { return a.Path == b.Path })
	s.IsCut = s.IsCut || below.IsCut
	s.PxarExcludes = slices.Concat(s.PxarExcludes, below.PxarExcludes)
	links := parse.Symlinks{}
	maps.Copy(links, s.Links)
	maps.Copy(links, below.Links)
	s.Links = links
	if below.IsComplete {
		further := slices.DeleteFunc(slices.Clone(below.Unsearched), func(stop string) bool { return !isWithin(stop, mount) })
		s.Unsearched = slices.DeleteFunc(slices.Concat(s.Unsearched, further), func(stop string) bool { return stop == mount })
		slices.Sort(s.Unsearched)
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
	inputFiles = pathPattern(allowlist.ComposeInputs)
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
	if !isPlain || !inputFiles().MatchString(file) || !places().MatchString(file) {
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

var localTypes = []string{"ext4", "xfs", "btrfs", "zfs"}

// ParseSearch reads the output of lxc-compose-files and its variants, from GNU's programs or BusyBox.
func ParseSearch(exit int, stdout, stderr []byte) Search {
	out := splitOutput(string(stdout))
	complaints := complaintsIn(string(stderr), out.stops)
	if isCut := exit < 0 || exit > 1; isCut || out.mounts["/"] == "" { // its tokens may end anywhere
		return Search{IsCut: isCut}
	}
	s := Search{IsComplete: !complaints.ofSearch, IsDenied: complaints.isDenied, Unsearched: slices.Collect(maps.Keys(out.stops))}
	s.Links, s.Devices, s.PxarExcludes = out.links, out.takeDevices(), out.excludes
	if out.system != nil {
		s.SystemChangedAt = slices.MinFunc(out.system, time.Time.Compare)
	}
	entered := out.enteredDirectories()
	for _, mount := range slices.Sorted(maps.Keys(out.mounts)) {
		if isBound := entered[mount] && out.mounts[mount] == out.mounts["/"]; isBound || mount == startOf(mount) {
			continue
		}
		s.Unsearched = append(s.Unsearched, mount)
		if slices.Contains(localTypes, out.mounts[mount]) && out.mounts[path.Dir(mount)] != "autofs" {
			s.LocalMounts = append(s.LocalMounts, mount)
		}
	}
	slices.Sort(s.Unsearched)
	// BusyBox's find starts no further program after one has failed, so there may be no complaint.
	if complaints.ofFilter || len(out.words)+len(out.tokens) == 0 {
		s.LacksFilter, out.tokens, out.words, out.claims, out.references = len(out.keywords) > 0, nil, nil, nil, nil
	}
	s.Files = out.readFiles(complaints.unopened)
	return s
}

// takeDevices removes the matches in volumes' options from the keywords, which are printed alike.
func (out printed) takeDevices() map[string]string {
	devices := map[string]string{}
	for file, matches := range out.keywords {
		if path.Base(file) != "opts.json" {
			continue
		}
		delete(out.keywords, file)
		for _, match := range matches {
			var device string
			if _, quoted, _ := strings.Cut(match, ":"); json.Unmarshal([]byte(quoted), &device) == nil {
				devices[path.Base(path.Dir(file))] = device
			}
		}
	}
	return devices
}

// enteredDirectories returns those in which the search has found a file. They can include a mount point, since find
// does not stop at a bind mount of the filesystem on which it is.
func (out printed) enteredDirectories() map[string]bool {
	entered := map[string]bool{}
	for file := range out.files {
		start := startOf(file)
		for dir := path.Dir(file); dir != start && dir != "/" && !entered[dir]; dir = path.Dir(dir) {
			entered[dir] = true
		}
	}
	return entered
}

// readFiles gives a symlink the contents of its target only if the search has also come to that by its own path.
func (out printed) readFiles(unopened map[string]bool) (files []File) {
	reader, byIdentity := tokenReader{portsLeft: mostPorts}, map[string]File{}
	for _, name := range slices.Sorted(maps.Keys(out.files)) {
		file := File{Path: name, ModifiedAt: out.files[name].modified, ChangedAt: out.files[name].changed, IsEnv: !yamlFiles().MatchString(name)}
		switch {
		case unopened[name]:
		case !file.IsEnv:
			out.readYAML(&file, &reader)
		case out.words != nil:
			file.IsScanned = true
			file.readEnv(out.claims[name])
		}
		files, byIdentity[out.files[name].identity] = append(files, file), file
	}
	for name, target := range out.targets {
		link := byIdentity[target.identity]
		if isEnv := !yamlFiles().MatchString(name); link.IsEnv != isEnv {
			link = File{IsEnv: isEnv}
		}
		link.Path, link.ModifiedAt, link.IsLink, link.Target = name, target.modified, true, link.Path
		link.ChangedAt = target.changed
		if own := out.stops[name].modified; own.After(link.ModifiedAt) && link.IsDated() { // it may lead elsewhere since
			link.ModifiedAt = own
		}
		files = append(files, link)
	}
	slices.SortFunc(files, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	return files
}

func (out printed) readYAML(file *File, reader *tokenReader) {
	name := file.Path
	file.Project = reader.project(out.tokens[name], out.words[name])
	file.IsCompose = isCompose(file.Project, out.words[name])
	if out.files[name].identity == "" {
		file.deriveFromProject()
		return
	}
	if file.IsScanned = out.keywords[name] != nil || file.IsCompose.IsKnown; !file.IsScanned {
		return
	}
	found := keywordsIn(out.keywords[name])
	file.HasServices, file.NamesProfiles, file.DefinesLAN = found.hasServices || file.IsCompose.Value, found.hasProfiles, found.definesLAN
	if file.IsCompose.Value {
		found = found.outsideTexts(file.Project, out.claims[name] != nil)
	}
	file.References, file.NeedsVariables = references(out.references[name], found), slices.Contains(out.references[name], variableToken)
	file.readClaims(out.claims[name], found)
}

// noSection is all that is printed of a file that has neither services nor include.
const noSection = "\n"

func isCompose(p Project, words []string) Fact[bool] {
	if len(p.Services.Value) > 0 {
		return Known(true)
	}
	return Fact[bool]{IsKnown: slices.Equal(words, []string{noSection})}
}
