package web_test

import (
	"encoding/json"
	"fmt"
	"html"
	"net/netip"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/topology"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/topics/why"
)

// A sighting is the colour that one section gives a thing.
type sighting struct{ section, tone string }

// sightingsOf finds an item in each section that has it.
func sightingsOf(page string, item topology.Item, machine string) (all []sighting) {
	quoted := func(text string) string { return regexp.QuoteMeta(html.EscapeString(text)) }
	look := func(section, text, pattern string) {
		re := regexp.MustCompile(pattern)
		if m := re.FindStringSubmatch(text); m != nil {
			all = append(all, sighting{section, m[re.SubexpIndex("tone")]})
		}
	}
	in := func(id string) string { return between(page, `<section id="`+id+`"`, "</section>") }
	anchor := regexp.MustCompile(`id="(\w+)p" popover role="dialog" aria-label="` + quoted(item.Label) + `"`).FindStringSubmatch(page)[1]
	button, badge := `popovertarget="`+anchor+`p">[^<]*</button>`, `(?: <em class="flag problems" data-tone="(?P<tone>\w*)"[^/]*/em>)?`
	look("the map", page, `id="`+anchor+`" class="[^"]*" data-tone="(?P<tone>\w*)"`)
	look("the map's flag", in("services"), button+` <em class="flag[^"]*" data-tone="(?P<tone>\w*)"`)
	look("the header", between(page, "<header>", "</header>"), `data-tone="(?P<tone>\w*)" popovertarget="`+anchor+`p">`)
	look("its panel", between(page, `id="`+anchor+`p"`, "\n</div>"), `(?s)(?:<div class="fix"><b class="(?P<tone>\w*)".*)?$`)
	look("guests", in("guests"), button+badge)
	look("stacks", in("stacks"), button+`(?: <small>\w*</small>)?</td><td>[^<]*</td><td[^>]*>\w+ [\d/]*`+badge)
	named := `(?:<a class="(?P<tone>\w*)"[^>]*>)?`
	switch item.Kind {
	case topology.Node:
		look("nodes", in("nodes"), `<h3>`+named+quoted(item.Name)+`<`)
	case topology.Service:
		row := `>` + quoted(item.Name) + `(?:</a>)?</b> <span class="dim">` + quoted(machine) + `</span> <span>[^<]*</span> `
		look("services", in("services"), row+`<span class="n (?P<tone>\w*)">`)
	}
	return all
}

func decoded[T any](t *testing.T, env *session.Env, tool toolkit.Tool, arguments string) (value T) {
	t.Helper()
	text, _ := json.Marshal(call(t, env, tool, arguments))
	if err := json.Unmarshal(text, &value); err != nil {
		t.Fatal(err)
	}
	return value
}

var tones = map[string]string{judge.Today: "red", judge.ThisWeek: "amber"}

// toneInStatus is the colour of the first problem with a matching finding.
func toneInStatus(needs []judge.Need, matches func(uptime.FindingID) bool) string {
	for _, n := range needs {
		if slices.ContainsFunc(n.Findings, matches) {
			return tones[n.When]
		}
	}
	return ""
}

// shownTone is that of the deadline which status gives the problems that show lists.
func shownTone(d description.Description, needs []judge.Need) string {
	return toneInStatus(needs, func(f uptime.FindingID) bool {
		return slices.ContainsFunc(d.Needs, func(p description.Problem) bool { return p.Code == f.Code && p.Subject == f.Subject })
	})
}

// demoEnv answers probes as the demo does: the site of its broken service fails.
func demoEnv(t *testing.T, sc fixtures.Scenario) *session.Env {
	sc.Probes = "192.168.1.31:443 zigbee.example.com 502\n192.168.1.27:8080 * refused\n* * 200\nlookup * 192.168.1.31\n"
	return envOf(t, sc)
}

