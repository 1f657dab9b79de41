package stackstate

import (
	"path"
	"regexp"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// A Naming is what the files of a machine name, whether or not they ever ran.
type Naming struct {
	// Files are the Compose files, and the env files that are beside or above one, or among a stack's inputs.
	Files []stackfiles.File
	// Doubts are about a file of no known stack that the machine cannot filter, or whose values are behind a symlink
	// or in variables that were not read.
	Doubts
}

// UnusedFileRemedy settles the doubts of a [Naming] without an edit.
const UnusedFileRemedy = "move the unused Compose file away"

// Naming takes the result of [Facts.Stacks].
func (f Facts) Naming(stacks []Stack) Naming {
	isInput := map[string]bool{}
	for _, stack := range stacks {
		for _, in := range stack.inputs {
			isInput[f.Files.RealPath(in.Path)] = true
		}
	}
	n := Naming{Files: f.namingFiles(isInput), Doubts: Doubts{AddressScope: DockerLANs}}
	hasUnreadLink := !f.Files.LacksFilter && slices.ContainsFunc(f.Files.Files, func(file stackfiles.File) bool { return input{File: file}.isUnreadLink() })
	hasUnreadValue := slices.ContainsFunc(f.Files.Files, func(file stackfiles.File) bool {
		return file.Ports.Coverage == stackfiles.PartlyRead || file.Addresses.Coverage == stackfiles.PartlyRead
	})
	envFiles := f.envFilesByDirectory()
	for _, file := range f.Files.Files {
		if isInput[file.Path] {
			continue
		}
		mayStartStack := isComposeFile(file) || slices.Contains(defaultNames, path.Base(file.Path))
		if mayStartStack && (hasUnreadLink || hasUnreadValue) {
			inputs := f.projectInputs(path.Dir(file.Path), []string{file.Path}, nil)
			if hasUnreadLink {
				n.Doubts = n.Doubts.with(doubtsAboutLinks(inputs))
			}
			n.Doubts = n.Doubts.with(doubtsAboutVariables(append(inputs, envFiles.around(file, inputs)...)))
		}
		if f.Files.LacksFilter && file.HasServices {
			n.doubtUnfiltered(file)
		}
	}
	return n
}

// namingFiles returns all YAML files, and the env files that may give a Compose file its values.
func (f Facts) namingFiles(isInput map[string]bool) []stackfiles.File {
	isReferred, isAboveCompose := map[string]bool{}, map[string]bool{}
	for _, file := range show.Only(f.Files.Files, isComposeFile) {
		for _, directory := range directoriesAbove(file.Path) {
			isAboveCompose[directory] = true
		}
		for _, reference := range file.References {
			if reference.Path != "" {
				isReferred[path.Join(path.Dir(file.Path), reference.Path)] = true
			}
		}
	}
	return show.Only(f.Files.Files, func(file stackfiles.File) bool {
		mayBeUsed := isAboveCompose[path.Dir(file.Path)] || isReferred[file.Path] || isInput[file.Path]
		return !file.IsEnv || mayBeUsed
	})
}

// doubtUnfiltered takes a Compose file on a machine whose grep cannot filter it.
func (n *Naming) doubtUnfiltered(file stackfiles.File) {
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

// directoriesAbove begins with the file's own.
func directoriesAbove(file string) (directories []string) {
	for directory := path.Dir(file); directory != "/" && directory != "."; directory = path.Dir(directory) {
		directories = append(directories, directory)
	}
	return directories
}

// envFiles holds those that an owner may pass to Compose with --env-file, by directory.
type envFiles map[string][]stackfiles.File

// templateName matches an env file that is only meant to be copied.
var templateName = regexp.MustCompile(`(?i)(^|[._-])(example|sample|template|tmpl|dist)($|[._-])`)

func (f Facts) envFilesByDirectory() envFiles {
	files := envFiles{}
	for _, file := range f.Files.Files {
		if file.IsEnv && !templateName.MatchString(path.Base(file.Path)) {
			files[path.Dir(file.Path)] = append(files[path.Dir(file.Path)], file)
		}
	}
	return files
}

// around returns the env files beside and above a Compose file, if one of its inputs has a variable without a
// default. Such a file cannot run unless something sets that.
func (files envFiles) around(file stackfiles.File, inputs []input) (found []input) {
	if !slices.ContainsFunc(inputs, func(in input) bool { return in.NeedsVariables }) {
		return nil
	}
	for _, directory := range directoriesAbove(file.Path) {
		for _, env := range files[directory] {
			found = append(found, input{File: env, role: ofVariables})
		}
	}
	return found
}

func isComposeFile(file stackfiles.File) bool { return file.HasServices || hasInclude(file) }

func hasInclude(file stackfiles.File) bool {
	return slices.ContainsFunc(file.References, func(r stackfiles.Reference) bool { return r.Kind == stackfiles.Included })
}

// doubtsAboutLinks takes the inputs of a file that never ran. Few files have a fixed address, so an unread Compose
// file casts no doubt on addresses.
func doubtsAboutLinks(inputs []input) (d Doubts) {
	d.AddressScope = DockerLANs
	if link := model.Find(inputs, func(in input) bool { return in.isCompose() && in.isUnreadLink() }); link != nil {
		d.PortDoubt = Doubt{LinkNotRead, link.Path}
	}
	link := model.Find(inputs, func(in input) bool { return in.role == ofVariables && in.isUnreadLink() })
	if link == nil {
		return d
	}
	for _, in := range show.Only(inputs, func(in input) bool { return in.isCompose() && in.IsScanned }) {
		if in.Ports.Coverage < stackfiles.Literal {
			d.PortDoubt = Doubt{LinkNotRead, link.Path}
		}
		if in.Addresses.Coverage < stackfiles.Literal {
			d.AddressDoubt = Doubt{LinkNotRead, link.Path}
		}
		if in.DefinesLAN {
			d.AddressScope = AnyNetwork
		}
	}
	return d
}

// doubtsAboutVariables takes the inputs of a file that never ran. Without a file of variables, as in most examples,
// only its defaults have values, and those were read.
func doubtsAboutVariables(inputs []input) (d Doubts) {
	inputs = show.Only(inputs, func(in input) bool { return in.IsScanned })
	files, variables := show.Only(inputs, input.isCompose), show.Only(inputs, func(in input) bool { return in.role == ofVariables })
	if len(variables) == 0 {
		return d
	}
	unread := func(coverage func(input) stackfiles.Coverage) Doubt {
		isPartlyRead := func(in input) bool { return coverage(in) == stackfiles.PartlyRead }
		hasVariable := func(in input) bool {
			return coverage(in) == stackfiles.NeedsEnv || coverage(in) == stackfiles.HasDefaults
		}
		in := model.Find(files, isPartlyRead)
		if in == nil && slices.ContainsFunc(files, hasVariable) {
			in = model.Find(variables, isPartlyRead)
		}
		if in == nil {
			return Doubt{}
		}
		return Doubt{ValueNotRead, in.Path}
	}
	d.PortDoubt = unread(func(in input) stackfiles.Coverage { return in.Ports.Coverage })
	d.AddressDoubt = unread(func(in input) stackfiles.Coverage { return in.Addresses.Coverage })
	d.AddressScope = show.Either(slices.ContainsFunc(files, func(in input) bool { return in.DefinesLAN }), AnyNetwork, DockerLANs)
	return d
}
