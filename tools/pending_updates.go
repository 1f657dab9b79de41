package tools

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/collect/pvesettings"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// UpdatesList is the answer of pending_updates.
type UpdatesList struct {
	show.Answer
	judge.Found
	show.Page
	Items []estate.NodeUpdates `json:"items"`

	withGuests bool
}

func (l *UpdatesList) nodes() []estate.NodeUpdates {
	return show.Only(l.Items, func(r estate.NodeUpdates) bool { return r.VMID == 0 })
}

func (l *UpdatesList) guests() []estate.NodeUpdates {
	return show.Only(l.Items, func(r estate.NodeUpdates) bool { return r.VMID != 0 })
}

// rowNoun is what the page counts.
func (l *UpdatesList) rowNoun() string { return show.Either(l.withGuests, "nodes and guests", "nodes") }

// Sentence says which nodes and guests have something to do.
func (l *UpdatesList) Sentence() string {
	if len(l.Items) == 0 {
		return ""
	}
	nodes, guests := l.nodes(), l.guests()
	aboutNodes := show.If(len(nodes) > 0, nodeUpdatesSentence(nodes, l.withGuests))
	return l.Part(l.rowNoun()) + show.Join(" ", guestUpdatesSentence(guests), aboutNodes)
}

func nodeUpdatesSentence(nodes []estate.NodeUpdates, besideGuests bool) string {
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
	nodes := show.Table{Columns: []string{"node", "version", ">updates", ">security", "checked", "reboot", "kernel", "proxmox repositories", "notes"}}
	for _, r := range l.nodes() {
		nodes.Rows = append(nodes.Rows, []string{
			r.Node, r.Version(), show.Count(r.Updates, ""), securityUpdates(r), lastUpdateCheck(r),
			r.Reboot, r.RunningKernel, strings.Join(r.Repositories, ", "), cmp.Or(r.Reason, r.RebootReason),
		})
	}
	tables := []show.Table{nodes}
	if guests := l.guests(); len(nodes.Rows) == 0 && len(guests) > 0 {
		tables[0] = guestUpdatesTable(guests)
	} else if len(guests) > 0 {
		tables = append(tables, guestUpdatesTable(guests))
	}
	tables[0].Title = l.Sentence()
	if last := len(tables) - 1; l.Returned < l.Total {
		tables[last] = tables[last].Noted(l.Page.Note(l.rowNoun()))
	}
	if packages := l.packageTable(); len(packages.Rows) > 0 {
		tables = append(tables, packages)
	}
	return l.Below(tables...)
}

// securityUpdates includes Debian stable updates, which may or may not be security fixes.
func securityUpdates(r estate.NodeUpdates) string {
	if possible := estate.ValueOr(r.StableFixes, 0); possible > 0 {
		return fmt.Sprintf("up to %d", estate.ValueOr(r.Security, 0)+possible)
	}
	return show.Count(r.Security, "")
}

func lastUpdateCheck(r estate.NodeUpdates) string {
	switch {
	case r.List == estate.ListMissing:
		return "never"
	case r.ListAgeS == nil:
		return ""
	}
	return show.Seconds(r.ListAgeS) + " ago"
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
			nodes[u] = append(nodes[u], show.Either(r.VMID == 0, r.Node, strconv.Itoa(r.VMID)))
		}
	}
	t := show.Table{Title: "Packages", Columns: []string{"package", "installed", "available", "origin", "security", show.Either(l.withGuests, "on", "nodes")}}
	for _, u := range updates {
		t.Rows = append(t.Rows, []string{u.Package + show.If(u.Held, " (held)"), u.From, u.To, u.Origin, u.Security, show.Few(nodes[u])})
	}
	isUnlisted := func(g estate.NodeUpdates) bool { return estate.ValueOr(g.Updates, 0) > 0 && len(g.Packages) == 0 }
	if unlisted := show.Only(l.guests(), isUnlisted); len(unlisted) > 0 {
		t.Title = "Packages of the nodes"
		t = t.Noted(fmt.Sprintf("For a guest's packages, name it, as in pvelens updates %d.", unlisted[0].VMID))
	}
	return t
}

