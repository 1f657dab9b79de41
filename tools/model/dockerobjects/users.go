package dockerobjects

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/imagetags"
	"pvelens/tools/parse"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/parse/workload"
	"pvelens/tools/show"
)

// users are the containers that use an object, and those that may.
type users struct{ certain, possible []model.Container }

// defaultVolumes is also a symlink to them on many machines whose Docker has moved.
const defaultVolumes = "/var/lib/docker/volumes"

// usersOfVolume includes bind mounts, which Docker overlooks.
//
// A container that binds a directory above a volume may keep data in it, unless it can only read. One that
// also has the runtime's socket is there to manage or watch Docker, and needs no volume in particular.
func (m Machine) usersOfVolume(v stackfiles.Volume) (u users) {
	usual := path.Join(defaultVolumes, v.Name)
	directory := usual
	if path.IsAbs(v.Path) {
		directory = strings.TrimSuffix(model.CleanPath(v.Path), "/_data")
	}
	directories := append(m.resolve(directory), directory)
	isMounted := func(mount parse.ContainerMount) bool { return mount.Type == "volume" && mount.Name == v.Name }
	isBound := func(mount parse.ContainerMount) bool {
		if mount.Type != "bind" {
			return false
		}
		source := model.CleanPath(mount.Source)
		isInData := strings.Contains(source+"/", "/volumes/"+v.Name+"/_data/") // by whichever path
		return isInData || model.Below(source, usual) || model.BelowAny(source, directories)
	}
	isWritableFromAbove := func(mount parse.ContainerMount) bool {
		source := model.CleanPath(mount.Source)
		isAbove := source == defaultVolumes || slices.ContainsFunc(directories, func(d string) bool { return model.Below(d, source) })
		return mount.Type == "bind" && !mount.ReadOnly && isAbove
	}
	isInKernel := func(mount parse.GuestMount) bool { // whose root is relative to its filesystem
		root := mount.Root + "/"
		return strings.Contains(root, "/volumes/"+v.Name+"/_data/") || strings.HasPrefix(root, "/"+v.Name+"/_data/") || strings.HasSuffix(root, directory+"/")
	}
	add := func(c model.Container, isOfDocker bool) {
		mounts := m.withIndirect(c, isOfDocker)
		switch {
		case isOfDocker && slices.ContainsFunc(mounts, isMounted), slices.ContainsFunc(mounts, isBound), slices.ContainsFunc(m.ownMounts(c), isInKernel):
			u.certain = append(u.certain, c)
		case slices.ContainsFunc(mounts, isWritableFromAbove) && model.SocketMount(c) == "":
			u.possible = append(u.possible, c)
		}
	}
	for _, c := range m.Containers {
		add(c, true)
	}
	for _, c := range m.Others {
		add(c, false)
	}
	return u
}

// ownMounts leaves out what a container has only got with a directory above, as a monitor does with the whole machine.
func (m Machine) ownMounts(c model.Container) []parse.GuestMount {
	return show.Only(m.Mounted[c.ID], func(mounted parse.GuestMount) bool {
		return slices.ContainsFunc(c.Mounts, func(own parse.ContainerMount) bool { return path.Clean(own.Destination) == mounted.Target })
	})
}

// withIndirect adds to a container's mounts a bind mount of each path to which a symlink or a volume's device leads.
func (m Machine) withIndirect(c model.Container, isOfDocker bool) []parse.ContainerMount {
	mounts := slices.Clone(c.Mounts)
	for _, mount := range c.Mounts {
		if source := m.boundPath(mount, isOfDocker); path.IsAbs(source) {
			mount.Type = "bind"
			for _, mount.Source = range append(m.resolve(source), source) {
				mounts = append(mounts, mount)
			}
		}
	}
	return mounts
}

// boundPath returns the source of a bind mount or the device of a volume, or "".
func (m Machine) boundPath(mount parse.ContainerMount, isOfDocker bool) string {
	if mount.Type == "volume" && isOfDocker {
		return m.Files.Devices[mount.Name]
	}
	return show.If(mount.Type == "bind", mount.Source)
}

// BoundPaths returns the paths that Docker's containers bind, whose symlinks can lead into a volume.
func (m Machine) BoundPaths() (paths []string) {
	for _, c := range m.Containers {
		paths = append(paths, show.Each(c.Mounts, func(mount parse.ContainerMount) string { return m.boundPath(mount, true) })...)
	}
	return show.Only(paths, path.IsAbs)
}

