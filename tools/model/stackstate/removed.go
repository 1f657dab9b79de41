package stackstate

import (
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
	f.images = imagesIn(f.Files.Images.Value)
	live, isTaken := map[string]bool{}, map[string]bool{}
	for name, members := range model.Projects(slices.Concat(f.Containers, f.Others)) {
		live[name] = true
		for _, file := range filesOf(f.located(members)) {
			isTaken[f.Files.RealPath(file)] = true
		}
	}
	isFree := func(file string) bool { return !isTaken[f.Files.RealPath(file)] }
	// A stack that was seen is never matched with another file, or an example would revive it.
	isSettled, isOfSeen := map[string]bool{}, map[string]bool{}
	for _, seen := range f.Seen {
		seen, files := f.find(seen)
		isSettled[seen.Name] = files.IsKnown || seen.FilesGone
		for _, file := range files.Value {
			isOfSeen[f.Files.RealPath(file)] = true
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
	for name, candidates := range f.filesOfVolumes() {
		candidates = show.Only(candidates, func(files []string) bool { return isFree(files[0]) && !isOfSeen[files[0]] })
		if !live[name] && !isSettled[name] {
			stacks = append(stacks, f.infer(name, candidates)...)
		}
	}
	sortByName(stacks)
	return stacks
}

// filesOfVolumes maps each stack that has a volume to the lists of files that would give a project its name. Where a
// file does not show its name, that of its directory counts.
func (f Facts) filesOfVolumes() map[string][][]string {
	hasVolume, candidates := map[string]bool{}, map[string][][]string{}
	for _, v := range f.Files.Volumes.Value {
		hasVolume[v.Project] = v.Project != ""
	}
	for _, file := range f.Files.Files {
		directory := path.Dir(file.Path)
		main := f.firstIn(directory, defaultNames)
		if file.IsCompose == stackfiles.Known(false) || !slices.Contains(main, file.Path) && (file.Name.Value == "" || main != nil) {
			continue
		}
		files := f.withOverride([]string{file.Path})
		if name := projectName(f.Files.Project(files...), directory); hasVolume[name] {
			candidates[name] = append(candidates[name], files)
		}
	}
	return candidates
}

// Checked returns the stacks that were seen, with what the search has shown of their files.
func (f Facts) Checked() []Seen {
	projects := model.Projects(f.Containers)
	return show.Each(f.Seen, func(seen Seen) Seen {
		if members := projects[seen.Name]; members != nil {
			services := show.Only(f.located(members), func(m model.Container) bool { return isService(m) && len(m.ConfigFiles) > 0 })
			seen.OptionalInputs, seen.Versions = f.optionalInputs(seen.OptionalInputs, services), f.versions(seen.Versions, services)
		} else if _, files := f.find(seen); files.IsKnown {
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
		seen.EnvFiles = show.Each(seen.EnvFiles, below(root))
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

// infer returns a stack that no call has seen, from the files that have the name of a volume's stack. A file that
// needs an image which the machine lacks counts only beside running stacks, since it may be an example.
func (f Facts) infer(name string, candidates [][]string) []Stack {
	candidates = show.Only(candidates, func(files []string) bool {
		return f.isBesideStacks(files) || !f.lacksImageOf(name, f.Files.Project(files...))
	})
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
		stack.Addresses = slices.Concat(stack.Addresses, other.Addresses)
		stack.Doubts, stack.inputs = stack.Doubts.with(other.Doubts), slices.Concat(stack.inputs, other.inputs)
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

// lacksImageOf reports whether a project is known to need an image that the machine does not have.
func (f Facts) lacksImageOf(name string, p stackfiles.Project) bool {
	return slices.ContainsFunc(p.Services.Value, func(s stackfiles.Service) bool {
		isNeeded := s.Image.IsKnown && s.HasProfiles == stackfiles.Known(false) && !s.MayHaveNoContainer
		if s.Image.Value == "" {
			return isNeeded && !f.hasImage(name+"-"+s.Name) && !f.hasImage(name+"_"+s.Name)
		}
		return isNeeded && !f.hasImage(s.Image.Value)
	})
}

func (f Facts) hasImage(name string) bool {
	wanted, isValid := imagetags.ParseReference(name)
	byTag, byDigest := wanted, wanted
	byTag.Digest, byDigest.Tag = "", ""
	return isValid && (wanted.Tag != "" && f.images[byTag] || wanted.Digest != "" && f.images[byDigest])
}

// imagesIn returns the tags and digests of some images.
func imagesIn(images []stackfiles.Image) map[imagetags.Reference]bool {
	present := map[imagetags.Reference]bool{}
	for _, image := range images {
		for _, name := range slices.Concat(image.Tags, image.Digests) {
			reference, isValid := imagetags.ParseReference(name)
			present[reference] = isValid
		}
	}
	return present
}

// nextPorts returns the ports that a former container would get if its stack were brought up. Those are the
// ones that it had, unless its files show all of them, and one has changed.
func nextPorts(m Member, p stackfiles.Project) []model.ContainerPort {
	service := serviceIn(p, m.Service)
	if service == nil || p.HasInclude {
		return m.Ports
	}
	areAllRead := service.Ports.IsKnown && len(service.DefaultPorts) == 0
	inFiles := inRanges(show.Each(service.Ports.Value, portOf))
	if !areAllRead || slices.Equal(mappings(inFiles), mappings(m.Ports)) {
		return m.Ports
	}
	return inFiles
}

// removed describes a stack from its past and its files.
func (f Facts) removed(seen Seen, files []string, areFound bool) Stack {
	s := Stack{
		Stack:   description.RemovedStack(seen.Name, seen.Directory),
		Removal: &model.StackRemoval{Directory: seen.Directory, Files: files, FilesUnchecked: !areFound, Volumes: f.volumesOf(seen)},
		Former:  seen.Members, IsCompared: true,
	}
	if !seen.LastSeen.IsZero() {
		s.Removal.LastSeenAt = show.At(seen.LastSeen.Unix())
	}
	p := f.Files.Project(files...)
	usesHost := false
	for _, m := range seen.Members {
		s.Images, s.Addresses = show.AppendOnce(s.Images, m.Image), append(s.Addresses, m.Addresses...)
		for _, port := range nextPorts(m, p) {
			s.Ports, s.Claims = show.AppendOnce(s.Ports, port.OnHost()), append(s.Claims, Claim{Service: m.Service, Port: port, Reason: TakenDown})
		}
		usesHost = usesHost || m.HostNetwork
	}
	s.note(p.Services.Value)
	for _, service := range p.Services.Value {
		s.claim(service, f.found(files), TakenDown, func(model.ContainerPort) bool { return false })
		usesHost = usesHost || service.UsesHostNetwork.Value && !service.HasProfiles.Value
		if seen.Members == nil && service.HasProfiles == stackfiles.Known(false) {
			for _, port := range inRanges(show.Each(service.Ports.Value, portOf)) {
				s.Ports = show.AppendOnce(s.Ports, port.OnHost())
			}
		}
	}
	inputs := f.projectInputs(seen.Directory, files, seen.EnvFiles)
	hasService := func(name string) bool {
		return seen.Members == nil || slices.ContainsFunc(seen.Members, func(m Member) bool { return m.Service == name })
	}
	st := standing{isEdited: seen.Members == nil || lastEdit(inputs).After(seen.AppliedAt), hasFixedAddress: len(s.Addresses) > 0}
	s.inputs = inputs
	s.Doubts = f.doubtsAbout(inputs, st.withIdleServices(inputs, hasService))
	if s.AddressDoubt.Cause == ValueNotRead && s.AddressScope == DockerLANs { // its network may have gone with it
		s.AddressScope = AnyNetwork
	}
	main := f.withChecks(append(slices.Clip(inputs), input{File: stackfiles.File{Path: seen.Directory}}))[0] // it may have named no file
	if usesHost && !main.isChecked {
		s.PortDoubt = Doubt{UsesHostNetwork, main.Path}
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
