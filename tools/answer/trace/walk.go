package trace

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

// An Outcome is a [Result] with the problems behind it.
type Outcome struct {
	Result
	// Causes lists the problems that bear on the target, that of the first break first. They
	// include those of a broken dependency.
	Causes []judge.RootCause
	// Broken is the target in which the first break lies, and Since the best guess at when it
	// broke. Both can be zero.
	Broken locate.Target
	Since  time.Time
	// Outage is that of the site which was followed, or nil.
	Outage *diagnosis.Outage
	diagnosis.Faults
	// Fine lists what is in order.
	Fine []Part
	// Routes says which route each connection takes that fails for no known reason.
	Routes []string
	// Stops lists what was walked, the target first.
	Stops []Stop
	// Unproven is set if the target's firewall, or the state of a service or port that was asked for, is unknown.
	Unproven bool
}

// Follow traces the path to a target. If one of its sites fails, the break of that site comes first.
func (world *World) Follow(t locate.Target, site *SiteTrace) Outcome {
	w := world.trace(t, site.standingFindings())
	w.doubtNetwork(site)
	w.dropNodeLoad()
	var out Outcome
	for _, c := range w.failedConnections {
		if c.route != "" {
			out.Routes = append(out.Routes, c.route)
		}
	}
	first := w.firstBreak()
	if site != nil {
		out.Outage, first = &site.outage, w.adopt(site)
	}
	isServiceUnknown := !t.IsMachine() && w.lacks(impact.Port, impact.Service)
	out.Causes = w.causes
	out.Unproven = endsUnknown(t) || w.doubtsTunnel || w.lacks(impact.Firewall) || isServiceUnknown
	if first != nil {
		origin := first.origin()
		out.FirstBreak, out.Broken, out.Since = first.describe(), origin.culprit(), origin.since()
		if origin.cause != nil {
			others := show.Only(out.Causes, func(c judge.RootCause) bool { return !diagnosis.SameProblem(c, *origin.cause) })
			out.Causes = append([]judge.RootCause{*origin.cause}, others...)
		}
	}
	out.Path, out.Stops, out.Faults, out.Fine = w.steps(first), w.stops(), w.faults(first, out.Outage), w.fine()
	out.PossibleCauses = w.possibleCauses()
	out.DependsOn = links(w.needs(), t, func(d deps.Dependency) deps.End { return d.Server })
	out.NeededBy = links(w.neededBy(), t, func(d deps.Dependency) deps.End { return d.Client })
	out.DependencyNote = deps.Caveat
	out.CannotSee = w.blindSpots(first)
	return out
}

func (world *World) trace(t locate.Target, standing sitecheck.StandingFindings) *walk {
	w := (&tracer{world: world, subject: t, standing: standing, visited: map[visit]*walk{}}).start(t)
	if t.Machine.State == services.Running {
		w.checkClients()
		w.checkOutbound()
		w.checkReply()
	}
	w.checkNameServers()
	return w
}

// An observation is what a [Step] is made from.
//
// An observation needs a stage, a clause, advice in next, and the state Broken, or Suspect if healthy systems
// have it too. Broken claims a root cause, unless symptom is set. Add it before the check that calls its stage
// fine. Hop.uses derives the hop from the stage, and symptomsOfStage the symptoms. Those defaults are broad,
// so set produces, and also test an outage that your fault must not explain.
type observation struct {
	stage  impact.Stage
	state  State
	text   string // a clause
	detail string // sentences that explain it
	next   string
	// replaces holds the containers that following next would recreate. guarded is then set when the
	// observation is added, and next becomes its advice.
	replaces []model.Container
	guarded  *judge.Remedy
	// finding is set if text is its summary, and elsewhere names its subject if that is not the target's machine.
	finding   *judge.Finding
	elsewhere string
	// isLocal is set if text is clause without its machine.
	isLocal bool
	// clause replaces text in a [diagnosis.Fault], whose fields the following become.
	clause, brief                                             phrase.Clause
	route, outside, client                                    string
	rows                                                      []diagnosis.Row
	began, lastWorked                                         time.Time
	symptom, follows, marginal, onlySlows, outgoing, aboutDNS bool
	standing                                                  bool
	// lostSource is set if the source of a mount is no longer where it was.
	lostSource bool
	// takenDown identifies the stack, if the observation is that one was taken down.
	takenDown string
	// working holds the services that were found to be in order.
	working []Part
	// part is [Step.Part].
	part string
	// limit marks an unknown step that is so on healthy systems too.
	limit    bool
	cause    *judge.RootCause
	accepted *judge.Finding
	obstacle *hop.Obstacle
	device   *uptime.DeviceFault
	hop      diagnosis.HopKind
	deadPort diagnosis.DeadPort
	produces symptom.Set

	target locate.Target
	beyond *observation // the break of a dependency
}

