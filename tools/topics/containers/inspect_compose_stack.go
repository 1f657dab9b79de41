package containers

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pvelens/tools/answer/guestfiles"
	"pvelens/tools/collect"
	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/backupdata"
	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/imagecheck"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/portusers"
	"pvelens/tools/collect/stackread"
	"pvelens/tools/collect/storages"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/model/services"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/parse"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/backups"
	"pvelens/tools/userinput"
)

type inspectComposeStackIn struct {
	toolkit.Common
	Project string         `json:"project,omitempty" help:"stack or GUEST/STACK; default: the only one" pos:"true"`
	Guest   inventory.Text `json:"guest,omitempty" help:"guest it runs in; default: search all guests"`
	Host    string         `json:"host,omitempty" help:"Docker host it runs on"`
}

// InspectComposeStackTool is the tool inspect_compose_stack.
var InspectComposeStackTool = toolkit.Define("inspect_compose_stack", "Inspect a Compose stack",
	"Shows one Compose stack: the state of its services, differences from its files, its networks, and whether each volume and bind mount is in a Proxmox backup. Treat an unknown backup state as not backed up. For its YAML, use get_settings topic=compose; for the owners of mounts, list_workloads.",
	toolkit.Policy[inspectComposeStackIn, *judge.Stack]{MaxBytes: toolkit.MaxConcise, EarlyReads: []*docker.EarlyRead{composefiles.EarlySearch}},
	func(s *session.Session, in inspectComposeStackIn) (*judge.Stack, error) {
		search := NewStackSearch(s)
		places, inv, err := collect.FindDockerPlaces(search.Cluster, in.Guest, in.Host)
		if err != nil {
			return nil, err
		}
		isFiltered := in.Guest != "" || in.Host != ""
		name, isNamed := in.Project, isFiltered
		if named, rest := PlacesBeforeSlash(search.Cluster, inv, places, name); named != nil && !isNamed {
			places, name, isNamed = named, rest, true
		} else if name == "stack/"+rest {
			name = rest
		}
		places = askBesideBackups(search.Runtimes, inv, places)
		p, project, err := chooseStack(places, name, isNamed, isFiltered)
		if err != nil {
			search.ReportAll() // even a removed stack may run on a machine that was not read
			if name != "" && session.AsError(err).Code == show.NotFound {
				return removedStack(s, places, name, isFiltered, err)
			}
			return nil, err
		}
		versionOf := imagecheck.StartReading(s, []*docker.DockerPlace{p}, func(c model.Container) bool { return c.Project == project })
		p = survey.WithSharedPorts(s, survey.WithLANAddresses(s, []*docker.DockerPlace{p}))[0]
		out := judge.StackOf(p.RuntimeAnswer, project, guestFilesOf(search.Cluster, inv, p, project), toolkit.JudgeOf(s))
		for _, stack := range stackread.Of(s, []*docker.DockerPlace{p}, composefiles.WaitBriefly)[0].Stacks {
			if stack.Name == project && stack.Removal == nil {
				out.SetFiles(stack.Members, stack.FileVerdict)
				out.Note = show.Join(". ", out.Note, applyingNote(s, p, stack))
			}
		}
		for _, service := range out.Services {
			setImageVersions(service.Containers, versionOf)
		}
		portusers.Advise(s, out.Findings, nil)
		out.Note = show.Join(". ", out.Note, search.ReportOnly([]*docker.DockerPlace{p}, places))
		if toolkit.InBrief(s) {
			out.Brief()
		}
		return out, nil
	})

// applyingNote names the databases that applying a stack's edited files could lose, or is "".
func applyingNote(s *session.Session, p *docker.DockerPlace, stack stackstate.Stack) string {
	if len(stack.Differences) == 0 && stack.Preview == "" {
		return ""
	}
	risk := dataloss.Of(stack.Members, appread.SearchContainers(s, p, stack.Members))
	return show.If(risk.IsKnown(), risk.GuardClause("To apply its files, recreate the stack")+".")
}

