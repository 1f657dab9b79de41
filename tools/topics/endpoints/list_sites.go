package endpoints

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/topics/why"
)

type siteList struct {
	show.Answer
	show.Page
	Items []uptime.Description `json:"items"`
	// NotInspected names the machines whose routes may be missing, each with the reason.
	NotInspected     []string `json:"not_inspected,omitempty"`
	MoreNotInspected int      `json:"more_not_inspected,omitempty"`

	probeNote string
	view      *column.View
}

var siteColumns = column.List[uptime.Description]{
	{Name: "site", Also: "url", Placement: column.Always, Partial: true, Value: func(d uptime.Description) string { return uptime.LabelOf(d.URL) }},
	{
		Name: "state", Also: "status", Placement: column.Always, Value: func(d uptime.Description) string { return d.State.Text() },
		Words:   func(d uptime.Description) []string { return []string{strings.ReplaceAll(string(d.State), "_", "-")} },
		Choices: []string{"up", "down", "degraded", "slow", "never-up", "off", "reachable", "unknown"},
		Colour: func(d uptime.Description) show.Colour {
			return show.Either(d.State.Rank() < uptime.NeverUp.Rank(), show.Either(d.State == uptime.Down, show.Red, show.Yellow), "")
		},
	},
	{Name: "where", Placement: column.Key, Partial: true, Value: func(d uptime.Description) string { return d.Machine }},
	{
		Name: "certificate", Also: "cert", Placement: column.Key, Value: func(d uptime.Description) string { return d.Row.CertificateCell },
		Words: func(d uptime.Description) []string {
			return []string{strings.ReplaceAll(string(d.Row.Certificate), "_", "-")}
		},
		Choices: []string{"valid", "expiring", "expired", "wrong-name", "untrusted"},
		Known:   func(d uptime.Description) bool { return d.Row.Certificate != "" || strings.HasPrefix(d.URL, "http:") },
		Colour: func(d uptime.Description) show.Colour {
			return show.Either(d.Row.Certificate == uptime.Expiring || d.Row.Certificate == uptime.Expired, show.Yellow, "")
		},
	},
	{Name: "note", Header: "notes", Partial: true},
	{Name: "expires", Also: "expiry expires_at", Placement: column.OnRequest, Partial: true, Value: expiryDate},
	{Name: "server", Also: "proxy", Placement: column.OnRequest, Partial: true},
	{Name: "upstreams", Placement: column.OnRequest, Partial: true},
	{
		Name: "login", Placement: column.OnRequest, Choices: []string{"yes", "likely", "none-seen", "unknown"},
		Value: func(d uptime.Description) string {
			return strings.ReplaceAll(string(cmp.Or(d.Login, uptime.LoginUnknown)), "_", "-")
		},
	},
}

// expiryDate is the last day of a site's certificate, in UTC.
func expiryDate(d uptime.Description) string {
	if d.Certificate == nil {
		return show.If(!strings.HasPrefix(d.URL, "http:"), model.Unknown)
	}
	date, _, _ := strings.Cut(d.Certificate.ExpiresAt, "T")
	return date
}

type listSitesIn struct {
	toolkit.Common
	toolkit.Listed
	Name inventory.Text `json:"name,omitempty" help:"URL, part of a host name, service or guest" pos:"true"`
}

// ListSitesTool is the tool list_sites.
var ListSitesTool = toolkit.Define("list_sites", "List web sites with their routes and certificates",
	"Lists each site's proxy, upstreams, the file or container labels that define its route, and whether a login is in front. "+
		"If probes are allowed, adds its state, the address that its name resolves to, and its certificate's issuer and names.",
	toolkit.Policy[listSitesIn, *siteList]{MaxBytes: 2 * toolkit.MaxList, Columns: column.Describe(siteColumns, "site")}, // a site has a long row
	func(s *session.Session, in listSitesIn) (*siteList, error) {
		plan, err := planAllSites(s)
		if err != nil {
			return nil, err
		}
		out := &siteList{NotInspected: unreadRoutes(plan.Hosts()), view: in.View()}
		name := strings.TrimSpace(string(in.Name))
		if name == "" || len(sitesMatching(plan.Distinct(), name)) == 0 { // a server that sleeps must not delay another site
			plan.AddBackupServers()
		}
		probed := plan.Distinct()
		all := slices.Concat(probed, plan.OtherRoutes())
		chosen := sitesMatching(all, name)
		if name != "" && len(chosen) == 0 && s.IsComplete() {
			return nil, locate.UnknownName("known site", name, show.Each(all, func(site *uptime.Site) string { return uptime.LabelOf(site.URL()) }))
		}
		if !out.view.Selects() { // otherwise, any site may be among the first
			chosen, out.Page = show.Cut(chosen, in.Offset, in.Limit)
		}
		isPartial := len(out.NotInspected) > 0 || !s.IsComplete()
		if probes.AreOn(s) {
			asked := show.Only(chosen, func(site *uptime.Site) bool { return slices.Contains(probed, site) })
			plan.Ask(s, asked, sitecheck.Diagnosis)
			why.AskRedirectTargets(s, plan, asked, nil)
		} else {
			out.probeNote = "States, addresses and certificates need probe = true in the profile."
			for _, site := range chosen {
				site.Front.Skip = "probes are off"
			}
		}
		out.Items = show.Each(chosen, plan.Describe)
		if out.view.Selects() {
			out.Items, out.Page = show.Cut(column.Select(siteColumns, out.view, out.Items), in.Offset, in.Limit)
		}
		column.Record(siteColumns, out.view, out.Items)
		out.InShort = show.Join(" ", show.Many(out.Total, "site")+show.If(isPartial, " in what could be read")+".", out.probeNote)
		return out, nil
	})

