package stackfiles

import (
	"path"
	"slices"
	"strings"
	"unicode"

	"pvelens/allowlist"
	"pvelens/tools/parse"
)

// What a search says of a path.

// File returns the file at a path on the machine, which may lead through symlinks to directories.
func (s Search) File(name string) (File, bool) {
	real := s.RealPath(name)
	file, isFound := s.fileAt(real)
	if isFound && real != name {
		file.Path = name
	}
	return file, isFound
}

func (s Search) fileAt(name string) (File, bool) {
	i, isFound := slices.BinarySearchFunc(s.Files, name, func(f File, name string) int { return strings.Compare(f.Path, name) })
	if !isFound {
		return File{}, false
	}
	return s.Files[i], true
}

// RealPath returns the path by which the search comes to a file. The file itself may be a symlink.
func (s Search) RealPath(file string) string {
	if !path.IsAbs(file) || len(s.Links) == 0 || IsInVolumes(file) {
		return file
	}
	return path.Join(s.Links.Resolve(path.Dir(file)), path.Base(file))
}

// Lacks reports whether a file is certainly gone: a complete search would have found it.
func (s Search) Lacks(file string) bool {
	real := s.RealPath(file)
	_, isFound := s.fileAt(real)
	isDated := len(s.EntryTimes) > 0 && datedFiles().MatchString(real) // which takes GNU's tools
	isCovered := IsSearched(real) || s.Steered[path.Dir(real)] && (IsInput(real) || isDated)
	return !isFound && s.IsComplete && isCovered && s.StopBefore(real) == ""
}

// StopBefore returns the one of Unsearched that is on the way to a file, or "".
func (s Search) StopBefore(file string) string {
	file = s.RealPath(file)
	for start := startOf(file); path.IsAbs(file) && file != start && !slices.Contains(s.SearchedMounts, file); file = path.Dir(file) {
		if _, isStop := slices.BinarySearch(s.Unsearched, file); isStop {
			return file
		}
	}
	return ""
}

// DiskOf returns the mount point at which a further search must start to come to a directory. It is "" if there is
// none, or if the way to it leads over a share, an automount or another filesystem that is not a disk's.
func (s Search) DiskOf(directory string) (mount string) {
	if IsInVolumes(directory) {
		return ""
	}
	for way := directory; way != "/" && path.IsAbs(way); way = path.Dir(way) {
		filesystem, isMount := s.Mounts[way]
		if isMount && !slices.Contains(allowlist.DiskFilesystems, filesystem) {
			return ""
		}
		_, isStop := slices.BinarySearch(s.Unsearched, way)
		if mount == "" && isMount && (isStop || slices.Contains(s.SearchedMounts, way)) {
			mount = way
		}
	}
	return mount
}

func isWithin(file, dir string) bool {
	return strings.HasPrefix(file+"/", strings.TrimSuffix(dir, "/")+"/")
}

// IsInVolumes reports whether a path is in the usual directory of Docker's volumes, where a search starts anyway.
func IsInVolumes(file string) bool { return startOf(file) != "/" }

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
	places     = parse.FindPattern(allowlist.ComposePlaces)
	skipped    = parse.FindPattern(allowlist.ComposeSkipped)
	deepPlaces = parse.FindPattern(allowlist.ComposeDeepPlaces)
	yamlFiles  = parse.FindPattern(allowlist.YAMLFiles)
	datedFiles = parse.FindPattern(allowlist.DatedInputs)
	inputFiles = parse.FindPattern(allowlist.ComposeInputs)
)

// IsInput reports whether the search lists a file of this name in a directory to which it is steered.
func IsInput(file string) bool {
	isPlain := path.Clean(file) == file && !strings.ContainsFunc(file, unicode.IsControl) && !strings.Contains(file, ":")
	return isPlain && inputFiles().MatchString(file)
}

// IsSearched reports whether the search lists a file at this path without being steered, unless a mount or symlink is in its way.
func IsSearched(file string) bool {
	const usualDepth, mostDepth = 6, 9
	if !IsInput(file) || !places().MatchString(file) {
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
