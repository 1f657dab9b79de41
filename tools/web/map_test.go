package web_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/model/uptime"
)

func TestMapSaysWhatRunsWhere(t *testing.T) {
	for guests, wants := range map[int][]string{
		3: {
			"Map 1 node, 3 guests, 10 stacks, 21 services", "database CT 101 · 192.168.1.101", "windows stopped VM 102", "postgres down ✕",
			"Stops 2 wiki.example.com wiki database, observed", "Backup fresh What to do today Back it up. Check the free space. Run as root on pve1: vzdump 101 Needs nas disks, configured", "nas disks, configured, through database", topology.Caveat,
		},
		200: {"database 1 CT 101", "All services postgres down", "wiki-app guest 100 (docker) running 1/1", "167 more, marked on the map"},
	} {
		r := labWith(1, guests)
		page := written(t, r)
		for _, want := range wants {
			if !strings.Contains(told(page), want) {
				t.Errorf("%d guests: the page does not say %q", guests, want)
			}
		}
		for _, item := range r.Topology.Items {
			if item.Link != "" && !strings.Contains(page, `href="`+item.Link+`"`) {
				t.Errorf("%d guests: no link to %s", guests, item.Link)
			}
		}
	}
}

func TestMapLinksEachPortAndSiteOnce(t *testing.T) {
	r := home("unifi")
	r.Topology.Items = []topology.Item{
		{ID: "guest/101", Kind: topology.LXC, Address: "10.0.0.2"},
		{ID: "stack", Parent: "guest/101", Kind: topology.Stack, Name: "unifi"},
		{ID: "app", Parent: "stack", Kind: topology.Service, Name: "unifi-app", State: topology.Up, Link: "http://10.0.0.2"},
		{ID: "site", Parent: "app", Kind: topology.Site, State: topology.Down, Link: "https://wifi"},
	}
	r.Sites = []uptime.Row{{URL: "https://wifi", State: uptime.Down}, {URL: "https://10.0.0.2:8443", State: uptime.NeverUp}}
	r.Stacks = []judge.ReportStack{{Stack: description.Stack{Name: "unifi"}, Where: model.Where{Guest: 101}, Services: []judge.ServiceRow{{Name: "app", Container: "unifi-app"}}}}
	for _, link := range []string{"http://10.0.0.2", "https://10.0.0.2:8443", "https://wifi"} {
		r.Services = append(r.Services, servicelist.Row{Subject: "guest/101", Name: "unifi-app", State: services.Running, Link: link})
	}
	if text := told(written(t, r)); !strings.Contains(text, " app :8443 never up wifi down :80 ✕") {
		t.Error(text)
	}
}

var hostileNames = []string{
	`"><img src=x onerror=alert(1)>`, `</style><script>alert(1)</script>`, `")] --> x; click n1 "//example.com"`, "```", "`**a**` _b_ [c](d)",
	`%%{init: {"theme": "forest"}}%%`, "direction TB", "end", "fa:fa-car", "$$x^2$$", "#60;b#62; &lt;", `a\nb`, "www.example.com", "1. a", "---",
	"style a:#b;", "classDef", "ﬂ°°60¶ß", "Büro 写真",
}

func TestNamesOnTheMapStayText(t *testing.T) {
	markup := regexp.MustCompile(`<[a-z/!][^\s>]*|(href|class|id)="[^"]*"`)
	want := markup.FindAllString(written(t, renamed(labWith(1, 3), "plain")), -1)
	for _, name := range hostileNames {
		page := written(t, renamed(labWith(1, 3), name))
		if !slices.Equal(markup.FindAllString(page, -1), want) || !strings.Contains(told(page), "CT 101 · "+name) || strings.Contains(page, "ZgotmplZ") {
			t.Errorf("%q is not shown as text", name)
		}
	}
}

// mapHelpers find a tile's button, and list the tiles with a visible mark.
const mapHelpers = `(window.button = name => [...document.querySelectorAll(".face button")].find(b => b.textContent == name),
	window.dependent = "stops, .marks .may-fail, .marks .survives",
	window.marked = kind => [...document.querySelectorAll(".marks ." + kind)].filter(m => m.offsetWidth).map(m => m.closest(".face").querySelector("button").textContent),
	window.selection = () => [document.querySelector(":popover-open")?.ariaLabel, marked("needed"), marked(dependent)].join("|"))`

