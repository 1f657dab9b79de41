package imageupdates

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/estate"
	"pvelens/tools/internal/model/imagetags"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/show"
)

// A Stack holds the outdated containers of a Compose project, or those of a machine that have no project.
type Stack struct {
	estate.Where
	Project    string      `json:"project,omitempty"`
	ManagedBy  string      `json:"managed_by,omitempty"`
	Containers []Container `json:"containers"`
	// Advice must be followed before Commands, which never install a known new major.
	Advice   string   `json:"advice,omitempty"`
	Commands []string `json:"commands,omitempty" verbatim:"true"`
}

// A Shell returns the lines that run commands on a subject's machine, or none if it cannot give them exactly.
type Shell func(subject string, commands ...[]string) []string

// stacks keeps apart the services of a project that were started with different files.
func (d *Daemon) stacks(shell Shell) (stacks []Stack) {
	origin := func(c *Container) [2]string { return [2]string{c.of.Project, strings.Join(c.of.ConfigFiles, ",")} }
	for _, members := range show.Groups(show.Only(d.Containers, (*Container).needsAction), origin) {
		first := members[0].of
		stack := Stack{Where: first.Where, Project: first.Project, ManagedBy: d.managerOf(first)}
		for _, c := range members {
			row := *c
			row.Where = estate.Where{}
			stack.Containers = append(stack.Containers, row)
		}
		advice := warnings(members)
		if routine := show.Only(members, (*Container).isRoutine); routine != nil {
			if stack.ManagedBy == "" {
				stack.Commands = shell(first.Subject(""), d.composeCommands(routine)...)
			}
			if d.HasMirror && slices.ContainsFunc(routine, (*Container).MayLagInMirror) {
				advice = append(advice, "Docker pulls through a mirror, which may still have the old image.")
			}
			advice = append(advice, edits(routine, stack.ManagedBy == ""), stack.lastStep(routine))
		}
		stack.Advice = show.Join(" ", advice...)
		stacks = append(stacks, stack)
	}
	return stacks
}

func (c *Container) needsAction() bool { return c.Status == Outdated || c.Status == MajorOnly }

func (c *Container) isRoutine() bool { return c.Status == Outdated && !c.isUnversionedDatabase() }

func (c *Container) needsPull() bool { return c.TagMoved || c.NewerTag != "" }

func (c *Container) isUnversioned() bool { return !imagetags.IsVersion(c.ref.Tag) }

// isUnversionedDatabase is true where a pull can bring a major that cannot read the data.
func (c *Container) isUnversionedDatabase() bool {
	service := services.Service{Container: &c.of}
	isDatabasePort := func(p estate.ContainerPort) bool { return service.IsDatabase(uint16(p.ContainerPort)) }
	return c.isUnversioned() && (service.IsDatabase(0) || slices.ContainsFunc(c.of.Ports, isDatabasePort))
}

func warnings(members []*Container) (sentences []string) {
	warn := func(before, after string, applies func(*Container) bool) {
		if names := show.Each(show.Only(members, applies), func(c *Container) string { return show.ID(c.Name) }); len(names) > 0 {
			sentences = append(sentences, before+show.Few(names)+after)
		}
	}
	warn("The new major of ", " is no routine update: read its release notes and back up first.",
		func(c *Container) bool { return c.NewMajor != "" })
	warn("Do not recreate ", " until its tag names the major that runs now: a newer one may not open the database.",
		(*Container).isUnversionedDatabase)
	if slices.ContainsFunc(members, func(c *Container) bool { return c.isRoutine() && c.isUnversioned() }) {
		sentences = append(sentences, "A tag without a version can bring a new major; check the release notes.")
	}
	return sentences
}

// edits says what a pull alone would not change.
func edits(routine []*Container, namesFiles bool) string {
	var changes []string
	for _, c := range routine {
		if c.NewerTag != "" {
			changes = append(changes, "change the tag of "+show.ID(c.Name)+" to "+c.NewerTag)
		}
		if c.ref.Digest != "" {
			changes = append(changes, "replace the pinned digest of "+show.ID(c.Name))
		}
	}
	if changes == nil {
		return ""
	}
	if files := routine[0].of.ConfigFiles; namesFiles && len(files) > 0 {
		return "In " + strings.Join(show.Quotes(files), ", ") + " or .env, first " + show.Few(changes) + "."
	}
	return "First " + show.Few(changes) + "."
}

