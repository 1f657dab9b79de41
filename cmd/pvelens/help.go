package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools"
	"pvelens/tools/show"
)

const helpWidth = 80

// helpGroups lists the commands that `pvelens --help` describes: one for each question.
var helpGroups = []struct {
	title    string
	commands []string
}{
	{"Find a problem", []string{"status", "why", "logs", "changes", "top", "history"}},
	{"Look something up", []string{"overview", "nodes", "guests", "containers", "services", "disks", "backups", "updates", "find", "ip"}},
	{"Plan and monitor", []string{"reboot", "report", "watch", "pause"}},
	{"Set up", []string{"demo", "init", "serve"}},
}

// helpTopics are the arguments of `pvelens help` that are not commands.
var helpTopics = map[string]func(root *cobra.Command) string{"all": allHelp, "tools": toolsHelp}

const exitStatusHelp = `Exit status:
  0  ok
  1  something needs attention, or the command failed
  2  invalid usage or argument
  3  refused by the allowlist
  4  the result is incomplete
`

// setHelp replaces the help of the root command. Other commands keep cobra's layout.
func setHelp(root *cobra.Command) {
	standard := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		if c == root {
			fmt.Fprint(c.OutOrStdout(), rootHelp(root))
		} else {
			standard(c, args)
		}
	})
	root.SetHelpCommand(helpCommand(root))
}

func helpCommand(root *cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: "help [COMMAND | all | tools]", Short: "Show help for a command", GroupID: "start", Args: cobra.ArbitraryArgs}
	c.RunE = func(help *cobra.Command, args []string) error {
		if len(args) == 1 && helpTopics[args[0]] != nil {
			_, err := io.WriteString(help.OutOrStdout(), helpTopics[args[0]](root))
			return err
		}
		c, rest, err := root.Find(args)
		if err != nil || len(rest) > 0 {
			return subcommand(c, rest)
		}
		c.InitDefaultHelpFlag()
		return c.Help()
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
	return c
}

func isListed(c *cobra.Command) bool { return !c.Hidden }

func isToolName(c *cobra.Command) bool { return c.GroupID == "tools" }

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
	b.WriteString(root.Long + "\nUsage: pvelens [COMMAND] [--profile NAME] [--json] [--why]\n")
	others := show.Only(root.Commands(), func(c *cobra.Command) bool { return isListed(c) && !isToolName(c) })
	for _, group := range helpGroups {
		fmt.Fprintf(&b, "\n%s:\n", group.title)
		for _, name := range group.commands {
			if i := slices.IndexFunc(others, func(c *cobra.Command) bool { return c.Name() == name }); i >= 0 {
				fmt.Fprintf(&b, "  %-12s%s\n", name, others[i].Short)
				others = slices.Delete(others, i, i+1)
			}
		}
	}
	var names []string
	for _, group := range root.Groups() {
		names = append(names, show.Each(inGroup(others, group), (*cobra.Command).Name)...)
	}
	b.WriteString("\n")
	show.Terminal{Width: helpWidth}.Hang(&b, "", "More:", len("More: "), strings.Join(names, ", "))
	b.WriteString(`
  pvelens help COMMAND   Flags and examples of one command
  pvelens help all       Every command, the common flags and the exit statuses
  pvelens help tools     The MCP tools, which also work as commands
`)
	return b.String()
}

func inGroup(commands []*cobra.Command, group *cobra.Group) []*cobra.Command {
	return show.Only(commands, func(c *cobra.Command) bool { return c.GroupID == group.ID })
}

func allHelp(root *cobra.Command) string {
	var b strings.Builder
	commands := show.Only(root.Commands(), func(c *cobra.Command) bool { return isListed(c) && !isToolName(c) })
	for _, group := range root.Groups() {
		if members := inGroup(commands, group); len(members) > 0 {
			b.WriteString(group.Title + "\n")
			for _, c := range members {
				fmt.Fprintf(&b, "  %-12s%s\n", c.Name(), c.Short)
			}
			b.WriteString("\n")
		}
	}
	fmt.Fprintf(&b, "Flags of every command:\n%s\n%s\n", root.PersistentFlags().FlagUsagesWrapped(helpWidth), exitStatusHelp)
	b.WriteString("`pvelens help tools` lists the MCP tools, which also work as commands.\n")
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
