package toolkit

import (
	"slices"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// reportTools are those that answer at the access level reports. list_services only finds free ports there.
var reportTools = []string{
	"guests", "list_guests", "list_nodes",
	"stacks", "list_stacks", "inspect_compose_stack", "list_guest_containers",
	"ip", "check_ip_availability", "find_free_address", "list_addresses",
	"free_port", "list_services", "capabilities",
}

// WorksIn reports whether a profile's access level lets the tool answer.
func (t Tool) WorksIn(p *profiles.Profile) bool {
	return !p.AllowsOnlyReports() || slices.Contains(reportTools, t.Name)
}

// BeyondReports is the error for any other question to a profile with the level reports.
func BeyondReports(p *profiles.Profile) *session.Error {
	return session.Errorf(show.Refused, "this needs allow = %q; profile %s has %q", allowlist.Guests, p.Name, p.Allow).WithCause(show.CauseNotAllowed)
}
