package allowlist

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A call is a program with its own arguments, without the wrappers that start it.
type call struct {
	program   string
	words     argv
	arguments []Argument
}

// innermost returns the first program of words that is not a wrapper.
func innermost(words argv) (call, error) {
	arguments, err := unwrap(words)
	if err != nil {
		return call{}, err
	}
	name := arguments[len(arguments)-1].Program
	if slices.ContainsFunc(arguments, func(a Argument) bool { return a.Program == "find" }) {
		name = "find"
	}
	start := slices.IndexFunc(words, func(word string) bool { return path.Base(word) == name })
	return call{name, words[start+1:], slices.DeleteFunc(withoutNestedFind(arguments), func(a Argument) bool { return a.Program != name })}, nil
}

// withoutNestedFind drops the starting points and the depth of a find that another one starts.
func withoutNestedFind(arguments []Argument) (own []Argument) {
	finds := 0
	for _, a := range arguments {
		if a.Kind == ProgramArgument && a.Text == "find" {
			finds++
		}
		isGlobal := a.Option == "-maxdepth" || a.Option == "" && a.Kind == PathArgument
		if finds < 2 || !isGlobal {
			own = append(own, a)
		}
	}
	return own
}

func (c call) texts(fits func(Argument) bool) (texts []string) {
	for _, a := range c.arguments {
		if fits(a) {
			texts = append(texts, a.Text)
		}
	}
	return texts
}

func (c call) values(option string) []string {
	return c.texts(func(a Argument) bool { return a.Option == option })
}

func (c call) value(option string) string { return strings.Join(c.values(option), ",") }

func (c call) operands(kind ArgumentKind) []string {
	return c.texts(func(a Argument) bool { return a.Option == "" && a.Kind == kind })
}

func (c call) has(flag string) bool { return slices.Contains(c.operands(OptionArgument), flag) }

// A summariser puts arguments into words, and collects those for which it has none.
type summariser struct{ err error }

func (s *summariser) lacks(what string) string {
	s.err = errors.Join(s.err, fmt.Errorf("nothing describes %.70q", what))
	return ""
}

func (s *summariser) meaning(table map[string]string, key string) string {
	if table[key] == "" {
		return s.lacks(key)
	}
	return table[key]
}

// summarise says what a command reads and prints.
func summarise(words argv) (string, error) {
	c, err := innermost(words)
	if err != nil {
		return "", err
	}
	var s summariser
	if c.program == "find" {
		text := s.find(c)
		return text, s.err
	}
	reads, prints := s.describe(c)
	return "**Reads** " + reads + ".\n\n**Prints** " + prints + ".\n", s.err
}

func (s *summariser) describe(c call) (reads, prints string) {
	fields := func(option string) string { return codeList("and", strings.Split(c.value(option), ",")...) }
	switch {
	case c.program == "grep" && c.has("-o"):
		prints = "only these parts: " + s.meaning(filterMeanings, c.operands(PatternArgument)[0])
		if c.has("-H") || !c.has("-h") && (c.has("-r") || c.has("-R") || len(c.operands(PathArgument)) > 1) {
			prints = "the path of each matching file, and " + prints
		}
		return grepInput(c), prints
	case c.program == "find":
		return "the names and metadata below " + inputs(c), "what the first of these rules that applies says: " + s.nestedRules(c)
	case c.program == "journalctl":
		return s.journal(c)
	case c.program == "ip" && c.has("addr"):
		return "the kernel's interfaces", "their names, states and addresses"
	case c.program == "ip" && c.has("route"):
		return "the kernel's routing tables", "all routes"
	case c.program == "tail" && c.has("-c"):
		return inputs(c), "its last " + c.value("-c") + " bytes, **unfiltered**"
	case c.program == "head" && c.has("-c"):
		return inputs(c), "its first " + c.value("-c") + " bytes, **unfiltered**"
	case c.program == "stat" && c.has("-L"):
		return "the metadata of what " + inputs(c) + " leads to", s.format("stat", c.value("-c"))
	case c.program == "ls" && c.has("-d"):
		return "the metadata of " + inputs(c), "its mode, owner's IDs, size, modification time, path and link target"
	case c.program == "stat":
		return "the metadata of " + inputs(c), s.format("stat", c.value("-c"))
	case c.program == "df" && c.has("-t"):
		return "the usage of " + c.value("-t") + " filesystems", "their sources, figures and mount points"
	case c.program == "df" && c.has("--local") && c.has("--output"):
		return "the usage of local filesystems", "the columns " + fields("--output")
	case c.program == "systemctl" && c.has("--property"):
		return "the state of the units " + codeList("and", c.operands(ValueArgument)...), "the properties " + fields("--property")
	case c.program == "dpkg-query" && c.has("-S"):
		return "the package database", "the path and package of each file with the given name"
	case c.program == "date":
		return "the clock", "the time"
	case c.program == "sleep":
		return "nothing", "nothing"
	case c.has("{container,network}"), c.value("--format") == bundledSettingsTemplate:
		return "Docker's record of each given container or network", s.meaning(filterMeanings, c.value("--format"))
	case c.has("image") && c.has("inspect"):
		return "the runtime's record of each given image", s.meaning(filterMeanings, c.value("--format"))
	case c.program == "grep" && c.has("-q"):
		return inputs(c), "nothing, and succeeds if it finds " + s.meaning(filterMeanings, c.operands(PatternArgument)[0])
	case (c.has("image") || c.has("volume")) && c.has("ls"):
		return "one of Docker's lists", s.meaning(filterMeanings, c.value("--format"))
	case c.has("network") && c.has("ls"):
		return "Docker's list of networks", "the ID of each network"
	case c.has("{info,ls}"), c.has("system") && c.has("info"):
		return "Docker's list of networks, or its report on the daemon", s.meaning(filterMeanings, c.value("--format"))
	case c.has("df") && c.has("--format"):
		return "the disk usage of Docker's objects", s.templateFields(c.value("--format"))
	case c.has("ps") && c.has("--format"):
		return "the list of containers", s.templateFields(c.value("--format"))
	case c.has("logs") && c.has("--tail"):
		return "the output of the given container", "its last " + c.value("--tail") + " lines, **unfiltered**"
	case c.has("inspect") && c.has("--format"):
		return "the runtime's record of each given container", s.templateFields(c.value("--format"))
	}
	return "", s.lacks("this use of " + c.program)
}