func (b *tab) openMap(url string) {
	b.eval(`window.isLeft = true`)
	b.call("Page.navigate", fmt.Sprintf(`{"url":%q}`, url))
	b.await(`!window.isLeft && document.readyState == "complete" && document.querySelector(".map")`)
	b.eval(mapHelpers)
}

func (b *tab) openReport(r *judge.Report) { b.openMap(saved(b.t, r)) }

func (b *tab) press(key string, code int, text string) {
	for _, event := range []string{"keyDown", "keyUp"} {
		b.call("Input.dispatchKeyEvent", fmt.Sprintf(`{"type":%q,"key":%q,"windowsVirtualKeyCode":%d,"text":%q}`, event, key, code, text))
	}
}

func (b *tab) tap(element string) {
	b.eval(`new Promise(drawn => (` + element + `.scrollIntoView(), requestAnimationFrame(() => requestAnimationFrame(drawn))))`)
	point := b.eval(`(r => JSON.stringify({x: r.x + r.width / 2, y: r.y + r.height / 2}))(` + element + `.getBoundingClientRect())`)
	b.call("Input.dispatchTouchEvent", `{"type":"touchStart","touchPoints":[`+point+`]}`)
	b.call("Input.dispatchTouchEvent", `{"type":"touchEnd","touchPoints":[]}`)
}

func TestMapInABrowser(t *testing.T) {
	b := newTab(t)
	b.emulate(1280, "light")
	b.openReport(labWith(1, 3))
	b.expect(`[document.scripts.length, selection()]`, "0,||")
	b.eval(`button("database").focus()`)
	b.press("Enter", 13, "\r")
	b.expect(`selection()`, "database|nas|wiki")
	b.press("Tab", 9, "")
	b.expect(`document.activeElement.ariaLabel`, "Close")
	b.press("Escape", 27, "")
	b.expect(`[selection(), document.activeElement.textContent]`, "||,database")

	b.emulate(390, "dark")
	b.tap(`button("wiki")`)
	b.await(`selection() == "wiki|postgres,nas|traefik"`)
	b.tap(`button("nas")`)
	b.await(`selection() == "nas||wiki,database"`)
	b.tap(`document.querySelector(":popover-open .close")`)
	b.await(`selection() == "||"`)

	// While a panel is open, a tap still selects what was under the finger.
	for _, width := range []int{800, 1280} {
		b.emulate(width, "light")
		b.tap(`button("nas")`)
		b.await(`selection().startsWith("nas|")`)
		b.tap(`button("windows")`)
		b.await(`selection().startsWith("windows|")`)
		// A tap closes one panel before it opens the next, so nothing may move at that moment.
		b.expect(`(() => {
			const place = () => button("windows").getBoundingClientRect().x, before = place();
			document.querySelector(":popover-open").hidePopover();
			return place() - before})()`, "0")
	}

	for _, r := range []*judge.Report{renamed(labWith(2, 4), strings.Repeat("x", 64)), labWith(6, 200)} {
		b.openReport(r)
		b.eval(`document.querySelector(".cards button").click()`)
		for _, width := range []int{320, 1280} {
			b.emulate(width, "light")
			b.expect(`[":root", ":popover-open"].map(s => document.querySelector(s)).map(e => e.scrollWidth - e.clientWidth)`, "0,0")
		}
	}
	b.expect(`marked(dependent).length`, "197")
	b.expect(`(button("guest197").click(), selection())`, "guest197|local|docker")

	// On the live page, a selection outlasts a scan that removes a guest before it.
	m := newMonitored(t, 1)
	m.watch(time.Minute)
	m.results <- labWith(1, 4)
	b.openMap(fmt.Sprintf("http://phone:%s@%s/", m.token, m.address))
	b.eval(`button("guest3").click()`)
	next := labWith(1, 4)
	next.Topology.Items = slices.DeleteFunc(next.Topology.Items, func(item topology.Item) bool { return item.Name == "windows" })
	m.results <- detailed(next)
	m.door.Expire("")
	b.await(`document.dispatchEvent(new Event("visibilitychange")) && !button("windows")`)
	b.expect(`selection()`, "guest3|local|traefik,app3")
}

// meshed is a model in which each guest needs all earlier ones.
func meshed(guests int) topology.Model {
	m := topology.Model{Items: []topology.Item{{ID: "pve", Kind: topology.Node, Name: "pve"}}}
	for i := range guests {
		id := topology.ID(fmt.Sprint(i))
		for _, server := range m.Items[1:] {
			m.Dependencies = append(m.Dependencies, topology.Dependency{Client: id, Server: server.ID, Role: topology.Peer})
		}
		m.Items = append(m.Items, topology.Item{ID: id, Parent: "pve", Kind: topology.LXC})
	}
	return m
}