// origin follows dependencies to the break itself.
func (o *observation) origin() *observation {
	for o.beyond != nil {
		o = o.beyond
	}
	return o
}

// culprit narrows the target to the service that was observed, or that a finding names.
func (o *observation) culprit() locate.Target {
	t := o.target
	isObserved := func(s services.Service) bool { return o.clause.Subject == t.Machine.NameOf(locate.Label(s)) }
	if s := model.Find(t.Services, isObserved); s != nil && o.stage == impact.Service && len(t.Services) > 1 {
		t.Services, t.Project, t.Family = []services.Service{*s}, "", ""
	}
	if o.cause != nil {
		if s := locate.Find(t.Machine.Known(), o.cause.Key); s != nil {
			t.Services = []services.Service{*s}
		} else if members := show.Only(t.Machine.Services, o.isComposeService); len(members) == 1 {
			t.Services = members
		} else if name, isUnit := strings.CutSuffix(o.cause.Key, ".service"); isUnit && o.cause.Subject == t.Machine.Subject {
			// Only systemd in the guest knew of it.
			t.Services = []services.Service{{Name: name, Kind: services.Systemd, Unit: o.cause.Key, State: services.Failed}}
		}
	}
	return t
}

func (o *observation) isComposeService(s services.Service) bool {
	c := s.Container
	return c != nil && c.Service != "" && c.Service == o.cause.Key && c.Project == model.ThingOf(o.cause.Subject).Part
}

// since returns the time of the first failure, or else the time at which the service last worked.
func (o *observation) since() time.Time {
	if o.cause != nil {
		if at, ok := o.cause.Findings[0].FirstFailure(); ok {
			return at
		}
	}
	for _, s := range o.culprit().Services {
		if earlier := locate.Find(o.target.Machine.Remembered.Services, s.Unit); earlier != nil {
			return show.Either(s.StartedAt.After(earlier.LastSeen), s.StartedAt, earlier.LastSeen)
		}
	}
	return time.Time{}
}

func (o *observation) describe() *Break {
	origin := o.origin()
	m := origin.target.Machine
	b := &Break{
		Subject: m.Subject, Who: m.Who, Stage: origin.stage, Role: show.Either(origin.symptom, diagnosis.Symptom, diagnosis.Cause),
		What: show.Join(" ", show.Sentence(origin.text), origin.detail), Next: origin.next,
	}
	for at := o.beyond; at != nil; at = at.beyond {
		b.Via = append(b.Via, at.target.String())
	}
	if origin.cause != nil {
		b.Code = origin.cause.Code
	}
	return b
}

// A report says that a finding describes a service, or its port.
type report struct {
	port bool
	unit string
}

// A walk is the path to one target.
type walk struct {
	*tracer
	target locate.Target
	// client is the dependency through which the target was reached, or nil.
	client *deps.Dependency
	depth  int
	// isProxy is set if the target is in front of the subject rather than needed by it.
	isProxy bool
	// isAside is set if the subject is not known to need the target.
	isAside bool
	// onlySharesStack is [Stop.OnlySharesStack].
	onlySharesStack bool
	// ownRulesPass is set if the iptables rules of the target's guest admit its client.
	ownRulesPass bool
	// doubtsTunnel is set if the tunnel of its site is not known to be connected.
	doubtsTunnel bool
	// onlyProxy is the proxy through which the target is evidently reached, or nil.
	onlyProxy *walk
	// upstreamRoute says how its proxy's connections leave their machine, or is "".
	upstreamRoute     string
	failedConnections []failedConnection

	seen     []observation
	causes   []judge.RootCause
	reported []report
	record   *judge.ScanRecord
	// unreadMounts is set if something has bind mounts, but its mount table was not read.
	unreadMounts bool
	// leftOut holds a sentence for each thing that a step did not cover.
	leftOut []string
}

func (w *walk) add(o observation) {
	o.target = w.target
	if o.text == "" {
		o.text, o.isLocal = o.clause.Local().String(), true
	}
	w.guardAdvice(o.origin())
	w.seen = append(w.seen, o)
}

func (w *walk) addf(stage impact.Stage, state State, format string, args ...any) {
	w.add(observation{stage: stage, state: state, text: fmt.Sprintf(format, args...)})
}

func (w *walk) addLimit(stage impact.Stage, text string) {
	w.add(observation{stage: stage, state: Unknown, limit: true, text: text})
}

// lacks reports whether one of the stages is unknown for more than a limit.
func (w *walk) lacks(stages ...impact.Stage) bool {
	return slices.ContainsFunc(w.seen, func(o observation) bool { return o.state == Unknown && !o.limit && slices.Contains(stages, o.stage) })
}

