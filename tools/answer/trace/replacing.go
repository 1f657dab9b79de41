package trace

import (
	"cmp"
	"slices"

	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
)

// Replacing searches containers of one machine for databases, and returns the remedy for a step that
// recreates them. step and howTo are those of [dataloss.Risk.Guard].
func (w *World) Replacing(step, howTo string, containers []model.Container) *judge.Remedy {
	var searches dataloss.Searches
	switch m := w.Directory.Machine(containers[0].Subject("")); {
	case m == nil:
	case m.Guest != nil:
		searches = appread.SearchContainers(w.Session, docker.NewDockerPlace(m.Guest), containers)
	case m.Docker != nil:
		searches = appread.SearchContainers(w.Session, docker.NewDockerHost(m.Docker), containers)
	}
	return w.Judge.Replacing(step, howTo, dataloss.Of(containers, searches))
}

// guardAdvice adapts the advice of a fault to what its containers would lose.
func (w *walk) guardAdvice(o *observation) {
	isFault := o.state == Broken || o.state == Suspect
	if !isFault || len(o.replaces) == 0 || o.guarded != nil {
		return
	}
	o.guarded = w.world.Replacing(o.next, "", o.replaces)
	o.next = o.guarded.Advice
}

// containersOf leaves out the services that are not containers, and repeats.
func containersOf(all ...services.Service) (containers []model.Container) {
	for _, s := range all {
		isSame := func(c model.Container) bool { return c.Name == s.Container.Name }
		if s.Container != nil && !slices.ContainsFunc(containers, isSame) {
			containers = append(containers, *s.Container)
		}
	}
	return containers
}

// labelled returns the container whose labels define a route. It is nil for a route in a file.
func labelled(h locate.Hop) []model.Container {
	if h.Route.Origin != routes.InLabels {
		return nil
	}
	server := locate.Find(cmp.Or(h.Next, h.Proxy.Machine).Services, h.Upstream.Unit)
	if server == nil {
		return nil
	}
	return containersOf(*server)
}

// GuardClues guards the advice that follows from logs and changes, where it recreates containers.
func (w *World) GuardClues(clues diagnosis.Clues) {
	const (
		step  = "A change to its Compose file takes effect only in new containers."
		howTo = "That needs docker compose up -d, with your usual -f, --env-file and variables."
	)
	for i, change := range clues.Changes {
		if readers := change.ComposeReaders(); readers != nil && change.Tie >= diagnosis.OwnJustBefore {
			clues.Changes[i].Applying = w.Replacing(step, howTo, readers)
		}
	}
	for _, match := range clues.Matches {
		if f := match.Fault; f != nil && f.Replaces != nil && f.Guarded == nil {
			f.Guarded = w.Replacing(f.Next, "", []model.Container{*f.Replaces})
			f.Next = f.Guarded.Advice
		}
	}
}
