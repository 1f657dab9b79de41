package backups

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/toolkit"
	"pvelens/tools/internal/topics/lookup"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/show"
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
	Items []estate.GuestSnapshots `json:"items"`
	judge.Found
}

// Tables shows the snapshots to people.
func (l *SnapshotList) Tables() []show.Table {
	t := show.Table{Title: snapshotsHeadline(l.Answer, l.Snapshots, l.Guests-l.Without), Columns: []string{"guest", "snapshot", "created", ">age", "ram", "notes"}}
	for _, g := range l.Items {
		who := []string{show.Guest(g.Type, g.VMID, g.Guest) + show.If(g.Cluster != "", " ("+g.Cluster+")")}
		if len(g.Snapshots) == 0 {
			t.Rows = append(t.Rows, append(who, "-", "", "", "", "cannot be snapshotted: "+g.Impossible))
		}
		branches := snapshotBranches(g.Snapshots)
		for i, s := range g.Snapshots {
			parentElsewhere := i > 0 && s.Depth > 0 && s.Parent != g.Snapshots[i-1].Name
			notes := show.Join("; ", show.If(s.Current, "parent of the current state"), show.If(parentElsewhere, "child of "+s.Parent),
				show.If(s.ParentMissing, "parent "+s.Parent+" is missing"), show.If(s.State != "", "in state "+s.State), strings.ReplaceAll(s.Description, "\n", " / "))
			t.Rows = append(t.Rows, append(who, branches[i]+s.Name, s.CreatedAt, show.Elapsed(s.AgeS), show.Yes(s.WithRAM), notes))
			who = []string{" "}
		}
		if g.MoreSnapshots > 0 {
			t.Rows = append(t.Rows, append(who, show.More(g.MoreSnapshots, "")))
		}
	}
	if l.Returned < l.Total {
		t = t.Noted(l.Page.Note("guests"))
	}
	namesImpossible := slices.ContainsFunc(l.Items, func(g estate.GuestSnapshots) bool { return len(g.Snapshots) == 0 })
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
func snapshotBranches(snapshots []estate.Snapshot) []string {
	const deepest = 4
	children := map[string]int{}
	for _, s := range snapshots {
		children[s.Parent]++
	}
	forks := map[string]int{} // between the root and a snapshot
	return show.Each(snapshots, func(s estate.Snapshot) string {
		startsBranch := s.Depth > 0 && children[s.Parent] > 1
		level := min(forks[s.Parent]+estate.BoolInt(startsBranch), deepest)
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
	Guest      ask.Text `json:"guest,omitempty" help:"one guest: VMID or exact name" pos:"true"`
	Node       string   `json:"node,omitempty" help:"only guests on this node"`
	Impossible bool     `json:"impossible,omitempty" help:"include guests that cannot be snapshotted, with the reason"`
}

// ListSnapshotsTool is the tool list_snapshots.
var ListSnapshotsTool = toolkit.Define("list_snapshots", "List snapshots",
	"Lists the snapshot tree of one guest or of all guests, and flags old, numerous or stuck snapshots. Use it to find a rollback point or forgotten snapshots; with a guest, detail=detailed adds descriptions. For backups, use list_backups.",
	toolkit.Policy[listSnapshotsIn, *SnapshotList]{MaxBytes: toolkit.MaxList, FirstToGo: "Findings:8 Items.Snapshots:3 Items:1"},
	toolkit.With(toolkit.Inventory(ask.NeedConfigs|ask.NeedCluster), snapshotList))

func snapshotList(s *ask.Session, inv *ask.Inventory, in listSnapshotsIn) (*SnapshotList, error) {
	places, err := lookup.Guests(s, inv, in.Guest, in.Node)
	if err != nil {
		return nil, err
	}
	all, findings := snapshotsOf(s, places)
	out := &SnapshotList{Guests: len(places)}
	rows := slices.DeleteFunc(all, func(g estate.GuestSnapshots) bool {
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
		estate.Describe(rows[0].Snapshots, ask.Tell(s, p.In.Server, "snapshot-notes", parse.SnapshotNotes, p.Node, fmt.Sprint(p.VMID)).Value)
	} else if s.Detailed && len(rows) > 0 {
		s.Note("", ask.Errorf(show.Unsupported, "snapshot descriptions are read for one guest at a time").WithHint("name a guest"))
	}
	estate.SortGuestSnapshots(rows)
	out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
	listed := map[string]bool{}
	for _, g := range rows {
		listed[estate.Guest{VMID: g.VMID, Cluster: g.Cluster}.Subject()] = true
	}
	out.Findings = slices.DeleteFunc(judge.Findings(findings...), func(f judge.Finding) bool { return !listed[f.Subject] })
	return out, nil
}

// snapshotsOf sums up the snapshots of guests and judges them.
func snapshotsOf(s *ask.Session, places []*ask.Place) ([]estate.GuestSnapshots, []*judge.Finding) {
	j := toolkit.JudgeOf(s)
	out, findings := make([]estate.GuestSnapshots, len(places)), make([][]*judge.Finding, len(places))
	ask.Parallel(places, func(i int, p *ask.Place) {
		var storages []parse.StorageConfig
		if c := p.In; c.Cluster != nil && c.Has(ask.NeedCluster) {
			storages = c.Cluster.Storages
		}
		out[i], findings[i] = j.GuestSnapshots(p.Subject(), p.Guest, *p.Config, s.Snapshots(p), storages)
	})
	return out, slices.Concat(findings...)
}