// has reports whether a stage has an observation in one of the states.
func (w *walk) has(stage impact.Stage, states ...State) bool {
	return slices.ContainsFunc(w.seen, func(o observation) bool { return o.stage == stage && slices.Contains(states, o.state) })
}

// check observes everything but the dependencies.
func (w *walk) check(withFindings bool) {
	w.seen, w.causes, w.reported, w.leftOut = nil, nil, nil, nil
	if withFindings {
		facts := w.world.examine(w.target.Machine)
		w.record = &facts.Record
		w.placeFindings(facts)
	}
	w.checkMachine()
	if w.target.Machine.State == services.Running {
		w.checkNetwork()
		w.checkServices()
		w.checkStoppedMembers()
		w.checkSiblings()
		w.checkPorts()
		if withFindings {
			w.checkDeletedMounts()
			w.checkUnmountedSources()
			w.checkGuestSources()
			w.checkContainerSources()
		}
		w.checkMounts()
		w.checkWrites()
		w.checkRestartPolicies()
	}
}

var stages = []impact.Stage{impact.Proxy, impact.Node, impact.Guest, impact.Network, impact.Firewall, impact.Port, impact.Service, impact.Mounts, impact.Dependency}

func (w *walk) inOrder() []*observation {
	var all []*observation
	for i := range w.seen {
		all = append(all, &w.seen[i])
	}
	show.Sort(all, func(a, b *observation) int {
		return cmp.Compare(slices.Index(stages, a.stage), slices.Index(stages, b.stage))
	})
	return all
}

func (w *walk) inState(state State) []*observation {
	return show.Only(w.inOrder(), func(o *observation) bool { return o.state == state })
}

// firstBreak is nil if nothing is broken.
func (w *walk) firstBreak() *observation { return w.breakFor(nil) }

func (w *walk) breakFor(outage *diagnosis.Outage) *observation {
	broken := w.inState(Broken)
	if i := diagnosis.First(show.Each(broken, (*observation).fault), outage); i >= 0 {
		return broken[i]
	}
	return nil
}

// steps lists a few observations of each stage, always including the first break.
func (w *walk) steps(first *observation) (steps []Step) {
	const mostPerStage = 4
	rank := func(o *observation) int {
		if o == first {
			return -1
		}
		return slices.Index([]State{Broken, Suspect, Unknown, OK}, o.state)
	}
	all := w.inOrder()
	for _, stage := range stages {
		own := show.Only(all, func(o *observation) bool { return o.stage == stage })
		show.Sort(own, func(a, b *observation) int { return cmp.Compare(rank(a), rank(b)) })
		for i, o := range own {
			if i == mostPerStage-1 && len(own) > mostPerStage {
				steps = append(steps, Step{Stage: stage, State: o.state, Text: show.More(len(own)-i, "")})
				break
			}
			steps = append(steps, Step{Stage: stage, State: o.state, Text: o.text, Part: o.part, First: o == first})
		}
	}
	return steps
}

// possibleCauses leaves out the problems that a diagnosis lists anyway.
func (w *walk) possibleCauses() (texts []string) {
	for _, o := range w.inOrder() {
		if o.state == Suspect && o.cause == nil {
			texts = show.AppendOnce(texts, show.Join(" ", show.Sentence(o.text), o.detail))
		}
	}
	return texts
}

func (w *walk) blindSpots(first *observation) (texts []string) {
	m := w.target.Machine
	if m.Remembered.Subject == "" && m.State == services.Running {
		texts = append(texts, "What used to run or listen here: there is no baseline for "+m.Who+
			show.Either(m.Docker != nil, ". Only scans learn one, and they need a Proxmox VE node in the profile.", " yet."))
	}
	if first != nil || m.State != services.Running {
		return texts
	}
	texts = append(texts, w.leftOut...)
	if w.unreadMounts {
		texts = append(texts, "Whether the source of a mount was deleted: not all mount tables were read.")
	}
	if w.target.Probed {
		texts = append(texts, "Whether other requests succeed: a probe asks only for / or a health path, and does not log in.")
	} else {
		texts = append(texts, "Whether requests succeed: no probe was sent, and pvelens reads no configuration but the routes of proxies.")
	}
	switch {
	case m.Kind == services.Node:
		texts = append(texts, "Firewalls on routers or on clients.")
	case w.ownRulesPass:
		texts = append(texts, "Firewalls inside the machine other than iptables, on routers or on clients.")
	default:
		texts = append(texts, "Firewalls inside the machine, on routers or on clients.")
	}
	if w.target.WebName != "" {
		texts = append(texts, "Where "+show.ID(w.target.WebName)+" points: it was matched by name, not looked up in DNS.")
	}
	return texts
}
