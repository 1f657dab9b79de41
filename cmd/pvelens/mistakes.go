package main

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pvelens/tools/ask"
	"pvelens/tools/desktop"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// commandLine quotes a command for the profile in use.
func (a *app) commandLine(words ...string) string {
	words = append([]string{"pvelens"}, words...)
	has := func(flag string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(word+"=", flag+"=") })
	}
	switch {
	case has("--profile"), has("--replay"), words[1] == "help":
	case a.replay != "":
		words = append(words, "--replay", a.replay)
	case a.profile != "":
		words = append(words, "--profile", a.profile)
	}
	return "`" + desktop.Current.Line(show.Each(words, func(word string) string {
		if word != show.Clean(word) || strings.Contains(word, "`") || !desktop.Current.CanQuote(word) {
			return "NAME"
		}
		return word
	})...) + "`"
}

// retyped is the command line with other words in place of a flag or a word.
func (a *app) retyped(old string, words ...string) string {
	for i, arg := range a.args {
		if name, value, hasValue := strings.Cut(arg, "="); name == old {
			if hasValue {
				words = append(words, value)
			}
			return a.commandLine(slices.Concat(a.args[:i], words, a.args[i+1:])...)
		}
	}
	return strings.Join(words, " ")
}

func anyOf(lines []string) string {
	last := len(lines) - 1
	return show.Join(" or ", strings.Join(lines[:last], ", "), lines[last])
}

// lineOf returns an entry's command, about a name if it takes that. It is the command's help if more is needed.
func (a *app) lineOf(c *cobra.Command, e entry, name string) string {
	words := append([]string{e.c.Name()}, e.words...)
	kinds := kindsOf(e.c)
	at, _ := nameSlot(e.c)
	isAboutMachines := at == 0 || len(e.words) > 0 && slices.Contains([]string{"guests", "os", "dns", "docker_containers"}, e.words[0])
	isTaken := func() bool {
		return slices.Contains(a.seen(c, kinds...), name) || a.seen(c) == nil && slices.Contains(kinds, userinput.KindGuest)
	}
	switch {
	case name != "" && kinds != nil && isAboutMachines && isTaken():
		words = slices.Insert(words, 1+at, name)
	case needsName(e.c), !isLookup(e.c), at > len(e.words):
		words = []string{"help", e.c.Name()}
	}
	return a.commandLine(words...)
}

// suggestions returns up to three commands for words that c does not know. One of them may be a name.
func (a *app) suggestions(c *cobra.Command, words []string, least rank) (lines []string) {
	name, seen := "", a.seen(c)
	i := slices.IndexFunc(words, func(word string) bool { return slices.Contains(seen, word) })
	if last := len(words) - 1; seen == nil && last > 0 && len(lookUp(c, words[last:], inCheck)) == 0 {
		i = last
	}
	if i >= 0 {
		name, words = words[i], slices.Delete(slices.Clone(words), i, i+1)
	}
	found := lookUp(c, words, least)
	if at, _ := nameSlot(c); at == 1 && len(words) == 0 && slices.Contains(a.seen(c, userinput.KindGuest), name) {
		found = []entry{{c: c, words: []string{"guests"}}}
	}
	if name == "" && len(found) > 1 { // only the best may lead to its help
		found = append(found[:1], show.Only(found[1:], func(e entry) bool { return !needsName(e.c) })...)
	}
	for _, e := range found[:min(len(found), show.Either(name == "", 3, 2))] {
		lines = show.AppendOnce(lines, a.lineOf(c, e, name))
	}
	if name != "" && seen != nil {
		lines = show.AppendOnce(lines, a.commandLine("show", name))
	}
	return lines
}

// subcommand refuses words that are no command of c, and suggests one.
func (a *app) subcommand(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	var meant []string
	if c.HasParent() {
		near := show.Near(args[0], show.Each(c.Commands(), (*cobra.Command).Name))
		meant = show.Each(near, func(name string) string { return a.retyped(args[0], name) })
	} else {
		a.readCommonFlags(a.args)
		meant = a.suggestions(c, slices.DeleteFunc(slices.Clone(args), func(word string) bool { return slices.Contains(listVerbs, word) }), loosely)
	}
	return suggest(c, meant, "unknown command %q for %q", args[0], c.CommandPath())
}

// suggest is a mistake on the command line of c, with the commands that may have been meant.
func suggest(c *cobra.Command, meant []string, format string, args ...any) error {
	if len(meant) > 0 {
		return usage(format, args...).WithHint("did you mean %s?", anyOf(meant))
	}
	return usage(format, args...).WithHint("%s --help", c.CommandPath())
}

// noWords refuses words behind a command that takes none.
func noWords(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return suggest(c, nil, "%s takes no arguments; unexpected %q", c.CommandPath(), args[0])
}

