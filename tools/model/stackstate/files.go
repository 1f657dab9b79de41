package stackstate

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// The names that Compose looks for without -f, in its order of preference.
var (
	defaultNames  = []string{"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"}
	overrideNames = []string{"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"}
)

// filesOf returns the files that made some containers, in the order in which Compose merges them.
func filesOf(members []model.Container) []string {
	return show.Each(model.StackOf(members, "").ConfigFiles, model.CleanPath)
}

// missingFiles leaves out the paths inside a manager's container, of which the search shows nothing.
func (f Facts) missingFiles(members []model.Container) []string {
	onMachine := show.Only(members, func(c model.Container) bool { return !c.HasManagerPaths })
	return show.Only(model.StackOf(onMachine, "").ConfigFiles, func(file string) bool { return f.Files.Lacks(model.CleanPath(file)) })
}

func (f Facts) has(file string) bool {
	_, isFound := f.Files.File(file)
	return isFound
}

// found returns those of some files that the search has found.
func (f Facts) found(paths []string) []stackfiles.File {
	return show.Each(show.Only(paths, f.has), func(name string) stackfiles.File {
		file, _ := f.Files.File(name)
		return file
	})
}

// firstIn returns the first of some files that a directory has, or nil.
func (f Facts) firstIn(directory string, names []string) []string {
	for _, name := range names {
		if file := path.Join(directory, name); f.has(file) {
			return []string{file}
		}
	}
	return nil
}

// withOverride adds the file that "compose up" would merge by itself, if there is one.
func (f Facts) withOverride(files []string) []string {
	if len(files) == 0 || !slices.Contains(defaultNames, path.Base(files[0])) {
		return files
	}
	override := f.firstIn(path.Dir(files[0]), overrideNames)
	return slices.Concat(files, show.Only(override, func(file string) bool { return !slices.Contains(files, file) }))
}

func serviceIn(p stackfiles.Project, name string) *stackfiles.Service {
	return model.Find(p.Services.Value, func(s stackfiles.Service) bool { return s.Name == name })
}

// portainerRoot returns what stands for /data in the paths of a stack whose Portainer has no container on the
// machine, or "". The IDs of stacks repeat between installations, so the file must have one of the services.
func (f Facts) portainerRoot(files, services []string) string {
	if len(files) == 0 || !strings.HasPrefix(files[0], "/data/") {
		return ""
	}
	var roots []string
	for _, file := range f.Files.Files {
		root, isAlike := strings.CutSuffix(file.Path, strings.TrimPrefix(files[0], "/data"))
		if isAlike && slices.ContainsFunc(services, func(name string) bool { return serviceIn(file.Project, name) != nil }) {
			roots = append(roots, root)
		}
	}
	if len(roots) != 1 || roots[0] != "/data" && !strings.Contains(strings.ToLower(roots[0]), "portainer") {
		return ""
	}
	return roots[0]
}

func below(root string) func(string) string {
	return func(file string) string {
		if rest, isInside := strings.CutPrefix(file, "/data/"); isInside {
			return path.Join(root, rest)
		}
		return file
	}
}

// located returns the containers of one stack with the paths of the machine, as far as its files show them.
func (f Facts) located(members []model.Container) []model.Container {
	services := show.Each(members, func(c model.Container) string { return c.Service })
	return show.Each(members, func(c model.Container) model.Container {
		if !c.HasManagerPaths {
			return c
		}
		if root := f.portainerRoot(c.ConfigFiles, services); root != "" {
			c.WorkingDir, c.ConfigFiles, c.HasManagerPaths = below(root)(c.WorkingDir), show.Each(c.ConfigFiles, below(root)), false
			c.EnvFiles = show.Each(c.EnvFiles, below(root))
		}
		return c
	})
}

var notInProjectName = regexp.MustCompile(`^[^a-z0-9]+|[^a-z0-9_-]`)

// projectName is the name that Compose gives a project without -p, unless a variable or an unread file has another.
func projectName(p stackfiles.Project, directory string) string {
	if p.Name.Value != "" {
		return p.Name.Value
	}
	return notInProjectName.ReplaceAllString(strings.ToLower(path.Base(directory)), "")
}
