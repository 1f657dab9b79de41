// Package imageupdates decides which containers are out of date, and how their owner can update them.
package imageupdates

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/model/imagetags"
	"pvelens/tools/show"
)

// A Status sums up what is known about a container's image.
type Status string

const (
	Outdated   Status = "outdated"    // an update other than a new major exists
	MajorOnly  Status = "new_major"   // only a new major was found
	Current    Status = "current"     // no newer version exists
	MatchesTag Status = "matches_tag" // a tag without a version, such as latest, has not moved
	Unknown    Status = "unknown"
	Stopped    Status = "stopped" // and so not looked up
)

// notAsked is the reason for an image that only its registry can judge.
const notAsked = "registries were not asked"

// A Container is one container with the state of its image.
type Container struct {
	model.Where
	Name      string `json:"name"`
	Image     string `json:"image"`
	Version   string `json:"version,omitempty"`
	ImageAgeS *int64 `json:"image_age_s,omitempty"` // since it was built
	Status    Status `json:"status"`
	// Pulled means that the tag names another image on the machine. With Retagged, it may also name none.
	Pulled   bool `json:"pulled_not_in_use,omitempty"`
	Retagged bool `json:"retagged,omitempty"`
	// TagMoved means that the tag names another image in the registry.
	TagMoved bool   `json:"tag_moved,omitempty"`
	NewerTag string `json:"newer_tag,omitempty"` // of the same major
	NewMajor string `json:"new_major,omitempty"`
	// NewSeries is of the same major, but no routine update. NewerTag is then a patch of the running series.
	NewSeries    string `json:"new_series,omitempty"`
	ReleaseNotes string `json:"release_notes,omitempty"`
	// Reason says why there may be updates that are not shown.
	Reason string `json:"reason,omitempty"`

	of      model.Container
	ref     imagetags.Reference
	digests []string // nil if the image must not be looked up

	wasLookedUp bool

	envLabel  string // the arguments of --env-file, as Compose has recorded them
	isEnvRead bool
}

// A Daemon is one runtime of one machine.
type Daemon struct {
	Containers []*Container
	HasMirror  bool
	// Searches has the databases of the containers in [Daemon.ToSearch].
	Searches dataloss.Searches
}

// NewDaemon judges containers by what their machine knows. unread says why images may be missing.
func NewDaemon(containers []model.Container, images map[string]*Image, unread string, now time.Time) *Daemon {
	d := &Daemon{}
	for _, of := range containers {
		if of.HoldsPod() || of.Replaced {
			continue
		}
		c := &Container{Where: of.Where, Name: of.Name, Image: of.ShortImage(), Status: Unknown, of: of}
		if isByID := strings.HasPrefix(of.ImageID, "sha256:"+of.Image) && len(of.Image) > 3; !isByID {
			c.ref, _ = imagetags.ParseReference(of.Image)
		}
		c.describe(images[of.ImageID], now)
		if slices.Contains([]string{"created", "exited", "dead", "removing"}, of.State) {
			c.Status = Stopped
		} else {
			c.judgeLocally(images, unread)
		}
		d.Containers = append(d.Containers, c)
	}
	return d
}

func (c *Container) describe(image *Image, now time.Time) {
	c.Version = tagVersion(c.ref)
	if image == nil {
		return
	}
	if !c.isBuiltLocally(image) && !c.seemsBuiltLocally(image) { // whose label is that of its base
		c.Version, c.ReleaseNotes = image.version(c.ref), show.If(!image.hasSourceOfBase(c.ref), image.releaseNotes())
	}
	if built, known := image.builtAt(); known {
		c.ImageAgeS = show.AgeS(now, built.Unix())
	}
}

