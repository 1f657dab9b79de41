package main

import (
	"github.com/spf13/cobra"

	"pvelens/tools/topics/updates"
)

// updatesCommand adds --registries, and runs a tool that obeys it. The everyday
// command also checks guests by default.
func (a *app) updatesCommand(c *cobra.Command) {
	var options updates.UpdatesOptions
	flags := c.Flags()
	registries := flags.Bool("registries", false, "ask public registries, which learn the images' names")
	c.PreRunE = func(*cobra.Command, []string) error {
		if flags.Changed("registries") {
			options.Registries = registries
		}
		if isToolName(c) || flags.Changed("guests") {
			return nil
		}
		options.Summary = true
		return flags.Set("guests", "true")
	}
	c.RunE = a.toolRunner(updates.UpdatesTool(&options))
}
