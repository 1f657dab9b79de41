package containers

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/stackread"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/model/description"
	"pvelens/tools/model/ports"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

type stacksIn struct {
	toolkit.Common
	Stack string         `json:"stack,omitempty" help:"only this stack" pos:"true"`
	Guest inventory.Text `json:"guest,omitempty" help:"only in this guest"`
	Host  string         `json:"host,omitempty" help:"only on this Docker host"`
	Node  string         `json:"node,omitempty" help:"only on this node"`
	State string         `json:"state,omitempty" help:"only in this state" enum:"running,unhealthy,partial,restarting,exited,created,down,stopped,paused,finished,removed,unknown"`
	toolkit.PagedForPeople
}

func (in stacksIn) names(stack string) bool {
	return in.Stack == "" || strings.EqualFold(stack, in.Stack) || strings.EqualFold(runtimes.NativeName(stack), in.Stack)
}

func (in stacksIn) hasState(stack stackRow) bool {
	state := show.Either(in.State == model.Stopped, model.StackDown, in.State)
	return state == "" || state == stack.State || state == stack.Condition.Word()
}

// stackList is the result of stacks. NotSearched names the machines that may have further ones.
type stackList struct {
	show.Answer
	show.Page
	Items       []stackRow `json:"items"`
	NotSearched []string   `json:"not_searched"`
	Note        string     `json:"note,omitempty"`
	// FilesNotSearched names the machines that may have further removed stacks.
	FilesNotSearched []string `json:"files_not_searched,omitempty"`

	view     *column.View
	isByName bool
	// unfiltered counts the stacks of the given name and machines.
	unfiltered int
	// uncompared are those of them of which it is not known whether they differ.
	uncompared []stackRow
	// differenceCounts ends the headline, since a narrow screen has no room for the column.
	differenceCounts string
}

type stackRow struct {
	description.Stack
	model.Where
	Node    string `json:"node,omitempty"`
	Runtime string `json:"runtime,omitempty"`
	Swarm   bool   `json:"swarm,omitempty"`
	// Missing names the dependencies that have no container, which may be intended.
	Missing []string `json:"missing_services,omitempty"`
	model.FileVerdict
	// These are those of a [model.StackRemoval].
	LastSeenAt      string   `json:"last_seen_at,omitempty"`
	LeftoverVolumes []string `json:"leftover_volumes,omitzero"`
	FilesUnchecked  bool     `json:"files_unchecked,omitempty"`

	removal      *model.StackRemoval
	unseenS      *int64
	now          time.Time
	isCompared   bool
	hidesDiffers bool
	members      []model.Container
	colour       show.Colour
}

var stackColumns = column.List[stackRow]{
	{Name: "name", Header: "stack", Also: "project", Placement: column.Always, Partial: true},
	{Name: "guest", Also: "where host", Placement: column.Always, Value: stackRow.Text, Words: func(r stackRow) []string { return machineWords(r.Where) }},
	{Name: "node", Placement: column.OnRequest},
	{
		Name: "state", Also: "status", Placement: column.Always, Choices: strings.Fields("running unhealthy partial restarting exited created down stopped paused finished removed unknown"),
		Value: stackRow.StateText,
		Words: func(r stackRow) []string {
			return []string{r.Condition.Word(), r.State, show.If(r.State == model.StackDown, model.Stopped)}
		},
		Known:  func(r stackRow) bool { return r.State != model.StackUnknown },
		Colour: func(r stackRow) show.Colour { return r.colour },
	},
	{
		Name: "ports", Placement: column.Key, Value: func(r stackRow) string { return strings.Join(r.portTexts(), " ") },
		Words: func(r stackRow) []string { return ports.Words(r.portTexts()) }, Items: stackRow.portTexts,
		Ranges: true, Incomplete: stackRow.usesHostNetwork,
	},
	{Name: "database", Placement: column.Always, Value: func(r stackRow) string { return show.If(r.HasDatabaseAtRisk, model.AtRisk) }},
	{Name: "directory", Also: "dir path", Placement: column.Key, Whole: true, Partial: true},
	{
		Name: "differs", Also: "drift drifted edited", Flag: func(r stackRow) *bool { return r.Differs },
		Value: stackRow.differsText, Known: stackRow.knowsDifferences,
	},
	{
		Name: "differences", Placement: column.Implied, Words: stackRow.differenceWords,
		Choices:    show.Each(differenceKinds, func(kind model.DifferenceKind) string { return string(kind) }),
		Known:      stackRow.knowsDifferences,
		Incomplete: func(r stackRow) bool { return !r.isCompared },
	},
	{
		Name: "last_seen", Placement: column.OnRequest, Age: func(r stackRow) *int64 { return r.unseenS },
		Known: func(r stackRow) bool { return r.unseenS != nil || !r.isRemoved() },
	},
	{Name: "containers", Placement: column.Implied},
	ofMembers("images", func(c containerRow) []string { return []string{c.ShortImage()} }, func(r model.StackRemoval) []string { return r.Images }),
	ofMembers("networks", containerRow.networkNames, func(model.StackRemoval) []string { return []string{} }),
	ofMembers("volumes", containerRow.volumes, func(r model.StackRemoval) []string { return r.Volumes }),
}

