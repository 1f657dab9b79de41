package trace

import (
	"slices"
	"time"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func networksOf(s services.Service) []string {
	if s.Container == nil {
		return nil
	}
	return show.Each(s.Container.Networks, func(n parse.ContainerNetwork) string { return n.Name })
}

// attachment is a clause with the networks of a container.
func attachment(s services.Service) string {
	return show.ID(s.Name) + " is on " + show.Few(show.IDs(networksOf(s)))
}

// checkCompanions observes the other containers of the target's Compose project and of its private networks.
func (w *walk) checkCompanions() {
	m := w.target.Machine
	needs, public := w.needs(), publicNetworks(m)
	publicOrCrowded := slices.Concat(public, crowdedNetworks(m))
	var running []string
	for _, s := range m.Services {
		inProject := w.target.HasInProject(s)
		ignored := show.Either(storesDataForOthers(m, s), public, publicOrCrowded)
		isNear := inProject || slices.ContainsFunc(w.target.Services, func(own services.Service) bool { return shareNetwork(own, s, ignored) })
		isChecked := locate.Find(w.target.Services, s.Unit) != nil ||
			slices.ContainsFunc(needs, func(d deps.Dependency) bool { return d.Server.Subject == m.Subject && d.Server.Unit == s.Unit })
		if !isNear || isChecked || s.Plumbing || s.Container.OneOff {
			continue
		}
		next := &walk{tracer: w.tracer, target: locate.Target{Machine: m, Services: []services.Service{s}}, client: &deps.Dependency{Client: deps.End{Subject: m.Subject}}}
		if s.State == services.Running && !isUnhealthy(s) {
			running = append(running, show.ID(s.Name))
			isWorker := w.subject.Failing && s.Sockets != nil && len(s.Sockets.Listening) == 0 && !s.IsApplicationServer() && !next.target.StoresData()
			if inProject && !isWorker && !w.servesOtherSite(s) && w.isFailing() && len(w.order) < mostVisits { // its log may say why
				next.onlySharesStack = w.isApplicationBeside(s)
				w.order = append(w.order, next)
			}
		} else if len(w.order) < mostVisits {
			w.checkCompanion(next, inProject)
		}
	}
	if len(running) > 0 {
		w.add(observation{stage: impact.Dependency, state: OK, text: "running in its stack or network: " + some(running)})
	}
}

// checkCompanion observes one that is not in order. Only one of the project that is meant to run is a
// break, unless it needs the target rather than the reverse.
func (w *walk) checkCompanion(next *walk, inProject bool) {
	m, s := w.target.Machine, next.target.Services[0]
	next.check(true)
	first := next.firstBreak()
	if first == nil {
		return
	}
	isMissed := len(next.reported) > 0 || locate.Find(m.Remembered.Services, s.Unit) != nil || missedRestart(m, s) != nil
	if !isMissed && (!s.Container.ManuallyStopped || s.Container.LongStopped() || !inProject) {
		return // a job that has finished, or a leftover
	}
	isClient := w.target.StoresData() || slices.ContainsFunc(w.neededBy(), func(d deps.Dependency) bool { return d.Client.Subject == m.Subject && d.Client.Unit == s.Unit }) && w.isFailing()
	if isClient {
		return
	}
	w.order = append(w.order, next)
	grade := diagnosis.GradeCompanion(w.target, next.target, w.isFailing(), w.subject.Failing)
	w.addBeyond(impact.Dependency, *first, grade <= diagnosis.Optional || !isMissed && !w.isFailing())
	o := &w.seen[len(w.seen)-1]
	o.marginal = grade == diagnosis.Marginal
	o.rows = []diagnosis.Row{{Label: diagnosis.NeedsRow, Text: locate.Label(s) + show.Either(inProject, ": same stack", ": same network")}}
}

// checkStoppedMembers observes the containers of a partly running stack that were told to stop, unlike a job
// that has finished.
func (w *walk) checkStoppedMembers() {
	if w.target.Project == "" || !slices.ContainsFunc(w.target.Services, func(s services.Service) bool { return s.State == services.Running }) {
		return
	}
	for _, s := range w.target.Services {
		if s.State == services.Stopped && s.Container != nil && s.Container.ManuallyStopped && !slices.Contains(w.reported, report{unit: s.Unit}) {
			w.add(observation{stage: impact.Service, state: Suspect, clause: w.about(s, s.Condition().Predicate()), next: "If that is not intended, start it."})
		}
	}
}

// A restart ends all containers of a machine.
type restart struct {
	// of names the machine, or Docker in it.
	of string
	at time.Time
}

// missedRestart returns the restart that ended a container which nothing was set to start again, or nil.
func missedRestart(m *locate.Machine, s services.Service) *restart {
	const rebootTime, daemonTime = 5 * time.Minute, time.Minute
	c := s.Container
	if c == nil || c.State != parse.StateExited || c.RestartPolicy != "no" || c.OOMKilled || c.StartError != "" || c.ExitCode == nil {
		return nil
	}
	started, _ := time.Parse(time.RFC3339, c.StartedAt)
	finished, _ := time.Parse(time.RFC3339, c.FinishedAt)
	// After a crash of the machine, Docker records 255 and the time of its own start.
	wasEnded := slices.Contains([]int{137, 143, 255}, *c.ExitCode) || *c.ExitCode == 0 && locate.Find(m.Remembered.Services, s.Unit) != nil
	endedAround := func(at time.Time, margin time.Duration) bool {
		return wasEnded && started.Before(at) && at.Sub(finished).Abs() <= margin
	}
	daemon := model.Find(m.Services, func(d services.Service) bool {
		return !locate.IsContainer(d) && d.IsRootDockerDaemon() && endedAround(d.StartedAt, daemonTime)
	})
	switch {
	case endedAround(m.BootedAt, rebootTime):
		return &restart{m.Who, m.BootedAt}
	case daemon != nil && s.InRootDocker():
		return &restart{"Docker in " + m.Who, daemon.StartedAt}
	}
	return nil
}

// checkRestartPolicies gives the reason for containers that did not come back after a restart.
func (w *walk) checkRestartPolicies() {
	for i := range w.seen {
		o := &w.seen[i]
		culprits := o.culprit().Services
		isNeeded := o.stage == impact.Dependency && o.beyond == nil // a check has tied it to the target's failure
		if o.stage != impact.Service && !isNeeded || o.state != Broken || !o.symptom || len(culprits) != 1 {
			continue
		}
		s := model.ValueOr(locate.Find(w.target.Machine.Services, culprits[0].Unit), services.Service{})
		if missed := missedRestart(w.target.Machine, s); missed != nil {
			predicate := "has no restart policy, and did not come back when " + missed.of + " restarted"
			o.clause = phrase.Whole(locate.Label(s) + " " + predicate)
			if isNeeded {
				o.clause.Predicate = locate.Label(s) + ", which it needs, " + predicate
				o.clause.OfSeveral = locate.Label(s) + ", which they need, " + predicate
			}
			o.text, o.brief, o.isLocal, o.symptom, o.began = o.clause.String(), o.clause, false, false, missed.at
			o.next = "Start it, and give it the restart policy unless-stopped."
		}
	}
}

// separated observes two running containers that have no network in common, or returns nil. They may
// still meet at a published port, or share only a volume.
func (w *walk) separated(client, server locate.Target) *observation {
	if client.Machine != server.Machine || len(client.Services) != 1 || len(server.Services) != 1 || w.subject.Answers {
		return nil
	}
	a, b := client.Services[0], server.Services[0]
	if !a.IsIsolatedFrom(b) || server.Port.Number != 0 {
		return nil
	}
	clause := client.Name().Does("shares no network with " + locate.Label(b))
	return &observation{
		stage: impact.Network, state: show.Either(w.isFailing() && len(b.Ports) == 0, Broken, Suspect), target: client,
		text: clause.String(), clause: clause,
		rows: []diagnosis.Row{{Label: diagnosis.RouteRow, Text: attachment(a) + "; " + attachment(b)}}, next: "Attach both containers to one network.",
		replaces: containersOf(a, b),
	}
}
