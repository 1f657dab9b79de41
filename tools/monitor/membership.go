package monitor

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"pvelens/tools/collect/clusterhealth"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/routine"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A membership says which nodes were there at a time. It takes only the cluster's files and votes, so it is known
// long before a scan or a diagnosis has given up on a dead node.
type membership struct {
	at time.Time
	// present holds the places of the online nodes and of the clusters with quorum.
	present map[string]bool
	// reached holds those of the SSH destinations that are known to have answered.
	reached map[string]bool
	// absent holds the other nodes, by the finding that would report them.
	absent map[uptime.FindingID][]uptime.LostNode
	// findings are those that do, and those about the votes that are left.
	findings []history.Finding
}

// membershipOf sends no command. lastState is called if a destination does not answer.
func membershipOf(s *session.Session, inv *inventory.Inventory, at time.Time, lastState func() *history.Look) membership {
	now := membership{at: at, present: map[string]bool{}, absent: map[uptime.FindingID][]uptime.LostNode{}}
	for _, c := range inv.Clusters {
		now.present[model.Subject(c.Name, "cluster")] = model.Quorate(c.State)
		for _, name := range c.Nodes() {
			node := uptime.LostNode{Name: show.ID(name), Place: model.Subject(c.Name, "node", name)}
			if !model.Offline(c.State, name) {
				now.present[node.Place] = true
				continue
			}
			for _, p := range show.Only(inv.Places(c), func(p *inventory.Place) bool { return p.Node == name && !p.Template }) {
				node.Guests = append(node.Guests, p.Who())
				node.GuestPlaces = append(node.GuestPlaces, model.Subject(c.Name, "guest", strconv.Itoa(p.VMID)))
			}
			id := uptime.FindingID{Code: uptime.OfflineCode, Subject: model.Subject(inv.Label(c), "node", name)}
			if !model.Quorate(c.State) {
				id = uptime.FindingID{Code: uptime.NoQuorumCode, Subject: model.Subject(inv.Label(c), "cluster")}
			}
			now.absent[id] = append(now.absent[id], node)
		}
	}
	for _, e := range s.Nodes {
		name := e.Dest
		if len(inv.Clusters) > 0 {
			name = e.Name()
		}
		if (len(inv.Clusters) == 0 || slices.Contains(inv.Unplaced, e)) && inventory.IsDown(s, e) {
			now.absent[uptime.FindingID{Code: history.UnreachableCode, Subject: model.HostSubject(name)}] = recallNode(lastState(), e)
		}
	}
	return now
}

// reachedIn waits for the destinations of all online nodes.
func reachedIn(inv *inventory.Inventory) map[string]bool {
	reached := map[string]bool{}
	for _, c := range inv.Clusters {
		for _, name := range c.Nodes() {
			if e, err := c.At(name); err == nil {
				reached[model.HostSubject(e.Dest)] = true
			}
		}
	}
	return reached
}

// recallNode returns the node behind a destination as a state, which may be nil, remembers it.
func recallNode(state *history.Look, e *session.Entry) []uptime.LostNode {
	state = cmp.Or(state, &history.Look{})
	places := slices.Sorted(maps.Keys(state.Facts))
	own := show.Only(places, func(place string) bool {
		t := model.ThingOf(place)
		return t.Kind == "node" && t.Part == "" && (t.Cluster == e.Dest || e.IsNamed(t.Name))
	})
	if len(own) != 1 {
		isOwn := func(f history.Finding) bool { return len(f.Nodes) > 0 && f.Place == model.HostSubject(e.Dest) }
		return model.ValueOr(model.Find(state.Findings, isOwn), history.Finding{}).Nodes
	}
	node := uptime.LostNode{Name: show.ID(model.ThingOf(own[0]).Name), Place: own[0]}
	for _, place := range places {
		guest, facts := model.ThingOf(place), state.Facts[place]
		if model.Subject(guest.Cluster, "node", facts["node"]) == node.Place && guest.VMID() != 0 && facts["template"] != "yes" {
			node.Guests = append(node.Guests, show.Guest(facts["type"], guest.VMID(), facts["name"]))
			node.GuestPlaces = append(node.GuestPlaces, place)
		}
	}
	return []uptime.LostNode{node}
}

