package changes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/history"
	"pvelens/tools/model"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// fromMonitor is the source of the events that the timeline of sites holds.
const fromMonitor = "monitor"

// outages is the part of what_changed that comes from the timeline of sites.
type outages struct {
	view         timeline.View
	since, until time.Time
	urls         []string
}

// at keeps the sites whose guest or node is wanted. That of a site that no longer exists is not known.
func (o outages) at(isWanted func(subject string) bool) outages {
	o.urls = nil
	for _, site := range o.view.Sites {
		if isWanted(site.Subject) {
			o.urls = append(o.urls, site.URL)
		}
	}
	return o
}

// inInventory applies the filters for a guest and a node, if there are any.
func (o outages) inInventory(inv *inventory.Inventory, clusters []*inventory.Cluster, vmid int, node string) outages {
	if vmid == 0 && node == "" {
		return o
	}
	wanted := map[string]bool{}
	for _, c := range clusters {
		wanted[model.Subject(inv.Label(c), "node", node)] = vmid == 0
		for _, g := range c.State.Guests {
			wanted[model.Subject(inv.Label(c), "guest", fmt.Sprint(g.VMID))] = cmp.Or(vmid, g.VMID) == g.VMID && cmp.Or(node, g.Node) == g.Node
		}
	}
	return o.at(func(subject string) bool { return wanted[subject] })
}

// named keeps the sites with a URL, a host name, its first label or the name of an application. It keeps
// none if the text is the name of a guest.
func (o outages) named(s *session.Session, text inventory.Text) outages {
	wanted := strings.TrimSuffix(strings.TrimSpace(string(text)), "/")
	lastScan := sync.OnceValue(func() *history.Look { return lastScanOfACluster(history.Folder(s.History)) })
	called := model.Find(o.view.Sites, func(site timeline.Site) bool { return uptime.IsCalled(site.Name, site.URL, wanted) })
	o.urls = show.Only(o.urls, func(url string) bool {
		if uptime.HasShortName(url, wanted) || called != nil && called.URL == url {
			return lastScan() != nil // or nothing shows that it is no guest's name
		}
		label := strings.TrimSuffix(uptime.LabelOf(url), "/")
		authority, _, _ := strings.Cut(label, "/")
		host, _, _ := strings.Cut(authority, ":")
		return slices.ContainsFunc([]string{strings.TrimSuffix(url, "/"), label, authority, host}, func(name string) bool {
			return wanted != "" && strings.EqualFold(name, wanted)
		})
	})
	if len(o.urls) == 0 {
		return o
	}
	if last := lastScan(); last != nil {
		if _, err := savedGuests(last, text, ""); err == nil {
			o.urls = nil
		}
	}
	return o
}

// events joins the sites of one cause. Unless it is detailed, it also folds repetitions.
func (o outages) events(detailed bool) []model.Event {
	incidents := timeline.Together(o.view.Incidents(o.urls, o.since, o.until))
	if !detailed {
		incidents = timeline.Fold(incidents)
	}
	return show.Each(incidents, func(in timeline.Incident) model.Event {
		e := model.Event{Unix: in.Start.Unix(), At: show.At(in.Start.Unix()), About: show.Each(in.URLs, uptime.LabelOf), What: in.Text(), Source: fromMonitor}
		if in.Ending == timeline.Ended {
			e.EndAt = show.At(in.End.Unix())
		}
		if in.Cause != "" {
			e.Details = []string{show.Clip(in.Cause, show.MaxText)}
		}
		return e
	})
}

// outageRow returns the row of an outage, and its cause for the lines below the table, which have more room.
func outageRow(e model.Event) (row []string, cause string) {
	about, affected := show.Few(e.About), ""
	if len(e.About) > 1 {
		about, affected = show.Many(len(e.About), "site"), "Affected: "+about+"."
	}
	if cause = show.Join(" ", show.Join(" ", show.Each(e.Details, show.Sentence)...), affected); cause != "" {
		cause = e.At + ": " + cause
	}
	return []string{e.At, about, e.What + show.If(e.EndAt != "", ", until "+e.EndAt), e.Source}, cause
}

// cover reports whether news between two saved scans is the start or end of one of the outages.
func (o outages) cover(p history.Piece, from, to time.Time) bool {
	const scanTime = 5 * time.Minute // a scan is dated by its start, and recorded at its end
	return p.Code == uptime.DownCode && slices.Contains(o.urls, p.Key) && len(o.view.Past[p.Key].Interruptions(from, to.Add(scanTime))) > 0
}

// unseen names the latest times in which an outage would have been missed.
func (o outages) unseen() []string {
	const most = 3
	if len(o.urls) == 0 {
		return nil
	}
	if o.view.IntervalS == 0 {
		return []string{"outages between single runs of watch (`pvelens watch --follow` sees them)"}
	}
	gaps := o.view.Gaps(o.urls, o.since, o.until)
	if len(gaps) == 0 {
		return nil
	}
	earlier := max(0, len(gaps)-most)
	times := show.Each(gaps[earlier:], func(g timeline.Gap) string {
		return "from " + show.At(g.Start.Unix()) + " to " + show.At(g.End.Unix())
	})
	return []string{"outages while pvelens was not watching: " + strings.Join(times, ", ") + show.If(earlier > 0, ", and "+show.Many(earlier, "earlier gap"))}
}

// alone answers what_changed with the outages only, which needs no node.
func (o outages) alone(s *session.Session, page toolkit.Listed, unseen string) *ChangeList {
	out := &ChangeList{Since: show.At(o.since.Unix()), Until: show.At(o.until.Unix()), Unseen: []string{unseen}}
	out.setEvents(s, nil, o, page)
	return out
}
