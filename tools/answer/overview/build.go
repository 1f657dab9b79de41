// Package overview builds the model of a whole homelab from a scan, and describes it in words.
package overview

import (
	"slices"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/judge"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

type builder struct {
	session *session.Session
	scan    *scan.Result
	hosts   []services.Host

	items           []*topology.Item
	byID            map[topology.ID]*topology.Item
	services        map[topology.ID]*services.Service
	serviceIDs      map[serviceKey]topology.ID
	onlyContainerOf map[uptime.FindingID]string
	dependencies    []topology.Dependency
	linked          map[link]bool
	// routed holds the connections of proxies that their routes account for.
	routed map[link]bool
}

type link struct {
	client, server topology.ID
	role           topology.Role
}

// Build returns the model of a scan. hosts are the scan's, with their routes.
func Build(s *session.Session, result *scan.Result, hosts []services.Host, status *judge.Status) topology.Model {
	b := newScanBuilder(s, result, hosts)
	b.addDependencies(Reads{Resolvers: true, Votes: true}, s.BackupServers)
	model := b.model(status)
	if !probes.AreOn(s) {
		model.WatchedSites = b.countUnprobedSites()
	}
	return model
}

// countUnprobedSites counts those that status would, if probes were allowed.
func (b *builder) countUnprobedSites() int {
	plan := sitecheck.New(b.session, b.scan.Inv, b.scan.Hosts)
	plan.AddBackupServers()
	return len(plan.Distinct())
}

// newScanBuilder adds all that the scan itself has read.
func newScanBuilder(s *session.Session, result *scan.Result, hosts []services.Host) *builder {
	b := newBuilder(s, result, hosts)
	for _, c := range result.Clusters {
		b.describeNodes(c)
		b.addStorages(c)
		b.describeGuests(c)
	}
	b.addSites()
	return b
}

func newBuilder(s *session.Session, result *scan.Result, hosts []services.Host) *builder {
	b := &builder{
		session: s.ForCheck().Isolated(), scan: result, hosts: hosts,
		byID: map[topology.ID]*topology.Item{}, services: map[topology.ID]*services.Service{}, linked: map[link]bool{}, routed: map[link]bool{},
		serviceIDs: map[serviceKey]topology.ID{}, onlyContainerOf: containersByFinding(result.Findings),
	}
	for _, h := range hosts {
		b.addMachine(h)
	}
	return b
}

func (b *builder) model(status *judge.Status) topology.Model {
	problemsOf := b.addStatus(status)
	model := topology.Model{Dependencies: b.dependencies, Problems: len(status.Needs), ProblemsOf: problemsOf, WatchedSites: len(b.scan.Sites)}
	model.Items = show.Each(b.items, func(item *topology.Item) topology.Item { return *item })
	rateStacks(model)
	return model
}

// add returns the item with that ID, which may be an earlier one.
func (b *builder) add(item topology.Item) *topology.Item {
	if b.byID[item.ID] == nil {
		b.byID[item.ID], b.items = &item, append(b.items, &item)
	}
	return b.byID[item.ID]
}

func (b *builder) addDevice(name string) *topology.Item {
	return b.add(topology.Item{ID: topology.ID("host/" + name), Kind: topology.Device, Name: name, Label: name})
}

// need keeps the first account of a dependency, unless one end is in the other.
func (b *builder) need(d topology.Dependency) {
	key := link{d.Client, d.Server, d.Role}
	if b.byID[d.Client] != nil && b.byID[d.Server] != nil && !b.linked[key] && !b.isIn(d.Client, d.Server) && !b.isIn(d.Server, d.Client) {
		b.linked[key], b.dependencies = true, append(b.dependencies, d)
	}
}

// isIn does not count a guest as a part of its node, which can be its server or its client.
func (b *builder) isIn(inner, outer topology.ID) bool {
	item := b.byID[inner]
	return inner == outer || item != nil && !item.Kind.IsGuest() && b.isIn(item.Parent, outer)
}

func serviceID(machine, unit string) topology.ID { return topology.ID(machine + "/service/" + unit) }

// serviceOrMachine returns the machine if the service is not an item.
func (b *builder) serviceOrMachine(machine, unit string) topology.ID {
	if id := serviceID(machine, unit); b.byID[id] != nil {
		return id
	}
	return topology.ID(machine)
}

func rateStacks(model topology.Model) {
	graph := model.Graph()
	for i, item := range model.Items {
		has := func(states ...topology.State) bool {
			return slices.ContainsFunc(graph.Children(item.ID), func(s *topology.Item) bool { return slices.Contains(states, s.State) })
		}
		switch {
		case item.Kind != topology.Stack:
		case has(topology.Degraded), has(topology.Paused), has(topology.Up) && has(topology.Down):
			model.Items[i].State = topology.Degraded
		case has(topology.Up):
			model.Items[i].State = topology.Up
		case has(topology.Down):
			model.Items[i].State = topology.Down
		case has(topology.Stopped):
			model.Items[i].State = topology.Stopped
		}
	}
}
