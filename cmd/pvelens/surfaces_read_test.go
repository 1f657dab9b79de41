package main

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/show"
)

// A factSurface of TestSurfacesAgree finds each place in which it has a thing.
type factSurface struct {
	name string
	read func(*comparedLab, comparedThing) []sighting
	// takesName is set for a screen about one thing. It is asked about the first thing with each set of values.
	takesName bool
	// lacks selects the things that it does not list.
	lacks func(comparedThing) bool
}

// A sighting has the cells of the facts that have a column. Any other fact must be in its text.
type sighting struct {
	cells map[sharedFact]string
	text  string
}

var surfacesOf = map[thingKind][]factSurface{
	guestThing: {
		{name: "on guests", read: func(l *comparedLab, g comparedThing) []sighting {
			return readRows(l.rowsOn("guests"), "guest", withoutCluster(g))
		}},
		{name: "on backups", read: guestOnBackups},
		{name: "on overview", read: func(l *comparedLab, g comparedThing) []sighting { return sightingsOf(l.blockOnOverview(g)) }},
		{name: "on show", read: onShow, takesName: true},
		{name: "in JSON", read: func(l *comparedLab, g comparedThing) []sighting {
			return exactly(l.inReport.ofGuest(g.where), l.overMCP.ofGuest(g.where))
		}},
		{name: "in Markdown", read: guestInMarkdown},
		{name: "on the page", read: guestOnPage},
		{name: "on the map", read: onMap},
		{name: "in its panel", read: inPanel},
	},
	stackThing: {
		{name: "on stacks", read: stackOnStacks},
		{name: "on stacks NAME", read: stackOnItsScreen, takesName: true},
		{name: "on why", read: stackOnWhy, takesName: true, lacks: func(s comparedThing) bool { return !s.is(stateFact, "running") }},
		{name: "on overview", read: stackOnOverview, lacks: isRemovedStack},
		{name: "on show", read: onShow, takesName: true, lacks: isRemovedStack},
		{name: "in JSON", read: func(l *comparedLab, s comparedThing) []sighting {
			return exactly(show.Each(l.inJSON(), func(all listsInJSON) map[sharedFact]expectation { return l.ofStack(all, s) })...)
		}},
		{name: "in Markdown", read: func(l *comparedLab, s comparedThing) []sighting {
			return readRows(l.markdownRows("Stacks"), "stack", s)
		}},
		{name: "on the page", read: func(l *comparedLab, s comparedThing) []sighting {
			return sightingsOf(l.entriesOnPage("stacks", "<tr", s.name, s.where.Text())...)
		}},
		{name: "on the map", read: onMap, lacks: isRemovedStack},
		{name: "in its panel", read: inPanel, lacks: isRemovedStack},
	},
	containerThing: {
		{name: "on containers", read: func(l *comparedLab, c comparedThing) []sighting {
			c.name = c.container.Name
			return readRows(l.rowsOn("containers"), "name", c)
		}},
		{name: "on stacks NAME", read: containerInItsStack, takesName: true, lacks: func(c comparedThing) bool { return c.container.Project == "" || isNoService(c) }},
		{name: "on services", read: containerOnServices, lacks: isNoService},
		{name: "on updates", read: containerOnUpdates, lacks: hasNoImageToUpdate},
		{name: "on find", read: containerOnFind, takesName: true},
		{name: "on overview", read: containerOnOverview, lacks: isNoService},
		{name: "on show", read: onShow, takesName: true, lacks: isNoService},
		{name: "in JSON", read: containerOverMCP},
		{name: "in the JSON of ports", read: containerAmongServices, lacks: isNoService},
		{name: "in Markdown", read: func(l *comparedLab, c comparedThing) []sighting {
			return joined(readRows(l.markdownRows("Services"), "service", c))
		}, lacks: isNoService},
		{name: "on the map", read: onMap, lacks: isNoService},
		{name: "in its panel", read: inPanel, lacks: isNoService},
	},
	applicationThing: {
		{name: "on apps", read: appOnApps},
		{name: "in JSON", read: appInJSON},
		{name: "among the problems", read: appAmongProblems, lacks: func(a comparedThing) bool { return !a.is(riskFact, "at_risk") }},
		{name: "in Markdown", read: func(l *comparedLab, a comparedThing) []sighting {
			a.name = a.title
			return readRows(l.markdownRows("Applications"), "app", a)
		}},
		{name: "on its card", read: func(l *comparedLab, a comparedThing) []sighting {
			return sightingsOf(l.entriesOnPage("apps", "<li", a.title, a.where.Text())...)
		}},
	},
}