type pendingUpdatesIn struct {
	Common
	Listed
	Node   string   `json:"node,omitempty" help:"one node or backup server" pos:"true"`
	Guests bool     `json:"guests,omitempty" help:"also check each guest; takes seconds per guest"`
	Guest  ask.Text `json:"guest,omitempty" help:"only this guest, by VMID or name"`
}

// mayScanDeep allows for the time in guests. The node can turn out to name one.
func (in pendingUpdatesIn) mayScanDeep() bool { return in.Guests || in.Guest != "" || in.Node != "" }

// readsOnlyItsPage keeps a limit useful, because each guest takes seconds.
func (in pendingUpdatesIn) readsOnlyItsPage() bool { return in.Guests }

var pendingUpdates = Define("pending_updates", "List pending updates",
	"Returns the available package and security updates of each node, its repositories, and whether it "+
		"needs a reboot; on request also those of guests with APT. It refreshes nothing: stale package "+
		"lists give no count. A detailed result names the packages.",
	func(s *ask.Session, in pendingUpdatesIn) (*UpdatesList, error) {
		hosts, err := chooseHosts(s, show.Either(in.Guests, ask.NeedConfigs, 0), in.Node)
		if err != nil {
			return nil, err
		}
		inv := hosts.inv
		in.Node = hosts.node
		if in.Guest == "" && namesOnlyAGuest(inv, in.Node) {
			in.Guest, in.Node = ask.Text(in.Node), ""
		}
		out := &UpdatesList{withGuests: in.Guests || in.Guest != ""}
		out.Findings = judge.Findings()
		var rows []estate.NodeUpdates
		if in.Guest == "" {
			if rows, out.Findings, err = updatesOfHosts(s, hosts); err != nil {
				return nil, err
			}
		}
		guests, err := guestsToCheck(s, inv, in)
		if err != nil {
			return nil, err
		}
		out.Items, out.Page = updatesPage(s, rows, guests, in)
		return out, nil
	})

// updatesPage returns the requested page of the nodes followed by the guests. Only the guests on
// that page are entered.
func updatesPage(s *ask.Session, nodes []estate.NodeUpdates, guests []*ask.Place, in pendingUpdatesIn) ([]estate.NodeUpdates, show.Page) {
	_, page := show.Cut(make([]struct{}, len(nodes)+len(guests)), in.Offset, in.Limit)
	rows, _ := show.Cut(nodes, in.Offset, in.Limit)
	guests, _ = show.Cut(guests, in.Offset-len(nodes), page.Returned-len(rows))
	return append(rows, updatesOfGuests(s, guests, in.Guest != "")...), page
}

func updatesOfHosts(s *ask.Session, hosts hostChoice) ([]estate.NodeUpdates, []judge.Finding, error) {
	sites, err := s.SitesOf(hosts.inv, hosts.node)
	if err != nil {
		return nil, nil, err
	}
	var rows []estate.NodeUpdates
	var findings []*judge.Finding
	var nodes, servers []estate.UpdateFacts
	var sources [][]string
	ask.Together(
		func() {
			sources = ask.Each(sites, func(at ask.Site) []string { return pvesettings.EnabledRepositories(s, at) })
		},
		func() {
			nodes = ask.Each(sites, func(at ask.Site) estate.UpdateFacts { return pvesettings.UpdateFacts(s, hosts.inv, at) })
		},
		func() { servers = fromBackupServers(s, hosts, (*ask.Session).BackupServerUpdates) },
	)
	for i, v := range append(nodes, servers...) {
		row, found := judgeOf(s).NodeUpdatesOf(v)
		if i < len(sources) {
			row.EnabledSources = sources[i]
		}
		if inBrief(s) {
			row.Brief()
		}
		rows, findings = append(rows, row), append(findings, found...)
	}
	return rows, judge.Findings(findings...), nil
}
