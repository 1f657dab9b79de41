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

// mayHaveMade reports whether one of some containers is as old as those that the file was seen with.
func (in OptionalInput) mayHaveMade(members []model.Container) bool {
	return slices.ContainsFunc(members, func(m model.Container) bool { return !createdAt(m).After(in.Until) })
}

// optionalInputs returns those that a stack has now, and the earlier ones that may have made one of its containers.
func (f Facts) optionalInputs(earlier []OptionalInput, members []model.Container) (all []OptionalInput) {
	services := show.Only(f.located(members), func(m model.Container) bool { return isService(m) && len(m.ConfigFiles) > 0 })
	for _, beside := range show.Groups(services, func(m model.Container) string { return m.WorkingDir }) {
		until := createdAt(slices.MaxFunc(beside, byCreation))
		for _, in := range show.Only(f.inputsOf(beside), func(in input) bool { return in.isOptional && in.gap == "" }) {
			all = append(all, OptionalInput{in.Path, until})
		}
	}
	return append(all, show.Only(earlier, func(in OptionalInput) bool {
		return in.mayHaveMade(services) && !slices.ContainsFunc(all, func(found OptionalInput) bool { return found.Path == in.Path })
	})...)
}

// findLostInputs takes containers with the same directory. Either an earlier call has seen the file, or the
// variables must have come from somewhere.
func (c *comparison) findLostInputs(inputs []input, beside []model.Container) {
	if seen := model.Find(c.Seen, func(s Seen) bool { return s.Name == c.Name }); seen != nil {
		for _, in := range seen.OptionalInputs {
			if in.mayHaveMade(beside) && c.Files.Lacks(in.Path) {
				c.unknown(model.UnknownByMissingFile, in.Path)
			}
		}
	}
	if hasManagersVariables(beside[0]) || slices.ContainsFunc(inputs, func(in input) bool { return in.role == ofVariables }) {
		return
	}
	for _, in := range show.Only(inputs, func(in input) bool { return in.isCompose() && !in.isGuess }) {
		if in.NeedsVariables || in.role == ofServices && slices.ContainsFunc(in.Services.Value, c.hasOtherPortThanDefault) {
			c.unknown(model.UnknownWithoutEnv, in.Path)
		}
	}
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
