package stackstate

import (
	"cmp"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// Doubts say why a stack may take a port or an address that no file was seen to name.
type Doubts struct {
	PortDoubt, AddressDoubt Doubt
	AddressScope            Scope

	outlastsUp bool // no container that "compose up" makes would settle them
}

// with keeps the first doubt about ports, and the widest about addresses.
func (d Doubts) with(other Doubts) Doubts {
	d.PortDoubt, d.outlastsUp = cmp.Or(d.PortDoubt, other.PortDoubt), d.outlastsUp || other.outlastsUp
	if other.AddressDoubt.Cause != NoDoubt && (d.AddressDoubt.Cause == NoDoubt || other.AddressScope > d.AddressScope) {
		d.AddressDoubt, d.AddressScope = other.AddressDoubt, other.AddressScope
	}
	return d
}

// A Doubt is none if it has no cause.
type Doubt struct {
	Cause DoubtCause
	File  string
}

// A DoubtCause is the kind of a [Doubt].
type DoubtCause int

// The causes.
const (
	NoDoubt DoubtCause = iota
	NoSearch
	FileOutsideSearch
	FileBehindStop
	InputsNotRead
	LinkNotRead
	NoFilter
	FileNotFiltered
	ValueNotRead
	UsesHostNetwork
)

// A Scope is the networks in which a stack may take an unknown address.
type Scope int

// The scopes. Each includes those before it.
const (
	// PublicLANs are those of DockerLANs whose addresses never leave an env file.
	PublicLANs Scope = iota
	// DockerLANs are the macvlan and ipvlan networks that the machine's Docker has.
	DockerLANs
	// AnyNetwork is for files that define such a network.
	AnyNetwork
)

// Text says what was not read and how to change that. It takes "a port" or "an address", and [Stack.Remedy].
func (d Doubt) Text(value, remedy string) string {
	file, orRemedy := show.ID(d.File), show.If(remedy != "", ", or "+remedy)
	switch d.Cause {
	case NoSearch:
		return file + " was not read, as only the files of root's Docker are; check it yourself"
	case FileOutsideSearch:
		return file + " is not searched; move it to a place that is, such as /opt"
	case FileBehindStop:
		return "an input is behind the symlink or mount " + file + "; start the stack from a directory that is searched"
	case InputsNotRead:
		return "which further files " + file + " uses could not be read; name them by plain paths"
	case LinkNotRead:
		return file + " is a symlink to a file that is not searched; replace it with a copy, or link to a YAML or .env file in a place such as /opt"
	case NoFilter:
		return file + " may have " + value + ", and the machine's grep cannot filter it; install GNU grep"
	case FileNotFiltered:
		return file + " may have " + value + ", and could not be filtered; indent it by two spaces and keep to Compose's sections" + orRemedy
	case UsesHostNetwork:
		return "it was taken down, and uses the host's network; " + removedRemedy
	}
	return file + " has " + value + " whose value could not be read; write it out" + orRemedy
}

const removedRemedy = "bring the stack up, or move its files"

// Remedy is the step that settles a doubt without an edit, or "".
func (s Stack) Remedy() string {
	if s.Removal != nil {
		return show.Either(s.outlastsUp, "move its files", removedRemedy)
	}
	if s.outlastsUp {
		return ""
	}
	return dataloss.Of(s.Members, nil).GuardClause("recreate all the stack's services")
}

// doubt takes containers with the same directory. The files in another machine's Portainer change only when it deploys them.
func (c *comparison) doubt(inputs []input, beside []model.Container, isEdited bool) {
	if c.inputs = append(c.inputs, inputs...); beside[0].HasManagerPaths {
		return
	}
	hasFixedAddress := slices.ContainsFunc(beside, func(m model.Container) bool { return m.Told != nil && memberOf(m).Addresses != nil })
	idle := idleValues(inputs, func(service string) bool { return c.containersOf(service) != nil })
	c.Doubts = c.Doubts.with(c.doubtsAbout(inputs, isEdited, idle, hasFixedAddress))
}

// An idleness says which kinds of value are unread in a service that may never have had a container.
type idleness struct{ ports, addresses bool }

func idleValues(inputs []input, hasRun func(service string) bool) (idle idleness) {
	for _, in := range show.Only(inputs, func(in input) bool { return in.role == ofServices && !in.isGuess }) {
		if !in.IsCompose.Value && in.NamesProfiles {
			return idleness{true, true}
		}
		for _, s := range show.Only(in.Services.Value, func(s stackfiles.Service) bool { return !hasRun(s.Name) }) {
			idle = idleness{idle.ports || !s.Ports.IsKnown, idle.addresses || !s.Addresses.IsKnown}
		}
	}
	return idle
}

// doubtsAbout finds doubts where the inputs may say more than any container has shown. A Compose file or a file of
// variables that is out of reach may have been edited at any time.
// Few files have a fixed address, so that casts doubt on addresses only if the stack has one.
func (f Facts) doubtsAbout(inputs []input, isEdited bool, idle idleness, hasFixedAddress bool) (d Doubts) {
	d.AddressScope = DockerLANs
	if d.PortDoubt = f.unreached(inputs); isEdited || idle.addresses || hasFixedAddress {
		d.AddressDoubt = d.PortDoubt
	}
	isOutOfReach := slices.ContainsFunc(inputs, func(in input) bool {
		return in.role == ofVariables && in.gap != "" && in.gap != model.UnknownByMissingFile
	})
	d.outlastsUp = isOutOfReach || idle != idleness{}
	if isEdited || isOutOfReach || idle.ports {
		d.PortDoubt = cmp.Or(d.PortDoubt, f.uncovered(inputs, func(in input) (stackfiles.Coverage, int) { return in.Ports.Coverage, len(in.Ports.Values) }))
	}
	if !isEdited && !isOutOfReach && !idle.addresses {
		return d
	}
	d.AddressDoubt = cmp.Or(d.AddressDoubt, f.uncovered(inputs, func(in input) (stackfiles.Coverage, int) { return in.Addresses.Coverage, len(in.Addresses.Values) }))
	withVariable := model.Find(inputs, func(in input) bool {
		return in.isCompose() && in.gap == "" && in.Addresses.Coverage < stackfiles.Literal
	})
	switch {
	case d.AddressDoubt.Cause == NoDoubt && withVariable != nil:
		d.AddressDoubt, d.AddressScope = Doubt{ValueNotRead, withVariable.Path}, PublicLANs
	case withVariable != nil && slices.ContainsFunc(inputs, func(in input) bool { return in.DefinesLAN }):
		d.AddressScope = AnyNetwork
	}
	return d
}

// unreached returns the doubt about a Compose file that may exist, but was not found.
func (f Facts) unreached(inputs []input) Doubt {
	for _, in := range inputs {
		if in.isCompose() && in.gap != "" && in.gap != model.UnknownByMissingFile {
			return f.doubtAboutFile(in)
		}
	}
	return Doubt{}
}

// doubtAboutFile takes an input that was not found or not filtered.
func (f Facts) doubtAboutFile(in input) Doubt {
	switch {
	case in.gap == model.UnknownBehindStop:
		return Doubt{FileBehindStop, f.Files.StopBefore(in.Path)}
	case in.gap == model.UnknownOutsideSearch:
		return Doubt{FileOutsideSearch, in.Path}
	case in.gap == model.UnknownWithoutSearch:
		return Doubt{NoSearch, in.Path}
	case f.Files.LacksFilter:
		return Doubt{NoFilter, in.Path}
	case in.isUnreadLink():
		return Doubt{LinkNotRead, in.Path}
	case in.gap == model.UnknownByInputs:
		return Doubt{InputsNotRead, in.Path}
	}
	return Doubt{FileNotFiltered, in.Path}
}

// uncovered returns the doubt about one kind of value. mentions gives an input's coverage of it, and how many it names.
func (f Facts) uncovered(inputs []input, mentions func(input) (stackfiles.Coverage, int)) Doubt {
	least, leastIn := stackfiles.Literal, input{}
	for _, in := range inputs {
		if coverage, _ := mentions(in); in.isCompose() && in.gap == "" && coverage < least {
			least, leastIn = coverage, in
		}
	}
	switch least {
	case stackfiles.Literal:
		return Doubt{}
	case stackfiles.Unfiltered:
		return f.doubtAboutFile(leastIn)
	case stackfiles.PartlyRead:
		return Doubt{ValueNotRead, leastIn.Path}
	}
	values := 0
	for _, in := range show.Only(inputs, func(in input) bool { return in.role == ofVariables && in.gap != model.UnknownByMissingFile }) {
		coverage, count := mentions(in)
		switch values += count; coverage {
		case stackfiles.Unfiltered:
			return f.doubtAboutFile(in)
		case stackfiles.PartlyRead:
			return Doubt{ValueNotRead, in.Path}
		}
	}
	if least == stackfiles.NeedsEnv && values == 0 { // so a shell or a manager sets it
		return Doubt{ValueNotRead, leastIn.Path}
	}
	return Doubt{}
}
