package topology

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"pvelens/tools/show"
)

// By default, Mermaid refuses a diagram with more characters or edges.
const (
	mermaidMaxText  = 50_000
	mermaidMaxEdges = 500
)

// Beyond these, a diagram is no longer readable.
const (
	diagramGuests  = 60
	diagramColumns = 2
	diagramLines   = 14 // of stacks and services in a box
	diagramName    = 48 // bytes
)

// Mermaid draws the model as a Markdown code block with a caption. It draws less where Mermaid would
// refuse the diagram, and returns "" for an empty model.
func (m Model) Mermaid() string {
	if len(m.Items) == 0 {
		return ""
	}
	guests := len(show.Only(m.Items, func(item Item) bool { return item.Kind.IsGuest() }))
	for _, byNode := range []bool{guests > diagramGuests, true} {
		d := diagram{graph: m.Graph(), byNode: byNode, boxOf: map[ID]string{}, hasArrow: map[string]bool{}}
		d.draw(m.Dependencies)
		if d.text.Len() < mermaidMaxText && d.edges < mermaidMaxEdges {
			return "```mermaid\n" + d.text.String() + "```\n\n" + show.If(byNode, "The guests are summarised by node. ") +
				"An arrow points to what a machine needs: solid if that is configured, dotted if it was only observed. " +
				"DNS, backups and local disks are left out. " + Caveat + "\n"
		}
	}
	return "There are too many machines for a diagram. The HTML report has the whole map.\n"
}

// A diagram has a box for each machine, and a frame around the guests of each node.
type diagram struct {
	graph        Graph
	byNode       bool
	boxOf        map[ID]string
	hasArrow     map[string]bool
	text         strings.Builder
	boxes, edges int
}

func (d *diagram) line(parts ...string) { d.text.WriteString(strings.Join(parts, "") + "\n") }

func (d *diagram) draw(dependencies []Dependency) {
	d.line(`%%{init: {"flowchart": {"nodeSpacing": 16, "rankSpacing": 24, "padding": 10, "wrappingWidth": 280}}}%%`)
	d.line("flowchart LR")
	var frames [][]*Item
	for _, item := range d.graph.Children("") {
		guests := show.Only(d.graph.Children(item.ID), func(child *Item) bool { return child.Kind.IsGuest() })
		if len(guests) == 0 || d.byNode {
			d.box(item)
			continue
		}
		frames = append(frames, guests)
		frame := d.name(item)
		d.line("subgraph ", frame, `["`, show.Join(" · ", boxTitle(item), mermaidText(item.Address)), `"]`)
		d.line("  direction LR")
		for _, guest := range guests {
			d.box(guest)
		}
		d.line("end")
		d.line("class ", frame, " frame")
	}
	d.arrows(dependencies)
	for _, guests := range frames {
		d.rows(guests)
	}
	// The fills are translucent, to suit both light and dark pages.
	d.line("classDef frame fill:#8899aa14,stroke:#8899aa")
	d.line("classDef box fill:#4d86e022,stroke:#4d86e0")
	d.line("classDef idle fill:#8899aa11,stroke:#8899aa,stroke-dasharray:4 4")
	d.line("classDef failing fill:#e0453a22,stroke:#e0453a,stroke-width:3px")
}

// name numbers an item, and lets it stand for its contents.
func (d *diagram) name(item *Item) string {
	d.boxes++
	name := fmt.Sprint("n", d.boxes)
	for _, id := range d.graph.Subtree(item.ID) {
		d.boxOf[id] = name
	}
	return name
}

func (d *diagram) box(item *Item) {
	kind := show.If(item.Kind.IsGuest(), show.Guest(string(item.Kind), item.VMID, ""))
	label := show.Join("<br>", boxTitle(item), show.Join(" · ", kind, mermaidText(item.Address)), d.contents(item))
	shape := `("` + label + `")`
	if item.Kind == Storage {
		shape = "[" + shape + "]"
	}
	class := "box"
	switch {
	case item.State == Stopped || item.State == Unknown:
		class = "idle"
	case slices.ContainsFunc(d.graph.Subtree(item.ID), func(id ID) bool { return d.graph.Item(id).State == Down }):
		class = "failing"
	}
	d.line("  ", d.name(item), shape, ":::", class)
}

// contents lists the stacks and services in a box, and counts its guests.
func (d *diagram) contents(item *Item) string {
	var lines []string
	guests, running := 0, 0
	for _, child := range d.graph.Children(item.ID) {
		switch child.Kind {
		case LXC, VM:
			guests++
			if child.State == Up {
				running++
			}
		case Stack:
			lines = append(lines, mermaidText(child.Name)+" stack"+stateNote(child))
		case Service:
			lines = append(lines, mermaidText(child.Name)+stateNote(child))
		}
	}
	if guests > 0 {
		return show.Many(guests, "guest") + show.If(running > 0, fmt.Sprintf(", %d running", running))
	}
	if more := len(lines) - diagramLines; more > 1 {
		lines = append(lines[:diagramLines], fmt.Sprintf("and %d more", more))
	}
	if item.NotInspected != "" && item.State == Up {
		lines = append(lines, "<i>not fully inspected</i>")
	}
	return strings.Join(lines, "<br>")
}

// arrows draws one arrow for all dependencies between two boxes that are known in the same way.
func (d *diagram) arrows(dependencies []Dependency) {
	type arrow struct{ from, stroke, to string }
	var order []arrow
	roles := map[arrow][]string{}
	for _, dep := range dependencies {
		a := arrow{d.boxOf[dep.Client], show.Either(dep.Source == Observed, "-.->", "-->"), d.boxOf[dep.Server]}
		isLocalDisk := dep.Role == Disks && d.graph.Item(dep.Server).Parent != ""
		if a.from == a.to || dep.Role == DNS || dep.Role == Backups || isLocalDisk {
			continue
		}
		if roles[a] == nil {
			order = append(order, a)
		}
		roles[a] = show.AppendOnce(roles[a], string(dep.Role))
	}
	for _, a := range order {
		d.hasArrow[a.from], d.hasArrow[a.to] = true, true
		d.line(a.from, " ", a.stroke, `|"`, strings.Join(roles[a], ", "), `"| `, a.to)
	}
	d.edges += len(order)
}

// rows joins the guests without arrows by invisible edges. Mermaid would put them all in one column.
func (d *diagram) rows(guests []*Item) {
	names := show.Each(guests, func(guest *Item) string { return d.boxOf[guest.ID] })
	for row := range slices.Chunk(show.Only(names, func(name string) bool { return !d.hasArrow[name] }), diagramColumns) {
		if len(row) > 1 {
			d.line(strings.Join(row, " ~~~ "))
			d.edges += len(row) - 1
		}
	}
}

func boxTitle(item *Item) string {
	return show.Join(" in ", "<b>"+mermaidText(cmp.Or(item.Name, item.Label))+"</b>", mermaidText(item.Cluster)) + stateNote(item)
}

func stateNote(item *Item) string {
	return show.If(item.State != Up && item.State != "", " <i>("+string(item.State)+")</i>")
}

// mermaidText writes all but the plainest characters as entities, because Mermaid finds directives,
// Markdown, HTML, icons and formulas even in a quoted label. That includes spaces, as in "direction TB".
func mermaidText(text string) string {
	var b strings.Builder
	for _, r := range show.Clip(text, diagramName) {
		if unicode.IsDigit(r) || r == '-' || r == '.' || r <= unicode.MaxASCII && unicode.IsLetter(r) {
			b.WriteRune(r)
		} else {
			fmt.Fprintf(&b, "#%d;", r)
		}
	}
	return b.String()
}
