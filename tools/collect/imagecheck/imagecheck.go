// Package imagecheck reads the images of containers and, with the owner's permission, asks
// their registries for newer ones.
package imagecheck

import (
	"regexp"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/registry"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/imagetags"
	"pvelens/tools/model/imageupdates"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

const howToPermit = "To find newer images, add --registries on the command line, or set registries = true in the profile. " +
	"Public registries then learn your IP address and the images' names, except those in registries_exclude."

// Report checks the containers of places. flag overrides the profile's permission, unless it is nil.
func Report(s *session.Session, places []*docker.DockerPlace, flag *bool, shell imageupdates.Shell) imageupdates.Report {
	for _, p := range places {
		p.Brief = true
	}
	places = docker.ReadContainers(s, places)
	daemons := concurrent.Each(places, func(p *docker.DockerPlace) *imageupdates.Daemon { return readDaemon(s, p) })
	profile := permission(s, flag)
	containers, images := candidates(daemons, profile.RegistriesExclude)
	askedAt := ""
	if profile.Registries && images != nil {
		askedAt = lookUp(s, containers, images)
		concurrent.Parallel(daemons, func(i int, d *imageupdates.Daemon) {
			d.HasMirror = slices.ContainsFunc(d.Containers, (*imageupdates.Container).MayLagInMirror) && hasMirror(s, places[i])
		})
	}
	concurrent.Parallel(daemons, func(i int, d *imageupdates.Daemon) {
		advised := d.ToSearch()
		concurrent.Together(
			func() { d.Searches = appread.SearchContainers(s, places[i], advised) },
			func() {
				if d.NeedsEnvFiles() {
					d.ApplyEnvFiles(envFiles(s, places[i]))
				}
			},
		)
	})
	r := imageupdates.NewReport(daemons, shell)
	r.NotSearched, r.RegistriesAskedAt = gaps(places), askedAt
	if !profile.Registries && images != nil {
		r.RegistriesOff = show.Either(canLookUp(s), howToPermit, "Registries are not asked for a recording, or about another time.")
	}
	if profile.Registries && images == nil && len(r.ContainerCounts) > 0 {
		r.NothingToAsk = "No registry was asked, because no running image can be looked up."
	}
	return r
}

func canLookUp(s *session.Session) bool {
	return s.Via == nil && (s.Registries != "" || s.Source == "" && s.Env.At == nil)
}

// permission reads the profile again, so that a running server obeys a withdrawal or a new exclusion.
func permission(s *session.Session, flag *bool) profiles.Profile {
	reloaded, err := s.CurrentProfile()
	if err != nil {
		return profiles.Profile{}
	}
	current := *reloaded
	current.Registries = canLookUp(s) && model.ValueOr(flag, s.Profile.Registries && current.Registries)
	return current
}

var imageID = regexp.MustCompile(`^sha256:[0-9a-f]{64}$`)

func readDaemon(s *session.Session, p *docker.DockerPlace) *imageupdates.Daemon {
	daemon, _ := readImages(s, p)
	return daemon
}

// readImages also remembers the versions, which are nil if the images could not be read.
func readImages(s *session.Session, p *docker.DockerPlace) (*imageupdates.Daemon, KnownVersions) {
	containers, kind := model.Containers(p.RuntimeAnswer), runtimes.Kind(p.Place.Runtime)
	if kind != runtimes.Docker && (kind != runtimes.Podman || p.Place.UID != "") {
		return imageupdates.NewDaemon(containers, nil, "the images of "+kind.Title(p.Place.User)+" are not read", s.Judged), nil
	}
	var ids []string
	for _, c := range containers {
		if imageID.MatchString(c.ImageID) {
			ids = append(ids, strings.TrimPrefix(c.ImageID, "sha256:"))
		}
	}
	slices.Sort(ids)
	out, err := docker.InspectImages(s, p, slices.Compact(ids))
	images, malformed := imageupdates.ParseImages(out)
	if err == nil && malformed != nil {
		err = session.Unread("image inspect", malformed)
	}
	unread := ""
	if err != nil {
		s.Miss(p.ProblemNode(), err)
		unread = show.Clean(session.AsError(err).Message)
	}
	daemon := imageupdates.NewDaemon(containers, images, unread, s.Judged)
	if err != nil {
		return daemon, nil
	}
	versions := versionsOf(containers, daemon)
	remember(s, versions)
	return daemon, versions
}

// candidates returns the containers that may be looked up, and the image of each.
func candidates(daemons []*imageupdates.Daemon, excluded []string) (containers []*imageupdates.Container, images []registry.Image) {
	for _, d := range daemons {
		for _, c := range d.Containers {
			c.Exclude(excluded)
			if id, digests := c.Identity(); digests != nil {
				containers = append(containers, c)
				images = append(images, registry.Image{Reference: c.Image, ID: id, Digests: digests})
			}
		}
	}
	return containers, images
}

// failures are faults of the look-up rather than of the image, so a later call may succeed.
var failures = []imagetags.Reason{
	imagetags.Unreachable, imagetags.Untrusted, imagetags.RateLimited, imagetags.BadReply, imagetags.TimedOut, imagetags.Postponed, imagetags.NoState,
}

// lookUp returns the time of the oldest answer, or "" if there was none.
func lookUp(s *session.Session, containers []*imageupdates.Container, images []registry.Image) (oldest string) {
	client := registry.Client{Connect: s.Connections.Registry, Cache: registry.CacheBeside(s.History), Now: s.Now, Script: s.Registries}
	ctx := transport.AskedBy(s.Ctx, transport.Asker{Tool: s.Tool, Client: session.Client(s.Caller), Profile: s.Profile.Name})
	for i, verdict := range client.Check(ctx, images) {
		containers[i].Apply(verdict)
		if slices.Contains(failures, verdict.Reason) {
			s.Miss("", session.Errorf(show.HostUnreachable, "some images were not checked: %s", verdict.Reason.Text()))
			continue
		}
		if at := show.At(verdict.CheckedAt.Unix()); !verdict.CheckedAt.IsZero() && (oldest == "" || at < oldest) {
			oldest = at
		}
	}
	return oldest
}

// hasMirror only adds a remark, so a failure is not reported.
func hasMirror(s *session.Session, p *docker.DockerPlace) bool {
	sections, _ := workloadread.Query{Session: s.Isolated(), Place: docker.WithFallback(s, p)}.DaemonSettings()
	return len(sections) > 0 && slices.Contains(sections[0].Withheld, "registry_mirrors")
}

// envFiles reports no failure, because the advice then warns that the paths are unknown.
func envFiles(s *session.Session, p *docker.DockerPlace) []byte {
	out, err := docker.RunOn(s.Isolated(), docker.WithFallback(s, p), "docker-env-files")
	if err != nil {
		return nil
	}
	return out.Stdout
}

// gaps gives each reason once for which running containers may be missing.
func gaps(places []*docker.DockerPlace) (lines []string) {
	reasonOf := func(p *docker.DockerPlace) string {
		var reasons []string
		if p.Place.Containers == nil && (p.Err != nil || p.Place.Status == model.PlaceNodeOffline || p.Place.Status == model.PlaceOK) {
			reasons = append(reasons, p.Place.Reason, p.Place.Note)
		}
		for _, unread := range p.Place.UnreadRuntimes() {
			reasons = append(reasons, unread.String()+": "+unread.Reason)
		}
		return show.Join("; ", reasons...)
	}
	for reason, group := range show.Groups(places, reasonOf) {
		if reason != "" {
			lines = append(lines, show.Few(show.Each(group, (*docker.DockerPlace).Name))+": "+show.Clean(reason))
		}
	}
	return lines
}