// foundPath stands for the {} of find's -exec, in a shape that the table of programs accepts.
// foundDirectory does so for the directory in which -execdir starts a program.
const foundPath, foundDirectory = "/proc/found", "/proc/beside"

func inputs(c call) string {
	return strings.Replace(codeList("and", c.operands(PathArgument)...), "`"+foundPath+"`", "that path", 1)
}

func grepInput(c call) string {
	if !c.has("-r") && !c.has("-R") {
		return inputs(c)
	}
	text := "every file"
	if c.has("--include") {
		text = "the files named " + codeList("or", c.values("--include")...)
	}
	if slices.Contains(c.words, foundDirectory) && slices.Contains(c.words, noSubdirectory) {
		return text + " directly in that path's directory, except symlinks, devices and those named " + codeList("or", c.values("--exclude")...)
	}
	text += " at or below " + inputs(c)
	if c.has("--exclude") {
		text += ", except those named " + codeList("or", c.values("--exclude")...)
	}
	if c.has("-R") {
		text += ", following symlinks"
	}
	switch globs := c.values("--exclude-dir"); {
	case slices.Contains(globs, "[!/]"): // the list excludes names by their length and a few letters
		text += ", entering only directories whose names match " + codeList("or", admittedShapes(globs)...) +
			", such as " + codeList("and", admittedDirectories(globs)...)
	case globs != nil:
		text += ", skipping directories named " + codeList("or", globs...)
	}
	return text
}

var globPart = regexp.MustCompile(`\[![^\]]*\]|.`)

// admittedShapes returns globs for all the names that the given ones do not exclude. Each of those
// applies to one length, or with * to all greater ones too. It excludes either that length, or all
// but some characters in one place.
func admittedShapes(globs []string) (shapes []string) {
	longest := 0
	for _, glob := range globs {
		longest = max(longest, len(globPart.FindAllString(glob, -1)))
	}
	for length := 1; length <= longest; length++ {
		shape, admitted := slices.Repeat([]string{"?"}, length), true
		for _, glob := range globs {
			parts := globPart.FindAllString(glob, -1)
			if star := slices.Index(parts, "*"); star >= 0 && length >= len(parts)-1 {
				parts = slices.Replace(parts, star, star+1, slices.Repeat([]string{"?"}, length-len(parts)+1)...)
			}
			if len(parts) != length {
				continue
			}
			place := slices.IndexFunc(parts, func(part string) bool { return part != "?" && part != "[!/]" })
			if place < 0 {
				admitted = false
			} else if kept := strings.Trim(parts[place], "[!/]"); len(kept) == 1 {
				shape[place] = kept
			} else {
				shape[place] = "[" + kept + "]"
			}
		}
		if length == longest {
			shape[length-1] = "*" + shape[length-1]
		}
		if admitted {
			shapes = append(shapes, strings.Join(shape, ""))
		}
	}
	return shapes
}