// ofMembers is a column with the words of all containers of a stack, or with what is left of a removed one.
func ofMembers(name string, words func(containerRow) []string, left func(model.StackRemoval) []string) column.Column[stackRow] {
	return column.Column[stackRow]{
		Name: name, Placement: column.OnRequest, Partial: true,
		Known: func(r stackRow) bool {
			if r.isRemoved() {
				return left(*r.removal) != nil
			}
			return !slices.ContainsFunc(r.members, func(c model.Container) bool { return c.Told == nil })
		},
		Words: func(r stackRow) (all []string) {
			if r.isRemoved() {
				return left(*r.removal)
			}
			for _, c := range r.members {
				all = append(all, words(containerRow{Container: c})...)
			}
			slices.Sort(all)
			return slices.Compact(all)
		},
	}
}

func (r stackRow) portTexts() []string {
	return show.Each(r.Ports, func(port string) string { return strings.TrimSuffix(port, " network") })
}

// usesHostNetwork reports whether the stack may listen on ports that Docker does not list.
func (r stackRow) usesHostNetwork() bool {
	return slices.ContainsFunc(model.StackOf(r.members, r.Name).Services, func(s model.StackService) bool {
		return s.State != model.StackFinished && slices.ContainsFunc(s.Containers, func(c model.Container) bool { return c.HostNetwork })
	})
}

// StacksTool lists the stacks for people. Models have list_stacks.
var StacksTool = toolkit.Define("stacks", "List Compose stacks, or show one with its containers",
	"Lists Docker Compose stacks with their guest, state, published ports and directory, and says where they differ from their files. "+
		"A stack that was taken down is listed as removed until its files are gone. "+
		"Given a stack, it shows its containers, and whether each volume and bind mount is backed up.",
	toolkit.Policy[stacksIn, *stackList]{ForPeople: true, Columns: column.Describe(stackColumns, "stack"), EarlyReads: []*docker.EarlyRead{composefiles.EarlySearch}},
	listStacks)

// listStacks has every read of the list, in its order. The search for files is an early read, so on each
// machine it has begun by the time its result is taken.
func listStacks(s *session.Session, in stacksIn) (*stackList, error) {
	places, err := listGuestContainersIn{Guest: in.Guest, Host: in.Host, Node: in.Node}.places(s)
	if err != nil {
		return nil, err
	}
	places = docker.ReadContainers(s, places)
	places = guestaddresses.WithLANAddresses(s, places)
	runtimes := stackread.Of(s, places, composefiles.WaitUntilSure)
	for _, r := range runtimes {
		if r.Unanswered != nil {
			s.Miss(r.Place.Node, session.Wrapf(r.Unanswered, "the Compose files in %s were not read", r.Name()))
		}
	}
	return newStackList(toolkit.JudgeOf(s), in, runtimes, s.Begun), nil
}

