package stackstate

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// An input is a file that Compose reads for a stack.
type input struct {
	stackfiles.File
	role role
	// gap is "" if the file was found. Otherwise, only its path is known, which for
	// [model.UnknownByInputs] is that of the file that names it.
	gap model.UnknownCause
	// isGuess is set if it is one of several files that a path with a variable may stand for.
	isGuess bool
	// isOptional is set if Compose does without it.
	isOptional bool
	// isChecked is set if the owner has declared that what was not read of it takes nothing.
	isChecked bool
	// touch is set if it may have been replaced, whatever its modification time says.
	touch stackfiles.Change
}

// editedAt is the last time at which its contents may have changed.
func (in input) editedAt() time.Time {
	return show.Either(in.touch.At.After(in.ModifiedAt), in.touch.At, in.ModifiedAt)
}

// A role is what Compose takes from an input.
type role int

const (
	ofServices    role = iota // a file of the project, or an included one
	ofBases                   // one that services extend
	ofVariables               // an env file for the variables in the others
	ofEnvironment             // an env file or label file that only containers get
)

func (in input) isCompose() bool { return in.role == ofServices || in.role == ofBases }

// isUnreadLink reports whether it is a symlink to a file that the search has not come to by its own path.
func (in input) isUnreadLink() bool { return in.IsLink && !in.IsScanned }

func lastEdit(inputs []input) (last time.Time) {
	for _, in := range inputs {
		if in.editedAt().After(last) {
			last = in.editedAt()
		}
	}
	return last
}

// servicesOf returns the names of a project's services.
func servicesOf(inputs []input) stackfiles.Fact[[]string] {
	names := stackfiles.Known[[]string](nil)
	for _, in := range show.Only(inputs, func(in input) bool { return in.role == ofServices }) {
		names.IsKnown = names.IsKnown && in.IsScanned && (!in.HasServices || in.IsCompose.Value)
		for _, service := range in.Services.Value {
			names.Value = append(names.Value, service.Name)
		}
	}
	return names
}

func envFilesOf(members []model.Container) (files []string) {
	for _, m := range members {
		for _, file := range m.EnvFiles {
			files = show.AppendOnce(files, model.CleanPath(file))
		}
	}
	return files
}

// chosenFiles returns what the next "compose up" reads in place of the files that made some containers.
func (f Facts) chosenFiles(beside []model.Container) []string {
	files := filesOf(beside)
	usual := f.firstIn(model.CleanPath(beside[0].WorkingDir), defaultNames)
	isUsual := slices.Contains(defaultNames, path.Base(files[0]))
	switch {
	case usual == nil, path.Dir(usual[0]) != path.Dir(files[0]), slices.Contains(files, usual[0]):
	case isUsual, !f.has(files[0]):
		files = slices.Concat(usual, files[1:])
	}
	return f.withOverride(files)
}

// inputsOf takes containers with the same directory.
func (f Facts) inputsOf(beside []model.Container) []input {
	return f.withTouches(f.untouchedInputs(beside), beside)
}

// untouchedInputs is [Facts.inputsOf] without the times at which they may have been replaced.
func (f Facts) untouchedInputs(beside []model.Container) []input {
	return f.projectInputs(model.CleanPath(beside[0].WorkingDir), slices.Concat(filesOf(beside), f.chosenFiles(beside)), envFilesOf(beside))
}

// projectInputs returns the files of a project, with all that they include or extend, and their env files.
func (f Facts) projectInputs(directory string, files, envFiles []string) []input {
	w := inputWalk{Facts: f, directory: directory, met: map[metInput]bool{}}
	for _, file := range files {
		w.add(file, ofServices, directory, false)
	}
	for _, file := range show.Only(envFiles, func(file string) bool { return file != "/dev/null" }) {
		w.add(file, ofVariables, directory, false)
	}
	if len(envFiles) == 0 {
		w.addUsualEnv(directory, false)
	}
	return w.inputs
}

// An inputWalk follows the references of one project.
type inputWalk struct {
	Facts
	directory string
	inputs    []input
	met       map[metInput]bool
}

type metInput struct {
	path    string
	role    role
	isGuess bool
}

