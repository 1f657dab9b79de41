package main

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/userinput"
)

// subcommand refuses words that are no command of c, and suggests one.
func (a *app) subcommand(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	var meant []suggestion
	switch {
	case !canLookUp(args...):
	case c.HasParent():
		near := show.Near(args[0], show.Each(c.Commands(), (*cobra.Command).Name))
		meant = show.Each(near, func(name string) suggestion { return a.retyped(args[0], name) })
	default:
		a.readCommonFlags(a.args)
		meant = a.suggestions(c, show.Only(a.withLaterName(c, args), func(word string) bool { return !isListVerb(word) && !isShowVerb(word) }), loosely)
		if name := a.wordAfter(args[0]); len(meant) == 0 && name != "" { // the names of services are not remembered
			meant = append(meant, a.titled(c, "find", name))
		}
	}
	return suggest(c, meant, "unknown command %q for %q", args[0], c.CommandPath())
}

// wordAfter returns the first word behind a command that is probably neither a flag nor its value, or "".
func (a *app) wordAfter(command string) string {
	for i := max(slices.Index(a.args, command), 0) + 1; i < len(a.args); i++ {
		word, before := a.args[i], a.args[i-1]
		isValue := strings.HasPrefix(before, "--") || before == "-o"
		if !isValue && !strings.HasPrefix(word, "-") && !isListVerb(word) && !isShowVerb(word) {
			return word
		}
	}
	return ""
}

// withLaterName adds a known name that follows the flag at which cobra has stopped.
func (a *app) withLaterName(c *cobra.Command, args []string) []string {
	seen := a.seen(c)
	isName := func(word string) bool { return word != c.Name() && word != a.profile && slices.Contains(seen, word) }
	i := slices.IndexFunc(a.args, isName)
	if i < 0 || slices.ContainsFunc(args, isName) {
		return args
	}
	return append(args, a.args[i])
}

// suggest is a mistake on the command line of c, with the commands that may have been meant.
func suggest(c *cobra.Command, meant []suggestion, format string, args ...any) error {
	if len(meant) > 0 {
		return propose(usage(format, args...), "", meant...)
	}
	return usage(format, args...).WithHint("%s --help", c.CommandPath())
}

// noWords refuses words behind a command that takes none.
func (a *app) noWords(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if f := a.flagWithoutValue(c); f != nil {
		return a.missingValue(c, f)
	}
	var meant []suggestion
	if !isLookup(c) && slices.Contains(a.seen(c), args[0]) {
		meant = a.showLines(c, args[0])
	}
	return suggest(c, meant, "%s takes no arguments; unexpected %q", c.CommandPath(), args[0])
}

// extraWord is the error for more arguments than a lookup takes.
func (a *app) extraWord(c *cobra.Command, args []string, most int) error {
	if f := a.flagWithoutValue(c); f != nil {
		return a.missingValue(c, f)
	}
	extra := args[most]
	_, durationErr := userinput.Duration(extra)
	flag, value := choiceNamed(c, extra)
	var meant []suggestion
	switch {
	case !canLookUp(args...):
	case durationErr == nil && c.Flags().Lookup("since") != nil:
		meant = append(meant, a.retyped(extra, "--since", extra))
	case flag != "":
		meant = append(meant, a.retyped(extra, "--"+flag+"="+value))
	case most == 1 && traitsOf(c).resolvesNames && len(lookUp(c, args[1:], inDescription)) == 0:
		meant = append(meant, a.commandLine(c.Name(), args[0]+"/"+extra))
	default:
		meant = a.suggestions(c, args, inDescription)
	}
	return suggest(c, meant, "%s takes %s; unexpected %q", c.Name(), show.Either(most == 0, "no arguments", "at most "+show.Many(most, "argument")), extra)
}

// choiceNamed returns the flag of c that a word is the name or a value of, as in `vms running` and `tasks failed`.
func choiceNamed(c *cobra.Command, text string) (flag, value string) {
	for _, f := range flagsOf(c) {
		p := paramOf(c, f.Name)
		switch {
		case p == nil, f.Changed:
		case p.Type == "boolean" && f.Name == text:
			return f.Name, "true"
		case slices.Contains(p.Enum, choiceFor(*p, text)):
			return f.Name, choiceFor(*p, text)
		}
	}
	return "", ""
}

func flagsOf(c *cobra.Command) (flags []*pflag.Flag) {
	c.Flags().VisitAll(func(f *pflag.Flag) { flags = append(flags, f) })
	return flags
}

// flagSynonyms pairs flags that mean the same in different commands.
var flagSynonyms = map[string]string{"before": "until", "from": "since", "last": "since"}

// badFlag explains a flag that cannot be used, and suggests a command.
func (a *app) badFlag(c *cobra.Command, err error) error {
	a.readCommonFlags(a.args)
	args := c.Flags().Args()
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	bare, lacksValue := errors.AsType[*pflag.ValueRequiredError](err)
	switch {
	case !c.HasParent() && len(args) > 0:
		return a.subcommand(c, args)
	case lacksValue:
		return a.missingValue(c, bare.GetFlag())
	case !ok, !canLookUp(unknown.GetSpecifiedName()), !canLookUp(args...):
		return suggest(c, nil, "%s", err)
	}
	flag := unknown.GetSpecifiedName()
	meant := a.respelled(c, flag, args)
	if len(meant) == 0 && isLookup(c) {
		meant = a.elsewhere(c, flag, args)
	}
	return suggest(c, meant, "%s", err)
}

