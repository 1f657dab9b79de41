package web_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/tests/harness"
)

type browser interface {
	openMap(url string)
	resize(screen)
	eval(expression string) string
	stroke(key)
	picture() []byte
}

// A screen is what a browser leaves for the page.
type screen struct {
	width, height int
	scheme        string
}

var screens = []screen{{390, 664, "dark"}, {1280, 720, "light"}, {390, 664, "light"}, {1440, 900, "dark"}}

type key struct {
	name            string
	code            int
	text, webDriver string
}

var tabKey, enterKey, escapeKey = key{"Tab", 9, "", "\ue004"}, key{"Enter", 13, "\r", "\ue006"}, key{"Escape", 27, "", "\ue00c"}

// picturesVariable names the directory for screenshots, which `go test -artifacts` keeps.
const picturesVariable = "PVELENS_TEST_PICTURES"

// A visit reads one page on one screen.
type visit struct {
	browser
	t    *testing.T
	name string
}

// check evaluates a condition once the page is drawn. An element is seen if nothing covers its start, and
// clear if all of it is on the screen beside the panel.
func (v visit) check(condition string) {
	v.t.Helper()
	got := v.eval(`new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn))).then(() => {
		const one = s => document.querySelector(s), all = s => [...document.querySelectorAll(s)], fits = e => e.scrollWidth <= e.clientWidth;
		const seen = e => (r => e.contains(document.elementFromPoint(r.x + 8, r.y + 8)))(e.getBoundingClientRect());
		const clear = e => ((r, p) => r.top >= 0 && r.bottom <= innerHeight && (r.bottom <= p.top || r.top >= p.bottom || r.right <= p.left))(
			e.getBoundingClientRect(), one(":popover-open").getBoundingClientRect());
		return ` + condition + `}).catch(String)`)
	if got != "true" {
		v.t.Errorf("%s: %s is %s", v.name, condition, got)
	}
}

func (v visit) activate(selector string) {
	v.eval(fmt.Sprintf(`[...document.querySelectorAll(%q)].at(-1).focus()`, selector))
	v.stroke(enterKey)
}

func (v visit) keep(what string) {
	if folder := os.Getenv(picturesVariable); folder != "" {
		if err := os.WriteFile(filepath.Join(folder, v.name+"-"+what+".png"), v.picture(), 0o600); err != nil {
			v.t.Fatal(err)
		}
	}
}

// withoutApps names the page whose guests run no application, so that its map comes first.
const withoutApps = "3"

// tour uses only the keyboard.
func (v visit) tour(url string, s screen) {
	v.resize(s)
	v.openMap(url)
	ground := map[string]string{"light": "rgb(255, 255, 255)", "dark": "rgb(20, 23, 26)"}[s.scheme]
	v.check(fmt.Sprintf(`innerWidth == %d && innerHeight == %d && getComputedStyle(one(":root")).backgroundColor == %q`, s.width, s.height, ground))
	v.check(`scrollY == 0 && [one("h1"), ...all(".outage, .casualties > *"), one(".need h3")].every(seen) && fits(one(":root"))`)
	first := ".apps li"
	if strings.HasPrefix(v.name, withoutApps) {
		first = ".area button"
	}
	v.check(`seen(one("` + first + `")) || innerWidth < 700 && all(".casualties > *").length > 6`) // a phone cannot show it all
	v.check(`all("#problems > .need > summary h3, .casualties > *").every(fits)`)
	v.check(`performance.getEntriesByType("resource").every(r => r.name.includes(location.host || "none")) && document.scripts.length == all(".live").length`)
	v.keep("first")

	v.activate("#problems > .need:first-child > summary")
	v.check(`seen(one("#need1"))`)
	v.eval(`location.hash = [...document.querySelectorAll(".case")].at(-1).id`)
	v.check(`seen(one(":target")) && fits(one(":root"))`)
	v.keep("problems")

	for _, section := range []string{"addresses", "guests", "stacks"} {
		v.activate(`nav a[href="#` + section + `"]`)
		v.check(`seen(one("#` + section + ` h2")) && seen(one("nav"))`)
		v.keep(section)
	}
	v.stroke(tabKey)
	v.stroke(enterKey)
	v.check(`one(":popover-open h3").textContent.startsWith("Stack " + one(".stacks button").textContent) && seen(one(":popover-open h3"))`)
	v.stroke(escapeKey)
	v.check(`!one(":popover-open") && document.activeElement == one(".stacks button")`)
	v.check(`(top => (one("nav a").focus(), scrollY == top))(scrollY)`)

	v.activate(".cards > :first-child > .face button")
	v.check(`one(":popover-open dl").innerText.includes("Address") && fits(one(":popover-open"))`)
	v.keep("guest")
	v.stroke(escapeKey)

	// The panel leaves the selected tile in sight wherever that was, and each marked one can be scrolled to.
	// A browser without scroll timelines has it at the bottom of a narrow screen, rather than move the page.
	v.eval(`Promise.resolve().then(() => {
		const last = [...document.querySelectorAll(".cards > .tile > .face button")].at(-1);
		last.focus(), scrollBy(0, last.getBoundingClientRect().bottom - innerHeight + 10)})`)
	v.stroke(enterKey)
	v.check(`one(".tile > :popover-open") && (clear(one(".tile:has(> :popover-open) > .face button")) || innerWidth < 1200 && !CSS.supports("timeline-scope: --a"))`)
	v.keep("last")
	v.check(`all(".marks :is(.needed, .stops, .may-fail, .survives)").filter(m => m.offsetWidth).every(m => (m.scrollIntoView({block: "center"}), clear(m)))`)
}

func saved(t *testing.T, r *judge.Report) (url string) {
	file := filepath.Join(t.TempDir(), "report.html")
	if err := os.WriteFile(file, []byte(written(t, r)), 0o600); err != nil {
		t.Fatal(err)
	}
	return "file://" + file
}

func TestUsualHomelabOnAPhone(t *testing.T) {
	t.Parallel()
	testbed.Slow(t)
	if testbed.Isolated(t) {
		visit{newTab(t), t, "usual"}.tour(saved(t, withWarnings(scanned(t, usualHomelab(t)))), screens[0])
	}
}

func TestEveryScreenInChromium(t *testing.T) {
	tourEveryScreen(t, func() browser { return newTab(t) })
}

func TestEveryScreenInFirefox(t *testing.T) {
	tourEveryScreen(t, func() browser { return newFirefox(t) })
}

func tourEveryScreen(t *testing.T, start func() browser) {
	testbed.Exhaustive(t)
	if !testbed.Isolated(t, picturesVariable+"="+t.ArtifactDir()) {
		return
	}
	b, usual := start(), withWarnings(scanned(t, usualHomelab(t)))
	m := withNight(t, 20, "postgres is not running")
	m.finishScan(t, usual, usual.Sentence)
	for name, url := range map[string]string{
		withoutApps: saved(t, labWith(1, 3)),
		"20":        saved(t, scanned(t, fixtures.Homelab())),
		"200":       saved(t, scanned(t, harness.Generate(harness.Size{Nodes: 4, Guests: 200}))),
		"usual":     saved(t, usual),
		"live":      fmt.Sprintf("http://phone:%s@%s/", m.token, m.address),
	} {
		for i, s := range screens {
			visit{b, t, fmt.Sprint(name, "-", s.width, s.scheme)}.tour(fmt.Sprint(url, "?visit=", i), s)
		}
	}
}
