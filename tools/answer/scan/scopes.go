package scan

import (
	"maps"
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file builds the targets of each scope.

func (r *runner) checkProfile() {
	t := r.base
	t.Subject = "profile"
	r.runAll(r.inScope(judge.ScopeProfile), t)
}

// partsOf returns the independent parts of a cluster's scan.
func (r *runner) partsOf(c *Cluster) []func() {
	parts := []func(){func() { r.runAll(r.inScope(judge.ScopeCluster), r.clusterTarget(c)) }}
	for _, node := range c.Of.Nodes() {
		parts = append(parts, func() {
			t := r.nodeTarget(c, node)
			concurrent.Together(func() { r.runAll(r.inScope(judge.ScopeNode), t) }, func() { r.prefetchHosts(t) })
		})
	}
	byNode := map[string][]*inventory.Place{}
	for _, p := range r.guestsOf(c) {
		byNode[p.Node] = append(byNode[p.Node], p)
	}
	for node, places := range byNode {
		parts = append(parts, func() { r.checkGuests(r.nodeTarget(c, node), places) })
	}
	return parts
}

// guestsOf includes guests without a configuration, so that they get outcomes too.
func (r *runner) guestsOf(c *Cluster) []*inventory.Place {
	if len(c.Places) < len(c.Of.State.Guests) {
		return r.result.Inv.Places(c.Of)
	}
	return c.Places
}

func (r *runner) clusterTarget(c *Cluster) Target {
	t := r.base
	t.Cluster = c
	t.Subject = c.Facts.Subject("cluster")
	t.Node = c.Of.Server.Name()
	t.Entry = c.Of.Server
	t.View = c.Of.View(r.result.Inv)
	t.Files = c.Of.Cluster
	t.Guests = c.Facts.Guests
	return t
}

func (r *runner) nodeTarget(c *Cluster, node string) Target {
	t := r.clusterTarget(c)
	t.Subject = c.Facts.Subject("node", node)
	t.Node = node
	t.Entry, t.unreachable = c.Of.At(node)
	t.Guests = c.guestsByNode[node]
	return t
}

// forGuest narrows a node's target to one of its guests.
func (t Target) forGuest(p *inventory.Place) Target {
	t.Subject = p.Subject()
	t.Place = p
	t.Guest = t.Cluster.guestsByVMID[p.VMID]
	return t
}

func (r *runner) checkGuests(node Target, places []*inventory.Place) {
	checks := r.inScope(judge.ScopeGuest)
	guests := show.Each(places, node.forGuest)
	pairs := make([]struct{}, len(guests)*len(checks)) // targets are forked on demand to save memory
	concurrent.Limited(guestWorkers, pairs, func(i int, _ struct{}) {
		r.run(checks[i%len(checks)], guests[i/len(checks)].fork())
	})
}

// checkContainers queries every container runtime and runs the container checks on each.
func (r *runner) checkContainers() {
	places := docker.ScannedPlaces(r.base.Session, r.result.Inv)
	// All runtimes are queried first, because a check may wait for slow cluster-wide data.
	queried := concurrent.Each(places, func(place *docker.DockerPlace) queriedRuntimes {
		return queryRuntimes(r.base.Session, place)
	})
	var runtimes []*docker.DockerPlace
	for _, q := range queried {
		runtimes = append(runtimes, q.runtimes...)
	}
	docker.FollowMovedTasks(runtimes)
	concurrent.Limited(containerWorkers, queried, func(i int, q queriedRuntimes) {
		r.checkRuntimes(r.runtimeTarget(places[i]), q)
	})
	r.result.Runtimes = append(r.result.Runtimes, docker.Answers(runtimes)...)
	r.result.Places = append(r.result.Places, runtimes...)
	r.recordUnsearchedGuests(places)
}

// queriedRuntimes holds the answers of one guest or Docker host, which can run both Docker and Podman.
type queriedRuntimes struct {
	runtimes []*docker.DockerPlace
	by       *session.Session
}

func queryRuntimes(s *session.Session, place *docker.DockerPlace) queriedRuntimes {
	view := s.ForCheck()
	return queriedRuntimes{docker.ReadContainers(view, []*docker.DockerPlace{place}), view}
}

func (r *runner) checkRuntimes(target Target, queried queriedRuntimes) {
	r.mu.Lock()
	r.runtimes[target.Subject] = queried
	r.mu.Unlock()
	collector := target.fork()
	collector.Session.Inherit(queried.by)
	if collector.Entry == nil {
		collector.Miss(collector.unreachable)
	}
	for _, runtime := range queried.runtimes {
		if runtime.Config != nil && len(runtime.Containers) > 0 {
			runtime.OnNode = judge.FilesystemsSource.Get(collector)
		}
		for _, check := range r.inScope(judge.ScopeContainer) {
			t := collector.fork()
			t.Session.Inherit(collector.Session)
			t.Docker = runtime
			t.Runtime = &runtime.RuntimeAnswer
			if runtime.HasRuntime() || runtime.Err != nil {
				r.run(check, t)
				continue
			}
			t.NotApplicable("no container runtime is running")
			settleUnlistedContainers(t)
			r.record(check, t.outcome(false, nil))
		}
	}
}

func (r *runner) runtimeTarget(place *docker.DockerPlace) Target {
	if place.Guest == nil {
		return r.hostTarget(place.Entry, place.Place.Host, place.Place.Subject(""))
	}
	i := slices.Index(r.result.Inv.Clusters, place.Guest.In)
	return r.nodeTarget(r.result.Clusters[i], place.Guest.Node).forGuest(place.Guest)
}

// recordUnsearchedGuests keeps the container findings of a VM from resolving while it is locked
// or its agent is disabled.
func (r *runner) recordUnsearchedGuests(searched []*docker.DockerPlace) {
	unsearched := map[string]bool{}
	for _, g := range r.result.Guests {
		unsearched[g.Subject()] = true
	}
	for _, place := range searched {
		delete(unsearched, place.Place.Subject(""))
	}
	for _, check := range r.inScope(judge.ScopeContainer) {
		for subject := range unsearched {
			r.record(check, judge.CheckOutcome{Subject: subject, State: judge.CheckNotApplicable, Reason: "the guest is not running, or has no usable guest agent"})
		}
	}
}

func (r *runner) hostTarget(e *session.Entry, name, subject string) Target {
	t := r.base
	t.Entry = e
	t.Node = name
	t.Subject = subject
	return t
}

// checkBackupServers runs the host checks on backup servers that are not also nodes.
// A server that does not answer may be asleep, so it leaves the scan complete.
func (r *runner) checkBackupServers() {
	s := r.base.Session
	checks := show.Only(r.inScope(judge.ScopeNode), func(c registered) bool { return c.BackupServers })
	concurrent.Parallel(s.BackupServers, func(_ int, e *session.Entry) {
		t := r.hostTarget(e, model.HostName(e.Dest), model.HostSubject(e.Dest))
		t.BackupServer = true
		_, err := judge.MountsSource.Try(t.fork())
		switch {
		case slices.ContainsFunc(s.Nodes, e.SameHost):
		case isUnreachable(err):
			for _, check := range checks {
				r.record(check, judge.CheckOutcome{Subject: t.Subject, State: judge.CheckSkipped, Reason: "the backup server is unreachable"})
			}
		default:
			r.runAll(checks, t)
		}
	})
}

// checkNodesWithoutClusterFS runs the host checks on nodes that answer but have no /etc/pve,
// or are cut off from their cluster's.
func (r *runner) checkNodesWithoutClusterFS() {
	checks := show.Only(r.inScope(judge.ScopeNode), func(c registered) bool { return c.HostOnly })
	sites := inventory.NodesWithoutClusterFS(r.base.Session)
	r.checkIsolatedNodes()
	r.checkRefusedKeys()
	for _, e := range r.result.Inv.Unplaced {
		if _, answers := sites[e]; answers {
			continue
		}
		for _, check := range checks { // so that earlier findings about it do not resolve
			r.record(check, judge.CheckOutcome{Subject: model.HostSubject(e.Dest), State: judge.CheckCouldNotRun, Reason: "the node is unreachable"})
		}
	}
	concurrent.Parallel(slices.Collect(maps.Keys(sites)), func(_ int, e *session.Entry) {
		t := r.hostTarget(e, model.HostName(e.Dest), model.HostSubject(e.Dest))
		if site := sites[e]; site.Cluster != nil {
			t = r.hostTarget(e, site.Node, model.Subject(r.result.Inv.Label(site.Cluster), "node", site.Node))
		}
		r.runAll(checks, t)
	})
}

// checkIsolatedNodes asks members that are offline but answer over SSH why they left. It runs
// last, so that they have had time to answer and nobody waits for a node that is off.
func (r *runner) checkIsolatedNodes() {
	checks := show.Only(r.checks, func(c registered) bool { return c.ID == judge.MembershipCheck })
	for _, c := range r.result.Clusters {
		concurrent.Parallel(c.Of.Nodes(), func(_ int, node string) {
			if e := c.Of.Isolated(node); e != nil {
				t := r.nodeTarget(c, node)
				t.Entry = e
				r.runAll(checks, t)
			}
		})
	}
}
