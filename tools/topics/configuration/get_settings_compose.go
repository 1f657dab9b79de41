package configuration

import (
	"maps"
	"math"
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/settings"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/containers"
)

const composeTopic settings.Topic = "compose"

// readCompose describes stacks as YAML. The subject is a machine, a stack, a container or MACHINE/NAME.
func readCompose(s *session.Session, subject inventory.Text) (listing settings.Listing, err error) {
	search := containers.NewStackSearch(s)
	places, name, err := composePlaces(search, subject)
	if err != nil {
		return listing, err
	}
	all := containers.ContainersIn(places)
	isChosen := containers.ContainersNamed(all, name)
	holders := show.Only(places, func(p *docker.DockerPlace) bool {
		return slices.ContainsFunc(model.Containers(p.RuntimeAnswer), isChosen)
	})
	unsearched := ""
	switch {
	case name != "" && holders != nil:
		unsearched = search.ReportOnly(holders, places)
	case name != string(subject): // which names the machines
		search.ReportOnly(places, places)
	default:
		search.ReportAll()
	}
	if name != "" && !slices.ContainsFunc(all, isChosen) {
		if fate := locate.Recall(s, containers.SoughtIn(places, "", name)); fate != nil {
			return listing, fate
		}
		if !slices.ContainsFunc(places, func(p *docker.DockerPlace) bool { return p.Err != nil }) && search.Cluster.IsComplete() {
			return listing, unknownStack(places, name)
		}
		for _, p := range docker.ListRootRuntimes(s, places) { // the search did not ask why a machine runs no Docker
			if p.Place.HidesContainers {
				docker.MissPlace(s, p)
			}
		}
	}
	listing.Sections = slices.Concat(concurrent.Each(places, func(p *docker.DockerPlace) []settings.Section {
		chosen := show.Only(model.Containers(p.RuntimeAnswer), isChosen)
		if chosen == nil || p.Place.Runtime != string(runtimes.Docker) {
			return nil
		}
		query := workloadread.Query{Session: s, Place: docker.WithFallback(s, p)}
		sections, err := query.ComposeSources(p.Containers, chosen).Sections(chosen, documentBytes(s))
		s.Miss(p.ProblemNode(), err)
		return sections
	})...)
	if listing.Sections != nil {
		listing.Notes = []string{"Values include those of the image, such as user, expose and healthcheck."}
	} else if s.IsComplete() {
		listing.Summary = "No Docker container was found to describe."
	}
	listing.Notes = append(listing.Notes, undescribed(places, isChosen, name == "" || listing.Sections == nil)...)
	if unsearched != "" && listing.Sections != nil {
		listing.Notes = append(listing.Notes, unsearched)
	}
	return listing, nil
}

// composePlaces asks the machines that a subject names, and returns the rest of it.
func composePlaces(search containers.StackSearch, subject inventory.Text) (places []*docker.DockerPlace, name string, err error) {
	s := search.Runtimes
	places, inv, err := collect.FindDockerPlaces(search.Cluster, "", "")
	if err != nil {
		return nil, "", err
	}
	name = string(subject)
	machines := askForCompose(s, containers.PlacesNamed(s, inv, places, subject), "")
	if machines != nil && (session.Digits(name) || containers.ContainersIn(machines) != nil) {
		return machines, "", nil
	}
	if named, rest := containers.PlacesBeforeSlash(s, inv, places, name); named != nil && machines == nil {
		return askForCompose(s, named, rest), rest, nil
	}
	// A guest without containers may share its name with a stack elsewhere.
	places = askForCompose(s, places, name)
	if all := containers.ContainersIn(places); !slices.ContainsFunc(all, containers.ContainersNamed(all, name)) {
		if machines != nil {
			return machines, "", nil
		}
		if e := containers.SharedGuestName(inv, subject); e != nil {
			return nil, "", e
		}
	}
	return places, name, nil
}

// askForCompose reads the settings of the named containers while they are inspected, if their machine's
// list settles the choice. A stack on any machine outranks a container, and only their details tell which
// of Swarm's tasks have been replaced.
func askForCompose(s *session.Session, places []*docker.DockerPlace, name string) []*docker.DockerPlace {
	isRootDocker := func(p *docker.DockerPlace) bool {
		return p.Place.Runtime == string(runtimes.Docker) && p.Place.UID == ""
	}
	defer docker.WhenListed(s, isRootDocker, func(view *session.Session, listed []*docker.DockerPlace) {
		isChosen, root := containers.InStack(name), listed[0]
		if len(places) == 1 {
			isChosen = containers.ContainersNamed(containers.ContainersIn(listed), name)
		}
		chosen := show.Only(model.Containers(root.RuntimeAnswer), isChosen)
		if chosen != nil && !slices.ContainsFunc(chosen, func(c model.Container) bool { return c.Swarm }) {
			workloadread.Query{Session: view, Place: docker.WithFallback(view, root)}.ComposeSources(root.Containers, chosen)
		}
	})()
	if name == "" { // a list of everything must say where Docker is stopped
		return docker.ReadContainers(s, places)
	}
	return containers.AskRuntimes(s, places)
}

func unknownStack(places []*docker.DockerPlace, name string) error {
	var known []string
	for _, c := range show.Only(containers.ContainersIn(places), func(c model.Container) bool { return !c.Replaced }) {
		known = show.AppendOnce(known, show.Either(c.Project == "", c.Name, c.Project))
	}
	e := session.AsError(locate.UnknownName("machine, stack or container", name, known))
	return e.Seeking(containers.SoughtIn(places, "", name)).WithHint("%s", show.Join("; ", containers.WhyStackIsUnseen(places, name), e.Hint))
}

// undescribed names the chosen containers of other runtimes and, if asked, the places that were not searched.
func undescribed(places []*docker.DockerPlace, isChosen func(model.Container) bool, withUnsearched bool) (notes []string) {
	unsearched := map[string][]string{} // by reason
	for _, p := range places {
		if chosen := show.Only(p.Containers, isChosen); chosen != nil && p.Place.Runtime != string(runtimes.Docker) {
			names := show.Each(chosen, func(c model.Container) string { return show.ID(c.Name) })
			notes = append(notes, "In "+p.Name()+", "+runtimes.Kind(p.Place.Runtime).Title(p.Place.User)+" runs "+show.Few(names)+
				". Only Docker's containers can be shown as Compose.")
		}
		if p.Place.Status != model.PlaceOK && (p.Off() || p.HasRuntime() || len(places) == 1) {
			unsearched[p.Place.Reason] = append(unsearched[p.Place.Reason], p.Name())
		}
		for _, runtime := range p.Place.UnreadRuntimes() {
			unsearched[runtime.Reason] = append(unsearched[runtime.Reason], runtime.String()+" in "+p.Name())
		}
	}
	if !withUnsearched {
		return notes
	}
	for _, reason := range slices.Sorted(maps.Keys(unsearched)) {
		notes = append(notes, "Not searched: "+show.Join(": ", show.Few(unsearched[reason]), reason)+".")
	}
	return notes
}

// documentBytes is the size up to which a document fits one page, beside the rest of the result.
func documentBytes(s *session.Session) int {
	if room, isPaged := toolkit.PageBytes(s); isPaged {
		return room * 2 / 3
	}
	if s.Env.Uncut {
		return math.MaxInt
	}
	return toolkit.MaxList / 2
}
