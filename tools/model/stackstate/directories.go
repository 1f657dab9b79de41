package stackstate

import (
	"iter"
	"path"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// Directories returns those to which a search must be steered, as far as the facts show. Files can include or link
// to further ones, so ask again with the search's result. Those that only steering reaches come first; of the others,
// it tells whether they were swapped.
func (f Facts) Directories() []string {
	var files []string
	for _, members := range model.Projects(f.Containers) {
		fromFiles := show.Only(f.located(members), func(m model.Container) bool {
			return (isService(m) || isRun(m)) && len(m.ConfigFiles) > 0 && !m.HasManagerPaths
		})
		for _, beside := range byDirectory(fromFiles) {
			files = append(files, pathsOf(model.CleanPath(beside[0].WorkingDir), f.untouchedInputs(beside))...)
		}
	}
	slices.Sort(files)
	files = append(files, f.filesOfRemovedStacks()...)
	for _, file := range f.Files.Files {
		if file.IsLink {
			files = append(files, file.Path)
		}
	}
	files = append(files, f.includedOutsideSearch()...)
	var steeredOnly, usual []string
	for _, file := range files {
		real, links := f.Files.Links.Follow(file)
		ways := append(links, path.Dir(real))
		if stackfiles.IsSearched(real) {
			usual = append(usual, ways...)
		} else {
			steeredOnly = append(steeredOnly, ways...)
		}
	}
	return slices.Compact(append(steeredOnly, usual...))
}

func (f Facts) filesOfRemovedStacks() (files []string) {
	projects := model.Projects(f.Containers)
	for _, seen := range f.Seen {
		if projects[seen.Name] == nil && !seen.HasManagerPaths {
			files = append(files, pathsOf(seen.Directory, f.projectInputs(seen.Directory, seen.Files, seen.EnvFiles))...)
		}
	}
	return files
}

// includedOutsideSearch returns what any Compose file includes from where only steering leads. A file that never ran
// takes those ports and addresses too.
func (f Facts) includedOutsideSearch() (files []string) {
	for _, file := range show.Only(f.Files.Files, hasInclude) {
		for _, in := range f.projectInputs(path.Dir(file.Path), []string{file.Path}, nil) {
			if in.isCompose() && in.Path != file.Path && path.IsAbs(in.Path) && !stackfiles.IsSearched(in.Path) {
				files = append(files, in.Path)
			}
		}
	}
	return files
}

// pathsOf returns the paths of a project's inputs, and one in its directory, where Compose looks for further ones.
func pathsOf(directory string, inputs []input) []string {
	return append(show.Each(inputs, func(in input) string { return in.Path }), path.Join(directory, defaultNames[0]))
}

func byDirectory(members []model.Container) iter.Seq2[string, []model.Container] {
	return show.Groups(members, func(m model.Container) string { return m.WorkingDir })
}

// systemDirectories hold many things besides stacks.
var systemDirectories = []string{"/", "/etc", "/home", "/run", "/tmp", "/usr", "/var", "/var/lib"}

// Trees returns the directories that may hold further stacks, up to two levels below them, although the search does not
// come there by itself. They are beside the directories of known stacks, as in REPOSITORY/CATEGORY/APPLICATION.
func Trees(stacks []string, links parse.Symlinks) (trees []string) {
	for _, directory := range stacks {
		directory = links.Resolve(directory)
		parent := path.Dir(directory)
		isUsual := stackfiles.IsSearched(path.Join(parent, "other", defaultNames[0]))
		if isUsual || slices.Contains(systemDirectories, parent) || stackfiles.IsInVolumes(directory) {
			continue
		}
		tree := path.Dir(parent)
		isHidden := strings.HasPrefix(path.Base(parent), ".")
		isTooBroad := strings.Count(tree, "/") < 2 || slices.Contains(systemDirectories, tree)
		if isHidden || isTooBroad {
			tree = parent
		}
		trees = show.AppendOnce(trees, tree)
	}
	slices.Sort(trees)
	return trees
}
