package stackfiles

import (
	"path"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/parse"
)

// printed is the output of the search, by kind.
type printed struct {
	// files are the regular ones, stops all else, and targets what the symlinks among those lead to.
	files, stops, targets map[string]status
	// These have the matches of each pattern, by path. claims are those of composeClaims and envClaims.
	tokens, words, keywords, claims, references map[string][]string
	// mounts maps each path to the type of the last mount on it.
	mounts map[string]string
	links  parse.Symlinks
	// excludes are the .pxarexclude files that are not empty, and system the change times of files in /etc.
	excludes []string
	system   []time.Time
}

// A status is what stat has printed of a path. A recording of release 2.0.0 has no identity, and an older one no change time.
type status struct {
	modified, changed time.Time
	identity          string // the device and inode
}

// splitOutput separates the lines of stat and of the mount table from grep's matches, which begin with a path.
func splitOutput(out string) printed {
	p := printed{
		files: map[string]status{}, stops: map[string]status{}, targets: map[string]status{}, mounts: map[string]string{},
		links:  parse.Symlinks{},
		tokens: map[string][]string{}, words: map[string][]string{}, keywords: map[string][]string{},
		claims: map[string][]string{}, references: map[string][]string{},
	}
	for out != "" {
		if out[0] == '/' {
			out = p.readMatch(out)
			continue
		}
		var line string
		line, out, _ = strings.Cut(out, "\n")
		p.readLine(line)
	}
	return p
}

// readMatch tells the patterns apart by grep's options: --null ends the path with NUL, -n adds "1:", and without -z, a
// match ends with its line.
func (p printed) readMatch(out string) (rest string) {
	end := strings.IndexAny(out, ":\x00")
	if end < 0 {
		return ""
	}
	file, isScan := out[:end], out[end] == 0
	out, isNumbered := strings.CutPrefix(out[end+1:], "1:")
	terminators := "\x00\n"
	if isNumbered {
		terminators = "\x00"
	}
	if end = strings.IndexAny(out, terminators); end < 0 {
		return ""
	}
	matches := p.tokens
	switch {
	case isScan && isNumbered:
		matches = p.references
	case isScan:
		matches = p.claims
	case isNumbered:
		matches = p.words
	case out[end] == '\n':
		matches = p.keywords
	}
	matches[file] = append(matches[file], out[:end])
	if isScan && out[end] == '\n' { // which was the match
		end++
	}
	return out[min(end+1, len(out)):]
}

func (p *printed) readLine(line string) {
	head, name, hasPath := strings.Cut(line, " /")
	kind, numbers, _ := strings.Cut(head, " ")
	first, identity, _ := strings.Cut(numbers, " ")
	s := status{modified: unixTime(first), identity: identity}
	if fields := strings.Fields(identity); len(fields) == 3 {
		s.identity, s.changed = fields[0]+" "+fields[1], unixTime(fields[2])
	}
	isDated := !s.modified.IsZero()
	switch name = "/" + name; {
	case kind == "system" && isDated:
		p.system = append(p.system, s.modified)
	case !hasPath, strings.Contains(head, `"`):
		p.links.Add(line)
	case kind == "excludes" && first != "0":
		p.excludes = append(p.excludes, name)
	case kind == "file" && isDated:
		p.files[name] = s
	case kind == "target" && isDated:
		p.targets[name] = s
	case kind == "unsearched":
		p.stops[name] = s
	case kind == "":
		mount, filesystem, _ := strings.Cut(name, " ")
		// What an automount has mounted may be gone at any time.
		if mount = mountEscapes.Replace(mount); p.mounts[mount] != "autofs" {
			p.mounts[mount] = strings.TrimSpace(filesystem)
		}
	}
}

// unixTime is zero for anything but a number of seconds.
func unixTime(text string) time.Time {
	seconds, err := strconv.ParseInt(text, 10, 36)
	if err != nil {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}

var mountEscapes = strings.NewReplacer(`\040`, " ", `\134`, `\`)

// complaints says what standard error holds, apart from files that do not exist.
type complaints struct {
	ofSearch, ofFilter, isDenied bool
	// unopened has the files that grep could not read.
	unopened map[string]bool
}

func complaintsIn(stderr string, stops map[string]status) complaints {
	c := complaints{unopened: map[string]bool{}}
	for line := range strings.Lines(stderr) {
		program, message, _ := strings.Cut(strings.TrimSpace(line), ": ")
		isGrep := path.Base(program) == "grep"
		_, quoted, _ := strings.Cut(message, " '/")
		quoted, _, _ = strings.Cut(quoted, "': ")
		_, isStop := stops["/"+quoted]
		switch isMissing := strings.HasSuffix(message, "No such file or directory"); {
		case isGrep && (isMissing || strings.HasSuffix(message, "Permission denied")):
			file, _, _ := strings.Cut(message, ": ")
			c.unopened[file] = true
		case isGrep, program == "find" && !strings.Contains(message, "/") && strings.Contains(message, "grep"):
			c.ofFilter = true
		case isMissing && strings.Contains(message, "/"):
		case strings.Contains(message, "/lost+found"): // which an unprivileged guest cannot enter
		case program == "stat" && isStop: // a symlink that leads nowhere
		case program == "find", program == "stat":
			c.ofSearch, c.isDenied = true, c.isDenied || strings.HasSuffix(message, "Permission denied")
		}
	}
	return c
}
