package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools"
	"pvelens/tools/ask"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// kindFlags holds the flag that filters by each kind of thing.
var kindFlags = map[userinput.Kind]string{
	userinput.KindGuest: "guest", userinput.KindNode: "node", userinput.KindHost: "host", userinput.KindStorage: "storage",
	userinput.KindStack: "project", userinput.KindBackupServer: "server",
}

// ownSearch lists the commands that search every kind of name themselves.
var ownSearch = []string{"show", "status", "why", "diagnose", "logs", "get-logs", "overview", "find"}

// A namedCommand makes a command take every kind of name. The command gets its arguments as typed,
// and only a name that it does not know is resolved.
type namedCommand struct {
	*app
	c   *cobra.Command
	run func(*cobra.Command, []string) error
	// at is the position of the name among the arguments, and slot the tool's argument there, or "".
	at   int
	slot string
	// addedFlags are the nameFlags that its tool lacks.
	addedFlags []string
}

// nameFlags are taken by every lookup. One that is not a filter of its tool stands for the name.
var nameFlags = []string{"node", "guest", "stack", "container"}

func (a *app) takeNames(c *cobra.Command) {
	n := namedCommand{app: a, c: c, run: c.RunE}
	n.at, n.slot = nameSlot(c)
	checkArgs, complete := c.Args, c.ValidArgsFunction
	c.Args = func(c *cobra.Command, args []string) error {
		if c.Name() == "packages" || n.slot == "" && len(args) == 1 && c.Name() != "status" {
			return nil
		}
		return checkArgs(c, args)
	}
	c.ValidArgsFunction = func(c *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
		if kinds := kindsOf(c); len(args) == n.at && kinds != nil {
			return a.completeNames(kinds...)(c, args, word)
		} else if complete == nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return complete(c, args, word)
	}
	for _, flag := range nameFlags {
		if c.Flags().Lookup(flag) == nil {
			c.Flags().String(flag, "", "")
			_ = c.Flags().MarkHidden(flag)
			a.completeFlag(c, flag, a.completeNames(userinput.Kind(flag)))
			n.addedFlags = append(n.addedFlags, flag)
		}
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		args, err := n.withNameFlags(joinGuestWords(args))
		if err != nil {
			return err
		}
		if err := c.Args(c, args); err != nil {
			return err
		}
		return n.answer(args)
	}
}

// withNameFlags moves the values of nameFlags into the arguments, as GUEST/NAME if there are two.
func (n namedCommand) withNameFlags(args []string) ([]string, error) {
	flags, at := n.c.Flags(), min(n.at, len(args))
	hasName, hasInner := len(args) > n.at, flags.Changed("stack") || flags.Changed("container")
	takesTwo := slices.Contains(ownSearch, n.c.Name()) || n.c.Annotations[searchFlag] != ""
	var path []string
	for _, name := range nameFlags {
		isLoneNode := name == "node" && n.slot == "guest" && !hasName && !flags.Changed("guest") && !flags.Changed("vmid")
		isOuter := name == "guest" && (hasInner || hasName && args[at] != flags.Lookup(name).Value.String() && takesTwo)
		if f := flags.Lookup(name); f.Changed && paramOf(n.c, name) == nil && (slices.Contains(n.addedFlags, name) || isLoneNode || isOuter) {
			path, f.Changed = append(path, f.Value.String()), name == "stack"
		}
	}
	switch {
	case path == nil:
		return args, nil
	case hasName && hasInner:
		path, args = slices.Insert(path, 0, args[at]), slices.Delete(args, at, at+1)
	case hasName && slices.Contains(ownSearch, n.c.Name()):
		path, args = append(path, args[at]), slices.Delete(args, at, at+1)
	}
	name := strings.Join(path, "/")
	isText := slices.Contains([]string{"services", "list-services", "find"}, n.c.Name())
	if flags.Changed("stack") && !flags.Changed("container") && slices.Contains(n.addedFlags, "stack") && !isText { // a guest may have its name
		chain, err := n.resolve("stack/" + name)
		if err != nil {
			return nil, err
		}
		if chain[0].Kind == userinput.KindStack {
			name = "stack/" + chain[1].Argument + "/" + chain[0].Argument
		}
	}
	return slices.Insert(args, at, name), nil
}

