package stackstate

import (
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A Seen is a Compose stack as it was when it last had containers. It is stored, so its fields must keep their meaning.
type Seen struct {
	Name     string    `json:"name"`
	LastSeen time.Time `json:"last_seen"`
	// AppliedAt is when Compose made its oldest container, so a later edit may never have run. It is zero if that is not known.
	AppliedAt time.Time `json:"applied_at,omitzero"`
	// Directory and Files are paths on the machine, unless HasManagerPaths is set.
	Directory       string   `json:"directory"`
	Files           []string `json:"files,omitempty"`
	EnvFiles        []string `json:"env_files,omitempty"`
	HasManagerPaths bool     `json:"manager_paths,omitempty"`
	Members         []Member `json:"members"`
	// FilesGone is set if the last search that could tell did not find its files.
	FilesGone      bool            `json:"files_gone,omitempty"`
	OptionalInputs []OptionalInput `json:"optional_inputs,omitempty"`
	Versions       []SeenVersion   `json:"versions,omitempty"`
}

// A Member is a container of a stack that was seen.
type Member struct {
	Name        string                `json:"name"`
	Service     string                `json:"service"`
	Image       string                `json:"image"`
	Ports       []model.ContainerPort `json:"ports,omitempty"`
	HostNetwork bool                  `json:"host_network,omitempty"`
	// Addresses are the fixed ones.
	Addresses        []netip.Addr `json:"addresses,omitempty"`
	AnonymousVolumes []string     `json:"anonymous_volumes,omitempty"`
}

// mostRemoved limits the stacks without containers that are kept for one machine.
const mostRemoved = 128

// Learn returns the stacks of a whole list of containers, followed by the earlier ones that it lacks.
func Learn(earlier []Seen, containers []model.Container, now time.Time) (seen []Seen) {
	projects := model.Projects(containers)
	for name, own := range projects {
		members := show.Only(own, isService)
		before := model.Find(earlier, func(s Seen) bool { return s.Name == name })
		switch {
		case len(members) > 0 && !slices.ContainsFunc(members, func(c model.Container) bool { return c.Told == nil }):
			stack := seenOf(name, members, now)
			if before != nil {
				stack.OptionalInputs, stack.Versions = before.OptionalInputs, before.Versions
			}
			seen = append(seen, stack)
		case before != nil && (len(members) > 0 || !slices.ContainsFunc(own, func(c model.Container) bool { return !c.OneOff })):
			seen = append(seen, *before)
		}
	}
	show.Sort(seen, func(a, b Seen) int { return strings.Compare(a.Name, b.Name) })
	removed := show.Only(earlier, func(s Seen) bool { return projects[s.Name] == nil })
	show.Sort(removed, func(a, b Seen) int { return b.LastSeen.Compare(a.LastSeen) })
	return append(seen, removed[:min(len(removed), mostRemoved)]...)
}

// isService reports whether "compose up" has made a container from files that may still exist.
func isService(c model.Container) bool {
	return c.Project != "" && c.Service != "" && !c.OneOff && !c.Swarm && path.IsAbs(c.WorkingDir) && !slices.ContainsFunc(c.ConfigFiles, model.IsPiped)
}

func seenOf(name string, members []model.Container, now time.Time) Seen {
	show.Sort(members, func(a, b model.Container) int { return strings.Compare(a.Name, b.Name) })
	newest := slices.MaxFunc(members, func(a, b model.Container) int { return createdAt(a).Compare(createdAt(b)) })
	beside := show.Only(members, func(c model.Container) bool { return c.WorkingDir == newest.WorkingDir })
	return Seen{
		Name: name, LastSeen: now, AppliedAt: appliedAt(members), Directory: model.CleanPath(newest.WorkingDir), Files: filesOf(beside),
		EnvFiles: envFilesOf(beside), HasManagerPaths: newest.HasManagerPaths, Members: show.Each(members, memberOf),
	}
}

func appliedAt(members []model.Container) time.Time {
	if slices.ContainsFunc(members, Facts{Containers: members}.isCopy) {
		return time.Time{}
	}
	return createdAt(slices.MinFunc(members, byCreation))
}

func memberOf(c model.Container) Member {
	m := Member{Name: c.Name, Service: c.Service, Image: c.Image, HostNetwork: c.HostNetwork, Ports: c.ConfiguredPorts()}
	for _, n := range c.Told.Networks {
		m.Addresses = append(m.Addresses, n.Fixed...)
	}
	for _, mount := range show.Only(c.Told.Mounts, func(m parse.ContainerMount) bool { return m.Anonymous }) {
		m.AnonymousVolumes = append(m.AnonymousVolumes, mount.Name)
	}
	return m
}

// createdAt is zero if it is not known.
func createdAt(c model.Container) time.Time {
	if c.Told == nil {
		return time.Time{}
	}
	return model.ValueOr(c.Told.Created, time.Time{})
}
