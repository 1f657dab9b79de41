package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pvelens/tools"
	"pvelens/tools/show"
)

const helpWidth = 80

// A group is a part of `pvelens help all`.
type group string

const (
	everyday group = "words"
	starting group = "start"
	detailed group = "tools"
	security group = "trust"
)

var groups = []*cobra.Group{
	{ID: string(everyday), Title: "Everyday commands:"}, {ID: string(starting), Title: "Setup:"},
	{ID: string(detailed), Title: "Detailed commands (also MCP tools):"}, {ID: string(security), Title: "Security and support:"},
}

// A heading is a part of `pvelens --help`, which describes one command for each question.
type heading string

const (
	headingLookUp   heading = "Look something up"
	headingProblems heading = "Find a problem"
	headingSetUp    heading = "Set up"
)

// A place is a line under a heading.
type place struct {
	under heading
	line  int
}

const usageHelp = `
Usage: pvelens COMMAND [NAME] [-o wide|json|csv] [--profile PROFILE]
NAME is a guest (immich, 104), stack, container, node, storage or site.
`

const examplesHelp = `
Examples:
  pvelens guests --state stopped      pvelens ip 192.168.1.0/24
  pvelens stacks immich               pvelens logs sonarr --since 1h
  pvelens containers --node pve1      pvelens packages openssl curl

`

// helpTopics are the arguments of `pvelens help` that are not commands.
var helpTopics = map[string]func(root *cobra.Command) string{"all": allHelp, "tools": toolsHelp}

const exitStatusHelp = `Exit status:
  0  ok
  1  something needs attention, or the command failed
  2  invalid usage or argument
  3  refused by the allowlist
  4  the result is incomplete
`

func printHelp(c *cobra.Command, _ []string) {
	if c.HasParent() {
		fmt.Fprint(c.OutOrStdout(), commandHelp(c))
	} else {
		fmt.Fprint(c.OutOrStdout(), rootHelp(c))
	}
}

func (a *app) helpCommand(c *cobra.Command) {
	root := c.Root()
	root.SetHelpCommand(c)
	c.Args = cobra.ArbitraryArgs
	c.RunE = func(help *cobra.Command, args []string) error {
		if len(args) == 1 && helpTopics[args[0]] != nil {
			_, err := io.WriteString(help.OutOrStdout(), helpTopics[args[0]](root))
			return err
		}
		c, rest, _ := root.Find(translate(root, args))
		if len(rest) == 0 {
			return c.Help()
		}
		found := lookUp(root, args, loosely)
		if len(found) == 0 {
			return a.subcommand(c, rest)
		}
		a.printTopics(help.OutOrStdout(), found)
		return nil
	}
	c.ValidArgsFunction = func(_ *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
		var names []string
		if len(args) == 0 {
			names = slices.Sorted(maps.Keys(helpTopics))
		}
		if parent, rest, err := root.Find(args); err == nil && len(rest) == 0 {
			names = append(names, show.Each(show.Only(parent.Commands(), isListed), (*cobra.Command).Name)...)
		}
		return show.Only(names, func(name string) bool { return strings.HasPrefix(name, word) }), cobra.ShellCompDirectiveNoFileComp
	}
}

// printTopics offers the first of the commands that a word leads to.
func (a *app) printTopics(w io.Writer, found []entry) {
	s := page{Terminal: a.screen()}
	s.suggestions(show.Each(found[:min(len(found), 8)], func(e entry) suggestion { return a.lineOf(e, "") }))
	fmt.Fprint(w, s.String())
}

func isListed(c *cobra.Command) bool { return !c.Hidden }

func isToolName(c *cobra.Command) bool { return recordOf(c).group == detailed }

// hideToolNames keeps tool names out of the shell's suggestions until a letter has been typed.
func hideToolNames(root *cobra.Command, args []string) {
	if len(args) != 2 || !strings.HasPrefix(args[0], cobra.ShellCompRequestCmd) || args[1] != "" {
		return
	}
	for _, c := range show.Only(root.Commands(), isToolName) {
		c.Hidden = true
	}
}

func rootHelp(root *cobra.Command) string {
	var b strings.Builder
	b.WriteString(longHelp(root) + usageHelp)
	under := func(h heading) []*cobra.Command {
		return show.Only(root.Commands(), func(c *cobra.Command) bool {
			return isListed(c) && !isToolName(c) && recordOf(c).firstScreen.under == h
		})
	}
	byLine := func(a, b *cobra.Command) int { return recordOf(a).firstScreen.line - recordOf(b).firstScreen.line }
	for _, h := range []heading{headingLookUp, headingProblems, headingSetUp} {
		fmt.Fprintf(&b, "\n%s:\n", h)
		for _, c := range slices.SortedStableFunc(slices.Values(under(h)), byLine) {
			fmt.Fprintf(&b, "  %-13s%s\n", c.Name()+show.If(needsName(c), " NAME"), c.Short)
		}
	}
	b.WriteString(examplesHelp)
	var names []string
	for _, group := range root.Groups() {
		names = append(names, show.Each(inGroup(under(""), group), (*cobra.Command).Name)...)
	}
	show.Terminal{Width: helpWidth}.Hang(&b, "", "More:", len("More: "), strings.Join(names, ", "))
	b.WriteString(`
  pvelens help WORD   Explain a command, or find one for a word such as dns
  pvelens help all    Describe every command, the common flags and exit statuses
`)
	return b.String()
}

