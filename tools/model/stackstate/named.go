package stackstate

import (
	"cmp"
	"net/netip"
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
	// Doubts has those of each file that belongs to no known stack, and may take a value that was not read.
	Doubts []Doubts
}

// A NamedAddress has the first file that names it. It is stored.
type NamedAddress struct {
	Address netip.Addr `json:"address"`
	File    string     `json:"file"`
}

// Addresses returns each address in the files once.
func (n Naming) Addresses() (all []NamedAddress) {
	isListed := map[netip.Addr]bool{}
	for _, file := range n.Files {
		for _, address := range file.Addresses.Values {
			if !isListed[address] {
				all, isListed[address] = append(all, NamedAddress{address, file.Path}), true
			}
		}
	}
	return all
}

// Naming takes the result of [Facts.Stacks].
func (f Facts) Naming(stacks []Stack) Naming {
	isInput := map[string]bool{}
	for _, stack := range stacks {
		for _, in := range stack.inputs {
			isInput[f.Files.RealPath(in.Path)] = true
		}
	}
	n := Naming{Files: f.namingFiles(isInput)}
	if !slices.ContainsFunc(f.Files.Files, f.mayHideValues) { // as on most machines
		return n
	}
	envFiles := f.envFilesByDirectory()
	for _, file := range f.Files.Files {
		mayStartStack := isComposeFile(file) || slices.Contains(defaultNames, path.Base(file.Path))
		if isInput[file.Path] || !mayStartStack {
			continue
		}
		if d := f.doubtsAboutUnused(file, envFiles); d.PortDoubt.Cause != NoDoubt || d.AddressDoubt.Cause != NoDoubt {
			n.Doubts = append(n.Doubts, d)
		}
	}
	return n
}

func (f Facts) mayHideValues(file stackfiles.File) bool {
	in := input{File: file}
	return f.Files.LacksFilter || in.isUnreadLink() || in.coverage(Port) == stackfiles.PartlyRead || in.coverage(Address) == stackfiles.PartlyRead
}

// doubtsAboutUnused takes a Compose file that never ran. Most are examples, so it is in doubt only if it seems ready to run.
func (f Facts) doubtsAboutUnused(file stackfiles.File, all envFiles) Doubts {
	own := f.projectInputs(path.Dir(file.Path), []string{file.Path}, nil)
	inputs := f.withChecks(append(own, all.around(file, own)...))
	doubtAbout := func(v Value) Doubt {
		if f.Files.LacksFilter {
			return unfiltered(inputs[0], v)
		}
		return cmp.Or(unreadLink(inputs[:len(own)], v), unreadVariable(inputs, v))
	}
	return Doubts{PortDoubt: doubtAbout(Port), AddressDoubt: doubtAbout(Address), AddressScope: show.Either(definesLAN(inputs), AnyNetwork, DockerLANs)}
}

// unfiltered takes a file on a machine whose grep shows only that it has a key for such a value.
func unfiltered(in input, v Value) Doubt {
	if in.HasServices && in.coverage(v) == stackfiles.Unfiltered && !in.isChecked {
		return Doubt{NoFilter, in.Path}
	}
	return Doubt{}
}

// unreadLink finds a symlink that hides the values of a project. Few files have a fixed address, so a hidden Compose
// file casts no doubt on addresses.
func unreadLink(inputs []input, v Value) Doubt {
	usesVariables := slices.ContainsFunc(inputs, func(in input) bool { return in.isCompose() && in.IsScanned && in.coverage(v) < stackfiles.Literal })
	link := model.Find(inputs, func(in input) bool {
		hidesValues := in.isCompose() && v == Port || in.role == ofVariables && usesVariables
		return in.isUnreadLink() && hidesValues && !in.isChecked
	})
	if link == nil {
		return Doubt{}
	}
	return Doubt{LinkNotRead, link.Path}
}

// unreadVariable finds a variable that an env file may set, and whose value never leaves the machine. Without an env
// file, as in most examples, only the defaults have values, and those were read.
func unreadVariable(inputs []input, v Value) Doubt {
	inputs = show.Only(inputs, func(in input) bool { return in.IsScanned })
	files, envFiles := show.Only(inputs, input.isCompose), show.Only(inputs, func(in input) bool { return in.role == ofVariables })
	if len(envFiles) == 0 {
		return Doubt{}
	}
	isPartlyRead := func(in input) bool { return in.coverage(v) == stackfiles.PartlyRead && !in.isChecked }
	usesVariables := slices.ContainsFunc(files, func(in input) bool {
		return in.coverage(v) == stackfiles.NeedsEnv || in.coverage(v) == stackfiles.HasDefaults
	})
	unread := model.Find(files, isPartlyRead)
	if unread == nil && usesVariables {
		unread = model.Find(envFiles, isPartlyRead)
	}
	if unread == nil {
		return Doubt{}
	}
	return Doubt{ValueNotRead, unread.Path}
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
