package web

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/answer/overview"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
)

// Selecting needs no script and no style that depends on the data, so the page's policy can forbid both.
// A tile's panel is a popover, with a class for each digit of the tile's number. Each related tile holds
// a mark with the same classes, and selectionCSS hides every mark that has a digit which the open panel lacks.
const digitPlaces = "abcde"

const (
	relationsInPanel  = 30 // in each list; the map still marks the rest
	unfoldedRelations = 8
)

func selectionKey(number int) string {
	var classes []string
	for _, place := range digitPlaces {
		classes = append(classes, fmt.Sprintf("%c%d", place, number%10))
		number /= 10
	}
	return strings.Join(classes, " ")
}

func selectionCSS() string {
	var selectors []string
	for _, place := range digitPlaces {
		for digit := range 10 {
			selectors = append(selectors, fmt.Sprintf(".map:not(:has(.%c%d:popover-open)) i.%[1]c%[2]d", place, digit))
		}
	}
	return strings.Join(selectors, ",\n") + " { display: none; }\n"
}

// An outcome is what becomes of a client without the selected item. It is also a class in the style.
type outcome string

const (
	stops    outcome = "stops"
	mayFail  outcome = "may-fail"
	survives outcome = "survives"
)

// outcomes begins with the worst.
var outcomes = []outcome{stops, mayFail, survives}

func outcomeOf(effect topology.Effect) outcome {
	switch effect {
	case topology.Stops:
		return stops
	case topology.HasAnother, topology.LosesSite, topology.LosesBackups:
		return survives
	}
	return mayFail
}

// Heading names the outcome in a panel and in the legend.
func (o outcome) Heading() string {
	return map[outcome]string{stops: "Stops", mayFail: "May fail", survives: "Keeps running"}[o]
}

// Outcomes are those of the legend.
func (*labMap) Outcomes() []outcome { return outcomes }

// A selection is what selecting a tile shows, and how the tile looks when others are selected.
type selection struct {
	Key    string
	Losses []loss
	Needs  shortList[relation]
	Marks  []tileMark
}

// A loss is the sites and other clients that have one outcome.
type loss struct {
	Outcome        outcome
	Sites, Clients shortList[relation]
}

// Count includes those that the panel leaves out.
func (l loss) Count() int {
	return len(l.Sites.First) + l.Sites.More + len(l.Clients.First) + l.Clients.More
}

// IsFolded keeps a long list from pushing the facts out of a phone's panel.
func (l loss) IsFolded() bool { return l.Count() > unfoldedRelations }

// A tileMark is visible while the tile with its key is selected. One that is neither needed nor
// has an outcome keeps the surroundings of such a tile from fading.
type tileMark struct {
	Key     string
	Needed  bool
	Outcome outcome
	// IsPartial is set if the outcome is that of a site or service that the tile stands for.
	IsPartial bool
}

// A relation is a line of a panel.
type relation struct {
	Anchor, Label, How string
}

// Impact is the sentence of `pvelens overview NAME`.
func (t *tile) Impact() string { return overview.ImpactSentence(*t.graph, t.ID) }

// relate lists a tile's dependencies in both directions, and marks their tiles.
func (m *labMap) relate(t *tile, key string) {
	t.Key = key
	var needs []relation
	for _, step := range m.graph.Needs(t.ID) {
		m.tileOf[step.Server].mark(key).Needed = true
		needs = append(needs, m.relation(step, step.Server, step.Client))
	}
	t.Needs = distinct(needs)

	impact, isListed := m.graph.Without(t.ID), map[topology.ID]bool{}
	for _, guest := range t.Guests {
		if slices.Contains(impact.Stopped, guest.ID) {
			m.markOutcome(guest.ID, key, stops)
		}
	}
	sites := map[outcome][]topology.ID{stops: impact.Stopped, mayFail: impact.Affected}
	for _, o := range outcomes {
		var clients []relation
		for _, step := range impact.Steps {
			if outcomeOf(step.Effect) != o || isListed[step.Client] {
				continue
			}
			isListed[step.Client] = true
			m.markOutcome(step.Client, key, o)
			if m.graph.Item(step.Client).Kind != topology.Site {
				clients = append(clients, m.relation(step, step.Client, step.Server))
			}
		}
		if l := (loss{o, m.sitesAmong(sites[o]), distinct(clients)}); l.Count() > 0 {
			t.Losses = append(t.Losses, l)
		}
	}
}

// markOutcome must be called with the worst outcomes first.
func (m *labMap) markOutcome(client topology.ID, key string, o outcome) {
	t := m.tileOf[client]
	if mark := t.mark(key); mark.Outcome == "" || mark.Outcome == o && t.ID == client {
		mark.Outcome, mark.IsPartial = o, t.ID != client
	}
}

func (m *labMap) sitesAmong(ids []topology.ID) shortList[relation] {
	var sites []relation
	for _, id := range ids {
		if item := m.graph.Item(id); item.Kind == topology.Site {
			sites = append(sites, relation{Anchor: m.tileOf[id].Anchor, Label: item.Label})
		}
	}
	show.Sort(sites, func(a, b relation) int { return cmp.Compare(a.Label, b.Label) })
	return shorten(sites, relationsInPanel)
}

// mark returns the tile's mark for the key that is being related, and adds it if necessary.
func (t *tile) mark(key string) *tileMark {
	if len(t.Marks) == 0 || t.Marks[len(t.Marks)-1].Key != key {
		t.Marks = append(t.Marks, tileMark{Key: key})
		if t.parent != nil {
			t.parent.mark(key)
		}
	}
	return &t.Marks[len(t.Marks)-1]
}

// relation describes the far end of a step.
func (m *labMap) relation(step topology.Step, far, near topology.ID) relation {
	through := show.If(step.Indirect, "through "+m.graph.Item(near).Name)
	role := show.If(step.Source == topology.Inferred, "possible ") + string(step.Role)
	effect := show.If(step.Effect != topology.Stops && step.Effect != topology.MayFail, string(step.Effect)) // a heading says those
	isOff := show.If(step.Effect != "" && m.graph.IsOff(far), "stopped now")
	return relation{m.tileOf[far].Anchor, m.graph.Item(far).Label, show.Join(", ", role, string(step.Source), through, effect, isOff)}
}

// distinct keeps the first, and so the most direct, relation to each item.
func distinct(relations []relation) shortList[relation] {
	seen := map[string]bool{}
	var kept []relation
	for _, r := range relations {
		if !seen[r.Anchor+r.Label] {
			seen[r.Anchor+r.Label] = true
			kept = append(kept, r)
		}
	}
	return shorten(kept, relationsInPanel)
}
