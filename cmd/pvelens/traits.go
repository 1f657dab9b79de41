package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// traits say how a lookup treats names and mistakes, beyond what its tool's arguments declare.
type traits struct {
	subject  string // words for what it is about; suggestions about the same come first
	replaces string // programs whose names lead to it

	lists     userinput.Kind // `COMMAND show NAME` describes one of these
	showsOne  userinput.Kind // naming one of these leads to show
	alsoTakes userinput.Kind // a kind for which it has no flag
	asksAbout userinput.Kind // it says whether one of these exists or works, so it never answers for another kind

	resolvesNames  bool   // it searches every kind of name itself
	fewSpellings   bool   // but does not know every spelling
	needsName      bool   // although its tool does not require one
	describesOne   bool   // it is no list, although it needs no name
	takesClosest   bool   // its screen may be about the closest match of a name
	takesPaths     bool   // it takes a stack or a container as MACHINE/NAME
	describesGuest bool   // its screen may be about the guest of a stack or container
	printsYAML     bool   // so it accepts -o yaml
	scans          bool   // it runs the checks, so --watch repeats it slowly
	searchFlag     string // takes an argument that names no machine
	manyTerms      bool   // searchFlag takes several arguments
	anyText        bool   // text that matches nothing is an empty result, and no error

	inGuest     string // what it reads only inside a guest that is named
	forOthers   string // the command for a name that it cannot take, if not show
	withoutName string // the command that helps to choose a name
	ranked      string // the argument with which top ranks its rows
}

func traitsOf(c *cobra.Command) traits { return recordOf(c).traits }

// isLookup reports whether a command only answers a question. c may be nil.
func isLookup(c *cobra.Command) bool {
	if c == nil {
		return false
	}
	_, ofTool := c.Annotations[positionals]
	return ofTool
}

// nameSlot returns the first of a command's positional arguments that is not a topic.
func nameSlot(c *cobra.Command) (at int, flag string) {
	for i, flag := range strings.Fields(c.Annotations[positionals]) {
		if flag != "topic" {
			return i, flag
		}
	}
	return 0, ""
}

// needsName reports whether a command can fail without a name. Its usage has no brackets around that.
func needsName(c *cobra.Command) bool {
	_, slot := nameSlot(c)
	if p := paramOf(c, slot); p != nil && p.Required {
		return !strings.HasPrefix(c.Use, c.Name()+" [")
	}
	return traitsOf(c).needsName
}

// kindsOf returns the kinds of name for which a command has an answer.
func kindsOf(c *cobra.Command) (kinds []userinput.Kind) {
	t := traitsOf(c)
	_, slot := nameSlot(c)
	takesAny := t.resolvesNames || slices.Contains([]string{"subject", "text", "name", "stack", "project"}, slot)
	takes := func(kind userinput.Kind) bool {
		return paramOf(c, kindFlags[kind]) != nil || kind == t.showsOne || kind == t.alsoTakes
	}
	if takesAny || takes(userinput.KindGuest) {
		kinds = append(kinds, userinput.KindGuest, userinput.KindStack, userinput.KindContainer)
	}
	if takesAny || takes(userinput.KindNode) {
		kinds = append(kinds, userinput.KindNode)
	}
	if takes(userinput.KindStorage) {
		kinds = append(kinds, userinput.KindStorage)
	}
	return show.Only(kinds, func(kind userinput.Kind) bool { return t.asksAbout == "" || kind == t.asksAbout || isMachine(kind) })
}
