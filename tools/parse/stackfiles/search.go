package stackfiles

import (
	"cmp"
	"encoding/json"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"pvelens/tools/parse"
)

// A Search is the result of looking for Compose files in the usual places of a machine, and in some known directories.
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
	// LacksGNU is set if the search did not start for that reason. Its variant for BusyBox will.
	LacksGNU bool
	// Unsearched are the symlinks, subvolumes and mount points at which it stopped, sorted.
	Unsearched []string
	// Mounts has the type of each mount point, and SearchedMounts those besides the root at which it has started.
	Mounts         map[string]string
	SearchedMounts []string

	// Steered has the directories to which it was steered, and Directories those of them that exist.
	Steered     map[string]bool
	Directories map[string]Directory
	// EntryTimes are when the entries of those were born, and when the files among them last changed.
	EntryTimes []time.Time

	// Links are the symlinks that it has passed, and LinkTimes when they were made.
	Links     parse.Symlinks
	LinkTimes map[string]time.Time
	// Devices has the local path that a volume is bound to, by the volume's name.
	Devices map[string]string
	// PxarExcludes are the files of that name that it has passed, unless they are empty.
	PxarExcludes []string
	// SystemChangedAt is the oldest change time of the files /etc/*.conf, or zero.
	SystemChangedAt time.Time
}