func isRemovedStack(s comparedThing) bool { return s.is(stateFact, "removed") }

// isNoService is true for a one-off command, and for a task of Swarm that was replaced.
func isNoService(c comparedThing) bool { return !c.isListed }

// hasNoImageToUpdate is also true for a pod of Kubernetes, and for the container that holds one of Podman.
func hasNoImageToUpdate(c comparedThing) bool {
	return isNoService(c) || c.container.Namespace != "" || strings.HasSuffix(c.name, "-infra")
}

func sightingsOf(all ...string) []sighting {
	return show.Each(show.Only(all, func(text string) bool { return text != "" }), func(text string) sighting { return sighting{text: text} })
}

// exactly has a sighting for each result in JSON.
func exactly(results ...map[sharedFact]expectation) []sighting {
	return show.Each(results, func(facts map[sharedFact]expectation) sighting {
		r := sighting{cells: map[sharedFact]string{}}
		for _, fact := range []sharedFact{stateFact, versionFact, urlFact, backupFact, riskFact, filesFact} {
			r.cells[fact] = facts[fact].cell
		}
		return r
	})
}

// joined makes one sighting of the rows for the ports of one service.
func joined(rows []sighting) []sighting {
	for i := 1; i < len(rows); i++ {
		rows[0].text += " " + rows[i].text
	}
	return rows[:min(1, len(rows))]
}

var factsByHeader = map[string]sharedFact{"state": stateFact, "version": versionFact, "url": urlFact, "differs": filesFact}

func (row tableRow) sighting() sighting {
	r := sighting{cells: map[sharedFact]string{}, text: strings.Join(slices.Sorted(maps.Values(row)), "; ")}
	for header, fact := range factsByHeader {
		if cell, hasColumn := row[header]; hasColumn {
			r.cells[fact], _, _ = strings.Cut(cell, ", ") // the first of several differences, or a state without its lock
		}
	}
	return r
}

func rowsAbout(rows []tableRow, header string, t comparedThing) []tableRow {
	return show.Only(rows, func(row tableRow) bool {
		where, hasColumn := row["where"]
		return row[header] == t.name && (!hasColumn || where == t.where.Text())
	})
}

func readRows(rows []tableRow, header string, t comparedThing) []sighting {
	return show.Each(rowsAbout(rows, header, t), tableRow.sighting)
}

func onShow(l *comparedLab, t comparedThing) []sighting {
	if t.kind == guestThing {
		return sightingsOf(l.screen("show", nameIn(t.where, "")))
	}
	return sightingsOf(l.screen("show", string(t.kind)+"/"+nameIn(t.where, t.name)))
}

func withoutCluster(guest comparedThing) comparedThing {
	guest.name = labelOnPage(guest)
	return guest
}

func labelOnPage(t comparedThing) string {
	if t.kind == guestThing {
		return show.Guest(t.where.GuestType, t.where.Guest, t.where.GuestName)
	}
	t.where.Cluster = ""
	return show.If(t.kind == stackThing, "stack ") + show.ID(t.name) + " in " + t.where.Text()
}

func onMap(l *comparedLab, t comparedThing) []sighting {
	face, _ := l.tileOnPage(labelOnPage(t))
	return sightingsOf(face)
}

func inPanel(l *comparedLab, t comparedThing) []sighting {
	_, panel := l.tileOnPage(labelOnPage(t))
	return sightingsOf(panel)
}

