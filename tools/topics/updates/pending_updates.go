package updates

import (
	"cmp"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/nodestatus"
	"pvelens/tools/collect/pvesettings"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/imageupdates"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

// UpdatesList is the answer of pending_updates.
type UpdatesList struct {
	show.Answer
	judge.Found
	show.Page
	Items []model.NodeUpdates `json:"items"`
	imageupdates.Report
	Applications     []scriptedApp `json:"applications,omitempty"`
	MoreApplications int           `json:"more_applications,omitempty"`
	NotChecked       string        `json:"not_checked,omitempty"`

	withGuests, isSummary bool
}

func (l *UpdatesList) nodes() []model.NodeUpdates {
	return show.Only(l.Items, func(r model.NodeUpdates) bool { return r.VMID == 0 })
}

func (l *UpdatesList) guests() []model.NodeUpdates {
	return show.Only(l.Items, func(r model.NodeUpdates) bool { return r.VMID != 0 })
}

// rowNoun is what the page counts.
func (l *UpdatesList) rowNoun() string { return show.Either(l.withGuests, "nodes and guests", "nodes") }

type pendingUpdatesIn struct {
	toolkit.Common
	toolkit.Listed
	Node   string         `json:"node,omitempty" help:"one node or host" pos:"true"`
	Guests bool           `json:"guests,omitempty" help:"also check APT in guests; takes seconds for each"`
	Guest  inventory.Text `json:"guest,omitempty" help:"only this guest, by VMID or name"`
}

// UpdatesOptions holds what only the command line can choose. They are no arguments, so that no
// client of a server can set them.
type UpdatesOptions struct {
	// Registries overrides the profile's permission to ask registries, unless it is nil.
	Registries *bool
	// Summary says that guests are checked by default, and not on request. The screen then only
	// counts what needs no action, and a guest that cannot be inspected leaves the result complete.
	Summary bool
}

// PendingUpdatesTool is the tool pending_updates with the default options.
var PendingUpdatesTool = UpdatesTool(&UpdatesOptions{})

// UpdatesTool returns pending_updates with options, which it reads at each call.
func UpdatesTool(options *UpdatesOptions) toolkit.Tool {
	return toolkit.Define("pending_updates", "List pending updates",
		"Returns each node's package and security updates, repositories and pending reboot, and outdated container images "+
			"with update commands. Set guests for the whole homelab. Stale package lists give no count; a detailed result names the packages.",
		toolkit.Policy[pendingUpdatesIn, *UpdatesList]{
			MaxBytes:  toolkit.MaxList,
			FirstToGo: "OtherContainers:0 Applications:3 NotSearched:5 OutdatedStacks:3 Findings:6",
			// Each guest takes seconds, and the node can turn out to name one.
			Deep:             func(in pendingUpdatesIn) bool { return in.Guests || in.Guest != "" || in.Node != "" },
			ReadsOnlyItsPage: func(in pendingUpdatesIn) bool { return in.Guests },
			MoreRows:         func(l *UpdatesList) int { return toolkit.SizeOf(l.Report) }, // containers must not crowd out the findings about nodes
		},
		func(s *session.Session, in pendingUpdatesIn) (*UpdatesList, error) {
			list, err := listUpdates(s, in, *options)
			if err != nil && in.Node != "" && in.Guest == "" && session.AsError(err).Code == show.NotFound {
				return nil, cmp.Or(stackIsNoMachine(s.Isolated(), in.Node), err)
			}
			return list, err
		})
}

func listUpdates(s *session.Session, in pendingUpdatesIn, options UpdatesOptions) (*UpdatesList, error) {
	out := &UpdatesList{Items: []model.NodeUpdates{}}
	out.Findings = judge.Findings()
	if places := onlyDockerHosts(s, in); places != nil {
		out.Report = imageUpdates(s, places, in, options)
		return out, nil
	}
	// Telling whether a Docker host is a guest needs more than the configurations.
	hosts, err := lookup.ChooseHosts(s, show.Either(len(s.Dockers) > 0, inventory.NeedContainers, inventory.NeedConfigs), in.Node)
	if err != nil {
		return nil, err
	}
	if in.Guest == "" && lookup.NamesOnlyAGuest(hosts.Inv, hosts.Node) {
		in.Guest, hosts.Node = inventory.Text(in.Node), ""
	}
	out.withGuests = in.Guests || in.Guest != ""
	out.isSummary = options.Summary && in.Guest == "" && in.Node == "" && !s.Detailed

	// A limit in a part that nobody asked for is only named, but a failure makes any result incomplete.
	isAboutGuests := in.Guest != "" || in.Guests && !options.Summary
	forGuests, forImages := show.Either(isAboutGuests, s, s.Isolated()), s.Isolated()
	guests, err := guestsToCheck(forGuests, hosts, in)
	if err != nil {
		return nil, err
	}
	concurrent.Together(
		func() { out.Report = imageUpdates(forImages, imagePlaces(forImages, hosts, guests, in), in, options) },
		func() {
			if in.Offset == 0 && s.Fields == nil {
				out.Applications = scriptedApps(s, guests)
			}
		},
		func() {
			var rows []model.NodeUpdates
			if in.Guest == "" {
				rows, out.Findings, err = updatesOfHosts(s, hosts)
			}
			if err == nil {
				out.Items, out.Page = updatesPage(s, forGuests, rows, guests, in)
			}
		},
	)
	gaps := forImages.Gaps()
	if !isAboutGuests && !model.ValueOr(options.Registries, false) { // a user without root can never look into guests
		gaps = show.Only(gaps, func(gap show.Problem) bool { return gap.Code != show.PermissionDenied })
	}
	if !isAboutGuests {
		gaps = append(gaps, forGuests.Gaps()...)
	}
	reportFailures(s, gaps)
	if !out.withGuests && len(toolkit.InventoryGuests(hosts.Inv)) > 0 {
		out.NotChecked = "the packages of guests; add " + toolkit.ArgumentName(s.Env, "guests")
	}
	return out, err
}

// updatesPage returns the requested page of the nodes followed by the guests. Only the guests on
// that page are entered.
func updatesPage(s, forGuests *session.Session, nodes []model.NodeUpdates, guests []*inventory.Place, in pendingUpdatesIn) ([]model.NodeUpdates, show.Page) {
	_, page := show.Cut(make([]struct{}, len(nodes)+len(guests)), in.Offset, in.Limit)
	rows, _ := show.Cut(nodes, in.Offset, in.Limit)
	guests, _ = show.Cut(guests, in.Offset-len(nodes), page.Returned-len(rows))
	return append(rows, updatesOfGuests(s, forGuests, guests, in.Guest != "")...), page
}

func updatesOfHosts(s *session.Session, hosts lookup.HostChoice) ([]model.NodeUpdates, []judge.Finding, error) {
	sites, err := inventory.ChooseSites(s, hosts.Inv, hosts.Node)
	if err != nil {
		return nil, nil, err
	}
	var rows []model.NodeUpdates
	var findings []*judge.Finding
	var nodes, servers []model.UpdateFacts
	var sources [][]string
	concurrent.Together(
		func() {
			sources = concurrent.Each(sites, func(at inventory.Site) []string { return pvesettings.EnabledRepositories(s, at) })
		},
		func() {
			nodes = concurrent.Each(sites, func(at inventory.Site) model.UpdateFacts { return pvesettings.UpdateFacts(s, hosts.Inv, at) })
		},
		func() { servers = lookup.FromBackupServers(s, hosts, nodestatus.ReadBackupServerUpdates) },
	)
	for i, v := range append(nodes, servers...) {
		row, found := toolkit.JudgeOf(s).NodeUpdatesOf(v)
		if i < len(sources) {
			row.EnabledSources = sources[i]
		}
		if toolkit.InBrief(s) {
			row.Brief()
		}
		rows, findings = append(rows, row), append(findings, found...)
	}
	return rows, judge.Findings(findings...), nil
}
