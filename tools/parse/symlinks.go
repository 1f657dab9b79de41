package parse

import (
	"path"
	"regexp"
	"strconv"
	"strings"
)

// Symlinks maps the path of each symlink that a search has met to its text.
type Symlinks map[string]string

var (
	foundLink  = regexp.MustCompile(`^link (/[^\t]*)\t(.+)$`)
	listedLink = regexp.MustCompile(`^[^"/]+("/(?:[^"\\]|\\.)*") -> ("(?:[^"\\]|\\.)+")$`)
)

// ReadSymlinks picks the symlinks from the output of changed-files, as GNU find or BusyBox's ls prints them.
func ReadSymlinks(out []byte) (Symlinks, []Note, error) {
	links := Symlinks{}
	for line := range strings.SplitSeq(string(out), "\n") {
		links.Add(line)
	}
	return links, nil, nil
}

// Add ignores any line but these:
//
//	link /data	/mnt/disk
//	lrwxrwxrwx 1 0 0 9 Jan  9 13:31 "/data" -> "/mnt/disk"
func (links Symlinks) Add(line string) {
	if m := foundLink.FindStringSubmatch(line); m != nil {
		links[m[1]] = m[2]
	} else if m := listedLink.FindStringSubmatch(line); m != nil {
		name, nameErr := strconv.Unquote(m[1])
		if text, err := strconv.Unquote(m[2]); err == nil && nameErr == nil {
			links[name] = text
		}
	}
}

// Resolve follows the known symlinks in an absolute path. One that loops stays as it is.
func (links Symlinks) Resolve(name string) string {
	resolved, _ := links.Follow(name)
	return resolved
}

// Follow is [Symlinks.Resolve], and also returns the symlinks that it has followed.
func (links Symlinks) Follow(name string) (resolved string, followed []string) {
	const mostLinks = 40 // as in Linux
	resolved = "/"
	for rest := name; rest != ""; {
		var segment string
		segment, rest, _ = strings.Cut(rest, "/")
		next := path.Join(resolved, segment)
		text, isLink := links[next]
		switch {
		case !isLink:
			resolved = next
			continue
		case len(followed) == mostLinks:
			return path.Clean(name), followed
		case path.IsAbs(text):
			resolved = "/"
		}
		rest, followed = text+"/"+rest, append(followed, next)
	}
	return resolved, followed
}
