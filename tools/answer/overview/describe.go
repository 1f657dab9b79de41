package overview

import (
	"cmp"
	"fmt"

	"pvelens/tools/judge"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
)

// A Query says what to describe. Without a subject, that is everything.
type Query struct {
	Subject  string
	Detailed bool
	Skipped  []judge.SkippedChecks
	// Fits reports whether a report needs no further summarising.
	Fits func(show.Tabler) bool
}

// A depth is the smallest kind of thing that a report lists.
type depth int

const (
	byService depth = iota
	byGuest
	byNode
)

type view struct {
	topology.Graph
	Query
	model      topology.Model
	subject    *topology.Item // or nil
	depth      depth
	hasOneNode bool
	// shown holds the subject, its contents and what it runs in.
	shown                    map[topology.ID]bool
	stackNeeds, stackGuesses map[topology.ID][]string
}

// Describe returns the most detailed report that fits.
func Describe(model topology.Model, q Query) (*Report, error) {
	v := &view{Graph: model.Graph(), Query: q, model: model, shown: map[topology.ID]bool{}}
	v.hasOneNode = len(show.Only(v.Children(""), func(item *topology.Item) bool { return item.Kind == topology.Node })) == 1
	root, coarsest, notes := topology.ID(""), byNode, []string{topology.Caveat}
	if q.Subject != "" {
		matches, err := v.find(q.Subject)
		if err != nil {
			return nil, err
		}
		v.subject, root, coarsest = matches[0], matches[0].ID, byGuest
		notes = append(notes, v.blindSpots()...)
		if len(matches) > 1 {
			notes = append(notes, "Other subjects of that name: "+show.Few(idsOf(matches[1:]))+".")
		}
		for item := v.subject; item != nil && item.Kind != topology.Storage && !isMachine(item); item = v.Item(item.Parent) {
			v.shown[item.Parent] = true
		}
	}
	for _, id := range v.Subtree(root) {
		v.shown[id] = true
	}
	r := v.report()
	for v.depth < coarsest && !q.Fits(r) {
		v.depth++
		r = v.report()
	}
	if v.subject == nil {
		notes = append(notes, v.problemNotes(r)...)
	}
	if r.Notes = notes; v.depth > byService {
		r.Notes = append(notes, "This is a summary. For more, give a node, guest or stack as the subject, or ask for details.")
	}
	return r, nil
}

func isMachine(item *topology.Item) bool {
	return item.Kind.IsGuest() || item.Parent == "" && item.Kind != topology.Storage
}

func (v *view) report() *Report {
	r := &Report{OpenProblems: v.model.Problems, Skipped: v.Skipped, Dependencies: v.group(v.innerSteps(), false)}
	var unread []*topology.Item // also outside the subject, which any of them may need
	for _, item := range show.Each(v.Subtree("")[1:], v.Item) {
		if item.NotInspected != "" {
			unread = append(unread, item)
		}
		switch {
		case !v.shown[item.ID]:
		case item.Kind == topology.Device && item.State == "" && item.Address == "" && v.Children(item.ID) == nil: // its clients name it
		case item.Kind == topology.Storage && (v.depth < byNode || item.Parent == "" || v.hasOneNode):
			r.Storages = append(r.Storages, storage{item.Name, v.nodeOf(item), item.Detail, item.State, spaceOf(item), item.Problems, item.Shown()})
		case isMachine(item) && (v.depth < byNode || item.Parent == ""):
			r.Machines = append(r.Machines, v.machine(item))
		}
	}
	for reason, items := range show.Groups(unread, func(item *topology.Item) string { return item.NotInspected }) {
		r.NotInspected = append(r.NotInspected, show.Few(show.Each(items, v.label))+": "+reason)
	}
	if v.subject == nil {
		all := v.Subtree("")[1:]
		r.InShort = show.Join(". ", v.tallyWith(all, cmp.Or(v.model.WatchedSites, len(v.URLs(all)))), show.Many(r.OpenProblems, "open problem")+" found.")
	} else {
		v.addImpact(r)
	}
	r.InShort = show.Join(" ", r.InShort, UninspectedNote(len(unread)))
	return r
}

// UninspectedNote follows a sentence about what depends on something. It takes the number of such machines.
func UninspectedNote(machines int) string {
	return show.If(machines > 0, "Not fully inspected: "+show.Many(machines, "machine")+".")
}

// innerSteps returns the dependencies among what is shown, and sets aside those within a stack.
func (v *view) innerSteps() (steps []topology.Step) {
	v.stackNeeds, v.stackGuesses = map[topology.ID][]string{}, map[topology.ID][]string{}
	for _, d := range v.model.Dependencies {
		switch client, server := v.Item(d.Client), v.Item(d.Server); {
		case !v.shown[d.Client] || !v.shown[d.Server]:
		case d.Role == topology.DNS && client.Kind == topology.Site && !v.Detailed: // every site has these
		case client.Parent == server.Parent && client.Kind == topology.Service && v.Item(client.Parent).Kind == topology.Stack:
			if d.Source == topology.Inferred {
				v.stackGuesses[d.Client] = append(v.stackGuesses[d.Client], show.ID(server.Name))
				continue
			}
			v.stackNeeds[d.Client] = append(v.stackNeeds[d.Client], fmt.Sprintf("%s (%s)", show.ID(server.Name), d.Source))
		case v.depth < byNode || server.Kind != topology.Storage || server.Parent == "":
			d.Detail = show.If(v.Detailed, d.Detail)
			steps = append(steps, topology.Step{Dependency: d})
		}
	}
	return steps
}

