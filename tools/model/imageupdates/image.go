package imageupdates

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/model/imagetags"
	"pvelens/tools/show"
)

// An Image is a line of host-docker-image-inspect (Docker 20.10 to 28) or host-podman-image-inspect (4.3).
type Image struct {
	ID              string
	Tags, Digests   []string
	Created, Tagged string
	// Version, Source and Project are labels, which an image can inherit from its base.
	Version, Source, Project string
}

// ParseImages returns images by their IDs, which begin with sha256:. It keeps the readable lines.
func ParseImages(out []byte) (images map[string]*Image, err error) {
	images = map[string]*Image{}
	for line := range bytes.Lines(bytes.TrimSpace(out)) {
		var image Image
		if json.Unmarshal(line, &image) == nil && image.ID != "" {
			images["sha256:"+strings.TrimPrefix(image.ID, "sha256:")] = &image
		} else if len(bytes.TrimSpace(line)) > 0 {
			err = errors.New("a line describes no image")
		}
	}
	return images, err
}

// builtAt is not known for a reproducible build, which has a fixed date such as 1970 or 1980.
func (i *Image) builtAt() (at time.Time, known bool) {
	const firstYearOfDocker = 2013
	at, err := time.Parse(time.RFC3339, i.Created)
	return at, err == nil && at.Year() >= firstYearOfDocker
}

// wasTaggedAsBuilt recognises a local build in the containerd store, which gives those digests too.
func (i *Image) wasTaggedAsBuilt() bool {
	const longestExport = 2 * time.Minute
	built, known := i.builtAt()
	tagged, err := time.Parse(time.RFC3339, i.Tagged)
	return known && err == nil && tagged.Sub(built).Abs() < longestExport
}

func (i *Image) hasTag(ref imagetags.Reference) bool {
	for _, tag := range i.Tags {
		if own, _ := imagetags.ParseReference(tag); own == ref {
			return true
		}
	}
	return false
}

// digestsIn leaves out those of other repositories, which an image keeps when it is renamed.
func (i *Image) digestsIn(ref imagetags.Reference) []string {
	return show.Only(i.Digests, func(digest string) bool {
		own, _ := imagetags.ParseReference(digest)
		return own.Registry == ref.Registry && own.Repository == ref.Repository
	})
}

var (
	versionNumber = regexp.MustCompile(`\d+(\.\d+)*`)
	nameWord      = regexp.MustCompile(`[a-z0-9]+`)
	// commonWords are in the names of unrelated projects.
	commonWords = strings.Fields("docker library image images container containers server app web api core io com org")
)

// version prefers the tag, unless the label is a more precise form of it. It returns "" if neither is a version.
func (i *Image) version(ref imagetags.Reference) string {
	label, number := i.Version, versionNumber.FindString(i.Version)
	if !imagetags.IsVersion(label) || imagetags.IsLabelOfBase(label, ref.Repository+":"+ref.Tag) || i.hasSourceOfBase(ref) {
		return tagVersion(ref)
	}
	if imagetags.IsVersion(ref.Tag) {
		return show.Either(strings.HasPrefix(number, versionNumber.FindString(ref.Tag)+"."), show.Clean(label), ref.Tag)
	}
	// A short number without a source is more likely the release of a system.
	return show.If(i.Source != "" || strings.Count(number, ".") > 1, show.Clean(label))
}

func tagVersion(ref imagetags.Reference) string {
	return show.If(imagetags.IsVersion(ref.Tag), ref.Tag)
}

// hasSourceOfBase reports whether the labels are those of another project, on whose image this one was built.
func (i *Image) hasSourceOfBase(ref imagetags.Reference) bool {
	parts := strings.Split(strings.ToLower(i.Source), "/")
	if len(parts) < 5 || ref.Repository == "" {
		return false
	}
	wordsOf := func(name string) []string {
		return show.Only(nameWord.FindAllString(name, -1), func(word string) bool { return len(word) > 1 && !slices.Contains(commonWords, word) })
	}
	isBase := func(words []string) bool {
		return slices.Contains(words, "base") || slices.Contains(words, "baseimage")
	}
	occurs := func(words, in []string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(strings.Join(in, ""), word) })
	}
	source, own := wordsOf(strings.Join(parts[3:5], "/")), wordsOf(ref.Repository)
	return isBase(source) && !isBase(own) || !occurs(source, own) && !occurs(own, source)
}

// isExcluded matches an image's name in each of its spellings, also those at the registry that would be
// asked. In a pattern, * stands for any text. A pattern covers every name below it too.
func isExcluded(ref imagetags.Reference, patterns []string) bool {
	names := []string{ref.Repository, strings.TrimPrefix(ref.Repository, "library/")}
	asked, _ := allowlist.RegistryNamed(ref.Registry)
	usualName, _, _ := strings.Cut(asked.Names, " ")
	for _, name := range names[:2] {
		for _, registry := range []string{ref.Registry, usualName, asked.Host} {
			names = append(names, cmp.Or(registry, ref.Registry)+"/"+name)
		}
	}
	for _, pattern := range patterns {
		pattern = strings.Replace(strings.ToLower(pattern), "index.docker.io", "docker.io", 1)
		// A gateway such as lscr.io serves few of its registry's images, so lscr.io/* does not mean them all.
		if alias, rest, _ := strings.Cut(pattern, "/"); slices.Contains(strings.Fields(asked.Names), alias) && strings.Trim(rest, "*/") != "" {
			pattern = usualName + "/" + rest
		}
		shape := regexp.MustCompile(`(?im)^` + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, `.*`) + `($|/)`)
		if shape.MatchString(strings.Join(names, "\n")) {
			return true
		}
	}
	return false
}

var repositoryURL = regexp.MustCompile(`^(https://(github\.com|gitlab\.com|codeberg\.org)/[\w-][\w.-]{0,99}/[\w-][\w.-]{0,99}?)(\.git)?/?$`)

// releaseNotes returns the list of releases of the repository that the image names, or "".
func (image *Image) releaseNotes() string {
	m := repositoryURL.FindStringSubmatch(image.Source)
	if m == nil {
		return ""
	}
	return m[1] + show.If(m[2] == "gitlab.com", "/-") + "/releases"
}
