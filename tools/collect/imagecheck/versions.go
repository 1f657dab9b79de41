package imagecheck

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/docker"
	"pvelens/tools/concurrent"
	"pvelens/tools/history/statefile"
	"pvelens/tools/model"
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

// Of returns what is known of a container's image.
func (k KnownVersions) Of(c model.Container) model.ImageVersion {
	ofImage, isRead := k[machineKey(c)][imageKey(c)]
	return model.ImageVersion{Tag: c.Tag(), OfImage: show.Clean(ofImage), IsRead: isRead && k[machineKey(c)][rulesKey] == rulesRevision}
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

// StartReading begins to read the images of those runtimes in which the tag of a wanted container may hide its
// version, unless that is remembered. What it returns waits for the result. If isWanted is nil, all are wanted.
func StartReading(s *session.Session, places []*docker.DockerPlace, isWanted func(model.Container) bool) func(model.Container) model.ImageVersion {
	remembered := RememberedVersions(s)
	needsImage := func(c model.Container) bool {
		isReadable := c.ImageID != "" && c.UID == ""
		return isReadable && (isWanted == nil || isWanted(c)) && remembered.Of(c).MayBeBehindTag()
	}
	unread := show.Only(places, func(p *docker.DockerPlace) bool { return slices.ContainsFunc(p.Containers, needsImage) })
	if len(unread) == 0 {
		return remembered.Of
	}
	quiet := s.Isolated() // without the labels, the tags remain
	read := concurrent.OnceValue(func() KnownVersions { return ReadVersions(quiet, unread) })
	go func() {
		defer concurrent.LogPanic()
		read()
	}()
	return func(c model.Container) model.ImageVersion { return read().Of(c) }
}
