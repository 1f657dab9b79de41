package main

import (
	"net"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools/desktop"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// A suggestion is a command line, and what it shows. A corrected spelling has no title.
type suggestion struct{ line, title string }

func (s suggestion) String() string { return "`" + s.line + "`" }

// A mistake is an error with commands to try instead. A terminal lists them; elsewhere they are its hint.
type mistake struct {
	error
	remark string
	meant  []suggestion
}

func (m mistake) Unwrap() error { return m.error }

// propose replaces the hint of an error with a remark, which may be empty, and at least one suggestion.
func propose(err error, remark string, meant ...suggestion) error {
	hint := show.Join("; ", strings.TrimSuffix(remark, "?"), "did you mean "+anyOf(show.Each(meant, suggestion.String))+"?")
	return mistake{session.AsError(err).WithHint("%s", hint), remark, meant}
}

// suggestions writes each command on a line of its own, so that it can be copied.
func (s *page) suggestions(meant []suggestion) {
	for _, m := range meant {
		if m.title == "" {
			m.title = "Did you mean"
		}
		s.say(0, m.title+":")
		s.WriteString("  " + s.Paint(show.Cyan, m.line) + "\n")
	}
}

func anyOf(lines []string) string {
	last := len(lines) - 1
	return show.Join(" or ", strings.Join(lines[:last], ", "), lines[last])
}

// commandLine quotes a command for the profile in use.
func (a *app) commandLine(words ...string) suggestion {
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
	return suggestion{line: desktop.Current.Line(show.Each(words, func(word string) string {
		if word != show.Clean(word) || strings.Contains(word, "`") || !desktop.Current.CanQuote(word) {
			return "NAME"
		}
		return word
	})...)}
}

// titled suggests the command with a name, which is c or another one.
func (a *app) titled(c *cobra.Command, name string, args ...string) suggestion {
	return suggestion{a.commandLine(append([]string{name}, args...)...).line, subcommandNamed(c.Root(), name).Short}
}

// retyped is the command line with other words in place of a flag or a word.
func (a *app) retyped(old string, words ...string) suggestion {
	for i, arg := range a.args {
		name, value, hasValue := strings.Cut(arg, "=")
		if name != old {
			continue
		}
		if hasValue {
			words = append(words, value)
		}
		return a.commandLine(slices.Concat(a.args[:i], words, a.args[i+1:])...)
	}
	return suggestion{line: strings.Join(words, " ")}
}

// lineOf returns an entry's command about a name, or without one. It is the command's help if more is needed.
func (a *app) lineOf(e entry, name string) suggestion {
	words := append([]string{e.c.Name()}, e.words...)
	at, _ := nameSlot(e.c)
	if name != "" {
		words = slices.Insert(words, 1+at, name)
	} else if !e.isWhole() {
		words = []string{"help", e.c.Name()}
	}
	return suggestion{a.commandLine(words...).line, e.title}
}

// takes reports whether an entry has an answer for a name.
func (a *app) takes(e entry, name string) bool {
	kinds := kindsOf(e.c)
	switch {
	case name == "", !isLookup(e.c), kinds == nil, e.takesNoName:
		return false
	case traitsOf(e.c).anyText, a.seen(e.c) == nil:
		return true
	case recordOf(e.c).preset["type"] != "": // the type of a guest is not remembered
		kinds = []userinput.Kind{userinput.KindNode}
	case traitsOf(e.c).asksAbout != "":
		kinds = []userinput.Kind{traitsOf(e.c).asksAbout}
	}
	return slices.Contains(a.seen(e.c, kinds...), name)
}

// splitName separates a name from the words to look up. It is one that was seen, or a last word that means nothing.
func (a *app) splitName(c *cobra.Command, words []string) (name string, rest []string) {
	seen := a.seen(c)
	for i, word := range slices.Backward(words) {
		if slices.Contains(seen, word) {
			return word, slices.Concat(words[:i], words[i+1:])
		}
	}
	last := len(words) - 1
	if last > 0 && len(lookUp(c, words[last:], asKey)) == 0 {
		return words[last], words[:last]
	}
	return "", words
}

// suggestions returns up to three commands for words that c does not know. One of the words may be a name.
func (a *app) suggestions(c *cobra.Command, words []string, least rank) (meant []suggestion) {
	if !canLookUp(words...) {
		return nil
	}
	for _, word := range words {
		if net.ParseIP(word) != nil {
			return []suggestion{a.titled(c, "ip", word)}
		}
	}
	name, words := a.splitName(c, words)
	isKnown := slices.Contains(a.seen(c), name)
	for _, e := range lookUp(c, words, least) {
		switch {
		case a.takes(e, name):
			meant = append(meant, a.forEachGuest(e.c, name, func(name string) suggestion { return a.lineOf(e, name) })...)
		case isKnown: // the entry would lose the name
		case e.isWhole(), meant == nil && !c.HasParent():
			meant = append(meant, a.lineOf(e, ""))
		}
	}
	if isKnown {
		meant = meant[:min(len(meant), 2)]
		for _, description := range a.showLines(c, name) {
			meant = including(meant, description)
		}
		return meant
	}
	return meant[:min(len(meant), 3)]
}

// forEachGuest suggests the command c about a name. If several guests share that, and c takes only one
// of them, it suggests c for each VMID instead.
func (a *app) forEachGuest(c *cobra.Command, name string, about func(name string) suggestion) []suggestion {
	vmids := a.lastSeen(c).vmidsOf(name)
	if len(vmids) < 2 || listsMatches(c) || traitsOf(c).anyText {
		return []suggestion{about(name)}
	}
	return show.Each(vmids[:min(len(vmids), mostListedMatches)], func(vmid string) suggestion {
		s := about(vmid)
		s.title = "For guest " + vmid + " (" + name + ")"
		return s
	})
}

// showLines suggests to describe what has a name.
func (a *app) showLines(c *cobra.Command, name string) []suggestion {
	return a.forEachGuest(subcommandNamed(c.Root(), "show"), name, func(name string) suggestion { return a.titled(c, "show", name) })
}

func including(meant []suggestion, last suggestion) []suggestion {
	if slices.Contains(meant, last) {
		return meant
	}
	return append(meant, last)
}
