package stackfiles

import "slices"

// Project merges files as Compose does for "-f FIRST -f SECOND". If one was not found or not understood,
// nothing is known.
func (s Search) Project(paths ...string) (merged Project) {
	for i, path := range paths {
		file, _ := s.File(path)
		switch {
		case len(file.Services.Value) == 0:
			return Project{}
		case i == 0:
			merged = file.Project
		default:
			merged = merged.overriddenBy(file.Project)
		}
	}
	return merged
}

func (p Project) overriddenBy(later Project) Project {
	if later.Name != Known("") {
		p.Name = later.Name
	}
	services := slices.Clone(p.Services.Value)
	if later.HasInclude { // an included file can override any of them
		for i, service := range services {
			services[i] = service.overriddenBy(Service{MayHaveNoContainer: true})
		}
	}
	for _, service := range later.Services.Value {
		i := slices.IndexFunc(services, func(s Service) bool { return s.Name == service.Name })
		switch {
		case i >= 0:
			services[i] = services[i].overriddenBy(service)
		case p.HasInclude: // an included file may have it
			services = append(services, Service{Name: service.Name, MayHaveNoContainer: true}.overriddenBy(service))
		default:
			services = append(services, service)
		}
	}
	p.HasInclude = p.HasInclude || later.HasInclude
	p.Services = Fact[[]Service]{services, p.Services.IsKnown && later.Services.IsKnown}
	return p
}

// overriddenBy takes into account that what is unknown in the later file may be !reset or !override.
func (s Service) overriddenBy(later Service) Service {
	if later.Image != Known("") {
		s.Image = later.Image
	}
	if later.HasProfiles != Known(false) {
		s.HasProfiles = later.HasProfiles
	}
	if later.setsNetworkMode || later.UsesHostNetwork != Known(false) {
		s.UsesHostNetwork = later.UsesHostNetwork
	}

	s.DefaultPorts = slices.Concat(s.DefaultPorts, later.DefaultPorts)
	if later.Ports.IsKnown {
		s.Ports.Value = distinct(slices.Concat(s.Ports.Value, later.Ports.Value))
	} else {
		s.Ports, s.DefaultPorts = later.Ports, slices.Concat(s.DefaultPorts, s.Ports.Value)
	}

	// The names of networks stay on the host, so a later address may replace any earlier one.
	if !later.Addresses.IsKnown || len(later.Addresses.Value) > 0 {
		hadNone := s.Addresses.IsKnown && len(s.Addresses.Value) == 0
		s.Addresses = later.Addresses
		s.Addresses.IsKnown = s.Addresses.IsKnown && hadNone
	}
	s.MayHaveNoContainer = s.MayHaveNoContainer || later.MayHaveNoContainer
	s.HasUnreadAddress = s.HasUnreadAddress || later.HasUnreadAddress
	s.Inherits = s.Inherits || later.Inherits
	return s
}
