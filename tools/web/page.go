// Package web writes the page: a report as one HTML file that needs nothing else, or a live monitor.
package web

import (
	"cmp"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

//go:embed page.html
var text string

//go:embed page.css
var pageCSS string

//go:embed live.html
var liveText string

//go:embed live.css
var liveCSS string

var style = pageCSS + chartsCSS + liveCSS + mapCSS + selectionCSS()

var page = template.Must(template.New("page").Funcs(template.FuncMap{
	"bar": newBar, "grid": newGrid, "days": days, "disk": show.Disk, "few": show.Few, "join": strings.Join, "marks": marks,
	"memory": show.Memory, "percent": show.Share, "ratio": model.Ratio, "schedule": schedule, "ticks": ticks,
	"charts": usageCharts, "guest": show.Guest, "sentence": show.Sentence, "pasted": judge.Pasted,
	"readings": judge.Readings, "diskState": diskState, "diskReadings": diskReadings,
	"byHost": servicelist.ByHost, "reachNotes": servicelist.ReachNotes, "siteNotes": servicelist.SiteNotes, "siteLabel": uptime.LabelOf,
	"no":      func(b *bool) bool { return b != nil && !*b },
	"subject": subjectOf, "named": func(name string, n *need) named { return named{name, n} },
	"slotKey": slotKey, "doubts": doubtsOf, "prose": prose, "breakable": breakable, "many": show.Many, "appCards": appCards,
}).Parse(text + strings.TrimSpace(liveText) + strings.TrimSpace(mapText) + strings.TrimSpace(problemsText)))

// Write writes a report as a page, with times in zone. The page runs no script and
// loads nothing: its Content-Security-Policy permits its own style alone, so a name
// that broke out of its place could do nothing either.
func Write(w io.Writer, r *judge.Report, zone *time.Location) error { return write(w, r, zone, "") }

// policy permits the page's own style alone.
var policy = "default-src 'none'; style-src " + hashSource(style)

func hashSource(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

func write(w io.Writer, r *judge.Report, zone *time.Location, ago string) error {
	v, err := newView(r, zone, false)
	if err != nil {
		return err
	}
	if v.Ago = ago; r.Timeline.IsMonitored() {
		v.Monitored = siteViews(r.Timeline, r.Sites, v.SiteTones, zone)
	}
	return page.Execute(w, v)
}

func newView(r *judge.Report, zone *time.Location, isLive bool) (*view, error) {
	at, err := time.Parse(time.RFC3339, cmp.Or(r.JudgedAt, r.CollectedAt))
	if err != nil {
		return nil, err
	}
	v := &view{Report: r, Style: template.CSS(style), Policy: policy, At: at.In(zone), isLive: isLive}
	v.Backups = show.Only(r.Backups, func(g model.BackupCalendar) bool { return !g.Template })
	v.Networks = slices.Clone(r.Networks)
	putFirst(v.Networks, func(n judge.AddressUse) bool { return len(n.Taken) > 0 })
	for i, n := range r.Needs {
		heading, rest := n.Brief().Opening()
		v.Urgent = append(v.Urgent, need{n, fmt.Sprintf("need%d", i+1), heading, rest, v, i})
	}
	v.SiteTones = siteTonesOf(r)
	v.index()
	v.Map = newLabMap(v)
	v.Down = v.whatIsDown()
	v.containers, v.DockerHosts = containerCountsOf(v)
	v.GuestRows = guestRowsOf(v)
	v.sections()
	return v, nil
}

// A view is a report with what only the page needs.
type view struct {
	*judge.Report
	Backups   []model.BackupCalendar // of the report, without templates
	Networks  []judge.AddressUse     // of the report, the empty ones last
	Style     template.CSS
	Policy    string
	At        time.Time
	Ago       string // how old it is, where that may be long
	Urgent    []need
	Down      shortList[casualty]
	Monitored []siteView // the sites with their past, if a monitor has recorded it
	Map       *labMap
	Sections  []section
	GuestRows []guestRow
	SiteTones siteTones

	DockerHosts []model.Where

	isLive     bool              // the monitor shows the sites, and knows them better than the scan
	about      map[string]*need  // by the codes and the subject
	containers map[string]string // by the subject of their machine
}

// A need has its place on the page.
type need struct {
	judge.Need
	ID string
	// Heading and Rest are its first sentence.
	Heading, Rest string
	Page          *view

	number int
}

// Tone is "" for nil.
func (n *need) Tone() tone {
	if n == nil {
		return ""
	}
	return toneOf(n.Need)
}

// A named is a name that links to its problem, if it has one.
type named struct {
	Name string
	Need *need
}

func subjectOf(cluster, kind string, id any) string {
	return model.Subject(cluster, kind, fmt.Sprint(id))
}

// NeedOf is the most urgent need with a finding about a subject or a part of it, or nil. codes is the first
// word of the finding's code, such as BACKUP.
func (v *view) NeedOf(codes, subject string) *need { return v.about[codes+" "+subject] }

// index notes what each need is about: a stack in guest 101 is about guest 101 too.
func (v *view) index() {
	v.about = map[string]*need{}
	for i, n := range slices.Backward(v.Urgent) {
		for _, f := range n.Findings {
			codes, _, _ := strings.Cut(f.Code, "_")
			for at := strings.Replace(f.Subject, "stack/", "guest/", 1); at != ""; at = at[:max(0, strings.LastIndexByte(at, '/'))] {
				v.about[codes+" "+at] = &v.Urgent[i]
			}
		}
	}
}

// A section of the page says in its heading what it comes to. One that would be empty
// is left out.
type section struct{ ID, Name, Says string }

// Section finds a section; nil when it is left out.
func (v *view) Section(id string) *section {
	if i := slices.IndexFunc(v.Sections, func(s section) bool { return s.ID == id }); i >= 0 {
		return &v.Sections[i]
	}
	return nil
}

func (v *view) sections() {
	add := func(id, name string, there bool, says string) {
		if there {
			v.Sections = append(v.Sections, section{id, name, says})
		}
	}
	var used, total int64
	for _, n := range v.Nodes {
		if u := n.MemoryUsedBytes; u != nil && n.MemoryTotalBytes != nil {
			used, total = used+*u, total+*n.MemoryTotalBytes
		}
	}
	add("problems", "Problems", len(v.Urgent) > 0, "")
	add("apps", "Applications", len(v.Apps) > 0, apps.Tally(v.Apps))
	add("services", "Map", len(v.Topology.Items)+len(v.Services) > 0, v.Map.heading())
	add("sites", "Sites", len(v.Sites) > 0 || v.isLive, uptime.Tally(v.Sites))
	add("guests", "Guests", len(v.GuestRows) > 0, guestsHeading(v.GuestRows))
	add("stacks", "Stacks", len(v.Map.Stacks) > 0, stacksHeading(v.Map.Stacks))
	add("addresses", "Addresses", len(v.Networks) > 0, addressesHeading(v.Networks))
	add("nodes", "Nodes", len(v.Nodes) > 0, show.Memory(&used, &total)+" of memory in use")
	fine := func(id, name string, there bool, says string) {
		i := slices.IndexFunc(v.Fine, func(f judge.Remark) bool { return f.About == name })
		if i >= 0 {
			says = strings.ToUpper(v.Fine[i].Text[:1]) + v.Fine[i].Text[1:]
		}
		add(id, name, there, says)
	}
	fine("storage", judge.AboutStorage, len(v.Storages) > 0, "Usage is unknown")
	fine("backups", judge.AboutBackups, len(v.Backups) > 0, "No current backup was found")
	groups := show.Join("; ", show.Each(v.BackupServers, judge.BackupServerHealth.GroupSummary)...)
	add("servers", "Backup servers", len(v.BackupServers) > 0, cmp.Or(groups, "No backup group is known"))
	outside := len(v.Outside())
	add("outside", "Not backed up", outside > 0, fmt.Sprintf("%s excluded from backups", show.Many(outside, "volume")))
	mounted := slices.ContainsFunc(v.Nodes, func(n judge.Capacity) bool { return len(n.Filesystems) > 0 })
	add("disks", "Disks", len(v.Disks) > 0 || mounted, disksHeading(v.Disks))
	add("usage", "History", len(v.Usage) > 0, "Usage in the last 30 days")
	halts := slices.ContainsFunc(v.Losses, func(l judge.Loss) bool { return l.KeepsQuorum != nil && !*l.KeepsQuorum })
	switch {
	case len(v.Losses) == 1:
		add("lost", "If the node fails", len(v.Guests) > 0, "No other node can take over")
	case halts:
		add("lost", "If a node fails", true, "One more failure and the cluster loses quorum")
	default:
		add("lost", "If a node fails", len(v.Losses)*len(v.Guests) > 0, "What goes down, and what HA recovers")
	}
	add("network", "Network", len(v.NodeNetworks) > 0, "Bridges, VLANs and their guests")
	updates := updatesHeading(v.Updates)
	add("updates", "Updates", updates != "", updates)
	add("unknown", "Not checked", len(v.NotKnown)+len(v.NotInspected)+len(v.Skipped) > 0, "What this report does not cover")
	add("index", "Index", len(v.Topology.Items) > 0, "What your browser's search can also find")
}

// Menu leaves out the sections that continue the one on backups.
func (v *view) Menu() []section {
	return show.Only(v.Sections, func(s section) bool { return s.ID != "outside" && (s.ID != "servers" || len(v.Backups) == 0) })
}

// updatesHeading names its hosts, because a scan reads the updates of no guest or image.
func updatesHeading(hosts []model.NodeUpdates) string {
	var outdated, current []string
	security := 0
	for _, u := range hosts {
		switch {
		case u.Updates == nil:
		case *u.Updates == 0:
			current = append(current, u.Node)
		default:
			outdated, security = append(outdated, u.Node), security+*u.Security+*u.StableFixes
		}
	}
	if outdated == nil {
		return show.If(current != nil, "No updates are listed on "+show.Few(current))
	}
	return "Updates available on " + show.Few(outdated) + show.If(security > 0, "; "+show.Many(security, "update")+" may fix security issues")
}

// Day returns the date of a result's timestamp in the page's time zone.
func (v *view) Day(at string) string {
	t, err := time.Parse(time.RFC3339, at)
	if err != nil {
		return "no record"
	}
	return t.In(v.At.Location()).Format("2 Jan 2006")
}

// A bar is filled up to Used, in percent. What is not known is hatched.
type bar struct {
	Height int
	Used   string
}

// newBar makes a bar of a share 0..1.
func newBar(height int, used *float64) bar {
	if used == nil {
		return bar{Height: height}
	}
	return bar{height, fmt.Sprintf("%.1f", min(*used, 1)*100)}
}

// An outside is a place with a guest's data that is in no backup of it.
type outside struct {
	Guest model.GuestBackup
	model.ExcludedVolume
}

// Outside lists what is in no backup, first what nobody decided about and what somebody
// should see to.
func (v *view) Outside() []outside {
	var out []outside
	for _, g := range v.Backups {
		for _, x := range g.ExcludedVolumes {
			out = append(out, outside{g.GuestBackup, x})
		}
	}
	later := func(o outside) int {
		return model.BoolInt(o.Decided && v.NeedOf("VOLUME", subjectOf(o.Guest.Cluster, "guest", o.Guest.VMID)) == nil)
	}
	show.Sort(out, func(a, b outside) int { return later(a) - later(b) })
	return out
}

// days rounds seconds up to whole days.
func days(s int64) string { return show.Many(int((s+86399)/86400), "day") }

// schedule says a calendar event of Proxmox in words where it is a plain one.
func schedule(event string) string {
	days := map[string]string{"mon": "Mondays", "tue": "Tuesdays", "wed": "Wednesdays", "thu": "Thursdays", "fri": "Fridays", "sat": "Saturdays", "sun": "Sundays"}
	day, at, two := strings.Cut(event, " ")
	switch {
	case !two && len(event) == 5 && event[2] == ':':
		return "every day at " + event
	case two && days[day] != "" && len(at) == 5:
		return days[day] + " at " + at
	}
	return show.If(event != "", "at "+event)
}
