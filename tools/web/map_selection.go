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
	// isOff is that of a client which does not run anyway. It has no mark.
	isOff outcome = "off"
)

// outcomes begins with the worst.
var outcomes = []outcome{stops, mayFail, survives}

func (m *labMap) outcomeOf(step topology.Step) outcome {
	client := m.graph.Item(step.Client)
	switch {
	case m.graph.IsOff(step.Client), step.Effect == topology.Stops && client.Kind == topology.Service && client.State == topology.Down:
		return isOff
	case step.Effect == topology.Stops:
		return stops
	case step.Effect == topology.HasAnother, step.Effect == topology.LosesSite, step.Effect == topology.LosesBackups:
		return survives
	}
	return mayFail
}

// Heading names the outcome in a panel and in the legend.
func (o outcome) Heading() string {
	return map[outcome]string{stops: "Stops", mayFail: "May fail", survives: "Keeps running", isOff: "Not running anyway"}[o]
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
	Outcome outcome
	// Count includes those that the panel leaves out.
	Count int
	// IsFolded keeps a long list from pushing the facts out of a phone's panel. The less important lists
	// after it are folded too.
	IsFolded bool
	// Contents are inside the selected item or one of the clients.
	Sites, Clients, Contents shortList[relation]
}

// A tileMark is visible while the tile with its key is selected. One that is neither needed nor
// has an outcome keeps the surroundings of such a tile from fading. Of both, only the outcome is drawn.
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
func (t *tile) Impact() string {
	return show.Join(" ", overview.ImpactSentence(*t.graph, t.ID), t.uninspected)
}

// relate lists a tile's dependencies in both directions, and marks their tiles.
func (m *labMap) relate(t *tile, key string) {
	t.Key = key
	var needs []relation
	for _, step := range m.graph.Needs(t.ID) {
		m.tileOf[step.Server].mark(key).Needed = true
		needs = append(needs, m.relation(step, step.Server, step.Client))
	}
	t.Needs = distinct(needs)

	isFolded := false
	for _, group := range m.clientsByOutcome(t.ID) {
		isFolded = isFolded || len(group.ids) > unfoldedRelations
		l := loss{Outcome: group.outcome, Count: len(group.ids), IsFolded: isFolded, Sites: m.sitesAmong(group.ids)}
		var clients, contents []relation
		for _, id := range group.ids {
			item := m.graph.Item(id)
			if group.outcome != isOff && m.tileOf[id] != t {
				m.markOutcome(id, key, group.outcome)
			}
			switch step, isClient := group.steps[id]; {
			case item.Kind == topology.Site:
			case isClient:
				clients = append(clients, m.relation(step, id, step.Server))
			default:
				contents = append(contents, relation{Anchor: m.tileOf[id].Anchor, Label: cmp.Or(item.Name, item.Label)})
			}
		}
		l.Clients, l.Contents = shorten(clients, relationsInPanel), shorten(contents, relationsInPanel)
		t.Losses = append(t.Losses, l)
	}
}

// An outcomeGroup is the items that have one outcome. Those without a step are inside something that stops.
type outcomeGroup struct {
	outcome outcome
	ids     []topology.ID
	steps   map[topology.ID]topology.Step
}

// clientsByOutcome puts each item that a loss reaches into one group, the worst first. What stops is
// what [tile.Impact] counts.
func (m *labMap) clientsByOutcome(lost topology.ID) (groups []outcomeGroup) {
	impact, isListed := m.graph.Without(lost), map[topology.ID]bool{}
	for _, o := range append(slices.Clone(outcomes), isOff) {
		group := outcomeGroup{outcome: o, steps: map[topology.ID]topology.Step{}}
		var ids []topology.ID
		for _, step := range impact.Steps {
			if _, hasStep := group.steps[step.Client]; !hasStep && m.outcomeOf(step) == o {
				group.steps[step.Client], ids = step, append(ids, step.Client)
			}
		}
		switch o {
		case stops:
			ids = show.Only(impact.Stopped, func(id topology.ID) bool { return m.graph.Item(id).Kind != topology.Network })
		case mayFail:
			ids = append(ids, show.Only(impact.Affected, func(id topology.ID) bool { return m.graph.Item(id).Kind == topology.Site })...)
		}
		for _, id := range ids {
			if !isListed[id] {
				isListed[id], group.ids = true, append(group.ids, id)
			}
		}
		if group.ids != nil {
			groups = append(groups, group)
		}
	}
	return groups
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
	return relation{m.tileOf[far].Anchor, m.graph.Item(far).Label, show.Join(", ", role, string(step.Source), through, effect)}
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