// guestOnBackups spells out the marks and headers that have no room for words.
func guestOnBackups(l *comparedLab, g comparedThing) []sighting {
	return show.Each(rowsAbout(l.rowsOn("backups"), "guest", g), func(row tableRow) sighting {
		isMarked := strings.HasSuffix(row["last backup"], " !")
		return sighting{text: show.Join(", ", strings.TrimSuffix(row["last backup"], " !"), show.If(isMarked, "stale"),
			show.If(row["without"] != "", "not backed up"), row["copies"])}
	})
}

func guestInMarkdown(l *comparedLab, g comparedThing) []sighting {
	g = withoutCluster(g)
	sightings := readRows(l.markdownRows("Guests"), "guest", g)
	for i := range sightings {
		for _, row := range rowsAbout(l.markdownRows("Backups"), "guest", g) {
			sightings[i].text = row.sighting().text
		}
	}
	return sightings
}

func guestOnPage(l *comparedLab, g comparedThing) []sighting {
	label := labelOnPage(g)
	return sightingsOf(strings.Join(slices.Concat(l.entriesOnPage("guests", "<tr", label, ""), l.entriesOnPage("backups", `<div class="day"`, label, "")), " "))
}

// blockOnOverview is the machine's heading with the lines below it.
func (l *comparedLab) blockOnOverview(t comparedThing) string {
	heading := regexp.QuoteMeta(show.Either(t.where.Guest == 0, "host "+t.where.Host, labelOnPage(comparedThing{kind: guestThing, where: t.where})))
	return regexp.MustCompile(`(?m)^` + heading + `( on \S+( \S+ \S+)?)?: .*(\n  .*)*`).FindString(l.screen("overview", "-o", "wide"))
}

func stackOnOverview(l *comparedLab, s comparedThing) []sighting {
	return sightingsOf(regexp.MustCompile(`(?m)^  stack ` + regexp.QuoteMeta(show.ID(s.name)) + `( \([^)]*\))? `).FindString(l.blockOnOverview(s)))
}

func containerOnOverview(l *comparedLab, c comparedThing) []sighting {
	return sightingsOf(regexp.MustCompile(`(?m)  ` + regexp.QuoteMeta(show.ID(c.name)) + `( .*|$)`).FindString(l.blockOnOverview(c)))
}

// stackOnStacks allows for the column that is hidden while no stack differs. A note then names those that
// have files to compare.
func stackOnStacks(l *comparedLab, s comparedThing) []sighting {
	sightings := readRows(l.rowsOn("stacks"), "stack", s)
	for i := range sightings {
		isNamed := regexp.MustCompile(`(?s)\n(Not compared|File missing) .*(` + regexp.QuoteMeta(s.name) + `|more:)`).MatchString(l.screen("stacks"))
		if s.is(filesFact, "without_files") || s.is(filesFact, "uncompared") && isNamed {
			sightings[i].text += " Not compared"
		}
	}
	return sightings
}

func stackOnItsScreen(l *comparedLab, s comparedThing) []sighting {
	return sightingsOf(l.screen("stacks", nameIn(s.where, s.name)))
}

func stackOnWhy(l *comparedLab, s comparedThing) []sighting {
	return sightingsOf(strings.Join(strings.Fields(l.screen("why", "stack/"+nameIn(s.where, s.name))), " "))
}

var timeSinceEnd = regexp.MustCompile(` (\d+ \w+|an? \w+) ago$`)

func containerInItsStack(l *comparedLab, c comparedThing) []sighting {
	args := []string{"stacks", nameIn(c.where, c.container.Project)}
	rows := show.Only(l.rowsOn(args...), func(row tableRow) bool { return row["service"] == c.name || row["service"] == c.container.Service })
	return show.Each(rows, func(row tableRow) sighting {
		return sighting{cells: map[sharedFact]string{stateFact: timeSinceEnd.ReplaceAllString(row["state"], "")}, text: l.screen(args...)}
	})
}

// containerOnServices includes the notes, which have the sites of what does not run.
func containerOnServices(l *comparedLab, c comparedThing) []sighting {
	sightings := joined(readRows(l.rowsOn("services"), "service", c))
	for i := range sightings {
		sightings[i].text += textBetween(l.screen("services"), "ites of "+show.ID(c.name)+" in ", "\n")
	}
	return sightings
}