// resolve returns where a path may lead. The search for files starts in Docker's volumes even if a symlink leads there,
// so its links and BoundLinks can know one directory under different paths.
func (m Machine) resolve(source string) []string {
	byFiles := m.Files.Links.Resolve(source)
	return []string{byFiles, m.BoundLinks.Resolve(source), m.BoundLinks.Resolve(byFiles)}
}

// An imageMount is a mount of the type image. Docker reports only the reference that it was created with.
type imageMount struct {
	container model.Container
	reference string
	// imageID is what the reference names now, or "".
	imageID string
	// hasMoved is set if it named another image when the container was created.
	hasMoved bool
}

func (m Machine) imageMounts(listed []stackfiles.Image) (mounts []imageMount) {
	for _, c := range m.Containers {
		for _, mount := range c.Mounts {
			if mount.Type != "image" {
				continue
			}
			resolved := imageMount{container: c, reference: mount.Name, hasMoved: true}
			if image := imageNamed(listed, mount.Name); image != nil {
				resolved.imageID, resolved.hasMoved = image.ID, isNewer(*image, c)
			}
			mounts = append(mounts, resolved)
		}
	}
	return mounts
}

// imageNamed prefers a name to the start of an ID, as Docker does.
func imageNamed(listed []stackfiles.Image, reference string) *stackfiles.Image {
	hasName := func(image stackfiles.Image) bool { return namesOneOf(referencesOf(image))(reference) }
	if image := model.Find(listed, hasName); image != nil {
		return image
	}
	start := "sha256:" + strings.TrimPrefix(reference, "sha256:")
	return model.Find(listed, func(image stackfiles.Image) bool { return reference != "" && strings.HasPrefix(image.ID, start) })
}

func referencesOf(image stackfiles.Image) []string { return slices.Concat(image.Tags, image.Digests) }

func isNewer(image stackfiles.Image, c model.Container) bool {
	return c.CreatedAt != "" && show.At(image.CreatedAt.Unix()) > c.CreatedAt
}

// mayHaveNamed reports whether the reference can have meant an image before it moved.
func (mount imageMount) mayHaveNamed(image stackfiles.Image) bool {
	wanted, _ := imagetags.ParseReference(mount.reference)
	isOfRepository := func(text string) bool {
		own, isValid := imagetags.ParseReference(text)
		own.Tag, own.Digest = wanted.Tag, wanted.Digest
		return isValid && own == wanted
	}
	references := referencesOf(image)
	return mount.hasMoved && !isNewer(image, mount.container) && (len(references) == 0 || slices.ContainsFunc(references, isOfRepository))
}

func (m Machine) usersOfImage(image stackfiles.Image, mounts []imageMount) (u users) {
	for _, c := range m.Containers {
		own := show.Only(mounts, func(mount imageMount) bool { return mount.container.Name == c.Name })
		switch {
		case c.ImageID == image.ID, slices.ContainsFunc(own, func(mount imageMount) bool { return mount.imageID == image.ID }):
			u.certain = append(u.certain, c)
		case slices.ContainsFunc(own, func(mount imageMount) bool { return mount.mayHaveNamed(image) }):
			u.possible = append(u.possible, c)
		}
	}
	return u
}

// WithOverlookedUsers corrects docker system df, which counts neither a bind mount of a volume nor a mount of an image.
func (m Machine) WithOverlookedUsers(measured workload.DiskObjects) workload.DiskObjects {
	counted := func(o workload.DiskObject, u users) workload.DiskObject {
		if o.Users == "0" && u.certain != nil {
			o.Users = strconv.Itoa(len(u.certain))
		}
		return o
	}
	asImage := func(o workload.DiskObject) stackfiles.Image {
		return stackfiles.Image{ID: o.ID, Tags: []string{o.Name + ":" + o.Tag}}
	}
	mounts := m.imageMounts(show.Each(measured.Images, asImage))
	measured.Images = show.Each(measured.Images, func(o workload.DiskObject) workload.DiskObject {
		return counted(o, m.usersOfImage(asImage(o), mounts))
	})
	measured.Volumes = show.Each(measured.Volumes, func(o workload.DiskObject) workload.DiskObject {
		return counted(o, m.usersOfVolume(stackfiles.Volume{Name: o.Name}))
	})
	return measured
}
