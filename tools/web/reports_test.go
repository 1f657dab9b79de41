package web_test

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/topology"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/homelab"
)

// usualHomelab has one node, and 14 stacks in one VM. The wiki's database has crashed.
func usualHomelab(t *testing.T) fixtures.Scenario {
	lab := harness.NewVMHomelab(14)
	lab.Failing, lab.Containers[2].Crashed = "https://wiki.example.org", true
	return lab.Scenario(t)
}

func envOf(t *testing.T, sc fixtures.Scenario) *session.Env {
	env := harness.ScenarioEnv(t, sc)
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = show.Each([]string{"10.0.0.0/8", "192.168.1.0/24"}, netip.MustParsePrefix)
	return env
}

func call(t *testing.T, env *session.Env, tool toolkit.Tool, arguments string) show.Tabler {
	t.Helper()
	result, err := tool.Call(t.Context(), env, []byte(arguments))
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func scanned(t *testing.T, sc fixtures.Scenario) *judge.Report {
	return call(t, envOf(t, sc), homelab.ReportTool, `{}`).(*judge.Report)
}

// withWarnings adds 17 problems of 8 kinds.
func withWarnings(r *judge.Report) *judge.Report {
	for i := range 17 {
		r.Needs = append(r.Needs, judge.Need{
			When: judge.ThisWeek, Code: fmt.Sprint("KIND_", i%8), Who: fmt.Sprintf("CT %d (guest)", 200+i), What: "the last backup on nas-backup is 19 days old", Why: "Newer changes would be lost.",
			Remedy: &judge.Remedy{Advice: fmt.Sprintf("Follow advice %d.", i%8), Precondition: "Check the space.", Commands: []judge.Command{{Line: fmt.Sprint("vzdump ", 200+i)}}},
		})
	}
	r.Say(true)
	return r
}

func wantAll(t *testing.T, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in %.1500s", want, text)
		}
	}
}

func between(text, start, end string) string {
	_, text, _ = strings.Cut(text, start)
	text, _, _ = strings.Cut(text, end)
	return text
}

func TestPageAgreesWithTheCommands(t *testing.T) {
	t.Parallel()
	for _, sc := range testbed.QuickRows(3, []fixtures.Scenario{fixtures.HomelabOnline(), harness.NewVMHomelab(14).Scenario(t), scenarios.Variant(t, "stacks-in-all-states", nil)}) {
		env := envOf(t, sc)
		r := call(t, env, homelab.ReportTool, `{}`).(*judge.Report)
		page := written(t, r)
		at, _ := time.Parse(time.RFC3339, r.CollectedAt)
		for id := range harness.CommandCounts(t, env) {
			if id == "ping" {
				t.Errorf("the report sends %s", id)
			}
		}
		stacks, table := call(t, env, containers.StacksTool, `{}`).Tables()[0], told(between(page, `id="stacks">`, "</section>"))
		tally, _, _ := strings.Cut(stacks.Title, ".")
		wantAll(t, table, tally)
		for _, item := range testbed.EveryNth(4, show.Only(r.Topology.Items, func(item topology.Item) bool { return item.Kind.IsGuest() || item.Kind == topology.Stack })) {
			shown := descriptionsOf(t, env, string(item.ID))[0]
			panel := told(between(page, `aria-label="`+item.Label+`">`, "</dl>"))
			wantAll(t, panel, shown.Headline())
			for _, field := range shown.Fields() {
				if item.Kind == topology.Stack && field.Label == description.ContainersLabel {
					continue // which are those of stacks NAME
				}
				wantAll(t, panel, show.Terminal{Zone: time.FixedZone("CET", 3600)}.LocalOn(at, field.Label+" "+strings.Join(field.Lines, " ")))
			}
		}
		for _, link := range regexp.MustCompile(`(?:href="#|popovertarget=")([^"]*)`).FindAllStringSubmatch(page, -1) {
			if n := strings.Count(page, ` id="`+link[1]+`"`); n != 1 {
				t.Errorf("%d elements are named %s", n, link[1])
			}
		}
	}
}

func TestProblemsOfOneKindShareTheirAdvice(t *testing.T) {
	r := withWarnings(home("immich"))
	r.Needs[17].Remedy.Advice = "Do something else."
	text := told(written(t, r))
	for phrase, want := range map[string]int{
		"Follow advice 0.": 1, "Follow advice 7.": 1, "Do something else. CT 216": 1, "Check the space. vzdump 2": 17, "+2 more": 1, "8 more problems": 1,
	} {
		if got := strings.Count(text, phrase); got != want {
			t.Errorf("%q is there %d times, want %d", phrase, got, want)
		}
	}
}