func commandHelp(c *cobra.Command) string {
	text := strings.TrimSpace(cmp.Or(longHelp(c), c.Short)) + "\n"
	section := func(title, body string) {
		if body != "" {
			text += "\n" + title + ":\n" + strings.TrimRight(body, "\n") + "\n"
		}
	}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Name != "help" && !isColumnFlag(f) {
			flags.AddFlag(f)
		}
	})
	if isLookup(c) || c.Flags().Lookup("format") != nil {
		flags.StringP("output", "o", "", "print as `FORMAT`: "+anyOf(outputsOf(c)))
	}
	if flags.Lookup("profile") == nil {
		flags.AddFlag(c.Root().PersistentFlags().Lookup("profile"))
	}
	section("Usage", "  "+c.UseLine())
	section("Examples", c.Example)
	section("Commands", commandList(show.Only(c.Commands(), isListed)))
	section("Flags", flagList(flags))
	section("Columns", columnsHelp(c))
	return text
}

func flagList(flags *pflag.FlagSet) string {
	var b strings.Builder
	flags.VisitAll(func(f *pflag.Flag) {
		value, usage := pflag.UnquoteUsage(f)
		label := "  " + show.Either(f.Shorthand == "", "    ", "-"+f.Shorthand+", ") + "--" + f.Name
		switch value = strings.ToUpper(value); {
		case f.Hidden:
			return
		case f.Value.Type() == "bool":
		case f.NoOptDefVal != "":
			label += "[=" + value + "]"
		default:
			label += " " + value
		}
		if !slices.Contains([]string{"", "0", "false", "[]"}, f.DefValue) {
			usage += " (default " + f.DefValue + ")"
		}
		const column = 27
		if len(label) >= column {
			b.WriteString(label + "\n")
			label = ""
		}
		show.Terminal{Width: helpWidth}.Hang(&b, "", label, column, usage)
	})
	return b.String()
}

func commandList(commands []*cobra.Command) (text string) {
	width := 0
	for _, c := range commands {
		width = max(width, len(c.Name()))
	}
	for _, c := range commands {
		text += fmt.Sprintf("  %-*s  %s\n", width, c.Name(), c.Short)
	}
	return text
}

// topicsHelp describes the topics among which the user of a command chooses.
func topicsHelp(c *cobra.Command) (text string) {
	if topic := paramOf(c, "topic"); topic != nil && recordOf(c).preset["topic"] == "" {
		text = "\n\nTopics:"
		for _, name := range topic.Enum {
			text += fmt.Sprintf("\n  %-19s%s", name, cmp.Or(topicTitles[name], "See `pvelens "+commandOfTopic(name)+"`"))
		}
	}
	return text
}

func commandOfTopic(topic string) string {
	for _, r := range commandRecords {
		if r.preset["topic"] == topic {
			return r.name
		}
	}
	return ""
}

func inGroup(commands []*cobra.Command, group *cobra.Group) []*cobra.Command {
	return show.Only(commands, func(c *cobra.Command) bool { return c.GroupID == group.ID })
}

func allHelp(root *cobra.Command) string {
	var b strings.Builder
	for _, group := range root.Groups() {
		b.WriteString(group.Title + "\n" + commandList(inGroup(show.Only(root.Commands(), isListed), group)) + "\n")
	}
	fmt.Fprintf(&b, "Flags of every command:\n%s\n%s\n", flagList(root.PersistentFlags()), exitStatusHelp)
	b.WriteString("`pvelens help tools` pairs the MCP tools with the everyday commands.\n")
	return b.String()
}

func toolsHelp(*cobra.Command) string {
	var b strings.Builder
	b.WriteString(folded("Each MCP tool is also a command, with dashes for underscores and its arguments as flags. "+
		"`pvelens help TOOL` shows them.") + "\n\n")
	table := show.Table{Columns: []string{"tool", "everyday", "what"}}
	for _, t := range tools.All() {
		table.Rows = append(table.Rows, []string{commandName(t.Name), everydayCommand(t.Name), t.Title})
	}
	screen := show.Terminal{Width: helpWidth}
	table, _ = screen.Compact(table)
	_ = screen.Print(&b, table) // a Builder cannot fail
	return b.String()
}
