package main

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools"
	"pvelens/tools/show"
)

// foreignCommands translates the commands of Docker and Proxmox VE. The first match counts.
var foreignCommands = []struct{ theirs, ours string }{
	{"docker compose", "compose"}, {"docker-compose", "compose"}, {"docker container", "docker"},
	{"compose ls", "stacks"}, {"compose list", "stacks"}, {"compose ps", "containers"}, {"compose config", "compose"},
	{"docker stats", "list-workloads"}, {"docker images", "containers"}, {"docker image ls", "containers"},
	{"docker system df", "list-workloads --topic docker_disk"}, {"docker volume ls", "list-workloads --topic docker_disk"},
	{"docker network ls", "settings docker_networks"}, {"docker info", "settings docker_daemon"},
	{"qm config", "get-guest-config"}, {"pct config", "get-guest-config"}, {"qm", "vms"}, {"pct", "lxc"}, {"ps", "containers"},
	{"ip ls", "addresses"}, {"ip list", "addresses"}, {"services failed", "services --failed"},
}

var (
	listVerbs = []string{"ls", "list", "ps", "get", "all"}
	showVerbs = []string{"show", "describe", "inspect", "info", "view", "status"}
	// namePrefixes says which thing `show NOUN NAME` means, if several have that name.
	namePrefixes = map[string]string{
		"guests": "", "vms": "", "lxc": "", "sites": "", "services": "", "nodes": "node/", "stacks": "stack/", "containers": "container/", "storage": "storage/",
	}
)

// withoutHabits rewrites what users of other programs type, such as `docker ps` and `get nodes`.
func (a *app) withoutHabits(root *cobra.Command, args []string) []string {
	if len(args) > 2 && strings.HasPrefix(args[0], cobra.ShellCompRequestCmd) {
		flags, words, rest := splitCommandLine(root, args[1:len(args)-1])
		return slices.Concat(args[:1], flags, translate(root, words), rest, args[len(args)-1:])
	}
	flags, words, rest := splitCommandLine(root, args)
	translated := translate(root, words)
	if slices.Equal(words, translated) {
		return args
	}
	asksForHelp := slices.Contains(rest, "--help") || slices.Contains(rest, "-h")
	if c := subcommandNamed(root, words[0]); c != nil && len(words) > 1 && !slices.Contains(ownSearch, c.Name()) && kindsOf(c) != nil && !asksForHelp {
		a.readCommonFlags(args)
		_, _ = a.answer(root.Context(), *tools.Named(tools.All(), "list_nodes")) // the command itself reports a failure
		if slices.Contains(a.seen(root), words[1]) {                             // a guest may be called ps
			return args
		}
	}
	return slices.Concat(flags, translated, rest)
}

// splitCommandLine returns the common flags and the words before any other flag.
func splitCommandLine(root *cobra.Command, args []string) (flags, words, rest []string) {
	for ; len(args) > 0; args = args[1:] {
		name, _, hasValue := strings.Cut(args[0], "=")
		switch flag := root.PersistentFlags().Lookup(show.Either(name == "-o", "output", strings.TrimPrefix(name, "--"))); {
		case !strings.HasPrefix(name, "-"):
			words = append(words, args[0])
		case flag != nil && (hasValue || flag.NoOptDefVal != ""):
			flags = append(flags, args[0])
		case flag != nil && len(args) > 1:
			flags, args = append(flags, args[:2]...), args[1:]
		default:
			return flags, words, args
		}
	}
	return flags, words, nil
}

func translate(root *cobra.Command, words []string) []string {
	for _, foreign := range foreignCommands {
		if theirs := strings.Fields(foreign.theirs); len(words) >= len(theirs) && slices.Equal(words[:len(theirs)], theirs) {
			words = append(strings.Fields(foreign.ours), words[len(theirs):]...)
		}
	}
	if len(words) == 0 {
		return nil
	}
	first, second, rest := words[0], "", []string(nil)
	if len(words) > 1 {
		second, rest = words[1], words[2:]
	}
	c, next := inAnyNumber(root, first), inAnyNumber(root, second)
	switch {
	case isLookup(next) && (slices.Contains(listVerbs, first) || slices.Contains(showVerbs, first) && len(rest) > 0):
		c, second = next, first
	case slices.Contains(listVerbs, first) && (second == "" || slices.Contains(listVerbs, second)):
		return []string{"guests"}
	case c == nil:
		return words
	case !isLookup(c) || slices.Contains(ownSearch, c.Name()):
		return append([]string{spelled(c, first)}, words[1:]...)
	}
	prefix, isThing := namePrefixes[c.Name()]
	_, isNextThing := namePrefixes[cmp.Or(next, c).Name()] // as in `containers vm 110`
	switch {
	case slices.Contains(showVerbs, second) && isThing && len(rest) == 1:
		return []string{"show", show.If(!strings.Contains(rest[0], "/"), prefix) + rest[0]}
	case slices.Contains(listVerbs, second) && (c == next || c.Name() != "packages" || second == "list"),
		slices.Contains(showVerbs, second) && (c == next || second == "show" || second == "status" && c.Name() == "cluster"):
		return append([]string{c.Name()}, rest...)
	case (isThing || c.Name() == "compose") && isLookup(next) && !isNextThing && len(rest) > 0: // docker logs NAME
		return append([]string{next.Name()}, rest...)
	}
	return append([]string{spelled(c, first)}, words[1:]...)
}

// spelled keeps a word by which cobra finds a command.
func spelled(c *cobra.Command, word string) string {
	return show.Either(c.HasAlias(word), word, c.Name())
}

// isLookup reports whether a command only answers a question. c may be nil.
func isLookup(c *cobra.Command) bool {
	if c == nil {
		return false
	}
	_, ofTool := c.Annotations[positionals]
	return ofTool
}

func subcommandNamed(parent *cobra.Command, name string) *cobra.Command {
	for _, c := range parent.Commands() {
		if c.Name() == name || c.HasAlias(name) {
			return c
		}
	}
	return nil
}

// inAnyNumber returns the command with a name, or else a lookup with its singular or plural, or nil.
func inAnyNumber(root *cobra.Command, word string) *cobra.Command {
	for i, name := range []string{word, commandName(word), word + "s", word + "es", strings.TrimSuffix(word, "s")} {
		if c := subcommandNamed(root, name); c != nil && (i == 0 || isLookup(c)) {
			return c
		}
	}
	return nil
}
