package locate

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/containerhistory"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// This file says what has become of a thing that only earlier calls have seen.

// Explain returns an error for a name that was not found with what has become of it, or else with the stopped
// Docker that may have it. It returns any other error as it is.
func Explain(s *session.Session, err error) error {
	if err == nil || session.AsError(err).Code != show.NotFound || session.AsError(err).Sought.Name == "" {
		return err
	}
	missing := *session.AsError(err)
	if fate := Recall(s, missing.Sought); fate != nil {
		return fate
	}
	var stopped []string
	for _, p := range docker.ListRootRuntimes(s, placesToSearch(s, missing.Sought)) {
		if isDockerStopped(p) {
			stopped = append(stopped, p.Name())
		}
	}
	if unfinished := unfinishedSearches(s, missing.Sought); unfinished != nil {
		missing.Message += "; the search for removed stacks did not finish in " + show.Few(unfinished)
		err = &missing
	}
	if stopped == nil {
		return err
	}
	missing.Code, missing.Cause = show.Unsupported, show.CauseDockerStopped
	missing.Message = "Docker is stopped in " + show.Few(stopped) + ", which may have " + show.Quote(missing.Sought.Name) + "; elsewhere, " + missing.Message
	missing.Hint = show.Join("; ", "start Docker there to search its containers", missing.Hint)
	return &missing
}

// Recall says what has become of a stack, container or guest that was not found. It returns nil if no call has
// seen one of that name.
func Recall(s *session.Session, sought show.Sought) *session.Error {
	s = s.Isolated()
	if fate := takenDown(s, sought); fate != nil {
		return fate
	}
	hosts := model.Index(survey.Hosts(s, inventory.Last(s)), func(h *services.Host) string { return h.Subject })
	var latest *session.Error
	var latestAt time.Time
	for _, p := range placesToSearch(s, sought) {
		seen := docker.LoadSeenContainers(s, p)
		if h := hosts[p.Place.Subject("")]; h != nil {
			seen = append(seen, seenByScans(s, *h, seen)...)
		}
		kind, matches := seenAs(seen, sought)
		if matches == nil {
			continue
		}
		last := slices.MaxFunc(matches, func(a, b containerhistory.SeenContainer) int { return a.LastSeen.Compare(b.LastSeen) })
		if e := fateOf(docker.ListRootRuntime(s, p), kind, last); e != nil && last.LastSeen.After(latestAt) {
			latest, latestAt = e, last.LastSeen
		}
	}
	return cmp.Or(latest, goneGuest(s, sought))
}

// placesToSearch returns none unless a stack or a container may be meant.
func placesToSearch(s *session.Session, sought show.Sought) []*docker.DockerPlace {
	isOfDocker := sought.Kind == "" || sought.Kind == userinput.KindStack || sought.Kind == userinput.KindContainer
	if !isOfDocker || !containerName.MatchString(sought.Name) {
		return nil
	}
	return show.Only(docker.AllPlaces(s.Isolated(), inventory.Last(s)), func(p *docker.DockerPlace) bool {
		return sought.Machine == "" || sought.Machine == p.Place.Subject("")
	})
}

// seenByScans returns the containers that only the baseline has.
func seenByScans(s *session.Session, h services.Host, known []containerhistory.SeenContainer) (seen []containerhistory.SeenContainer) {
	record, _ := baseline.Load(s).For(h)
	for _, c := range record.SeenContainers() {
		if !slices.ContainsFunc(known, func(other containerhistory.SeenContainer) bool { return other.Name == c.Name }) {
			seen = append(seen, containerhistory.SeenContainer{Name: c.Name, Stack: c.Container.Project, LastSeen: c.LastSeen})
		}
	}
	return seen
}

// seenAs prefers a stack to a container.
func seenAs(seen []containerhistory.SeenContainer, sought show.Sought) (userinput.Kind, []containerhistory.SeenContainer) {
	members := show.Only(seen, func(c containerhistory.SeenContainer) bool { return strings.EqualFold(c.Stack, sought.Name) })
	if sought.Kind == userinput.KindStack || sought.Kind == "" && members != nil {
		return userinput.KindStack, members
	}
	return userinput.KindContainer, show.Only(seen, func(c containerhistory.SeenContainer) bool { return alike(c.Name, sought.Name) })
}

