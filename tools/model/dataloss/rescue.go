package dataloss

import (
	"maps"
	"path"
	"slices"
	"strings"

	"pvelens/tools/desktop"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/show"
)

// A Rescue copies the data of the endangered containers to their machine.
type Rescue struct {
	// Commands has one for each container. They run as root on the containers' machine.
	Commands [][]string
	// Instructions say what the commands do, and what to mount afterwards.
	Instructions string
}

// Rescue is zero if no known database is at risk, or if a command cannot be given exactly.
func (r Risk) Rescue() Rescue {
	var rescue Rescue
	for _, e := range r.Endangered {
		script, ok := e.script()
		if !ok {
			return Rescue{}
		}
		rescue.Commands = append(rescue.Commands, []string{"sh", "-c", script})
		rescue.Instructions = show.Join(" ", rescue.Instructions, e.instructions())
	}
	return rescue
}

// script is a single chain of commands, because pasted lines go on after one has failed. It begins with a
// directory that must not exist, so that a second run overwrites nothing.
//
// A search cannot find every database, so it copies the whole layer and all anonymous volumes. Unlike
// docker cp, tar keeps the owners. A pause is used because a stop deletes a container that ran with --rm.
func (e Endangered) script() (script string, ok bool) {
	c := e.Container
	client, name := e.client(), runtimes.NativeName(c.Name)
	if client == nil || strings.HasPrefix(name, "-") || strings.Contains(c.Name+c.ID, "/") {
		return "", false
	}
	line := desktop.Linux.Line
	steps := []string{line("mkdir", "-m", "700", e.directory()), line("cd", e.directory()), "mkdir layer"}
	if c.User != "" { // whose daemon must reach the copies
		steps = append(steps, line("chown", c.UID, "."))
	}
	if c.State == parse.StateRunning {
		steps = append(steps, line(append(client, "pause", name)...))
	}
	// The status of a pipe is that of its last command, and tar can take a broken export for a whole one.
	export := "(" + line(append(client, "export", name)...) + " && touch exported)"
	steps = append(steps, export+" | tar -xpf - --numeric-owner -C layer", "test -e exported")
	for _, volume := range e.anonymousVolumes() {
		if !path.IsAbs(volume.Source) {
			return "", false
		}
		steps = append(steps, line("cp", "-a", volume.Source+"/.", copyOf(volume)))
	}
	return strings.Join(append(steps, "echo copied"), " && "), true
}

// client is the command with which root reaches the container's runtime, or nil.
func (e Endangered) client() []string {
	switch c := e.Container; {
	case c.IsOfRootDocker():
		return []string{string(runtimes.Docker)}
	case c.Runtime == "":
		return runtimes.RootlessDockerClient(c.User, c.UID)
	case c.Runtime == string(runtimes.Podman) && c.User == "":
		return []string{string(runtimes.Podman)}
	}
	return nil
}

// directory has a part of the container's ID, so that the rescue of a successor gets another one.
func (e Endangered) directory() string {
	return "/srv/" + e.Container.Name + "-rescue-" + shortID(e.Container.ID)
}

func (e Endangered) anonymousVolumes() []parse.ContainerMount {
	return show.Only(e.Container.Told.Mounts, func(m parse.ContainerMount) bool { return m.Anonymous })
}

func copyOf(volume parse.ContainerMount) string { return "volume-" + shortID(volume.Name) }

func shortID(id string) string { return id[:min(len(id), 6)] }

func (e Endangered) instructions() string {
	name := show.ID(e.Container.Name)
	var mounts, inRoot []string
	directories := e.layerDirectories()
	for _, directory := range directories {
		mounts = append(mounts, pathText(path.Join(e.directory(), "layer", directory)+":"+directory))
	}
	for _, volume := range e.anonymousVolumes() {
		mounts = append(mounts, pathText(path.Join(e.directory(), copyOf(volume))+":"+volume.Destination))
	}
	for _, db := range e.Databases {
		if db.Volume == "" && db.Directory == "/" {
			inRoot = append(inRoot, show.ID(db.Path))
		}
	}
	sentences := []string{
		"The command copies all files of " + name + " and its anonymous volumes to " + pathText(e.directory()) + ", so check the free space first.",
		`Go on only if it prints "copied", and do not unpause or start ` + name + ", or the copy will be out of date.",
	}
	if len(mounts) > 0 {
		sentences = append(sentences, "Then recreate it with "+show.Either(len(mounts) == 1, "the mount ", "the mounts ")+list(mounts)+".")
	}
	if len(directories) > 0 {
		sentences = append(sentences, "If such a directory also holds the program, mount its copy at another path and point the application to that.")
	}
	if len(inRoot) > 0 {
		sentences = append(sentences, "The root directory cannot be mounted, so move "+list(inRoot)+" from "+pathText(e.directory()+"/layer")+
			" to a directory that you mount, with any -wal or -journal file, and point the application to that.")
	}
	return strings.Join(sentences, " ")
}

// pathText is like [show.ID], but has room for a long path or mount, which has to be typed.
func pathText(text string) string {
	text = show.Clean(text)
	if desktop.Linux.Quote(text) == text {
		return text
	}
	return `"` + strings.ReplaceAll(text, `"`, "'") + `"`
}

// layerDirectories returns directories that hold all databases of the layer, except those in the root
// directory. If there are too many to name, it returns their parents.
func (e Endangered) layerDirectories() []string {
	directories := map[string]bool{}
	deepest := 0
	for _, db := range e.Databases {
		if db.Volume == "" && db.Directory != "/" {
			directories[db.Directory] = true
			deepest = max(deepest, strings.Count(db.Directory, "/"))
		}
	}
	for depth := deepest; len(directories) > MostNamed && depth > 1; depth-- {
		for _, directory := range slices.Collect(maps.Keys(directories)) {
			if strings.Count(directory, "/") == depth {
				delete(directories, directory)
				directories[path.Dir(directory)] = true
			}
		}
	}
	var outermost []string
	for _, directory := range slices.Sorted(maps.Keys(directories)) {
		if !model.BelowAny(directory, outermost) {
			outermost = append(outermost, directory)
		}
	}
	return outermost
}
