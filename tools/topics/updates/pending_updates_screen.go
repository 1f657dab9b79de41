package updates

import (
	"cmp"
	"fmt"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/imageupdates"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Sentence says which nodes, guests and containers have something to do.
func (l *UpdatesList) Sentence() string {
	return strings.Join(l.summaries(imageupdates.Sentence(l.Report)), " ")
}

// summaries has one text each for guests, nodes and containers, if any are listed.
func (l *UpdatesList) summaries(aboutContainers string) []string {
	nodes, guests := l.nodes(), l.guests()
	aboutNodes := show.If(len(nodes) > 0, nodeUpdatesSentence(nodes, l.withGuests || len(l.ContainerCounts) > 0))
	texts := show.Only([]string{guestUpdatesSentence(guests), aboutNodes, aboutContainers}, func(text string) bool { return text != "" })
	if len(l.Items) > 0 {
		texts[0] = l.Part(l.rowNoun()) + texts[0]
	}
	return texts
}

func (l *UpdatesList) headline() show.Table {
	texts := l.summaries(cmp.Or(imageupdates.OutdatedSentence(l.Report), imageupdates.Sentence(l.Report)))
	if len(texts) == 0 {
		return show.Table{Title: "Nothing was listed."}
	}
	return show.Table{Title: texts[0], Notes: texts[1:]}
}

func nodeUpdatesSentence(nodes []model.NodeUpdates, besideGuests bool) string {
	var wait, reboot, unknown []string
	for _, r := range nodes {
		if r.Updates == nil {
			unknown = append(unknown, r.Node)
		} else if *r.Updates > 0 {
			wait = append(wait, r.Node)
		}
		if r.Reboot == "yes" {
			reboot = append(reboot, r.Node)
		}
	}
	first, open := "No updates available"+show.If(besideGuests, " on nodes")+".", "Update status is unknown on "+show.Few(unknown)
	switch {
	case len(wait) > 0:
		first = "Updates available on " + show.Few(wait) + "." + show.If(len(unknown) > 0, " "+open+".")
	case len(unknown) > 0:
		first = open + show.If(len(unknown) < len(nodes), "; the other nodes are up to date") + "."
	}
	return show.Join(" ", first, show.If(len(reboot) > 0, "A new kernel needs a reboot on "+show.Few(reboot)+"."))
}

// Tables shows the updates to people.
func (l *UpdatesList) Tables() []show.Table {
	nodes := show.Table{Title: "Nodes", Columns: []string{"node", "version", ">updates", ">security", "checked", "reboot", "kernel", "Proxmox repositories", "notes"}}
	for _, r := range l.nodes() {
		nodes.Rows = append(nodes.Rows, []string{
			r.Node, r.Version(), show.Count(r.Updates, ""), securityUpdates(r), lastUpdateCheck(r),
			r.Reboot, r.RunningKernel, strings.Join(r.Repositories, ", "), cmp.Or(r.Reason, r.RebootReason),
		})
	}
	tables := []show.Table{l.headline()}
	if len(nodes.Rows) > 0 {
		tables = append(tables, nodes)
	}
	if guests := guestUpdatesTable(l.guests(), l.isSummary); len(guests.Rows)+len(guests.Notes) > 0 {
		tables = append(tables, guests)
	}
	if last := len(tables) - 1; l.Returned < l.Total {
		tables[last] = tables[last].Noted(l.Page.Note(l.rowNoun()))
	}
	tables = append(tables, scriptedAppTables(l.Applications)...)
	if imageupdates.OutdatedSentence(l.Report) != "" { // which has replaced the counts in the headline
		tables = append(tables, show.Table{Title: imageupdates.Sentence(l.Report)})
	}
	tables = append(tables, imageupdates.StackTables(l.Report)...)
	packages := l.packageTable()
	hidesPackages := l.isSummary && len(packages.Rows) > 0
	if len(packages.Rows) > 0 && !hidesPackages {
		tables = append(tables, packages)
	}
	tables = append(tables, imageupdates.OtherTables(l.Report)...)
	if last := len(tables) - 1; hidesPackages || l.MoreOtherContainers > 0 {
		tables[last] = tables[last].Noted("For every package and container, name a machine or add --detail detailed.")
	}
	return l.Below(tables...)
}

// securityUpdates includes Debian stable updates, which may or may not be security fixes.
func securityUpdates(r model.NodeUpdates) string {
	if r.SecurityUpTo > 0 {
		return fmt.Sprintf("up to %d", r.SecurityUpTo)
	}
	return show.Count(r.Security, "")
}

func lastUpdateCheck(r model.NodeUpdates) string {
	switch {
	case r.List == model.ListMissing:
		return "never"
	case r.ListAgeS == nil:
		return ""
	}
	return show.Ago(*r.ListAgeS)
}

// packageTable lists each update once, with the nodes and guests that need it.
func (l *UpdatesList) packageTable() show.Table {
	nodes := map[parse.Update][]string{}
	var updates []parse.Update
	for _, r := range l.Items {
		for _, u := range r.Packages {
			if nodes[u] == nil {
				updates = append(updates, u)
			}
			nodes[u] = append(nodes[u], show.Either(r.VMID == 0, r.Node, show.Guest(r.Type, r.VMID, r.Name)))
		}
	}
	t := show.Table{Title: "Packages", Columns: []string{"package", "installed", "available", "origin", "security", show.Either(l.withGuests, "on", "nodes")}}
	for _, u := range updates {
		t.Rows = append(t.Rows, []string{u.Package + show.If(u.Held, " (held)"), u.From, u.To, u.Origin, u.Security, show.Few(nodes[u])})
	}
	isUnlisted := func(g model.NodeUpdates) bool { return model.ValueOr(g.Updates, 0) > 0 && len(g.Packages) == 0 }
	if unlisted := show.Only(l.guests(), isUnlisted); len(unlisted) > 0 {
		t.Title = "Packages of the nodes"
		t = t.Noted(fmt.Sprintf("For a guest's packages, name it, as in pvelens updates %d.", unlisted[0].VMID))
	}
	return t
}
