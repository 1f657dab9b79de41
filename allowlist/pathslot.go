package allowlist

import (
	"maps"
	"path"
	"slices"
	"strings"
)

// The logic of the slots in steering.go.

const directorySeparator = `\|`

// pathSlotIndex returns where a slot for paths begins in an argument, or -1.
func pathSlotIndex(pattern string) int {
	for _, name := range pathSlots {
		if i := strings.Index(pattern, name); i >= 0 {
			return i
		}
	}
	return -1
}

// areWithinLimits takes a value that has the shape of {directories}.
func areWithinLimits(value string) bool {
	directories := DirectoriesIn(value)
	return len(value) <= longestDirectories && len(directories) <= mostDirectories+1 &&
		!slices.ContainsFunc(directories, isClosed)
}

func isClosed(directory string) bool {
	return slices.ContainsFunc(closedDirectories, func(closed string) bool { return strings.HasPrefix(directory+"/", closed+"/") })
}

// DirectoriesIn returns the paths in a value of {directories} or {trees}.
func DirectoriesIn(value string) []string {
	return strings.Split(strings.ReplaceAll(value, `\.`, "."), directorySeparator)
}

// IsSteerable reports whether {directories} and {mountpoint} admit a path.
func IsSteerable(directory string) bool {
	s, _ := slotOf("{mountpoint}")
	return s.holds(directory)
}

// SteerTo returns the value of {directories} that leads to some directories. It leaves out those that
// the slot does not admit, and the last ones if there are too many. Their order changes nothing else.
func SteerTo(directories []string) string {
	ways, size := map[string]bool{"/": true}, 1
	for _, directory := range directories {
		if !IsSteerable(directory) {
			continue
		}
		var added []string
		addedSize := 0
		for way := directory; !ways[way]; way = path.Dir(way) {
			added = append(added, way)
			addedSize += len(directorySeparator) + len(way) + strings.Count(way, ".")
			if way == DockerVolumes || way == SnapVolumes { // a search starts there, and must not come by again
				break
			}
		}
		if size+addedSize > longestDirectories || len(ways)+len(added) > mostDirectories+1 {
			continue
		}
		size += addedSize
		for _, way := range added {
			ways[way] = true
		}
	}
	return listOf(slices.Collect(maps.Keys(ways)))
}

// TreesAt returns the value of {trees} for the first few of some directories that the slot admits.
func TreesAt(directories []string) string {
	const most = 12 // which always fit, also in one line with all {directories}
	trees := []string{"/"}
	for _, directory := range directories {
		if IsSteerable(directory) && len(trees) <= most && !slices.Contains(trees, directory) {
			trees = append(trees, directory)
		}
	}
	return listOf(trees)
}

func listOf(directories []string) string {
	slices.Sort(directories)
	return strings.ReplaceAll(strings.Join(directories, directorySeparator), ".", `\.`)
}
