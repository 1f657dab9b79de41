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
	diagramGuests = 60
	diagramLines  = 14 // of stacks and services in a box
	diagramName   = 48 // bytes
)

// Mermaid draws the model as a Markdown code block with a caption. It draws less where Mermaid would
// refuse the diagram, and returns "" for an empty model.
func (m Model) Mermaid() string {
	if len(m.Items) == 0 {
		return ""
	}
	guests := len(show.Only(m.Items, func(item Item) bool { return item.Kind.IsGuest() }))
	for _, byNode := range []bool{guests > diagramGuests, true} {
		d := diagram{graph: m.Graph(), byNode: byNode, boxOf: map[ID]string{}, hubOf: map[string]string{}}
		d.draw(m.Dependencies)
		if d.text.Len() < mermaidMaxText && d.edges < mermaidMaxEdges {
			return "```mermaid\n" + d.text.String() + "```\n\n" + show.If(byNode, "The guests are summarised by node. ") +
				"An arrow points to what a machine needs: solid if that is configured, dotted if it was only observed. " +
				"DNS, gateways, quorum, backups and local disks are left out. " + Caveat + "\n"
		}
	}
	return "There are too many machines for a diagram. The HTML report has the whole map.\n"
}

// A diagram has a box for each machine, and a frame around each node and its guests.
type diagram struct {
	graph        Graph
	byNode       bool
	boxOf        map[ID]string
	hubOf        map[string]string // the box that one of a box's arrows points to
	text         strings.Builder
	boxes, edges int
}

func (d *diagram) line(parts ...string) { d.text.WriteString(strings.Join(parts, "") + "\n") }

func (d *diagram) draw(dependencies []Dependency) {
	d.line(`%%{init: {"flowchart": {"nodeSpacing": 32, "rankSpacing": 48, "padding": 10, "wrappingWidth": 280}}}%%`)
	d.line("flowchart LR")
	for _, item := range d.graph.Children("") {
		for _, member := range d.members(item) {
			d.number(member)
		}
	}
	arrows := d.arrows(dependencies)
	for _, item := range d.graph.Children("") {
		if members := d.members(item); len(members) > 1 {
			d.frame(item, members)
		} else {
			d.box(item)
		}
	}
	for _, arrow := range arrows {
		d.line(arrow)
		d.edges++
	}
	// The fills are translucent, to suit both light and dark pages.
	d.line("classDef frame fill:#8899aa14,stroke:#8899aa")
	d.line("classDef box fill:#4d86e022,stroke:#4d86e0")
	d.line("classDef idle fill:#8899aa11,stroke:#8899aa,stroke-dasharray:4 4")
	d.line("classDef failing fill:#e0453a22,stroke:#e0453a,stroke-width:3px")
}

// members returns an item, and the guests in it that get a box.
func (d *diagram) members(item *Item) []*Item {
	if d.byNode {
		return []*Item{item}
	}
	return append([]*Item{item}, d.guests(item)...)
}

// number names an item's box, and lets it stand for the item's contents.
func (d *diagram) number(item *Item) {
	d.boxes++
	for _, id := range d.graph.Subtree(item.ID) {
		d.boxOf[id] = fmt.Sprint("n", d.boxes)
	}
}

// frame puts boxes with the same hub next to each other, so that fewer arrows cross a box. It joins
// those without arrows by invisible edges, or Mermaid would put them all in one column.
func (d *diagram) frame(node *Item, members []*Item) {
	name := d.boxOf[node.ID] + "frame"
	d.line("subgraph ", name, `["`, boxTitle(node), `"]`)
	d.line("  direction LR")
	hub := func(item *Item) string { return d.hubOf[d.boxOf[item.ID]] }
	show.Sort(members, func(a, b *Item) int { return cmp.Compare(hub(a), hub(b)) })
	for i, member := range members {
		d.box(member)
		if i%2 == 1 && hub(member) == "" {
			d.line("  ", d.boxOf[members[i-1].ID], " ~~~ ", d.boxOf[member.ID])
			d.edges++
		}
	}
	d.line("end")
	d.line("class ", name, " frame")
}

var kindNames = map[Kind]string{Node: "node", DockerHost: "Docker host", Storage: "storage", Device: "other machine"}

func (d *diagram) box(item *Item) {
	kind := kindNames[item.Kind]
	if item.Kind.IsGuest() {
		kind = show.Guest(string(item.Kind), item.VMID, "")
	}
	label := show.Join("<br>", boxTitle(item), show.Join(" · ", kind, mermaidText(item.Address)), d.contents(item))
	shape := `("` + label + `")`
	if item.Kind == Storage {
		shape = "[" + shape + "]"
	}
	class := "box"
	switch {
	case item.State == Stopped || item.State == Unknown:
		class = "idle"
	case isFailing(item) || slices.ContainsFunc(d.workloads(item), isFailing):
		class = "failing"
	}
	d.line("  ", d.boxOf[item.ID], shape, ":::", class)
}

