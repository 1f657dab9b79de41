package stackstate

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/imagetags"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// A comparison holds a stack that has containers against its files.
type comparison struct {
	Facts
	Stack
	// services are the members that "compose up" has made.
	services []model.Container
}

func (f Facts) compare(name string, members []model.Container) Stack {
	c := comparison{Facts: f, Stack: Stack{Stack: description.StackOf(name, members), Members: members}}
	c.services = show.Only(members, func(m model.Container) bool { return isService(m) && len(m.ConfigFiles) > 0 })
	c.IsCompared, c.MissingFiles = len(c.services) > 0, f.missingFiles(members)
	for _, same := range show.Groups(c.services, func(m model.Container) string { return strings.Join(m.ConfigFiles, ",") }) {
		c.compareFiles(same)
	}
	if len(c.services) == 0 { // "compose down" leaves the containers of "compose run"
		if runs := show.Only(members, isRun); len(runs) > 0 {
			files := c.withOverride(filesOf(runs))
			c.findClaims(files, c.Files.Project(files...), runs)
		}
	}
	if len(c.Differences) == 0 {
		c.findNewerFiles()
	}
	show.Sort(c.Differences, func(a, b model.StackDifference) int {
		return cmp.Or(strings.Compare(string(a.Kind), string(b.Kind)), strings.Compare(a.Service, b.Service))
	})
	return c.Stack
}

// isRun reports whether "compose run" has made a container from files that may still exist.
func isRun(m model.Container) bool {
	wasRun := m.OneOff && len(m.ConfigFiles) > 0
	m.OneOff = false
	return wasRun && isService(m)
}

// readings returns the lists of files that may describe some containers. Compose does not renew the labels of a
// container that it can keep, so those of its neighbours count too, and so does an override that none of them names.
func (c *comparison) readings(same []model.Container) [][]string {
	beside := show.Only(c.services, func(m model.Container) bool { return m.WorkingDir == same[0].WorkingDir })
	return slices.CompactFunc([][]string{filesOf(same), filesOf(beside), c.withOverride(filesOf(beside))}, slices.Equal)
}

// compareFiles takes containers with the same files, and keeps the differences on which all readings agree.
func (c *comparison) compareFiles(same []model.Container) {
	var agreed []model.StackDifference
	for i, files := range c.readings(same) {
		project := c.Files.Project(files...)
		found := c.differences(project, same)
		if i == 0 {
			agreed = found
		}
		for _, d := range found {
			c.IsCompared = c.IsCompared && slices.Contains(agreed, d)
		}
		before := len(agreed)
		agreed = show.Only(agreed, func(d model.StackDifference) bool { return slices.Contains(found, d) })
		c.IsCompared = c.IsCompared && len(agreed) == before
		c.findClaims(files, project, same)
	}
	for _, d := range agreed {
		if !slices.Contains(c.Differences, d) { // as for each replica
			c.Differences = append(c.Differences, d)
		}
	}
}

// differences clears IsCompared for each fact that is unknown.
func (c *comparison) differences(p stackfiles.Project, same []model.Container) (found []model.StackDifference) {
	isSure := func(yes bool) bool {
		c.IsCompared = c.IsCompared && yes
		return yes
	}
	isSure(p.Services.IsKnown)
	for _, m := range same {
		service := serviceIn(p, m.Service)
		switch {
		case service == nil && p.Services.IsKnown:
			found = append(found, model.StackDifference{Kind: model.DiffersByOrphan, Service: m.Service})
		// Podman completes short names by its own rules, and gives the ports of a pod to each of its containers.
		case service != nil && isSure(m.Told != nil && m.Runtime == ""):
			image, isImageKnown := imageDifference(*service, m)
			ports, arePortsKnown := portDifference(*service, m, p.HasInclude)
			isSure(isImageKnown && arePortsKnown)
			found = slices.Concat(found, image, ports)
		}
	}
	// A stack that has moved keeps containers whose labels name the old copy of its file.
	hasOneDirectory := !slices.ContainsFunc(c.services, func(m model.Container) bool { return m.WorkingDir != same[0].WorkingDir })
	for _, service := range p.Services.Value {
		if c.containersOf(service.Name) != nil || service.HasProfiles.Value || service.MayHaveNoContainer {
			continue
		}
		if isSure(c.IsWhole && hasOneDirectory && p.Services.IsKnown && service.HasProfiles.IsKnown && !service.Inherits) {
			found = append(found, model.StackDifference{Kind: model.DiffersByMissing, Service: service.Name})
		}
	}
	return found
}

// containersOf includes the hook that keeps a service from being created, but no container of "compose run".
func (c *comparison) containersOf(service string) []model.Container {
	return show.Only(c.Members, func(m model.Container) bool { return m.Service == service && (!m.OneOff || m.Hook != "") })
}

func imageDifference(service stackfiles.Service, m model.Container) (found []model.StackDifference, isKnown bool) {
	if !service.Image.IsKnown || service.Image.Value == "" { // a built image has no name to compare
		return nil, service.Image.IsKnown
	}
	wanted, isWantedValid := imagetags.ParseReference(service.Image.Value)
	actual, isActualValid := imagetags.ParseReference(m.Told.Image)
	switch {
	case !isWantedValid || !isActualValid:
		return nil, false
	case wanted == actual, wanted.Digest != "" && wanted.Digest == actual.Digest:
		return nil, true
	case wanted.Registry == actual.Registry && wanted.Repository == actual.Repository && wanted.Tag == actual.Tag && (wanted.Digest == "" || actual.Digest == ""):
		return nil, false // the tag may stand for that digest
	}
	return []model.StackDifference{{Kind: model.DiffersByImage, Service: m.Service, InFile: service.Image.Value, InContainer: show.Clean(m.Told.Image)}}, true
}

