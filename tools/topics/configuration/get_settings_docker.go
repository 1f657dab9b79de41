package configuration

import (
	"slices"
	"strings"

	"pvelens/tools/collect"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/dockersettings"
	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/containers"
)

var (
	readDockerContainers = dockerSettings(workloadread.Query.ContainerSettings, dockersettings.NewListing,
		"Without log_rotation, a container's log grows without limit. A GPU can be in device_requests, devices or runtime.")
	readDockerNetworks = dockerSettings(workloadread.Query.NetworkSettings, dockersettings.NewListing,
		"The key containers lists only those that are running.")
	readDockerDaemons = dockerSettings(workloadread.Query.DaemonSettings, dockersettings.NewDaemonListing,
		"These come from docker info. It lacks some options of daemon.json, such as dns and log-opts.")
)

type dockerReader func(workloadread.Query) ([]settings.Section, error)

// dockerSettings makes a topic of what read returns for each machine on which Docker runs. The
// subject is a guest or Docker host, or else a node, container, Compose project or network.
func dockerSettings(read dockerReader, newListing func() settings.Listing, notes ...string) settingsReader {
	return func(s *session.Session, subject inventory.Text) (settings.Listing, error) {
		places, inv, err := collect.FindDockerPlaces(s, "", "")
		if err != nil {
			return settings.Listing{}, err
		}
		name := string(subject)
		if named := containers.PlacesNamed(s, inv, places, subject); named != nil {
			places, name = named, ""
		}
		listing := newListing()
		listing.Sections = slices.Concat(concurrent.Each(places, func(p *docker.DockerPlace) []settings.Section { return dockerSections(s, p, read) })...)
		if name != "" {
			valid := show.Each(listing.Sections, func(section settings.Section) string { return show.Clean(section.ID) })
			listing.Sections = dockerSectionsNamed(listing.Sections, name)
			if e := containers.SharedGuestName(inv, subject); listing.Sections == nil && e != nil {
				return listing, e
			}
			if listing.Sections == nil && s.IsComplete() {
				return listing, locate.UnknownName("machine, or entry of a running Docker daemon,", name, valid)
			}
		}
		if listing.Sections != nil {
			listing.Notes = slices.Clone(notes)
		} else if s.IsComplete() && places != nil {
			listing.Summary = "Nothing was found in " + show.SomeOf(show.Each(places, (*docker.DockerPlace).Name), "machine") +
				". Docker is asked only where its daemon is running."
		}
		if off := show.Only(places, (*docker.DockerPlace).Off); off != nil {
			listing.Notes = append(listing.Notes, "Not searched: "+show.Few(show.Each(off, (*docker.DockerPlace).Name))+": not running.")
		}
		return listing, nil
	}
}

// dockerSectionsNamed selects by ID or project, or else the containers in a network and the networks of a container.
func dockerSectionsNamed(all []settings.Section, name string) []settings.Section {
	isNamed := func(s settings.Section) bool {
		id, user, _ := strings.Cut(s.ID, "@")
		names := []string{s.ID, id, s.Get("project"), runtimes.Qualify(s.Get("project"), user)}
		return slices.ContainsFunc(names, func(own string) bool { return strings.EqualFold(own, name) })
	}
	if named := show.Only(all, isNamed); named != nil {
		return named
	}
	return show.Only(all, func(s settings.Section) bool {
		return s.Get("network_mode") == name || !s.WithPrefix("networks."+name+".").IsEmpty() || slices.Contains(strings.Split(s.Get("containers"), ", "), name)
	})
}

func dockerSections(s *session.Session, place *docker.DockerPlace, read dockerReader) []settings.Section {
	if place.Off() {
		return nil
	}
	query := workloadread.Query{Session: s, Place: docker.WithFallback(s, place)}
	miss := func(format string) {
		s.Miss(place.ProblemNode(), session.Errorf(show.Unsupported, format, place.Name()).WithCause(show.CauseNotInspectable))
	}
	seen, err := query.Runtimes()
	if err != nil {
		s.Miss(place.ProblemNode(), err)
		return nil
	}
	if seen.Podman == parse.Present || slices.Contains(seen.Elsewhose, "podman") {
		miss("%s runs Podman, whose settings are not read")
	}
	if seen.Docker == parse.CannotTell {
		miss("whether Docker runs in %s is unknown, and a query could start it")
	}
	daemons := docker.FindRootlessDaemons(s, query.Place, seen)
	if seen.Docker == parse.Present {
		daemons = slices.Insert(daemons, 0, query.Place)
	}
	var sections []settings.Section
	for _, query.Place = range daemons {
		own, err := read(query)
		s.Miss(place.ProblemNode(), err)
		for _, section := range own {
			section.Host = place.Name()
			if section.ID == "" && query.Place.Place.User != "" {
				section.Host = containers.RuntimePlace(query.Place.Place)
			}
			section.ID = runtimes.Qualify(section.ID, query.Place.Place.User)
			sections = append(sections, section)
		}
	}
	return sections
}