// planAllSites reads every machine, because what a request would reach decides whether it may be sent.
func planAllSites(s *session.Session) (*sitecheck.Plan, error) {
	scope, err := newServiceScope(s, listServicesIn{})
	if err != nil {
		return nil, err
	}
	defer sites.ExpectAll(s)()
	view := s.ForCheck()
	hosts := survey.All(view, scope.inv, survey.Runtimes(view, scope.inv))
	WithSites(view, scope.inv, hosts) // reports what the plan would skip in silence
	for _, problem := range view.Gaps() {
		if problem.Cause != show.CauseNotInspectable {
			s.Miss(problem.Node, (*session.Error)(&problem))
		}
	}
	return sitecheck.New(s, scope.inv, hosts), nil
}

func unreadRoutes(hosts []services.Host) (gaps []string) {
	for _, h := range hosts {
		for _, part := range []services.Part{services.RoutesPart, services.ProcessesPart, services.FurtherSitesPart} {
			if reason := h.Unread[part]; reason != "" && h.State == services.Running {
				gaps = append(gaps, h.Who+": "+reason)
				break
			}
		}
	}
	return gaps
}

// sitesMatching prefers the sites with exactly that host name.
func sitesMatching(all []*uptime.Site, name string) []*uptime.Site {
	if request, ok := routes.ParseSite(name); ok {
		if exact := show.Only(all, func(site *uptime.Site) bool { return site.Host == request.Host }); len(exact) > 0 {
			return exact
		}
	}
	isNamed := func(e *uptime.Endpoint) bool {
		if c := e.Service.Container; c != nil && (strings.EqualFold(c.Project, name) || strings.EqualFold(c.Service, name)) {
			return true
		}
		return strings.EqualFold(e.Service.Name, name) || locate.InFamily(e.Service.Name, name) ||
			strings.EqualFold(e.Host.Name, name) || e.Host.VMID != 0 && strconv.Itoa(e.Host.VMID) == name
	}
	return show.Only(all, func(site *uptime.Site) bool {
		return !session.Digits(name) && lookup.Mentions(site.URL(), name) || slices.ContainsFunc(slices.Concat(site.Endpoints(), site.Applications), isNamed)
	})
}

// Tables has a row for each site, the worst first, or shows the details of the only one.
func (l *siteList) Tables() []show.Table {
	rows := l.Items
	if !l.view.IsOrdered() {
		rows = show.ProblemsFirst(rows, func(d uptime.Description) bool { return d.Row.Certificate != "" && d.Row.Certificate != uptime.Valid })
		show.Sort(rows, func(a, b uptime.Description) int { return a.State.Rank() - b.State.Rank() })
	}
	state := func(d uptime.Description) string { return d.State.Text() }
	counts := toolkit.CountByState("site", rows, state)
	if l.Returned < l.Total { // the others may not have been probed
		counts = show.Many(l.Total, "site") + "."
	}
	head := column.Show(siteColumns, l.view, counts, rows)
	details := show.Each(rows, uptime.Description.Table)
	if l.Total == 1 && len(rows) == 1 && !l.view.Filters() && !l.view.HasColumns() {
		head, details = details[0], nil
		head.Title += " is " + state(rows[0]) + "."
	} else if len(rows) > 0 {
		head = head.Noted(proxyNotes(rows)...).Noted(ignoredRouteNotes(rows)...).Noted("For a site's route, login and certificate, run `pvelens sites NAME`.")
		if worst := rows[0].Row; worst.IsOutage() {
			head.Title += " " + show.Sentence(worst.Label()+": "+worst.Note)
		}
		for i := range details {
			details[i].WideOnly = "each site's details"
		}
	}
	head = head.Noted(toolkit.PageNote(l.Page, "sites"), l.probeNote).Noted(show.Beside("Not inspected", l.NotInspected...)...)
	return append([]show.Table{head}, details...)
}

// proxyNotes says how many of the sites each reverse proxy serves.
func proxyNotes(sites []uptime.Description) (notes []string) {
	proxied := show.Only(sites, func(d uptime.Description) bool { return len(d.Upstreams) > 0 })
	for server, own := range show.Groups(proxied, func(d uptime.Description) string { return d.Server }) {
		names := show.Each(own, func(d uptime.Description) string { return uptime.LabelOf(d.URL) })
		notes = append(notes, server+" is the proxy of "+show.Many(len(own), "site")+": "+show.Few(names)+".")
	}
	return notes
}

func ignoredRouteNotes(sites []uptime.Description) (notes []string) {
	for _, d := range sites {
		for _, route := range d.IgnoredRoutes {
			notes = append(notes, uptime.LabelOf(d.URL)+" has another route, which its proxy ignores: "+route+".")
		}
	}
	return notes
}