// group makes one entry of the steps that differ only in their client.
func (v *view) group(steps []topology.Step, withEffect bool) []dependency {
	const mostInSummary = 5
	list := []dependency{}
	for step, same := range show.Groups(steps, func(s topology.Step) topology.Step {
		s.Client, s.Required = "", s.Required && withEffect
		return s
	}) {
		d := dependency{Server: v.label(v.Item(step.Server)), Role: step.Role, Source: step.Source, Detail: step.Detail, Indirect: step.Indirect}
		if v.depth > byService && len(same) > mostInSummary {
			same, d.MoreClients = same[:mostInSummary], len(same)-mostInSummary
		}
		d.Clients = show.Each(same, func(s topology.Step) string {
			return qualified(v.label(v.Item(s.Client)), show.If(withEffect && v.IsOff(s.Client), "stopped"))
		})
		if withEffect {
			d.Effect = step.Effect
		}
		list = append(list, d)
	}
	return list
}

// label names the cluster of an item, if there are several.
func (v *view) label(item *topology.Item) string {
	top := item
	for top.Parent != "" {
		top = v.Item(top.Parent)
	}
	if item.Kind == topology.Node || item.Kind == topology.Site || item.Kind == topology.Storage && item != top {
		return item.Label
	}
	return show.Join(" of ", item.Label, top.Cluster)
}

func (v *view) nodeOf(item *topology.Item) string {
	if node := v.Item(item.Parent); node != nil {
		return show.If(!v.hasOneNode, node.Label)
	}
	return show.If(item.Kind == topology.Storage, item.Cluster)
}

func (v *view) contents(id topology.ID, kind topology.Kind) []*topology.Item {
	return show.Only(v.Children(id), func(item *topology.Item) bool { return item.Kind == kind && v.shown[item.ID] })
}

func (v *view) machine(item *topology.Item) machine {
	m := machine{
		Name: item.Label, Node: v.nodeOf(item), State: item.State, Address: item.Address, Size: sizeOf(item),
		Networks: item.Networks, Backup: item.Backup, Problems: v.problemsOf(v.Subtree(item.ID)), condition: item.Shown(),
	}
	if item.ManualStart {
		m.OnBoot = new(false)
	}
	if !item.Kind.IsGuest() {
		m.Name = string(item.Kind) + " " + item.Label
	}
	for _, n := range v.contents(item.ID, topology.Network) {
		if v.depth < byNode {
			m.Networks = append(m.Networks, show.Join(" on ", show.Join(" ", n.Name, n.Address), n.Detail)+show.If(n.Gateway != "", ", gateway "+n.Gateway))
		}
	}
	if item.Kind == topology.Node && v.depth < byNode { // its guests and storages show their own
		own := []topology.ID{item.ID}
		for _, child := range v.Children(item.ID) {
			if !child.Kind.IsGuest() && child.Kind != topology.Storage {
				own = append(own, v.Subtree(child.ID)...)
			}
		}
		m.Problems = v.problemsOf(own)
	}
	if v.depth > byService {
		m.Contains = v.tally(v.Subtree(item.ID)[1:])
		return m
	}
	m.Sites, m.Services = v.sites(item.ID), v.services(item.ID)
	for _, s := range v.contents(item.ID, topology.Stack) {
		m.Stacks = append(m.Stacks, stack{s.Name, s.Runtime, v.services(s.ID), s.Shown()})
	}
	return m
}

// qualified adds remarks in parentheses, if there are any.
func qualified(name string, remarks ...string) string {
	text := show.Join(", ", remarks...)
	return name + show.If(text != "", " ("+text+")")
}

func withState(name string, state topology.State) string { return qualified(name, unusual(state)) }

func (v *view) sites(parent topology.ID) []string {
	return show.Each(v.contents(parent, topology.Site), func(site *topology.Item) string { return withState(site.Link, site.State) })
}

func (v *view) services(parent topology.ID) []service {
	return show.Each(v.contents(parent, topology.Service), func(s *topology.Item) service {
		const mostPorts = 8
		ports := s.Ports[:min(len(s.Ports), mostPorts)]
		udp := s.UDPPorts[:min(len(s.UDPPorts), mostPorts-len(ports))]
		return service{
			Name: s.Name, Runtime: s.Runtime, Address: s.Address, State: unusual(s.State), condition: s.Shown(),
			Ports: ports, UDPPorts: udp, MorePorts: len(s.Ports) + len(s.UDPPorts) - len(ports) - len(udp),
			Image: show.If(v.Detailed || v.subject != nil, s.Detail), Sites: v.sites(s.ID), Needs: v.stackNeeds[s.ID], MayNeed: v.stackGuesses[s.ID],
		}
	})
}
