package allowlist

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A program is a row of the table in allowlist.go.
type program struct {
	name, options string
	operands      lines
	why           string
}

// An ArgumentKind says what an argument is to its program.
type ArgumentKind string

// The kinds of argument.
const (
	ProgramArgument ArgumentKind = "program"
	OptionArgument  ArgumentKind = "option" // also a verb, or an operand that the table spells out
	PathArgument    ArgumentKind = "path"   // also a glob that selects files
	PatternArgument ArgumentKind = "pattern"
	ValueArgument   ArgumentKind = "value" // any other number or name
)

// An Argument is a program, or one of its options or values.
type Argument struct {
	Program string
	Kind    ArgumentKind
	Option  string // that the value belongs to, if any
	Text    string
}

var (
	noOption = regexp.MustCompile(`^[^-]`)
	// Opening a device, or a control file elsewhere in /sys, can have an effect.
	plainFile = regexp.MustCompile(`^/(etc|usr|var|mnt|proc|lib/apk|sys/(bus|class/net|devices|firmware|fs|module))(/|$)`)

	placeholders = map[string]struct {
		kind  ArgumentKind
		shape *regexp.Regexp
	}{
		"PATH":    {PathArgument, regexp.MustCompile(`^/|^\{mountpoint\}$`)},
		"FILE":    {PathArgument, plainFile},
		"NUMBER":  {ValueArgument, regexp.MustCompile(`^-?[0-9]+$`)},
		"AGE":     {ValueArgument, regexp.MustCompile(`^-[0-9]+(d|h|min)$`)},
		"GLOB":    {PathArgument, noOption},
		"NAME":    {ValueArgument, noOption},
		"PATTERN": {PatternArgument, noOption},
		"FORMAT":  {PatternArgument, noOption},
	}

	programDirectories = []string{"", "/bin/", "/sbin/", "/usr/bin/", "/usr/sbin/"}
)

// Arguments unwraps the command and classifies each argument by the table of programs. It
// fails at the first one that the table lacks. It serves reviews only: [Check] matches the
// whole argv and does not use it.
func (f Form) Arguments() ([]Argument, error) { return unwrap(f.Argv) }

func unwrap(words argv) ([]Argument, error) {
	if len(words) == 0 {
		return nil, fmt.Errorf("the command is empty")
	}
	dir, name := path.Split(words[0])
	rows := slices.DeleteFunc(slices.Clone(programs), func(p program) bool { return p.name != name })
	if len(rows) == 0 || !slices.Contains(programDirectories, dir) && words[0] != GatePath {
		return nil, fmt.Errorf("the program %s is not in the table", words[0])
	}
	var reasons []string
	for _, row := range rows {
		for _, operands := range row.operands {
			found, err := row.parse(words[1:], strings.Fields(operands))
			if err == nil {
				return slices.Insert(found, 0, Argument{Program: name, Kind: ProgramArgument, Text: name}), nil
			}
			reasons = append(reasons, err.Error())
		}
	}
	return nil, fmt.Errorf("%s: %s", name, strings.Join(slices.Compact(reasons), ", or "))
}

// parse accounts for words as the program's options and the wanted operands.
func (p program) parse(words argv, wanted []string) (found []Argument, err error) {
	repeating := "" // the last operand, if it may repeat
	for len(words) > 0 {
		// After "--", nothing is an option of this program.
		isOption := strings.HasPrefix(words[0], "-") && words[0] != "--" &&
			!slices.ContainsFunc(found, func(a Argument) bool { return a.Text == "--" })
		if isOption && slices.Contains(p.takes(words[0]), "COMMAND") {
			wrapped, rest, err := p.action(words, found)
			if err != nil {
				return nil, err
			}
			found, words = append(found, wrapped...), rest
			continue
		}
		if isOption {
			options, rest, err := p.option(words)
			if err != nil {
				return nil, err
			}
			found, words = append(found, options...), rest
			continue
		}
		want := repeating
		if len(wanted) > 0 {
			want, wanted = wanted[0], wanted[1:]
		}
		if want == "COMMAND" {
			wrapped, err := unwrap(words)
			return append(found, wrapped...), err
		}
		if once, repeats := strings.CutSuffix(want, "..."); repeats {
			want, repeating = once, once
		}
		operand, ok := p.value("", want, words[0])
		if !ok {
			return nil, fmt.Errorf("the operand %.40q is not in the table", words[0])
		}
		found, words = append(found, operand), words[1:]
	}
	if len(wanted) > 0 {
		return nil, fmt.Errorf("the operand %s is missing", wanted[0])
	}
	return found, nil
}

