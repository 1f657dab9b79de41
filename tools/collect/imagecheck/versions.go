package imagecheck

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/docker"
	"pvelens/tools/concurrent"
	"pvelens/tools/history/statefile"
	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/imageupdates"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// versionsFile, in a profile's history, holds its KnownVersions. It is only a cache, so its errors are ignored.
const (
	versionsFile        = "image-versions.json"
	largestVersionsFile = 8 << 20
)

// A machine's entry under rulesKey says by which rules its labels were judged. After others, they are read again.
const rulesKey, rulesRevision = "rules", "1"

var versionsLock sync.Mutex

// KnownVersions are those that were last read, by machine and image. The ID of an image determines its labels,
// so an entry holds for as long as a container has that ID.
type KnownVersions map[string]map[string]string

func imageKey(c model.Container) string { return c.ImageID + " " + c.Image }

func machineKey(c model.Container) string { return show.Join(" ", c.Subject(""), c.Runtime) }

// Of returns the version of a container's image, which is empty if it has none, and whether the image was read.
func (k KnownVersions) Of(c model.Container) (version string, isRead bool) {
	version, isRead = k[machineKey(c)][imageKey(c)]
	return show.Clean(version), isRead && k[machineKey(c)][rulesKey] == rulesRevision
}

// RememberedVersions sends no command.
func RememberedVersions(s *session.Session) KnownVersions {
	known := KnownVersions{}
	if !baseline.Kept(s) {
		return known
	}
	if statefile.ReadJSON(filepath.Join(s.History, versionsFile), largestVersionsFile, &known) != nil || known == nil {
		return KnownVersions{}
	}
	return known
}

// ReadVersions adds the images of runtimes that have answered to the remembered ones.
func ReadVersions(s *session.Session, places []*docker.DockerPlace) KnownVersions {
	known := RememberedVersions(s)
	places = show.Only(places, func(p *docker.DockerPlace) bool { return len(p.Containers) > 0 })
	for _, read := range concurrent.Each(places, func(p *docker.DockerPlace) KnownVersions {
		_, versions := readImages(s, p)
		return versions
	}) {
		maps.Copy(known, read)
	}
	return known
}

func versionsOf(containers []model.Container, daemon *imageupdates.Daemon) KnownVersions {
	byName, known := map[string]string{}, KnownVersions{}
	for _, c := range daemon.Containers {
		byName[c.Name] = c.Version
	}
	for _, c := range show.Only(containers, func(c model.Container) bool { return c.ImageID != "" }) {
		if known[machineKey(c)] == nil {
			known[machineKey(c)] = map[string]string{rulesKey: rulesRevision}
		}
		known[machineKey(c)][imageKey(c)] = byName[c.Name]
	}
	return known
}

func remember(s *session.Session, read KnownVersions) {
	if !baseline.Kept(s) || len(read) == 0 || os.MkdirAll(s.History, 0o700) != nil {
		return
	}
	versionsLock.Lock()
	defer versionsLock.Unlock()
	known := RememberedVersions(s)
	maps.Copy(known, read)
	_ = statefile.Replace(filepath.Join(s.History, versionsFile), "", statefile.JSON(known))
}

// StartReading begins to read the images whose tags may hide their versions, unless those are remembered. What it
// returns waits for that, and gives the most exact version of a container's image.
func StartReading(s *session.Session, places []*docker.DockerPlace) func(model.Container) (string, apps.VersionSource) {
	remembered := RememberedVersions(s)
	mayHideVersion := func(c model.Container) bool {
		_, isRead := remembered.Of(c)
		return !isRead && c.ImageID != "" && c.UID == "" && strings.Count(c.Tag(), ".") < 2
	}
	unread := show.Only(places, func(p *docker.DockerPlace) bool { return slices.ContainsFunc(p.Containers, mayHideVersion) })
	quiet := s.Isolated() // without the labels, the tags remain
	read := concurrent.OnceValues(func() (KnownVersions, error) { return ReadVersions(quiet, unread), nil })
	go func() {
		defer concurrent.LogPanic()
		_, _ = read()
	}()
	return func(c model.Container) (string, apps.VersionSource) {
		known, _ := read()
		if version, _ := known.Of(c); version != "" && version != c.Tag() && strings.Count(c.Tag(), ".") < 2 {
			return version, apps.FromLabel
		}
		return c.Tag(), apps.FromTag
	}
}
