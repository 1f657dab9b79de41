// Package dockerobjects says which containers use each volume and image of a machine, and whose it is. It is pure.
package dockerobjects

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/imagetags"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/parse"
	"pvelens/tools/parse/appfiles"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/parse/workload"
	"pvelens/tools/show"
)

// A State says whether any container uses an object. A stopped one counts.
type State string

// The states.
const (
	Used    State = "used"
	Unused  State = "unused"
	Unknown State = "unknown"
)

// An Object is what volumes and images have in common.
type Object struct {
	Name string `json:"name"`
	model.Where
	Node  string `json:"node,omitempty"`
	State State  `json:"state"`
	// Stacks are those that it belongs to. RemovedStacks have no containers any more.
	Stacks        []string `json:"stacks,omitempty"`
	RemovedStacks []string `json:"removed_stacks,omitempty"`
	// Containers use it and run, unlike StoppedContainers.
	Containers        []string `json:"containers,omitempty"`
	StoppedContainers []string `json:"stopped_containers,omitempty"`
	SizeBytes         *int64   `json:"size_bytes,omitempty"`
	// PossibleUsers are the containers whose mounts make its state unknown.
	PossibleUsers []string `json:"possible_users,omitempty"`
}

// Common returns the object itself, also for a [Volume] or an [Image].
func (o Object) Common() Object { return o }

// A Volume is one of Docker's. An anonymous one has 64 digits for a name.
type Volume struct {
	Object
	Anonymous bool `json:"anonymous,omitempty"`
	// Driver is absent if it is local.
	Driver string `json:"driver,omitempty"`
	// HasDatabase is absent if the volume is used. Databases has the first few, with their paths within the volume.
	HasDatabase DatabaseVerdict  `json:"has_database,omitempty"`
	Databases   []model.Database `json:"databases,omitempty"`
}

// An Image is one tag of an image. One without any is named REPOSITORY@ID. Its size includes the layers that it shares.
type Image struct {
	Object
	// ID has the twelve digits that Docker shows.
	ID       string `json:"id"`
	Untagged bool   `json:"untagged,omitempty"`
	AgeS     *int64 `json:"age_s,omitempty"`
}

// A Machine is what is known of one Docker daemon.
type Machine struct {
	model.RuntimeAnswer
	// IsWhole is set if every container was inspected. Otherwise, nothing is unused.
	IsWhole bool
	// Others are the containers of the machine's other runtimes, which can bind a volume's directory.
	Others []model.Container
	// Sizes is empty unless they were read.
	Sizes workload.DiskObjects
	// Stacks say what the files name. Seen has what stacks last ran, also those whose files are gone.
	Stacks []stackstate.Stack
	Seen   []stackstate.Seen
	// Files has the symlinks and the volumes' devices, through which a mount can lead into a volume.
	Files stackfiles.Search
	// Mounted has the mount tables of running containers, by their IDs. In those, the kernel has resolved both.
	Mounted map[string][]parse.GuestMount
	// InVolumes is what the search for databases has found.
	InVolumes appfiles.Listing
	// BoundLinks are the symlinks on the way to [Machine.BoundPaths].
	BoundLinks parse.Symlinks
}

const shortID = 12

// Volumes are sorted by name, the anonymous ones last.
func (m Machine) Volumes(listed []stackfiles.Volume) []Volume {
	sizes := model.Index(m.Sizes.Volumes, func(o *workload.DiskObject) string { return o.Name })
	rows := show.Each(listed, func(v stackfiles.Volume) Volume {
		owners := append(m.formerUsers(func(member stackstate.Member) bool { return slices.Contains(member.AnonymousVolumes, v.Name) }), v.Project)
		isAnonymous := len(v.Name) == 64 && strings.Trim(v.Name, "0123456789abcdef") == ""
		row := Volume{Object: m.object(v.Name, m.usersOfVolume(v), owners, sizes[v.Name]), Anonymous: isAnonymous}
		row.Driver = show.If(v.Driver != "local", show.Clean(v.Driver))
		if row.State != Used {
			row.HasDatabase, row.Databases = m.databasesOf(v)
		}
		return row
	})
	show.Sort(rows, func(a, b Volume) int {
		return cmp.Or(model.BoolInt(a.Anonymous)-model.BoolInt(b.Anonymous), cmp.Compare(a.Name, b.Name))
	})
	return rows
}