func TestWhatIsDownComesFirst(t *testing.T) {
	r := labWith(1, 3)
	down := func() string { return told(between(written(t, r), `"Not working">`, "</p>")) }
	if got := down(); got != "postgres down" {
		t.Errorf("with a guest that may be stopped on purpose: %s", got)
	}
	r.Sites = []uptime.Row{{URL: "https://wiki.example.com", State: uptime.Down}, {URL: "https://git.example.com", State: uptime.Up}}
	r.Needs[0].Members = []judge.FindingRef{{Code: "GUEST_STOPPED_ONBOOT", Subject: "/pve1/windows"}}
	if got := down(); got != "wiki.example.com down postgres down windows stopped" {
		t.Errorf("with a site, and a guest that should run: %s", got)
	}
	r.Topology.Items = append(r.Topology.Items,
		topology.Item{ID: "old", Parent: dockerVM, Kind: topology.Stack, Name: "old", State: topology.Stopped},
		topology.Item{ID: "chat", Parent: dockerVM, Kind: topology.Stack, Name: "chat", State: topology.Stopped, Problems: 1})
	if got := down(); !strings.HasSuffix(got, "windows stopped chat stopped") {
		t.Errorf("with stopped stacks: %s", got)
	}
	r.Topology.Items[0].State = topology.Down
	if got := down(); got != "wiki.example.com down pve1 down" {
		t.Errorf("without the node: %s", got)
	}
}

func TestAddressGrids(t *testing.T) {
	section := func(use judge.AddressUse) string {
		r := home("immich")
		r.Networks = []judge.AddressUse{use}
		text := between(written(t, r), `id="addresses">`, "</section>")
		if strings.Contains(strings.Replace(text, "For a free address, run", "", 1), "free") {
			t.Errorf("%s: something is called free", use.Network)
		}
		return text
	}
	span := func(first, last string, isLeased bool) model.NamedRange {
		return model.NamedRange{AddressRange: parse.AddressRange{First: netip.MustParseAddr(first), Last: netip.MustParseAddr(last)}, Leased: isLeased}
	}
	small := section(judge.AddressUse{
		Network:     "10.0.0.8/29",
		Taken:       []judge.Address{{Address: "10.0.0.9", Kind: "guest", Who: "immich"}, {Address: "10.0.0.10", Kind: "guest", Who: "asleep", Label: "VM 102 (asleep)", Reserved: true}, {Address: "10.0.0.11"}},
		RangeBounds: []model.NamedRange{span("10.0.0.11", "10.0.0.12", true), span("10.0.0.12", "10.0.0.13", false)},
	})
	cells := show.Each(regexp.MustCompile(`<li class="(\w+)"`).FindAllStringSubmatch(small, -1), func(m []string) string { return m[1] })
	if !slices.Equal(cells, strings.Fields("none guest reserved somebody dhcp reserved unseen none")) || strings.Contains(small, "DHCP range is unknown") || strings.Contains(small, "not drawn") {
		t.Error(small)
	}
	wantAll(t, told(small), "2 in use, 1 reserved", "10 VM 102 (asleep) reserved 11 unknown device")
	wantAll(t, section(judge.AddressUse{Network: "10.1.0.0/24", LacksRange: true}), "No address is known", `"unseen">254<`, "DHCP may assign any address")
	wantAll(t, section(judge.AddressUse{Network: "fd00::/64", Taken: []judge.Address{{Address: "fd00::1"}}}), "<li>fd00::1")
	large := judge.AddressUse{Network: "10.0.0.0/8"}
	for i := range 11 {
		large.Taken = append(large.Taken, judge.Address{Address: fmt.Sprintf("10.%d.0.1", i)})
	}
	wantAll(t, section(large), "10.7.0.0/24", "lists the other 3")
}

func TestUpdatesHeadingNamesWhatWasRead(t *testing.T) {
	r := home("immich")
	r.Updates[0].Security = new(0)
	wantAll(t, written(t, r), "Updates available on pve1</h2>")
	r.Updates[0].Updates = new(0)
	wantAll(t, written(t, r), "No updates are listed on pve1</h2>")
}
