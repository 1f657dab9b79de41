package model

import (
	"slices"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// isManaged reports whether a program other than Compose has put the container into a project, as
// Nextcloud All-in-One does. No label then says whether it is a service or a job.
func (c Container) isManaged() bool { return c.Project != "" && c.Service == "" }

// markJobs sets OneOff for the managed containers that end by design.
func markJobs(rows []Container) {
	permanent := Projects(show.Only(rows, Container.alwaysRestarts))
	for i, c := range rows {
		if c.isManaged() && c.isJobBeside(permanent[c.Project]) {
			rows[i].OneOff = true
		}
	}
}

// isJobBeside reports whether a container lacks the restart policy that its manager gives to services,
// and nothing shows that it is meant to keep running.
func (c Container) isJobBeside(services []Container) bool {
	if c.Told == nil || c.alwaysRestarts() || len(services) == 0 {
		return false
	}
	standsIn := slices.ContainsFunc(services, func(service Container) bool {
		_, shared := SharedPort(c, service)
		return shared
	})
	endedSoon := c.State == parse.StateExited && c.Ran < time.Hour
	return !c.serves() || standsIn || endedSoon
}

// FailedJob reports whether a job that its manager ran unattended, such as a backup, has failed.
// So has a hook that keeps its service down. Whoever starts a job with docker compose run sees its result.
func (c Container) FailedJob() bool {
	if c.isFailedHook() {
		return true
	}
	if !c.OneOff || !c.isManaged() || c.State == parse.StateRunning {
		return false
	}
	if c.OOMKilled || c.StartError != "" {
		return true
	}
	switch ValueOr(c.ExitCode, 0) {
	case 0, 130, 143:
		return false
	case 137: // a temporary server is killed if it is slow to stop
		return !c.serves()
	}
	return true
}

// MarkFinishedJobs takes all containers of a runtime.
func MarkFinishedJobs(containers []Container) {
	hasEnded := func(c Container) bool { return c.State != parse.StateRunning }
	isFinished := map[string]bool{}
	for name, own := range Projects(containers) {
		if !slices.ContainsFunc(own, hasEnded) {
			continue
		}
		for _, service := range StackOf(own, name).Services {
			for _, c := range service.Containers {
				isFinished[c.Name] = c.IsFinishedJob
			}
		}
	}
	for i, c := range containers {
		containers[i].IsFinishedJob = isFinished[c.Name]
	}
}