// lastStep says how to apply the update if no command can be printed.
func (s Stack) lastStep(routine []*Container) string {
	c := routine[0].of
	redeploy, recreate := "redeploy", "Recreate"
	if slices.ContainsFunc(routine, (*Container).needsPull) {
		redeploy, recreate = "pull and redeploy", "Pull and recreate"
	}
	switch {
	case s.ManagedBy != "":
		return s.ManagedBy + " manages this stack: " + redeploy + " it there."
	case s.Commands != nil:
		return ""
	}
	return recreate + " with the tool that created the container" + show.If(c.User != "", ", as user "+show.ID(c.User)) + "."
}

var portainerDirectory = regexp.MustCompile(`^/data/(compose|edge_stacks)/\d+(/|$)|/portainer-compose-unpacker/`)

// managerOf names the program that ran Compose in a container of its own. The paths in the
// labels then do not exist on the machine.
func (d *Daemon) managerOf(c estate.Container) string {
	if portainerDirectory.MatchString(c.WorkingDir) {
		return "Portainer"
	}
	for _, other := range d.Containers {
		if other.of.Project == c.Project || estate.SocketMount(other.of) == "" {
			continue
		}
		source, target := "", ""
		for _, m := range other.of.Mounts {
			if strings.HasPrefix(c.WorkingDir+"/", m.Destination+"/") && len(m.Destination) > len(target) {
				source, target = m.Source, m.Destination
			}
		}
		// If its own project is there too, the machine has a directory of the same name.
		if path.Clean(source) != path.Clean(target) && !strings.HasPrefix(other.of.WorkingDir, target+"/") {
			return "Container " + show.ID(other.Name)
		}
	}
	return ""
}

// composeCommands names services, so that the others are neither pulled nor started without need.
func (d *Daemon) composeCommands(routine []*Container) (commands [][]string) {
	first := routine[0].of
	compose := composeProgram(first)
	var pulled, recreated, options []string
	for _, c := range d.Containers {
		if c.of.Project != first.Project || c.of.OneOff {
			continue
		}
		if c.isUnversionedDatabase() {
			options = []string{"--no-deps"}
		}
		if slices.Contains(routine, c) && c.needsPull() {
			pulled = show.AppendOnce(pulled, c.of.Service)
		}
		losesNetwork := c.Status != Stopped &&
			slices.ContainsFunc(routine, func(owner *Container) bool { return c.of.NetworkMode == "container:"+owner.of.ID })
		if losesNetwork && c.isUnversionedDatabase() && (c.Pulled || c.Retagged) {
			return nil
		}
		if slices.Contains(routine, c) || losesNetwork {
			recreated = show.AppendOnce(recreated, c.of.Service)
		}
	}
	if compose == nil || recreated == nil || slices.ContainsFunc(recreated, func(name string) bool { return strings.HasPrefix(name, "-") }) {
		return nil
	}
	if pulled != nil {
		commands = append(commands, slices.Concat(compose, []string{"pull"}, pulled))
	}
	return append(commands, slices.Concat(compose, []string{"up", "-d"}, options, recreated))
}

// composeProgram returns nil unless root's Docker runs the container, and its labels name every file.
func composeProgram(c estate.Container) []string {
	if c.Runtime != "" || c.User != "" || len(c.ConfigFiles) == 0 || !path.IsAbs(c.WorkingDir) {
		return nil
	}
	argv := []string{"docker", "compose"}
	if strings.HasPrefix(c.Compose.Version, "1.") {
		argv = []string{"docker-compose"}
	}
	argv = append(argv, "-p", c.Project)
	if path.Dir(c.ConfigFiles[0]) != c.WorkingDir {
		argv = append(argv, "--project-directory", c.WorkingDir)
	}
	for _, file := range c.ConfigFiles {
		if !path.IsAbs(file) {
			return nil
		}
		argv = append(argv, "-f", file)
	}
	return argv
}
