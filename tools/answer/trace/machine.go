package trace

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/locate"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

// checkMachine observes the node and the guest.
func (w *walk) checkMachine() {
	m := w.target.Machine
	reason := cmp.Or(m.Unread[services.ProcessesPart], "its state is not known")
	switch {
	case w.has(impact.Node, Broken):
	case m.Docker == nil && model.Offline(m.Site.Cluster.State, m.Node):
		inMaintenance := model.Maintenance(m.Site.Cluster.Ha, m.Node)
		w.add(observation{
			stage: impact.Node, state: Broken, symptom: true, text: m.Node + " is offline" + show.If(inMaintenance, " (maintenance mode)"),
			next: show.Either(inMaintenance, "Power it on when the maintenance is finished.", "If that is not intended, check its power and network."),
		})
	case w.has(impact.Node, Suspect):
	case m.State == services.Unknown:
		w.addf(impact.Node, Unknown, "%s", reason)
	case m.Kind == services.DockerHost && !m.Has(services.ProcessesPart) && !m.Has(services.ContainersPart):
		w.addf(impact.Node, Unknown, "%s", reason)
	case m.Guest != nil && m.State != services.Running && !m.NodeAnswers():
		w.addf(impact.Node, Unknown, "%s could not be asked", m.Node)
	default:
		w.addf(impact.Node, OK, "%s is online", cmp.Or(m.Node, m.Name))
	}
	switch {
	case m.Guest == nil, m.State == services.Unknown, w.has(impact.Guest, Broken):
	case m.Guest.Template:
		w.addf(impact.Guest, OK, "%s is a template, which never runs", m.Who)
	case m.State != services.Running:
		staysOff := m.State == services.Stopped && m.Guest.Config != nil && !m.Guest.Config.Current.OnBoot && m.Guest.HAState == ""
		w.add(observation{
			stage: impact.Guest, state: Broken, symptom: true, clause: m.NameOf("").Does("is " + string(m.State)),
			detail: show.If(staysOff, "It is not set to start at boot."),
			next:   "If that is not intended, " + show.Either(m.State == services.Stopped, "start", "resume") + " it.",
		})
	case !w.has(impact.Guest, Suspect):
		w.addf(impact.Guest, OK, "%s is running%s", m.Who, since(m.BootedAt))
	}
}

func since(t time.Time) string { return show.If(!t.IsZero(), ", started "+show.At(t.Unix())) }

func lastSeen(s services.Service) string {
	return show.If(!s.LastSeen.IsZero(), show.At(s.LastSeen.Unix()))
}

// covers reports whether the checks would have raised the codes for the machine.
func (w *walk) covers(codes ...string) bool {
	return w.record != nil && !slices.ContainsFunc(codes, func(code string) bool {
		covered, without := w.record.Coverage(code, w.target.Machine.Subject)
		return !covered || len(without) > 0
	})
}

func (w *walk) checkNetwork() {
	m := w.target.Machine
	switch {
	case w.has(impact.Network, Broken, Suspect):
	case !m.Has(services.PortsPart) || len(m.Addresses) == 0:
		w.addf(impact.Network, Unknown, "its addresses were not read")
	case w.target.Address.IsValid() && !m.Holds(w.target.Address):
		w.addf(impact.Network, Suspect, "it has the address %s, but was not seen to have %s", m.Addresses[0], w.target.Address)
	case m.NoGateway && len(m.Runtimes) > 0 && !w.target.Address.IsValid() && !w.hasLANAddress():
		w.addf(impact.Network, Unknown, "it has the address %s, but no default gateway", m.Addresses[0])
	case m.Guest != nil && !w.covers("NET_NO_DEFAULT_ROUTE", "NET_VLAN_NOT_CARRIED"):
		w.addf(impact.Network, Unknown, "it has the address %s, but not all network checks could run", m.Addresses[0])
	default:
		w.addf(impact.Network, OK, "it has the address %s", cmp.Or(w.target.Address, m.Addresses[0]))
	}
}

// hasLANAddress reports whether a guest's routes show that its main address is not just that of a container
// bridge. Only the deep checks of a diagnosis have read them.
func (w *walk) hasLANAddress() bool {
	if w.record == nil || w.world.Effort != hop.MayFail {
		return false
	}
	isOnBridge, known := hop.IsOnContainerBridge(w.world.Session, w.world.Inv, w.target.Machine.Host)
	return known && !isOnBridge
}

// scope returns the services to observe: those of the target, or all that matter in a machine.
func (w *walk) scope() []services.Service {
	m := w.target.Machine
	if !w.target.IsMachine() {
		return w.target.Services
	}
	if w.client != nil { // which of its services the client needs is not known
		return nil
	}
	// The checks report what is missing from it, and know when that is harmless.
	return show.Only(m.Services, func(s services.Service) bool {
		return !s.Plumbing && s.State != services.Stopped && s.State != services.Failed
	})
}

