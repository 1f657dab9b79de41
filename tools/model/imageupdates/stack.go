package imageupdates

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

// A Stack holds the outdated containers of a Compose project, or those of a machine that have no project.
type Stack struct {
	model.Where
	Project    string      `json:"project,omitempty"`
	ManagedBy  string      `json:"managed_by,omitempty"`
	Containers []Container `json:"containers"`
	// Advice must be followed before Commands, which never install a known new major or series.
	Advice   string   `json:"advice,omitempty"`
	Commands []string `json:"commands,omitempty" verbatim:"true"`
	// AtRisk lists the containers that would lose a database in an update. Commands recreate none of them.
	AtRisk []AtRisk `json:"at_risk,omitempty"`
	// RescueAdvice says how to update those. Rescue pauses them, so it is kept apart from the commands that a script may run.
	RescueAdvice string   `json:"rescue_advice,omitempty"`
	Rescue       []string `json:"rescue_commands,omitempty" verbatim:"true"`
}

// AtRisk is a container with the paths of the databases that its successor might not have.
type AtRisk struct {
	Container string   `json:"container"`
	Databases []string `json:"databases"`
}

// A Shell returns the lines that run commands on a subject's machine, or none if it cannot give them exactly.
type Shell func(subject string, commands ...[]string) []string

// stacks keeps apart the services of a project that were started with different files.
func (d *Daemon) stacks(shell Shell) (stacks []Stack) {
	for _, members := range show.Groups(show.Only(d.Containers, (*Container).needsAction), (*Container).origin) {
		first := members[0].of
		stack := Stack{Where: first.Where, Project: first.Project, ManagedBy: d.managerOf(first)}
		for _, c := range members {
			row := *c
			row.Where = model.Where{}
			stack.Containers = append(stack.Containers, row)
		}
		held := show.Only(members, func(c *Container) bool { return d.riskOf(d.updatedWith(c)...).IsKnown() })
		if held != nil {
			stack.withhold(d, held, shell)
		}
		advice := warnings(members)
		if routine := show.Only(without(members, held), (*Container).isRoutine); routine != nil {
			advice = append(advice, stack.follow(d.plan(routine), shell)...)
		} else if held != nil {
			advice = append(advice, edits(show.Only(held, (*Container).isRoutine), stack.ManagedBy == ""))
		}
		stack.Advice = show.Join(" ", advice...)
		stacks = append(stacks, stack)
	}
	return stacks
}

func (c *Container) needsAction() bool { return c.Status == Outdated || c.Status == MajorOnly }

func (c *Container) needsPull() bool { return c.TagMoved || c.NewerTag != "" }

// follow sets the stack's commands, and returns the advice that goes with them.
func (s *Stack) follow(p plan, shell Shell) (advice []string) {
	if blockers := p.blockers(); len(blockers) > 0 {
		return []string{"Update nothing until the tag of " + namesOf(blockers) + " names the version that runs now: " +
			"that database uses a shared network, and would be recreated with another image."}
	}
	commands, touched := p.commands()
	s.Commands = shell(p.routine[0].of.Subject(""), commands...)
	if p.daemon.HasMirror && slices.ContainsFunc(p.routine, (*Container).MayLagInMirror) {
		advice = append(advice, "Docker pulls through a mirror, which may still have the old image.")
	}
	advice = append(advice, edits(p.routine, s.ManagedBy == ""), s.lastStep(p.routine))
	if s.Commands == nil {
		advice = append(advice, p.networkAdvice(nil)...)
	} else {
		advice = slices.Concat(advice, p.networkAdvice(p.recreated()), caveats(p.recreated()))
	}
	replaced := slices.Concat(p.daemon.updatedWith(p.routine...), touched)
	risk := p.daemon.riskOf(show.Only(p.daemon.Containers, func(c *Container) bool { return slices.Contains(replaced, c) })...)
	return append([]string{risk.Guard("", "")}, advice...) // first, since readers skip what every stack repeats
}

// edits says what a pull alone would not change. The files are not read, and may already have the new tag.
func edits(routine []*Container, namesFiles bool) string {
	var changes []string
	for _, c := range routine {
		if c.NewerTag != "" {
			changes = append(changes, "make sure that "+show.ID(c.Name)+" has the tag "+c.NewerTag)
		}
		if c.ref.Digest != "" && !c.of.Swarm { // Swarm pins one at each deployment
			changes = append(changes, "replace the pinned digest of "+show.ID(c.Name))
		}
	}
	if changes == nil {
		return ""
	}
	if files := routine[0].of.ConfigFiles; namesFiles && len(files) > 0 && !slices.ContainsFunc(files, model.IsPiped) {
		envFiles := cmp.Or(strings.Join(show.Quotes(routine[0].envFiles()), ", "), ".env")
		return "In " + strings.Join(show.Quotes(files), ", ") + " or " + envFiles + ", first " + show.Few(changes) + "."
	}
	return "First " + show.Few(changes) + "."
}

// lastStep says how to apply the update if no command can be printed.
func (s Stack) lastStep(routine []*Container) string {
	c := routine[0].of
	redeploy, recreate := "redeploy", "Recreate"
	needsPull := slices.ContainsFunc(routine, (*Container).needsPull)
	if needsPull {
		redeploy, recreate = "pull and redeploy", "Pull and recreate"
	}
	switch {
	case s.ManagedBy != "":
		return s.ManagedBy + " manages this stack: " + redeploy + " it there."
	case c.Swarm && needsPull:
		return "Run docker stack deploy with the stack's file on a manager."
	case c.Swarm:
		return "Run docker service update --force for each service on a manager."
	case s.Commands != nil:
		return ""
	}
	return recreate + " with the tool that created the container" + show.If(c.User != "", ", as user "+show.ID(c.User)) + "."
}

// managerOf names the program that ran Compose in a container of its own. The paths in the
// labels then do not exist on the machine.
func (d *Daemon) managerOf(c model.Container) string {
	if c.Manager != "" {
		return c.Manager
	}
	for _, other := range d.Containers {
		if other.of.Project == c.Project || model.SocketMount(other.of) == "" {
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
