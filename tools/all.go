package tools

import (
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/addresses"
	"pvelens/tools/topics/backups"
	"pvelens/tools/topics/changes"
	"pvelens/tools/topics/configuration"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/endpoints"
	"pvelens/tools/topics/find"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/topics/nodes"
	"pvelens/tools/topics/setup"
	"pvelens/tools/topics/status"
	"pvelens/tools/topics/storage"
	"pvelens/tools/topics/updates"
	"pvelens/tools/topics/why"
)

// All returns every tool, in the order in which help and documentation show
// them.
func All() []toolkit.Tool {
	return []toolkit.Tool{
		homelab.OverviewTool, homelab.ListAppsTool, nodes.ListNodesTool, nodes.GetNodeCapacityTool, guests.ListGuestsTool, guests.GetGuestConfigTool,
		guests.GetGuestStatusTool, storage.ListStorageTool, backups.ListSnapshotsTool, backups.ListBackupsTool,
		nodes.InspectMachineTool, configuration.GetSettingsTool, endpoints.ListSitesTool, find.FindTool, endpoints.ListServicesTool,
		containers.ListStacksTool, containers.ListGuestContainersTool, containers.ListWorkloadsTool, containers.InspectComposeStackTool, why.DiagnoseTool,
		why.GetLogsTool, why.GuestHealthSummaryTool, addresses.CheckIPTool, addresses.ListAddressesTool, addresses.FindFreeTool,
		why.NodeHealthSummaryTool, nodes.ClusterHealthTool, storage.StorageHealthTool, guests.UsageHistoryTool,
		changes.RecentTasksTool, changes.WhatChangedTool, backups.BackupCoverageTool, backups.BackupServerHealthTool,
		nodes.PlanNodeEvacuationTool, updates.PendingUpdatesTool, status.ConfigAuditTool, setup.CapabilitiesTool,
	}
}

// removedTools can still be named in a token, a profile or a unit. Such a name grants nothing.
var removedTools = []string{"find_containers", "snapshot_audit"}

// IsRemoved reports whether a name is that of a tool which only earlier releases have.
func IsRemoved(name string) bool {
	return slices.Contains(removedTools, strings.ReplaceAll(name, "-", "_"))
}

// Offered are the tools that only names, or all where it names none, less those of
// without. Names may have dashes, as commands do.
func Offered(only, without []string) ([]toolkit.Tool, error) {
	ts := All()
	named := func(names []string) (func(toolkit.Tool) bool, error) {
		for _, name := range names {
			if !IsRemoved(name) && !slices.ContainsFunc(ts, func(t toolkit.Tool) bool { return isNameOf(t)(name) }) {
				return nil, session.Errorf(show.InvalidArgument, "unknown tool %s", show.Quote(name)).WithHint("`pvelens --help` lists the tools")
			}
		}
		return func(t toolkit.Tool) bool { return slices.ContainsFunc(names, isNameOf(t)) }, nil
	}
	wanted, err := named(only)
	if err != nil {
		return nil, err
	}
	unwanted, err := named(without)
	if err != nil {
		return nil, err
	}
	ts = slices.DeleteFunc(ts, func(t toolkit.Tool) bool { return len(only) > 0 && !wanted(t) || unwanted(t) })
	if len(ts) == 0 && !slices.ContainsFunc(only, IsRemoved) {
		return nil, session.Errorf(show.InvalidArgument, "every tool is excluded")
	}
	return ts, nil
}

// WorkingIn are those of the tools that a profile's access level lets answer, described by what they do there.
func WorkingIn(p *profiles.Profile, ts []toolkit.Tool) []toolkit.Tool {
	working := show.Only(ts, func(t toolkit.Tool) bool { return t.WorksIn(p) })
	if services := toolkit.Named(working, endpoints.ListServicesTool.Name); services != nil && p.AllowsOnlyReports() {
		*services = endpoints.OnlyFreePorts(*services)
	}
	return working
}

func isNameOf(t toolkit.Tool) func(name string) bool {
	return func(name string) bool { return t.Name == strings.ReplaceAll(name, "-", "_") }
}
