package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools"
	"pvelens/tools/ask"
	"pvelens/tools/show"
)

// A noun is an everyday command that lists one kind of thing by calling a tool.
type noun struct {
	name, title string
	aliases     []string
	fallback    string // the flag that takes the argument if that names nothing
}

var nouns = []noun{
	{name: "nodes", title: "List nodes with their version and usage", aliases: []string{"node", "hosts"}},
	{name: "containers", title: "List Docker and Podman containers", aliases: []string{"docker", "podman"}, fallback: "text"},
	{name: "compose", title: "Show stacks and containers as Compose YAML"},
	{name: "storage", title: "List storages and their free space", aliases: []string{"storages", "df"}, fallback: "node"},
	{name: "snapshots", title: "List the snapshots of each guest", aliases: []string{"snapshot"}, fallback: "node"},
	{name: "tasks", title: "List recent Proxmox tasks and why they failed", fallback: "node"},
	{name: "timers", title: "List a machine's timers and cron jobs", aliases: []string{"crontab"}},
	{name: "ports", title: "Show what listens on a port"},
	{name: "vms", title: "List virtual machines", aliases: []string{"vm"}},
	{name: "lxc", title: "List LXC containers", aliases: []string{"lxcs", "cts"}},
	{name: "addresses", title: "List known IP addresses and their owners", aliases: []string{"ips"}},
	{name: "network", title: "Show interfaces, bridges, VLANs, routes and DNS servers", fallback: "name"},
	{name: "firewall", title: "List the firewall rules of a node or guest, in order", fallback: "name"},
	{name: "sites", title: "List web sites with their routes and certificates"},
	{name: "mounts", title: "List the mounts of a node or guest", fallback: "name"},
	{name: "datasets", title: "List ZFS datasets with their usage and quotas", fallback: "name"},
	{name: "devices", title: "List PCI and USB devices, and which guest has each", fallback: "name"},
	{name: "packages", title: "Show the installed version of a package", fallback: "name"},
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
		c.Long = n.title + ". SUBJECT is a node or guest; without it, all nodes are shown. NAME selects rows."
		_ = c.Flags().Set("topic", topic)
		_ = c.Flags().MarkHidden("topic")
	}
	if n.name == "compose" {
		c.Long = n.title + ", without their environments and commands. SUBJECT is a stack, container, guest or GUEST/STACK."
		_ = c.Flags().MarkHidden("keys")
		_ = c.Flags().MarkHidden("also")
	}
	if n.name == "timers" {
		c.Long = n.title + ", with their schedules but never their arguments."
		_ = c.Flags().MarkHidden("by")
	}
	if c.Flags().Lookup("since") != nil {
		_ = c.Flags().MarkHidden("hours") // only some commands have this older spelling
	}
	if n.fallback != "" {
		addFallback(c, n.fallback)
	}
	return c
}

// addFallback gives a command's only argument to a flag, if it names nothing in its usual meaning.
// If it names nothing there either, the first error stands, or both if the flag is its second argument.
func addFallback(c *cobra.Command, flag string) {
	isSecondArgument := strings.HasSuffix(c.Use, "["+strings.ToUpper(flag)+"]")
	if !isSecondArgument {
		c.Use = strings.TrimSuffix(c.Use, "]") + " | " + strings.ToUpper(flag) + "]"
	}
	notFound := func(err error) bool { return err != nil && ask.AsError(err).Code == show.NotFound }
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		err := run(c, args)
		if !notFound(err) || len(args) != 1 || ask.Digits(args[0]) || c.Flags().Changed(flag) { // a number is a mistyped VMID
			return err
		}
		_ = c.Flags().Set(flag, args[0]) // the tool checks the value
		retryErr := run(c, nil)
		if !notFound(retryErr) {
			return retryErr
		}
		if isSecondArgument {
			first, second := ask.AsError(err), ask.AsError(retryErr)
			return ask.Errorf(show.NotFound, "%s, and %s", first.Message, second.Message).
				WithHint("for SUBJECT, %s. For NAME, %s", first.Hint, second.Hint)
		}
		return err
	}
}

// toolOfCommand returns the name under which the audit log records a command.
func toolOfCommand(command string) (tool string, renamed bool) {
	c := tools.CommandNamed(command)
	return c.Tool, c.Tool != "" && !c.Separate
}
