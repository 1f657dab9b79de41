// Package logquote chooses the log lines that a diagnosis quotes: those of the service with the
// break, of the subject, and of whatever else on its path is logging errors.
package logquote

import (
	"cmp"
	"slices"
	"time"

	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/logread"
	"pvelens/tools/concurrent"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// mostMachines bounds the cost of a diagnosis, since each guest is entered up to three times.
const mostMachines = 5

// A Quote is what one service, or one log without a known writer, says about the trouble.
type Quote struct {
	// Target has no services if the writer is not known.
	Target   locate.Target
	Relation diagnosis.Relation
	// AtBreak is set for the service in which the path first breaks.
	AtBreak bool
	// OfRuntime is set if Docker says why it could not start that service.
	OfRuntime bool
	logtext.Excerpt
}

// A Reading is the outcome for one machine.
type Reading struct {
	Machine *locate.Machine
	// Who names the machine, or its containers if only their logs were read.
	Who string
	// Refusal is set if its logs may not be read, and the rest is then empty.
	Refusal  error
	Answered bool
	Gaps     []logread.Gap
	Coverage
	quotes []Quote
}

// A visit is the stops of a path in one machine.
type visit struct {
	machine *locate.Machine
	stops   []trace.Stop
}

// Collect reads each running machine on the path once. The quotes are ordered by relevance.
func Collect(s *session.Session, outcome trace.Outcome, probes logtext.Probes) (quotes []Quote, readings []Reading) {
	if !probes.ProbedAt.IsZero() {
		probes.ProbedAt = probes.ProbedAt.Add(s.Judged.Sub(s.Begun)) // a replay is judged at its own time
	}
	readings = concurrent.Each(visits(s, outcome), func(v visit) Reading { return v.read(s, outcome, probes) })
	for _, r := range readings {
		quotes = append(quotes, r.quotes...)
	}
	// A stray error beside the path is worth showing only if there is nothing else.
	isStray := func(q Quote) bool {
		return q.Relation == diagnosis.Beside && q.Errors != nil && q.Errors.Count == 1 && !q.answersProbe()
	}
	if others := show.Only(quotes, func(q Quote) bool { return !isStray(q) }); len(others) > 0 || outcome.FirstBreak != nil {
		quotes = others
	}
	show.Sort(quotes, func(a, b Quote) int { return cmp.Compare(a.rank(), b.rank()) })
	return quotes, readings
}

// IsFresh reports whether errors are being logged that are not long-standing.
func (q Quote) IsFresh() bool { return q.Errors != nil && !q.Errors.Chronic }

func (q Quote) answersProbe() bool {
	return slices.ContainsFunc(q.Groups, func(g logtext.Group) bool { return g.AnswersProbe })
}

func (q Quote) rank() int {
	if q.AtBreak {
		return -1
	}
	relations := []diagnosis.Relation{diagnosis.Itself, diagnosis.Needed, diagnosis.Beside, diagnosis.InFront}
	isStale := q.Errors != nil && q.Errors.Chronic
	return slices.Index(relations, q.Relation) + show.Either(isStale, len(relations), 0)
}

// visits has the subject's machine and that of the break first.
func visits(s *session.Session, outcome trace.Outcome) (all []visit) {
	stops := slices.Clone(outcome.Stops)
	isUrgent := func(stop trace.Stop) bool {
		return stop.Relation == diagnosis.Itself || stop.Target.Machine == outcome.Broken.Machine
	}
	stops = append(show.Only(stops, isUrgent), slices.DeleteFunc(stops, isUrgent)...)
	for _, stop := range stops {
		m := stop.Target.Machine
		isReadable := m.State == services.Running || logread.WithoutClusterFS(s, m) != nil
		if !isReadable || len(stop.Target.Services) == 0 && !isUrgent(stop) {
			continue
		}
		if i := slices.IndexFunc(all, func(v visit) bool { return v.machine == m }); i >= 0 {
			all[i].stops = append(all[i].stops, stop)
		} else if len(all) < mostMachines {
			all = append(all, visit{m, []trace.Stop{stop}})
		}
	}
	return all
}

// A writer is a service whose log is consulted.
type writer struct {
	services.Service
	relation diagnosis.Relation
	// named is false for a service that is only part of a machine that was asked about.
	named bool
}

// writers lists the services on the path, and then the machine's other ones.
func (v visit) writers(broken locate.Target) (all []writer) {
	add := func(list []services.Service, relation diagnosis.Relation, named bool) {
		for _, s := range list {
			s = v.machine.Listed(s) // one that was found by a remembered port lacks the ID of its log
			if !slices.ContainsFunc(all, func(w writer) bool { return w.Kind == s.Kind && w.Unit == s.Unit }) {
				all = append(all, writer{s, relation, named})
			}
		}
	}
	rest := diagnosis.Beside
	for _, stop := range v.stops {
		add(stop.Target.Services, stop.Relation, true)
		// Nothing ties the services of a dependency's machine to a port without a known owner.
		standsForAll := stop.Target.IsMachine() || len(stop.Target.Services) == 0 && stop.Relation != diagnosis.Needed
		if standsForAll && rest != diagnosis.Itself {
			rest = stop.Relation
		}
	}
	if broken.Machine == v.machine {
		add(broken.Services, v.stops[0].Relation, true)
		add(runtimesOfStopped(broken), diagnosis.Needed, true)
	}
	add(v.bystanders(), diagnosis.Beside, false)
	add(show.Only(v.machine.Known(), func(s services.Service) bool { return !s.Plumbing }), rest, false)
	return all
}

// bystanders is not empty if the machine was visited for a port without a service, and runs other applications.
func (v visit) bystanders() []services.Service { return v.stops[0].Bystanders }

// isOfBystander reports whether only its machine ties a quote to such a port.
func (v visit) isOfBystander(q Quote) bool {
	port := uint16(v.stops[0].Target.Port.Number)
	namesPort := func(g logtext.Group) bool { return slices.Contains(g.Latest.Mentions().Ports, port) }
	return len(v.bystanders()) > 0 && q.Relation == diagnosis.Beside && !slices.ContainsFunc(q.Groups, namesPort)
}

// isOtherStack reports whether a writer is a container that only shares its machine with those on the path.
func (v visit) isOtherStack(w writer) bool {
	hasContainer := func(stop trace.Stop) bool { return slices.ContainsFunc(stop.Target.Services, locate.IsContainer) }
	return w.relation == diagnosis.Beside && locate.IsContainer(w.Service) && slices.ContainsFunc(v.stops, hasContainer)
}

func isProgram(s services.Service) bool { return !locate.IsContainer(s) }

// hasOnlyContainers reports whether nothing on the path writes to the machine's own logs.
func (v visit) hasOnlyContainers() bool {
	return !slices.ContainsFunc(v.stops, func(stop trace.Stop) bool {
		return len(stop.Target.Services) == 0 || slices.ContainsFunc(stop.Target.Services, isProgram)
	})
}

// runtimesOfStopped returns Docker's own service if a container may have failed to start, and so has
// logged nothing itself.
func runtimesOfStopped(t locate.Target) []services.Service {
	isStopped := func(s services.Service) bool {
		hasRun := s.Container != nil && s.Container.FinishedAt != "" && s.Container.StartError == ""
		return s.InRootDocker() && !hasRun && (s.State == services.Failed || s.State == services.Stopped)
	}
	return show.Only(t.Machine.Services, func(s services.Service) bool {
		return !locate.IsContainer(s) && s.IsRootDockerDaemon() && slices.ContainsFunc(t.Services, isStopped)
	})
}

func (v visit) read(s *session.Session, outcome trace.Outcome, probes logtext.Probes) Reading {
	m := v.machine
	if err := logread.Allowed(s, m); err != nil {
		return Reading{Machine: m, Who: m.Who, Refusal: err}
	}
	writers := v.writers(outcome.Broken)
	request := v.request(writers)
	request.PreviewSuffices = outcome.FirstBreak == nil && !probes.SiteFails
	if m == outcome.Broken.Machine {
		request.Down = show.Only(outcome.Broken.Services, func(s services.Service) bool { return writer{Service: s, named: true}.isDown(m) })
	}
	result := logread.Read(s, request)
	reading := Reading{Machine: m, Who: whoIsRead(request), Answered: result.Answered, Gaps: result.Gaps}
	reading.Coverage = v.coverage(writers, result)
	// Only the machines with the subject or the break are searched beyond the path.
	isCentral := v.stops[0].Relation == diagnosis.Itself || m == outcome.Broken.Machine
	owned, question := claims{}, logtext.Question{Now: s.Judged, Memory: result.Memory, Probes: probes}
	for _, w := range writers {
		q := w.quote(m, owned.take(result.Of(w.Service)), outcome, question)
		if (isCentral || w.named) && !v.isOtherStack(w) && q.matters(w.named) {
			reading.quotes = append(reading.quotes, q)
		}
	}
	if logread.WithoutClusterFS(s, m) != nil { // its services are not listed, but this one is down
		log := owned.rest(result.Log).Only(func(source logtext.Source) bool { return source.Name == "pve-cluster.service" })
		q := Quote{Target: locate.Target{Machine: m}, Relation: v.stops[0].Relation, AtBreak: true}
		if q.Excerpt = owned.take(log).Excerpt(logtext.Question{Now: s.Judged, Down: true, Memory: result.Memory}); q.matters(true) {
			reading.quotes = append(reading.quotes, q)
		}
	}
	if isCentral && !v.hasOnlyContainers() {
		reading.quotes = append(reading.quotes, unowned(m, owned.rest(result.Log), question)...)
	}
	reading.quotes = slices.DeleteFunc(reading.quotes, v.isOfBystander)
	if slices.ContainsFunc(reading.quotes, func(q Quote) bool { return q.AtBreak }) {
		// The logs of containers beside the path are then not missed.
		reading.Gaps = slices.DeleteFunc(reading.Gaps, func(g logread.Gap) bool {
			return slices.ContainsFunc(writers, func(w writer) bool {
				return w.relation == diagnosis.Beside && g.Container != "" && w.Name == g.Container
			})
		})
	}
	return reading
}

// claims are the sources that have been assigned to a writer.
type claims map[logtext.Source]bool

// take claims the sources of a log, and returns it without those that were claimed earlier: if two
// services match one file, or a unit runs a container, the nearer one quotes it.
func (c claims) take(log logtext.Log) logtext.Log {
	log = log.Only(func(source logtext.Source) bool {
		isShared := source.Kind == logtext.File && source.Program == "" || source.Unit != ""
		return !isShared || !c[source]
	})
	for _, source := range log.Sources() {
		c[source] = true
	}
	return log
}

// rest returns the part of a log that nobody has claimed.
func (c claims) rest(log logtext.Log) logtext.Log {
	return log.Only(func(source logtext.Source) bool { return !c[source] })
}

// quote chooses from the writer's log what bears on the outcome.
func (w writer) quote(m *locate.Machine, log logtext.Log, outcome trace.Outcome, question logtext.Question) Quote {
	q := Quote{Target: locate.Target{Machine: m, Services: []services.Service{w.Service}}, Relation: w.relation}
	q.AtBreak = m == outcome.Broken.Machine && locate.Find(outcome.Broken.Services, w.Unit) != nil
	question.Down = w.isDown(m)
	log, question.SeveralSites = w.forSubject(m, log, outcome.Stops[0].Target)
	question.LastRun = w.lastRun(m, log)
	if w.relation == diagnosis.Needed && m == outcome.Broken.Machine && locate.Find(runtimesOfStopped(outcome.Broken), w.Unit) != nil {
		log, q.OfRuntime = aboutContainers(log, outcome.Broken.Services), true
	}
	if !q.AtBreak { // which may be restarting
		question.StartedAt = w.StartedAt
	}
	if q.AtBreak || w.named && w.relation != diagnosis.InFront {
		question.Began = outcome.Since
	}
	q.Excerpt = log.Excerpt(question)
	if q.OfRuntime && len(q.Groups) > 1 {
		q.Groups = []logtext.Group{startError(q.Groups, outcome.Broken.Services[0])}
	}
	return q
}

// request asks for the whole machine, since a program's log need not bear its name. Containers have
// their own logs, so only those are read if the path has nothing else there.
func (v visit) request(writers []writer) logread.Request {
	named := show.Each(show.Only(writers, func(w writer) bool { return w.named }), func(w writer) services.Service { return w.Service })
	request := logread.Request{Machine: v.machine, Favoured: named}
	if !slices.ContainsFunc(named, isProgram) && v.hasOnlyContainers() {
		request.Services = named
	}
	return request
}

func whoIsRead(request logread.Request) string {
	if len(request.Services) <= 1 {
		return locate.Target{Machine: request.Machine, Services: request.Services}.String()
	}
	return show.Many(len(request.Services), "container") + " of " + request.Machine.Who
}

// isDown leaves out a unit that has no process because its work is done.
func (w writer) isDown(m *locate.Machine) bool {
	now := cmp.Or(locate.Find(m.Services, w.Unit), locate.Find(m.Idle, w.Unit))
	switch {
	case now == nil:
		return true // it is remembered, or a check found it failed
	case now.State == services.Failed, now.State == services.Restarting:
		return true
	case now.State == services.Running, now.State == services.Unknown:
		return false
	}
	return w.named || locate.Find(m.Remembered.Services, w.Unit) != nil
}

// matters drops the long-standing errors of all but the subject.
func (q Quote) matters(named bool) bool {
	switch {
	case len(q.Groups) == 0:
		return false
	case q.AtBreak, q.OfRuntime, q.Relation == diagnosis.Itself, q.answersProbe(), q.IsFresh():
		return true
	}
	// A dependency may have refused the subject once, when the trouble began.
	hasError := slices.ContainsFunc(q.Groups, func(g logtext.Group) bool { return g.Severity >= logtext.Error })
	return named && q.Relation == diagnosis.Needed && q.Errors == nil && hasError
}

// unowned quotes recent trouble in the logs that no known service has written, such as those of a
// scheduled job or of an application behind a web server.
func unowned(m *locate.Machine, log logtext.Log, question logtext.Question) (quotes []Quote) {
	// Every system logs some errors while it boots.
	booted := m.BootedAt.Add(2 * time.Minute)
	isCurrent := func(g logtext.Group) bool { return g.Last.After(booted) && question.Now.Sub(g.Last) < 24*time.Hour }
	for _, source := range log.Sources() {
		own := log.Only(func(other logtext.Source) bool { return other == source })
		q := Quote{Target: locate.Target{Machine: m}, Relation: diagnosis.Beside}
		q.Excerpt = own.Excerpt(question)
		if q.answersProbe() || (q.Errors == nil || q.IsFresh()) && slices.ContainsFunc(q.Groups, isCurrent) {
			quotes = append(quotes, q)
		}
	}
	show.Sort(quotes, func(a, b Quote) int { return b.Groups[0].First.Compare(a.Groups[0].First) })
	return quotes
}
