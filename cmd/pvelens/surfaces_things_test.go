package main

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/description"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/show"
)

// This file turns the JSON of the lists into the words that TestSurfacesAgree expects.

type thingKind string

const (
	guestThing       thingKind = "guest"
	stackThing       thingKind = "stack"
	containerThing   thingKind = "container"
	applicationThing thingKind = "application"
)

// A comparedThing is a guest, stack, container or application.
type comparedThing struct {
	kind thingKind
	name string
	// title is the name of an application together with that of its main container.
	title string
	where model.Where
	facts map[sharedFact]expectation
	// container is set for one. isListed says whether the list of services has it.
	container containerItem
	isListed  bool
}

func (t comparedThing) String() string {
	return fmt.Sprint(t.kind, " ", t.name, show.If(t.kind != guestThing, " in "+t.where.Text()))
}

func (t comparedThing) is(fact sharedFact, value string) bool {
	return slices.Contains(t.facts[fact].values, value)
}

type guestItem struct {
	VMID                                     int
	Name, Node, Cluster, Type, State, Status string
	Template                                 bool
}

type stackItem struct {
	description.Stack
	model.Where
	model.FileVerdict
	Runtime string
}

type containerItem struct {
	model.Where
	Name, Image, State, Health, Project, Service, Runtime string
	User, Namespace                                       string
	ExitCode                                              *int   `json:"exit_code"`
	AppVersion                                            string `json:"app_version"`
	OneOff                                                bool   `json:"one_off"`
}

// fullName is that of the lists which have no column for a user or a namespace.
func (c containerItem) fullName() string { return show.Join("@", c.Name, cmp.Or(c.User, c.Namespace)) }

// listsInJSON are the same in the JSON of the commands, of the report and of MCP.
type listsInJSON struct {
	Guests     []guestItem
	Backups    []model.GuestBackup
	Stacks     []stackItem
	Apps       []apps.App
	Services   []servicelist.Row
	containers []containerItem
}

func (l *comparedLab) things() (all []comparedThing) {
	for _, g := range show.Only(l.listed.Guests, func(g guestItem) bool { return !g.Template }) {
		where := model.Where{Guest: g.VMID, GuestName: g.Name, Cluster: g.Cluster, GuestType: g.Type}
		all = append(all, comparedThing{kind: guestThing, name: where.Text(), where: where, facts: l.listed.ofGuest(where)})
	}
	for _, s := range l.listed.Stacks {
		stack := comparedThing{kind: stackThing, name: s.Name, where: l.typed(s.Where)}
		stack.facts = l.ofStack(l.listed, stack)
		if app := l.listed.appOf(stack); app != nil {
			stack.facts[backupFact], stack.facts[riskFact] = backupOfApp(*app), riskWords(app.Risk() != "")
		}
		all = append(all, stack)
	}
	for _, c := range l.listed.containers {
		container := comparedThing{kind: containerThing, name: c.fullName(), where: l.typed(c.Where), container: c}
		rows := l.listed.rowsOf(container)
		container.isListed = rows != nil
		container.facts = map[sharedFact]expectation{stateFact: l.stateOfContainer(c), versionFact: versionOfContainer(c), urlFact: urlAmong(rows)}
		if app := l.listed.appOf(container); app != nil {
			container.facts[riskFact] = riskWords(app.Risk() != "")
		}
		all = append(all, container)
	}
	for _, a := range l.listed.Apps {
		app := comparedThing{kind: applicationThing, name: a.Name, title: a.Name + show.If(a.Main != "", " ("+a.Main+")"), where: l.typed(a.Where)}
		app.facts = l.ofApp(a)
		l.checkWithContainers(app, a, all)
		all = append(all, app)
	}
	return all
}

// typed adds what JSON lacks to name a guest.
func (l *comparedLab) typed(w model.Where) model.Where {
	isMeant := func(g guestItem) bool { return g.VMID == w.Guest && g.Cluster == w.Cluster }
	w.GuestType = model.ValueOr(model.Find(l.listed.Guests, isMeant), guestItem{}).Type
	return w
}

func isSamePlace(a, b model.Where) bool { return a.Subject("") == b.Subject("") }

func stateWords(word, remark string) expectation {
	e := expectation{values: []string{word}, cell: word + remark}
	if !slices.Contains([]string{"running", "healthy", "starting"}, word) {
		e.marks = []string{regexp.QuoteMeta(word + show.If(strings.HasPrefix(remark, " ("), remark))}
	}
	return e
}

func (all listsInJSON) ofGuest(w model.Where) map[sharedFact]expectation {
	facts := map[sharedFact]expectation{}
	if g := model.Find(all.Guests, func(g guestItem) bool { return g.VMID == w.Guest && g.Cluster == w.Cluster }); g != nil {
		facts[stateFact] = stateWords(cmp.Or(g.State, g.Status), "")
	}
	if b := model.Find(all.Backups, func(b model.GuestBackup) bool { return b.VMID == w.Guest && b.Cluster == w.Cluster }); b != nil {
		facts[backupFact] = backupOfGuest(*b)
	}
	return facts
}

