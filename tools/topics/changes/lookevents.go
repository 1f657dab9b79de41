package changes

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/places"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/watch"
)

// lookEventsOf adds to the events what differs between earlier looks, and between the last
// one and now where toNow is set.
func lookEventsOf(s *session.Session, inv *inventory.Inventory, since, until time.Time, toNow, alone bool, events []model.Event, sites outages) (all []model.Event, unseen []string) {
	t := lookTeller{alone: alone, names: toolkit.NamesIn(inv), events: events, renamed: map[string]int64{}, outages: sites, formerNames: inv.FormerNames()}
	if len(inv.Clusters) == 1 {
		t.only = inv.Clusters[0].Name + "/"
	}
	known, unseen := t.compareSaved(history.Folder(s.History), since, until)
	if toNow && known != nil {
		now := &history.Look{Facts: map[string]map[string]string{}, Rules: watch.RulesOf(s)}
		now.CollectedAt = show.At(s.Judged.Unix())
		for _, c := range inv.Clusters {
			now.Clusters = append(now.Clusters, watch.SettingsOf(inv, c, now.Facts))
		}
		was := *known
		was.Facts = maps.Clone(known.Facts)
		maps.DeleteFunc(was.Facts, func(subject string, _ map[string]string) bool {
			return !strings.Contains(subject, "/guest/") && !strings.Contains(subject, "/storage/")
		})
		t.tell(&was, now, nil)
	}
	return t.events, append(unseen, t.untold...)
}

// compareSaved adds the differences between the saved scans of a period. It returns the last
// of them, with its unread facts taken from earlier ones, or nil if there is none.
func (t *lookTeller) compareSaved(folder history.Folder, since, until time.Time) (known *history.Look, unseen []string) {
	if since.After(until) {
		return nil, nil
	}
	var first, last *history.Look
	for _, entry := range folder.Period(since, until) {
		now, err := folder.Read(entry)
		if err != nil {
			continue
		}
		t.mergeHosts(now)
		if last == nil {
			first = now
			known = now
		} else {
			t.tell(known, now, slices.DeleteFunc(history.News(last, now, judge.Info), func(p history.Piece) bool {
				return p.What == history.Reminder || p.What != history.Better && !p.Notable()
			}))
			filled := now.Filled(known)
			if now.SitesOnly { // its facts are older than it is
				filled.Answer = known.Answer
			}
			known = filled
		}
		last = now
	}
	t.foldFlapping()
	if last == nil {
		return nil, []string{"setting changes and past findings: no saved scans (`pvelens watch` saves them)"}
	}
	if first.At().After(since) {
		unseen = append(unseen, "setting changes before "+show.At(first.At().Unix())+", the oldest saved scan")
	}
	return known, unseen
}

// A lookTeller tells what differs between two looks. What an event of another source
// tells, it leaves out, or adds its details to that.
type lookTeller struct {
	only     string            // the only cluster, and a slash
	alone    bool              // one guest was asked for
	names    map[string]string // of guests, by subject
	events   []model.Event
	renamed  map[string]int64 // up to when events are of a guest that had the VMID before
	from, to *history.Look
	down     map[string]bool // subjects of which a finding came or went that says that they do not run

	formerNames places.Renames
	untold      []string // what may have changed between two looks, of which one does not know it

	outages   outages              // which are told by events of their own
	recurring map[recurrence][]int // places in events
}

// mergeHosts gives what a saved scan holds about Docker hosts to the guests that they are.
func (t *lookTeller) mergeHosts(l *history.Look) {
	hosts := maps.Clone(t.formerNames)
	maps.DeleteFunc(hosts, func(former, current string) bool {
		return !places.OnHost(former) || l.Facts[model.ThingOf(current).Guest()] == nil
	})
	for former, current := range hosts {
		if host, guest := l.Facts[former], l.Facts[current]; host != nil && watch.OrUnknown(guest[history.Containers]) == history.Unknown {
			guest[history.Containers] = host[history.Containers]
		}
	}
	l.Facts, _ = places.Rekey(hosts, l.Facts)
	for i, f := range l.Findings {
		if place := hosts.Current(f.Subject); place != f.Subject {
			l.Findings[i].Place, l.Findings[i].Subject = place, strings.TrimPrefix(place, t.only)
		}
	}
}

