package stackstate

import (
	"cmp"
	"path"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/imagetags"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// uncheckedFor is how long a stack counts as removed if no search can tell whether its files still exist.
const uncheckedFor = 30 * 24 * time.Hour

// Removed returns the stacks that were taken down and still have their files, sorted by name.
func (f Facts) Removed() (stacks []Stack) {
	if !f.IsWhole {
		return nil
	}
	live, isTaken := map[string]bool{}, map[string]bool{}
	for name, members := range model.Projects(slices.Concat(f.Containers, f.Others)) {
		live[name] = true
		for _, file := range filesOf(f.located(members)) {
			isTaken[file] = true
		}
	}
	isFree := func(file string) bool { return !isTaken[file] }
	// A stack that was seen is never matched with another file, or an example would revive it.
	isSettled, isOfSeen := map[string]bool{}, map[string]bool{}
	for _, seen := range f.Seen {
		seen, files := f.find(seen)
		isSettled[seen.Name] = files.IsKnown || seen.FilesGone
		for _, file := range files.Value {
			isOfSeen[file] = true
		}
		isUnchecked := !files.IsKnown && !seen.FilesGone && !seen.HasManagerPaths && f.Now.Sub(seen.LastSeen) < uncheckedFor
		if isUnchecked {
			files.Value = seen.Files
		}
		if !live[seen.Name] && (slices.ContainsFunc(files.Value, isFree) || isUnchecked && seen.Files == nil) {
			isSettled[seen.Name] = true
			stacks = append(stacks, f.removed(seen, files.Value, files.IsKnown))
		}
	}
	for name := range show.Groups(f.Files.Volumes.Value, func(v stackfiles.Volume) string { return v.Project }) {
		if name != "" && !live[name] && !isSettled[name] {
			stacks = append(stacks, f.infer(name, func(file string) bool { return isFree(file) && !isOfSeen[file] })...)
		}
	}
	sortByName(stacks)
	return stacks
}

// Unreadable names the stacks that no call has seen, if a volume has their name, and so has the directory of a
// Compose file that could not be read. That is too little for a row, but enough for a doubt.
func (f Facts) Unreadable() (names []string) {
	if !f.IsWhole {
		return nil
	}
	live := model.Projects(slices.Concat(f.Containers, f.Others))
	for _, file := range f.Files.Files {
		directory := path.Dir(file.Path)
		if file.IsCompose.IsKnown || !slices.Equal(f.firstIn(directory, defaultNames), []string{file.Path}) {
			continue
		}
		name := projectName(stackfiles.Project{Name: stackfiles.Known("")}, directory)
		hasVolume := slices.ContainsFunc(f.Files.Volumes.Value, func(v stackfiles.Volume) bool { return v.Project == name })
		if name != "" && hasVolume && live[name] == nil && !slices.ContainsFunc(f.Seen, func(s Seen) bool { return s.Name == name }) {
			names = show.AppendOnce(names, name)
		}
	}
	return names
}

// Checked returns the stacks that were seen, with what the search has shown of their files.
func (f Facts) Checked() []Seen {
	return show.Each(f.Seen, func(seen Seen) Seen {
		hasContainers := slices.ContainsFunc(f.Containers, func(c model.Container) bool { return c.Project == seen.Name })
		if _, files := f.find(seen); files.IsKnown && !hasContainers {
			seen.FilesGone = files.Value == nil
		}
		return seen
	})
}

// find returns a stack with the paths of the machine, and the files that it has now.
func (f Facts) find(seen Seen) (Seen, stackfiles.Fact[[]string]) {
	services := show.Each(seen.Members, func(m Member) string { return m.Service })
	if seen.HasManagerPaths {
		root := f.portainerRoot(seen.Files, services)
		if root == "" {
			return seen, stackfiles.Fact[[]string]{}
		}
		seen.Directory, seen.Files, seen.HasManagerPaths = below(root)(seen.Directory), show.Each(seen.Files, below(root)), false
	}
	files, main := show.Only(seen.Files, f.has), path.Join(seen.Directory, defaultNames[0])
	if len(seen.Files) > 0 {
		main = seen.Files[0]
	}
	if !f.has(main) { // it may have another of the usual names now
		files = f.firstIn(seen.Directory, defaultNames)
	}
	if files == nil {
		return seen, stackfiles.Fact[[]string]{IsKnown: f.Files.Lacks(main)}
	}
	files = f.withOverride(files)
	p := f.Files.Project(files...)
	if p.Services.IsKnown && !slices.ContainsFunc(services, func(name string) bool { return serviceIn(p, name) != nil }) {
		files = nil // they describe something else now
	}
	return seen, stackfiles.Known(files)
}

// infer returns a stack that no call has seen, if a volume has its name and the images of its file are present.
func (f Facts) infer(name string, isFree func(file string) bool) []Stack {
	var candidates [][]string
	for _, file := range f.Files.Files {
		directory := path.Dir(file.Path)
		isMain := slices.Equal(f.firstIn(directory, defaultNames), []string{file.Path})
		if !file.IsCompose.Value || !isFree(file.Path) || !isMain && (file.Name.Value == "" || f.firstIn(directory, defaultNames) != nil) {
			continue
		}
		files := f.withOverride([]string{file.Path})
		if p := f.Files.Project(files...); projectName(p, directory) == name && f.hasImagesOf(name, p) {
			candidates = append(candidates, files)
		}
	}
	if len(candidates) == 0 {
		return nil
	}
	if near := show.Only(candidates, f.isBesideStacks); len(near) > 0 {
		candidates = near
	}
	stacks := show.Each(candidates, func(files []string) Stack {
		return f.removed(Seen{Name: name, Directory: path.Dir(files[0])}, files, true)
	})
	stack := stacks[0]
	for _, other := range stacks[1:] { // nothing tells the original from its copies
		stack.Directory, stack.Removal.Directory, stack.Ports = "", "", []string{}
		stack.Removal.Files = slices.Concat(stack.Removal.Files, other.Removal.Files)
		stack.Addresses, stack.Doubt = slices.Concat(stack.Addresses, other.Addresses), cmp.Or(stack.Doubt, other.Doubt)
		stack.MayHideAddress, stack.HidesAddress = stack.MayHideAddress || other.MayHideAddress, stack.HidesAddress || other.HidesAddress
		stack.Claims = append(stack.Claims, show.Only(other.Claims, func(c Claim) bool { return !stack.claims(c.Port) })...)
	}
	return []Stack{stack}
}

// isBesideStacks reports whether a file's directory has the same parent as that of a stack with containers.
func (f Facts) isBesideStacks(files []string) bool {
	return slices.ContainsFunc(f.Containers, func(c model.Container) bool {
		return isService(c) && path.Dir(model.CleanPath(c.WorkingDir)) == path.Dir(path.Dir(files[0]))
	})
}

// hasImagesOf reports whether the machine has each image that a project is known to need, and at least one.
func (f Facts) hasImagesOf(name string, p stackfiles.Project) (hasAny bool) {
	for _, service := range p.Services.Value {
		switch {
		case !service.Image.IsKnown:
		case service.Image.Value == "" && (f.hasImage(name+"-"+service.Name) || f.hasImage(name+"_"+service.Name)), f.hasImage(service.Image.Value):
			hasAny = true
		case service.HasProfiles.IsKnown && !service.HasProfiles.Value && !service.MayHaveNoContainer:
			return false
		}
	}
	return hasAny
}

func (f Facts) hasImage(name string) bool {
	wanted, isValid := imagetags.ParseReference(name)
	if wanted.Digest != "" { // which Docker then goes by
		wanted.Tag = ""
	}
	return isValid && slices.ContainsFunc(f.Files.Images.Value, func(image stackfiles.Image) bool {
		return slices.ContainsFunc(slices.Concat(image.Tags, image.Digests), func(present string) bool {
			reference, _ := imagetags.ParseReference(present) // an invalid one equals none
			return reference == wanted
		})
	})
}

// removed describes a stack from its past and its files. Its ports are those that it had, if it was seen.
func (f Facts) removed(seen Seen, files []string, areFound bool) Stack {
	s := Stack{
		Stack:   description.Stack{Name: seen.Name, State: model.StackRemoved, Ports: []string{}, Directory: seen.Directory},
		Removal: &model.StackRemoval{Directory: seen.Directory, Files: files, FilesUnchecked: !areFound, Volumes: f.volumesOf(seen)},
		Former:  seen.Members, IsCompared: true,
	}
	if !seen.LastSeen.IsZero() {
		s.Removal.LastSeenAt = show.At(seen.LastSeen.Unix())
	}
	for _, m := range seen.Members {
		s.Images, s.Addresses = show.AppendOnce(s.Images, m.Image), append(s.Addresses, m.Addresses...)
		for _, port := range m.Ports {
			s.Ports, s.Claims = show.AppendOnce(s.Ports, port.OnHost()), append(s.Claims, Claim{Service: m.Service, Port: port, Reason: TakenDown})
		}
		if m.HostNetwork {
			s.Doubt = RemovedUsesHost
		}
	}
	p := f.Files.Project(files...)
	s.note(p.Services.Value)
	isAsSeen := areFound && seen.Members != nil && !f.isEditedAfter(files, seen.LastSeen)
	arePortsKnown := p.Services.IsKnown
	for _, service := range p.Services.Value {
		s.claim(service, TakenDown, func(model.ContainerPort) bool { return false })
		if service.HasProfiles.Value {
			continue
		}
		arePortsKnown = arePortsKnown && service.Ports.IsKnown && len(service.DefaultPorts) == 0
		if service.UsesHostNetwork.Value {
			s.Doubt = RemovedUsesHost
		}
		for _, port := range service.Ports.Value {
			if seen.Members == nil && service.HasProfiles.IsKnown {
				s.Ports = show.AppendOnce(s.Ports, portOf(port).OnHost())
			}
		}
	}
	if !arePortsKnown && !isAsSeen {
		s.Doubt = RemovedNotRead
	}
	if areFound && !isAsSeen {
		s.doubtAddresses(p)
	}
	s.Removal.Images = s.Images
	return s
}

// volumesOf is nil if the volumes were not read.
func (f Facts) volumesOf(seen Seen) []string {
	if !f.Files.Volumes.IsKnown {
		return nil
	}
	names := []string{}
	for _, v := range f.Files.Volumes.Value {
		if v.Project == seen.Name || slices.ContainsFunc(seen.Members, func(m Member) bool { return slices.Contains(m.AnonymousVolumes, v.Name) }) {
			names = append(names, v.Name)
		}
	}
	slices.Sort(names)
	return names
}

// Published reports whether a removed stack is known to have had a TCP port of its machine.
func (s Stack) Published(number int) bool {
	has := func(p model.ContainerPort) bool { return p.Has(number, "tcp") }
	if s.Former != nil {
		return slices.ContainsFunc(s.Former, func(m Member) bool { return slices.ContainsFunc(m.Ports, has) })
	}
	return slices.ContainsFunc(s.Claims, func(c Claim) bool { return has(c.Port) && slices.Contains(s.Ports, c.Port.OnHost()) })
}

// Had reports whether a removed stack was seen with a container.
func (s Stack) Had(container string) bool {
	return slices.ContainsFunc(s.Former, func(m Member) bool { return m.Name == container })
}

// ServiceNames returns those of its files, and those that it had before it was taken down.
func (s Stack) ServiceNames() []string {
	return slices.Concat(s.services, show.Each(s.Former, func(m Member) string { return m.Service }))
}
