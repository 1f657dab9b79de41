package containers

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"pvelens/tools/collect"
	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/stackread"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/model/dockerobjects"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/parse/workload"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

// This file has what the lists of volumes and images share.

type storedIn struct {
	toolkit.Common
	Guest   inventory.Text `json:"guest,omitempty" help:"only in this guest" pos:"true"`
	Host    string         `json:"host,omitempty" help:"only on this Docker host"`
	Node    string         `json:"node,omitempty" help:"only on this node"`
	Project string         `json:"project,omitempty" help:"Compose stack"`
	Text    string         `json:"text,omitempty" help:"match name, stack or container"`
	Unused  bool           `json:"unused,omitempty" help:"only those that no container uses, not even a stopped one"`
	toolkit.PagedForPeople

	sizes bool // asked for by an argument, and not as a column
}

func (in storedIn) wantsSizes() bool { return in.sizes || in.View().Names("size") }

func (in storedIn) names(o dockerobjects.Object) bool {
	stacks := slices.Concat(o.Stacks, o.RemovedStacks)
	inStack := in.Project == "" || slices.ContainsFunc(stacks, func(stack string) bool { return strings.EqualFold(stack, in.Project) })
	words := slices.Concat([]string{o.Name}, stacks, o.Containers, o.StoppedContainers)
	return inStack && slices.ContainsFunc(words, func(word string) bool { return lookup.ContainsFold(word, in.Text) })
}

type storedRow interface{ Common() dockerobjects.Object }

// A storedKind is what differs between the two lists.
type storedKind[T storedRow] struct {
	noun    string
	columns column.List[T]
	// rows is false if Docker has not listed them.
	rows func(*session.Session, dockerobjects.Machine, stackfiles.Objects) ([]T, bool)
	// confirm reads what may still show the use or worth of a row that seems unused. It can be nil.
	confirm func(*session.Session, *docker.DockerPlace, *dockerobjects.Machine, []T)
	// sumUp is a sentence about the space that rows take, all of which have a size.
	sumUp func(rows []T) string
	// caution goes below a list that has an unused row.
	caution func(unused []T) string
	// doubt says how a container can make a row unknown.
	doubt string
}

// A storedList is the result of volumes or images. NotSearched names the machines that may have further ones.
type storedList[T storedRow] struct {
	show.Answer
	show.Page
	Items       []T      `json:"items"`
	NotSearched []string `json:"not_searched"`
	Note        string   `json:"note,omitempty"`

	kind      storedKind[T]
	view      *column.View
	lacksSize bool
}

func (k storedKind[T]) tool(title, description string) toolkit.Tool {
	policy := toolkit.Policy[storedIn, *storedList[T]]{
		ForPeople: true, Columns: column.Describe(k.columns, k.noun), Deep: storedIn.wantsSizes,
		EarlyReads: []*docker.EarlyRead{composefiles.EarlySearch},
	}
	return toolkit.Define(k.noun+"s", title, description, policy, func(s *session.Session, in storedIn) (*storedList[T], error) {
		places, err := listGuestContainersIn{Guest: in.Guest, Host: in.Host, Node: in.Node}.places(s)
		if err != nil {
			return nil, err
		}
		return k.list(s, places, in), nil
	})
}