// With adds the result of searching a further filesystem. Give one that is mounted inside another after that.
func (s Search) With(mount string, below Search) Search {
	s.Files = slices.Concat(s.Files, below.Files)
	slices.SortStableFunc(s.Files, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	s.Files = slices.CompactFunc(s.Files, func(a, b File) bool { return a.Path == b.Path })
	s.IsCut = s.IsCut || below.IsCut
	s.PxarExcludes = slices.Concat(s.PxarExcludes, below.PxarExcludes)
	s.Links, s.Directories = joined(s.Links, below.Links), joined(s.Directories, below.Directories)
	s.LinkTimes = joined(s.LinkTimes, below.LinkTimes)
	s.EntryTimes = slices.Concat(s.EntryTimes, below.EntryTimes)
	if below.IsComplete {
		s.SearchedMounts = append(slices.Clip(s.SearchedMounts), mount)
		further := slices.DeleteFunc(slices.Clone(below.Unsearched), func(stop string) bool { return !isWithin(stop, mount) })
		s.Unsearched = slices.DeleteFunc(slices.Concat(s.Unsearched, further), func(stop string) bool { return stop == mount })
		slices.Sort(s.Unsearched)
	}
	return s
}

func joined[M ~map[string]V, V string | Directory | time.Time](first, second M) M {
	all := M{}
	maps.Copy(all, first)
	maps.Copy(all, second)
	return all
}

// A Request says where a search has started, and to which directories it was steered. The zero value is for the root.
type Request struct {
	MountPoint  string
	Directories []string
}

// Parse reads the output of lxc-compose-files and its variants, from GNU's programs or BusyBox.
func (r Request) Parse(exit int, stdout, stderr []byte) Search {
	out := splitOutput(string(stdout))
	complaints := complaintsIn(string(stderr), out.stops)
	if isCut := exit < 0 || exit > 1; isCut { // its tokens may end anywhere
		return Search{IsCut: true}
	}
	if out.mounts["/"] == "" {
		return Search{LacksGNU: complaints.lacksGNU}
	}
	start := cmp.Or(r.MountPoint, "/")
	s := Search{
		IsComplete: !complaints.ofSearch, IsDenied: complaints.isDenied, Unsearched: out.stopsBelow(start), Mounts: out.mounts,
		Directories: out.directories, EntryTimes: out.entries, Links: out.links, Devices: out.takeDevices(), PxarExcludes: out.excludes,
	}
	s.LinkTimes = map[string]time.Time{}
	for link := range out.links {
		s.LinkTimes[link] = out.stops[link].modified
	}
	if len(out.directories) > 0 { // an older recording has none
		s.Steered = map[string]bool{}
		for _, directory := range r.Directories {
			s.Steered[directory] = true
		}
	}
	if out.system != nil {
		s.SystemChangedAt = slices.MinFunc(out.system, time.Time.Compare)
	}
	maps.Copy(out.unopened, complaints.unopened)
	hasFailed := complaints.ofFilter && !out.blameLargeFiles()
	// BusyBox's find starts no further program after one has failed, so there may be no complaint.
	if hasFailed || len(out.words)+len(out.tokens) == 0 {
		s.LacksFilter, out.tokens, out.words, out.claims, out.references = len(out.keywords) > 0, nil, nil, nil, nil
	}
	s.Files = out.readFiles()
	return s
}

// The sizes up to which a file is opened, and given to all filters.
const (
	largestScanned  = 1 << 20
	largestFiltered = 256 << 10
)

// blameLargeFiles takes the failure of a filter on a host for the work of a large file, if there is one. There,
// grep reads a whole directory at a time, and so may have printed only a part of each file beside that.
func (out printed) blameLargeFiles() bool {
	if out.beside == "" {
		return false
	}
	hasLargeFile := map[string]bool{}
	for name, s := range out.files {
		if s.size > largestFiltered {
			hasLargeFile[path.Dir(name)] = true
		}
	}
	for name := range out.files {
		out.unopened[name] = out.unopened[name] || hasLargeFile[path.Dir(name)]
	}
	return len(hasLargeFile) > 0
}

// stopsBelow returns the paths at which a search has stopped, sorted. find does not stop at a bind mount of the
// filesystem on which it is.
func (out printed) stopsBelow(start string) []string {
	stops := slices.Collect(maps.Keys(out.stops))
	entered := out.enteredDirectories()
	for mount, filesystem := range out.mounts {
		_, isSteered := out.directories[mount]
		mayBeBound := (entered[mount] || isSteered) && filesystem == out.mounts[start] // for a steered one, the device tells
		if !mayBeBound && mount != start && mount != startOf(mount) {
			stops = append(stops, mount)
		}
	}
	for name, directory := range out.directories {
		if parent, hasParent := out.directories[path.Dir(name)]; hasParent && parent.device != directory.device && name != startOf(name) {
			stops = append(stops, name)
		}
	}
	slices.Sort(stops)
	return stops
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

// enteredDirectories returns those in which the search has found a file.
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
func (out printed) readFiles() (files []File) {
	reader, byIdentity := tokenReader{portsLeft: mostPorts}, map[string]File{}
	for _, name := range slices.Sorted(maps.Keys(out.files)) {
		found := out.files[name]
		file := File{Path: name, ModifiedAt: found.modified, ChangedAt: found.changed, Version: found.version, Access: found.access, IsEnv: !yamlFiles().MatchString(name)}
		switch {
		case out.unopened[name], found.size > largestScanned:
		case !file.IsEnv:
			out.readYAML(&file, &reader)
		case out.words != nil:
			file.IsScanned = true
			file.readEnv(out.claims[name])
		}
		files, byIdentity[found.identity] = append(files, file), file
	}
	for name, target := range out.targets {
		link := byIdentity[target.identity]
		if isEnv := !yamlFiles().MatchString(name); link.IsEnv != isEnv {
			link = File{IsEnv: isEnv}
		}
		link.Path, link.ModifiedAt, link.IsLink, link.Target = name, target.modified, true, link.Path
		link.ChangedAt, link.Version, link.Access = target.changed, target.version, target.access
		if own := out.stops[name].modified; own.After(link.ModifiedAt) && link.IsDated() { // it may lead elsewhere since
			link.ModifiedAt = own
		}
		files = append(files, link)
	}
	for name, found := range out.dated {
		if !IsInput(name) {
			files = append(files, File{Path: name, ModifiedAt: found.modified, ChangedAt: found.changed, Version: found.version, Access: found.access, IsEnv: true})
		}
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
	file.HasVariables = found.hasVariables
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