func TestOneThingHasOneSeverity(t *testing.T) {
	t.Parallel()
	for name, env := range map[string]*session.Env{
		"demo": demoEnv(t, fixtures.HomelabOnline()), "a node offline": demoEnv(t, fixtures.Homelab()),
		"usual": envOf(t, scenarios.Cluster(t, "usual-homelab")), "stacks": envOf(t, scenarios.Cluster(t, "stacks-in-all-states")),
	} {
		if name != "demo" && testbed.IsQuick() {
			continue
		}
		r := call(t, env, homelab.ReportTool, `{}`).(*judge.Report)
		page, graph := written(t, r), r.Topology.Graph()
		if name == "demo" && !slices.ContainsFunc(r.Sites, uptime.Row.IsOutage) {
			t.Fatal("the demo has no outage")
		}
		var items, plain []topology.Item
		for _, item := range r.Topology.Items {
			if item.Kind == topology.Site || item.Kind == topology.Network || item.Kind == topology.Device {
				continue
			}
			seen := sightingsOf(page, item, graph.Item(graph.MachineOf(item.ID)).Label)
			if item.Kind.IsGuest() || slices.ContainsFunc(seen, func(s sighting) bool { return s.tone != "" }) {
				items = append(items, item)
			} else {
				plain = append(plain, item)
			}
		}
		for _, item := range append(items, testbed.EveryNth(6, plain)...) {
			shown := descriptionsOf(t, env, nameFor(graph, item))
			d := model.Find(shown, func(d description.Description) bool { return d.Subject == item.ID })
			if d == nil {
				t.Fatalf("%s: show does not describe %s", name, item.ID)
			}
			want, seen := shownTone(*d, r.Needs), sightingsOf(page, item, graph.Item(graph.MachineOf(item.ID)).Label)
			if len(seen) < show.Either(item.Kind == topology.Storage || item.Kind == topology.Service, 2, 3) {
				t.Errorf("%s: %s is only in %v", name, item.Label, seen)
			}
			for _, s := range seen {
				if s.tone != want {
					t.Errorf("%s: %s is %q in %s, and %q for show and status", name, item.Label, s.tone, s.section, want)
				}
			}
			wantAll(t, told(between(page, `aria-label="`+html.EscapeString(item.Label)+`">`, "</h3>")), d.Headline())
		}
		checkOtherSections(t, r, page)
		checkWithWhy(t, env, r, page)
		checkFigures(t, env, r, page)
	}
}

// descriptionsOf returns what show has, including the fields that are only for its screen.
func descriptionsOf(t *testing.T, env *session.Env, name string) []description.Description {
	result := call(t, env, homelab.ShowTool, fmt.Sprintf(`{"name":%q}`, name))
	return reflect.ValueOf(result).Elem().FieldByName("Items").Interface().([]description.Description)
}

// nameFor selects an item on the command line.
func nameFor(graph topology.Graph, item topology.Item) string {
	machine := graph.Item(graph.MachineOf(item.ID))
	switch {
	case item.Kind == topology.Storage:
		return "storage/" + item.Name
	case item.Kind == topology.Service && machine.Kind == topology.Node:
		return machine.Name + "/" + item.Name
	case item.Kind == topology.Service:
		return fmt.Sprint(machine.VMID, "/", item.Name)
	}
	return string(item.ID)
}

// checkOtherSections covers what has no tile: sites, and each guest's backups.
func checkOtherSections(t *testing.T, r *judge.Report, page string) {
	for _, site := range show.Only(r.Sites, uptime.Row.IsOutage) {
		tone := toneInStatus(r.Needs, func(f uptime.FindingID) bool { return f.Key == site.URL })
		wantAll(t, between(page, "<header>", "</header>"), fmt.Sprintf(`data-tone=%q href="#sites">%s <b>%s<`, tone, site.Heading(), site.Shown().Text()))
		row := between(between(page, `<section id="sites"`, "</section>"), `href="`+site.Address()+`"`, "</li>")
		wantAll(t, row, fmt.Sprintf(`<b class=%q>%s<`, tone, site.Shown().Text()))
	}
	for _, g := range show.Only(r.Backups, func(g model.BackupCalendar) bool { return !g.Template }) {
		want := toneInStatus(r.Needs, func(f uptime.FindingID) bool {
			return strings.HasPrefix(f.Code, "BACKUP_") && f.Subject == fmt.Sprint("guest/", g.VMID)
		})
		row := between(page, `<div class="day"><span>`+show.Guest(g.Type, g.VMID, g.Name), "</div>")
		if got := between(row, `<span class="n `, `"`); got != want && got+want != "dim" {
			t.Errorf("the backups of %s are %q, and %q for status", g.Name, got, want)
		}
	}
}

// checkWithWhy asks about each guest that status mentions. One in which why finds a fault has a colour, and
// one of which it has nothing to tell has none.
func checkWithWhy(t *testing.T, env *session.Env, r *judge.Report, page string) {
	type answer struct {
		Answer struct {
			Kind     string
			Evidence []struct{ Label string }
		}
		FirstBreak struct{ Subject string } `json:"first_break"`
	}
	for _, item := range r.Topology.Items {
		if !item.Kind.IsGuest() || !slices.ContainsFunc(r.Needs, func(n judge.Need) bool { return slices.Contains(n.About, string(item.ID)) }) {
			continue
		}
		why, tone := decoded[answer](t, env, why.WhyTool, fmt.Sprintf(`{"subject":"%d"}`, item.VMID)), sightingsOf(page, item, "")[0].tone
		if why.FirstBreak.Subject == string(item.ID) && tone == "" || why.Answer.Kind == "ok" && why.Answer.Evidence == nil && tone != "" {
			t.Errorf("%s is %q on the page, and why says %+v", item.Label, tone, why)
		}
	}
}

