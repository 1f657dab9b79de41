package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools"
	"pvelens/tools/show"
)

// foreignCommands translates the commands of other programs. Each applies to the result of those before it.
var foreignCommands = []struct{ theirs, ours string }{
	{"docker compose", "compose"}, {"docker-compose", "compose"}, {"docker container", "docker"},
	{"compose ls", "stacks"}, {"compose list", "stacks"}, {"compose ps", "containers"}, {"compose config", "compose"},
	{"compose logs", "logs"}, {"compose top", "top"}, {"docker logs", "logs"}, {"docker images", "containers"}, {"docker image ls", "containers"},
	{"docker stats", "top containers"}, {"top containers", "list-workloads --name container/* --by cpu"}, {"top guests", "top"}, {"top nodes", "nodes"},
	{"docker system df", "list-workloads --topic docker_disk"}, {"docker volume ls", "list-workloads --topic docker_disk"},
	{"docker network ls", "settings docker_networks"}, {"docker info", "settings docker_daemon"},
	{"qm config", "get-guest-config"}, {"pct config", "get-guest-config"}, {"qm", "vms"}, {"pct", "lxc"}, {"ps", "containers"},
	{"ip ls", "addresses"}, {"ip list", "addresses"}, {"ip a", "addresses"}, {"systemctl", "services"}, {"services failed", "services --failed"},
	{"cluster status", "cluster"}, {"packages list", "packages"},
}

func isListVerb(word string) bool {
	return slices.Contains([]string{"ls", "list", "ps", "get", "all"}, word)
}

func isShowVerb(word string) bool {
	return slices.Contains([]string{"show", "describe", "inspect", "info", "view", "status"}, word)
}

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
	typed := subcommandNamed(root, words[0])
	asksForHelp := slices.Contains(rest, "--help") || slices.Contains(rest, "-h")
	if isLookup(typed) && len(words) > 1 && !needsName(typed) && !asksForHelp {
		a.readCommonFlags(args)
		_, _ = a.answer(root.Context(), *tools.Named(tools.All(), "list_nodes")) // the command itself reports a failure
		if slices.Contains(a.seen(root), words[1]) {                             // a guest may be called ps
			return args
		}
		if len(rest) == 0 && slices.Equal(translated, []string{"logs"}) { // `docker logs` alone is a search
			return args
		}
		a.ignoresFindings = traitsOf(typed).anyText
	}
	return slices.Concat(flags, translated, rest)
}

// splitCommandLine returns the common flags and the words before any other flag.
func splitCommandLine(root *cobra.Command, args []string) (flags, words, rest []string) {
	for ; len(args) > 0; args = args[1:] {
		name, _, hasValue := strings.Cut(args[0], "=")
		flag := root.PersistentFlags().Lookup(show.Either(name == "-o", "output", strings.TrimPrefix(name, "--")))
		switch {
		case !strings.HasPrefix(name, "-"):
			words = append(words, args[0])
		case flag == nil:
			return flags, words, args
		case hasValue, flag.NoOptDefVal != "":
			flags = append(flags, args[0])
		case len(args) == 1: // its value is missing
			return flags, words, args
		default:
			flags = append(flags, args[:2]...)
			args = args[1:]
		}
	}
	return flags, words, nil
}

func translate(root *cobra.Command, words []string) []string {
	for _, foreign := range foreignCommands {
		theirs := strings.Fields(foreign.theirs)
		if len(words) >= len(theirs) && slices.Equal(words[:len(theirs)], theirs) {
			words = append(strings.Fields(foreign.ours), words[len(theirs):]...)
		}
	}
	switch {
	case len(words) == 0:
		return nil
	case len(show.Only(words, isListVerb)) == len(words):
		return []string{"guests"}
	case len(words) > 1:
		words = withoutVerb(root, words)
	}
	c := inAnyNumber(root, words[0])
	if c == nil || c.HasAlias(words[0]) {
		return words
	}
	return append([]string{c.Name()}, words[1:]...)
}

// withoutVerb rewrites VERB NOUN and NOUN VERB at the start of two or more words.
func withoutVerb(root *cobra.Command, words []string) []string {
	first := inAnyNumber(root, words[0])
	second := inAnyNumber(root, words[1])
	rest := words[2:]
	switch {
	case isLookup(second) && isListVerb(words[0]):
		return words[1:]
	case isLookup(second) && isShowVerb(words[0]) && len(rest) > 0:
		return showing(second, rest)
	case !isLookup(first), needsName(first), traitsOf(first).manyTerms: // any word may be a name
		return words
	case isListVerb(words[1]):
		return append([]string{first.Name()}, rest...)
	case words[1] == "show":
		return showing(first, rest)
	case traitsOf(first).lists == "", len(rest) == 0:
		return words
	case isShowVerb(words[1]):
		return showing(first, rest)
	case isLookup(second) && traitsOf(second).lists == "": // `docker top NAME`, but not `containers vm 110`
		return words[1:]
	}
	return words
}

// showing returns the command line that describes one of the things that c lists, or else that of c.
func showing(c *cobra.Command, args []string) []string {
	kind := traitsOf(c).lists
	if kind != "" && len(args) == 1 {
		return []string{"show", qualified(kind, args[0])}
	}
	return append([]string{c.Name()}, args...)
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
	for _, name := range []string{word, commandName(word), word + "s", word + "es", strings.TrimSuffix(word, "s")} {
		c := subcommandNamed(root, name)
		isExact := c != nil && name == word
		if isExact || isLookup(c) {
			return c
		}
	}
	return nil
}