// extraWord is the error for more arguments than a lookup takes.
func (a *app) extraWord(c *cobra.Command, args []string, most int) error {
	var meant []string
	extra := args[most]
	if _, err := userinput.Duration(extra); err == nil && c.Flags().Lookup("since") != nil {
		meant = []string{a.retyped(extra, "--since", extra)}
	} else if flag, value := choiceNamed(c, extra); flag != "" {
		meant = []string{a.retyped(extra, "--"+flag+"="+value)}
	} else if most == 1 && slices.Contains(ownSearch, c.Name()) && len(lookUp(c, args[1:], inDescription)) == 0 {
		meant = []string{a.commandLine(c.Name(), args[0]+"/"+extra)}
	} else {
		meant = a.suggestions(c, args, inDescription)
	}
	return suggest(c, meant, "%s takes %s; unexpected %q", c.Name(), show.Either(most == 0, "no arguments", "at most "+show.Many(most, "argument")), extra)
}

// choiceNamed returns the flag of c that a word is the name or a value of, as in `vms running` and `tasks failed`.
func choiceNamed(c *cobra.Command, text string) (flag, value string) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		switch p := paramOf(c, f.Name); {
		case p == nil, flag != "", f.Changed:
		case p.Type == "boolean" && f.Name == text:
			flag, value = f.Name, "true"
		case slices.Contains(p.Enum, choiceFor(*p, text)):
			flag, value = f.Name, choiceFor(*p, text)
		}
	})
	return flag, value
}

// flagSynonyms pairs flags that mean the same in different commands.
var flagSynonyms = map[string]string{"before": "until", "from": "since", "last": "since"}

// badFlag explains a flag that cannot be used, and suggests a command.
func (a *app) badFlag(c *cobra.Command, err error) error {
	a.readCommonFlags(a.args)
	args := c.Flags().Args()
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	switch {
	case !c.HasParent() && len(args) > 0:
		return a.subcommand(c, args)
	case !ok:
		return suggest(c, nil, "%s", err)
	}
	name := unknown.GetSpecifiedName()
	typed, value := "--"+name, ""
	for i, arg := range a.args {
		if joined, ok := strings.CutPrefix(arg, typed+"="); ok {
			value = joined
		} else if i > 0 && a.args[i-1] == typed && !strings.HasPrefix(arg, "-") {
			value = arg
		}
	}
	var flags, meant []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			flags = append(flags, f.Name)
		}
	})
	near := show.Near(cmp.Or(flagSynonyms[name], commandName(name)), flags)
	bare := append(strings.Fields(commandPath(c)), args...)
	switch flag, choice := choiceNamed(c, name); {
	case flag != "":
		meant = []string{a.retyped(typed, "--"+strings.Replace(flag, "status", "state", 1), choice)}
	case (name == "days" || name == "hours") && ask.Digits(value) && slices.Contains(flags, "since"):
		meant = []string{a.commandLine(append(bare, "--since", value+name[:1])...)}
	case slices.Contains(outputsOf(c), name):
		meant = []string{a.retyped(typed, "-o", name)}
	case near != nil && !isFlagOfALookup(c.Root(), name) || slices.Contains(flags, flagSynonyms[name]):
		meant = show.Each(near, func(flag string) string { return a.retyped(typed, "--"+flag) })
	case isLookup(c) || !c.HasParent():
		meant = a.elsewhere(c, name, value, args)
	}
	return suggest(c, meant, "%s", err)
}

func isFlagOfALookup(root *cobra.Command, flag string) bool {
	return slices.ContainsFunc(root.Commands(), func(c *cobra.Command) bool { return isLookup(c) && c.Flags().Lookup(flag) != nil })
}

// elsewhere suggests what has a flag that c lacks: a detailed form of c, or whatever the flag's name or value
// leads to. The last suggestion is c without its flags.
func (a *app) elsewhere(c *cobra.Command, flag, value string, args []string) (meant []string) {
	bare := append([]string{c.Name()}, args...)
	if own, choice := choiceNamed(c, value); own != "" {
		return []string{a.commandLine(append(bare, strings.TrimSuffix("--"+own+"="+choice, "=true"))...)}
	}
	tool, _ := toolOfCommand(c.Name())
	for _, name := range []string{commandName(tool), "list-" + c.Name()} {
		detailed := subcommandNamed(c.Root(), name)
		if detailed != nil && paramOf(detailed, flag) != nil && len(args) <= len(strings.Fields(detailed.Annotations[positionals])) {
			return []string{a.commandLine(show.Only(slices.Concat([]string{name}, args, []string{"--" + flag, value}), func(word string) bool { return word != "" })...)}
		}
	}
	switch {
	case needsName(c) && len(args) == 0 && value != "" && isFlagOfALookup(c.Root(), flag):
		return []string{a.commandLine(c.Name(), value)}
	case isFlagOfALookup(c.Root(), flag):
		meant = a.suggestions(c, append([]string{value}, args...), exactly)
	case len(flag) > 1:
		meant = a.suggestions(c, append([]string{flag}, args...), asKey)
	}
	meant = meant[:min(len(meant), 2)]
	if at, _ := nameSlot(c); c.GroupID == "words" && (len(args) > 0 || at == 0 && !needsName(c)) {
		meant = show.AppendOnce(meant, a.commandLine(bare...))
	}
	return meant
}