func isDockerStopped(p *docker.DockerPlace) bool {
	return p.Place.HidesContainers || p.Place.Status == model.PlaceDaemonStopped && !p.Place.Idle
}

// fateOf compares the latest sighting of a stack or container with a place that has been asked. It returns nil
// if the place has it.
func fateOf(p *docker.DockerPlace, kind userinput.Kind, last containerhistory.SeenContainer) *session.Error {
	thing := sighting{kind: kind, name: last.Name, machine: p.Place.Text(), isHost: p.Guest == nil, at: last.LastSeen}
	isIt := func(c model.Container) bool { return c.Name == last.Name }
	if kind == userinput.KindStack {
		thing.name, isIt = last.Stack, func(c model.Container) bool { return c.Project == last.Stack }
	}
	switch {
	case slices.ContainsFunc(p.Containers, isIt):
		return nil
	case last.Gone, p.ListsDocker():
		return thing.gone().WithHint("list_guest_containers shows what runs where")
	case p.Place.HidesContainers, p.Place.Status == model.PlaceDaemonStopped:
		e := docker.DockerStopped(p.Place.Where)
		e.Message += ", where " + thing.label() + " was last seen" + thing.when()
		return e
	case p.Place.Status == model.PlaceGuestStopped:
		return thing.inStoppedGuest()
	case p.Err != nil:
		e := session.AsError(p.Err)
		return thing.unread(e.Code, cmp.Or(p.Place.Reason, e.Message)).WithHint("%s", e.Hint)
	}
	return thing.unread(show.Unsupported, cmp.Or(p.Place.Reason, "its Docker does not list all containers"))
}

func goneGuest(s *session.Session, sought show.Sought) *session.Error {
	inv := inventory.Last(s)
	if inv == nil || sought.Machine != "" || sought.Kind != "" && sought.Kind != userinput.KindGuest {
		return nil
	}
	for _, c := range inv.Clusters {
		for _, g := range inventory.LoadGoneGuests(s, c) {
			if strconv.Itoa(g.VMID) == sought.Name || strings.EqualFold(g.Name, sought.Name) {
				return session.Errorf(show.NotFound, "%s is gone; it was last seen%s", show.Guest(g.Type, g.VMID, g.Name), sighting{at: g.LastSeen}.when()).
					WithCause(show.CauseGone).WithHint("list_guests shows all guests")
			}
		}
	}
	return nil
}

// Sentence turns what has become of a thing into a sentence for a result.
func Sentence(fate *session.Error) string {
	return show.Sentence(strings.ToUpper(fate.Message[:1]) + fate.Message[1:])
}

// A sighting is where and when a thing was last seen.
type sighting struct {
	kind          userinput.Kind
	name, machine string
	isHost        bool
	at            time.Time
}

func (s sighting) label() string { return string(s.kind) + " " + show.ID(s.name) }

func (s sighting) when() string { return show.If(!s.at.IsZero(), " at "+show.At(s.at.Unix())) }

func (s sighting) whereAndWhen() string {
	return s.label() + " was last seen " + show.Either(s.isHost, "on ", "in ") + s.machine + s.when()
}

func (s sighting) gone() *session.Error {
	return session.Errorf(show.NotFound, "%s is gone from %s%s", s.label(), s.machine, show.If(!s.at.IsZero(), "; it was last seen"+s.when())).WithCause(show.CauseGone)
}

func (s sighting) inStoppedGuest() *session.Error {
	return session.Errorf(show.NotFound, "%s, and that guest is stopped", s.whereAndWhen()).
		WithCause(show.CauseOnlyRemembered).WithHint("start the guest to see what it has")
}

func (s sighting) unread(code show.Code, reason string) *session.Error {
	return session.Errorf(code, "%s, and could not be checked: %s", s.whereAndWhen(), strings.TrimPrefix(reason, s.machine+": ")).
		WithCause(show.CauseOnlyRemembered)
}

