package web_test

import (
	"fmt"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
)

// readerHelpers remember where the reader is, and say whether nothing covers an element.
const readerHelpers = `(window.one = s => document.querySelector(s),
	window.place = () => JSON.stringify([scrollY, ...[".map", "#guests", "#stacks"].map(s => one(s)?.getBoundingClientRect())]),
	window.uncovered = e => (r => [r.left + 4, r.right - 4].every(x => e.contains(document.elementFromPoint(x, r.y + r.height / 2))))(e.getBoundingClientRect()),
	window.drawn = () => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done))))`

// openLive shows a scan beside the monitor's sites.
func (b *tab) openLive(m *monitored, r *judge.Report) {
	m.results <- r
	m.door.Expire("")
	m.get("/summary.json") // waits for the scan
	b.openMap(fmt.Sprintf("http://phone:%s@%s/", m.token, m.address))
	b.eval(readerHelpers)
}

func (b *tab) click(element string) {
	point := b.eval(`drawn().then(() => (r => '"x":' + (r.x + r.width / 2) + ',"y":' + (r.y + r.height / 2))(` + element + `.getBoundingClientRect()))`)
	for _, event := range []string{"mousePressed", "mouseReleased"} {
		b.call("Input.dispatchMouseEvent", fmt.Sprintf(`{"type":%q,"button":"left","clickCount":1,%s}`, event, point))
	}
	b.eval(`drawn()`)
}

func TestASelectionKeepsTheReadersPlace(t *testing.T) {
	b, m := newTab(t), newMonitored(t, 1)
	m.watch(time.Minute)
	b.openLive(m, scanned(t, scenarios.Cluster(t, "usual-homelab")))
	const row, tile = `[...document.querySelectorAll(".guests button")].find(b => b.textContent == "CT 107 (docker)")`, `button("paperless")`
	for _, s := range []screen{{390, 664, "light"}, {768, 1024, "light"}, {1024, 768, "light"}, {1366, 768, "light"}} {
		b.resize(s)
		for element, y := range map[string]int{row: s.height - 80, tile: 100} {
			expect := func(what, condition string) {
				t.Helper()
				if got := b.eval(`drawn().then(() => ` + condition + `)`); got != "true" {
					t.Errorf("%d wide, %s: %s (%s)", s.width, element, what, got)
				}
			}
			b.eval(fmt.Sprintf(`(window.chosen = %s, scrollBy(0, chosen.getBoundingClientRect().top - %d), window.before = place())`, element, y))
			b.click("chosen")
			expect("selecting moves the page", `!!one(":popover-open") && place() == before`)
			expect("the panel covers the selection", `uncovered(chosen.closest("tr") ?? chosen)`)
			b.eval(`(window.corner = one(":popover-open").offsetTop, one(":popover-open .close").focus(), one(":popover-open").scrollTop = 1e4, scrollBy(0, 500))`)
			expect("the panel or its button moves", `one(":popover-open").offsetTop == corner && uncovered(one(":popover-open .close"))`)
			b.eval(`scrollBy(0, -500)`)
			b.stroke(escapeKey)
			expect("closing moves the page", `!one(":popover-open") && place() == before`)
		}
	}
}

func TestWhatStopsLooksDifferentFromWhatSurvives(t *testing.T) {
	b := newTab(t)
	b.resize(screen{320, 664, "light"})
	b.openReport(scanned(t, fixtures.HomelabOnline()))
	b.eval(readerHelpers)
	b.eval(`button("pihole").click()`)
	b.expect(`[marked("survives"), marked("stops"), marked("may-fail").length].join("|")`, "pve1,pve2,pve3|pihole-FTL|6")
	b.expect(`drawn().then(() => uncovered(one(":popover-open .impact p")))`, "true")
	b.expect(`(button("proxy").click(), [marked("stops").length, marked("partly").length, marked("survives")].join("|"))`, "8|6|")

	// The guests of a node stop with it, unless they are off already.
	b.expect(`(button("pve2").click(), ["media", "minecraft", "syncthing"].map(name => marked("stops").includes(name)))`, "true,false,false")
	b.eval(`button("proxy").click()`)

	// The legend has every mark, and they differ without their colours. No label is on a name.
	b.eval(`window.look = e => [e.className.replace(/[a-e]\d /g, ""), getComputedStyle(e).borderTopStyle + getComputedStyle(e).borderTopWidth]`)
	b.expect(`new Set([...document.querySelectorAll(".hint i")].map(e => look(e)[1])).size`, "5")
	b.expect(`look(one(".marks .stops.partly"))[1] == look(one(".hint .partly"))[1]`, "true")
	b.expect(`[...document.querySelectorAll(":is(.kind-service, .equipment > *) > .face .marks i")].some(e => getComputedStyle(e, "::after").content != "none")`, "false")
	b.expect(`[...document.querySelectorAll("#updates td:last-child")].every(cell => {
		const word = new Range(), text = cell.firstChild;
		word.setStart(text, text.data.indexOf("needed")), word.setEnd(text, text.data.indexOf("needed") + 6);
		return word.getClientRects().length == 1})`, "true")
}

func TestAPanelHasItsAdvice(t *testing.T) {
	b := newTab(t)
	b.resize(screen{390, 664, "light"})
	b.openReport(scanned(t, fixtures.HomelabOnline()))
	b.eval(readerHelpers)
	b.tap(`button("paperless")`)
	b.await(`one(":popover-open .fix p")`)
	b.expect(`(advice => (advice.scrollIntoView({block: "nearest"}), [uncovered(advice), one("#problems").textContent.includes(advice.textContent)]))(one(":popover-open .fix p"))`, "true,true")
	b.expect(`one(".panel a[href^='#need']")`, "null")
}
