package backups

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/collect/guestlook"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

// SnapshotList is the answer of list_snapshots: the guests that have snapshots,
// the worst first. Guests is how many were looked at, Snapshots how many snapshots
// they have in all, Impossible of how many none can be made.
type SnapshotList struct {
	show.Answer
	Guests     int `json:"guests"`
	Snapshots  int `json:"snapshots"`
	Without    int `json:"guests_without"`
	Impossible int `json:"guests_impossible"`
	show.Page
	Items []model.GuestSnapshots `json:"items"`
	judge.Found

	view *column.View
}

// A snapshotRow is one snapshot, or a remark about its guest.
type snapshotRow struct {
	model.Snapshot
	of            model.GuestSnapshots
	branch, notes string
	colour        show.Colour
}

var snapshotColumns = column.List[snapshotRow]{
	{
		Name: "guest", Placement: column.Always, Words: func(r snapshotRow) []string { return []string{r.of.Guest, fmt.Sprint(r.of.VMID)} },
		Value: func(r snapshotRow) string {
			return show.Guest(r.of.Type, r.of.VMID, r.of.Guest) + show.If(r.of.Cluster != "", " ("+r.of.Cluster+")")
		},
	},
	{Name: "vmid", Also: "id", Placement: column.Implied, Number: func(r snapshotRow) *float64 { return new(float64(r.of.VMID)) }},
	{Name: "node", Placement: column.OnRequest, Value: func(r snapshotRow) string { return r.of.Node }},
	{Name: "snapshot", Also: "name", Placement: column.Always, Partial: true, Value: func(r snapshotRow) string { return r.branch + r.Name }},
	{Name: "created_at", Header: "created", Partial: true},
	{Name: "age_s", Placement: column.Key, Colour: func(r snapshotRow) show.Colour { return r.colour }},
	{Name: "ram", Also: "with_ram vmstate", Flag: func(r snapshotRow) *bool { return &r.WithRAM }, Value: func(r snapshotRow) string { return show.Yes(r.WithRAM) }},
	{Name: "notes", Partial: true, Value: func(r snapshotRow) string { return r.notes }},
}

// snapshotRows draws the branches only for whole trees.
func snapshotRows(g model.GuestSnapshots, isTree bool) (rows []snapshotRow) {
	if len(g.Snapshots) == 0 {
		return []snapshotRow{{of: g, notes: "cannot be snapshotted: " + g.Impossible}}
	}
	branches := snapshotBranches(g.Snapshots)
	for i, s := range g.Snapshots {
		parentElsewhere := isTree && i > 0 && s.Depth > 0 && s.Parent != g.Snapshots[i-1].Name
		notes := show.Join("; ", show.If(s.Current, "parent of the current state"), show.If(parentElsewhere, "child of "+s.Parent),
			show.If(s.ParentMissing, "parent "+s.Parent+" is missing"), show.If(s.State != "", "in state "+s.State), strings.ReplaceAll(s.Description, "\n", " / "))
		rows = append(rows, snapshotRow{Snapshot: s, of: g, branch: show.If(isTree, branches[i]), notes: notes})
	}
	if g.MoreSnapshots > 0 {
		rows = append(rows, snapshotRow{of: g, branch: show.More(g.MoreSnapshots, "")})
	}
	return rows
}

// selectedRows returns the snapshots of some guests that the view selects, in its order.
func (l *SnapshotList) selectedRows(guests []model.GuestSnapshots) (rows []snapshotRow) {
	for _, g := range guests {
		rows = append(rows, snapshotRows(g, l.view == nil || l.view.IsScreen() && !l.view.Selects())...)
	}
	return column.Select(snapshotColumns, l.view, rows)
}

// selectSnapshots keeps the guests that have a selected snapshot, and of those only the selected ones.
func (l *SnapshotList) selectSnapshots(all []model.GuestSnapshots) (selected []model.GuestSnapshots) {
	l.Snapshots = 0
	for _, rows := range show.Groups(l.selectedRows(all), func(r snapshotRow) string { return subjectOf(r.of) }) {
		g := rows[0].of
		if g.Count > 0 {
			g.Snapshots = show.Each(rows, func(r snapshotRow) model.Snapshot { return r.Snapshot })
		}
		selected, l.Snapshots = append(selected, g), l.Snapshots+len(g.Snapshots)
	}
	return selected
}

func subjectOf(g model.GuestSnapshots) string {
	return model.Guest{VMID: g.VMID, Cluster: g.Cluster}.Subject()
}

// Tables shows the snapshots to people.
func (l *SnapshotList) Tables() []show.Table {
	colours, rows := toolkit.Colours{}, l.selectedRows(l.Items)
	for _, f := range l.Findings {
		if f.Code == "SNAPSHOT_OLD" {
			colours.Add(f.Subject, f)
		}
	}
	for i, r := range rows {
		rows[i].colour = show.Either(r.Name == r.of.Oldest, colours[subjectOf(r.of)], "")
	}
	guests := l.Guests - l.Without
	if l.view.Filters() {
		guests = l.Total
	}
	t := column.ShowInOrder(snapshotColumns, l.view, snapshotsHeadline(l.Answer, l.Snapshots, guests), rows) // a tree must stay together
	for i := len(t.Rows) - 1; i > 0 && !l.view.HasColumns(); i-- {
		if t.Rows[i][0] == t.Rows[i-1][0] {
			t.Rows[i][0] = " "
		}
	}
	if l.Returned < l.Total {
		t = t.Noted(l.Page.Note("guests"))
	}
	namesImpossible := slices.ContainsFunc(l.Items, func(g model.GuestSnapshots) bool { return len(g.Snapshots) == 0 })
	return l.Below(t.Noted(show.If(l.Impossible > 0 && !namesImpossible, show.Many(l.Impossible, "guest")+" cannot be snapshotted; see `pvelens snapshots --impossible`.")))
}