func (n namedCommand) resolve(name string) ([]tools.Referent, error) {
	env, err := n.env()
	if err != nil {
		return nil, err
	}
	defer n.clearProgress()
	return tools.Resolve(n.c.Context(), env, n.profile, name)
}

// nameSlot returns the first of a command's positional arguments that is not a topic.
func nameSlot(c *cobra.Command) (at int, flag string) {
	for i, flag := range strings.Fields(c.Annotations[positionals]) {
		if flag != "topic" {
			return i, flag
		}
	}
	return 0, ""
}

// kindsOf returns the kinds of name for which a command has an answer.
func kindsOf(c *cobra.Command) (kinds []userinput.Kind) {
	_, slot := nameSlot(c)
	takesAny := slices.Contains([]string{"subject", "text", "name", "stack", "project"}, slot) || slices.Contains(ownSearch, c.Name())
	if takesAny || paramOf(c, "guest") != nil || listsOwn(c, userinput.KindGuest) || c.Name() == "ip" {
		kinds = append(kinds, userinput.KindGuest, userinput.KindStack, userinput.KindContainer)
	}
	if takesAny || paramOf(c, "node") != nil || listsOwn(c, userinput.KindNode) {
		kinds = append(kinds, userinput.KindNode)
	}
	if paramOf(c, "storage") != nil || c.Name() == "show" || c.Name() == "history" {
		kinds = append(kinds, userinput.KindStorage)
	}
	return kinds
}

// listsOwn reports whether a command lists things of a kind, so that naming one leads to show.
func listsOwn(c *cobra.Command, kind userinput.Kind) bool {
	return kind == userinput.KindGuest && (c.Name() == "vms" || c.Name() == "lxc") || kind == userinput.KindNode && c.Name() == "nodes"
}

func isNotFound(err error) bool { return err != nil && ask.AsError(err).Code == show.NotFound }

// An emptySearch is the result of a search that found nothing, which has not been printed yet.
type emptySearch struct{ result show.Tabler }

func isEmpty(r show.Tabler) bool {
	switch list := r.(type) {
	case *tools.ContainerList:
		return list.Total == 0
	case *tools.WorkloadList:
		return len(list.Schedules) == 0
	}
	return false
}

func (emptySearch) Error() string { return "nothing was found" }

func (n namedCommand) answer(args []string) error {
	if err := n.checkTopic(args); err != nil {
		return err
	}
	if len(args) <= n.at {
		return n.missingName(n.run(n.c, args))
	}
	if n.c.Name() == "packages" && len(args) > 2 {
		args = []string{args[0], strings.Join(args[1:], ",")}
	}
	searchesItself := slices.Contains(ownSearch, n.c.Name())
	if n.slot == "" && !searchesItself {
		return n.reinterpret(args, noWords(n.c, args))
	}
	switch err := n.run(n.c, args); {
	case isNotFound(err) && searchesItself && n.c.Name() != "overview": // which knows fewer spellings
		return n.unknownName(args, err)
	case isNotFound(err), n.wantsValue(args[n.at], err):
		return n.reinterpret(args, err)
	case err == nil && n.slot == "port" && !n.json && slices.Contains(n.seen(n.c, userinput.KindGuest), args[0]):
		_, err := fmt.Fprintf(n.err, "For the guest with that VMID, run %s.\n", n.commandLine("ports", "--guest", args[0]))
		return err
	default:
		return n.ambiguousName(args, err)
	}
}

