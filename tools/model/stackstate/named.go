package stackstate

import (
	"path"
	"slices"

	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// A Naming is what the files of a machine name, whether or not they ever ran.
type Naming struct {
	// Files are the Compose files, and the env files that are beside one or among a stack's inputs.
	Files []stackfiles.File
	// Doubts are about a file of no known stack that the machine cannot filter.
	Doubts
}

// Naming takes the result of [Facts.Stacks].
func (f Facts) Naming(stacks []Stack) (n Naming) {
	isInput, isUsed, hasCompose := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, stack := range stacks {
		for _, in := range stack.inputs {
			isInput[in.Path] = true
		}
	}
	for _, file := range f.Files.Files {
		if file.HasServices || slices.ContainsFunc(file.References, func(r stackfiles.Reference) bool { return r.Kind == stackfiles.Included }) {
			hasCompose[path.Dir(file.Path)] = true
			for _, reference := range show.Only(file.References, func(r stackfiles.Reference) bool { return r.Path != "" }) {
				isUsed[path.Join(path.Dir(file.Path), reference.Path)] = true
			}
		}
	}
	n.AddressScope = DockerLANs
	for _, file := range f.Files.Files {
		if !file.IsEnv || hasCompose[path.Dir(file.Path)] || isUsed[file.Path] || isInput[file.Path] {
			n.Files = append(n.Files, file)
		}
		if !f.Files.LacksFilter || !file.HasServices || isInput[file.Path] {
			continue
		}
		if file.Ports.Coverage == stackfiles.Unfiltered {
			n.PortDoubt = Doubt{NoFilter, file.Path}
		}
		if file.Addresses.Coverage == stackfiles.Unfiltered {
			n.AddressDoubt = Doubt{NoFilter, file.Path}
			if file.DefinesLAN {
				n.AddressScope = AnyNetwork
			}
		}
	}
	return n
}
