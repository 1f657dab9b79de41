package stackfiles

import (
	"encoding/json"
	"slices"
	"strings"
	"time"
)

// none is what Docker prints for a missing name, tag or digest.
const none = "<none>"

// A listedImage is a row of docker image ls, which has one for each tag and digest.
type listedImage struct {
	ID      string `json:"image"`
	Name    string `json:"name"`
	Tag     string `json:"tag"`
	Digest  string `json:"digest"`
	Created string `json:"created"`
	// All marks the list that includes intermediate images.
	All bool `json:"all"`
}

// ParseObjects reads the output of lxc-docker-objects and its variants, or the beginning of that of
// qemu-compose-files, from Docker 20.10 or later. A list is known only if its closing line follows.
func ParseObjects(stdout []byte) (objects Objects) {
	volumes, rest, isListed := rows[Volume](string(stdout), "volumes listed\n")
	if !isListed {
		return Objects{}
	}
	objects.Volumes = Known(volumes)
	if listed, _, isListed := rows[listedImage](rest, "images listed\n"); isListed {
		objects.Images = Known(imagesOf(listed))
	}
	return objects
}

func rows[T Volume | listedImage](out, closing string) (all []T, rest string, ok bool) {
	for line := range strings.Lines(out) {
		out = out[len(line):]
		if line == closing {
			return all, out, true
		}
		var row, empty T
		if json.Unmarshal([]byte(line), &row) != nil || row == empty {
			break
		}
		all = append(all, row)
	}
	return nil, "", false
}

func imagesOf(listed []listedImage) (images []Image) {
	index := map[string]int{}
	for _, row := range listed {
		i, isSeen := index[row.ID]
		if !isSeen {
			i, index[row.ID] = len(images), len(images)
			images = append(images, Image{ID: row.ID, CreatedAt: createdAt(row.Created), IsIntermediate: true})
		}
		images[i].Tags = withReference(images[i].Tags, row.Name, ":", row.Tag)
		images[i].Digests = withReference(images[i].Digests, row.Name, "@", row.Digest)
		if !row.All || row.Name != none {
			images[i].IsIntermediate = false
		}
	}
	return images
}

func withReference(references []string, name, separator, suffix string) []string {
	reference := name + separator + suffix
	if name == none || suffix == none || suffix == "" || slices.Contains(references, reference) {
		return references
	}
	return append(references, reference)
}

// createdAt reads "2026-01-31 08:15:00 +0100 CET", or returns the zero value.
func createdAt(text string) time.Time {
	const layout = "2006-01-02 15:04:05 -0700"
	at, _ := time.Parse(layout, text[:min(len(text), len(layout))])
	return at.UTC()
}
