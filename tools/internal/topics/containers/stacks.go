package containers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/collect/survey"
	"pvelens/tools/internal/decode/runtimes"
	"pvelens/tools/internal/model/column"
	"pvelens/tools/internal/model/description"
	"pvelens/tools/internal/toolkit"
	"pvelens/tools/show"
)

type stacksIn struct {
	toolkit.Common
	Stack string   `json:"stack,omitempty" help:"only this stack" pos:"true"`
	Guest ask.Text `json:"guest,omitempty" help:"only in this guest"`
	Host  string   `json:"host,omitempty" help:"only on this Docker host"`
	Node  string   `json:"node,omitempty" help:"only on this node"`
	State string   `json:"state,omitempty" help:"only in this state" enum:"running,unhealthy,partial,restarting,down,stopped,paused,finished,unknown"`
	Limit int      `json:"limit,omitempty" help:"show at most this many" min:"1" max:"100000"`
}

func (in stacksIn) names(stack string) bool {
	return in.Stack == "" || strings.EqualFold(stack, in.Stack) || strings.EqualFold(runtimes.NativeName(stack), in.Stack)
}

func (in stacksIn) hasState(stack stackRow) bool {
	state := show.Either(in.State == estate.Stopped, estate.StackDown, in.State)
	return state == "" || state == stack.State || state == stack.Condition()
}

// stackList is the result of stacks. NotSearched names the machines that may have further ones.
type stackList struct {
	show.Answer
	Items       []stackRow `json:"items"`
	NotSearched []string   `json:"not_searched"`
	Note        string     `json:"note,omitempty"`
}

type stackRow struct {
	description.Stack
	estate.Where
	Node    string `json:"node,omitempty"`
	Runtime string `json:"runtime,omitempty"`
	Swarm   bool   `json:"swarm,omitempty"`
}

// StacksTool lists the stacks for people. Models have overview.
var StacksTool = toolkit.Define("stacks", "List Compose stacks, or show one with its containers",
	"Lists Docker Compose stacks with their guest, state, published ports and directory. "+
		"Given a stack, it shows its containers, and whether each volume and bind mount is backed up.",
	toolkit.Policy[stacksIn, *stackList]{ForPeople: true},
	func(s *ask.Session, in stacksIn) (*stackList, error) {
		places, err := listGuestContainersIn{Guest: in.Guest, Host: in.Host, Node: in.Node}.places(s)
		if err != nil {
			return nil, err
		}
		out, answers := &stackList{Items: []stackRow{}}, ask.Answers(survey.WithLANAddresses(s, s.AskDocker(places)))
		var named []stackRow
		for _, a := range answers {
			for name, containers := range estate.Projects(a.Containers) {
				if name != "" && in.names(name) {
					isSwarm := slices.ContainsFunc(containers, func(c estate.Container) bool { return c.Swarm })
					named = append(named, stackRow{description.StackOf(name, containers), a.Place.Where, a.Place.Node, a.Place.Runtime, isSwarm})
				}
			}
		}
		show.Sort(named, func(a, b stackRow) int { return cmp.Compare(a.Name, b.Name) })
		named = show.ProblemsFirst(named, stackRow.IsAmiss)
		out.Items = append(out.Items, show.Only(named, in.hasState)...)
		out.InShort, out.NotSearched = sumUpStacks(out.Items, named, in.State), UnsearchedMachines(estate.Places(answers))
		out.Items = toolkit.FirstRows(out.Items, in.Limit)
		out.explainSwarm(estate.Places(answers), len(named) > 0)
		return out, nil
	})

// explainSwarm states the limits of Swarm's stacks, and names the machines whose stacks are not known.
func (l *stackList) explainSwarm(places []estate.ContainerPlace, hasStacks bool) {
	var listed []string
	for _, row := range show.Only(l.Items, func(row stackRow) bool { return row.Swarm }) {
		listed = show.AppendOnce(listed, show.ID(row.Name))
	}
	if listed != nil {
		l.Note = "Deployed with Swarm: " + show.Few(listed) + ". " + estate.SwarmLimits
	}
	if unread := show.Only(places, func(p estate.ContainerPlace) bool { return p.SwarmUnread }); len(unread) > 0 {
		l.InShort = show.Join(" ", show.If(hasStacks, l.InShort), "Swarm runs in "+show.Few(show.Each(unread, RuntimePlace))+", but its stacks could not be read.")
	}
}

// UnsearchedMachines says which machines and runtimes could not be searched, and why.
func UnsearchedMachines(places []estate.ContainerPlace) []string {
	lines := []string{}
	for status, same := range show.Groups(places, func(p estate.ContainerPlace) string { return p.Status }) {
		if status != estate.PlaceOK && status != estate.PlaceNoDocker {
			lines = append(lines, show.Few(show.Each(same, RuntimePlace))+": "+strings.ReplaceAll(status, "_", " "))
			continue
		}
		for _, p := range same {
			if p.SwarmUnread {
				lines = append(lines, p.Text()+": Swarm's stacks")
			}
			for _, runtime := range p.UnreadRuntimes() {
				lines = append(lines, p.Text()+": "+runtime.String())
			}
		}
	}
	return lines
}

// sumUpStacks counts the stacks in any state if none has the chosen one, since another may be as bad.
func sumUpStacks(chosen, inAnyState []stackRow, state string) string {
	tally := func(rows []stackRow) string {
		return description.TallyStacks(show.Each(rows, stackRow.Condition)) + "."
	}
	switch {
	case len(chosen) > 0:
		return tally(chosen)
	case len(inAnyState) > 0:
		return "No " + state + " stacks found among " + tally(inAnyState)
	}
	return show.Join(" ", "No", state, "stacks found.")
}

// IsEmpty reports whether no stack was found.
func (l *stackList) IsEmpty() bool { return len(l.Items) == 0 }

func (l *stackList) Tables() []show.Table {
	t := column.Table(l.InShort, l.Items, column.List[stackRow]{
		{Name: "name", Header: "stack"}, {Name: "guest", Value: stackRow.Text},
		{Name: "state", Value: func(r stackRow) string { return fmt.Sprintf("%s %d/%d", r.Condition(), r.Running, r.Containers) }},
		{Name: "ports", Value: func(r stackRow) string { return strings.ReplaceAll(strings.Join(r.Ports, " "), "host network", "host") }},
		{Name: "directory"},
	})
	t.KeyColumns = []string{"stack", "guest", "state", "ports", "directory"}
	return []show.Table{t.Noted(show.Beside("Not searched", l.NotSearched...)...).Noted(l.Note)}
}
