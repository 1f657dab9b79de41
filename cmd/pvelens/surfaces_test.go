package main

import (
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"golang.org/x/tools/txtar"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/recordings"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/tests/harness"
)

// A sharedFact is something that several surfaces say of one thing.
type sharedFact string

const (
	stateFact   sharedFact = "state"
	versionFact sharedFact = "version"
	urlFact     sharedFact = "URL"
	backupFact  sharedFact = "backup"
	riskFact    sharedFact = "risk"
	filesFact   sharedFact = "files"
)

// factsNotRead is the only excuse for silence. It has what a surface does not read, or leaves to another row on it.
var factsNotRead = map[string][]sharedFact{
	"guest on guests":                {backupFact},
	"guest on backups":               {stateFact},
	"guest on the map":               {backupFact},
	"stack on stacks":                {backupFact},
	"stack in JSON":                  {backupFact},
	"stack on the map":               {backupFact},
	"stack on overview":              {backupFact, riskFact, filesFact},
	"stack on why":                   {backupFact, filesFact},
	"stack on show":                  {filesFact},
	"application among the problems": {stateFact, versionFact, urlFact, backupFact},
	"container on containers":        {urlFact},
	"container on stacks NAME":       {urlFact},
	"container on updates":           {stateFact, urlFact, riskFact},
	"container on find":              {versionFact, urlFact, riskFact},
	"container on services":          {versionFact, riskFact},
	"container on overview":          {versionFact, urlFact, riskFact},
	"container on the map":           {versionFact},
	"container in Markdown":          {versionFact, riskFact},
	"container in JSON":              {urlFact, riskFact},
	"container in the JSON of ports": {versionFact, riskFact},
}

// surfacesOfAScan do not exist for a profile that has only Docker hosts.
var surfacesOfAScan = []string{"on overview", "in Markdown", "on the page", "on the map", "in its panel", "on its card", "among the problems"}

// everyValue must each occur in some homelab.
const everyValue = `
	guest:state:running guest:state:stopped guest:state:unknown
	guest:backup:fresh guest:backup:stale guest:backup:never guest:backup:unknown guest:backup:partly guest:backup:same_disk
	stack:state:running stack:state:partial stack:state:unhealthy stack:state:restarting stack:state:exited stack:state:paused
	stack:state:finished stack:state:removed stack:risk:at_risk
	stack:files:agrees stack:files:differs stack:files:newer stack:files:uncompared
	container:state:running container:state:healthy container:state:unhealthy container:state:restarting container:state:exited
	container:state:created container:state:paused container:state:finished
	container:version:tag container:version:label container:URL:site container:URL:direct
	application:state:running application:state:exited application:state:stopped application:state:unknown
	application:backup:yes application:backup:no application:backup:partly application:backup:unknown application:backup:no_volumes
	application:backup:stale application:backup:same_disk application:risk:at_risk`

// TestSurfacesAgree holds the screens, JSON, MCP, the Markdown report and the page to what the JSON of the lists says
// of each guest, stack, container and application.
func TestSurfacesAgree(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	var mu sync.Mutex
	met := map[string]bool{}
	t.Run("in", func(t *testing.T) {
		for name, open := range homelabsToCompare() {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) { // a scan may wait for a second look
					values := compareSurfaces(t, open(t))
					mu.Lock()
					defer mu.Unlock()
					maps.Copy(met, values)
				})
			})
		}
	})
	for value := range strings.FieldsSeq(everyValue) {
		if !met[value] {
			t.Errorf("no homelab has %s", value)
		}
	}
}

func homelabsToCompare() map[string]func(*testing.T) fixtures.Scenario {
	all := map[string]func(*testing.T) fixtures.Scenario{
		"a finished stack": withFinishedStack,
		"demo":             func(*testing.T) fixtures.Scenario { return fixtures.HomelabOnline() },
	}
	for _, name := range recordings.Names() {
		all[name] = func(t *testing.T) fixtures.Scenario { return recordings.Open(t, name) }
	}
	for _, name := range append(harness.RecordedNames(), "heimlabor") {
		all[name] = func(*testing.T) fixtures.Scenario { return harness.Recorded(name) }
	}
	// A homelab takes about a second, so this has a part of the sample, and those that have the rarer values.
	sample := scenarios.Sample()
	chosen := []string{"homelab", "usual-homelab", "stacks-in-all-states", "backup-server-with-two-names", "pod-cannot-restart", "swarm-services"}
	for i := 0; i < len(sample); i += 12 {
		chosen = append(chosen, sample[i])
	}
	for _, name := range chosen {
		all[name] = func(t *testing.T) fixtures.Scenario { return scenarios.Cluster(t, name) }
	}
	return all
}

