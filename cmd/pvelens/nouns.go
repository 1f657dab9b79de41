package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools"
)

// A noun is an everyday command that lists one kind of thing by calling a tool.
type noun struct {
	name, title string
	aliases     []string
}

var nouns = []noun{
	{name: "nodes", title: "List nodes with their version and usage", aliases: []string{"node", "hosts"}},
	{name: "containers", title: "List Docker and Podman containers", aliases: []string{"docker", "podman"}},
	{name: "compose", title: "Show stacks and containers as Compose YAML"},
	{name: "storage", title: "List storages and their free space", aliases: []string{"storages", "df"}},
	{name: "snapshots", title: "List the snapshots of each guest", aliases: []string{"snapshot"}},
	{name: "tasks", title: "List recent Proxmox tasks and why they failed"},
	{name: "timers", title: "List timers and cron jobs", aliases: []string{"crontab", "cron"}},
	{name: "ports", title: "Show what listens on a port"},
	{name: "vms", title: "List virtual machines", aliases: []string{"vm"}},
	{name: "lxc", title: "List LXC containers", aliases: []string{"lxcs", "cts"}},
	{name: "addresses", title: "List known IP addresses and their owners", aliases: []string{"ips"}},
	{name: "network", title: "Show interfaces, bridges, VLANs, routes and DNS servers"},
	{name: "firewall", title: "List the firewall rules of a node or guest, in order"},
	{name: "sites", title: "List web sites with their routes and certificates"},
	{name: "mounts", title: "List the mounts of nodes and guests"},
	{name: "datasets", title: "List ZFS datasets with their usage and quotas"},
	{name: "devices", title: "List PCI and USB devices, and which guest has each"},
	{name: "packages", title: "Show the installed version of a package"},
	{name: "settings", title: "Show the settings of Proxmox VE and Docker, by topic"},
	{name: "cluster", title: "Show quorum, HA and replication"},
	{name: "capacity", title: "Show each node's room, filesystems and temperatures", aliases: []string{"sensors", "temperatures"}},
	{name: "pbs", title: "Check Proxmox Backup Server", aliases: []string{"datastores"}},
}

func (a *app) nounCommand(n noun) *cobra.Command {
	command := tools.CommandNamed(n.name)
	t := *tools.Named(tools.All(), command.Tool)
	t.Params = slices.Clone(t.Params)
	for i, p := range t.Params {
		t.Params[i].Pos = command.IsPositional(p)
	}
	t.Name = n.name
	c := a.toolCommand(t)
	c.Short, c.Aliases, c.GroupID = n.title, n.aliases, "words"
	if guestType := command.Preset["type"]; guestType != "" {
		c.Long = n.title + ". `pvelens guests` lists virtual machines and LXC containers together."
		_ = c.Flags().Set("type", guestType)
		_ = c.Flags().MarkHidden("type")
	}
	if topic := command.Preset["topic"]; topic != "" {
		_ = c.Flags().Set("topic", topic)
		_ = c.Flags().MarkHidden("topic")
	}
	if n.name == "compose" {
		_ = c.Flags().MarkHidden("keys")
		_ = c.Flags().MarkHidden("also")
	}
	if n.name == "timers" {
		_ = c.Flags().MarkHidden("by")
	}
	if c.Flags().Lookup("since") != nil {
		_ = c.Flags().MarkHidden("hours") // only some commands have this older spelling
	}
	switch {
	case n.name == "packages":
		c.Use = "packages [MACHINE] [PACKAGE...]"
	case command.Tool == "inspect_machine":
		c.Use = n.name + " [MACHINE] [TEXT]"
	case n.name == "ports", n.name == "addresses":
		c.Use = strings.TrimSuffix(c.Use, "]") + " | NAME]"
	}
	return c
}

// toolOfCommand returns the name under which the audit log records a command.
func toolOfCommand(command string) (tool string, renamed bool) {
	c := tools.CommandNamed(command)
	return c.Tool, c.Tool != "" && !c.Separate
}