func backupOfGuest(b model.GuestBackup) expectation {
	e := expectation{values: []string{b.Verdict}}
	switch {
	case b.Verdict == "unknown":
		e.marks = []string{"unknown"}
	case b.Verdict == "never":
		e.marks = []string{"no backup"}
	case b.NewestAgeS != nil:
		e.marks, e.wrong = []string{show.Elapsed(b.NewestAgeS)}, []string{"no backup(,|$)"}
	}
	if b.NewestAgeS != nil && len(b.ExcludedVolumes) > 0 {
		e.values, e.marks = append(e.values, "partly"), append(e.marks, "not backed up")
	}
	e.addWeakness(b.Weakness)
	e.cell = fmt.Sprint(e.values, e.marks)
	return e
}

func (e *expectation) addWeakness(w model.BackupWeakness) {
	if w != "" {
		e.values, e.marks = append(e.values, string(w)), append(e.marks, strings.ReplaceAll(string(w), "_", " "))
	}
}

func backupOfApp(a apps.App) expectation {
	e := expectation{values: []string{string(a.InBackup)}}
	switch a.InBackup {
	case "no":
		e.marks = []string{"no backup|[Nn]ot backed up"}
	case "partly":
		e.marks = []string{"partly|[Nn]ot backed up"}
	case "unknown":
		e.marks = []string{"unknown"}
	case "yes":
		e.wrong = []string{"no backup(,|$)|partly backed up"}
		e.addWeakness(a.Weakness)
	}
	e.cell = fmt.Sprint(e.values)
	return e
}

func riskWords(isAtRisk bool) expectation {
	if isAtRisk {
		return expectation{values: []string{"at_risk"}, cell: "at risk", marks: []string{"at risk"}}
	}
	return expectation{wrong: []string{"at risk"}}
}

// appOf takes a stack or a container.
func (all listsInJSON) appOf(t comparedThing) *apps.App {
	return model.Find(all.Apps, func(a apps.App) bool {
		return string(a.Kind) == string(t.kind) && a.Name == t.name && isSamePlace(a.Where, t.where)
	})
}

// ofStack returns nil if the lists lack the stack.
func (l *comparedLab) ofStack(all listsInJSON, stack comparedThing) map[sharedFact]expectation {
	s := model.Find(all.Stacks, func(s stackItem) bool { return s.Name == stack.name && isSamePlace(s.Where, stack.where) })
	if s == nil {
		return nil
	}
	word := s.State
	if word == "running" && s.Unhealthy > 0 {
		word = "unhealthy"
	}
	state := stateWords(l.groupWord(word, s.Where, s.Name), show.If(word != "removed", fmt.Sprintf(" %d/%d", s.Running, s.Containers)))
	return map[sharedFact]expectation{stateFact: state, filesFact: filesOfStack(*s), riskFact: riskWords(s.HasDatabaseAtRisk)}
}

// groupWord is the word for the state that JSON calls down.
func (l *comparedLab) groupWord(state string, where model.Where, stack string) string {
	hasRun := func(c containerItem) bool {
		return isSamePlace(c.Where, where) && c.Project == stack && !c.OneOff && c.State != "created" && !l.isFinished(c)
	}
	if state != "down" {
		return state
	}
	return show.Either(slices.ContainsFunc(l.listed.containers, hasRun), "exited", "created")
}

func filesOfStack(s stackItem) expectation {
	const differs, newer, uncompared = "differs from|Differs ", "[Ff]ile newer", "[Nn]ot compared"
	switch {
	case len(s.Differences) > 0 && s.Differences[0].Kind == model.DiffersByTime:
		return expectation{values: []string{"newer"}, cell: "file newer", marks: []string{newer}, wrong: []string{differs}}
	case len(s.Differences) > 0:
		return expectation{values: []string{"differs"}, cell: string(s.Differences[0].Kind), marks: []string{differs}, wrong: []string{newer}}
	case s.Unknown != nil && (s.Unknown.Cause == model.UnknownWithoutFiles || s.Unknown.Cause == model.UnknownWithoutSearch):
		return expectation{values: []string{"uncompared", "without_files"}, cell: "unknown", marks: []string{uncompared}, wrong: []string{differs, newer}}
	case s.Unknown != nil:
		return expectation{values: []string{"uncompared"}, cell: "unknown", marks: []string{uncompared}, wrong: []string{differs, newer}}
	case s.Differs != nil:
		return expectation{values: []string{"agrees"}, cell: "no", wrong: []string{differs, newer, uncompared}}
	}
	return expectation{}
}

