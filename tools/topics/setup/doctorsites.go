package setup

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/desktop"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A probeTarget is an address at which a site is asked.
type probeTarget struct {
	Site     string `json:"site"`
	Upstream bool   `json:"upstream,omitempty"`
	Address  string `json:"address,omitempty"`
	// Sends is the most that it gets, and Reason says why that is no request.
	Sends  string `json:"sends"`
	Reason string `json:"reason,omitempty"`
	// WatchedBy and Advice are set for the front of a site; see [uptime.Coverage].
	WatchedBy uptime.Method `json:"watched_by,omitempty"`
	Advice    string        `json:"advice,omitempty"`
}

// listTargets also reports the profile's sites that lead nowhere. It sends no probe.
func (d *Doctor) listTargets(s *session.Session) {
	if !s.Profile.Probe && len(s.Profile.Devices) > 0 {
		d.AddSetting(model.Step{Name: "devices", Status: model.Warn, Message: "they are not watched, because probing is off", Hint: "pvelens init --probe"})
	}
	if !probes.AreOn(s) && len(s.Profile.Sites) == 0 {
		return
	}
	s.Whole = true
	inv, err := collect.ReadInventory(s, scan.Needs)
	if err != nil && len(s.Nodes) > 0 {
		d.addUnchecked("sites", err)
		return
	}
	inv = cmp.Or(inv, &inventory.Inventory{})
	hosts := survey.All(s, inv, survey.Runtimes(s, inv))
	for _, r := range sites.Listed(s, hosts) {
		if u := r.Upstreams[0]; u.Subject == "" {
			d.AddSetting(model.Step{Name: "sites", Status: model.Warn, Message: u.Host + " does not name exactly one machine", Hint: "give the guest's VMID, name or address"})
		}
	}
	if !probes.AreOn(s) {
		return
	}
	for _, h := range sites.Survey(s.Isolated(), inv, hosts, nil) {
		if reason := h.UnknownSites(); reason != "" && h.Kind != services.Node {
			d.AddSetting(model.Step{Name: "sites", Status: model.Warn, Message: h.Who + ": " + reason, Hint: "list any that are missing under sites in the profile"})
		}
	}
	for _, entry := range s.Profile.ProbeWake {
		if !slices.ContainsFunc(hosts, func(h services.Host) bool { return sitecheck.NamesGuest(entry, &h) }) {
			d.AddSetting(model.Step{Name: "probe_wake", Status: model.Warn, Message: entry + " matches no guest", Hint: "give the VMID or name of the guest behind the site"})
		}
	}
	plan := sitecheck.New(s, inv, hosts)
	plan.AddBackupServers()
	plan.Restrain(plan.Distinct())
	d.ProposedDevices = proposedDevices(plan)
	d.checkPathSites(s.Profile.ProbePaths, plan.Distinct())
	var pathMistakes []string
	for _, site := range plan.Distinct() {
		watched, first := plan.AsWatched(site), len(d.ProbeTargets)
		for _, e := range site.Endpoints() {
			d.ProbeTargets = append(d.ProbeTargets, probeTarget{
				Site: site.URL(), Upstream: e != site.Front, Address: show.If(e.Request.Address.IsValid(), e.Request.Address.String()),
				Sends:  cmp.Or(show.If(e.Skip != "", "nothing"), show.If(e.Request.DNS, "DNS query"), show.If(e.Limit != "", "handshake"), "GET "+cmp.Or(e.Past.Health.Path, "/")),
				Reason: cmp.Or(e.Skip, show.If(e.Request.IsWeb(), e.Limit)),
			})
		}
		coverage := watched.Coverage()
		if mistake := watched.PathMistake(); mistake != "" {
			pathMistakes = show.AppendOnce(pathMistakes, mistake)                         // a name can have several sites
			coverage.Advice = show.If(coverage.By != uptime.ByFrontPage, coverage.Advice) // which would say the same
		}
		if coverage.By == uptime.ByQuery && s.Profile.ProbeResolve == "" {
			coverage.Advice = resolveAdvice
		}
		d.ProbeTargets[first].WatchedBy, d.ProbeTargets[first].Advice = coverage.By, coverage.Advice
	}
	for _, mistake := range pathMistakes {
		d.AddSetting(model.Step{Name: "probe_paths", Status: model.Warn, Message: mistake, Hint: "give a path that returns a 2xx status without a login"})
	}
}

const resolveAdvice = `It would still answer without its upstream or the internet. To notice that, add probe_resolve = "cloudflare.com" to the profile. Those queries leave your network.`

// checkPathSites reports the entries of probe_paths that name no site.
func (d *Doctor) checkPathSites(entries []string, known []*uptime.Site) {
	for _, entry := range entries {
		name, _, _ := strings.Cut(entry, " -> ")
		isNamed := func(site *uptime.Site) bool {
			return name == cmp.Or(site.Front.Request.Name, site.Front.Request.Address.String())
		}
		if !slices.ContainsFunc(known, isNamed) {
			d.AddSetting(model.Step{Name: "probe_paths", Status: model.Warn, Message: name + " matches no site", Hint: "give its host name or, if it has none, its address and port"})
		}
	}
}

func (d *Doctor) targetTables() []show.Table {
	if len(d.ProbeTargets) == 0 {
		return nil
	}
	table := show.TableOf("Probe targets", d.ProbeTargets, "site() address sends",
		func(t probeTarget) string {
			return show.Either(t.Upstream, "  its upstream", uptime.Row{URL: t.Site}.Title())
		})
	for _, t := range d.ProbeTargets {
		table = table.Noted(show.If(t.Reason != "" && t.Advice == "", show.If(t.Upstream, "Upstream of ")+t.Site+": "+t.Reason+"."))
	}
	return []show.Table{table, d.coverageTable()}
}

func (d *Doctor) coverageTable() show.Table {
	fronts := show.Only(d.ProbeTargets, func(t probeTarget) bool { return !t.Upstream })
	label := func(t probeTarget) string { return uptime.LabelOf(t.Site) }
	table := column.Table("How each site is watched", fronts, column.List[probeTarget]{
		{Name: "site", Value: label}, {Name: "watched_by", Value: func(t probeTarget) string { return t.WatchedBy.Text() }},
	})
	for _, t := range fronts {
		table = table.Noted(show.If(t.Advice != "", label(t)+": "+t.Advice))
	}
	lacksPath := func(t probeTarget) bool { return t.WatchedBy == uptime.ByFrontPage }
	return table.Noted(show.If(slices.ContainsFunc(fronts, lacksPath), uptime.PathAdvice))
}

func (d *Doctor) proposalTables() []show.Table {
	if len(d.ProposedDevices) == 0 {
		return nil
	}
	table := show.TableOf("Devices that could be watched", d.ProposedDevices, "entry known_as=note")
	return []show.Table{table.Noted("To add one: pvelens init --device " + desktop.Current.Quote(d.ProposedDevices[0].Entry))}
}