func (c *Container) judgeLocally(images map[string]*Image, unread string) {
	if c.of.Supervised {
		c.Reason = "Home Assistant manages the updates, under Settings"
		return
	}
	image := images[c.of.ImageID]
	followsTag := c.ref.Tag != "" && c.ref.Digest == ""
	if followsTag && (c.of.ImageStale || image != nil && !image.hasTag(c.ref)) {
		hasSuccessor := slices.ContainsFunc(slices.Collect(maps.Values(images)), func(i *Image) bool { return i.hasTag(c.ref) })
		// Docker removes the last tag of an image in use only by force.
		c.Retagged = image != nil && len(image.Tags) > 0 && !hasSuccessor
		if !c.Retagged {
			c.Status, c.Pulled = Outdated, true
		}
	}
	switch {
	case c.Retagged:
		c.Reason = "the tag " + show.ID(c.ref.Tag) + " was replaced or removed"
	case image == nil:
		c.Reason = cmp.Or(unread, "the runtime did not describe the image")
	case c.ref.Repository == "":
		c.Reason = "the image is named only by its ID"
	case c.isBuiltLocally(image), image.digestsIn(c.ref) == nil && !c.Pulled:
		c.Reason = "the image was built, loaded or named locally"
	case c.seemsBuiltLocally(image):
		c.Reason = "the image seems to be a local build, since it is as old as its tag"
	case image.digestsIn(c.ref) == nil:
		c.Reason = "the running image has no digest to look up"
	default:
		c.Reason, c.digests = notAsked, image.digestsIn(c.ref)
	}
}

// isBuiltLocally keeps private names from registries, where a stranger's image could have the same.
func (c *Container) isBuiltLocally(image *Image) bool {
	project, name := c.project(), strings.TrimPrefix(c.ref.Repository, "library/")
	isOfCompose := image.Project == project || name == project+"-"+c.of.Service || name == project+"_"+c.of.Service
	return project != "" && isOfCompose || c.ref.Registry == "localhost"
}

// seemsBuiltLocally is limited to Docker Hub, to which any short name belongs. Elsewhere, such an
// image is more often one that its owner has just published.
func (c *Container) seemsBuiltLocally(image *Image) bool {
	return c.ref.Registry == "docker.io" && image.wasTaggedAsBuilt()
}

// project is the name that Compose knows.
func (c *Container) project() string { return strings.TrimSuffix(c.of.Project, "@"+c.of.User) }

// Exclude keeps the image from being looked up if one of the owner's patterns matches it.
func (c *Container) Exclude(patterns []string) {
	if c.digests != nil && isExcluded(c.ref, patterns) {
		c.Reason, c.digests = "registries_exclude lists the image", nil
	}
}

// Identity returns what a registry's answer is compared with, or no digests if none may be asked.
func (c *Container) Identity() (imageID string, digests []string) { return c.of.ImageID, c.digests }

// Apply adds what the registry said.
func (c *Container) Apply(v imagetags.Verdict) {
	c.TagMoved, c.NewerTag, c.NewMajor, c.Reason = v.Moved, v.SameMajor, v.NewMajor, ""
	c.wasLookedUp = true
	if v.Reason != "" {
		c.Reason = v.Reason.Text() + show.If(v.Successor != "", "; latest is "+v.Successor)
	}
	if v.LaterSuffix != "" {
		c.Reason = show.Join("; ", c.Reason, "the suffix of "+v.LaterSuffix+" has a later version, which is no routine update")
	}
	if c.staysInSeries() && !c.series().Includes(v.SameMajor) {
		c.NewerTag, c.NewSeries = v.Patch, v.SameMajor
	}
	switch {
	case c.Pulled, c.TagMoved, v.SameMajor != "":
		c.Status = Outdated
	case c.NewMajor != "":
		c.Status = MajorOnly
	case v.Current() && v.Floating:
		c.Status = MatchesTag
	case v.Current():
		c.Status = Current
	}
}

// MayLagInMirror reports whether a pull could still get the old image. Docker mirrors only Docker Hub.
func (c *Container) MayLagInMirror() bool {
	return c.TagMoved && c.ref.Registry == "docker.io" && c.of.Runtime == ""
}
