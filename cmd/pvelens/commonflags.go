package main

import (
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pvelens/tools/show"
)

// flagSpellings are further names of the first of their targets that a command has. One that is
// preferred replaces its target in the help.
var flagSpellings = []struct {
	name, letter string
	targets      []string
	preferred    bool
}{
	{name: "state", targets: []string{"status"}, preferred: true},
	{name: "stack", targets: []string{"project"}, preferred: true},
	{name: "status", targets: []string{"state"}},
	{name: "sort", targets: []string{"by"}, preferred: true},
	{name: "sort-by", targets: []string{"by"}},
	{name: "columns", targets: []string{"fields"}},
	{name: "tail", letter: "n", targets: []string{"lines", "limit", "count"}},
}

// addCommonFlags gives a lookup the flags that users know from other commands and programs.
func (a *app) addCommonFlags(c *cobra.Command) {
	flags := c.Flags()
	for _, s := range flagSpellings {
		i := slices.IndexFunc(s.targets, func(name string) bool { return paramOf(c, name) != nil })
		if i < 0 || flags.Lookup(s.name) != nil || s.name == "columns" && hasColumns(c) {
			continue
		}
		target, p := flags.Lookup(s.targets[i]), *paramOf(c, s.targets[i])
		a.completeFlag(c, s.name, a.completeParam(p))
		placeholder := strings.Replace(strings.ToUpper(s.name), "SORT", "ORDER", 1)
		help := strings.Replace(target.Usage, "Compose stack", "only in this stack", 1)
		flags.VarPF(spelling{target, placeholder}, s.name, s.letter, help).Hidden = !s.preferred || target.Hidden
		target.Hidden = target.Hidden || s.preferred
	}
	habit := func(name, letter string, set func(string) error) {
		if flags.Lookup(name) == nil {
			flags.BoolFuncP(name, letter, "", set)
			_ = flags.MarkHidden(name)
		}
	}
	if flags.Lookup("format") == nil {
		flags.Func("format", "", a.setOutput)
		_ = flags.MarkHidden("format")
	}
	habit("all", "a", func(string) error { return nil }) // what has stopped is always listed
	habit("no-stream", "", func(string) error { return nil })
	habit("wide", "", func(string) error { return a.setOutput("wide") })
	switch {
	case flags.Lookup("follow") != nil:
	case flags.Lookup("watch") != nil && (flags.Lookup("since") != nil || c.Name() == "status"):
		addFollowFlag(c, "", func(on bool) error { return flags.Set("watch", show.Either(on, automaticPace, "0")) })
	default:
		flags.FuncP("filter", "f", "only rows that meet a `CONDITION`, such as state!=running", func(filter string) error {
			name, value, ok := strings.Cut(filter, "=")
			switch {
			case ok && flags.Lookup(name) != nil && (value != "" || !hasColumns(c)):
				return flags.Set(name, value)
			case !hasColumns(c):
				return errors.New("a filter is FLAG=VALUE, such as state=running")
			}
			a.selection.Filters = append(a.selection.Filters, filter)
			return nil
		})
		flags.Lookup("filter").Hidden = !hasColumns(c)
	}
}

func (a *app) workloadsCommand(c *cobra.Command) {
	c.Flags().UintVarP(&a.mostWorkloads, "limit", "n", 0, "show the usage of at most `N` containers and services")
}

// A spelling is a flag that sets another one.
type spelling struct {
	target      *pflag.Flag
	placeholder string
}

func (s spelling) String() string { return "" }
func (s spelling) Type() string   { return s.placeholder }

func (s spelling) Set(value string) error {
	s.target.Changed = true
	return s.target.Value.Set(value)
}

// readCommonFlags selects the profile before cobra has parsed the flags, or after it has given up.
func (a *app) readCommonFlags(args []string) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	flags.SetOutput(io.Discard)
	flags.StringVar(&a.profile, "profile", a.profile, "")
	flags.StringVar(&a.replay, "replay", a.replay, "")
	_ = flags.Parse(args) // cobra reports mistakes
}