// reinterpret takes a name that the command has refused for search text, for the value of a flag,
// and last for another kind of thing.
func (n namedCommand) reinterpret(args []string, failure error) error {
	var empty emptySearch
	switch err := n.search(args); {
	case errors.As(err, &empty), errors.Is(err, errNotTaken):
	case !isNotFound(err):
		return err
	case len(args) == 1:
		second := ask.AsError(err)
		failure = ask.Errorf(show.NotFound, "%s, and %s", ask.AsError(failure).Message, second.Message).WithHint("%s", second.Hint)
	}
	if flag, value := choiceNamed(n.c, args[n.at]); flag != "" && len(args) == 1 {
		return n.with(flag, value, nil)
	}
	chain, err := n.resolve(args[n.at])
	// The search would have found a stack or a container, unless a flag excludes it.
	wasSearched := []userinput.Kind{userinput.KindStack, userinput.KindContainer, userinput.KindService}
	_, isContainers := empty.result.(*tools.ContainerList)
	if err == nil && !(isContainers && slices.Contains(wasSearched, chain[0].Kind)) {
		if err := n.about(chain, args); !isNotFound(err) || !errors.Is(err, errNotTaken) && len(args) > 1 {
			return err
		}
	}
	switch {
	case isContainers:
		return n.show(empty.result)
	case err != nil && ask.AsError(err).Code == show.Ambiguous:
		return n.ambiguousName(args, err)
	case err != nil:
		return n.unknownName(args, failure)
	case len(args) > n.at+1:
		return failure
	}
	return n.otherKind(chain, args, failure)
}

// wantsValue reports whether a name was refused for its form, as where a network or a port is expected.
func (n namedCommand) wantsValue(name string, err error) bool {
	isValue := n.slot == "network" && !strings.Contains(name, "/") || n.slot == "port" && !ask.Digits(name)
	isValue = isValue || strings.HasPrefix(name, "stack/") // which is no spelling of a guest
	return isValue && err != nil && ask.AsError(err).Code == show.InvalidArgument
}

var errNotTaken error = ask.Errorf(show.NotFound, "the command does not take such a name")

// with runs the command with one more flag.
func (n namedCommand) with(flag, value string, args []string) error {
	if paramOf(n.c, flag) == nil || n.c.Flags().Changed(flag) {
		return errNotTaken
	}
	_ = n.c.Flags().Set(flag, value) // the tool checks the value
	defer func() { n.c.Flags().Lookup(flag).Changed = false }()
	return n.run(n.c, args)
}

// search takes the arguments for what selects rows. A number is a mistyped VMID instead.
func (n namedCommand) search(args []string) error {
	flag := n.c.Annotations[searchFlag]
	if flag == "" || ask.Digits(args[0]) {
		return errNotTaken
	}
	if len(args) == 2 { // the machine may come second
		if err := n.run(n.c, []string{args[1], args[0]}); !isNotFound(err) || n.c.Name() != "packages" {
			return err
		}
	}
	n.holdsEmptySearch = true
	defer func() { n.holdsEmptySearch = false }()
	return n.with(flag, strings.Join(args, ","), nil)
}

// about runs the command for a thing, or else for the machine that it runs in. A guest never stands for its node.
func (n namedCommand) about(chain []tools.Referent, args []string) error {
	err, rest := errNotTaken, slices.Delete(slices.Clone(args), n.at, n.at+1)
	for i, r := range chain {
		flag := kindFlags[r.Kind]
		isMachine := slices.Contains([]userinput.Kind{userinput.KindGuest, userinput.KindHost, userinput.KindNode}, r.Kind)
		if n.preface = ""; i > 0 {
			n.preface = describe(chain) + ". This is about all of " + r.Label + "."
		}
		switch {
		case listsOwn(n.c, r.Kind):
			detail, _, _ := n.c.Root().Find([]string{"show"})
			detail.SetContext(n.c.Context())
			err = detail.RunE(detail, []string{show.If(r.Kind == userinput.KindNode && !strings.Contains(r.Argument, "/"), "node/") + r.Argument})
		case n.slot == "port" && !isMachine && len(chain) > 1:
			err = n.with("name", r.Argument, rest)
		case flag != n.slot && paramOf(n.c, flag) != nil:
			err = n.with(flag, r.Argument, rest)
		case isMachine && r.Argument != args[n.at] && n.slot != "" && slices.Contains(kindsOf(n.c), r.Kind):
			err = n.run(n.c, slices.Insert(slices.Clone(rest), n.at, r.Argument))
		}
		if n.preface = ""; isMachine || !isNotFound(err) {
			break
		}
	}
	return err
}

// describe says what a name stands for, and where that is.
func describe(chain []tools.Referent) string {
	text := fmt.Sprintf("%s is a %s", chain[0].Label, chain[0].Kind)
	switch {
	case len(chain) == 1:
		return text
	case chain[1].Kind == userinput.KindGuest:
		return text + " in " + chain[1].Label
	}
	return text + " on " + chain[1].Label
}