// describe gives the findings their lost nodes, and keeps those that concern the membership.
func (ms *membership) describe(findings []history.Finding, sites []*uptime.Site) {
	for i := range findings {
		f := &findings[i]
		if nodes := ms.absent[idOf(f.Finding)]; len(nodes) > 0 && f.Severity != judge.Info {
			f.Nodes = show.Each(nodes, func(n uptime.LostNode) uptime.LostNode { return n.WithSites(sites) })
		}
	}
	ms.findings = show.Only(findings, concernsMembership)
}

func concernsMembership(f history.Finding) bool {
	return len(f.Nodes) > 0 || f.Code == judge.VoteMarginZero && f.Severity != judge.Info
}

// judgeAbsent returns the findings that a scan would have about the absent nodes.
func (ms *membership) judgeAbsent(s *session.Session, j judge.Judge, inv *inventory.Inventory) []history.Finding {
	var found []*judge.Finding
	for _, c := range inv.Clusters {
		if slices.ContainsFunc(c.Nodes(), func(name string) bool { return model.Offline(c.State, name) }) {
			facts := model.ClusterFacts{Display: c.Name, Cluster: c.View(inv), Now: s.Judged}
			facts.Corosync, facts.Quorum = clusterhealth.ReadQuorum(s, c)
			_, own := j.ClusterHealthOf(facts, true)
			found = append(found, own...)
		}
	}
	places := map[string]string{}
	for _, e := range s.Nodes {
		for _, name := range show.AppendOnce([]string{e.Dest}, e.Name()) {
			if subject := model.HostSubject(name); ms.absent[uptime.FindingID{Code: history.UnreachableCode, Subject: subject}] != nil {
				found, places[subject] = append(found, j.Silent([]string{name})...), model.HostSubject(e.Dest)
			}
		}
	}
	return show.Each(routine.Find(s, inv, nil, nil).Explain(j, judge.Findings(found...)), func(f judge.Finding) history.Finding {
		stored := named(j, f)
		stored.Place = places[f.Subject]
		show.Scrub(&stored)
		return stored
	})
}

// disproves reports whether the finding with a code and place is over.
func (ms *membership) disproves(code, place string) bool {
	if code == judge.VoteMarginZero && len(ms.absent) > 0 {
		return false
	}
	return ms.present[place] || ms.reached[place]
}

// effectsOfLostNodes returns the findings of a scan that add nothing to the alerts about lost nodes in a state,
// which may be nil.
func effectsOfLostNodes(found []history.Finding, state *history.Look) map[uptime.FindingID]bool {
	effects, alerts := map[uptime.FindingID]bool{}, openAlerts(state)
	for _, lost := range found {
		if len(lost.Nodes) == 0 || !alerts[idOf(lost.Finding)] {
			continue
		}
		item := model.ValueOr(model.Find(history.Items(found), func(n judge.Need) bool {
			return n.Code == lost.Code && slices.Contains(n.Members, refOf(lost.Finding))
		}), judge.Need{})
		for _, f := range found {
			follows := slices.Contains(item.Members, refOf(f.Finding)) && (f.Severity == judge.Warning || f.Code == "HA_FENCE")
			switch f.Code {
			case judge.VoteMarginZero:
				follows = lost.Code == uptime.OfflineCode && model.ThingOf(f.Subject).Cluster == model.ThingOf(lost.Subject).Cluster
			case uptime.UnwatchedCode:
				follows = uptime.ListsSite(lost.Nodes, f.Key)
			case uptime.DownCode, lost.Code:
				follows = false
			}
			if follows && !alerts[idOf(f.Finding)] {
				effects[idOf(f.Finding)] = true
			}
		}
	}
	return effects
}