func (k storedKind[T]) list(s *session.Session, places []*docker.DockerPlace, in storedIn) *storedList[T] {
	places = docker.ReadContainers(s, places)
	out := &storedList[T]{NotSearched: UnsearchedMachines(model.Places(docker.Answers(places))), kind: k, view: in.View(), lacksSize: !in.wantsSizes()}
	places = show.Only(places, func(p *docker.DockerPlace) bool {
		return p.Place.Status == model.PlaceOK && (p.Place.Runtime == "docker" || p.Place.Runtime == "podman")
	})
	found, reasons := make([][]T, len(places)), make([]string, len(places))
	concurrent.Parallel(places, func(i int, p *docker.DockerPlace) { found[i], reasons[i] = k.read(s, p, places, in.wantsSizes()) })
	out.NotSearched = append(out.NotSearched, show.Only(reasons, func(reason string) bool { return reason != "" })...)
	named := column.Select(k.columns, out.view, show.Only(slices.Concat(found...), func(row T) bool { return in.names(row.Common()) }))
	has := func(state dockerobjects.State) func(T) bool {
		return func(row T) bool { return row.Common().State == state }
	}
	if !out.view.IsOrdered() {
		named = show.ProblemsFirst(named, has(dockerobjects.Unused))
	}
	unused, chosen := show.Only(named, has(dockerobjects.Unused)), named
	out.InShort = toolkit.CountByState(k.noun, named, func(row T) string { return string(row.Common().State) })
	if in.Unused {
		chosen = unused
		out.InShort = fmt.Sprintf("%d of %s %s unused.", len(unused), show.Many(len(named), k.noun), show.Either(len(unused) == 1, "is", "are"))
		if unknown := show.Only(named, has(dockerobjects.Unknown)); unknown != nil {
			out.InShort += " The use of " + show.Many(len(unknown), k.noun) + " is unknown."
		}
	}
	if len(named) == 0 {
		out.InShort = "No " + k.noun + " was found" + show.If(in.Text != "", " for "+show.Quote(in.Text)) + show.If(!s.IsComplete(), " in what could be read") + "."
	}
	if unused != nil {
		out.Note = k.caution(unused)
		if !slices.ContainsFunc(unused, func(row T) bool { return row.Common().SizeBytes == nil }) {
			out.InShort += " " + k.sumUp(unused)
		}
	}
	out.Note = show.Join(" ", k.doubts(named), out.Note)
	out.Items, out.Page = show.Cut(append([]T{}, chosen...), in.Offset, in.Limit)
	column.Record(k.columns, out.view, out.Items)
	return out
}

// doubts names the containers whose mounts make rows unknown, or is "".
func (k storedKind[T]) doubts(rows []T) string {
	var users []string
	for _, row := range rows {
		for _, name := range row.Common().PossibleUsers {
			users = show.AppendOnce(users, show.ID(name)+" in "+row.Common().Text())
		}
	}
	return show.If(users != nil, "Unknown, because "+k.doubt+": "+show.Few(users)+".")
}

// read returns the rows of one of the runtimes, or else why they are not known.
func (k storedKind[T]) read(s *session.Session, p *docker.DockerPlace, runtimes []*docker.DockerPlace, withSizes bool) (rows []T, unread string) {
	if p.Place.Runtime != "docker" || p.Place.User != "" {
		return nil, RuntimePlace(p.Place) + ": the " + k.noun + "s of " + show.Either(p.Place.Runtime == "docker", "rootless Docker", "Podman")
	}
	m := dockerobjects.Machine{RuntimeAnswer: p.RuntimeAnswer}
	m.IsWhole = p.Err == nil && p.Undescribed == nil && !slices.ContainsFunc(p.Containers, func(c model.Container) bool { return c.Told == nil })
	if !m.IsWhole && p.Err == nil && p.Undescribed == nil {
		s.Miss(p.ProblemNode(), session.Errorf(show.Internal, "%s: a container was removed while it was read, and may be recreated", p.Name()).WithHint("try again"))
	}
	for _, other := range runtimes {
		if other != p && other.Place.Where == p.Place.Where {
			m.Others = append(m.Others, other.Containers...)
		}
	}
	var objects stackfiles.Objects
	var err error
	concurrent.Together(
		func() { objects, err = composefiles.ReadDockerObjects(s, p) },
		func() {
			m.Stacks, m.Seen = stackread.Of(s, []*docker.DockerPlace{p}, composefiles.WaitBriefly)[0].Stacks, docker.LoadSeenStacks(s, p)
		},
		func() {
			if withSizes {
				disk, err := workloadread.Query{Session: s, Place: docker.WithFallback(s, p)}.Disk()
				s.Miss(p.ProblemNode(), err)
				m.Sizes = model.ValueOr(disk.Objects, workload.DiskObjects{})
			}
		},
	)
	rows, isKnown := k.rows(s, m, objects)
	if k.confirm != nil && slices.ContainsFunc(rows, func(row T) bool { return row.Common().State != dockerobjects.Used }) {
		k.confirm(s, p, &m, rows)
		rows, _ = k.rows(s, m, objects)
	}
	if isKnown {
		return rows, ""
	}
	s.Miss(p.ProblemNode(), cmp.Or(err, error(session.Errorf(show.Internal, "%s: Docker did not list its %ss", p.Name(), k.noun))))
	return nil, p.Name() + ": its " + k.noun + "s could not be read"
}

