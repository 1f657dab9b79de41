package evidence

import (
	"slices"

	"pvelens/tools/diagnosis"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/show"
)

// A container's tmpfs has a size limit of its own, so it can be full while every disk has room.

// sharedMemory is a tmpfs that every container has, and that is not listed among its mounts.
const sharedMemory = "/dev/shm"

func isTmpfs(m parse.ContainerMount) bool { return m.Type == "tmpfs" }

// tmpfsOf returns the mount point of the writer's tmpfs that holds a file, or "".
func (c candidate) tmpfsOf(file string) string {
	switch m := c.containerMount(file); {
	case isTmpfs(m):
		return m.Destination
	case m.Destination == "" && c.service().Container != nil && model.Below(file, sharedMemory):
		return sharedMemory
	}
	return ""
}

// namedTmpfs returns the tmpfs that holds every path of the line, or "". With a path elsewhere, as in a
// failed copy, the line does not show which of them was written.
func (c candidate) namedTmpfs() string {
	points := slices.Compact(show.Each(c.Paths, c.tmpfsOf))
	if len(points) != 1 {
		return ""
	}
	return points[0]
}

// matchTmpfs finds the tmpfs in which a container has run out of space, or else lists those that it has.
func (s *selection) matchTmpfs(c candidate) *diagnosis.Match {
	container := c.service().Container
	if c.Fault != logtext.NoSpace || container == nil {
		return nil
	}
	if point := show.ID(c.namedTmpfs()); point != "" {
		found := c.match(diagnosis.MountRow, point+" of "+c.name()+" is a tmpfs")
		found.Fault = c.fault(
			c.who().Does("has run out of space in "+point+", which is a tmpfs"),
			"Free space in "+point+", or give that tmpfs a larger size.",
		)
		found.Fault.Replaces = container
		found.InFault = true
		return found
	}
	var points []string
	for _, file := range c.Paths {
		if point := c.tmpfsOf(file); point != "" {
			points = show.AppendOnce(points, point)
		}
	}
	if len(c.Paths) == 0 && container.Told != nil {
		points = show.Each(show.Only(container.Told.Mounts, isTmpfs), func(m parse.ContainerMount) string { return m.Destination })
	}
	if len(points) == 0 {
		return nil
	}
	return c.match(diagnosis.MountRow, c.name()+" has a tmpfs at "+show.Few(show.IDs(points))+", whose usage was not read")
}