// Images are sorted by name. As for Docker, a container uses every tag of its image.
func (m Machine) Images(listed []stackfiles.Image, now time.Time) (rows []Image) {
	sizes := model.Index(m.Sizes.Images, func(o *workload.DiskObject) string { return shortened(o.ID) })
	mounts := m.imageMounts(listed)
	for _, image := range listed {
		users := m.usersOfImage(image, mounts)
		if image.IsIntermediate && users.certain == nil {
			continue
		}
		row := Image{ID: shortened(image.ID), Untagged: len(image.Tags) == 0}
		if image.CreatedAt.Unix() > 0 { // a reproducible build has no date
			row.AgeS = show.AgeS(now, image.CreatedAt.Unix())
		}
		names := image.Tags
		if row.Untagged {
			repository := ""
			if len(image.Digests) > 0 {
				repository, _, _ = strings.Cut(image.Digests[0], "@")
			}
			names = []string{cmp.Or(repository, "<none>") + "@" + row.ID}
		}
		for _, name := range names {
			row.Object = m.object(name, users, m.stacksOfImage(append([]string{name}, image.Digests...)), sizes[row.ID])
			rows = append(rows, row)
		}
	}
	show.Sort(rows, func(a, b Image) int { return cmp.Compare(a.Name, b.Name) })
	return rows
}

func (m Machine) formerUsers(used func(stackstate.Member) bool) []string {
	users := show.Only(m.Seen, func(stack stackstate.Seen) bool { return slices.ContainsFunc(stack.Members, used) })
	return show.Each(users, func(stack stackstate.Seen) string { return stack.Name })
}

// stacksOfImage returns the stacks that ran an image under one of its references, or whose files name it.
func (m Machine) stacksOfImage(references []string) []string {
	isOwn := namesOneOf(references)
	names := m.formerUsers(func(member stackstate.Member) bool { return isOwn(member.Image) })
	for _, stack := range m.Stacks {
		if slices.ContainsFunc(stack.Images, isOwn) {
			names = append(names, stack.Name)
		}
	}
	return names
}

// namesOneOf returns a test of whether a text means one of an image's tags and digests.
func namesOneOf(references []string) func(text string) bool {
	own := map[imagetags.Reference]bool{}
	for _, text := range references {
		if reference, isValid := imagetags.ParseReference(text); isValid {
			own[reference] = true
		}
	}
	return func(text string) bool {
		reference, _ := imagetags.ParseReference(text) // an invalid one equals none
		if reference.Digest != "" {                    // which Docker then goes by
			reference.Tag = ""
		}
		return own[reference]
	}
}

func shortened(id string) string {
	id = strings.TrimPrefix(id, "sha256:")
	return id[:min(len(id), shortID)]
}

// object takes the stacks that own it whether or not their containers use it. measured may be nil.
func (m Machine) object(name string, users users, owners []string, measured *workload.DiskObject) Object {
	o := Object{Name: show.Clean(name), Where: m.Place.Where, Node: m.Place.Node, State: show.Either(m.IsWhole, Unused, Unknown)}
	if users.certain == nil && users.possible != nil {
		o.State, o.PossibleUsers = Unknown, show.Each(users.possible, func(c model.Container) string { return c.Name })
	}
	for _, c := range users.certain {
		if o.State, owners = Used, append(owners, c.Project); c.State == parse.StateRunning || c.State == parse.StateRestarting || c.State == "paused" {
			o.Containers = append(o.Containers, c.Name)
		} else {
			o.StoppedContainers = append(o.StoppedContainers, c.Name)
		}
	}
	slices.Sort(owners)
	for _, stack := range slices.Compact(owners) {
		switch hasContainer := func(c model.Container) bool { return c.Project == stack }; {
		case stack == "":
		case m.IsWhole && !slices.ContainsFunc(m.Containers, hasContainer) && !slices.ContainsFunc(m.Others, hasContainer):
			o.RemovedStacks = append(o.RemovedStacks, show.Clean(stack))
		default:
			o.Stacks = append(o.Stacks, show.Clean(stack))
		}
	}
	if measured != nil {
		o.SizeBytes = measured.Size.Bytes()
	}
	return o
}