func isFailing(item *Item) bool { return item.State == Down || item.State == Degraded }

// workloads returns the stacks and services directly in an item, beginning with those that fail.
func (d *diagram) workloads(item *Item) []*Item {
	all := show.Only(d.graph.Children(item.ID), func(child *Item) bool { return child.Kind == Stack || child.Kind == Service })
	failing := show.Only(all, isFailing)
	return append(failing, slices.DeleteFunc(all, isFailing)...)
}

func (d *diagram) guests(item *Item) []*Item {
	return show.Only(d.graph.Children(item.ID), func(child *Item) bool { return child.Kind.IsGuest() })
}

// contents lists what is in an item and has no box of its own.
func (d *diagram) contents(item *Item) string {
	var lines []string
	if guests := d.guests(item); d.byNode && len(guests) > 0 {
		running := len(show.Only(guests, func(guest *Item) bool { return guest.State == Up }))
		lines = append(lines, show.Many(len(guests), "guest")+show.If(running > 0, fmt.Sprintf(", %d running", running)))
	}
	for _, workload := range d.workloads(item) {
		line := mermaidText(workload.Name) + stateNote(workload)
		names := show.Each(d.workloads(workload), func(s *Item) string { return mermaidText(strings.TrimPrefix(s.Name, workload.Name+"-")) })
		if services := show.Few(names); services != mermaidText(workload.Name) {
			line = show.Join(": ", line, services)
		}
		lines = append(lines, line)
	}
	if more := len(lines) - diagramLines; more > 1 {
		lines = append(lines[:diagramLines], fmt.Sprintf("and %d more", more))
	}
	if item.NotInspected != "" && item.State == Up {
		lines = append(lines, "<i>not fully inspected</i>")
	}
	return strings.Join(lines, "<br>")
}

// arrows returns one arrow for all dependencies between two boxes that are known in the same way.
func (d *diagram) arrows(dependencies []Dependency) (lines []string) {
	type arrow struct{ from, stroke, to string }
	var order []arrow
	roles := map[arrow][]string{}
	for _, dep := range dependencies {
		a := arrow{d.boxOf[dep.Client], show.Either(dep.Source == Observed, "-.->", "-->"), d.boxOf[dep.Server]}
		isLocalDisk := dep.Role == Disks && d.graph.Item(dep.Server).Parent != ""
		if a.from == a.to || slices.Contains([]Role{DNS, Gateway, Quorum, Backups}, dep.Role) || isLocalDisk {
			continue
		}
		if roles[a] == nil {
			order = append(order, a)
		}
		roles[a] = show.AppendOnce(roles[a], string(dep.Role))
	}
	for _, a := range order {
		d.hubOf[a.from], d.hubOf[a.to] = a.to, a.to
		lines = append(lines, fmt.Sprintf(`%s %s|"%s"| %s`, a.from, a.stroke, strings.Join(roles[a], ", "), a.to))
	}
	return lines
}

func boxTitle(item *Item) string {
	return show.Join(" in ", "<b>"+mermaidText(cmp.Or(item.Name, item.Label))+"</b>", mermaidText(item.Cluster)) + stateNote(item)
}

func stateNote(item *Item) string {
	return show.If(item.Shown().Warning() != "", " <i>("+item.Shown().Word()+")</i>")
}

// mermaidSequences puts an invisible word joiner into what Mermaid 11 interprets even after it has
// decoded entities: icons, formulas, line breaks and its own placeholders for entities.
var mermaidSequences = strings.NewReplacer(":fa", ":\u2060fa", "$", "$\u2060", `\`, "\\\u2060", "ﬂ", "ﬂ\u2060", "¶", "¶\u2060")

// mermaidText writes all but the plainest characters as entities, because Mermaid finds directives,
// Markdown and HTML even in a quoted label. That includes spaces, as in "direction TB".
func mermaidText(text string) string {
	var b strings.Builder
	for _, r := range mermaidSequences.Replace(show.Clip(text, diagramName)) {
		if unicode.IsDigit(r) || r == '-' || r == '.' || r <= unicode.MaxASCII && unicode.IsLetter(r) {
			b.WriteRune(r)
		} else {
			fmt.Fprintf(&b, "#%d;", r)
		}
	}
	return b.String()
}
