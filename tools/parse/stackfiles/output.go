package stackfiles

import (
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/parse"
)

// printed is the output of the search, by kind.
type printed struct {
	// files are the regular ones, stops all else, and targets what the symlinks among those lead to.
	// dated are the inputs of which only the times are read.
	files, stops, targets, dated map[string]status
	// These have the matches of each pattern, by path. claims are those of composeClaims and envClaims.
	tokens, words, keywords, claims, references map[string][]string
	// mounts maps each path to the type of the last mount on it.
	mounts map[string]string
	links  parse.Symlinks
	// directories are those to which the search was steered, and entries the times of all that is in them.
	directories map[string]Directory
	entries     []time.Time
	// unopened has the files that were not filtered, or twice at once.
	unopened map[string]bool
	// beside is the directory of the paths that begin with ./, and renewed has the files that grep has printed since
	// it was named. The search of a host can filter a directory several times.
	beside  string
	renewed map[string]bool
	// excludes are the .pxarexclude files that are not empty, and system the change times of files in /etc.
	excludes []string
	system   []time.Time
}

// A status is what stat has printed of a path. A recording of release 2.0.0 has no identity, and an older one no change time.
type status struct {
	modified, changed time.Time
	identity          string // the device and inode
	size              int64
	version           Version
	access            Access
}

// splitOutput separates the lines of stat and of the mount table from grep's matches, which begin with a path.
func splitOutput(out string) printed {
	p := printed{
		files: map[string]status{}, stops: map[string]status{}, targets: map[string]status{}, mounts: map[string]string{},
		dated: map[string]status{}, links: parse.Symlinks{}, directories: map[string]Directory{}, unopened: map[string]bool{}, renewed: map[string]bool{},
		tokens: map[string][]string{}, words: map[string][]string{}, keywords: map[string][]string{},
		claims: map[string][]string{}, references: map[string][]string{},
	}
	for out != "" {
		if out[0] == '/' || strings.HasPrefix(out, "./") {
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
	if name, isRelative := strings.CutPrefix(file, "./"); isRelative {
		file = path.Join(p.beside, name)
		p.renew(file)
	}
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

// renew forgets what an earlier pass over a file's directory has printed.
func (p printed) renew(file string) {
	if p.renewed[file] {
		return
	}
	p.renewed[file] = true
	for _, matches := range []map[string][]string{p.tokens, p.words, p.keywords, p.claims, p.references} {
		delete(matches, file)
	}
}

func (p *printed) readLine(line string) {
	head, name, hasPath := strings.Cut(line, " /")
	kind, rest, _ := strings.Cut(head, " ")
	numbers := strings.Fields(rest)
	s := statusOf(numbers)
	isDated := !s.modified.IsZero()
	switch name = "/" + name; {
	case kind == "system" && isDated:
		p.system = append(p.system, s.modified)
	case kind == "entry" && len(numbers) >= 3:
		p.entries = append(p.entries, exactTime(numbers[0]))
		if numbers[2] != "directory" { // whose change would explain itself
			p.entries = append(p.entries, exactTime(numbers[1]))
		}
	case !hasPath, strings.Contains(head, `"`):
		p.links.Add(line)
	case kind == "excludes" && rest != "0":
		p.excludes = append(p.excludes, name)
	case kind == "file" && isDated:
		if _, isRepeated := p.files[name]; isRepeated {
			p.unopened[name] = true
		}
		p.files[name] = s
	case kind == "dated" && isDated:
		p.dated[name] = s
	case kind == "target" && isDated:
		p.targets[name] = s
	case kind == "directory" && len(numbers) == 4:
		p.directories[name] = directoryOf(numbers)
	case kind == "unsearched":
		p.stops[name] = s
	case kind == "unopened":
		p.unopened[name] = true
	case kind == "beside":
		p.beside = path.Dir(name)
		clear(p.renewed)
	case kind == "":
		mount, filesystem, _ := strings.Cut(name, " ")
		// What an automount has mounted may be gone at any time.
		if mount = mountEscapes.Replace(mount); p.mounts[mount] != "autofs" {
			p.mounts[mount] = strings.TrimSpace(filesystem)
		}
	}
}

// statusOf takes the modification time, device, inode, change time, size and access. An older recording lacks the last ones.
func statusOf(numbers []string) (s status) {
	if len(numbers) >= 1 {
		s.modified = exactTime(numbers[0]).Truncate(time.Second)
	}
	if len(numbers) >= 3 {
		s.identity = numbers[1] + " " + numbers[2]
	}
	if len(numbers) >= 4 {
		s.changed = exactTime(numbers[3]).Truncate(time.Second)
	}
	if len(numbers) >= 5 {
		s.size, _ = strconv.ParseInt(numbers[4], 10, 64) // without one, it is not too large
		s.version = Version(numbers[2] + " " + numbers[4] + " " + numbers[0])
	}
	if len(numbers) >= 6 {
		s.access = Access(numbers[5])
	}
	return s
}

// directoryOf takes the modification time, device, change time and time of birth.
func directoryOf(numbers []string) Directory {
	d := Directory{ModifiedAt: exactTime(numbers[0]), device: numbers[1], ChangedAt: exactTime(numbers[2])}
	if born := exactTime(numbers[3]); born.Unix() > 0 {
		d.BornAt = born
	}
	return d
}

// exactTime is zero for anything but a number of seconds, which may have nine decimal places.
func exactTime(text string) time.Time {
	whole, fraction, _ := strings.Cut(text, ".")
	seconds, err := strconv.ParseInt(whole, 10, 36)
	if err != nil {
		return time.Time{}
	}
	nanoseconds, _ := strconv.ParseUint(fraction, 10, 30) // BusyBox prints none
	return time.Unix(seconds, int64(nanoseconds)).UTC()
}

var mountEscapes = strings.NewReplacer(`\040`, " ", `\134`, `\`)

// complaints says what standard error holds, apart from files that do not exist.
type complaints struct {
	ofSearch, ofFilter, isDenied bool
	// lacksGNU is set if prlimit is missing, or find or grep has rejected an option.
	lacksGNU bool
	// unopened has the files that grep could not read.
	unopened map[string]bool
}

var missingFeature = regexp.MustCompile(`(?m)^(find|grep): (.*prlimit|unrecognized|invalid option|.*support for the -P option)`)

func complaintsIn(stderr string, stops map[string]status) complaints {
	c := complaints{unopened: map[string]bool{}, lacksGNU: missingFeature.MatchString(stderr)}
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
