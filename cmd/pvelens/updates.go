package main

import (
	"slices"

	"github.com/spf13/cobra"

	"pvelens/tools"
)

// updatesTool adds --registries to a command, and returns the tool that obeys it. The everyday
// command also checks guests by default, except in output that programs read.
func (a *app) updatesTool(c *cobra.Command) tools.Tool {
	var options tools.UpdatesOptions
	isEveryday, flags := c.Name() == "updates", c.Flags()
	if isEveryday {
		c.Use = "updates [NAME]"
	}
	registries := flags.Bool("registries", false, "ask public registries, which learn the images' names")
	c.PreRunE = func(*cobra.Command, []string) error {
		if flags.Changed("registries") {
			options.Registries = registries
		}
		if !isEveryday || a.json || slices.ContainsFunc([]string{"guests", "fields", "limit", "offset"}, flags.Changed) {
			return nil
		}
		options.Summary = true
		return flags.Set("guests", "true")
	}
	return tools.UpdatesTool(&options)
}
