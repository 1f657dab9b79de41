package trace

import (
	"slices"

	"pvelens/tools/estate"
	"pvelens/tools/internal/deps"
	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/services"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// Each dependency can cost Perl starts on its node, so a trace follows only so many.
const (
	deepest    = 4
	mostVisits = 16
)

// A tracer holds what the walks of one trace share.
type tracer struct {
	world   World
	visited map[visit]*walk
	order   []*walk
}

type visit struct {
	selector   string
	fromItself bool
}

// walk follows a target and its dependencies. The checks of a dependency on another machine run
// only if it looks broken.
func (tr *tracer) walk(t locate.Target, client *deps.Dependency, depth int) *walk {
	key := visit{t.Selector(), client != nil && client.Client.Subject == t.Machine.Subject}
	if earlier := tr.visited[key]; earlier != nil {
		return earlier
	}
	w := &walk{tracer: tr, target: t, client: client, depth: depth}
	tr.visited[key], tr.order = w, append(tr.order, w)
	w.check(client == nil)
	lacksBackend := slices.ContainsFunc(w.backends(), func(s services.Service) bool { return locate.Find(t.Machine.Services, s.Unit) == nil })
	if client != nil && (w.firstBreak() != nil || lacksBackend || t.Machine.State == services.Unknown) {
		w.check(true)
	}
	if depth < deepest {
		w.checkDependencies()
	}
	return w
}

func isExposed(p services.Port) bool { return !p.OnlyLoopback() && !p.Ephemeral }

func listensOnNetwork(s services.Service) bool { return slices.ContainsFunc(s.Ports, isExposed) }

// siblings returns the other services in the guest of a web server. It can reach them through Unix
// sockets and short connections, which no scan sees.
func (w *walk) siblings() []services.Service {
	t, m := w.target, w.target.Machine
	if w.isProxy || m.Guest == nil || len(t.Services) != 1 || locate.IsContainer(t.Services[0]) {
		return nil
	}
	own := t.Services[0]
	isWeb := func(p services.Port) bool { return slices.Contains(webPorts, int(p.Number)) || m.Link(own, p) != "" }
	if !slices.ContainsFunc(own.Ports, isWeb) {
		return nil
	}
	return show.Only(m.Known(), func(s services.Service) bool { return !s.Plumbing && s.Unit != own.Unit })
}

// backends returns the siblings that no other machine can use, and so probably serve the target.
func (w *walk) backends() []services.Service {
	return show.Only(w.siblings(), func(s services.Service) bool { return !listensOnNetwork(s) })
}

// checkSiblings observes the other siblings, which the target may not need.
func (w *walk) checkSiblings() {
	m := w.target.Machine
	for _, s := range show.Only(w.siblings(), listensOnNetwork) {
		if locate.Find(m.Services, s.Unit) == nil && m.Has(partOf(s)) && !w.startsOnDemand(s) {
			w.addf(Service, Suspect, "%s, in the same guest, is not running%s", locate.Label(s), lastSeen(s))
		}
	}
}

// eachUnit collects the dependencies of some services of the target, or without any, of its machine.
func (w *walk) eachUnit(own []services.Service, of func(subject, unit string) []deps.Dependency, far func(deps.Dependency) deps.End) (all []deps.Dependency) {
	subject := w.target.Machine.Subject
	if len(own) == 0 {
		return show.Only(of(subject, ""), func(d deps.Dependency) bool {
			return w.target.IsMachine() || d.Server.Subject != subject || int(d.Port) == w.target.Port.Number
		})
	}
	for _, s := range own {
		for _, d := range of(subject, s.Unit) {
			isOwn := far(d).Subject == subject && locate.Find(own, far(d).Unit) != nil
			if !isOwn && !slices.Contains(all, d) {
				all = append(all, d)
			}
		}
	}
	return all
}

func (w *walk) needs() []deps.Dependency {
	return w.eachUnit(slices.Concat(w.target.Services, w.backends()), w.world.Graph().Needs, func(d deps.Dependency) deps.End { return d.Server })
}

func (w *walk) neededBy() []deps.Dependency {
	return w.eachUnit(w.target.Services, w.world.Graph().NeededBy, func(d deps.Dependency) deps.End { return d.Client })
}

func links(list []deps.Dependency, t locate.Target, far func(deps.Dependency) deps.End) (all []Link) {
	for _, d := range list {
		link := Link{Who: far(d).String(), Subject: far(d).Subject, Reason: d.Reason()}
		isSomeLocalProgram := link.Subject == t.Machine.Subject && far(d).Service == ""
		if !isSomeLocalProgram && !slices.Contains(all, link) {
			all = append(all, link)
		}
	}
	return all
}

// server returns what a dependency needs of a machine.
func server(m *locate.Machine, d deps.Dependency) locate.Target {
	if d.Port != 0 {
		return locate.OnPort(m, userinput.PortRef{Number: int(d.Port)})
	}
	t := locate.Target{Machine: m}
	if s := locate.Find(m.Known(), d.Server.Unit); s != nil {
		t.Services = []services.Service{*s}
	}
	return t
}

func (w *walk) checkDependencies() {
	m := w.target.Machine
	needs := show.Only(w.needs(), func(d deps.Dependency) bool {
		// Only its storage can keep a guest from starting.
		return d.Essential() && (m.State == services.Running || d.Basis == deps.Mount)
	})
	connections := len(show.Only(needs, func(d deps.Dependency) bool { return d.Basis == deps.Connection }))
	var fine, unknown []string
	for _, d := range needs {
		var other *locate.Machine
		if len(w.visited) < mostVisits {
			other = w.world.Enter(d.Server.Subject)
		}
		var next *walk
		if other != nil {
			next = w.walk(server(other, d), &d, w.depth+1)
		}
		// One of many peers, as of a proxy or a monitor, need not matter to a client. Nor need
		// what only some other program in the machine uses.
		const many = 3
		doubtful := d.Basis == deps.Connection && w.client != nil && connections >= many ||
			d.Basis == deps.Resolver && w.client != nil || m.Kind == services.Node && d.Basis != deps.Compose
		passage := w.world.Passage(d)
		w.checkWayOut(d, passage, doubtful)
		switch {
		case next != nil && next.depth <= w.depth && next.target.Machine == m: // a cycle
		case next != nil && next.firstBreak() != nil && w.includes(next.firstBreak().origin()): // likewise
		case next != nil && next.firstBreak() != nil:
			w.addBeyond(Dependency, *next.firstBreak(), doubtful)
		case passage.In.Reach == services.Blocked && other != nil:
			w.addBeyond(Dependency, refusedClient(server(other, d), d, passage), doubtful)
		case passage.Out.Reach == services.Blocked:
		case d.Unanswered:
			w.add(observation{stage: Dependency, state: Suspect, text: "a " + d.Reason() + " of " + d.Server.Host + " is not being answered"})
		case next != nil && next.doubt() != nil:
			doubt := next.doubt()
			w.add(observation{stage: Dependency, state: Suspect, text: next.target.String() + ": " + doubt.text, detail: doubt.detail})
		case next == nil || !next.isProven():
			unknown = show.AppendOnce(unknown, d.Server.String())
		case passage.In.Reach == services.ReachUnknown:
			w.addf(Dependency, Unknown, "%s is up, but its firewall may refuse %s: %s", d.Server, passage.Client, passage.In.Reason)
		default:
			fine = show.AppendOnce(fine, d.Server.String())
		}
	}
	if len(fine) > 0 {
		w.addf(Dependency, OK, "%s %s up", some(fine), show.Either(len(fine) == 1, "is", "are"))
	}
	if len(unknown) > 0 {
		w.addf(Dependency, Unknown, "%s could not be checked", some(unknown))
	}
}

// includes reports whether a break that was reached through a dependency is the target's own.
func (w *walk) includes(o *observation) bool {
	isOwn := func(s services.Service) bool { return locate.Find(w.target.Services, s.Unit) != nil }
	return o.target.Machine == w.target.Machine && w.firstBreak() != nil &&
		(w.target.IsMachine() || len(o.target.Services) == 0 || slices.ContainsFunc(o.target.Services, isOwn))
}

// doubt returns a possible cause that would affect the target's clients too, or nil.
func (w *walk) doubt() *observation {
	return estate.Find(w.seen, func(o observation) bool {
		// A peer that the target may not need is too remote.
		return o.state == Suspect && o.beyond == nil && (o.stage == Port || o.stage == Service || o.stage == Dependency)
	})
}

// isProven reports whether the target was seen to run and listen.
func (w *walk) isProven() bool {
	return w.target.Machine.State == services.Running && !w.lacks(Port, Service)
}

// addBeyond adds a step that leads to a break in another target.
func (w *walk) addBeyond(stage Stage, beyond observation, doubtful bool) {
	text := beyond.target.String() + show.Either(beyond.beyond != nil, " needs ", ": ") + beyond.text
	w.add(observation{stage: stage, state: show.Either(doubtful, Suspect, Broken), text: text, symptom: true, beyond: &beyond})
}

var webPorts = []int{443, 80}

// checkProxies observes the web servers that are known to connect to the target's machine, or share
// it. A host name probably leads to one of them.
func (w *walk) checkProxies() {
	own := w.target.Machine
	clients := w.neededBy()
	if !slices.ContainsFunc(w.target.Services, listensOnNetwork) {
		clients = w.world.Graph().NeededBy(own.Subject, "")
	}
	var subjects []string
	for _, d := range clients {
		if d.Basis == deps.Connection && d.Client.Subject != own.Subject && len(subjects) < mostVisits {
			subjects = show.AppendOnce(subjects, d.Client.Subject)
		}
	}
	if len(subjects) == 0 && !w.target.IsMachine() {
		subjects = []string{own.Subject}
	}
	var proxies []*walk
	for _, subject := range subjects {
		for _, port := range webPorts {
			t := locate.OnPort(w.world.Enter(subject), userinput.PortRef{Number: port})
			if len(t.Services) > 0 && !lacksRoute(t, w.target.WebName) && (t.Machine != own || locate.Find(w.target.Services, t.Services[0].Unit) == nil) {
				// What else a proxy serves does not matter here.
				proxy := w.walk(t, &deps.Dependency{Basis: deps.Connection}, deepest)
				proxy.isProxy = true
				proxies = append(proxies, proxy)
				break
			}
		}
	}
	for _, proxy := range proxies {
		doubtful := len(proxies) > 1 || proxy.target.Port.Number != webPorts[0]
		if !doubtful {
			w.onlyProxy = proxy
		}
		switch {
		case proxy.firstBreak() != nil:
			w.addBeyond(Proxy, *proxy.firstBreak(), doubtful)
		case proxy.isProven():
			w.addf(Proxy, OK, "%s listens on port %d", proxy.target, proxy.target.Port.Number)
		default:
			w.addf(Proxy, Unknown, "%s could not be checked", proxy.target)
		}
	}
}