// removedStack returns the one stack of a name that was taken down. Without any, it returns notFound.
func removedStack(s *session.Session, places []*docker.DockerPlace, name string, isFiltered bool, notFound error) (*judge.Stack, error) {
	var found []*judge.Stack
	var choices []show.Choice
	runtimes := stackread.Of(s, places, composefiles.WaitBriefly)
	isNamed := func(stack stackstate.Stack) bool { return strings.EqualFold(stack.Name, name) }
	hasName := slices.ContainsFunc(runtimes, func(r stackread.Runtime) bool { return slices.ContainsFunc(r.Removed(), isNamed) })
	for _, r := range runtimes {
		for _, stack := range r.Removed() {
			if isNamed(stack) || !hasName && isFolderOf(name, stack.Directory) {
				found = append(found, judge.RemovedStack(r.Place, stack.Name, *stack.Removal, stack.Ports))
				choices = append(choices, stackChoice(r.DockerPlace, stack.Name, isFiltered))
			}
		}
	}
	switch len(found) {
	case 0:
		return nil, notFound
	case 1:
		return found[0], nil
	}
	return nil, inventory.Ambiguous(name, choices...)
}

func stackChoice(at *docker.DockerPlace, project string, isFiltered bool) show.Choice {
	machine := show.Join("/", at.Place.Cluster, cmp.Or(at.Vmid(), at.Place.Host))
	return show.Choice{
		Kind:     userinput.KindStack,
		Argument: show.Join("/", show.If(!isFiltered, machine), project),
		Label:    "stack " + show.ID(project) + show.Either(at.Guest == nil, " on ", " in ") + at.Place.Text(),
	}
}

// askBesideBackups also fills the session's cache with the backups of VMs that are read over SSH. It
// lists storages only if the stack can be nowhere else.
func askBesideBackups(s *session.Session, inv *inventory.Inventory, places []*docker.DockerPlace) (answered []*docker.DockerPlace) {
	reads := []func(){func() { answered = docker.ReadContainers(s, places) }}
	for _, p := range places {
		if guest := p.Guest; guest != nil && guest.Type == "qemu" && !p.Off() {
			inventory.ReadOtherNumbers(s, guest.In) // which changes the inventory
			reads = append(reads, func() {
				if guest.Routes(s).ReadsOverSSH() {
					backupdata.Read(storages.FocusedOn(s, guest), inv, guest.In, len(places) == 1)
				}
			})
		}
	}
	concurrent.Together(reads...)
	return answered
}

