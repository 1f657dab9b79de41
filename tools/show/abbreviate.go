package show

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/rivo/uniseg"
)

const ellipsis = "…"

// guestLabel matches what [Guest] returns for a guest with a name.
var guestLabel = regexp.MustCompile(`^((?:CT|VM) \d+) \(([^()]+)\)$`)

// stateDetail matches an exit code, or the count of the containers that run.
var stateDetail = regexp.MustCompile(` (\(\d+\)|\d+/\d+)$`)

// abbreviate shortens a cell of the named column to width, and keeps what identifies it.
func abbreviate(column, cell string, width int) string {
	switch {
	case Columns(cell) <= width:
		return cell
	case column == "image":
		return abbreviateImage(cell, width)
	case column == "version":
		return cutEnd(withoutVariant(cell), width)
	case column == "state" && stateDetail.MatchString(cell):
		return cutEnd(stateDetail.ReplaceAllString(cell, ""), width)
	case column == "url":
		return cutEnd(withoutScheme(cell), width)
	case column == "ports", column == "mappings":
		return abbreviatePorts(cell, width)
	case (column == "directory" || column == "volumes") && !strings.Contains(cell, ", "):
		return abbreviatePath(cell, width)
	case slices.Contains(proseColumns, column):
		return abbreviateProse(cell, width)
	case strings.Contains(cell, ", "):
		return abbreviateList(strings.Split(cell, ", "), ", ", width)
	case strings.Contains(cell, " ") && slices.Contains(exactColumns, column):
		return abbreviateList(strings.Fields(cell), " ", width)
	}
	return abbreviateName(cell, width)
}

// withoutVariant ends a version such as 7.2-alpine after its number.
func withoutVariant(version string) string {
	if number, _, hasVariant := strings.Cut(version, "-"); hasVariant && strings.ContainsAny(number, "0123456789") {
		return number + ellipsis
	}
	return version
}

// withoutScheme leaves what people type into a browser, which needs the scheme only for HTTPS on another port.
func withoutScheme(url string) string {
	scheme, rest, hasScheme := strings.Cut(url, "://")
	if !hasScheme || scheme != "http" && strings.Contains(rest, ":") {
		return url
	}
	return rest
}

// abbreviatePath keeps the last directories whole.
func abbreviatePath(path string, width int) string {
	end := suffixWithin(path, width-1)
	if slash := strings.Index(end, "/"); slash >= 0 {
		return ellipsis + end[slash:]
	}
	return abbreviateName(path, width)
}

// abbreviateProse ends after a whole sentence if it can, and otherwise after a whole word, so
// that half a number or date is not taken for the value.
func abbreviateProse(text string, width int) string {
	start := prefixWithin(text, width)
	if i := strings.LastIndex(start, ". "); i > len(start)/3 {
		return text[:i] + ellipsis
	}
	if i := strings.LastIndex(start, " "); i > len(start)/2 {
		return strings.TrimRight(text[:i], ",:; ") + ellipsis
	}
	return cutEnd(text, width)
}

// abbreviateList keeps whole items, and counts the others: "pve1, pve2 +3".
func abbreviateList(items []string, separator string, width int) string {
	more := func(kept int) string { return fmt.Sprintf(" +%d", len(items)-kept) }
	if Columns(more(1)) >= width {
		return cutEnd(items[0], width)
	}
	text, kept := abbreviateName(items[0], width-Columns(more(1))), 1
	for kept < len(items)-1 && Columns(text+separator+items[kept]+more(kept+1)) <= width {
		text += separator + items[kept]
		kept++
	}
	return text + more(kept)
}

// abbreviateName keeps both ends of a name, because similar names differ at either. A guest
// keeps its VMID, which tells it apart, and the start of its name.
func abbreviateName(name string, width int) string {
	const shortestName = 5
	if Columns(name) <= width {
		return name
	}
	if parts := guestLabel.FindStringSubmatch(name); parts != nil {
		if room := width - len(parts[1]) - len(" ()"); room >= shortestName {
			return parts[1] + " (" + cutEnd(parts[2], room) + ")"
		}
		return cutEnd(parts[1], width)
	}
	if strings.Contains(name, " ") {
		return cutEnd(name, width)
	}
	start := prefixWithin(name, width/2)
	return start + ellipsis + suffixWithin(name, width-Columns(start)-1)
}

// abbreviateImage drops the parts of an image reference that say least: the digest, the
// registry, and an owner that the repository repeats. Any other owner stays, because
// vaultwarden/server is not just any server. The name is cut before the version is.
func abbreviateImage(image string, width int) string {
	image, _, _ = strings.Cut(image, "@")
	path := strings.Split(image, "/")
	if len(path) > 1 && strings.ContainsAny(path[0], ".:") {
		path = path[1:]
	}
	repository := path[len(path)-1]
	if len(path) > 1 && Columns(strings.Join(path, "/")) > width {
		owner, _, _ := strings.Cut(path[len(path)-2], "-")
		if owner == "library" || strings.Contains(repository, owner) {
			path = []string{repository}
		} else {
			path = path[len(path)-2:]
		}
	}
	image = strings.Join(path, "/")
	if Columns(image) <= width {
		return image
	}
	const shortestName = 8
	name, tag, isTagged := strings.Cut(image, ":")
	if room := width - Columns(":"+tag); isTagged && room >= shortestName {
		return cutEnd(name, room) + ":" + tag
	}
	if Columns(name) < width { // half a version would read as another version
		return name + ellipsis
	}
	return abbreviateName(name, width)
}

func cutEnd(text string, width int) string {
	if Columns(text) <= width {
		return text
	}
	return strings.TrimRight(prefixWithin(text, width-1), " ") + ellipsis
}

// prefixWithin returns the leading characters of text that fit into width columns.
func prefixWithin(text string, width int) string {
	for characters := uniseg.NewGraphemes(text); characters.Next(); {
		if width -= characters.Width(); width < 0 {
			start, _ := characters.Positions()
			return text[:start]
		}
	}
	return text
}

// suffixWithin returns the trailing characters of text that fit into width columns.
func suffixWithin(text string, width int) string {
	excess := Columns(text) - width
	for characters := uniseg.NewGraphemes(text); characters.Next(); excess -= characters.Width() {
		if excess <= 0 {
			start, _ := characters.Positions()
			return text[start:]
		}
	}
	return ""
}
