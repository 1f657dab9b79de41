package main

import (
	"github.com/spf13/cobra"

	"pvelens/tools"
)

// reportCommands are the commands for guests, stacks and addresses.
func (a *app) reportCommands() []*cobra.Command {
	ip := *tools.Named(tools.All(), tools.CommandNamed("ip").Tool)
	ip.Name, ip.Title = "ip", "Check whether an IP address is free"
	ip.Description = "Shows whether an IP address is in use, reserved or free, with its owner and the evidence. " +
		"To pick an unused address, use find-free-address."
	commands := []*cobra.Command{a.toolCommand(tools.GuestsTool), a.toolCommand(ip)}
	for _, c := range commands {
		c.GroupID = "words"
	}
	return commands
}
