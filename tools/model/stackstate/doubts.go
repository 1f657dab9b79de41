package stackstate

import (
	"cmp"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// A stack's containers show which ports and addresses it has. Its files show which it will take at the next
// "compose up". A doubt arises where the files may say more than the containers, and could not be read in full.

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
	// File is the one that was not read in full, or the symlink or mount point before it.
	File string
}

// A DoubtCause is the kind of a [Doubt].
type DoubtCause int

// The causes.
const (
	NoDoubt DoubtCause = iota
	NoSearch
	FileOutsideSearch
	FileBehindStop
	FileOnOtherDisk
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

// A Value is a kind of thing that files take from their machine or its network.
type Value string

// Each constant is the phrase that messages use.
const (
	Port    Value = "a port"
	Address Value = "a fixed address"
)

// coverage says how far a file's values of one kind were read.
func (in input) coverage(v Value) stackfiles.Coverage {
	return show.Either(v == Port, in.Ports.Coverage, in.Addresses.Coverage)
}

func (in input) hasValues(v Value) bool {
	return show.Either(v == Port, len(in.Ports.Values), len(in.Addresses.Values)) > 0
}

// isOutOfReach reports whether a file may exist, but was not found.
func (in input) isOutOfReach() bool { return in.gap != "" && in.gap != model.UnknownByMissingFile }

// A standing says how far a stack's containers, present or remembered, still speak for its files.
type standing struct {
	// isEdited is set if an input may be newer than a container.
	isEdited bool
	// hasIdlePort is set if a service that may never have had a container has a port that was not read, and
	// hasIdleAddress likewise.
	hasIdlePort, hasIdleAddress bool
	hasFixedAddress             bool
}

// withIdleServices notes the unread values of the services for which hasRun is false.
func (st standing) withIdleServices(inputs []input, hasRun func(service string) bool) standing {
	for _, in := range show.Only(inputs, func(in input) bool { return in.role == ofServices && !in.isGuess }) {
		if hasUnknownServices := !in.IsCompose.Value && in.NamesProfiles; hasUnknownServices {
			st.hasIdlePort, st.hasIdleAddress = true, true
		}
		for _, s := range show.Only(in.Services.Value, func(s stackfiles.Service) bool { return !hasRun(s.Name) }) {
			st.hasIdlePort = st.hasIdlePort || !s.Ports.IsKnown
			st.hasIdleAddress = st.hasIdleAddress || !s.Addresses.IsKnown
		}
	}
	return st
}

// doubt takes containers with the same directory. The files in another machine's Portainer change only when it deploys them.
func (c *comparison) doubt(inputs []input, beside []model.Container, isEdited bool) {
	c.inputs = append(c.inputs, inputs...)
	if beside[0].HasManagerPaths {
		return
	}
	hasFixedAddress := slices.ContainsFunc(beside, func(m model.Container) bool { return m.Told != nil && memberOf(m).Addresses != nil })
	hasRun := func(service string) bool { return c.containersOf(service) != nil }
	st := standing{isEdited: isEdited, hasFixedAddress: hasFixedAddress}.withIdleServices(inputs, hasRun)
	c.Doubts = c.Doubts.with(c.doubtsAbout(inputs, st))
}

// doubtsAbout applies three rules to the inputs of a stack.
func (f Facts) doubtsAbout(inputs []input, st standing) Doubts {
	inputs = f.withChecks(inputs)
	lacksVariables := slices.ContainsFunc(inputs, func(in input) bool { return in.role == ofVariables && in.isOutOfReach() && !in.isChecked })
	d := Doubts{AddressScope: DockerLANs, outlastsUp: lacksVariables || st.hasIdlePort || st.hasIdleAddress}

	// 1. A Compose file that is out of reach may have gained a port at any time. Few files have a fixed address, so
	// that takes a further reason.
	unreached := model.Find(inputs, func(in input) bool { return in.isCompose() && in.isOutOfReach() && !in.isChecked })
	if unreached != nil {
		d.PortDoubt = f.doubtAboutFile(*unreached)
	}
	if st.isEdited || st.hasIdleAddress || st.hasFixedAddress {
		d.AddressDoubt = d.PortDoubt
	}

	// 2. Where the containers may be out of date, every value in the files must have been read.
	mayDiffer := st.isEdited || lacksVariables
	if mayDiffer || st.hasIdlePort {
		d.PortDoubt = cmp.Or(d.PortDoubt, f.unreadValue(inputs, Port))
	}
	if !mayDiffer && !st.hasIdleAddress {
		return d
	}
	d.AddressDoubt = cmp.Or(d.AddressDoubt, f.unreadValue(inputs, Address))

	// 3. An address in a variable decides the scope. Only a private one leaves an env file, so a public one may be
	// there although all else was read. If the files define a network, an unread one may be in any.
	withVariable := model.Find(inputs, func(in input) bool {
		return in.isCompose() && in.gap == "" && in.Addresses.Coverage < stackfiles.Literal && !in.isChecked
	})
	switch {
	case withVariable == nil:
	case d.AddressDoubt.Cause == NoDoubt:
		d.AddressDoubt, d.AddressScope = Doubt{ValueNotRead, withVariable.Path}, PublicLANs
	case definesLAN(inputs):
		d.AddressScope = AnyNetwork
	}
	return d
}

func definesLAN(inputs []input) bool {
	return slices.ContainsFunc(inputs, func(in input) bool { return in.DefinesLAN })
}

// unreadValue returns the doubt about one kind of value in the Compose files that were found.
func (f Facts) unreadValue(inputs []input, v Value) Doubt {
	files := show.Only(inputs, func(in input) bool { return in.isCompose() && in.gap == "" && !in.isChecked })
	if len(files) == 0 {
		return Doubt{}
	}
	worst := slices.MinFunc(files, func(a, b input) int { return cmp.Compare(a.coverage(v), b.coverage(v)) })
	if worst.coverage(v) == stackfiles.Literal {
		return Doubt{}
	}
	if doubt := f.unreadIn(worst, v); doubt.Cause != NoDoubt {
		return doubt
	}

	// What remains are variables whose values were read, if the env files were.
	isSet := false
	for _, env := range show.Only(inputs, func(in input) bool { return in.role == ofVariables && in.gap != model.UnknownByMissingFile }) {
		if doubt := f.unreadIn(env, v); doubt.Cause != NoDoubt && !env.isChecked {
			return doubt
		}
		isSet = isSet || env.hasValues(v) || env.isChecked
	}
	if isSetElsewhere := worst.coverage(v) == stackfiles.NeedsEnv && !isSet; isSetElsewhere { // by a shell or a manager
		return Doubt{ValueNotRead, worst.Path}
	}
	return Doubt{}
}

// unreadIn returns the doubt about a file that was not filtered, or that has a value in an unknown form.
func (f Facts) unreadIn(in input, v Value) Doubt {
	switch in.coverage(v) {
	case stackfiles.Unfiltered:
		return f.doubtAboutFile(in)
	case stackfiles.PartlyRead:
		return Doubt{ValueNotRead, in.Path}
	}
	return Doubt{}
}

// doubtAboutFile takes an input that was not found or not filtered.
func (f Facts) doubtAboutFile(in input) Doubt {
	switch {
	case in.gap == model.UnknownBehindStop && f.isOnOtherDisk(in.Path):
		return Doubt{FileOnOtherDisk, f.Files.StopBefore(in.Path)}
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
	case in.IsEnv:
		return Doubt{FileOutsideSearch, in.Path}
	case in.gap == model.UnknownByInputs:
		return Doubt{InputsNotRead, in.Path}
	}
	return Doubt{FileNotFiltered, in.Path}
}

// isOnOtherDisk reports whether only the rule to wake no disk has kept the search from a file.
func (f Facts) isOnOtherDisk(file string) bool {
	disk := f.Files.DiskOf(f.Files.RealPath(file))
	return disk != "" && slices.Contains(f.SparedDisks, disk)
}