func TestAdmittedShapesAreTheNamesThatNoGlobExcludes(t *testing.T) {
	matches := func(globs []string, name string) bool {
		return slices.ContainsFunc(globs, func(glob string) bool {
			ok, _ := path.Match(strings.ReplaceAll(glob, "[!", "[^"), name) // a malformed glob matches nothing
			return ok
		})
	}
	for _, f := range Forms() {
		var globs []string
		for _, word := range f.Argv {
			if glob, ok := strings.CutPrefix(word, "--exclude-dir="); ok {
				globs = append(globs, glob)
			}
		}
		if !slices.Contains(globs, "[!/]") {
			continue
		}
		shapes := admittedShapes(globs)
		for _, name := range fill(admittedDirectories(globs), 0) {
			for i := range name {
				for _, other := range []string{name[:i+1], name + name[i:], name[:i] + "z" + name[i+1:], name[:i] + "c" + name[i+1:]} {
					if matches(shapes, other) == matches(globs, other) {
						t.Errorf("%s: the shapes %q are wrong about %s", f.ID, shapes, other)
					}
				}
			}
		}
	}
}

// admittedDirectories returns the names, of a root directory's and the servers' usual ones, that no glob excludes.
func admittedDirectories(globs []string) (admitted []string) {
	names := strings.Fields(`bin boot dev etc home lib media mnt opt proc root run sbin srv sys tmp usr var .ssh .config
		local data config configs configuration configurations conf conf.d dynamic rules traefik caddy openresty nginx
		http.d default.d vhosts custom include includes snippets proxy_host site-confs proxy-confs
		sites sites-enabled sites-available docker containers {cid}
		misc hosts pihole dnsmasq dnsmasq.d kea work AdGuardHome adguardhome`)
	for i, sample := range fill(names, 0) {
		excludes := func(glob string) bool {
			matches, _ := path.Match(strings.ReplaceAll(glob, "[!", "[^"), sample) // a malformed glob excludes nothing
			return matches
		}
		if !slices.ContainsFunc(globs, excludes) {
			admitted = append(admitted, names[i])
		}
	}
	return admitted
}

func (s *summariser) journal(c call) (reads, prints string) {
	reads = "the journal"
	if c.has("--identifier") {
		reads += " of " + codeList("and", c.values("--identifier")...)
	}
	for _, bound := range []string{"since", "until"} {
		if c.has("--" + bound) {
			reads += " " + bound + " `" + c.value("--"+bound) + "`"
		}
	}
	prints = "all messages, **unfiltered**"
	if matches := c.operands(ValueArgument); len(matches) > 0 {
		prints = "the entries selected by " + codeList("and", matches...)
	}
	if c.has("--grep") {
		prints = "the " + s.meaning(filterMeanings, "--grep="+c.value("--grep"))
	}
	if c.has("--lines") {
		prints += " (at most " + c.value("--lines") + ")"
	}
	if c.value("--output") == "json" && c.has("--output-fields") {
		return reads, codeList("and", strings.Split(c.value("--output-fields"), ",")...) + ", with the time and journal IDs, of " + prints
	}
	return reads, "the whole text of " + prints
}

var (
	templateField = regexp.MustCompile(`(?:json|printf "[^"]*") (\$\w+)?\.([A-Z][\w.]*)`)
	templateLoop  = regexp.MustCompile(`(\$\w+), (\$\w+) := \.([A-Z][\w.]*)`)
	templateLabel = regexp.MustCompile(`(?:\.Config)?\.Labels? "([^"]+)"`)
	templateTest  = regexp.MustCompile(`\{\{if (?:[\w.]+|eq \(len [\w.]+\) \d+)\}\}`)
)

func (s *summariser) templateFields(template string) string {
	var fields, labels []string
	lists, keys := map[string]string{}, ""
	if before, after, found := strings.Cut(template, startErrorPhrases); found {
		template, keys = before+after, ", which fixed phrases `State.Error` contains"
	}
	for _, m := range templateLoop.FindAllStringSubmatch(template, -1) {
		lists[m[2]] = m[3] + "[]."
		if strings.Contains(template, "json "+m[1]+"}") {
			keys += ", the names in `" + m[3] + "`"
		}
	}
	for _, m := range templateField.FindAllStringSubmatch(template, -1) {
		fields = append(fields, lists[m[1]]+m[2])
	}
	for _, m := range templateLabel.FindAllStringSubmatch(template, -1) {
		labels = append(labels, m[1])
	}
	for _, known := range []*regexp.Regexp{templateField, templateLoop, templateLabel, templateTest} {
		template = known.ReplaceAllString(template, "")
	}
	if regexp.MustCompile(`\.[A-Z]`).MatchString(template) {
		s.lacks("a field of the template " + template)
	}
	if labels == nil {
		return "the fields " + codeList("and", fields...) + keys
	}
	return "the fields " + codeList("and", fields...) + keys + ", and the labels " + codeList("and", labels...)
}

var formatDirective = regexp.MustCompile(`%(?:[ACT]|\.9)?.`)

func (s *summariser) format(program, format string) string {
	var parts []string
	for _, directive := range formatDirective.FindAllString(format, -1) {
		parts = append(parts, s.meaning(directiveMeanings, program+" "+directive))
	}
	if parts == nil {
		return "the word `" + strings.TrimSuffix(format, `\n`) + "`"
	}
	return "its " + proseList("and", parts)
}
