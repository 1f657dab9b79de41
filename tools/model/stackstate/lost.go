package stackstate

import (
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// An OptionalInput is a file such as .env, of whose loss no label and no other file would tell. It is stored.
type OptionalInput struct {
	Path string `json:"path"`
	// Until is the time of the stack's newest container when the file was last found.
	Until time.Time `json:"until"`
}

// optionalInputs returns those that a stack has now, and the earlier ones that may have made one of its containers.
func (f Facts) optionalInputs(earlier []OptionalInput, services []model.Container) (all []OptionalInput) {
	for _, beside := range byDirectory(services) {
		until := createdAt(slices.MaxFunc(beside, byCreation))
		for _, in := range show.Only(f.untouchedInputs(beside), func(in input) bool { return in.isOptional && in.gap == "" }) {
			all = append(all, OptionalInput{in.Path, until})
		}
	}
	return append(all, show.Only(earlier, func(in OptionalInput) bool {
		return hasOlder(services, in.Until) && !slices.ContainsFunc(all, func(found OptionalInput) bool { return found.Path == in.Path })
	})...)
}

// findLostInputs takes containers with the same directory. Either an earlier call has seen the file, or the
// variables must have come from somewhere, or the directory has lost something.
func (c *comparison) findLostInputs(inputs []input, beside []model.Container) {
	if seen := model.Find(c.Seen, func(s Seen) bool { return s.Name == c.Name }); seen != nil {
		for _, in := range seen.OptionalInputs {
			if hasOlder(beside, in.Until) && c.Files.Lacks(in.Path) {
				c.unknown(model.UnknownByMissingFile, in.Path)
			}
		}
	}
	if hasSourceOfVariables(inputs, beside) {
		return
	}
	for _, in := range show.Only(inputs, func(in input) bool { return in.isCompose() && !in.isGuess }) {
		if in.NeedsVariables || in.role == ofServices && slices.ContainsFunc(in.Services.Value, c.hasOtherPortThanDefault) {
			c.unknown(model.UnknownWithoutEnv, in.Path)
		}
	}
	if c.mayHaveLostEnvFile(inputs, beside) {
		c.unknown(model.UnknownByDirectory, model.CleanPath(beside[0].WorkingDir))
	}
}

// mayHaveLostEnvFile is for a stack that no earlier call has seen, and whose variables can do without .env.
func (f Facts) mayHaveLostEnvFile(inputs []input, beside []model.Container) bool {
	_, wasSeen := f.seenVersion(filesOf(beside)[0], beside)
	hasVariables := slices.ContainsFunc(inputs, func(in input) bool { return in.isCompose() && in.HasVariables })
	if wasSeen || !hasVariables || hasSourceOfVariables(inputs, beside) {
		return false
	}
	return f.Files.LostEntryAt(model.CleanPath(beside[0].WorkingDir)).After(createdAt(slices.MinFunc(beside, byCreation)))
}

func hasSourceOfVariables(inputs []input, beside []model.Container) bool {
	return hasManagersVariables(beside[0]) || slices.ContainsFunc(inputs, func(in input) bool { return in.role == ofVariables })
}

// hasManagersVariables reports whether a program sets a stack's variables without an env file.
func hasManagersVariables(m model.Container) bool {
	const casaOS = "/var/lib/casaos"
	return m.Manager != "" || model.Below(m.WorkingDir, casaOS)
}

func (c *comparison) hasOtherPortThanDefault(service stackfiles.Service) bool {
	return slices.ContainsFunc(c.containersOf(service.Name), func(m model.Container) bool {
		own := m.ConfiguredPorts()
		isLacking := func(p stackfiles.Port) bool {
			return !slices.ContainsFunc(own, func(port model.ContainerPort) bool { return port.Has(p.Published, string(p.Protocol)) })
		}
		return len(own) > 0 && slices.ContainsFunc(service.DefaultPorts, isLacking)
	})
}
