package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/userinput"
)

const (
	stackTool        = "inspect_compose_stack"
	checkAddressTool = "check_ip_availability"
	freeAddressTool  = "find_free_address"
)

func (a *app) showCommand(c *cobra.Command) {
	c.RunE = func(c *cobra.Command, args []string) error { return a.runTool(c, homelab.ShowTool, "name", args) }
}

func (a *app) guestsCommand(c *cobra.Command) {
	list := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(args) == 0 || !a.printsScreen() || c.Flags().Changed("text") || a.selects() {
			return list(c, args)
		}
		found, err := a.resultOf(c.Context(), guests.GuestsTool, arguments(c, guests.GuestsTool, "text", args))
		if err != nil {
			return err
		}
		list := found.(*guests.Guests)
		if list.Named == "" || len(list.Items) == 0 {
			return a.show(found)
		}
		if only := list.Items[0]; list.Total == 1 && isOnlyAPart(strings.Join(args, " "), only) {
			a.preface = fmt.Sprintf("No guest is called %s. This is about %s.", show.Quote(strings.Join(args, " ")), show.Guest(only.Type, only.VMID, only.Name))
		}
		details, err := a.resultOf(c.Context(), homelab.ShowTool, arguments(c, homelab.ShowTool, "name", []string{list.Named}))
		if err != nil {
			details = found
		}
		if err := a.show(details); err != nil || len(list.Items) < 2 {
			return err
		}
		labels := show.Each(list.Items, func(g guests.GuestInUse) string { return show.Guest(g.Type, g.VMID, g.Name) })
		return a.screen().Print(a.out, show.Table{}.Noted("All matches\t"+show.Few(labels)))
	}
}

// isOnlyAPart reports whether a guest was found because its name contains a text.
func isOnlyAPart(text string, g guests.GuestInUse) bool {
	ref, _ := userinput.Guest(text) // which is zero for a part such as 10
	return ref.VMID != g.VMID && !strings.EqualFold(ref.Name, g.Name) && strings.Contains(strings.ToLower(g.Name), strings.ToLower(text))
}

func (a *app) stacksCommand(c *cobra.Command) {
	list := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(args) == 0 || a.format == formatCSV || a.selects() || slices.ContainsFunc([]string{"node", "state", "stack"}, c.Flags().Changed) {
			return a.listStacks(c, list, args)
		}
		a.attentionFails = true
		return a.runTool(c, mcpTool(stackTool), "project", args)
	}
}

// listStacks takes a name that no stack has for its machine, if it can mean nothing else, as 104 and node/pve1.
// A machine's bare name is refused as it is without a filter, so that [namedCommand.reinterpret] decides.
func (a *app) listStacks(c *cobra.Command, list func(*cobra.Command, []string) error, args []string) error {
	if len(args) != 1 {
		return list(c, args)
	}
	a.holdsEmptySearch = true
	err := list(c, args)
	a.holdsEmptySearch = false
	empty, isEmpty := errors.AsType[emptySearch](err)
	if !isEmpty {
		return err
	}
	n := namedCommand{app: a, traits: traitsOf(c), c: c, run: list}
	if !selectsMachine(args[0]) {
		if !isFilteredOut(empty.result) && !n.given("guest", "host") && n.mayMeanMachine(args[0]) {
			return session.Errorf(show.NotFound, "no stack %s", show.ID(args[0]))
		}
	} else if chain, err := n.resolve(args[0]); err == nil && isMachine(chain[0].Kind) {
		if err := n.with(kindFlags[chain[0].Kind], chain[0].Argument, nil); !errors.Is(err, errNotTaken) {
			return err
		}
	}
	return a.show(empty.result)
}

// mayMeanMachine reports whether one or more machines have exactly a name.
func (n namedCommand) mayMeanMachine(name string) bool {
	chain, err := n.resolveForHint(name)
	if choices := choicesOf(err); choices != nil {
		return slices.ContainsFunc(choices.Items, func(choice show.Choice) bool { return isMachine(choice.Kind) })
	}
	return err == nil && isMachine(chain[0].Kind) && !chain[0].IsGuess
}

// isFilteredOut reports whether an empty list would have rows without its filters.
func isFilteredOut(empty show.Tabler) bool {
	list, canTell := empty.(interface{ HasUnfilteredRows() bool })
	return canTell && list.HasUnfilteredRows()
}

func (a *app) runTool(c *cobra.Command, t toolkit.Tool, name string, words []string) error {
	return a.call(c.Context(), t, arguments(c, t, name, words), string(a.format))
}

// arguments are the flags of a command that a tool takes, and its words under a name.
func arguments(c *cobra.Command, t toolkit.Tool, name string, words []string) map[string]string {
	given := map[string]string{}
	for _, param := range append(t.Aliases(), show.Each(t.Params, func(p toolkit.Param) string { return p.Name })...) {
		if f := c.Flag(commandName(param)); f != nil && f.Changed {
			given[param] = f.Value.String()
		}
	}
	if len(words) > 0 {
		given[name] = strings.Join(words, " ")
	}
	return given
}

func (a *app) resultOf(ctx context.Context, t toolkit.Tool, arguments map[string]string) (show.Tabler, error) {
	env, err := a.env()
	if err != nil {
		return nil, err
	}
	defer a.clearProgress()
	raw, _ := json.Marshal(arguments) // texts always encode
	return a.withSelection(t).Call(ctx, env, raw)
}
