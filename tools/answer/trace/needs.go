package trace

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

func (w *walk) checkDependencies() {
	m := w.target.Machine
	w.checkNeeds(show.Only(w.needs(), func(d deps.Dependency) bool {
		// Only its storage can keep a guest from starting.
		return d.Essential() && (m.State == services.Running || d.Basis == deps.Mount)
	}))
	if w.client == nil {
		w.checkResolver()
		w.checkCompanions()
		w.checkNamesakes()
	}
}

func (w *walk) checkNeeds(needs []deps.Dependency) {
	var fine, unknown []string
	var working []Part
	for _, d := range needs {
		before := len(w.seen)
		state, grade := w.checkNeed(d, needs)
		switch state {
		case OK:
			fine = show.AppendOnce(fine, d.Server.String())
			if d.Basis != deps.Resolver || !w.has(impact.Network, Broken, Suspect) {
				working = append(working, w.world.partFor(d))
			}
		case Unknown:
			unknown = show.AppendOnce(unknown, d.Server.String())
		}
		for i := before; i < len(w.seen); i++ {
			o := &w.seen[i]
			o.outgoing, o.aboutDNS, o.client = true, d.Basis == deps.Resolver, d.Client.Unit
			o.marginal = o.marginal || o.aboutDNS || grade == diagnosis.Marginal
			if o.beyond != nil {
				o.rows = []diagnosis.Row{{Label: diagnosis.NeedsRow, Text: d.Server.String() + ": " + d.Reason()}}
			}
		}
	}
	if len(fine) > 0 {
		w.add(observation{stage: impact.Dependency, state: OK, text: some(fine) + show.Either(len(fine) == 1, " is up", " are up"), working: working})
	}
	if len(unknown) > 0 {
		w.addf(impact.Dependency, Unknown, "%s could not be checked", some(unknown))
	}
}

func (w *World) partFor(d deps.Dependency) Part {
	part := Part{Stage: impact.Dependency, Name: cmp.Or(d.Server.Service, d.Server.Host)}
	if m := w.Directory.Machine(d.Server.Subject); m != nil {
		part.Name, part.Of = cmp.Or(d.Server.Service, shortName(m)), w.withPortOwner(server(m, d))
	}
	if d.Basis == deps.Resolver {
		part.Name = NameServer
	}
	return part
}

// checkNeed observes a dependency and the hop to it. It returns OK or Unknown for one that needs no step
// of its own, and otherwise "".
func (w *walk) checkNeed(d deps.Dependency, all []deps.Dependency) (State, diagnosis.Grade) {
	m := w.target.Machine
	var other *locate.Machine
	if len(w.visited) < mostVisits {
		other = w.world.Enter(d.Server.Subject)
	}
	var far locate.Target
	var next *walk
	var beyond *observation
	var isListedAndUp bool
	if other != nil {
		far = w.world.withPortOwner(server(other, d))
	}
	grade := w.link(d, far, all).Grade()
	isCasual, doubtful := grade == diagnosis.Casual, grade <= diagnosis.Optional
	if d.Server.Subject == "" {
		row := diagnosis.Row{Label: diagnosis.NeedsRow, Text: d.Server.String() + ": " + d.Reason()}
		switch w.checkDevice(deviceUse{address: d.Address, port: d.Port, stage: impact.Dependency, row: row, doubtful: doubtful}) {
		case Broken:
			w.blameServerOfShare(d.MountPoint)
			return "", grade
		case OK:
			isListedAndUp = true
		}
	}
	if other != nil {
		known := len(w.order)
		next = w.walk(far, &d, w.depth+1)
		for _, reached := range w.order[known:] {
			reached.isAside = reached.isAside || isCasual && !far.StoresData()
		}
		next.isAside, beyond = next.isAside && isCasual, next.firstBreak()
	}
	connection := d
	if d.Client.Unit == "" && d.Basis != deps.Mount && len(w.target.Services) == 1 {
		connection.Client.Unit = w.target.Services[0].Unit
	}
	v := w.world.Hop(connection, show.Either(doubtful && !d.Unanswered || beyond != nil, hop.Works, w.stateOf(d)))
	if v.Out.Reach == services.ReachUnknown {
		w.addUnknownWayOut(v.Out)
	}
	var obstacle *observation
	if other != nil {
		obstacle = cmp.Or(w.staleAddress(d, other, v), w.separated(w.target, far))
	}
	if found := v.Obstacle; found != nil && (other != nil || !found.AtServer) && (obstacle == nil || obstacle.state == Suspect) {
		if found.ConfirmedByTimeout && d.Unanswered && beyond == nil {
			found.Doubtful = false
		}
		obstacle = new(obstructed(*found, w.target, far))
	}
	switch {
	case obstacle == nil:
	case obstacle.target.Machine == m:
		obstacle.state = show.Either(doubtful, Suspect, obstacle.state)
		w.addOnce(*obstacle)
	case beyond == nil || beyond.stage != obstacle.stage && other.State == services.Running:
		w.addBeyond(impact.Dependency, *obstacle, doubtful || obstacle.state == Suspect)
	}
	switch {
	case next != nil && next.depth <= w.depth && other == m: // a cycle
	case beyond != nil && w.includes(beyond.origin()): // likewise
	case beyond != nil:
		w.addBeyond(impact.Dependency, *beyond, doubtful)
	case obstacle != nil:
	case d.Unanswered:
		w.failedConnections = append(w.failedConnections, failedConnection{d.Server.Host, v.Route})
		w.add(observation{stage: impact.Dependency, state: Suspect, text: "a " + d.Reason() + " of " + d.Server.Host + " is not being answered"})
	case next != nil && next.doubt() != nil:
		w.addBeyond(impact.Dependency, *next.doubt(), true)
		w.seen[len(w.seen)-1].detail = next.doubt().detail
	case d.Internal && lacksInnerPort(far, d.Port):
		clause := far.Name().Does(fmt.Sprint("does not listen on port ", d.Port))
		w.add(observation{stage: impact.Dependency, state: Suspect, text: clause.String(), clause: clause})
	case isListedAndUp:
		return OK, grade
	case next == nil || !next.isProven():
		return Unknown, grade
	case v.In.Reach == services.ReachUnknown:
		w.addf(impact.Dependency, Unknown, "%s is up, but its firewall may refuse %s: %s", d.Server, v.Client, v.In.Reason)
	default:
		return OK, grade
	}
	return "", grade
}

