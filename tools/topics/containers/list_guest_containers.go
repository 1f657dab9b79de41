package containers

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/imagecheck"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/portusers"
	"pvelens/tools/collect/survey"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/parse"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/userinput"
)

// ContainerList is the answer of list_guest_containers. Places are the guests and
// hosts that were looked at, whatever came of it, and the guest that was asked for;
// MorePlaces counts those left out to keep the answer short. NotSearched names
// every guest and host whose containers are not known, with its status: what is
// looked for may be there. CannotTell are containers that may listen on the port that
// is looked for.
type ContainerList struct {
	show.Answer
	show.Page
	Items           []model.Container      `json:"items"`
	Places          []model.ContainerPlace `json:"places"`
	MorePlaces      int                    `json:"more_places,omitempty"`
	CannotTell      []MaybeContainer       `json:"cannot_tell,omitempty"`
	Note            string                 `json:"note,omitempty"`
	NotSearched     []string               `json:"not_searched"`
	MoreNotSearched int                    `json:"more_not_searched,omitempty"`
	judge.Found

	unsearched []model.ContainerPlace // what NotSearched names
	nearMisses string
	counts     string         // of the rows of all pages
	rows       []containerRow // of Items
	view       *column.View
}

// containersInShort says where containers are, which do not run, and where nobody looked.
func containersInShort(rows []model.Container, notSearched []string) string {
	var where, off []string
	for _, c := range rows {
		where = show.AppendOnce(where, c.Where.Text())
		if c.State != parse.StateRunning {
			off = append(off, show.ID(c.Name)+" ("+c.State+")")
		}
	}
	return show.Join(" ", show.If(len(rows) > 0, fmt.Sprintf("%s in %s.", show.Many(len(rows), "container"), show.Few(where))),
		show.If(len(off) > 0, "Not running: "+show.SomeOf(off, "container")+"."), show.If(len(notSearched) > 0, "Not searched: "+show.SomeOf(notSearched, "guest")+"."))
}

func publishedPortsNote(s *session.Session) string {
	return "only ports published by containers are searched; " + toolkit.Suggestion(s, "find", ":PORT") + " also finds other programs"
}

type listGuestContainersIn struct {
	toolkit.Common
	toolkit.Listed
	Guest inventory.Text `json:"guest,omitempty" help:"VMID or name; default: all guests and Docker hosts" pos:"true"`
	Host  string         `json:"host,omitempty" help:"Docker host from the profile"`
	Node  string         `json:"node,omitempty" help:"only on this node"`
	Filter
}

// places returns the machines to search. Beside a guest, the node says where that is.
func (in listGuestContainersIn) places(s *session.Session) ([]*docker.DockerPlace, error) {
	if in.Guest != "" && in.Node != "" {
		in.Guest, in.Node = in.Guest+" on "+inventory.Text(in.Node), ""
	}
	if in.Node == "" {
		places, _, err := collect.FindDockerPlaces(s, in.Guest, in.Host)
		return places, err
	}
	if in.Host != "" {
		return nil, session.Errorf(show.InvalidArgument, "specify either node or host, not both")
	}
	inv, err := collect.ReadInventory(s, inventory.NeedContainers)
	if err != nil {
		return nil, err
	}
	site, err := inv.Node(in.Node)
	if err != nil {
		return nil, err
	}
	inventory.MissOfflineNodes(s, site.Cluster, site.Node)
	return show.Only(docker.AllPlaces(s.Isolated(), inv), func(p *docker.DockerPlace) bool {
		if p.Guest == nil {
			return p.Entry.IsNamed(site.Node)
		}
		return p.Guest.In == site.Cluster && p.Guest.Node == site.Node
	}), nil
}

// A Filter chooses containers: what is set must fit. Texts compare without
// regard to case; Project and State as a whole, the others as a part.
type Filter struct {
	Text     string `json:"text,omitempty" help:"match name, image, stack, service or port"`
	Port     int    `json:"port,omitempty" help:"published port" min:"1" max:"65535"`
	Protocol string `json:"protocol,omitempty" help:"protocol of the port" enum:"tcp,udp,sctp"`
	State    string `json:"state,omitempty" help:"container state" enum:"created,running,paused,restarting,stopping,removing,exited,dead"`
	Health   string `json:"health,omitempty" help:"health status; none: no health check" enum:"healthy,unhealthy,starting,none"`
	Project  string `json:"project,omitempty" help:"Compose stack"`
	Name     string `json:"name,omitempty" help:"text in the name"`
	Image    string `json:"image,omitempty" help:"text in the image"`
}

