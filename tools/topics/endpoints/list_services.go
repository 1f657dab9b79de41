package endpoints

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model/portclaims"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/topics/why"
)

// ServiceList is the result of list_services.
type ServiceList struct {
	show.Answer
	show.Page
	Items            []servicelist.Row `json:"items"`
	NotInspected     []servicelist.Gap `json:"not_inspected"`
	MoreNotInspected int               `json:"more_not_inspected,omitempty"`
	LinkNote         string            `json:"link_note,omitempty"`
	Sites            []uptime.Row      `json:"sites,omitempty"`
	MoreSites        int               `json:"more_sites,omitempty"`
	// Claims are those on the port that was asked for, beyond the items.
	Claims    []portclaims.Claim `json:"claims,omitempty"`
	FreePorts *FreePorts         `json:"free_ports,omitempty"`
	// Omitted are the ports that may have the reach that was asked for, beyond the items.
	Omitted []servicelist.Omission `json:"omitted,omitempty"`

	now        time.Time
	summary    string
	onlyFailed bool
}

type listServicesIn struct {
	toolkit.Common
	toolkit.Listed
	Name     inventory.Text `json:"name,omitempty" help:"service, stack, guest, node, address or :port" pos:"true"`
	Guest    inventory.Text `json:"guest,omitempty" help:"only in this guest"`
	Node     string         `json:"node,omitempty" help:"only on this node"`
	Port     int            `json:"port,omitempty" help:"only on this port" min:"1" max:"65535"`
	Protocol string         `json:"protocol,omitempty" help:"only this protocol" enum:"tcp,udp"`
	Reach    string         `json:"reach,omitempty" help:"only with this reach" enum:"lan,restricted,loopback,blocked,unknown"`
	All      bool           `json:"all,omitempty" help:"include system services, such as SSH"`
	Failed   bool           `json:"failed,omitempty" help:"only failed services and jobs"`
	Free     bool           `json:"free,omitempty" help:"suggest a free port in guest instead, or check port"`
	Range    string         `json:"range,omitempty" help:"with free; default: 8000-8999" max:"32"`
}

// ListServicesTool is the tool list_services.
var ListServicesTool = toolkit.Define("list_services", "List services with their ports and links",
	"Lists what runs on nodes, in guests and on Docker hosts, one row per port, with state, reach through the Proxmox firewall and web link. "+
		"Services that are not running come first. Probes sites if allowed. With port, claims names the removed stacks, Compose files and proxies that have it.",
	toolkit.Policy[listServicesIn, *ServiceList]{
		MaxBytes:    2 * toolkit.MaxList, // a guest has several services
		FirstToGo:   "NotInspected:3 Sites:60 Items:1",
		DropUnasked: (*ServiceList).dropUnasked,
	},
	func(s *session.Session, in listServicesIn) (*ServiceList, error) {
		if in.Free || in.Range != "" {
			return freePortsForModel(s, in)
		}
		if s.Profile.AllowsOnlyReports() {
			return nil, toolkit.BeyondReports(s.Profile)
		}
		scope, err := newServiceScope(s, in)
		if err != nil {
			return nil, err
		}
		if scope.query.Port != 0 {
			docker.Declare(s, composefiles.EarlySearch)
		}
		hosts := scope.survey(s)
		for _, h := range hosts {
			why.ReportUnreadRoutes(s, scope.inv, h)
		}
		MissStoppedDockers(s, scope.inv, hosts)
		query := scope.query.Among(hosts)
		rows := servicelist.Rows(hosts, query)
		out := &ServiceList{NotInspected: servicelist.Gaps(hosts), Omitted: servicelist.Omissions(hosts, query), now: s.Judged, onlyFailed: in.Failed}
		out.summary = countServices(rows, hosts, out.NotInspected, query)
		if len(rows) == 0 && query.Text != "" {
			out.summary = show.Join(" ", out.summary, cmp.Or(lookup.Recall(s, query.Text), suggestService(query.Text, hosts)))
		}
		if len(rows) == 0 && out.Omitted != nil {
			out.summary = show.Join(" ", out.summary, "Some ports were left out.")
		}
		out.Claims = scope.claimsBeside(s, hosts, rows, query)
		if len(rows) == 0 && out.Claims != nil {
			out.summary = strings.TrimSuffix(out.summary, ".") + show.Either(len(out.NotInspected) > 0, ". It is claimed.", ", but it is claimed.")
		}
		out.InShort = show.Join(" ", out.summary, claimsInShort(out.Claims), countNotInspected(out.NotInspected), servicesNotRunning(rows))
		if len(rows) > 0 && !in.Failed {
			down := servicelist.Count(show.Only(rows, servicelist.Row.Down))
			out.summary = show.Many(servicelist.Count(rows), "service") + show.If(down > 0, fmt.Sprintf(", %d not running", down)) + "."
		}
		if query.Reach != "" && query.Reach != services.Loopback {
			out.summary, out.InShort = show.Join(" ", out.summary, basisOfReach), show.Join(" ", out.InShort, basisOfReach)
		}
		out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
		out.LinkNote = servicelist.LinkNote(out.Items)
		sites := scope.askSites(s, hosts, rows, query.Port, query.Text == "" && query.Port == 0 && in.Protocol+in.Reach == "" && !in.Failed)
		out.Sites, _ = show.Cut(sites, in.Offset, in.Limit)
		out.MoreSites = max(len(sites)-in.Offset-len(out.Sites), 0)
		if toolkit.InBrief(s) {
			show.Without(out.Items, "unit", "node")
			for i, gap := range out.NotInspected {
				kept := min(len(gap.Hosts), mostHostsPerGap)
				out.NotInspected[i].Hosts, out.NotInspected[i].MoreHosts = gap.Hosts[:kept], len(gap.Hosts)-kept
			}
		}
		return out, nil
	})

