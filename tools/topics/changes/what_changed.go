package changes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/timeline"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/topics/watch"
	"pvelens/tools/userinput"
)

// ChangeList is the answer of what_changed, the latest first. Unseen says what cannot be
// among them.
type ChangeList struct {
	show.Answer
	Since string        `json:"since"`
	Until string        `json:"until"`
	Items []model.Event `json:"items"`
	show.Page
	Unseen []string `json:"unseen"`

	detailed bool // the table shows every detail
}

// Tables shows the timeline to people, a sentence each. Looks an hour apart tell well enough
// when it was; where there was a longer gap, it is named.
func (l *ChangeList) Tables() []show.Table {
	t := show.Table{Columns: []string{"time", "about", "what", "source"}}
	var causes []string
	for _, e := range l.Items {
		if e.Source == fromMonitor {
			row, cause := outageRow(e)
			if t.Rows = append(t.Rows, row); cause != "" {
				causes = append(causes, cause)
			}
			continue
		}
		e.Details = show.Only(e.Details, func(detail string) bool { return detail != e.Verdict() })
		if !l.detailed {
			limitDetails(&e)
		}
		text := show.Join(" by ", e.What, e.By)
		if e.Verdict() != "" { // it comes early, because a narrow screen cuts the end
			text = show.Join(", by ", e.What+" "+e.Verdict(), e.By)
		}
		if e.LastAt != "" {
			text += " (the last at " + e.LastAt + ")"
		}
		if e.Times > 0 {
			text += fmt.Sprintf(", on %d days in a row since %s", e.Times, e.FirstAt)
		}
		if at, err := time.Parse(time.RFC3339, e.AfterAt); err == nil && e.Unix-at.Unix() > 2*60*60 {
			text += ", at some time after " + e.AfterAt
		}
		text = show.Join(", ", text, strings.Join(e.Details, ", "), show.More(e.More, ""))
		t.Rows = append(t.Rows, []string{e.At, show.Few(e.About), text, strings.ReplaceAll(e.Source, model.FromLooks, "saved scans")})
	}
	t = t.Noted(toolkit.PageNote(l.Page, "changes"))
	t.Title = fmt.Sprintf("%s found from %s to %s.", show.Either(l.Total == 0, "No changes", show.Many(l.Total, "change")), l.Since, l.Until)
	return []show.Table{t.Noted(show.Beside("Outages", causes...)...).Noted(show.Beside("Not included", l.Unseen...)...)}
}

// setEvents fills in the requested page of the timeline.
func (l *ChangeList) setEvents(s *session.Session, events []model.Event, sites outages, page toolkit.Listed) {
	l.detailed = s.Detailed
	l.Unseen = append(l.Unseen, sites.unseen()...)
	rows := append(model.Timeline(events), sites.events(s.Detailed)...)
	show.Sort(rows, func(a, b model.Event) int { return cmp.Compare(b.Unix, a.Unix) })
	if toolkit.InBrief(s) {
		for i := range rows {
			r := &rows[i]
			limitDetails(r)
			if n := len(r.About) - 8; n > 1 {
				r.About = append(r.About[:8:8], show.More(n, ""))
			}
		}
	}
	l.Items, l.Page = show.Cut(rows, page.Offset, page.Limit)
}

func limitDetails(e *model.Event) {
	const most = 5
	if len(e.Details) > most {
		e.More += len(e.Details) - most
		e.Details = e.Details[:most]
	}
}

type whatChangedIn struct {
	toolkit.Common
	toolkit.Listed
	Guest  inventory.Text `json:"guest,omitempty" help:"only this guest (VMID or name), or site" pos:"true"`
	Node   string         `json:"node,omitempty" help:"only this node"`
	Since  string         `json:"since,omitempty" help:"start of the period, such as yesterday or 03:12, or its length, such as 7d; default: 24h"`
	Before string         `json:"before,omitempty" help:"end of the period; a length in since counts back from a time given here"`
}

// MostDays is how far back a node surely knows its packages' changes.
const MostDays = 28

// usualLength is that of a period without a start.
const usualLength = "24h"

