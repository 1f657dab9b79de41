package overview

import (
	"fmt"
	"strings"

	"pvelens/tools/internal/model/topology"
	"pvelens/tools/judge"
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
	shown      map[topology.ID]bool
	stackNeeds map[topology.ID][]string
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
			r.Storages = append(r.Storages, storage{item.Name, v.nodeOf(item), item.Detail, item.State, sizeOf(item), item.Problems})
		case isMachine(item) && (v.depth < byNode || item.Parent == ""):
			r.Machines = append(r.Machines, v.machine(item))
		}
	}
	for reason, items := range show.Groups(unread, func(item *topology.Item) string { return item.NotInspected }) {
		r.NotInspected = append(r.NotInspected, show.Few(show.Each(items, v.label))+": "+reason)
	}
	if v.subject == nil {
		r.InShort = show.Join(". ", v.tally(v.Subtree("")[1:]), show.Many(r.OpenProblems, "open problem")+" found.")
	} else {
		v.addImpact(r)
	}
	if len(unread) > 0 {
		r.InShort += " Not fully inspected: " + show.Many(len(unread), "machine") + "."
	}
	return r
}

// innerSteps returns the dependencies among what is shown, and sets aside those within a stack.
func (v *view) innerSteps() (steps []topology.Step) {
	v.stackNeeds = map[topology.ID][]string{}
	for _, d := range v.model.Dependencies {
		switch client, server := v.Item(d.Client), v.Item(d.Server); {
		case !v.shown[d.Client] || !v.shown[d.Server]:
		case client.Parent == server.Parent && client.Kind == topology.Service && v.Item(client.Parent).Kind == topology.Stack:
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
		d.Clients = show.Each(same, func(s topology.Step) string { return v.label(v.Item(s.Client)) })
		if withEffect {
			d.Effect = effectOf(step)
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
		Networks: item.Networks, Backup: item.Backup, Problems: v.problemsIn(item.ID),
	}
	if !item.Kind.IsGuest() {
		m.Name = string(item.Kind) + " " + item.Label
	}
	for _, n := range v.contents(item.ID, topology.Network) {
		if v.depth < byNode {
			m.Networks = append(m.Networks, show.Join(" on ", show.Join(" ", n.Name, n.Address), n.Detail))
		}
	}
	if item.Kind == topology.Node && v.depth < byNode { // its guests and storages show their own
		m.Problems = item.Problems
		for _, s := range v.contents(item.ID, topology.Service) {
			m.Problems += s.Problems
		}
	}
	if v.depth > byService {
		m.Contains = v.tally(v.Subtree(item.ID)[1:])
		return m
	}
	m.Sites, m.Services = v.sites(item.ID), v.services(item.ID)
	for _, s := range v.contents(item.ID, topology.Stack) {
		m.Stacks = append(m.Stacks, stack{s.Name, v.services(s.ID)})
	}
	return m
}

func (v *view) problemsIn(id topology.ID) (n int) {
	for _, id := range v.Subtree(id) {
		n += v.Item(id).Problems
	}
	return min(n, v.model.Problems) // one problem can be about many items
}

func withState(name string, state topology.State) string {
	return name + show.If(unusual(state) != "", " ("+string(state)+")")
}

func (v *view) sites(parent topology.ID) []string {
	return show.Each(v.contents(parent, topology.Site), func(site *topology.Item) string { return withState(site.Link, site.State) })
}

func (v *view) services(parent topology.ID) []service {
	return show.Each(v.contents(parent, topology.Service), func(s *topology.Item) service {
		const mostPorts = 8
		ports := s.Ports[:min(len(s.Ports), mostPorts)]
		return service{
			Name: s.Name, State: unusual(s.State), Ports: ports, MorePorts: len(s.Ports) - len(ports),
			Image: show.If(v.Detailed || v.subject != nil, s.Detail), Sites: v.sites(s.ID), Needs: v.stackNeeds[s.ID],
		}
	})
}

func sizeOf(item *topology.Item) string {
	bytes := func(n int64, what string) string {
		return show.If(n > 0, strings.Replace(show.Bytes(&n), ".0 ", " ", 1)+what)
	}
	size := show.Join(", ", show.If(item.CPUs > 0, fmt.Sprint(item.CPUs, " CPU")), bytes(item.MemoryBytes, " RAM"),
		bytes(item.DiskBytes, show.If(item.Kind.IsGuest(), " disk")))
	return size + show.If(item.UsedRatio != nil, " ("+show.Percent(item.UsedRatio)+" used)")
}

// tally counts items by kind.
func (v *view) tally(ids []topology.ID) string {
	const guest topology.Kind = "guest"
	counts, running := map[topology.Kind]int{}, 0
	for _, item := range show.Each(ids, v.Item) {
		counts[show.Either(item.Kind.IsGuest(), guest, item.Kind)]++
		if item.Kind.IsGuest() && item.State == topology.Up {
			running++
		}
	}
	kinds := []topology.Kind{topology.Node, topology.DockerHost, guest, topology.Storage, topology.Stack, topology.Service, topology.Site}
	return show.Join(", ", show.Each(kinds, func(kind topology.Kind) string {
		return count(counts[kind], string(kind)) + show.If(kind == guest && running < counts[guest], fmt.Sprintf(" (%d running)", running))
	})...)
}
