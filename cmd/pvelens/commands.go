package main

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/userinput"
)

// A commandRecord declares a command. It needs a name, a group, examples, and a tool or a define function.
type commandRecord struct {
	name        string
	aliases     []string
	habits      habits
	group       group
	firstScreen place // without one, `pvelens --help` only names the command

	// These three default to those of the tool. Unknown words are looked up in the title and the first paragraph.
	usage, title, help string
	examples           []string // without the command's name

	tool        toolkit.Tool // its arguments become flags, and the command calls it
	preset      flagValues   // hidden flags that are already set
	positional  string       // the only argument that needs no flag, instead of those that the tool declares
	hiddenFlags []string
	formats     []string // values of -o beyond those of every list
	traits      traits
	further     []string // command lines that show what even -o wide lacks
	related     pointer

	define      func(*app, *cobra.Command) // adds flags, and sets or wraps the run function
	subcommands []*commandRecord
	isCobras    bool                                    // cobra makes the command, so the record only describes it
	takesReplay bool                                    // as every command with a tool does
	auditedAs   []string                                // its names in the audit log, if not only that of its tool
	sendsAlerts func(given func(flag string) bool) bool // a mistake on such a command line is an alert too
}

type flagValues map[string]string

// A pointer ends the screen about one kind of thing with another command line, to which the name is added.
type pointer struct {
	kind        userinput.Kind
	title, line string
}

// commandRecords are in the order of the help and of completion. It also decides between equal suggestions.
var commandRecords []*commandRecord

func init() { // the records refer to functions that read commandRecords
	commandRecords = slices.Concat(setupCommands, securityCommands, coreCommands, healthCommands, listCommands, configurationCommands, homelabCommands, toolCommands)
	cobra.EnableCommandSorting = false
}

// recordNamed returns an empty record for an unknown name.
func recordNamed(records []*commandRecord, name string) *commandRecord {
	if i := slices.IndexFunc(records, func(r *commandRecord) bool { return r.name == name }); i >= 0 {
		return records[i]
	}
	return &commandRecord{}
}

func recordOf(c *cobra.Command) *commandRecord {
	if !c.HasParent() {
		return &commandRecord{subcommands: commandRecords}
	}
	return recordNamed(recordOf(c.Parent()).subcommands, c.Name())
}

func (a *app) addCommands(parent *cobra.Command, records []*commandRecord) {
	for _, r := range records {
		if r.isCobras {
			continue
		}
		c := &cobra.Command{Use: show.Join(" ", r.name, r.usage)}
		if r.tool.Name != "" {
			c = a.lookupCommand(r)
		}
		parent.AddCommand(c)
		if r.define != nil {
			r.define(a, c)
		}
		a.addCommands(c, r.subcommands)
	}
}

// lookupCommand makes the command of a record that has a tool.
func (a *app) lookupCommand(r *commandRecord) *cobra.Command {
	t := r.tool
	if r.positional != "" {
		t.Params = show.Each(t.Params, func(p toolkit.Param) toolkit.Param {
			p.Pos = p.Name == r.positional
			return p
		})
	}
	c := a.toolCommand(t)
	c.Use = show.Join(" ", r.name, cmp.Or(r.usage, usageOf(t)))
	if r.formats != nil || rowsField(t.Out) != "" {
		a.addListFormats(c, r.formats...)
	}
	for flag, value := range r.preset {
		_ = c.Flags().Set(flag, value) // the tool checks the value
		c.Flag(flag).Hidden = true
	}
	for _, flag := range r.hiddenFlags {
		c.Flag(flag).Hidden = true
	}
	return c
}

// finish gives all commands their help, common flags and names. One without a rule for its words takes none.
func (a *app) finish(c *cobra.Command) {
	r := recordOf(c)
	c.Aliases, c.GroupID = r.aliases, string(r.group)
	c.Short = cmp.Or(r.title, c.Short)
	c.Long = cmp.Or(r.help, c.Long)
	c.Example = strings.Join(show.Each(r.examples, func(args string) string { return "  " + show.Join(" ", c.CommandPath(), args) }), "\n")
	if c.HasParent() { // there, -v is --version
		c.Flags().BoolVarP(&a.why, "verbose", "v", a.why, "")
		_ = c.Flags().MarkHidden("verbose")
	}
	if isLookup(c) {
		addWatchFlag(c)
		a.addCommonFlags(c)
		a.takeNames(c)
		a.takeColumns(c)
		a.takeWatch(c)
	}
	if c.HasSubCommands() && !isLookup(c) {
		c.Args = a.subcommand
		if !c.Runnable() {
			c.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
		}
	} else if c.Args == nil || recordOf(c.Parent()).isCobras {
		c.Args = a.noWords
	}
	for _, sub := range c.Commands() {
		a.finish(sub)
	}
}

// longHelp is a command's description as it is printed. Making all of them would slow every start.
func longHelp(c *cobra.Command) string { return folded(asCommands(c.Long)) + topicsHelp(c) }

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
