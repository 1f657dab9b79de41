package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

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
			c.Use = "changes [SITE | GUEST]"
			addFallback(c, "node")
			preferUntil(c)
		}
		out = append(out, c)
	}
	out = append(out, show.Each(nouns, a.nounCommand)...)
	return append(out, a.reportCommand(), a.watchCommand(), a.pauseCommand(), a.acceptCommand())
}

// preferUntil lists --until in the help instead of --before, as other commands do.
func preferUntil(c *cobra.Command) {
	until, before := c.Flags().Lookup("until"), c.Flags().Lookup("before")
	until.Usage, until.Value = before.Usage, &word{kind: "text"}
	until.Hidden, before.Hidden = false, true
}

// meant are words that people try first, by the command that answers them.
var meant = map[string][]string{
	"status":     {"health", "all", "ok", "problems", "summary"},
	"guests":     {"guest", "ls", "list", "ps"},
	"services":   {"apps", "links", "listening", "inventory"},
	"logs":       {"log", "journal", "journalctl", "syslog", "tail"},
	"backups":    {"vzdump", "restore"},
	"disks":      {"smart", "zfs", "pools"},
	"updates":    {"upgrade", "apt", "patches"},
	"ip":         {"address", "free", "ping"},
	"changes":    {"diff", "timeline", "changelog"},
	"find":       {"search", "grep", "where"},
	"reboot":     {"restart", "shutdown", "maintenance"},
	"top":        {"slow", "load", "cpu", "memory", "busy"},
	"report":     {"page", "html", "export", "web"},
	"watch":      {"notify", "monitor", "alert", "timer", "cron", "news"},
	"accept":     {"ignore", "mute", "silence", "ack", "snooze"},
	"doctor":     {"test", "debug"},
	"init":       {"setup", "install", "config", "configure", "add", "login"},
	"containers": {"stacks", "images"},
	"tasks":      {"events", "jobs"},
	"cluster":    {"quorum", "ha", "replication"},
}

func init() { cobra.EnableCommandSorting = false } // the order says where to begin

// subcommand refuses words that are no command of c, and suggests one.
func subcommand(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	word := strings.ReplaceAll(strings.ToLower(args[0]), "_", "-")
	return suggest(c, near(c, word), "unknown command %q for %q", args[0], c.CommandPath())
}

// suggest is a mistake on the command line of c, with what may have been meant.
func suggest(c *cobra.Command, meant []string, format string, args ...any) error {
	help := c.CommandPath() + " --help"
	if len(meant) > 0 {
		help = "did you mean " + strings.Join(meant, " or ") + "? See " + help
	}
	return usage(format, args...).WithHint("%s", help)
}

// near are the commands of c that a word may have meant.
func near(c *cobra.Command, word string) (names []string) {
	of, words := map[string]string{}, []string{}
	for _, sub := range c.Commands() {
		if sub.Hidden {
			continue
		}
		for _, w := range slices.Concat([]string{sub.Name()}, sub.Aliases, meant[sub.Name()]) {
			of[w], words = sub.Name(), append(words, w)
		}
	}
	for _, w := range show.Near(word, words) {
		names = show.AppendOnce(names, of[w])
	}
	return names
}

// noWords refuses words behind a command that takes none.
func noWords(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return suggest(c, nil, "%s takes no arguments; unexpected %q", c.CommandPath(), args[0])
}

// finish folds the help of all commands, and gives them the errors above: one without a rule for its words takes none.
func finish(c *cobra.Command) {
	c.Long = folded(asCommands(c.Long))
	if c.Example == "" {
		c.Example = exampleText(c)
	}
	if c.HasSubCommands() {
		c.Args = subcommand
		if !c.Runnable() {
			c.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
		}
	} else if c.Args == nil || c.Parent().Name() == "completion" { // which is cobra's own
		c.Args = noWords
	}
	for _, sub := range c.Commands() {
		finish(sub)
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

// flagSynonyms pairs flags that mean the same in different commands.
var flagSynonyms = map[string]string{"before": "until", "hours": "since", "days": "since", "from": "since", "tail": "lines"}

// badFlag explains a flag that cannot be used, and suggests one.
func badFlag(c *cobra.Command, err error) error {
	var near []string
	if word, unknown := strings.CutPrefix(err.Error(), "unknown flag: --"); unknown {
		var flags []string
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				flags = append(flags, f.Name)
			}
		})
		if synonym := flagSynonyms[word]; slices.Contains(flags, synonym) {
			near = append(near, "--"+synonym)
		}
		for _, name := range show.Near(strings.ReplaceAll(word, "_", "-"), flags) {
			near = append(near, "--"+name)
		}
	}
	return suggest(c, near, "%s", err)
}

// A word is the value of a tool's argument on the command line. The tool judges
// it; kind is what the help calls it.
type word struct{ text, kind string }

func (w *word) String() string     { return w.text }
func (w *word) Set(s string) error { w.text = s; return nil }
func (w *word) Type() string       { return w.kind }