// tell adds what differs between two looks, and the news.
func (t *lookTeller) tell(from, to *history.Look, news []history.Piece) {
	t.from, t.to, t.down = from, to, map[string]bool{}
	t.noteUntold(from, to)
	t.noteUntold(to, from)
	for _, p := range news {
		t.down[p.Subject] = t.down[p.Subject] || p.SaysDown()
	}
	var came []string
	keys := map[string][]history.Change{}
	for _, c := range history.Changes(from, to) {
		switch {
		case c.Came:
			came = append(came, c.Subject)
		case c.Went:
			t.gone(c.Subject)
		default:
			keys[c.Subject] = append(keys[c.Subject], c)
		}
	}
	for _, subject := range slices.Sorted(maps.Keys(keys)) {
		t.changed(subject, keys[subject])
	}
	t.new(came)
	for _, p := range news {
		if t.outages.cover(p, from.At(), to.At()) {
			continue
		}
		text := cmp.Or(p.Summary, p.Message)
		if p.What == history.Resolved {
			text = "was: " + text
		}
		t.add(p.Subject, t.names, p.What+" finding "+p.Code, text)
		t.mayRecur(p.Key)
	}
}

// noteUntold notes the pools and legacy backup jobs that only one of two looks has, if the other cannot tell their
// absence from a file that it could not read.
func (t *lookTeller) noteUntold(has, lacks *history.Look) {
	for subject, facts := range has.Facts {
		if pool := facts["pool"]; pool != "" && pool != history.Unknown && lacks.Facts[subject]["pool"] == history.Unknown {
			t.untold = show.AppendOnce(t.untold, "the first pool's creation or the last one's removal: a scan found no pools, or could not read them")
		}
		isUnread := func(c history.Cluster) bool {
			return c.CronJobsUnread && strings.HasPrefix(subject, c.Name+"/job/vzdump.cron:")
		}
		if lacks.Facts[subject] == nil && slices.ContainsFunc(lacks.Clusters, isUnread) {
			t.untold = show.AppendOnce(t.untold, "the creation or removal of a backup job in vzdump.cron: a scan found no jobs, or could not read them")
		}
	}
	slices.Sort(t.untold)
}

// add tells what happened to a subject at some time between the looks.
func (t *lookTeller) add(subject string, names map[string]string, what string, details ...string) {
	e := t.event(subject, names)
	e.What, e.Details = what, details
	t.events = append(t.events, e)
}

// event is about a subject, at some time between the looks.
func (t *lookTeller) event(subject string, names map[string]string) model.Event {
	subject = strings.TrimPrefix(subject, t.only)
	facts := t.to.Facts[t.only+subject]
	if facts == nil {
		facts = t.from.Facts[t.only+subject]
	}
	e := model.Event{Unix: t.to.At().Unix(), AfterAt: show.At(t.from.At().Unix()), Source: model.FromLooks, Subject: subject, Node: facts["node"]}
	place, container, inside := strings.Cut(subject, "/container/")
	about := model.ThingOf(place)
	e.VMID, e.Node = about.VMID(), show.Either(about.Kind == "node", about.Name, e.Node)
	who := judge.Who(place, names)
	if e.VMID != 0 {
		guest := t.only + about.Guest()
		current := t.to.Facts[guest]
		if current == nil || current["name"] != names[about.Guest()] && t.from.Facts[guest] != nil {
			current = t.from.Facts[guest]
		}
		e.Node = cmp.Or(e.Node, current["node"])
		who = model.Where{Guest: e.VMID, GuestType: current["type"], GuestName: names[about.Guest()], Cluster: about.Cluster}.Text()
	}
	e.About = []string{show.If(inside, container+" in ") + who}
	return e
}

// by are the events of other sources between the looks that can have this effect on the
// subject, by their places.
func (t *lookTeller) by(subject string, effect model.Effects) (out []int) {
	subject = strings.TrimPrefix(subject, t.only)
	for i, e := range t.events {
		if e.Source != model.FromLooks && e.Subject == subject && e.Effect&effect != 0 && e.Unix > t.from.At().Unix()-60 && e.Unix <= t.to.At().Unix() {
			out = append(out, i)
		}
	}
	return out
}

// gone tells that a subject is not there any more. What happened before to a guest whose
// VMID may be another one's now is told with its own name.
func (t *lookTeller) gone(subject string) {
	names := map[string]string{strings.TrimPrefix(subject, t.only): t.from.Facts[subject]["name"]}
	end := int64(0)
	for _, i := range t.by(subject, model.Removes) {
		end = max(end, t.events[i].Unix)
	}
	if end == 0 {
		t.add(subject, names, "removed")
		return
	}
	e := t.event(subject, names)
	for i := range t.events {
		if o := &t.events[i]; o.Subject == e.Subject && o.Unix > t.renamed[e.Subject] && o.Upto(end) {
			o.About = e.About
		}
	}
	t.renamed[e.Subject] = end
}

