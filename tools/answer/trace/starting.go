package trace

import (
	"slices"

	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// WithStart adds to a next step the command that starts the stopped containers of a fault on the path to a subject.
// It adds none while a mount is in doubt, because Docker would put an empty directory in the place of a missing source.
func (world *World) WithStart(next *judge.Remedy, subject locate.Target, outcome Outcome, fault diagnosis.Fault) *judge.Remedy {
	isOfMount := func(f diagnosis.Fault) bool {
		return f.Stage == impact.Mounts && f.Target.Machine == fault.Target.Machine
	}
	needsRecreation := fault.Guarded != nil || fault.Problem != nil && len(fault.Problem.Findings[0].Replaced()) > 0
	if fault.Stage != impact.Service || needsRecreation || slices.ContainsFunc(slices.Concat(outcome.AllBreaks, outcome.Suspects), isOfMount) {
		return next
	}
	down := fault.Target
	if subject.Project != "" && subject.Overlaps(down) && !slices.ContainsFunc(presentContainers(subject), isRunning) {
		down = subject
	}
	stopped := show.Only(presentContainers(down), func(c model.Container) bool { return !isRunning(c) && !c.IsFinishedJob && !c.OneOff })
	return world.Judge.WithStart(next, inStartOrder(stopped))
}

func isRunning(c model.Container) bool { return c.State == parse.StateRunning }

// presentContainers returns those of a target as they are now, without any that are only remembered.
func presentContainers(t locate.Target) (containers []model.Container) {
	for _, s := range t.Services {
		if now := locate.Find(t.Machine.Services, s.Unit); now != nil && now.Container != nil {
			containers = append(containers, *now.Container)
		}
	}
	return containers
}

// inStartOrder puts each container after those on which it depends. Unlike Compose, docker start keeps the order that it is given.
func inStartOrder(containers []model.Container) (ordered []model.Container) {
	isVisited := map[string]bool{}
	var visit func(model.Container)
	visit = func(c model.Container) {
		if isVisited[c.Name] {
			return
		}
		isVisited[c.Name] = true
		for _, other := range containers {
			if slices.ContainsFunc(c.DependsOn, func(d parse.Dependency) bool { return d.Service == other.Service }) {
				visit(other)
			}
		}
		ordered = append(ordered, c)
	}
	for _, c := range containers {
		visit(c)
	}
	return ordered
}