// isRemembered reports whether only the baseline has the services of a target.
func (t Target) isRemembered() bool {
	return len(t.Services) > 0 && !slices.ContainsFunc(t.Services, func(s services.Service) bool {
		return Find(t.Machine.Services, s.Unit) != nil || Find(t.Machine.Idle, s.Unit) != nil
	})
}

// isRemovedContainer reports whether a target is only remembered, although its runtime has listed its containers.
func (t Target) isRemovedContainer() bool {
	return t.isRemembered() && !slices.ContainsFunc(t.Services, func(s services.Service) bool { return !t.Machine.HasRemoved(s) })
}

// HasRemoved reports whether a service is a container that its runtime does not list.
func (m *Machine) HasRemoved(s services.Service) bool {
	runtime := s.Kind
	if s.User() != "" {
		runtime = s.Kind.Of(s.User())
	}
	return IsContainer(s) && Find(m.Services, s.Unit) == nil && m.Has(services.ContainersPart) && slices.Contains(m.Runtimes, runtime)
}

// Absence says what has become of a site whose route is gone, or of a target that only earlier scans have
// seen. It returns nil for any other. text is what led to the target, whose machine must have been entered.
func (t Target) Absence(s *session.Session, text string) *session.Error {
	if len(t.Via) > 0 {
		return goneSite(s, t.Via[0])
	}
	if !t.isRemembered() {
		return nil
	}
	m, match := t.Machine, matchOf(t)
	last := slices.MaxFunc(t.Services, func(a, b services.Service) int { return a.LastSeen.Compare(b.LastSeen) })
	if last.Kind == services.Docker {
		sought := SoughtBy(text)
		sought.Machine = m.Subject
		if e := Recall(s, sought); e != nil {
			return e
		}
		if e := Recall(s, show.Sought{Kind: userinput.KindContainer, Name: last.Name, Machine: m.Subject}); e != nil {
			return e
		}
	}
	thing := sighting{kind: match.Kind, name: match.Name, machine: m.Who, isHost: m.Guest == nil, at: last.LastSeen}
	reason := m.Unread[services.ProcessesPart]
	if IsContainer(last) && !m.HasRemoved(last) {
		reason = cmp.Or(m.Unread[services.ContainersPart], m.Unread[services.RootlessDockerPart], "its container runtime is not running")
	}
	switch {
	case m.State == services.Stopped:
		return thing.inStoppedGuest()
	case reason != "", m.State != services.Running:
		return thing.unread(show.Unsupported, cmp.Or(reason, "the state is "+string(m.State)))
	}
	return thing.gone().WithHint("list_services shows what runs where")
}

// goneSite returns nil if the proxy has the route.
func goneSite(s *session.Session, front Hop) *session.Error {
	if !front.Route.Gone {
		return nil
	}
	proxy := front.Proxy.Machine
	site := sighting{kind: userinput.KindSite, name: front.Route.Host, machine: front.Proxy.String()}
	if front.Route.GoneSince.IsZero() {
		record, _ := baseline.Load(s.Isolated()).For(proxy.Host)
		site.at = record.ListedAt
	}
	e := site.gone().WithHint("list_sites shows the current sites")
	if !front.Route.GoneSince.IsZero() {
		e.Message += "; it was last seen before " + show.At(front.Route.GoneSince.Unix())
	}
	return e
}

// SoughtBy reads NAME, KIND/NAME and MACHINE/NAME. It leaves the machine to its caller.
func SoughtBy(text string) show.Sought {
	kind, name := cutKind(strings.TrimSpace(text))
	if rest, isGuest := strings.CutPrefix(name, "guest/"); isGuest && !strings.Contains(rest, "/") {
		kind = userinput.KindGuest
	}
	return show.Sought{Kind: kind, Name: path.Base(name)}
}

// containerName matches what Docker accepts as a name, unless that is a number.
var containerName = regexp.MustCompile(`^\d*[A-Za-z][\w.-]*$`)
