package homelab

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/answer/overview"
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect"
	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/backupdata"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/imagecheck"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/column"
	"pvelens/tools/model/protection"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/endpoints"
)

type appsIn struct {
	toolkit.Common
	App string `json:"app,omitempty" help:"only those with this text in their name, or that of their guest, container or image" pos:"true"`
	toolkit.PagedForPeople
}

type listAppsIn struct {
	toolkit.Common
	toolkit.Paged
	App string `json:"app,omitempty" help:"name; adds its data paths" pos:"true"`
}

// AppsTool lists the applications for people. Models have list_apps.
var AppsTool = toolkit.Define("apps", "List applications with their address, version and backup",
	"Lists each Compose stack, each container outside a stack, and each service in a guest that others use, with its version, "+
		"its URL, how it is reached, and whether a backup has its data. Given a name, it also shows where that data is.",
	toolkit.Policy[appsIn, *appList]{ForPeople: true, Columns: column.Describe(appColumns, "application")},
	func(s *session.Session, in appsIn) (*appList, error) {
		return listApps(s, in.App, in.View(), toolkit.Paged(in.PagedForPeople))
	})

// ListAppsTool is the tool list_apps.
var ListAppsTool = toolkit.Define("list_apps", "List applications",
	"Lists every application, in Docker or not, with guest, state, version, URL, access and whether a backup has its data.",
	toolkit.Policy[listAppsIn, *appList]{MaxBytes: toolkit.MaxList, FirstToGo: "NotInspected:3 Items:1"},
	func(s *session.Session, in listAppsIn) (*appList, error) {
		out, err := listApps(s, in.App, nil, in.Paged)
		if err == nil && toolkit.InBrief(s) && in.App == "" {
			out.keepOnlyRisks()
		}
		return out, err
	})

func listApps(s *session.Session, name string, view *column.View, page toolkit.Paged) (*appList, error) {
	s.Whole = true
	collect.ExpectAllGuests(s, "processes")
	inv, err := collect.ReadInventoryIfAny(s, scan.Needs)
	if err != nil && len(s.Dockers) == 0 {
		return nil, err
	}
	s.Miss("", err)
	inv = cmp.Or(inv, &inventory.Inventory{})
	defer sites.ExpectAll(s)()

	var all []apps.App
	var findings []*judge.Finding
	var hosts []services.Host
	backups := backupReports(s, inv)
	concurrent.Together(
		func() { concurrent.Each(inv.Clusters, backups) }, // the slowest read begins first
		func() { appread.Prefetch(s.ForCheck().Isolated(), inv) },
		func() {
			places := docker.ReadContainers(s.ForCheck(), docker.ScannedPlaces(s, inv))
			versions := imagecheck.StartReading(s, places, nil)
			hosts = survey.AllFor(s.ForCheck(), inv, docker.Answers(places), survey.WithUnlistedPorts(s))
			endpoints.MissStoppedDockers(s, inv, hosts)
			survey.Reach(s.ForCheck(), inv, hosts)
			hosts = withInactiveAndSites(s, &scan.Result{Inv: inv, Hosts: hosts}, services.LXC, services.VM)
			from := overview.AppSources{Inv: inv, Hosts: hosts, Backups: backups, ImageVersion: versions}
			all, findings = overview.Apps(s.ForCheck(), toolkit.JudgeOf(s), from)
		},
	)
	if slices.ContainsFunc(s.Gaps(), func(p show.Problem) bool { return p.Cause == show.CauseNotAllowed }) {
		s.Incomplete() // unlike a scan, a list that an access level has cut is not whole
	}
	return newAppList(all, judge.Findings(findings...), servicelist.Gaps(hosts), name, view, page), nil
}

// backupReports reads each cluster's backups once.
func backupReports(s *session.Session, inv *inventory.Inventory) func(*inventory.Cluster) judge.BackupReport {
	type key struct{ cluster *inventory.Cluster }
	return func(c *inventory.Cluster) judge.BackupReport {
		report, _ := session.Once(s, key{c}, func() (judge.BackupReport, error) {
			view := s.ForCheck()
			view.Whole = false // which would also list the disks on each storage
			return toolkit.JudgeOf(s).Backups(backupdata.Read(view, inv, c, true)), nil
		})
		return report
	}
}

// appList is the result of apps.
type appList struct {
	show.Answer
	show.Page
	Items []apps.App `json:"items"`
	judge.Found
	NotInspected []servicelist.Gap `json:"not_inspected"`

	view     *column.View
	isByName bool
}

func newAppList(all []apps.App, findings []judge.Finding, gaps []servicelist.Gap, name string, view *column.View, page toolkit.Paged) *appList {
	out := &appList{Found: judge.Found{Findings: judge.Findings()}, NotInspected: gaps, view: view, isByName: name != ""}
	out.Items = append([]apps.App{}, column.Select(appColumns, view, appsNamed(all, name))...)
	out.InShort = apps.Tally(out.Items) + "."
	if len(out.Items) == 0 {
		out.InShort = "No application was found" + show.If(name != "", " for "+show.Quote(name)) + "."
	}
	for _, f := range findings {
		isAbout := func(a apps.App) bool {
			if a.Kind == apps.Stack {
				return f.Subject == a.Subject(a.Name)
			}
			return a.Kind == apps.Container && f.Subject == a.Subject("") && slices.Contains(f.Containers(), a.Name)
		}
		if slices.ContainsFunc(out.Items, isAbout) {
			out.Findings = append(out.Findings, f)
		}
	}
	out.Items, out.Page = show.Cut(out.Items, page.Offset, page.Limit)
	column.Record(appColumns, view, out.Items)
	return out
}

// appsNamed prefers the applications of exactly that name.
func appsNamed(all []apps.App, name string) []apps.App {
	if exact := show.Only(all, func(a apps.App) bool { return strings.EqualFold(a.Name, name) }); exact != nil {
		return exact
	}
	return show.Only(all, func(a apps.App) bool {
		names := append([]string{a.Name, a.GuestName, a.Host}, a.PartNames...)
		return strings.Contains(strings.ToLower(strings.Join(names, "\n")), strings.ToLower(name)) || a.Guest != 0 && strconv.Itoa(a.Guest) == name
	})
}

// keepOnlyRisks spares a model what it can ask for by name.
func (l *appList) keepOnlyRisks() {
	for i, a := range l.Items {
		l.Items[i].Data = show.Only(a.Data, func(d protection.Data) bool { return d.Risk != "" })
		l.Items[i].VersionSource, l.Items[i].GuestType = "", ""
	}
}

// IsEmpty reports whether no application was found.
func (l *appList) IsEmpty() bool { return l.Total == 0 }