const mostHostsPerGap = 8

const basisOfReach = "Only the Proxmox firewall counts, not one inside a guest."

func countServices(rows []servicelist.Row, hosts []services.Host, gaps []servicelist.Gap, query servicelist.Query) string {
	noun := "service"
	if query.Failed {
		noun = "failed service"
	}
	where := map[string]bool{}
	for _, r := range rows {
		where[r.Subject] = true
	}
	switch {
	case len(rows) > 0:
		return fmt.Sprintf("%s on %s.", show.Many(servicelist.Count(rows), noun), show.Many(len(where), "host"))
	case len(hosts) == 1 && hosts[0].State == services.Stopped:
		return hosts[0].Who + " is stopped."
	}
	return "No " + noun + " was found" + show.If(query.Port != 0, fmt.Sprintf(" on port %d", query.Port)) +
		show.If(len(gaps) > 0, ", but not everything could be inspected") + "."
}

func countNotInspected(gaps []servicelist.Gap) string {
	hosts := 0
	for _, gap := range gaps {
		hosts += len(gap.Hosts)
	}
	return show.If(hosts > 0, "Not inspected: "+show.Many(hosts, "host")+".")
}

func suggestService(text string, hosts []services.Host) string {
	var names []string
	for _, r := range servicelist.Rows(hosts, servicelist.Query{}) {
		names = append(names, r.Name, r.Host)
	}
	slices.Sort(names)
	near := show.Only(show.Near(text, slices.Compact(names)), func(name string) bool { return !lookup.ContainsFold(name, text) })
	return show.If(len(near) > 0, "Did you mean "+strings.Join(show.IDs(near), " or ")+"?")
}

func servicesNotRunning(rows []servicelist.Row) string {
	var names []string
	for _, r := range show.Only(rows, servicelist.Row.Down) {
		names = show.AppendOnce(names, show.ID(r.Name)+" in "+r.Who)
	}
	return show.If(len(names) > 0, "Not running: "+show.Few(names)+".")
}

// Tables shows the services to people.
func (l *ServiceList) Tables() []show.Table {
	if l.FreePorts != nil {
		return []show.Table{l.FreePorts.table(len(l.FreePorts.Skipped))}
	}
	footer := show.Table{}.Noted(toolkit.PageNote(l.Page, "rows"), l.LinkNote).Noted(servicelist.ReachNotes(l.Items)...)
	if l.MoreSites > 0 {
		footer = footer.Noted("Not shown: " + show.Many(l.MoreSites, "more site") + "; raise --limit.")
	}
	footer = footer.Noted(show.Texts(l.Omitted)...)
	footer = footer.Noted(servicelist.SharingNotes(l.Items)...).Noted(servicelist.SiteNotes(l.Items)...)
	for _, gap := range l.NotInspected {
		footer = footer.Noted(show.Sentence("Not inspected: " + gap.String()))
	}
	head, sites := show.Table{Title: l.summary}, uptime.Tables(l.Sites)
	const fewSites = 3
	if len(l.Sites) > fewSites {
		head = head.Noted("Sites: " + uptime.Tally(l.Sites) + ".").Noted(sites[0].Notes...)
		sites[0].WideOnly, sites[0].Notes = "each site", nil
	}
	tables := servicelist.Tables(l.Items, l.now)
	if len(tables) == 1 && head.Notes == nil {
		tables[0].Title = head.Title
	} else {
		tables = slices.Insert(tables, 0, head)
	}
	if l.Claims != nil {
		tables = append(tables, claimTable(show.Either(len(l.Items) > 0, "Other claims", "Claims"), l.Claims, true))
	}
	tables = append(tables, sites...)
	if len(footer.Notes) > 0 {
		tables = append(tables, footer)
	}
	return tables
}