func snapshotsHeadline(head show.Answer, snapshots, guests int) string {
	if snapshots == 0 {
		return "No snapshots found."
	}
	return show.Join(" ", show.Many(snapshots, "snapshot")+" of "+show.Many(guests, "guest")+".", head.InShort)
}

// snapshotBranches returns the prefix of each snapshot's name. Only a fork indents, so that a
// chain stays in one column. Parents come before their children.
func snapshotBranches(snapshots []model.Snapshot) []string {
	const deepest = 4
	children := map[string]int{}
	for _, s := range snapshots {
		children[s.Parent]++
	}
	forks := map[string]int{} // between the root and a snapshot
	return show.Each(snapshots, func(s model.Snapshot) string {
		startsBranch := s.Depth > 0 && children[s.Parent] > 1
		level := min(forks[s.Parent]+model.BoolInt(startsBranch), deepest)
		forks[s.Name] = level
		if startsBranch {
			return strings.Repeat("  ", level-1) + "└ "
		}
		return strings.Repeat("  ", level)
	})
}

type listSnapshotsIn struct {
	toolkit.Common
	toolkit.Listed
	Guest      inventory.Text `json:"guest,omitempty" help:"one guest: VMID or exact name" pos:"true"`
	Node       string         `json:"node,omitempty" help:"only guests on this node"`
	Impossible bool           `json:"impossible,omitempty" help:"include guests that cannot be snapshotted, with the reason"`
}

// ListSnapshotsTool is the tool list_snapshots.
var ListSnapshotsTool = toolkit.Define("list_snapshots", "List snapshots",
	"Lists the snapshot tree of one guest or of all guests, and flags old, numerous or stuck snapshots. Use it to find a rollback point or forgotten snapshots; with a guest, detail=detailed adds descriptions. For backups, use list_backups.",
	toolkit.Policy[listSnapshotsIn, *SnapshotList]{MaxBytes: toolkit.MaxList, FirstToGo: "Findings:8 Items.Snapshots:3 Items:1", Columns: column.Describe(snapshotColumns, "snapshot")},
	toolkit.With(toolkit.Inventory(inventory.NeedConfigs|inventory.NeedCluster), snapshotList))

func snapshotList(s *session.Session, inv *inventory.Inventory, in listSnapshotsIn) (*SnapshotList, error) {
	places, err := lookup.Guests(s, inv, in.Guest, in.Node)
	if err != nil {
		return nil, err
	}
	all, findings := snapshotsOf(s, places)
	out := &SnapshotList{Guests: len(places), view: in.View()}
	rows := slices.DeleteFunc(all, func(g model.GuestSnapshots) bool {
		out.Snapshots += g.Count
		if g.Impossible != "" {
			out.Impossible++
		}
		if g.Count == 0 {
			out.Without++
		}
		return g.Count == 0 && (g.Impossible == "" || !in.Impossible && in.Guest == "")
	})
	if s.Detailed && in.Guest != "" && len(rows) > 0 {
		p := places[0]
		model.Describe(rows[0].Snapshots, session.Tell(s, p.In.Server, "snapshot-notes", parse.SnapshotNotes, p.Node, fmt.Sprint(p.VMID)).Value)
	} else if s.Detailed && len(rows) > 0 {
		s.Note("", session.Errorf(show.Unsupported, "snapshot descriptions are read for one guest at a time").WithHint("name a guest"))
	}
	model.SortGuestSnapshots(rows)
	if out.view.Selects() {
		rows = out.selectSnapshots(rows)
	}
	out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
	shown := out.selectedRows(out.Items)
	column.RecordItems(snapshotColumns, out.view, shown, show.Each(shown, func(r snapshotRow) model.GuestSnapshots {
		r.of.Snapshots = show.Only(r.of.Snapshots, func(s model.Snapshot) bool { return s.Name == r.Name })
		return r.of
	}))
	listed := map[string]bool{}
	for _, g := range rows {
		listed[subjectOf(g)] = true
	}
	out.Findings = slices.DeleteFunc(judge.Findings(findings...), func(f judge.Finding) bool { return !listed[f.Subject] })
	return out, nil
}

// snapshotsOf sums up the snapshots of guests and judges them.
func snapshotsOf(s *session.Session, places []*inventory.Place) ([]model.GuestSnapshots, []*judge.Finding) {
	j := toolkit.JudgeOf(s)
	out, findings := make([]model.GuestSnapshots, len(places)), make([][]*judge.Finding, len(places))
	concurrent.Parallel(places, func(i int, p *inventory.Place) {
		var storages []parse.StorageConfig
		if c := p.In; c.Cluster != nil && c.Has(inventory.NeedCluster) {
			storages = c.Cluster.Storages
		}
		out[i], findings[i] = j.GuestSnapshots(p.Subject(), p.Guest, *p.Config, guestlook.ReadSnapshots(s, p), storages)
	})
	return out, slices.Concat(findings...)
}
