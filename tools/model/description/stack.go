package description

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

// A Stack sums up a Compose stack. Containers leaves out finished jobs, and dependencies that have no container.
type Stack struct {
	Name       string `json:"name"`
	State      string `json:"state"`
	Running    int    `json:"running"`
	Containers int    `json:"containers"`
	Unhealthy  int    `json:"unhealthy"`
	// Ports are the published ones and those at a container's own address, whether or not their containers run.
	Ports     []string `json:"ports"`
	Directory string   `json:"directory,omitempty"`

	// HasDatabaseAtRisk is set if a container is known to keep one that recreating it would lose.
	HasDatabaseAtRisk bool `json:"database_at_risk,omitempty"`

	Condition model.Condition `json:"-"`
}

// StackOf sums up the containers of one stack.
func StackOf(name string, containers []model.Container) Stack {
	whole := model.StackOf(containers, name)
	s := Stack{Name: name, State: whole.State, Condition: whole.Condition(), Ports: []string{}, Directory: strings.Join(show.Each(whole.WorkingDirs, whole.PathText), ", ")}
	s.HasDatabaseAtRisk = slices.ContainsFunc(containers, model.Container.HasDatabaseAtRisk)
	for _, service := range whole.Services {
		if service.State == model.StackFinished || service.State == model.StackMissing {
			continue
		}
		s.Running += service.Running
		s.Containers += service.ExpectedMin
		for _, c := range service.Containers {
			s.Unhealthy += model.BoolInt(c.State == model.Running && c.Health == "unhealthy")
			for _, port := range portsOf(c, containers) {
				s.Ports = show.AppendOnce(s.Ports, port.OnHost())
			}
			if c.LAN != nil {
				for _, endpoint := range c.LAN.Endpoints() {
					s.Ports = show.AppendOnce(s.Ports, endpoint)
				}
			}
			if c.HostNetwork {
				s.Ports = show.AppendOnce(s.Ports, "host network")
			}
		}
	}
	return s
}

// RemovedStack describes one that was taken down.
func RemovedStack(name, directory string) Stack {
	return Stack{Name: name, State: model.StackRemoved, Condition: model.ConditionOf(model.StackRemoved), Ports: []string{}, Directory: directory}
}

// portsOf includes those that a container outside the stack publishes for one of its members.
func portsOf(c model.Container, members []model.Container) []model.ContainerPort {
	if owner, _ := c.NetworkOwner(members); c.Via != nil && owner == nil && len(c.PublishedPorts()) == 0 {
		return c.Via.Ports
	}
	return c.PublishedPorts()
}

// StateText is its condition with the number of containers that run, as in "partial 2/3".
func (s Stack) StateText() string {
	return s.Condition.Text() + show.If(s.State != model.StackRemoved, fmt.Sprintf(" %d/%d", s.Running, s.Containers))
}

// IsAmiss reports whether it neither runs well nor has finished or was taken down.
func (s Stack) IsAmiss() bool {
	return s.Condition.Warning() != "" && s.State != model.StackFinished && s.State != model.StackRemoved
}

// TallyStacks counts stacks by their conditions, as in "3 stacks: 1 exited, 2 running". It counts the removed ones
// apart, so that its first number is that of the screens which read no files.
func TallyStacks(all []Stack) string {
	present := show.Only(all, func(s Stack) bool { return s.State != model.StackRemoved })
	if len(present) == 0 {
		present = all
	}
	var counts []string
	for word, same := range show.Groups(present, func(s Stack) string { return s.Condition.Word() }) {
		counts = append(counts, fmt.Sprint(len(same), " ", word))
	}
	removed := len(all) - len(present)
	return show.Many(len(present), "stack") + ": " + strings.Join(counts, ", ") +
		show.If(removed > 0, fmt.Sprintf(". %d more %s removed", removed, show.Either(removed == 1, "was", "were")))
}
