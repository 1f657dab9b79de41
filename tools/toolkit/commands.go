package toolkit

import "pvelens/tools/model"

// A Command pairs an everyday pvelens command with the tool that answers the same question.
type Command struct {
	Name, Tool string
	// Separate is set if the command does not call Tool, so that the audit log has its own name.
	Separate bool
	// Preset holds the arguments that make Tool answer as the command does.
	Preset map[string]string
	// Positional, if set, is the only argument that may be given without its flag.
	Positional string
}

// Commands lists the pairs. Of those with the same command or tool, the most general comes first.
var Commands = []Command{
	{Name: "apps", Tool: "list_apps", Separate: true},
	{Name: "accept", Tool: "watch"},
	{Name: "addresses", Tool: "list_addresses"},
	{Name: "backups", Tool: "backup_coverage", Separate: true},
	{Name: "capacity", Tool: "get_node_capacity"},
	{Name: "changes", Tool: "what_changed"},
	{Name: "cluster", Tool: "cluster_health"},
	{Name: "containers", Tool: "list_guest_containers"},
	{Name: "disks", Tool: "storage_health"},
	{Name: "find", Tool: "find", Separate: true},
	{Name: "guests", Tool: "list_guests", Separate: true},
	{Name: "lxc", Tool: "list_guests", Preset: map[string]string{"type": "lxc"}, Positional: "node"},
	{Name: "vms", Tool: "list_guests", Preset: map[string]string{"type": "qemu"}, Positional: "node"},
	{Name: "top", Tool: "list_guests", Preset: map[string]string{"by": "cpu"}, Separate: true},
	{Name: "history", Tool: "usage_history"},
	{Name: "ip", Tool: "check_ip_availability"},
	{Name: "logs", Tool: "get_logs"},
	{Name: "network", Tool: "inspect_machine", Preset: map[string]string{"topic": "network"}},
	{Name: "firewall", Tool: "inspect_machine", Preset: map[string]string{"topic": "firewall"}},
	{Name: "mounts", Tool: "inspect_machine", Preset: map[string]string{"topic": "mounts"}},
	{Name: "datasets", Tool: "inspect_machine", Preset: map[string]string{"topic": "datasets"}},
	{Name: "devices", Tool: "inspect_machine", Preset: map[string]string{"topic": "devices"}},
	{Name: "packages", Tool: "inspect_machine", Preset: map[string]string{"topic": "packages"}},
	{Name: "nodes", Tool: "list_nodes"},
	{Name: "pbs", Tool: "backup_server_health"},
	{Name: "reboot", Tool: "plan_node_evacuation", Preset: map[string]string{"migrate": "false"}, Separate: true},
	{Name: "services", Tool: "list_services"},
	{Name: "ports", Tool: "list_services", Positional: "port"},
	{Name: "settings", Tool: "get_settings"},
	{Name: "compose", Tool: "get_settings", Preset: map[string]string{"topic": "compose"}, Positional: "subject"},
	{Name: "sites", Tool: "list_sites"},
	{Name: "snapshots", Tool: "list_snapshots"},
	{Name: "stacks", Tool: "list_stacks", Separate: true},
	{Name: "storage", Tool: "list_storage", Positional: "storage"},
	{Name: "tasks", Tool: "recent_tasks"},
	{Name: "timers", Tool: "list_workloads", Preset: map[string]string{"topic": "schedules"}, Positional: "subject"},
	{Name: "volumes", Tool: "list_workloads", Preset: map[string]string{"topic": "volumes"}, Separate: true},
	{Name: "images", Tool: "list_workloads", Preset: map[string]string{"topic": "images"}, Separate: true},
	{Name: "updates", Tool: "pending_updates"},
	{Name: "why", Tool: "diagnose", Separate: true},
	{Name: "why", Tool: "guest_health_summary", Separate: true},
	{Name: "why", Tool: "node_health_summary", Separate: true},
}

// CommandNamed returns the first pair of a command, or the zero value.
func CommandNamed(name string) Command {
	return model.ValueOr(model.Find(Commands, func(c Command) bool { return c.Name == name }), Command{})
}

// IsPositional reports whether the command takes an argument of its tool without a flag.
func (c Command) IsPositional(p Param) bool {
	return p.Name == c.Positional || p.Pos && c.Positional == ""
}