// valueOf returns what follows a flag on the command line, or "".
func (a *app) valueOf(flag string) string {
	typed := show.Either(len(flag) == 1, "-", "--") + flag
	for i, arg := range a.args {
		switch {
		case strings.HasPrefix(arg, typed+"="):
			return arg[len(typed)+1:]
		case i > 0 && a.args[i-1] == typed && !strings.HasPrefix(arg, "-"):
			return arg
		}
	}
	return ""
}

// respelled suggests the flag of c that an unknown one stands for.
func (a *app) respelled(c *cobra.Command, flag string, args []string) []suggestion {
	typed := "--" + flag
	value := a.valueOf(flag)
	var usable []string
	for _, f := range flagsOf(c) {
		lacksValue := value == "" && f.NoOptDefVal == "" && !isColumnFlag(f)
		if !f.Hidden && !lacksValue {
			usable = append(usable, f.Name)
		}
	}
	own, choice := choiceNamed(c, flag)
	isPeriod := flag == "days" || flag == "hours"
	switch {
	case own != "":
		return []suggestion{a.retyped(typed, "--"+strings.Replace(own, "status", "state", 1), choice)}
	case isPeriod && session.Digits(value) && slices.Contains(usable, "since"):
		return []suggestion{a.commandLine(slices.Concat(strings.Fields(commandPath(c)), args, []string{"--since", value + flag[:1]})...)}
	case slices.Contains(outputsOf(c), flag):
		return []suggestion{a.retyped(typed, "-o", flag)}
	case slices.Contains(usable, flagSynonyms[flag]):
		return []suggestion{a.retyped(typed, "--"+flagSynonyms[flag])}
	case isFlagOfALookup(c.Root(), flag): // and so no typo
		return nil
	}
	return show.Each(show.Near(commandName(flag), usable), func(near string) suggestion { return a.retyped(typed, "--"+near) })
}

func isFlagOfALookup(root *cobra.Command, flag string) bool {
	return slices.ContainsFunc(root.Commands(), func(c *cobra.Command) bool { return isLookup(c) && c.Flags().Lookup(flag) != nil })
}

// detailedForm returns the command that answers the question of c and has a flag, or nil.
func detailedForm(c *cobra.Command, flag string) *cobra.Command {
	tool := toolkit.CommandNamed(c.Name()).Tool
	for _, name := range []string{commandName(tool), "list-" + c.Name()} {
		detailed := subcommandNamed(c.Root(), name)
		if detailed != nil && paramOf(detailed, flag) != nil {
			return detailed
		}
	}
	return nil
}

// elsewhere suggests what has a flag that c lacks: a detailed form of c, whatever the flag's name or value
// leads to, or else c without its flags.
func (a *app) elsewhere(c *cobra.Command, flag string, args []string) (meant []suggestion) {
	value := a.valueOf(flag)
	own, choice := choiceNamed(c, value)
	detailed := detailedForm(c, flag)
	isUnit := slices.Contains([]string{"u", "unit", "service", "c"}, flag) && traitsOf(c).resolvesNames
	switch {
	case own != "":
		return []suggestion{a.titled(c, c.Name(), append(args, strings.TrimSuffix("--"+own+"="+choice, "=true"))...)}
	case detailed != nil && len(args) <= len(strings.Fields(detailed.Annotations[positionals])):
		return []suggestion{a.titled(c, detailed.Name(), slices.Concat(args, []string{"--" + flag}, strings.Fields(value))...)}
	case traitsOf(c).ranked != "" && rankingFor(flag) != "":
		return []suggestion{a.titled(c, "top", traitsOf(c).ranked, "--sort", rankingFor(flag))}
	case isUnit && value != "":
		return []suggestion{a.titled(c, c.Name(), strings.Join(append(args, value), "/"))}
	case len(args) == 0 && needsName(c) && value != "" && len(a.withLaterName(c, args)) == 0:
		args = []string{value}
	case len(args) == 0 && kindsOf(c) != nil:
		args = a.withLaterName(c, args)
	}
	word := strings.TrimPrefix(flag, "no-")
	if slices.Contains([]string{"sort", "by", "state", "status", "type", "name", "since", "limit"}, flag) { // which say nothing of the topic
		word = value
	}
	if len(lookUp(c, []string{word}, inCheck)) > 0 {
		meant = a.suggestions(c, append([]string{word}, args...), inCheck)
	}
	for _, e := range checksFor(c, word) {
		check := a.lineOf(e, "")
		if len(args) == 0 && !slices.ContainsFunc(meant, func(s suggestion) bool { return s.line == check.line }) {
			meant = append(meant, check)
		}
	}
	runsWithoutFlags := len(args) > 0 || entry{c: c}.isWhole()
	if !isToolName(c) && runsWithoutFlags {
		meant = including(meant[:min(len(meant), 2)], a.titled(c, c.Name(), args...))
	}
	return meant
}
