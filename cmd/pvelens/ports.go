package main

import (
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools/topics/endpoints"
	"pvelens/tools/userinput"
)

func (a *app) freePortCommand(c *cobra.Command) {
	tool := endpoints.FreePortTool
	flags := a.toolCommand(tool).Flags()
	for _, name := range []string{"guest", "range", "count"} {
		c.Flags().AddFlag(flags.Lookup(name))
	}
	isQuiet := c.Flags().BoolP("quiet", "q", false, "print only ports, and no unproven suggestion")
	c.Args = cobra.ArbitraryArgs
	c.ValidArgsFunction = func(c *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return a.completeParam(*paramOf(c, "guest"))(c, args, word)
	}
	c.RunE = func(c *cobra.Command, words []string) error {
		if err := a.useQuiet(*isQuiet, formatAddresses); err != nil {
			return err
		}
		given := arguments(c, tool, "", nil)
		if len(words) > 1 && len(joinGuestWords(words[:2])) == 1 {
			words = append(joinGuestWords(words[:2]), words[2:]...)
		}
		if given["guest"] == "" && len(words) > 0 {
			given["guest"], words = words[0], words[1:]
		}
		if len(words) > 0 {
			given["range"] = strings.Join(words, " ")
		}
		if given["guest"] == "" {
			example := append(a.seen(c, userinput.KindGuest), "GUEST")[0]
			return usage("ports free needs a guest or Docker host").WithHint("for example, %s", a.commandLine("ports", "free", example))
		}
		return a.call(c.Context(), tool, given, string(a.format))
	}
}