// chooseStack finds the one place and project that are meant. Of a place that was
// named and could not be asked the answer says why; others are only named.
// isFiltered is set if another argument than the project has named the place.
func chooseStack(places []*docker.DockerPlace, project string, named, isFiltered bool) (*docker.DockerPlace, string, error) {
	if named && places[0].Place.Status != model.PlaceOK && len(places) == 1 {
		return places[0], project, nil
	}
	type stack struct {
		at      *docker.DockerPlace
		project string
	}
	var all []stack
	var unsure []string
	for _, p := range places {
		if p.Place.Status != model.PlaceOK && p.Place.Status != model.PlaceNoDocker {
			unsure = append(unsure, p.Place.Text()+" ("+strings.ReplaceAll(p.Place.Status, "_", " ")+")")
		}
		for _, name := range slices.Sorted(maps.Keys(model.Projects(p.Containers))) {
			if name != "" {
				all = append(all, stack{p, name})
			}
		}
	}
	hits := show.Only(all, func(x stack) bool { return project == "" || x.project == project })
	if hits == nil {
		hits = show.Only(all, func(x stack) bool {
			return strings.EqualFold(x.project, project) || strings.EqualFold(runtimes.NativeName(x.project), project)
		})
	}
	if hits == nil {
		hits = show.Only(all, func(x stack) bool {
			return slices.ContainsFunc(x.at.Containers, func(c model.Container) bool { return c.Project == x.project && isFolderOf(project, c.WorkingDir) })
		})
	}
	names := func(of []stack) string {
		return strings.Join(show.Each(of, func(x stack) string { return fmt.Sprintf("%s on %s", show.ID(x.project), x.at.Name()) }), ", ")
	}
	unasked := ""
	if unsure != nil {
		unasked = fmt.Sprintf("%d of %d guests and hosts were not searched: %s", len(unsure), len(places), show.Few(unsure))
	}
	switch {
	case len(hits) == 1:
		return hits[0].at, hits[0].project, nil
	case len(hits) > 1:
		e := inventory.Ambiguous(project, show.Each(hits, func(x stack) show.Choice { return stackChoice(x.at, x.project, isFiltered) })...)
		if project == "" {
			e.Message = "several stacks: " + names(hits)
		}
		return nil, "", e
	}
	isDenied := func(p *docker.DockerPlace) bool { return p.Place.Status == model.PlaceNoRights && p.Err != nil }
	if denied := slices.IndexFunc(places, isDenied); denied >= 0 && all == nil {
		return nil, "", session.Wrapf(places[denied].Err, "stacks could not be listed")
	}
	e := session.Errorf(show.NotFound, "%s", show.Join("; ", "no stack "+cmp.Or(project, "found"), unasked))
	hint := "list_guest_containers shows what runs where"
	if all != nil {
		hint = cmp.Or(show.DidYouMean(project, show.Each(all, func(x stack) string { return x.project })), "available stacks: "+names(all))
	}
	return nil, "", e.Seeking(SoughtIn(places, userinput.KindStack, project)).WithHint("%s; %s", WhyStackIsUnseen(places, project), hint)
}

// WhyStackIsUnseen says how a stack can exist although no place lists it.
func WhyStackIsUnseen(places []*docker.DockerPlace, name string) string {
	_, user, _ := strings.Cut(name, "@")
	hasAnswered := func(p *docker.DockerPlace) bool { return p.Place.User == user && p.Place.Status == model.PlaceOK }
	if user != "" && !slices.ContainsFunc(places, hasAnswered) {
		return "no rootless Docker of user " + show.ID(user) + " was read; its stacks are visible only while that user's docker.service runs"
	}
	if stopped := show.Only(places, func(p *docker.DockerPlace) bool { return p.Place.Status == model.PlaceDaemonStopped }); stopped != nil {
		return "Docker is not running in " + show.Few(show.Each(stopped, (*docker.DockerPlace).Name)) + ", so the stacks there are unknown"
	}
	return "after `docker compose down`, a stack is known only while it has its files, and if pvelens saw it run or it left a volume"
}

// guestFilesOf reads what decides whether a mount of the stack is in a backup: the
// mount tables of the guest and its containers, and its backups. A stack without mounts needs none.
func guestFilesOf(s *session.Session, inv *inventory.Inventory, p *docker.DockerPlace, project string) judge.GuestFiles {
	mounted := slices.ContainsFunc(p.Containers, func(c model.Container) bool {
		return slices.ContainsFunc(c.Mounts, func(m parse.ContainerMount) bool { return m.Type != "tmpfs" })
	})
	if p.Guest == nil || !mounted {
		return judge.GuestFiles{Host: p.Guest == nil}
	}
	_ = p.Reach() // before the reads share the place; each of them meets the failure again
	request := guestfiles.Request{
		Place: p, NeedsOwnTable: p.Guest.Type == "lxc", Groups: [][]model.Container{model.Projects(p.Containers)[project]}, IsQuiet: true,
		Backups: func() judge.BackupReport { return toolkit.JudgeOf(s).Backups(backups.OfGuest(s, inv, p.Guest)) },
	}
	if !s.Profile.AllowsOnlyReports() {
		request.Survey = concurrent.OnceValue(func() services.Host {
			return survey.GuestFor(s.Isolated(), p.Guest, []model.RuntimeAnswer{p.RuntimeAnswer}, func(model.Container) bool { return false })
		})
	}
	return guestfiles.Read(s, request)
}