// withFinishedStack leaves the stack cron with only its job.
func withFinishedStack(t *testing.T) fixtures.Scenario {
	const base = "stacks-in-all-states"
	text, err := fs.ReadFile(scenarios.Files, base+".txtar")
	if err != nil {
		t.Fatal(err)
	}
	files, apiLine := map[string]string{}, regexp.MustCompile(`.*cron-api-1.*`)
	for _, file := range txtar.Parse(text).Files {
		if apiLine.Match(file.Data) {
			files[file.Name] = apiLine.ReplaceAllStringFunc(string(file.Data), strings.NewReplacer("cron", "other").Replace)
		}
	}
	return scenarios.Variant(t, base, files)
}

// compareSurfaces returns the values that it has met.
func compareSurfaces(t *testing.T, scenario fixtures.Scenario) map[string]bool {
	l := openLab(t, scenario)
	met, wasAsked := map[string]bool{}, map[string]bool{}
	for _, thing := range l.things() {
		var values []string
		for fact, want := range thing.facts {
			for _, value := range want.values {
				values = append(values, fmt.Sprint(thing.kind, ":", fact, ":", value))
				met[values[len(values)-1]] = true
			}
		}
		slices.Sort(values)
		isFirstOfItsSort := !wasAsked[fmt.Sprint(values)]
		wasAsked[fmt.Sprint(values)] = true
		for _, s := range surfacesOf[thing.kind] {
			needsNodes := slices.Contains(surfacesOfAScan, s.name)
			isLeftOut := needsNodes && !l.hasNodes || s.takesName && !isFirstOfItsSort || s.lacks != nil && s.lacks(thing)
			if !isLeftOut {
				l.compareOn(s, thing)
			}
		}
	}
	return met
}

func (l *comparedLab) compareOn(s factSurface, thing comparedThing) {
	t, sightings := l.t, s.read(l, thing)
	name := fmt.Sprint(thing.kind, " ", s.name)
	if len(sightings) == 0 {
		t.Errorf("%s: there is no %s", thing, name)
	}
	for _, got := range sightings {
		for fact, want := range thing.facts {
			needsSearch := s.takesName && fact == backupFact && thing.kind == stackThing && thing.is(fact, "unknown")
			needsScan := s.takesName && fact == urlFact && l.hasFixedBaseline // which lacks the routes of other machines
			if slices.Contains(factsNotRead[name], fact) || needsSearch || needsScan {
				continue
			}
			if cell, hasColumn := got.cells[fact]; hasColumn && cell != want.cell {
				t.Errorf("%s: the %s of the %s is %q, and not %q", thing, fact, name, cell, want.cell)
			} else if !hasColumn {
				if fault := want.faultIn(got.text); fault != "" {
					t.Errorf("%s: the %s %s: %.400s", thing, name, fault, got.text)
				}
			}
		}
	}
}

// An expectation spells out the words for a fact, so that the test does not share a fault with the product.
type expectation struct {
	values []string
	// cell is the text below a header that names the fact.
	cell string
	// Where there is no such header, the text must match all patterns in marks, and none in wrong.
	marks, wrong []string
}

func (e expectation) faultIn(text string) string {
	for _, mark := range e.marks {
		if !regexp.MustCompile(mark).MatchString(text) {
			return "lacks " + mark
		}
	}
	for _, mark := range e.wrong {
		if regexp.MustCompile(mark).MatchString(text) {
			return "wrongly has " + mark
		}
	}
	return ""
}

func TestWarningsSurviveANarrowScreen(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"apps":       `(?m)^actual .* at risk !$`,
		"stacks":     `(?m)^nfjrykng .* at risk\b`,
		"containers": `(?m)^nfjrykn.*base-1 .* at risk\b`,
	} {
		synctest.Test(t, func(t *testing.T) {
			in := newInstallation(t, oneProfile).simulate(recordings.Open(t, "two-nodes-applications"))
			if _, out, _ := in.typed(line); !regexp.MustCompile(want).MatchString(out) {
				t.Errorf("%s lacks %s:\n%s", line, want, out)
			}
		})
	}
	if _, out, _ := newInstallation(t, oneProfile).simulate(fixtures.Homelab()).typed("apps"); !strings.Contains(out, "19 days ago !") {
		t.Errorf("the stale backup has lost its mark:\n%s", out)
	}
}