// portDifference goes by the ports that a container was made with, since Docker publishes none on an internal or
// macvlan network.
func portDifference(service stackfiles.Service, m model.Container, hasInclude bool) (found []model.StackDifference, isKnown bool) {
	if m.HostNetwork || strings.HasPrefix(m.NetworkMode, "container:") { // which ignore them
		return nil, service.Ports.IsKnown && len(service.Ports.Value) == 0
	}
	wanted, actual := mappings(show.Each(service.Ports.Value, portOf)), mappings(m.ConfiguredPorts())
	onlyInFile, onlyInContainer := without(wanted, actual), without(actual, wanted)
	if isKnown = service.Ports.IsKnown && len(service.DefaultPorts) == 0 && !hasInclude; !isKnown {
		onlyInContainer = nil
	}
	if len(onlyInFile)+len(onlyInContainer) == 0 {
		return nil, isKnown
	}
	return []model.StackDifference{{Kind: model.DiffersByPort, Service: m.Service, InFile: show.Few(onlyInFile), InContainer: show.Few(onlyInContainer)}}, isKnown
}

// mappings writes each port of a range by itself, and an address only if it is not that of all interfaces.
func mappings(ports []model.ContainerPort) (texts []string) {
	for _, p := range ports {
		for _, address := range p.Addresses {
			for offset := range max(p.ContainerPortEnd-p.ContainerPort, 0) + 1 {
				one := model.ContainerPort{Protocol: p.Protocol, ContainerPort: p.ContainerPort + offset, HostPort: p.HostPort + offset, Addresses: []string{address}, Published: true}
				if p.Ephemeral {
					one.HostPort, one.HostPortEnd = p.HostPort, p.HostPortEnd
				}
				texts = append(texts, one.Text())
			}
		}
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}

// without takes sorted lists.
func without(all, others []string) []string {
	return show.Only(all, func(text string) bool {
		_, isShared := slices.BinarySearch(others, text)
		return !isShared
	})
}

// findNewerFiles goes by the newest container, because Compose replaces only those that an edit concerns.
func (c *comparison) findNewerFiles() {
	isUndated := func(m model.Container) bool { return createdAt(m).IsZero() }
	for _, beside := range show.Groups(c.services, func(m model.Container) string { return m.WorkingDir }) {
		if slices.ContainsFunc(beside, isUndated) {
			c.IsCompared = false
			continue
		}
		newest := slices.MaxFunc(show.Each(beside, createdAt), time.Time.Compare)
		for _, name := range c.withOverride(filesOf(beside)) {
			if file, _ := c.Files.File(name); file.ModifiedAt.After(newest) {
				c.Differences = append(c.Differences, model.StackDifference{Kind: model.DiffersByTime, File: name, ModifiedAt: show.At(file.ModifiedAt.Unix())})
			}
		}
	}
}

// findClaims adds the ports in some files that the stack's containers lack.
func (c *comparison) findClaims(files []string, p stackfiles.Project, same []model.Container) {
	c.note(p.Services.Value)
	isPublished := func(port model.ContainerPort) bool {
		return slices.ContainsFunc(c.Members, func(m model.Container) bool {
			ports := m.HostPorts()
			if isService(m) { // Docker publishes only one port of a range, and none on a macvlan network
				ports = slices.Concat(ports, m.ConfiguredPorts())
			}
			return slices.ContainsFunc(ports, func(own model.ContainerPort) bool { return covers(own, port) })
		})
	}
	for _, service := range p.Services.Value {
		own := c.containersOf(service.Name)
		if own == nil {
			c.claim(service, NoContainer, isPublished)
		} else {
			if !c.isEditedSince(files, own) { // so its variables have had their say
				service.DefaultPorts = nil
			}
			c.claim(service, NotApplied, isPublished)
		}
		isPending := own == nil && !service.HasProfiles.Value || c.isEditedSince(files, own)
		if isPending && (!service.Ports.IsKnown || len(service.DefaultPorts) > 0) {
			c.Doubt = EditNotRead
		}
	}
	if c.isEditedAfter(files, slices.MaxFunc(show.Each(same, createdAt), time.Time.Compare)) {
		c.doubtAddresses(p)
	}
	switch isUnread := func(file string) bool { return !c.has(file) && !c.Files.Lacks(file) }; {
	case !same[0].HasManagerPaths && slices.ContainsFunc(files, isUnread):
		c.Doubt = FileNotRead
	case !p.Services.IsKnown && c.isEditedSince(files, same):
		c.Doubt = EditNotRead
	}
}

// isEditedSince reports whether a file is newer than any of some containers.
func (f Facts) isEditedSince(files []string, containers []model.Container) bool {
	return slices.ContainsFunc(containers, func(m model.Container) bool { return f.isEditedAfter(files, createdAt(m)) })
}

func (f Facts) isEditedAfter(files []string, at time.Time) bool {
	return slices.ContainsFunc(files, func(name string) bool {
		file, _ := f.Files.File(name)
		return file.ModifiedAt.After(at)
	})
}
