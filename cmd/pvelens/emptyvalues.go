package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// narrowingFlags holds, for commands that are no lookups, the flags whose absence makes them do more.
var narrowingFlags = map[string][]string{
	"audit": {"guest", "node", "tool", "since"}, "audit verify": {"head"}, "accept": {"until"}, "serve": {"tools"}, "token": {"tools"},
}

// refuseEmptyValues keeps an unset shell variable from widening a selection. A tool would take an empty
// value for none, because MCP clients send that for an argument which they omit.
func refuseEmptyValues(c *cobra.Command, args []string) error {
	if (isLookup(c) || c.Name() == "record") && slices.ContainsFunc(args, isBlank) {
		return usage("an argument is empty").WithHint("give a value, or leave the argument out")
	}
	for _, f := range flagsOf(c) {
		narrows := isLookup(c) || slices.Contains(narrowingFlags[commandPath(c)], f.Name)
		if narrows && f.Changed && hasBlankValue(f) {
			return usage("the value of --%s is empty", typedName(c, f)).WithHint("give a value, or leave the flag out")
		}
	}
	return nil
}

func isBlank(text string) bool { return strings.TrimSpace(text) == "" }

// hasBlankValue is false for a flag that keeps no value, since its function has judged that.
func hasBlankValue(f *pflag.Flag) bool {
	switch value := f.Value.(type) {
	case *word:
		return isBlank(value.text)
	case *repeatedWord:
		return slices.ContainsFunc(value.given, isBlank)
	case pflag.SliceValue:
		return isBlank(strings.Join(value.GetSlice(), ""))
	}
	return f.Value.Type() == "string" && isBlank(f.Value.String())
}

// typedName is the name by which the command line has set a flag.
func typedName(c *cobra.Command, f *pflag.Flag) string {
	for _, other := range flagsOf(c) {
		if s, isSpelling := other.Value.(spelling); isSpelling && other.Changed && s.target == f {
			return other.Name
		}
	}
	return f.Name
}