// lacksInnerPort reports whether the sockets of a container were read, and do not have a port.
func lacksInnerPort(t locate.Target, port uint16) bool {
	if len(t.Services) != 1 || port == 0 {
		return false
	}
	sockets := t.Machine.SocketsAt(t.Services[0])
	return sockets != nil && sockets.Listener(port) == nil
}

// link gathers what is known of one of the target's dependencies.
func (w *walk) link(d deps.Dependency, server locate.Target, all []deps.Dependency) diagnosis.Link {
	m, own := w.target.Machine, slices.Concat(w.target.Services, w.backends())
	isStranger := func(s services.Service) bool {
		isServer := server.Machine == m && locate.Find(server.Services, s.Unit) != nil
		return !s.Plumbing && !isServer && locate.Find(own, s.Unit) == nil && !w.target.HasInProject(s)
	}
	leadsThere := func(r routes.Route) bool {
		return locate.Find(own, r.Proxy) != nil && slices.ContainsFunc(r.Upstreams, func(u routes.Upstream) bool { return u.Subject == d.Server.Subject })
	}
	// An application server opens a connection for each request, so scans see only closed ones.
	opensIt := server.StoresData() && slices.ContainsFunc(own, services.Service.IsApplicationServer)
	return diagnosis.Link{
		Dependency: d, Among: all, StoresData: server.StoresData(), Of: w.relation(), OnNode: m.Kind == services.Node,
		Shared:       d.Client.Unit == "" && len(own) > 0 && !opensIt && slices.ContainsFunc(m.Known(), isStranger),
		ForOtherSite: w.subject.Failing && slices.ContainsFunc(m.Routes, leadsThere),
		Failing:      w.isFailing(), Answers: w.subject.Answers,
	}
}

// looksTroubled reports whether the checks of a running dependency are worth their cost.
func (w *walk) looksTroubled() bool {
	const (
		nearlyFull  = 0.85 // pvestatd counts reserved blocks as free
		justStarted = 2 * time.Minute
	)
	m := w.target.Machine
	if m.Guest == nil {
		return false
	}
	mayBeCrashing := slices.ContainsFunc(w.target.Services, func(s services.Service) bool {
		return m.ReadAt.Sub(s.StartedAt).Abs() < justStarted && s.StartedAt.Sub(m.BootedAt) > justStarted
	})
	hasUnmeasuredDisk := m.Kind == services.VM || m.Guest.Config != nil && len(m.Guest.Config.Current.Disks) > 1
	return mayBeCrashing || model.ValueOr(model.Ratio(m.Guest.DiskUsedBytes, m.Guest.DiskTotalBytes), 0) >= nearlyFull ||
		w.subject.Failing && w.client.Basis != deps.Resolver || hasUnmeasuredDisk && w.target.StoresData() && !w.subject.Answers
}

func (o *observation) stopsWrites() bool { return o.cause != nil && o.cause.Findings[0].StopsWrites() }

// checkWrites makes a break of a filesystem to which a database or the like cannot write. Its other
// filesystems may hold only dumps, and so count only if something fails.
func (w *walk) checkWrites() {
	if !w.target.StoresData() || w.subject.Answers {
		return
	}
	for i := range w.seen {
		o := &w.seen[i]
		if o.state == Suspect && o.stopsWrites() && (diagnosis.HoldsData(o.cause.Key) || w.subject.Failing) {
			o.state, o.symptom, o.marginal, o.cause.Role = Broken, false, true, string(diagnosis.Cause)
			o.clause = w.target.Name().Does("cannot write to its disk: " + o.text)
			o.clause.HasSummary = true
		}
	}
}
