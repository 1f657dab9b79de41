package stackstate

import (
	"cmp"
	"slices"
	"strings"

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
		c.unknown(model.UnknownWithoutFiles, "")
		if runs := show.Only(members, isRun); len(runs) > 0 {
			c.findClaims(c.withOverride(filesOf(runs)))
			c.doubt(c.inputsOf(runs), runs, true)
		}
	}
	c.findLeftovers()
	for _, beside := range byDirectory(c.services) {
		inputs := c.inputsOf(beside)
		c.compareTimes(inputs, beside)
		c.findLostInputs(inputs, beside)
		c.doubt(inputs, beside, c.mayBeEdited(inputs, beside))
	}
	if len(c.Differences) > 0 {
		c.Unknown = nil
	}
	if c.Unknown == nil {
		c.Differs = new(len(c.Differences) > 0)
	}
	isByTime := func(d model.StackDifference) int { return model.BoolInt(d.Kind == model.DiffersByTime) }
	show.Sort(c.Differences, func(a, b model.StackDifference) int {
		return cmp.Or(isByTime(a)-isByTime(b), strings.Compare(string(a.Kind), string(b.Kind)), strings.Compare(a.Service, b.Service))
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
	var agreed, all []model.StackDifference
	readings := c.readings(same)
	for i, files := range readings {
		found := c.differences(c.Files.Project(files...), same)
		if i == 0 {
			agreed = found
		}
		agreed, all = show.Only(agreed, func(d model.StackDifference) bool { return slices.Contains(found, d) }), append(all, found...)
		c.findClaims(files)
	}
	if slices.ContainsFunc(all, func(d model.StackDifference) bool { return !slices.Contains(agreed, d) }) {
		widest := readings[len(readings)-1]
		c.IsCompared = false
		c.unknown(model.UnknownByOverride, widest[len(widest)-1])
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
		switch service := serviceIn(p, m.Service); {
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

// findLeftovers adds the containers that were made from other files than the newest one, if its files lack their service.
func (c *comparison) findLeftovers() {
	dated := show.Only(c.services, c.isDated)
	if len(dated) == 0 {
		return
	}
	newest := slices.MaxFunc(dated, byCreation)
	current := filesOf([]model.Container{newest})
	services := servicesOf(c.inputsOf([]model.Container{newest}))
	for _, m := range c.services {
		former := show.Only(filesOf([]model.Container{m}), func(file string) bool { return !slices.Contains(current, file) })
		if len(former) == 0 || !services.IsKnown || slices.Contains(services.Value, m.Service) || c.isDated(m) && byCreation(m, newest) >= 0 {
			continue
		}
		c.Differences = slices.DeleteFunc(c.Differences, func(d model.StackDifference) bool { return d.Service == m.Service })
		c.Differences = append(c.Differences, model.StackDifference{Kind: model.DiffersByOrphan, Service: m.Service, File: former[0]})
	}
}

// findClaims adds the ports in some files that the stack's containers lack.
func (c *comparison) findClaims(files []string) {
	p := c.Files.Project(files...)
	c.note(p.Services.Value)
	var published []model.ContainerPort
	for _, m := range c.Members {
		if published = append(published, m.HostPorts()...); isService(m) { // Docker publishes only one port of a range, and none on a macvlan network
			published = append(published, m.ConfiguredPorts()...)
		}
	}
	isPublished := func(port model.ContainerPort) bool {
		return slices.ContainsFunc(published, func(own model.ContainerPort) bool { return covers(own, port) })
	}
	for _, service := range p.Services.Value {
		reason := NotApplied
		if c.containersOf(service.Name) == nil {
			reason = NoContainer
		}
		c.claim(service, c.found(files), reason, isPublished)
	}
}
