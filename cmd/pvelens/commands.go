package main

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools/show"
)

func init() { cobra.EnableCommandSorting = false } // the order says where to begin

// finish gives all commands their help, common flags and names. One without a rule for its words takes none.
func (a *app) finish(c *cobra.Command) {
	c.Short = cmp.Or(titles[commandPath(c)], c.Short)
	c.Long = folded(asCommands(cmp.Or(descriptions[commandPath(c)], c.Long))) + topicsHelp(c)
	if c.HasParent() { // there, -v is --version
		c.Flags().BoolVarP(&a.why, "verbose", "v", a.why, "")
		_ = c.Flags().MarkHidden("verbose")
	}
	if isLookup(c) {
		a.addCommonFlags(c)
		a.takeNames(c)
	}
	if c.Example == "" {
		c.Example = exampleText(c)
	}
	if c.HasSubCommands() {
		c.Args = a.subcommand
		if !c.Runnable() {
			c.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
		}
	} else if c.Args == nil || c.Parent().Name() == "completion" { // which is cobra's own
		c.Args = a.noWords
	}
	for _, sub := range c.Commands() {
		a.finish(sub)
	}
}

// folded breaks a help text into lines that any terminal shows whole.
func folded(text string) string {
	const readable = 80
	var out []string
	for _, l := range strings.Split(text, "\n") {
		out = append(out, show.Wrap(l, readable)...)
	}
	return strings.Join(out, "\n")
}

// commandPath is a command's name with those of its parents, without the program's.
func commandPath(c *cobra.Command) string {
	return strings.TrimSpace(strings.TrimPrefix(c.CommandPath(), c.Root().Name()))
}

// exampleText renders a command's examples for its help.
func exampleText(c *cobra.Command) string {
	var lines []string
	for _, arguments := range examples[commandPath(c)] {
		lines = append(lines, "  "+strings.TrimSpace(c.CommandPath()+" "+arguments))
	}
	return strings.Join(lines, "\n")
}