// WhatChangedTool is the tool what_changed.
var WhatChangedTool = toolkit.Define("what_changed", "Show what changed, when and by whom",
	"Returns one timeline of site outages with causes (up to a year), tasks, API requests, package upgrades, reboots and container restarts, plus setting and finding changes from saved scans. Use it to see what happened before something broke. For task errors alone, use recent_tasks.",
	toolkit.Policy[whatChangedIn, *ChangeList]{MaxBytes: toolkit.MaxList},
	func(s *session.Session, in whatChangedIn) (*ChangeList, error) {
		until, err := userinput.PeriodEnd(in.Before, cmp.Or(in.Since, usualLength), s.Judged.Local())
		if err != nil {
			return nil, session.Errorf(show.InvalidArgument, "%s: %v", toolkit.ArgumentName(s.Env, "before"), err)
		}
		since, err := toolkit.PeriodStart(cmp.Or(in.Since, usualLength), show.If(in.Since != "", in.Before), until, s.Judged.Local())
		if err != nil {
			return nil, session.Errorf(show.InvalidArgument, "%s: %v", toolkit.ArgumentName(s.Env, "since"), err)
		}
		if since.After(until) {
			return nil, session.Errorf(show.InvalidArgument, "%s (%s) is after the end of the period (%s)", toolkit.ArgumentName(s.Env, "since"), show.At(since.Unix()), show.At(until.Unix()))
		}
		view := watch.TimelineOf(s)
		sites := outages{view, since, until, view.URLs()}
		oldest := s.Judged.Add(-MostDays * timeline.Day)
		if since.Before(show.Either(view.IsEmpty(), oldest, s.Judged.Add(-timeline.Kept))) {
			return nil, session.Errorf(show.InvalidArgument, "%s is too far back: the limit is %d days, or a year for recorded outages", toolkit.ArgumentName(s.Env, "since"), MostDays)
		}
		if one := sites.named(s, in.Guest); len(one.urls) > 0 && in.Node == "" {
			return one.alone(s, in.Listed, "changes in the site's guest; ask for that guest"), nil
		}
		out := &ChangeList{Since: show.At(since.Unix()), Until: show.At(until.Unix()), Unseen: []string{}}
		if since.Before(oldest) {
			since = oldest
			out.Unseen = append(out.Unseen, fmt.Sprintf("changes other than outages that are older than %d days", MostDays))
		}
		inv, err := collect.ReadInventory(s, inventory.NeedConfigs|inventory.NeedPools|inventory.NeedCluster|inventory.NeedLive)
		if err != nil {
			return savedChanges(s, in, out, since, sites, err)
		}
		only, at, clusters, err := lookup.GuestAndNode(inv, in.Guest, in.Node)
		if err != nil {
			return nil, err
		}
		sites = sites.inInventory(inv, clusters, only, at.Node)
		out.Unseen = append(out.Unseen, "changes made in a shell or inside a guest")
		if s.Judged.Sub(since) > 24*time.Hour {
			out.Unseen = append(out.Unseen, "API requests older than a day or two (the log is rotated)")
		}
		var events, containers []model.Event
		home := ""
		concurrent.Together(
			func() {
				found := make([][]model.Event, len(clusters))
				unseen := make([][]string, len(clusters))
				concurrent.Parallel(clusters, func(i int, c *inventory.Cluster) { found[i], unseen[i] = NodeEventsOf(s, inv, c, at, since) })
				events, out.Unseen = slices.Concat(found...), append(out.Unseen, slices.Concat(unseen...)...)
			},
			func() { containers = containerEventsOf(s, inv, only, at) },
		)
		if only != 0 && len(clusters) == 1 {
			home, _ = inventory.FindHome(s, inv.Label(clusters[0]), only)
		}
		events = append(events, containers...)
		events, unseen := lookEventsOf(s, inv, since, until, in.Before == "", only != 0, events, sites)
		out.Unseen = append(out.Unseen, unseen...)
		if only != 0 && !slices.ContainsFunc(events, func(e model.Event) bool { return e.VMID == only }) {
			if _, err := inv.Find(in.Guest); err != nil { // it neither exists nor was removed recently
				return nil, err
			}
		}
		events = slices.DeleteFunc(events, func(e model.Event) bool {
			return e.Unix < since.Unix() || in.Before != "" && e.Unix > until.Unix() || at.Node != "" && e.Node != at.Node ||
				only != 0 && e.VMID != only && (e.Source != model.FromUptime || e.Node != home) // its node's start is the guest's too
		})
		if only != 0 && at.Node != "" && len(events) == 0 { // events there mean that it has migrated
			if _, err := inv.Find(in.Guest + " on " + inventory.Text(at.Node)); err != nil {
				return nil, err
			}
		}
		out.setEvents(s, events, sites, in.Listed)
		return out, nil
	})

// NodeEventsOf are the events that a cluster's nodes, or one of them, know of, and what
// they do not.
func NodeEventsOf(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster, at inventory.Site, since time.Time) (events []model.Event, unseen []string) {
	inventory.MissOfflineNodes(s, c, at.Node)
	tasks, windows := taskRowsOf(s, inv, c, at, since)
	guestTypes := map[int]string{}
	for _, g := range c.State.Guests {
		guestTypes[g.VMID] = g.Type
	}
	events = model.TypedTaskEvents(tasks, guestTypes)
	for _, w := range windows {
		if w.Read && !w.Whole {
			unseen = append(unseen, fmt.Sprintf("tasks on %s before %s", w.Node, w.OldestAt))
		}
	}
	names := model.GuestNames(c.View(inv))
	// The web page of one node is asked to change another.
	told := concurrent.Each(c.Nodes(), func(node string) (out []model.Event) {
		e, _ := inventory.EntryOf(s, c, node)
		if e == nil {
			return nil
		}
		out = model.RequestEvents(inv.Label(c), session.Tell(s, e, "api-log", parse.Requests).Value, tasks, names)
		if !at.Wants(node) {
			return out
		}
		if changes := session.Tell(s, e, "package-log", parse.PackageChanges).Value; len(changes) > 0 {
			out = append(out, model.PackageEvents(node, changes, inventory.ReadZone(s, e))...)
		}
		if boot := c.Boot(node); boot > 0 {
			out = append(out, model.Event{
				Unix: boot, Node: node, Subject: model.Subject(inv.Label(c), "node", node), Effect: model.Starts,
				About: []string{node}, What: "node booted", Source: model.FromUptime,
			})
		}
		return out
	})
	return append(events, slices.Concat(told...)...), unseen
}

// containerEventsOf asks the containers of the guests and hosts that are wanted.
func containerEventsOf(s *session.Session, inv *inventory.Inventory, only int, at inventory.Site) []model.Event {
	nodes := map[string]string{}
	places := slices.DeleteFunc(docker.ScannedPlaces(s, inv), func(p *docker.DockerPlace) bool {
		if p.Guest == nil {
			return only != 0 || at.Node != ""
		}
		nodes[fmt.Sprint(inv.Label(p.Guest.In), p.Guest.VMID)] = p.Guest.Node
		return only != 0 && p.Guest.VMID != only || !at.Wants(p.Guest.Node)
	})
	return model.ContainerEvents(model.Containers(docker.Answers(docker.ReadContainers(s, places))...), func(w model.Where) string { return nodes[fmt.Sprint(w.Cluster, w.Guest)] })
}
