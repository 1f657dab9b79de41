package judge

import (
	"slices"

	"pvelens/tools/estate"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var cephMonitorsSource = NewSource("ceph-monitors", parse.CephMonitors)

// ExplainCeph joins a finding about Ceph's health to the storages that it takes down, and to the
// offline nodes and lost links that can cause it. on returns the target for a node.
func ExplainCeph(t *Target, f *Finding, health parse.CephHealth, on func(node string) *Target) {
	if f == nil || t.Files == nil || t.View.State == nil {
		return
	}
	nodes := health.DownOn()
	if health.NoAnswer {
		nodes, _ = cephMonitorsSource.Try(t)
		if len(nodes) > 0 {
			f.detail("Monitors: " + show.Few(show.IDs(nodes)) + ".")
		}
	}
	if health.NoAnswer || len(nodes) > 0 || slices.ContainsFunc(health.Checks, blocksIO) {
		for _, storage := range t.Files.Storages {
			if estate.OwnCeph([]parse.StorageConfig{storage}) {
				f.explains(downCause(estate.Subject(t.View.Name, "storage", storage.ID)))
			}
		}
	}
	var offline, cut []string
	for _, node := range nodes {
		subject := estate.Subject(t.View.Name, "node", node)
		online, _ := estate.Membership(t.View.State, node)
		if online == nil {
			continue
		}
		if !*online {
			offline = append(offline, show.ID(node))
			f.causedBy(downCause(subject))
			continue
		}
		for _, link := range cutInterfaces(on(node)) {
			cut = append(cut, show.ID(link)+" on "+show.ID(node))
			f.causedBy(uplinkCause(subject, link))
		}
	}
	if len(offline) > 0 {
		f.detail("Offline: " + show.Few(offline) + ".").advise("Bring the offline nodes back, and keep all others up until Ceph has recovered.")
	} else if len(cut) > 0 {
		f.detail("The probable cause is that " + show.Few(cut) + " lost the link.").
			advise("If Ceph uses that network, check its cables and switch first. Then start any daemons that stay down.")
	}
}

// cutInterfaces returns the node's interfaces that have an address but no link.
func cutInterfaces(t *Target) []string {
	links, _ := LinksSource.Try(t)
	wiring := estate.Wiring{Links: links}
	var names []string
	for _, link := range links {
		if len(nodeAddresses([]parse.Link{link})) > 0 && wiring.Cut(link.Name) != "" {
			names = append(names, link.Name)
		}
	}
	return names
}
