package pathsearch

import (
	"maps"
	"path"
	"slices"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/parse/datapaths"
)

// mostRequests limits the commands for one machine in a call, each of which can start Perl.
const mostRequests = 16

// A planner decides which commands a machine gets. The zero value has sent none.
type planner struct {
	tried    map[attempt]bool
	requests int
}

// An attempt is the way from a mount point to a path.
type attempt struct{ start, goal string }

// next returns the requests that can show more of some paths than has been found, or nil.
func (p *planner) next(found datapaths.Search, paths []string, mayStartAt func(mount string) bool) (requests []datapaths.Request) {
	if p.tried == nil {
		p.tried = map[attempt]bool{}
	}
	goals := map[string][]string{} // by their start
	for _, name := range paths {
		resolved, presence := found.Resolve(name)
		if presence != datapaths.Unsearched || !path.IsAbs(name) {
			continue
		}
		start := startFor(resolved, found.Mounts, mayStartAt)
		a := attempt{start, goalFor(resolved, start)}
		if !p.tried[a] {
			p.tried[a] = true
			goals[start] = append(goals[start], a.goal)
		}
	}
	for _, start := range slices.Sorted(maps.Keys(goals)) {
		for rest := goals[start]; len(rest) > 0 && p.requests < mostRequests; p.requests++ {
			request := datapaths.Request{MountPoint: start, Paths: allowlist.DirectoriesIn(allowlist.SteerTo(withWays(rest)))}
			requests = append(requests, request)
			rest = slices.DeleteFunc(rest, func(goal string) bool { return slices.Contains(request.Paths, goal) })
		}
	}
	return requests
}

// startFor returns the last mount point above a path at which a search may start. It passes no share or automount.
func startFor(name string, mounts map[string]string, mayStartAt func(mount string) bool) string {
	start := "/"
	for way := path.Dir(name); way != "/"; way = path.Dir(way) {
		filesystem, isMount := mounts[way]
		switch {
		case !isMount:
		case !slices.Contains(allowlist.DiskFilesystems, filesystem):
			start = "/"
		case start == "/" && (way == allowlist.DockerVolumes || mayStartAt(way)): // Docker keeps that one awake
			start = way
		}
	}
	return start
}

// goalFor returns how far the search must be steered, and can be. It lists refused names in the last directory.
func goalFor(name, start string) string {
	if datapaths.IsFixed(name) {
		return start
	}
	for name != start && !allowlist.IsSteerable(name) {
		name = path.Dir(name)
	}
	return name
}

// withWays adds the way to the volumes of Docker's snap, which [allowlist.SteerTo] leaves out.
func withWays(goals []string) []string {
	if slices.ContainsFunc(goals, func(goal string) bool { return model.Below(goal, allowlist.SnapVolumes) }) {
		return append([]string{path.Dir(allowlist.SnapVolumes)}, goals...)
	}
	return goals
}