// listening is the port that is looked for, 0 for none.
func (f Filter) listening() int {
	if n, err := strconv.ParseUint(f.Text, 10, 16); err == nil && f.Port == 0 {
		return int(n)
	}
	return f.Port
}

func (f Filter) matchesPort(c model.Container) bool {
	return c.UseOfPort(f.listening(), f.Protocol) != model.PortUnused
}

// Chooses reports whether a container fits the filter.
func (f Filter) Chooses(c model.Container) bool {
	listens := f.matchesPort(c)
	return f.fits(c) && (f.Port == 0 || listens) && (f.InText(c) || f.Port == 0 && listens)
}

// nearMisses keeps an empty list for one state or health from suggesting that all is well.
func (f Filter) nearMisses(all []model.Container) string {
	if slices.ContainsFunc(all, f.Chooses) {
		return ""
	}
	f.State, f.Health = "", ""
	others := show.Only(all, func(c model.Container) bool {
		return f.Chooses(c) && (c.State != parse.StateRunning || c.Health == "unhealthy")
	})
	others = show.ProblemsFirst(others, func(c model.Container) bool { return c.State != parse.StateExited })
	texts := show.Each(others, func(c model.Container) string {
		return show.ID(c.Name) + " " + c.Condition().Predicate()
	})
	return show.If(len(texts) > 0, "But "+show.Few(texts)+".")
}

// fits leaves Text and the port aside.
func (f Filter) fits(c model.Container) bool {
	whole := func(text, want string) bool { return want == "" || strings.EqualFold(text, want) }
	health := whole(c.Health, f.Health)
	if f.Health == "none" {
		health = c.Health == "" && c.State == parse.StateRunning
	}
	inProject := whole(c.Project, f.Project) || whole(runtimes.NativeName(c.Project), f.Project)
	return health && whole(c.State, f.State) && inProject && lookup.ContainsFold(c.Name, f.Name) && lookup.ContainsFold(c.Image, f.Image)
}

// InText reports whether a container has the filter's Text.
func (f Filter) InText(c model.Container) bool {
	return slices.ContainsFunc([]string{c.Name, c.Image, c.Project, c.Service}, func(s string) bool { return lookup.ContainsFold(s, f.Text) })
}

// A MaybeContainer is one that may listen on the port asked for, and why that
// cannot be told.
type MaybeContainer struct {
	model.Where
	Name   string `json:"name"`
	Image  string `json:"image"`
	Reason string `json:"reason"`
}

// Maybe returns the containers that may listen on the port asked for, although their
// runtime does not know it. A stopped one counts if it exposes the port.
func (f Filter) Maybe(rows []model.Container) (out []MaybeContainer) {
	for _, c := range rows {
		up := c.State == parse.StateRunning || c.State == parse.StateRestarting
		if f.listening() == 0 || !up && !c.Exposes(f.listening(), f.Protocol) || !f.fits(c) || f.Port != 0 && !f.InText(c) || !c.HostNetwork && !c.MaybeHost {
			continue
		}
		reason := "Podman reports no network; it may use host networking"
		if c.HostNetwork {
			reason = fmt.Sprintf("it uses host networking, so the runtime does not know whether it listens on %d", f.listening())
		}
		out = append(out, MaybeContainer{c.Where, c.Name, c.Image, reason})
	}
	return out
}

func (l *ContainerList) dropUnasked() {
	l.MorePlaces += toolkit.DeleteCounting(&l.Places, func(p model.ContainerPlace) bool {
		return p.Status == model.PlaceNoDocker && p.Note == "" && len(l.Items) > 0
	})
}

