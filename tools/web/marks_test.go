package web_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/recordings"
	"pvelens/tools/judge"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
)

// usualPages are those of two real nodes, and of the demo with its cluster.
func usualPages(t *testing.T) map[string]fixtures.Scenario {
	return map[string]fixtures.Scenario{
		"usual":    scenarios.Cluster(t, "usual-homelab"),
		"replicas": recordings.Open(t, "replicas-and-one-offs"),
		"demo":     fixtures.HomelabOnline(),
	}
}

// markHelpers open an item's panel, and list the items whose tiles have a visible mark.
const markHelpers = `(window.select = label => [...document.querySelectorAll(".panel")].find(p => p.ariaLabel == label).showPopover(),
	window.labelsOf = mark => [...document.querySelectorAll(".marks " + mark)].filter(m => m.offsetWidth).map(m => m.closest(".tile").querySelector(".panel").ariaLabel))`

func TestWhatStopsIsMarkedAndCounted(t *testing.T) {
	b := newTab(t)
	for _, sc := range usualPages(t) {
		b.compareMarks(scanned(t, sc))
	}
}

var numberInTally = regexp.MustCompile(`(?:^|, | and )(\d+) `)

// compareMarks selects each machine, storage and stack.
func (b *tab) compareMarks(r *judge.Report) {
	b.openReport(r)
	b.eval(markHelpers)
	graph := r.Topology.Graph()
	for _, item := range r.Topology.Items {
		isAmbiguous := len(show.Only(r.Topology.Items, func(other topology.Item) bool { return other.Label == item.Label })) > 1
		if isAmbiguous || slices.Contains([]topology.Kind{topology.Site, topology.Service, topology.Network}, item.Kind) {
			continue
		}
		var want []string
		for _, stopped := range show.Each(graph.Without(item.ID).Stopped, graph.Item) {
			if stopped.Kind != topology.Site && stopped.Kind != topology.Network {
				want = append(want, stopped.Label)
			}
		}
		slices.Sort(want)
		b.expect(fmt.Sprintf(`(select(%q), labelsOf(".stops:not(.partly)").sort().join("|"))`, item.Label), strings.Join(want, "|"))
		b.expect(`labelsOf(".needed:is(.survives, .may-fail, .stops)")`, "")

		sentence, total := b.eval(`document.querySelector(":popover-open .impact p").textContent`), 0
		if tally, _, hasAny := strings.Cut(strings.TrimPrefix(sentence, "Without "+item.Label), " would stop."); hasAny {
			for _, m := range numberInTally.FindAllStringSubmatch(regexp.MustCompile(`\(.*?\)`).ReplaceAllString(tally, ""), -1) {
				n, _ := strconv.Atoi(m[1])
				total += n
			}
		}
		if got := b.eval(`document.querySelector(":popover-open .stops summary small")?.textContent ?? 0`); got != strconv.Itoa(total) {
			b.t.Errorf("%q is above Stops %s", sentence, got)
		}
	}
}

func TestAProblemDoesNotLookLikeAMark(t *testing.T) {
	b := newTab(t)
	b.openReport(labWith(1, 3))
	const border = `getComputedStyle(button(%q).closest(".tile")).borderTopColor`
	same := fmt.Sprintf(border+" == "+border, "database", "docker")
	b.expect(same, "false")
	b.expect(`(button("traefik").click(), `+same+`)`, "true")
}

func TestWhatStopsIsFoldedOnlyWithoutRoom(t *testing.T) {
	b := newTab(t)
	b.openReport(scanned(t, scenarios.Cluster(t, "usual-homelab")))
	b.eval(markHelpers)
	b.eval(`select("VM 110 (docker)")`)
	const shown = `[...document.querySelectorAll(":popover-open details")].filter(d => d.lastChild.checkVisibility()).map(d => d.className)`
	b.emulate(1280, "light")
	b.expect(shown, "stops")
	b.emulate(390, "light")
	b.expect(shown, "")
}