// checkFigures compares counts and usage with the commands that list the same things.
func checkFigures(t *testing.T, env *session.Env, r *judge.Report, page string) {
	section := func(id string) string { return told(between(page, `<section id="`+id+`"`, "</section>")) }
	type nodes struct{ Items []model.NodeUse }
	for _, n := range decoded[nodes](t, env, harness.Tool("list_nodes"), `{}`).Items {
		wantAll(t, section("nodes"), show.Memory(n.MemoryUsedBytes, n.MemoryTotalBytes))
	}
	for _, g := range show.Only(r.Guests, func(g model.Guest) bool { return !g.Template }) {
		row := between(between(page, `<section id="guests"`, "</section>"), ">"+g.Who()+"<", "</tr>")
		wantAll(t, row, g.Status, r.Addresses[g.Subject()], show.If(g.MemoryUsedBytes != nil, show.Memory(g.MemoryUsedBytes, g.MemoryTotalBytes)))
	}
	if strings.Index(page, `id="guests"`) > strings.Index(page, `class="sensors"`) && strings.Contains(page, `class="sensors"`) {
		t.Error("the sensors are above the guests")
	}
	overview := decoded[show.Answer](t, env, harness.Tool("overview"), `{}`).InShort
	drawn := regexp.MustCompile(` \(and \d+ removed\)`).ReplaceAllString(told(between(page, "<small>Map</small>", "</h2>")), "")
	wantAll(t, overview, strings.Split(drawn, ", ")...)
	if sites := decoded[show.Page](t, env, harness.Tool("list_sites"), `{}`).Total; sites > 0 {
		wantAll(t, overview, " "+show.Many(sites, "site")+".")
	}
}

func TestASiteBehindTwoProxiesBelongsToItsApplication(t *testing.T) {
	t.Parallel()
	const site, application = "http://cloud.lab.home.arpa", "nextcloud-app-1 in VM 110 (docker)"
	env := envOf(t, scenarios.Cluster(t, "usual-homelab"))
	r := call(t, env, homelab.ReportTool, `{}`).(*judge.Report)
	page := written(t, r)
	wantAll(t, between(page, `aria-label="`+application+`">`, "</dl>"), `href="`+site+`"`)
	wantAll(t, told(between(page, `<section id="sites"`, "</section>")), "cloud.lab.home.arpa "+application)
	for _, row := range r.Services {
		if slices.Contains(row.URLs, site) != (row.Name == "nextcloud-app-1") {
			t.Errorf("%s has the sites %v", row.Name, row.URLs)
		}
	}
	if panel := between(page, `aria-label="traefik in VM 110 (docker)">`, "</dl>"); strings.Contains(panel, `href="`+site) {
		t.Errorf("the proxy has the link: %s", panel)
	}
	listed := decoded[struct{ Items []uptime.Description }](t, env, harness.Tool("list_sites"), `{"name":"nextcloud-app-1"}`).Items
	if len(listed) != 1 || listed[0].URL != site || !slices.Equal(listed[0].ServedBy, []string{application}) {
		t.Errorf("sites lists %+v", listed)
	}
}

func TestAddressesHaveTheOwnersThatIPNames(t *testing.T) {
	t.Parallel()
	section := told(between(written(t, scanned(t, scenarios.Cluster(t, "usual-homelab"))), `id="addresses">`, "</section>"))
	wantAll(t, section, "53 container pihole in VM 110 (docker), network pihole_lan 103 ", "107 CT 107 (docker) 110 VM 110 (docker)")
}

// Without a finding about its cause, an outage is counted where the site fails, and not at its proxy.
func TestAnUnexplainedOutageIsNotItsProxysProblem(t *testing.T) {
	t.Parallel()
	lab := harness.NewVMHomelab(3)
	lab.Failing = "https://wiki.example.org"
	r := scanned(t, lab.Scenario(t))
	number := slices.IndexFunc(r.Needs, func(n judge.Need) bool { return n.Code == uptime.DownCode })
	var at []string
	for _, item := range r.Topology.Items {
		if slices.Contains(r.Topology.ProblemsOf[item.ID], number) {
			at = append(at, item.Name)
		}
	}
	graph := r.Topology.Graph()
	if want := graph.Item(graph.Item("site/wiki.example.org").Parent).Name; number < 0 || !slices.Equal(at, []string{want}) {
		t.Errorf("problem %d is at %v, want %s", number, at, want)
	}
}

func TestThePageSuggestsTheAddressThatIPTriesFirst(t *testing.T) {
	t.Parallel()
	for network, sc := range map[string]fixtures.Scenario{"192.168.1.0/24": fixtures.HomelabOnline(), "10.77.0.0/24": scenarios.Cluster(t, "usual-homelab")} {
		env := envOf(t, sc)
		_, p := collecttest.Behind(t, env)
		p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix(network)}
		section := told(between(written(t, call(t, env, homelab.ReportTool, `{}`).(*judge.Report)), `id="addresses">`, "</section>"))
		first := decoded[struct{ Items []judge.AddressCheck }](t, env, harness.Tool("find_free_address"), `{}`).Items[0].Address
		wantAll(t, section, first+" shows no sign of use, but was not probed. Before you use it, run pvelens ip "+first+" ")
		if strings.Contains(section, "free") {
			t.Errorf("something is called free: %s", section)
		}
	}
}