// ListGuestContainersTool is the tool list_guest_containers.
var ListGuestContainersTool = toolkit.Define("list_guest_containers", "List or find Docker containers",
	"Lists Docker and Podman containers in guests and on Docker hosts, with state, health, image, ports and Compose stack. "+
		"Use it to find where a container runs or what publishes a port; not_searched names guests that could not be inspected. "+
		"For a stack's volumes and backups, use inspect_compose_stack; for CPU and memory, list_workloads.",
	toolkit.Policy[listGuestContainersIn, *ContainerList]{
		MaxBytes:    toolkit.MaxList,
		FirstToGo:   "Places:2 NotSearched:5 Findings:20 Items:1",
		DropUnasked: (*ContainerList).dropUnasked,
		Columns:     column.Describe(containerColumns, "container"),
	},
	func(s *session.Session, in listGuestContainersIn) (*ContainerList, error) {
		places, err := in.places(s)
		if err != nil {
			return nil, err
		}
		places = survey.WithSharedPorts(s, guestaddresses.WithLANAddresses(s, docker.ReadContainers(s, places)))
		answers := docker.Answers(places)
		out := &ContainerList{Places: model.Places(answers), NotSearched: []string{}, view: in.View()}
		for _, p := range out.Places {
			if p.Status != model.PlaceOK && p.Status != model.PlaceNoDocker {
				out.NotSearched = append(out.NotSearched, RuntimePlace(p)+": "+p.Status)
				out.unsearched = append(out.unsearched, p)
			} else {
				for _, runtime := range p.UnreadRuntimes() {
					out.NotSearched = append(out.NotSearched, p.Text()+": "+runtime.String())
				}
			}
		}
		if in.Guest == "" {
			out.Places = slices.DeleteFunc(out.Places, func(p model.ContainerPlace) bool {
				return p.Status == model.PlaceGuestStopped || p.Status == model.PlaceNodeOffline
			})
		}
		if in.listening() != 0 {
			out.Note = publishedPortsNote(s)
		}
		all := model.Containers(answers...)
		out.view.Exist("stack", show.Each(all, func(c model.Container) string { return c.Project }))
		if out.Note == "" && in.Text != "" && !slices.ContainsFunc(all, in.InText) {
			out.Note = cmp.Or(lookup.Recall(s, in.Text), "no name, image, stack or service contains "+show.Quote(in.Text))
		}
		if s.IsComplete() {
			projects := show.Each(all, func(c model.Container) string { return c.Project })
			projects = append(projects, show.Each(projects, runtimes.NativeName)...)
			if err := lookup.RequireName("stack", in.Project, projects); err != nil {
				return nil, session.AsError(err).Seeking(SoughtIn(places, userinput.KindStack, in.Project))
			}
		}
		out.CannotTell = in.Maybe(all)
		chosen := show.Only(containerRows(s, out.view, places), func(c containerRow) bool { return in.Chooses(c.Container) })
		chosen = column.Select(containerColumns, out.view, chosen)
		byKey := model.Index(chosen, func(c *containerRow) containerKey { return keyOf(c.Container) })
		out.Findings = judge.Findings(toolkit.JudgeOf(s).ContainerFindings(answers, func(c model.Container) bool { return byKey[keyOf(c)] != nil })...)
		portusers.Advise(s, out.Findings, nil)
		colourStates(chosen, out.Findings)
		chosen = column.ScreenOrder(containerColumns, out.view, chosen)
		out.nearMisses = in.nearMisses(all)
		rows := show.Each(chosen, func(c containerRow) model.Container { return c.Container })
		out.InShort = containersInShort(rows, out.NotSearched)
		if len(rows) == 0 {
			out.InShort = show.Join(" ", "No container was found.", out.nearMisses, out.InShort)
		}
		out.counts = toolkit.CountByState("container", show.ProblemsFirst(chosen, func(c containerRow) bool { return c.colour != "" }), containerRow.summary)
		out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
		out.rows, _ = show.Cut(chosen, in.Offset, in.Limit)
		if s.Detailed || in.Text+in.Name != "" && len(rows) == 1 {
			isListed := func(c model.Container) bool {
				return slices.ContainsFunc(out.Items, func(item model.Container) bool { return keyOf(item) == keyOf(c) })
			}
			setImageVersions(out.Items, imagecheck.StartReading(s, places, isListed))
		}
		for i := range out.Items { // the user or namespace has its own field
			c := &out.Items[i]
			scope := c.User + c.Namespace
			c.Name, c.Project = runtimes.Unqualify(c.Name, scope), runtimes.Unqualify(c.Project, scope)
		}
		column.Record(containerColumns, out.view, out.screenRows())
		if toolkit.InBrief(s) {
			model.Brief(out.Items, "started_at", "restarts", "restart_policy", "restart_max", "oom_killed", "start_error", "privileged")
			for i, c := range out.rows {
				out.Items[i].FinishedAt = show.If(hasEnded(c.Container), c.FinishedAt)
			}
		}
		if toolkit.ForModel(s, in.Limit) {
			show.Without(out.Items, "id", "service", "number")
			model.BriefPorts(out.Items)
			rank := func(p model.ContainerPlace) int { // where something is not known comes first
				i := slices.Index([]string{model.PlaceOK, model.PlaceNoDocker}, p.Status)
				return show.Either(i >= 0 && p.Note != "", -2, i) // not_searched names the others
			}
			show.Sort(out.Places, func(a, b model.ContainerPlace) int { return cmp.Compare(rank(a), rank(b)) })
		}
		return out, nil
	})

// RuntimePlace names a machine, and the user of a rootless runtime on it.
func RuntimePlace(p model.ContainerPlace) string {
	if p.User == "" {
		return p.Text()
	}
	return p.Text() + ", user " + show.ID(p.User)
}