// new tells what is there since the earlier look. What was copied, or asked for without a
// name, is told with that where there is no doubt.
func (t *lookTeller) new(came []string) {
	kinds := map[string][]string{}
	for _, subject := range came {
		if len(t.by(subject, model.Makes)) == 0 {
			kind := subject[:strings.LastIndex(subject, "/")+1]
			kinds[kind] = append(kinds[kind], subject)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		by := t.by(kind, model.Makes)
		clear := !t.alone && len(by) == len(kinds[kind]) && !slices.ContainsFunc(by, func(i int) bool {
			return !slices.Equal(t.events[i].About, t.events[by[0]].About)
		})
		for i, subject := range kinds[kind] {
			if clear {
				t.detail(by[i], t.event(subject, t.names).About...)
			} else {
				t.add(subject, t.names, "added")
			}
		}
	}
}

// detail gives an event of another source details that looks know.
func (t *lookTeller) detail(i int, details ...string) {
	e := &t.events[i]
	e.Details = append(details, e.Details...)
	if !strings.HasSuffix(e.Source, model.FromLooks) {
		e.Source += ", " + model.FromLooks
	}
}

// changed tells the changes of one subject's facts. Who was told to do so is told with the
// settings that changed, where it was one doing.
func (t *lookTeller) changed(subject string, changes []history.Change) {
	var states, settings []history.Change
	for _, c := range changes {
		effect := model.Sets
		switch c.Key {
		case "status", "state", "online":
			effect = show.Either(c.To == model.Running || c.To == "yes", model.Starts, model.Stops)
		case "node":
			effect = model.Moves
		}
		switch {
		case c.Key == history.Containers, strings.HasSuffix(c.Key, "_at"): // the containers tell
		case effect == model.Sets:
			settings = append(settings, c)
		case len(t.by(subject, effect)) == 0 && !t.down[strings.TrimPrefix(subject, t.only)]:
			states = append(states, c)
		}
	}
	texts := changeTexts(settings)
	if by := t.by(subject, model.Sets); len(by) > 0 && len(texts) > 0 {
		one := t.events[by[0]]
		if !slices.ContainsFunc(by, func(i int) bool {
			e := t.events[i]
			return e.What != one.What || e.By != one.By || max(e.Unix-one.Unix, one.Unix-e.Unix) > model.OneDoing
		}) {
			t.detail(by[0], texts...)
			texts = nil
		}
	}
	if texts = append(changeTexts(states), texts...); len(texts) > 0 {
		t.add(subject, t.names, "changed", texts...)
		if len(settings) == 0 {
			t.mayRecur(strings.Join(texts, ", "))
		}
	}
}

// deviceKeys are what tells a disk or a network device that came or went from others.
var deviceKeys = []string{"volume", "bind_source", "size_bytes", "mount_point", "bridge", "vlan", "ipv4_address", "mac", "mapping", "hosts"}

// changeTexts are the changes in people's words. A device that came or went is one.
func changeTexts(changes []history.Change) (out []string) {
	devices := map[string][]history.Change{}
	for _, c := range changes {
		device, _, _ := strings.Cut(c.Key, ".")
		devices[device] = append(devices[device], c)
	}
	for _, name := range slices.Sorted(maps.Keys(devices)) {
		of := devices[name]
		came := !slices.ContainsFunc(of, func(c history.Change) bool { return c.From != "" })
		went := !slices.ContainsFunc(of, func(c history.Change) bool { return c.To != "" })
		if len(of) < 2 || !came && !went {
			for _, c := range of {
				out = append(out, fmt.Sprintf("%s %s → %s", strings.TrimSuffix(c.Key, "_bytes"), factText(c.Key, c.From), factText(c.Key, c.To)))
			}
			continue
		}
		text := ""
		for _, key := range deviceKeys {
			for _, c := range of {
				if c.Key == name+"."+key {
					text = show.Join(", ", text, factText(c.Key, c.From+c.To))
				}
			}
		}
		out = append(out, name+show.Either(came, " added", " removed")+show.If(text != "", " ("+text+")"))
	}
	return out
}

func factText(key, value string) string {
	if n, err := strconv.ParseInt(value, 10, 64); err == nil && strings.HasSuffix(key, "_bytes") {
		return show.Bytes(&n)
	}
	return show.Either(value == "", "not set", show.ID(value))
}