// newStackList reads nothing.
func newStackList(j judge.Judge, in stacksIn, runtimes []stackread.Runtime, now time.Time) *stackList {
	out := &stackList{Items: []stackRow{}, view: in.View(), isByName: in.Stack != ""}
	answers := show.Each(runtimes, func(r stackread.Runtime) model.RuntimeAnswer { return r.RuntimeAnswer })
	colours := toolkit.Colours{}
	for _, f := range show.Only(judge.Findings(j.ContainerFindings(answers, nil)...), judge.Finding.IsAboutState) {
		colours.Add(f.Subject, f)
	}
	var named []stackRow
	hasName := slices.ContainsFunc(runtimes, func(r stackread.Runtime) bool {
		return slices.ContainsFunc(r.Stacks, func(stack stackstate.Stack) bool { return in.names(stack.Name) })
	})
	for _, r := range runtimes {
		for _, stack := range r.Stacks {
			if in.names(stack.Name) || !hasName && isFolderOf(in.Stack, stack.Directory) {
				row := rowOf(r.Place, stack, now)
				row.colour = colours[r.Place.Subject(stack.Name)]
				named = append(named, row)
			}
		}
	}
	out.unfiltered = len(named)
	out.uncompared = show.Only(named, func(row stackRow) bool { return row.Unknown != nil })
	show.Sort(named, func(a, b stackRow) int {
		return cmp.Or(model.BoolInt(a.isRemoved())-model.BoolInt(b.isRemoved()), cmp.Compare(a.Name, b.Name))
	})
	named = column.Select(stackColumns, out.view, show.ProblemsFirst(named, stackRow.IsAmiss))
	out.Items = append(out.Items, show.Only(named, in.hasState)...)
	out.InShort, out.NotSearched = sumUpStacks(out.Items, named, in.State), UnsearchedMachines(model.Places(answers))
	if len(named) == 0 && out.isAboutDifferences() && out.uncompared != nil {
		out.InShort = "No stack is known to match, but " + strconv.Itoa(len(out.uncompared)) + " could not be compared."
	}
	out.differenceCounts = model.TallyAgreement(show.Each(out.Items, func(row stackRow) model.FileVerdict { return row.FileVerdict }))
	out.FilesNotSearched = stackread.Unsearched(runtimes)
	out.Items, out.Page = show.Cut(out.Items, in.Offset, in.Limit)
	column.Record(stackColumns, out.view, out.Items)
	out.explainSwarm(model.Places(answers), len(named) > 0)
	return out
}

// explainSwarm states the limits of Swarm's stacks, and names the machines whose stacks are not known.
func (l *stackList) explainSwarm(places []model.ContainerPlace, hasStacks bool) {
	var listed []string
	for _, row := range show.Only(l.Items, func(row stackRow) bool { return row.Swarm }) {
		listed = show.AppendOnce(listed, show.ID(row.Name))
	}
	if listed != nil {
		l.Note = "Deployed with Swarm: " + show.Few(listed) + ". " + model.SwarmLimits
	}
	if unread := show.Only(places, func(p model.ContainerPlace) bool { return p.SwarmUnread }); len(unread) > 0 {
		l.InShort = show.Join(" ", show.If(hasStacks, l.InShort), "Swarm runs in "+show.Few(show.Each(unread, RuntimePlace))+", but its stacks could not be read.")
	}
}

// UnsearchedMachines says which machines and runtimes could not be searched, and why.
func UnsearchedMachines(places []model.ContainerPlace) []string {
	lines := []string{}
	for status, same := range show.Groups(places, func(p model.ContainerPlace) string { return p.Status }) {
		if status != model.PlaceOK && status != model.PlaceNoDocker {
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
		return description.TallyStacks(show.Each(rows, func(r stackRow) description.Stack { return r.Stack })) + "."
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
func (l *stackList) IsEmpty() bool { return l.Total == 0 }

// HasUnfilteredRows reports whether a stack was found, even if the state or a column has ruled it out.
func (l *stackList) HasUnfilteredRows() bool { return l.unfiltered > 0 }

func (l *stackList) Tables() []show.Table {
	t := column.Show(stackColumns, l.view, l.InShort, l.rowsForScreen())
	t = column.Renamed(t, "guest", "where") // as on other lists; JSON and CSV keep the name
	if !l.view.Filters() {                  // its own sentence also counts the stacks in other states
		t.Title = show.Join(" ", l.InShort, l.differenceCounts)
	}
	t = t.Noted(toolkit.PageNote(l.Page, "stacks"))
	t = l.withFileNotes(t)
	t.NotedColumns = []string{"differs"}
	t = t.Noted(show.If(l.FilesNotSearched != nil, "Files not read\t"+show.Few(l.FilesNotSearched)))
	return []show.Table{t.Noted(show.Beside("Not searched", l.NotSearched...)...).Noted(l.Note, l.missingNote())}
}

func (l *stackList) missingNote() string {
	var names []string
	for _, row := range l.Items {
		for _, service := range row.Missing {
			if !slices.Contains(row.Differences, model.StackDifference{Kind: model.DiffersByMissing, Service: service}) {
				names = append(names, show.ID(service)+" of "+show.ID(row.Name))
			}
		}
	}
	return show.If(names != nil, "Dependencies without a container, which may be intended: "+show.Few(names)+".")
}
