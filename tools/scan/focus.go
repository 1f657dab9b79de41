package scan

import (
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// A Focus is the guest or node that a diagnosis is about.
type Focus struct {
	ask.Site
	Guest *ask.Place // nil for the node itself
	// Docker is set instead of the other fields for a Docker host.
	Docker *ask.Entry
	// Logs lets the checks read a guest's journal, if that is allowed, instead of searching it.
	Logs bool
}

// Diagnose runs the checks that can concern one guest or node, including its deep checks.
// inv must have been read with [Needs]. Only gaps that concern the focus reach the session.
func Diagnose(s *ask.Session, j judge.Judge, inv *ask.Inventory, focus Focus) judge.Diagnosis {
	return judge.Diagnose(Examine(s, j, inv, focus))
}

// Examine returns what [Diagnose] makes its diagnosis from.
func Examine(s *ask.Session, j judge.Judge, inv *ask.Inventory, focus Focus) judge.DiagnosisFacts {
	r := newRunner(s.Isolated(), j, registry, inv)
	r.base.readsLogs = focus.Logs
	if focus.Docker != nil {
		host := r.runtimeTarget(ask.NewDockerHost(focus.Docker))
		r.checkContainersOf(host)
		r.checkOneHost(host)
		return r.finish().facts(s, host.Subject, host.Node)
	}
	c := r.result.Clusters[slices.Index(inv.Clusters, focus.Cluster)]
	node := r.nodeTarget(c, focus.Node)
	deep := node
	deep.Deep = true
	subject := node.Subject
	parts := []func(){r.checkProfile, func() { r.runAll(r.inScope(judge.ScopeCluster), r.clusterTarget(c)) }}
	if focus.Guest == nil {
		parts = append(parts, func() { r.runAll(r.inScope(judge.ScopeNode), deep) })
	} else {
		subject = focus.Guest.Subject()
		parts = append(parts,
			func() { r.checkGuests(deep, []*ask.Place{focus.Guest}) },
			func() { r.checkContainersOf(deep.forGuest(focus.Guest)) },
		)
		// A guest's configuration can be left under a node that no longer exists.
		if c.Node(focus.Node) != nil {
			parts = append(parts, func() { r.runAll(r.inScope(judge.ScopeNode), node) })
		}
	}
	ask.Together(parts...)
	if c.Node(focus.Node) != nil {
		r.checkOneHost(node)
	}
	if focus.Guest != nil {
		r.checkOneHost(deep.forGuest(focus.Guest))
	}
	r.checkNodesWithoutClusterFS()
	return r.finish().facts(s, subject, focus.Node)
}

func (r *runner) checkOneHost(t Target) { r.result.Hosts = append(r.result.Hosts, r.checkHost(t)) }

func (r *runner) checkContainersOf(guest Target) {
	for _, place := range guest.Session.ScannedDockerPlaces(r.result.Inv) {
		if place.Place.Subject("") == guest.Subject {
			r.checkRuntimes(guest, queryRuntimes(guest.fork().Session, place))
		}
	}
}

// DiagnoseWithoutClusterFS diagnoses a node that answers over SSH but has no /etc/pve, and so is
// in no inventory. ok is false if name is not such a node.
func DiagnoseWithoutClusterFS(s *ask.Session, j judge.Judge, name string) (d judge.Diagnosis, ok bool) {
	for e, site := range s.WithoutClusterFS() {
		onlyNode := name == "" && len(s.Nodes) == 1
		if site.Cluster == nil && (onlyNode || e.IsNamed(name)) {
			r := newRunner(s.Isolated(), j, registry, &ask.Inventory{})
			r.checkNodesWithoutClusterFS()
			s.Miss(e.Name(), ask.ClusterFSDown())
			return judge.Diagnose(r.finish().facts(s, "host/"+hostName(e), hostName(e))), true
		}
	}
	return d, false
}

func (r *Result) facts(s *ask.Session, subject, node string) judge.DiagnosisFacts {
	record := r.Record.Only(subject, node)
	for _, gap := range record.Failures() {
		s.Miss("", (*ask.Error)(&gap))
	}
	return judge.DiagnosisFacts{
		Subject:     subject,
		Node:        node,
		Findings:    r.Findings,
		Guests:      r.Guests,
		Record:      record,
		InProgress:  r.Work.On(subject),
		Leads:       r.Leads,
		Complete:    s.IsComplete(),
		NodeOffline: slices.ContainsFunc(record.Failures(), func(p show.Problem) bool { return p.Cause == show.CauseNodeOffline }),
	}
}
