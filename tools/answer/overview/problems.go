package overview

import (
	"cmp"
	"slices"

	"pvelens/tools/collect/deps"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/topology"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

// addStatus counts each problem at the items that its findings are about, as show does.
func (b *builder) addStatus(status *judge.Status) map[topology.ID][]int {
	problemsOf := map[topology.ID][]int{}
	for number, need := range status.Needs {
		for _, f := range need.Findings {
			isCause := f.Code == need.Code
			for _, item := range b.itemsOf(f, isCause) {
				if isCause && f.Key == need.Key && item.ID == serviceID(model.MachineOf(need.Subject), f.Key) && item.State == topology.Stopped {
					item.State = topology.Down
				}
				if !slices.Contains(problemsOf[item.ID], number) {
					item.Problems++
					problemsOf[item.ID] = append(problemsOf[item.ID], number)
				}
			}
		}
	}
	for _, gap := range status.NotInspected {
		if item := b.byID[topology.ID(gap.Subject)]; item != nil {
			item.NotInspected = cmp.Or(item.NotInspected, gap.Reason)
		}
	}
	return problemsOf
}

// addProblems groups the findings of each item as status does.
func (b *builder) addProblems(all details, status *judge.Status) {
	isCause := map[uptime.FindingID]bool{}
	for _, need := range status.Needs {
		for _, f := range need.Findings {
			isCause[f] = f.Code == need.Code
		}
	}
	own, within := map[topology.ID][]judge.Finding{}, map[topology.ID][]judge.Finding{}
	for _, f := range b.scan.Findings {
		id, reached := uptime.FindingID{Code: f.Code, Subject: f.Subject, Key: f.Key}, map[topology.ID]bool{}
		for _, item := range b.itemsOf(id, isCause[id]) {
			own[item.ID] = append(own[item.ID], f)
			for ; item != nil && !reached[item.ID]; item = b.byID[item.Parent] {
				within[item.ID], reached[item.ID] = append(within[item.ID], f), true
				if item.Kind.IsGuest() {
					break
				}
			}
		}
	}
	labels := judge.GuestLabels(b.scan.Guests)
	for id, findings := range within {
		asProblem := func(n judge.Need) description.Problem {
			summary := cmp.Or(n.Summary, n.What)
			if model.ThingOf(n.Subject).Kind == "storage" && n.Subject != string(id) {
				summary = show.Join(", ", n.Who, show.Few(n.Also)) + ": " + summary
			}
			return description.Problem{Code: n.Code, Subject: n.Subject, Summary: summary, Effects: n.Effects}
		}
		all[id].Needs, all[id].OwnNeeds = show.Each(judge.Needs(findings, labels), asProblem), show.Each(judge.Needs(own[id], labels), asProblem)
	}
}

// itemsOf returns the smallest item that a finding is about, or the storages on its pool. The subject of a
// site's outage is its proxy, which may well work. So an outage is no item's problem if a check has found its
// cause, and otherwise that of the hop which fails.
func (b *builder) itemsOf(f uptime.FindingID, isCause bool) (items []*topology.Item) {
	if uptime.IsOutage(f.Code, f.Key) {
		if !isCause {
			return nil
		}
		f.Subject, f.Key = b.failingHop(f)
	}
	machine, thing := model.MachineOf(f.Subject), model.ThingOf(f.Subject)
	for _, c := range b.scan.Clusters {
		if thing.Kind != "storage" {
			break
		}
		for _, row := range c.Storages {
			isOnPool := machine == string(nodeID(row.Cluster, row.Node)) && row.Config != nil && slices.Contains(deps.PoolsOf(*row.Config), thing.Part)
			if storage := b.byID[topology.ID(row.Subject())]; storage != nil && isOnPool {
				items = append(items, storage)
			}
		}
	}
	whole := topology.ID(model.Subject(thing.Cluster, thing.Kind, thing.Name))
	item := cmp.Or(b.byID[topology.ID(f.Subject)], b.byID[topology.ID(machine)], b.byID[whole])
	service := cmp.Or(b.byID[serviceID(machine, f.Key)], b.byID[serviceID(machine, b.onlyContainerOf[f])])
	if service != nil && service.Runtime == "" && item != nil && b.isIn(service.ID, item.ID) {
		item = service
	}
	if item != nil && (items == nil || item.Kind == topology.Storage && !slices.Contains(items, item)) {
		return []*topology.Item{item}
	}
	return items
}

// failingHop returns the machine and unit at which the diagnosis places an outage, or else those of its application.
func (b *builder) failingHop(outage uptime.FindingID) (machine, unit string) {
	if b.scan.Plan == nil {
		return outage.Subject, ""
	}
	for _, site := range b.scan.Plan.Sites {
		switch ends := site.Ends(); {
		case site.URL() != outage.Key:
		case site.Explanation.Subject != "":
			return site.Explanation.Subject, site.Explanation.Unit
		case len(ends) > 0 && ends[0].Host.Subject != "":
			return ends[0].Host.Subject, ends[0].Service.Unit
		}
	}
	return outage.Subject, ""
}

// containersByFinding has the findings that are about a single container, whatever their keys.
func containersByFinding(findings []judge.Finding) map[uptime.FindingID]string {
	names := map[uptime.FindingID]string{}
	for _, f := range findings {
		if containers := f.Containers(); len(containers) == 1 {
			names[uptime.FindingID{Code: f.Code, Subject: f.Subject, Key: f.Key}] = containers[0]
		}
	}
	return names
}
