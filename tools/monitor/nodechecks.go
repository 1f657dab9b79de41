package monitor

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/history"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// nodeChecks is the monitor's state of the job that reads the membership.
type nodeChecks struct {
	// members is the latest, which a scan may also have read.
	members          membership
	membersChangedAt time.Time
	nodesCheckedAt   time.Time
	isCheckingNodes  bool
	// returningSince is zero unless a lost node, or one of its sites, is back.
	returningSince time.Time
}

func (m *monitor) clusters() []*inventory.Cluster {
	return show.Only(cmp.Or(m.inv, &inventory.Inventory{}).Clusters, func(c *inventory.Cluster) bool { return !c.Lone })
}

func (m *monitor) probedSites() []*uptime.Site {
	return show.Each(m.sites, func(w *watched) *uptime.Site { return w.Site })
}

// mayHaveLostNode reports whether a site is about to get an alert that a dead node could explain. The only node
// is alive while one of its machines answers.
func (m *monitor) mayHaveLostNode(w *watched) bool {
	if !w.IsFailing() || w.HasAlert() || len(m.fleet.Nodes) == 0 || w.Site.Front.Host.Kind == uptime.Device {
		return false
	}
	return len(m.fleet.Nodes) > 1 || len(m.clusters()) > 0 || !slices.ContainsFunc(m.sites, func(other *watched) bool {
		front := other.Site.Front
		return front.Host.Node != "" && (front.Result.Status != 0 || front.Works())
	})
}

// hasUnprobedNode reports whether no probe would show that some member of a cluster has left or returned.
func (m *monitor) hasUnprobedNode() bool {
	probed := map[string]bool{}
	for _, w := range m.sites {
		if front := w.Site.Front; front.Works() {
			probed[front.Host.Node] = true
		}
	}
	return slices.ContainsFunc(m.clusters(), func(c *inventory.Cluster) bool {
		return slices.ContainsFunc(c.Nodes(), func(name string) bool { return !probed[name] })
	})
}

// startNodeCheck repeats it before an alert, because corosync takes some seconds to miss a node.
func (m *monitor) startNodeCheck() {
	if m.isCheckingNodes || m.scannedAt.IsZero() {
		return
	}
	needsCheck := func(w *watched) bool {
		return w.IsFailing() && m.nodesCheckedAt.Before(w.search.DueAt()) && m.mayHaveLostNode(w) && m.isDue(w.search.DueAt().Add(-grace))
	}
	isForMessage := m.isNodeReturning() || slices.ContainsFunc(m.sites, needsCheck)
	switch {
	case isForMessage && m.isDue(m.nodesCheckedAt.Add(m.patience()/4)):
		m.checkNodes(inventory.NeedConfigs | inventory.NeedCluster | inventory.NeedHA)
	case m.hasUnprobedNode() && m.isDue(later(m.nodesCheckedAt, m.scannedAt).Add(time.Minute)):
		m.checkNodes(0)
	}
}

// checkNodes starts a scan if the membership has changed. It judges that itself if it reads any details.
func (m *monitor) checkNodes(details inventory.Need) {
	began := m.now
	awaitsSSH := slices.ContainsFunc(m.nodeAlerts(), func(f history.Finding) bool { return f.Code == history.UnreachableCode })
	m.nodesCheckedAt, m.isCheckingNodes = began, true
	m.start(m.awake, func(j job) {
		if details != 0 {
			j.fleet.Connections.ResetBackoff()
		}
		j.withSession(j.ctx, func(s *session.Session) {
			inv, _ := collect.ReadInventoryIfAny(s, details) // without one, all destinations are absent
			inv = cmp.Or(inv, &inventory.Inventory{})
			now := membershipOf(s, inv, began, sync.OnceValue(history.Folder(j.fleet.History).Last))
			if awaitsSSH {
				now.reached = reachedIn(inv)
			}
			var findings []history.Finding
			if details != 0 {
				findings = now.judgeAbsent(s, j.Tools.Judge(s), inv)
			}
			j.apply(func() {
				if !maps.Equal(now.present, m.members.present) {
					m.scanAt = m.now
				}
				if details != 0 {
					m.takeMembership(now, findings)
				}
			})
		})
	}, func() { m.isCheckingNodes, m.hasNews = false, true })
}

// takeMembership has the sites of a node that has left or returned probed and diagnosed again.
func (m *monitor) takeMembership(now membership, findings []history.Finding) {
	now.describe(findings, m.probedSites())
	if now.at.Before(m.members.at) {
		return
	}
	was := m.members
	if m.members = now; maps.Equal(was.present, now.present) {
		return
	}
	m.membersChangedAt, m.returningSince = m.now, time.Time{}
	for _, w := range m.sites {
		isOn := func(lost history.Finding) bool { return uptime.ListsSite(lost.Nodes, w.URL) }
		wasLost, isLost := slices.ContainsFunc(was.findings, isOn), slices.ContainsFunc(now.findings, isOn)
		if wasLost != isLost && w.IsFailing() != isLost {
			m.roundAt = earlier(m.roundAt, m.now)
		}
		if wasLost && !isLost {
			w.search = nil
			w.updateSearch()
		}
	}
}