func containerOnUpdates(l *comparedLab, c comparedThing) []sighting {
	machine := []string{"--guest", nameIn(c.where, "")}
	if c.where.Guest == 0 {
		machine = []string{c.where.Host}
	}
	return readRows(l.rowsOn(append([]string{"updates", "-o", "wide"}, machine...)...), "container", c)
}

func containerOnFind(l *comparedLab, c comparedThing) []sighting {
	rows := l.rowsOn("find", c.name)
	c.name = "container " + show.ID(c.name)
	return readRows(rows, "name", c)
}

func containerOverMCP(l *comparedLab, c comparedThing) []sighting {
	same := show.Only(l.overMCP.containers, func(other containerItem) bool {
		return other.fullName() == c.name && other.Runtime == c.container.Runtime && isSamePlace(other.Where, c.where)
	})
	return exactly(show.Each(same, func(other containerItem) map[sharedFact]expectation {
		return map[sharedFact]expectation{stateFact: l.stateOfContainer(other), versionFact: versionOfContainer(other)}
	})...)
}

// containerAmongServices translates the states of the list of services, which JSON has kept.
func containerAmongServices(l *comparedLab, c comparedThing) []sighting {
	return show.Each(l.inJSON(), func(all listsInJSON) sighting {
		rows, state := all.rowsOf(c), "missing"
		if len(rows) > 0 {
			state = cmp.Or(map[string]string{"stopped": "ended", "failed": "ended"}[string(rows[0].State)], string(rows[0].State))
		}
		isAlive := slices.Contains([]string{"running", "restarting", "paused"}, c.container.State)
		if state == show.Either(isAlive, c.container.State, "ended") && rows[0].Unhealthy == c.is(stateFact, "unhealthy") {
			state = c.facts[stateFact].cell
		}
		return sighting{cells: map[sharedFact]string{stateFact: state, urlFact: urlAmong(rows).cell}}
	})
}

// appOnApps requires the mark, and allows for a cell that has room for only the worst of the warnings.
func appOnApps(l *comparedLab, a comparedThing) []sighting {
	return show.Each(rowsAbout(l.rowsOn("apps"), "app", a), func(row tableRow) sighting {
		r := row.sighting()
		cell, isMarked := strings.CutSuffix(row["backup"], " !")
		switch {
		case !isMarked:
			r.text = show.If(cell == "unknown", cell)
		case cell == "at risk":
			r.text, r.cells[backupFact] = cell, a.facts[backupFact].cell
		default:
			r.text = cell + show.If(strings.HasSuffix(cell, " ago"), ", stale")
		}
		return r
	})
}

func appInJSON(l *comparedLab, a comparedThing) (sightings []sighting) {
	for _, all := range l.inJSON() {
		other := model.Find(all.Apps, func(other apps.App) bool { return other.Name == a.name && isSamePlace(other.Where, a.where) })
		if other == nil {
			return []sighting{{cells: map[sharedFact]string{stateFact: fmt.Sprint("missing among ", len(all.Apps))}}}
		}
		sightings = append(sightings, exactly(l.ofApp(*other))...)
	}
	return sightings
}

// appAmongProblems reads plain status, the monitor's round, and the problems on the page.
func appAmongProblems(l *comparedLab, a comparedThing) []sighting {
	names := []string{a.name}
	for _, c := range l.listed.containers {
		if c.Project == a.name && isSamePlace(c.Where, a.where) {
			names = append(names, c.Name)
		}
	}
	aboutIt := regexp.MustCompile(`database at risk: (` + strings.Join(show.Each(names, regexp.QuoteMeta), "|") + `) `)
	problems := pageText(textBetween(l.screen("report", "--html"), "<main>", `<section id="apps"`))
	return show.Each([]string{l.screen("status", "-o", "wide"), l.screen("watch", "--json"), problems}, func(text string) sighting {
		return sighting{text: aboutIt.FindString(text)}
	})
}