// action accounts for find's -exec COMMAND {} +. The command must accept find's own paths in
// place of {}, since it gets what is below them. Only grep -q, which tests one path and prints
// nothing, may end with {} ; instead, or test the status of a process from its net directory.
// Only the filters of Compose files may get files from composeStarts.
// A command without {} ends with ; and must be complete.
func (p program) action(words argv, earlier []Argument) (found []Argument, rest argv, err error) {
	option := Argument{Program: p.name, Kind: OptionArgument, Text: words[0]}
	end := slices.IndexFunc(words, func(word string) bool { return strings.Contains(word, "{}") || word == ";" })
	if end > 0 && words[end] == ";" {
		wrapped, err := unwrap(words[1:end])
		return slices.Insert(wrapped, 0, option), words[end+1:], err
	}
	operands, terminator := argv{"{}"}, "+"
	if end > 2 && path.Base(words[1]) == "grep" && words[2] == "-q" {
		operands, terminator = argv{"{}", statusBesideNet}, ";"
	}
	if end < 0 || len(words) < end+2 || !slices.Contains(operands, words[end]) || words[end+1] != terminator {
		return nil, nil, fmt.Errorf("%s must end with {} %s", words[0], terminator)
	}
	command := slices.Clone(words[1:end])
	if words[0] == "-execdir" && words[end-1] == "./" { // which is below those paths too
		command = command[:len(command)-1]
	}
	filtersCompose := len(command) > 0 && slices.Contains(composeFilters, command[len(command)-1])
	for _, a := range earlier {
		isComposeStart := filtersCompose && slices.Contains(composeStarts, a.Text)
		if a.Program == p.name && a.Kind == PathArgument && a.Option == "" && !isComposeStart {
			command = append(command, a.Text)
		}
	}
	wrapped, err := unwrap(command)
	return slices.Insert(wrapped, 0, option), words[end+2:], err
}

// option accounts for the first word, and for the second if that is the option's value.
func (p program) option(words argv) (found []Argument, rest argv, err error) {
	name, value, attached := strings.Cut(words[0], "=")
	if p.takes(name) == nil && len(name) > 2 && name[1] != '-' { // as in -rs or -m1
		name, value, attached = words[0][:2], words[0][2:], true
	} else if attached && !strings.HasPrefix(name, "--") {
		return nil, nil, fmt.Errorf("only a long option takes a value after =, not %s", name)
	}
	takes, rest := p.takes(name), words[1:]
	found = []Argument{{Program: p.name, Kind: OptionArgument, Text: name}}
	switch isFlag := slices.Contains(takes, ""); {
	case takes == nil:
		return nil, nil, fmt.Errorf("the option %s is not in the table", name)
	case isFlag && !attached:
		return found, rest, nil
	case isFlag && len(name) == 2 && value[0] != '-':
		more, rest, err := p.option(slices.Concat(argv{"-" + value}, rest))
		return append(found, more...), rest, err
	case !attached && len(rest) > 0:
		value, rest = rest[0], rest[1:]
	}
	for _, want := range takes {
		if argument, ok := p.value(name, want, value); ok {
			return append(found, argument), rest, nil
		}
	}
	return nil, nil, fmt.Errorf("the value %.40q of %s is not in the table", value, name)
}

// takes returns the values that the table permits for an option, with "" for none. It returns
// nil for an option that is not in the table.
func (p program) takes(option string) (values []string) {
	for listed := range strings.FieldsSeq(p.options) {
		if name, value, _ := strings.Cut(listed, "="); name == option {
			values = append(values, value)
		}
	}
	return values
}

// processLink matches the links in /proc that lead out of it.
var processLink = regexp.MustCompile(`^/proc/[^/]+(?:/task/[^/]+)?/(root|cwd|exe|fd|map_files)(/.*|$)`)

// resolvedFile returns a path as the process in whose root it lies sees it, or "" if it could
// lead anywhere.
func resolvedFile(file string) string {
	link := processLink.FindStringSubmatch(path.Clean(file))
	switch {
	case slices.Contains(strings.Split(file, "/"), ".."), link != nil && link[1] != "root":
		return ""
	case link != nil && link[2] != "": // the root itself is a directory
		return resolvedFile(link[2])
	}
	return file
}

// value reports whether text is what the table wants, which is a placeholder or literal.
func (p program) value(option, want, text string) (Argument, bool) {
	argument := Argument{Program: p.name, Kind: OptionArgument, Option: option, Text: text}
	if placeholder, ok := placeholders[want]; ok {
		argument.Kind = placeholder.kind
		if want == "FILE" {
			text = resolvedFile(text)
		}
		return argument, placeholder.shape.MatchString(text)
	}
	return argument, want != "" && text == want
}
