package composefiles

import (
	"path"
	"slices"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/collect/containerhistory"
	"pvelens/tools/collect/docker"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/parse"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A plan's directories come from the labels of root's Docker, from the stacks that it has had, and from what their
// files include or link to. No caller supplies one.
type plan = containerhistory.SearchPlan

// gnuRetry is how long a machine without GNU's tools is not asked for them again.
const gnuRetry = 24 * time.Hour

// firstPlan is the same for a whole call, so that its searches are sent once. Unless an earlier call has left one,
// it needs the list of containers.
func firstPlan(s *session.Session, p *docker.DockerPlace) plan {
	key := session.Question{Entry: p.Entry, Form: "compose plan " + p.Place.Type, Values: p.Vmid()}
	first, _ := session.Cached(s, key, func() (plan, error) { // it does not fail
		last := docker.LoadSearchPlan(s, p)
		if last == nil {
			return plan{Directories: steerable(labelledDirectories(s, p)), Trees: treesOf(s, p, nil)}, nil
		}
		if s.Begun.Sub(last.LackedGNUAt).Abs() > gnuRetry {
			last.LackedGNUAt = time.Time{}
		}
		last.Directories = steerable(last.Directories) // the file may be damaged
		last.Mounts = show.Only(last.Mounts, func(mount string) bool { return MayStartAt(s, p, mount) })
		return *last, nil
	})
	return first
}

// labelledDirectories is a guess at [stackstate.Facts.Directories], for which containers need not have been inspected.
func labelledDirectories(s *session.Session, p *docker.DockerPlace) []string {
	directories := stackstate.Facts{Seen: docker.LoadSeenStacks(s, p)}.Directories()
	for _, c := range p.Listed {
		if c.Compose != nil {
			directories = append(directories, path.Clean(c.Compose.WorkingDir))
			directories = append(directories, show.Each(slices.Concat(c.Compose.ConfigFiles, c.Compose.EnvFiles), path.Dir)...)
		}
	}
	return directories
}

// steerable returns those of some directories that one search can be steered to, with the ways to them.
func steerable(directories []string) []string {
	return allowlist.DirectoriesIn(allowlist.SteerTo(directories))
}

// nextPlan returns what a machine's stacks need, as far as a search has shown.
func nextPlan(s *session.Session, p *docker.DockerPlace, sent plan, found stackfiles.Search) plan {
	facts := stackstate.Facts{Containers: p.Containers, Seen: docker.LoadSeenStacks(s, p), Files: stackfiles.Machine{Search: found}}
	directories := facts.Directories()
	return plan{Directories: steerable(directories), Mounts: disksOf(s, p, found, directories), Trees: treesOf(s, p, found.Links), LackedGNUAt: sent.LackedGNUAt}
}

// treesOf needs only the list of containers.
func treesOf(s *session.Session, p *docker.DockerPlace, links parse.Symlinks) []string {
	stacks := show.Each(docker.LoadSeenStacks(s, p), func(seen stackstate.Seen) string { return seen.Directory })
	for _, c := range p.Listed {
		if c.Compose != nil {
			stacks = append(stacks, c.Compose.WorkingDir)
		}
	}
	return stackstate.Trees(show.Only(stacks, path.IsAbs), links)
}

// disksOf returns the mount points of the further disks that hold some directories and may be searched, sorted.
func disksOf(s *session.Session, p *docker.DockerPlace, found stackfiles.Search, directories []string) (mounts []string) {
	const mostMounts = 16
	for _, directory := range directories {
		if mount := found.DiskOf(directory); mount != "" && len(mounts) < mostMounts && MayStartAt(s, p, mount) {
			mounts = show.AppendOnce(mounts, mount)
		}
	}
	slices.Sort(mounts)
	return mounts
}

// covers reports whether a search by one plan has been everywhere that another leads.
func covers(sent, needed plan) bool {
	isNewDirectory := func(directory string) bool {
		_, isSent := slices.BinarySearch(sent.Directories, directory)
		return !isSent
	}
	isNewMount := func(mount string) bool { return !slices.Contains(sent.Mounts, mount) }
	isNewTree := func(tree string) bool { return !slices.Contains(sent.Trees, tree) }
	return !slices.ContainsFunc(needed.Directories, isNewDirectory) && !slices.ContainsFunc(needed.Mounts, isNewMount) && !slices.ContainsFunc(needed.Trees, isNewTree)
}
