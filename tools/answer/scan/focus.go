package scan

import (
	"slices"
	"strings"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Focus is the guest or node that a diagnosis is about.
type Focus struct {
	inventory.Site
	Guest *inventory.Place // nil for the node itself
	// Docker is set instead of the other fields for a Docker host.
	Docker *session.Entry
	// Logs lets the checks read a guest's journal, if that is allowed, instead of searching it.
	Logs bool
}

// Examine runs the checks that can concern one guest or node, including its deep checks.
// inv must have been read with [Needs]. Only gaps that concern the focus reach the session.
func Examine(s *session.Session, j judge.Judge, inv *inventory.Inventory, focus Focus) judge.DiagnosisFacts {
	view := s.Isolated()
	if focus.Guest != nil {
		view = storages.FocusedOn(s, focus.Guest)
	}
	r := newRunner(view, j, registry, inv)
	r.base.readsLogs, r.base.focused = focus.Logs, true
	r.base.focusedGuest = focus.Guest
	if focus.Docker != nil {
		host := r.runtimeTarget(docker.NewDockerHost(focus.Docker))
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
			func() { r.checkGuests(deep, []*inventory.Place{focus.Guest}) },
			func() { r.checkContainersOf(deep.forGuest(focus.Guest)) },
		)
		// A guest's configuration can be left under a node that no longer exists.
		if c.Node(focus.Node) != nil {
			parts = append(parts, func() { r.runAll(r.inScope(judge.ScopeNode), node) })
		}
	}
	concurrent.Together(parts...)
	if c.Node(focus.Node) != nil {
		r.checkOneHost(node)
	}
	if focus.Guest != nil {
		r.checkOneHost(deep.forGuest(focus.Guest))
	}
	r.checkNodesWithoutClusterFS()
	facts := r.finish().facts(s, subject, focus.Node)
	facts.Storages = storagesOf(focus.Guest)
	return facts
}

// ExamineNodes runs the checks of a cluster and of some of its nodes that can report a code with one of
// the prefixes. It enters no guest. Only gaps that concern those nodes reach the session.
func ExamineNodes(s *session.Session, j judge.Judge, inv *inventory.Inventory, cluster *inventory.Cluster, nodes []string, prefixes ...string) *Result {
	isWanted := func(code string) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(code, prefix) })
	}
	r := newRunner(s.Isolated(), j, show.Only(registry, func(c registered) bool { return slices.ContainsFunc(c.Codes, isWanted) }), inv)
	c := r.result.Clusters[slices.Index(inv.Clusters, cluster)]
	parts := []func(){func() { r.runAll(r.inScope(judge.ScopeCluster), r.clusterTarget(c)) }}
	for _, node := range nodes {
		parts = append(parts, func() { r.runAll(r.inScope(judge.ScopeNode), r.nodeTarget(c, node)) })
	}
	concurrent.Limited(partWorkers, parts, func(_ int, part func()) { part() })
	result := r.finish()
	for _, node := range nodes {
		inventory.MissOfflineNodes(s, cluster, node)
		result.reportGaps(s, c.Facts.Subject("node", node), node)
	}
	return result
}

// storagesOf returns the subjects of the storages, pools and volume groups that hold a guest's disks.
func storagesOf(p *inventory.Place) (subjects []string) {
	if p == nil || p.Config == nil || p.In.Cluster == nil {
		return nil
	}
	for _, id := range model.DiskStorages(*p.Config) {
		subjects = append(subjects, model.Subject(p.Cluster, "storage", id), model.Subject(p.Cluster, "storage", p.Node, id))
		config := model.Find(p.In.Cluster.Storages, func(c parse.StorageConfig) bool { return c.ID == id })
		if config == nil {
			continue
		}
		for _, pool := range deps.PoolsOf(*config) {
			subjects = append(subjects, model.Subject(p.Cluster, "storage", p.Node, pool))
		}
	}
	return subjects
}

func (r *runner) checkOneHost(t Target) { r.result.Hosts = append(r.result.Hosts, r.checkHost(t)) }

func (r *runner) checkContainersOf(guest Target) {
	for _, place := range docker.ScannedPlaces(guest.Session, r.result.Inv) {
		if place.Place.Subject("") == guest.Subject {
			queried := queryRuntimes(guest.fork().Session, place)
			r.result.Places = append(r.result.Places, queried.runtimes...)
			r.checkRuntimes(guest, queried)
		}
	}
}

// DiagnoseWithoutClusterFS diagnoses a node that answers over SSH but has no /etc/pve, and so is
// in no inventory. ok is false if name is not such a node.
func DiagnoseWithoutClusterFS(s *session.Session, j judge.Judge, name string) (d judge.Diagnosis, ok bool) {
	for e, site := range inventory.NodesWithoutClusterFS(s) {
		onlyNode := name == "" && len(s.Nodes) == 1
		if site.Cluster == nil && (onlyNode || e.IsNamed(name)) {
			r := newRunner(s.Isolated(), j, registry, &inventory.Inventory{})
			r.checkNodesWithoutClusterFS()
			s.Miss(e.Name(), session.ClusterFSDown())
			return judge.Diagnose(r.finish().facts(s, model.HostSubject(e.Dest), model.HostName(e.Dest))), true
		}
	}
	return d, false
}

// reportGaps passes on what could not be read about a subject, and returns its part of the record.
func (r *Result) reportGaps(s *session.Session, subject, node string) judge.ScanRecord {
	record := r.Record.Only(subject, node)
	for _, gap := range record.Failures() {
		s.Miss("", (*session.Error)(&gap))
	}
	return record
}

func (r *Result) facts(s *session.Session, subject, node string) judge.DiagnosisFacts {
	record := r.reportGaps(s, subject, node)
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