// IsEmpty reports whether nothing was found.
func (l *storedList[T]) IsEmpty() bool { return l.Total == 0 }

func (l *storedList[T]) Tables() []show.Table {
	sizes := show.If(l.lacksSize && len(l.Items) > 0 && !l.view.HasColumns(), "For their sizes, add --size.")
	return storedTables(l.kind.columns, l.view, l.InShort, l.Items, l.NotSearched, toolkit.PageNote(l.Page, l.kind.noun+"s"), l.Note, sizes)
}

func storedTables[T storedRow](columns column.List[T], view *column.View, title string, rows []T, notSearched []string, notes ...string) []show.Table {
	return []show.Table{column.Show(columns, view, title, rows).Noted(show.Beside("Not searched", notSearched...)...).Noted(notes...)}
}

// storedColumns puts those of both lists between a list's name and its own further ones.
func storedColumns[T storedRow](name column.Column[T], further ...column.Column[T]) column.List[T] {
	marked := func(plain, others []string, mark string) string {
		return strings.Join(append(slices.Clone(plain), show.Each(others, func(name string) string { return name + " (" + mark + ")" })...), ", ")
	}
	stacks := func(r T) []string { return slices.Concat(r.Common().Stacks, r.Common().RemovedStacks) }
	users := func(r T) []string { return slices.Concat(r.Common().Containers, r.Common().StoppedContainers) }
	return append(column.List[T]{
		name,
		{
			Name: "guest", Also: "where host", Placement: column.Always,
			Value: func(r T) string { return r.Common().Text() }, Words: func(r T) []string { return machineWords(r.Common().Where) },
		},
		{Name: "node", Placement: column.OnRequest},
		{Name: "state", Also: "status", Placement: column.Always, Choices: []string{"used", "unused", "unknown"}, Value: func(r T) string { return string(r.Common().State) }},
		{
			Name: "size", Placement: column.OnRequest, Right: true, Size: func(r T) *int64 { return r.Common().SizeBytes },
			Value: func(r T) string { return show.If(r.Common().SizeBytes != nil, show.Size(r.Common().SizeBytes)) },
		},
		{
			Name: "stack", Also: "project", Placement: column.Key,
			Value: func(r T) string { return marked(r.Common().Stacks, r.Common().RemovedStacks, "removed") },
			Words: stacks, Items: stacks,
		},
		{
			Name: "used_by", Partial: true,
			Value: func(r T) string { return marked(r.Common().Containers, r.Common().StoppedContainers, "stopped") },
			Words: users, Items: users,
		},
	}, further...)
}

// storedForModel answers the topics volumes and images of list_workloads.
func storedForModel(s *session.Session, in ListWorkloadsIn) (*WorkloadList, error) {
	docker.Declare(s, composefiles.EarlySearch)
	quiet := s.Isolated() // another machine does not matter if one is named
	places, inv, err := collect.FindDockerPlaces(quiet, "", "")
	if err != nil {
		return nil, err
	}
	out := &WorkloadList{Machine: "all"}
	if in.Subject == "" {
		s.Inherit(quiet)
	} else if named := PlacesNamed(s, inv, places, in.Subject); named != nil {
		places, out.Machine = named, show.Either(len(named) == 1, named[0].Name(), string(in.Subject))
	} else if _, err := workloadPlace(s, in.Subject); err != nil {
		return nil, err
	} else { // a node without guests
		places, out.Machine = nil, string(in.Subject)
	}
	filter, note := storedIn{Text: in.Name, Unused: in.Unused, sizes: in.Sizes}, ""
	filter.Limit = math.MaxInt32
	if in.Topic == "volumes" {
		list := volumeKind.list(s, places, filter)
		out.InShort, out.Volumes, out.NotSearched, note = list.InShort, list.Items, list.NotSearched, list.Note
	} else {
		list := imageKind.list(s, places, filter)
		out.InShort, out.Images, out.NotSearched, note = list.InShort, list.Items, list.NotSearched, list.Note
	}
	if note != "" {
		out.Notes = []string{note}
	}
	return out, nil
}
