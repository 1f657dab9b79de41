package web_test

import (
	"testing"

	"pvelens/tools/judge"
)

// widths are on both sides of each change of the layout.
var widths = []int{320, 390, 601, 667, 700, 768, 861, 1001, 1200, 1280, 1400, 1920}

// brokenNumbers lists the addresses and ports that are on two lines.
const brokenNumbers = `(() => {
	const broken = [], texts = document.createTreeWalker(document.querySelector("main"), NodeFilter.SHOW_TEXT);
	while (texts.nextNode()) for (const m of texts.currentNode.data.matchAll(/(?<![\w\/.:-])(\d+(\.\d+){3}|\d{2,5})\b/g)) {
		const range = new Range();
		range.setStart(texts.currentNode, m.index), range.setEnd(texts.currentNode, m.index + m[0].length);
		if (new Set([...range.getClientRects()].map(r => r.top)).size > 1) broken.push(m[0] + " in " + texts.currentNode.parentNode.closest("section")?.id);
	}
	return broken})()`

func TestThePageFitsEveryWidth(t *testing.T) {
	b := newTab(t)
	for name, sc := range usualPages(t) {
		b.checkWidths(name, scanned(t, sc))
	}
}

func (b *tab) checkWidths(name string, r *judge.Report) {
	b.openReport(r)
	for _, width := range widths {
		b.emulate(width, "light")
		for fault, expression := range map[string]string{
			"clips":   `[...document.querySelectorAll(".grid li")].filter(e => e.scrollWidth > e.clientWidth).map(e => e.textContent)`,
			"breaks":  brokenNumbers,
			"scrolls": `(document.documentElement.scrollWidth > innerWidth ? "sideways" : "")`,
		} {
			if got := b.eval(`"got " + ` + expression); got != "got " {
				b.t.Errorf("%s, %d wide, %s: %.200s", name, width, fault, got)
			}
		}
	}
}