// isFinished asks the container's stack, since the list of containers has only Docker's state in JSON.
func (l *comparedLab) isFinished(c containerItem) bool {
	if c.Project == "" || c.State == "running" || c.OneOff {
		return false
	}
	stack := decodedOrZero[model.ComposeStack](l.t, l.screen("stacks", nameIn(c.Where, c.Project), "--json"))
	return slices.ContainsFunc(stack.Services, func(s model.StackService) bool {
		return s.State == "finished" && slices.ContainsFunc(s.Containers, func(member model.Container) bool { return member.Name == c.Name })
	})
}

func (l *comparedLab) stateOfContainer(c containerItem) expectation {
	switch {
	case l.isFinished(c):
		return stateWords("finished", "")
	case c.State == "running":
		return stateWords(cmp.Or(c.Health, c.State), "")
	case c.ExitCode != nil:
		return stateWords(c.State, fmt.Sprintf(" (%d)", *c.ExitCode))
	}
	return stateWords(c.State, "")
}

func versionOfContainer(c containerItem) expectation {
	if c.AppVersion != "" {
		return expectation{values: []string{"label"}, cell: c.AppVersion, marks: []string{regexp.QuoteMeta(c.AppVersion)}}
	}
	return expectation{values: []string{"tag"}, cell: model.Container{Image: c.Image}.Tag()} // which is part of the image
}

func (all listsInJSON) rowsOf(container comparedThing) []servicelist.Row {
	w := container.where
	return show.Only(all.Services, func(r servicelist.Row) bool {
		isThere := r.VMID == w.Guest && r.Cluster == w.Cluster && (w.Host == "" || r.Host == w.Host)
		return isThere && r.Name == container.name && r.Kind != "systemd" && r.Kind != "process"
	})
}

// urlAmong expects the first site of a service, or else any of its links.
func urlAmong(rows []servicelist.Row) expectation {
	if sites := slices.Concat(show.Each(rows, func(r servicelist.Row) []string { return r.URLs })...); len(sites) > 0 {
		return expectation{values: []string{"site"}, cell: sites[0], marks: []string{regexp.QuoteMeta(sites[0])}}
	}
	links := show.Only(show.Each(rows, func(r servicelist.Row) string { return r.Link }), func(link string) bool { return link != "" })
	if len(links) == 0 {
		return expectation{}
	}
	return expectation{values: []string{"direct"}, cell: links[0], marks: []string{strings.Join(show.Each(links, regexp.QuoteMeta), "|")}}
}

func (l *comparedLab) ofApp(a apps.App) map[sharedFact]expectation {
	literally := func(text string) expectation { return expectation{cell: text, marks: []string{regexp.QuoteMeta(text)}} }
	state := stateWords(l.groupWord(a.State, a.Where, a.Name), "")
	if a.Kind == apps.Container {
		isMeant := func(c containerItem) bool { return c.fullName() == a.Name && isSamePlace(c.Where, a.Where) }
		state = l.stateOfContainer(model.ValueOr(model.Find(l.listed.containers, isMeant), containerItem{}))
	}
	return map[sharedFact]expectation{
		stateFact: state, versionFact: literally(a.Version), urlFact: literally(a.URL), backupFact: backupOfApp(a), riskFact: riskWords(a.Risk() != ""),
	}
}

// checkWithContainers requires an application to have the state of its stack, and the version and URL of a container.
func (l *comparedLab) checkWithContainers(app comparedThing, a apps.App, others []comparedThing) {
	if a.Kind != apps.Stack && a.Kind != apps.Container {
		return
	}
	others = show.Only(others, func(other comparedThing) bool { return isSamePlace(other.where, a.Where) })
	stacks := show.Only(others, func(s comparedThing) bool { return a.Kind == apps.Stack && s.kind == stackThing && s.name == a.Name })
	if stacks != nil && !slices.ContainsFunc(stacks, func(s comparedThing) bool { return s.is(stateFact, app.facts[stateFact].values[0]) }) {
		l.t.Errorf("%s is %s, and its stack %s", app, app.facts[stateFact].cell, stacks[0].facts[stateFact].cell)
	}
	members := show.Only(others, func(c comparedThing) bool {
		return c.kind == containerThing && a.Name == show.Either(a.Kind == apps.Stack, c.container.Project, c.name)
	})
	if !slices.ContainsFunc(members, func(c comparedThing) bool { return c.facts[versionFact].cell == a.Version }) {
		l.t.Errorf("no container of %s has the version %s", app, a.Version)
	}
	hasURL := func(c comparedThing) bool {
		return c.facts[urlFact].cell != "" && c.facts[urlFact].faultIn(a.URL) == ""
	}
	if a.URL != "" && !slices.ContainsFunc(members, hasURL) {
		l.t.Errorf("no container of %s has the URL %s", app, a.URL)
	}
}
