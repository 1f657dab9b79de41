package main

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools"
	"pvelens/tools/show"
)

// everyday are the commands that people think of first: the status, lists made for
// reading, and plain words for some of the tools.
func (a *app) everyday() []*cobra.Command {
	out := append(a.reportCommands(), a.scanCommands()...)
	called := func(word, title string) tools.Tool {
		t := *tools.Named(tools.All(), tools.CommandNamed(word).Tool)
		t.Name, t.Title = word, title
		return t
	}
	for _, t := range []tools.Tool{
		called("logs", "Show what a guest, service or task logged"),
		called("services", "List services with their ports and links"),
		tools.BackupsTool,
		called("disks", "Show the health of disks, pools and storages"),
		called("updates", "Show available updates and pending reboots"),
		called("changes", "Show what changed, when and by whom"),
		called("history", "Show usage over time, and what is filling up"),
		tools.FindTool, tools.RebootTool, tools.TopTool,
	} {
		c := a.toolCommand(t)
		c.GroupID = "words"
		if t.Name == "changes" {
			preferUntil(c)
		}
		out = append(out, c)
	}
	out = append(out, show.Each(nouns, a.nounCommand)...)
	return append(out, a.mapCommand(), a.reportCommand(), a.watchCommand(), a.pauseCommand(), a.acceptCommand())
}

// preferUntil lists --until in the help instead of --before, as other commands do.
func preferUntil(c *cobra.Command) {
	until, before := c.Flags().Lookup("until"), c.Flags().Lookup("before")
	until.Usage, until.Value = before.Usage, &word{param: *paramOf(c, "before")}
	until.Hidden, before.Hidden = false, true
}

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

// A word is the value of a tool's argument on the command line. The tool judges it.
type word struct {
	text  string
	param tools.Param
}

func (w *word) String() string     { return w.text }
func (w *word) Set(s string) error { w.text = choiceFor(w.param, s); return nil }

// Type is what the help calls the value.
func (w *word) Type() string {
	switch {
	case w.param.Type == "boolean":
		return "bool"
	case w.param.Type == "integer":
		return "N"
	case w.param.Name == "since", w.param.Name == "until", w.param.Name == "before":
		return "TIME"
	case w.param.Name == "by":
		return "ORDER"
	case w.param.Name == "grep", w.param.Name == "also":
		return "TEXT"
	}
	return strings.ToUpper(w.param.Name)
}

// choiceSynonyms holds other words for the values of flags. Docker and Proxmox VE differ in the first two.
var choiceSynonyms = map[string]string{"stopped": "exited", "exited": "stopped", "mem": "memory", "ram": "memory", "io": "wait", "degraded": "partial", "id": "vmid"}

// choiceFor returns the value of an argument that a text means, or else the text.
func choiceFor(p tools.Param, text string) string {
	for _, value := range []string{text, choiceSynonyms[text], strings.ReplaceAll(text, "-", "_"), text + "s", strings.TrimSuffix(text, "s")} {
		if slices.Contains(p.Enum, value) {
			return value
		}
	}
	return text
}

// paramOf returns the tool's argument behind a flag, or nil.
func paramOf(c *cobra.Command, flag string) *tools.Param {
	if f := c.Flags().Lookup(flag); f != nil {
		if w, ok := f.Value.(*word); ok {
			return &w.param
		}
	}
	return nil
}