// partOf returns the part of a host's data that would show a service.
func partOf(s services.Service) services.Part {
	switch {
	case s.Kind == services.Docker && s.User() != "":
		return services.RootlessDockerPart
	case locate.IsContainer(s):
		return services.ContainersPart
	case s.Kind == services.BarePort:
		return services.PortsPart
	}
	return services.ProcessesPart
}

// startsOnDemand reports whether the init system holds a port of a remembered service.
func (w *walk) startsOnDemand(s services.Service) bool {
	return slices.ContainsFunc(s.Ports, func(p services.Port) bool {
		_, now := w.listener(p)
		return now != nil && now.Activated
	})
}

func (w *walk) checkServices() {
	m := w.target.Machine
	scope := w.scope()
	var running []services.Service
	someRun := slices.ContainsFunc(scope, func(s services.Service) bool { return s.State == services.Running })
	for _, s := range scope {
		now := locate.Find(m.Services, s.Unit)
		down := observation{stage: impact.Service, state: Broken, symptom: true, next: "Read its log to find out why."}
		switch {
		case slices.Contains(w.reported, report{unit: s.Unit}):
		case now == nil && !m.Has(partOf(s)):
			w.addf(impact.Service, Unknown, "%s could not be checked: %s", locate.Label(s), m.Unread[partOf(s)])
		case now == nil && (s.Kind == services.BarePort || w.startsOnDemand(s)):
		case s.IsFinishedPod() && slices.ContainsFunc(scope, func(other services.Service) bool { return !other.IsFinishedPod() }):
		case s.Kind == services.Kubernetes && s.State == services.Stopped && !someRun && !w.target.IsMachine():
			down.clause, down.next = w.about(s, "has not started yet"), "Check its events with kubectl describe pod."
			if s.IsFinishedPod() {
				down.clause, down.next = w.about(s, "has ended"), "That is normal for a job. Otherwise, read its log."
			}
			w.add(down)
		case w.target.Family != "" && someRun && s.State != services.Failed && s.LastSeen.IsZero() && (now == nil || now.State == services.Stopped):
			w.add(observation{stage: impact.Service, state: Suspect, clause: w.about(s, "is not running")}) // it may be a job that has finished
		case now != nil && s.Kind == services.BarePort && !w.target.IsMachine():
			w.addLimit(impact.Service, "the program behind "+s.Name+" is not known")
		case now == nil && w.checkRemovedMember(s):
		case now == nil:
			down.brief = w.about(s, "is not running")
			if s.State == services.Failed {
				down.brief = w.about(s, "has failed")
			}
			if m.HasRemoved(s) {
				down.brief, down.next = w.about(s, "is gone"), "If that is not intended, create it again."
			} else if m.DockerStopped && s.Kind == services.Docker && s.User() == "" {
				down.brief, down.next = w.about(s, "is not running, because Docker is stopped"), "If that is not intended, start Docker."
			}
			down.clause = down.brief
			down.clause.LastWorked = lastSeen(s)
			w.add(down)
		case now.State == services.Stopped && w.target.Project != "" && someRun: // a job that has finished
		case now.State != services.Running && w.target.IsMachine(): // the checks know whether that matters
		case now.State != services.Running:
			down.clause = w.about(s, now.Condition().Predicate())
			if now.State == services.Stopped || now.State == services.Paused {
				down.next = "If that is not intended, start it."
			}
			w.add(down)
		case now.Container != nil && now.Container.Health == "unhealthy" && !w.target.IsMachine():
			down.clause = w.about(s, "is unhealthy")
			w.add(down)
		default:
			running = append(running, *now)
		}
	}
	if slices.ContainsFunc(running, func(s services.Service) bool { return s.Kind == services.Kubernetes }) {
		const part = "readiness and ingresses"
		w.add(observation{stage: impact.Service, state: Unknown, limit: true, text: "the " + part + " of pods are not read", part: part})
	}
	working := show.Each(running, func(s services.Service) Part {
		return Part{Stage: impact.Service, Name: show.ID(s.Name), Of: locate.Target{Machine: m, Services: []services.Service{s}}}
	})
	switch names := show.Each(running, func(s services.Service) string { return show.ID(s.Name) }); {
	case len(running) == 1:
		w.add(observation{stage: impact.Service, state: OK, text: locate.Label(running[0]) + " is running" + since(running[0].StartedAt), working: working})
	case len(running) > 1:
		w.add(observation{stage: impact.Service, state: OK, text: some(names) + " are running", working: working})
	}
	if !w.target.IsMachine() {
		return
	}
	if reason := cmp.Or(m.Unread[services.ProcessesPart], m.Unread[services.ContainersPart]); reason != "" {
		w.addf(impact.Service, Unknown, "not all services could be listed: %s", strings.TrimPrefix(reason, m.Who+": "))
	} else if len(scope) == 0 && !w.has(impact.Service, Broken, Suspect) {
		w.addf(impact.Service, OK, "nothing runs besides system services")
	}
}

// some joins the first few texts.
func some(texts []string) string {
	const most = 5
	if len(texts) <= most+1 {
		return strings.Join(texts, ", ")
	}
	return strings.Join(texts[:most], ", ") + " " + show.More(len(texts)-most, "")
}