// add takes the directory to which the paths in the file are relative.
func (w *inputWalk) add(name string, r role, base string, isGuess bool) {
	if w.met[metInput{name, r, isGuess}] {
		return
	}
	w.met[metInput{name, r, isGuess}] = true
	file, isFound := w.Files.File(name)
	if !isFound {
		w.addGap(name, r, w.whyNotFound(name))
		return
	}
	in := input{File: file, role: r, isGuess: isGuess}
	w.inputs = append(w.inputs, in)
	if in.isCompose() && !file.IsScanned {
		w.addGap(name, ofServices, model.UnknownByInputs)
	}
	for _, reference := range file.References {
		w.follow(in, reference, base)
	}
}

func (w *inputWalk) addGap(name string, r role, cause model.UnknownCause) {
	w.inputs = append(w.inputs, input{File: stackfiles.File{Path: name}, role: r, gap: cause})
}

// addUsualEnv adds .env, which need not exist.
func (w *inputWalk) addUsualEnv(directory string, isGuess bool) {
	if name := path.Join(directory, ".env"); !w.Files.Lacks(name) {
		w.add(name, ofVariables, directory, isGuess)
		w.markOptional(name)
	}
}

// markOptional takes an env file that was just added.
func (w *inputWalk) markOptional(name string) {
	if last := &w.inputs[len(w.inputs)-1]; last.Path == name {
		last.isOptional = true
	}
}

func (w *inputWalk) follow(from input, reference stackfiles.Reference, base string) {
	r := ofEnvironment
	switch {
	case reference.Kind == stackfiles.Included:
		r = ofServices
	case reference.Kind == stackfiles.Extended:
		r = ofBases
	case reference.Kind == stackfiles.LabelFile:
	case slices.ContainsFunc(from.References, func(other stackfiles.Reference) bool { return other.Kind == stackfiles.Included }):
		r = ofVariables // it may belong to an entry of include
	}
	if from.role == ofBases && reference.Kind == stackfiles.EnvFile { // it may be for a service that this stack does not extend
		reference.IsOptional = true
	}
	names := w.resolve(reference, base)
	if names == nil && (!reference.IsOptional || reference.Path == "") {
		w.addGap(from.Path, r, model.UnknownByInputs)
	}
	for _, name := range names {
		if reference.IsOptional && w.Files.Lacks(name) {
			continue
		}
		isGuess := from.isGuess || len(names) > 1
		w.add(name, r, path.Dir(name), isGuess)
		if reference.IsOptional {
			w.markOptional(name)
		}
		if r == ofServices && w.has(name) {
			w.addUsualEnv(path.Dir(name), isGuess)
		}
	}
}

// openPart matches what the environment decides in a path.
var openPart = regexp.MustCompile(`^~|\$\w+|\$\{[^}]*\}`)

// resolve returns the files that a reference may name. For a path with a variable, those are the ones that were
// found and fit it, and of them only the ones in the stack's directory, if it has any.
func (w *inputWalk) resolve(reference stackfiles.Reference, base string) []string {
	name := reference.Path
	if name == "" {
		return nil
	}
	if first := openPart.FindStringIndex(name); !path.IsAbs(name) && (first == nil || first[0] > 0) {
		name = path.Join(base, name)
	}
	if !openPart.MatchString(reference.Path) {
		return []string{path.Clean(name)}
	}
	parts := openPart.Split(name, -1)
	shape, err := regexp.Compile(`^` + strings.Join(show.Each(parts, regexp.QuoteMeta), `.*`) + `$`)
	if err != nil { // its directory's name is not UTF-8
		return nil
	}
	var all, own []string
	for _, file := range w.Files.Files {
		isOfKind := file.IsEnv == (reference.Kind == stackfiles.EnvFile || reference.Kind == stackfiles.LabelFile) && (file.IsEnv || file.HasServices || file.References != nil)
		if !isOfKind || !strings.HasSuffix(file.Path, parts[len(parts)-1]) || !shape.MatchString(file.Path) {
			continue
		}
		if all = append(all, file.Path); model.Below(file.Path, w.directory) {
			own = append(own, file.Path)
		}
	}
	if own != nil {
		return own
	}
	return all
}

func (f Facts) whyNotFound(file string) model.UnknownCause {
	switch {
	case f.Files.Lacks(file):
		return model.UnknownByMissingFile
	case !f.Files.IsComplete, f.Files.IsCut:
		return model.UnknownWithoutSearch
	case f.Files.StopBefore(file) != "":
		return model.UnknownBehindStop
	}
	return model.UnknownOutsideSearch
}