func TestMermaidDrawsLessOfALargeLab(t *testing.T) {
	for want, model := range map[string]topology.Model{
		`n2 -.->|"database"| n3`:  labWith(1, 3).Topology,
		`n33 -->|"service"| n32`:  meshed(32), // 496 edges
		"33 guests":               meshed(33),
		"200 guests, 199 running": labWith(1, 200).Topology,
		"60 guests, 59 running":   renamed(labWith(1, 60), strings.Repeat("|", 250)).Topology,
		"too many machines":       labWith(600, 1200).Topology,
	} {
		if got := model.Mermaid(); !strings.Contains(got, want) {
			t.Errorf("no %q in:\n%.2000s", want, got)
		}
	}
}

func TestMermaidWithTheRealRenderer(t *testing.T) {
	const variable = "PVELENS_TEST_MERMAID"
	testbed.Needs(t, testbed.Unpacked(variable))
	b := newTab(t)
	library, err := os.ReadFile(filepath.Join(os.Getenv(variable), "mermaid.min.js"))
	if err != nil {
		t.Fatal(err)
	}
	quoted := func(text string) string {
		out, _ := json.Marshal(text)
		return string(out)
	}
	source := func(m topology.Model) string {
		return quoted(strings.TrimPrefix(strings.Split(m.Mermaid(), "```")[1], "mermaid\n"))
	}
	b.call("Runtime.evaluate", `{"expression":`+quoted(string(library))+`}`)
	for _, m := range []topology.Model{meshed(32), meshed(33), labWith(6, 200).Topology} {
		b.expect(`mermaid.parse(`+source(m)+`).then(() => "valid", String)`, "valid")
	}

	m := labWith(1, 3).Topology
	for i, name := range hostileNames {
		id := topology.ID(name)
		m.Items = append(m.Items,
			topology.Item{ID: id, Parent: "/pve1", Kind: topology.LXC, VMID: i, Name: name},
			topology.Item{ID: id + "/app", Parent: id, Kind: topology.Service, Name: name})
	}
	b.expect(`mermaid.render("lab", `+source(m)+`).then(r => (document.body.innerHTML = r.svg, "drawn"), String)`, "drawn")
	b.expect(`document.querySelectorAll("a, img, script, math, em, strong, .fa").length`, "0")
	text := b.eval(`[...document.querySelectorAll(".node")].map(box => box.textContent).join("\n").replaceAll("\u2060", "")`)
	for i, name := range hostileNames {
		if !strings.Contains(text, fmt.Sprintf("%sCT %d%[1]s", name, i)) {
			t.Errorf("%q is not shown as it is: %q", name, text)
		}
	}
}

func TestMapShowsFreeSpaceGuessesAndStrandedGuests(t *testing.T) {
	r := home("unifi")
	r.Topology.Items = []topology.Item{
		{ID: "disk", Kind: topology.Storage, Name: "disk", DiskBytes: 252 << 30, FreeBytes: new(int64(48 << 30)), UsedRatio: new(0.47)},
		{ID: "guest/101", Kind: topology.LXC, VMID: 101, Name: "lost", State: topology.Unknown, ManualStart: true},
		{ID: "app", Parent: "guest/101", Kind: topology.Service, Name: "app", Address: "10.0.0.225"},
		{ID: "db", Parent: "guest/101", Kind: topology.Service, Name: "db"},
	}
	r.Topology.Dependencies = []topology.Dependency{{Client: "app", Server: "db", Role: topology.Database, Source: topology.Inferred}}
	text := strings.Join(strings.Fields(told(written(t, detailed(r)))), " ")
	for _, want := range []string{"47% · 48 GiB free", "lost state unknown CT 101", "does not start at boot", "app 10.0.0.225", "possible database, inferred"} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in %s", want, text)
		}
	}
}

func TestAContainerWithItsOwnAddressShowsItOnce(t *testing.T) {
	r := home("unifi")
	r.Topology.Items = []topology.Item{
		{ID: "guest/101", Kind: topology.LXC, Address: "10.0.0.2"},
		{ID: "app", Parent: "guest/101", Kind: topology.Service, Name: "app", State: topology.Up, Address: "10.0.0.60", Link: "http://10.0.0.60:8080"},
	}
	wantAll(t, told(written(t, r)), " app 10.0.0.60 :8080 ✕")
}
