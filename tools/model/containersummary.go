package model

import "pvelens/tools/parse"

// FinishedJobs holds the names of the containers that their stacks call finished.
func FinishedJobs(containers []Container) map[string]bool {
	finished := map[string]bool{}
	for name, own := range Projects(containers) {
		for _, service := range StackOf(own, name).Services {
			for _, c := range service.Containers {
				finished[c.Name] = name != "" && service.State == StackFinished
			}
		}
	}
	return finished
}

// ContainerSummary is the one word under which a container is counted.
func ContainerSummary(state, health string, isFinishedJob bool) string {
	switch {
	case isFinishedJob:
		return StackFinished
	case state == parse.StateRunning && health == parse.HealthUnhealthy:
		return health
	}
	return state
}
