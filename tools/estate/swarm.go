package estate

import (
	"slices"
	"time"

	"pvelens/tools/internal/decode/groups"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// SwarmLimits says what the containers of a machine do not tell about a Swarm stack.
const SwarmLimits = "Swarm is read only from each machine's own containers. Tasks that are missing or on other machines, " +
	"and the ports of the routing mesh, are not shown. To see them, run docker service ls on a manager."

// isTask is also true of a service of Docker Swarm that belongs to no stack.
func (c Container) isTask() bool {
	_, ok := groups.TaskOf(c.Name)
	return ok
}

// isInCompose is false for a task, which may have ended here because it goes on at another machine.
func (c Container) isInCompose() bool { return c.Project != "" && !c.Swarm }

// followTasks tells the last try of each task of Docker Swarm from those before it.
// Swarm starts no container again but makes a new one, and keeps some that ended: they
// are history, and those that failed count as restarts of the last. Which one is the
// last only inspect tells.
func followTasks(rows []Container, awake *time.Time) {
	tries := map[groups.Task][]*Container{}
	for i, c := range rows {
		if task, ok := groups.TaskOf(c.Name); ok && c.Told != nil && c.Told.Created != nil {
			rows[i].RestartPolicy = "" // a container's is always "no", and its service's is not read
			tries[task] = append(tries[task], &rows[i])
		}
	}
	for _, all := range tries {
		show.Sort(all, func(a, b *Container) int { return a.Told.Created.Compare(*b.Told.Created) })
		last, failed := all[len(all)-1], []*Container{}
		for _, c := range all {
			if c.State == parse.StateRunning {
				continue // an update starts the new one first
			}
			// As an update does, or a task that goes on at another node.
			told := !c.OOMKilled && (c.ExitCode == nil || slices.Contains([]int{0, 137, 143}, *c.ExitCode))
			c.Replaced = c != last || told && c.State == parse.StateExited
			if !told && c != last {
				failed = append(failed, c)
			}
		}
		if len(failed) > 0 {
			last.Restarts = show.Ptr(len(failed))
			last.relapse(failed[0].Told.Created, awake)
		}
	}
}
