package inventory

import (
	"slices"
	"strconv"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file turns the entries of docker_hosts that are guests into those guests.

// NeedContainers is the least that a tool asks for if it looks for containers or services.
const NeedContainers = NeedConfigs | NeedPools | NeedCluster | NeedLive

// A MergedHost is an entry of docker_hosts that is a guest.
type MergedHost struct {
	*session.Entry
	guest    *Place
	Evidence Comparison
}

// PossibleGuests returns the entries of docker_hosts that are not nodes.
func PossibleGuests(s *session.Session) []*session.Entry {
	return show.Only(s.Dockers, func(e *session.Entry) bool { return !hasDestination(s.Nodes, e) })
}

// MergeHosts completes an inventory with the hosts whose identity is known. It sends nothing.
func MergeHosts(s *session.Session, inv *Inventory) {
	for _, e := range PossibleGuests(s) {
		id := KnownIdentity(s, e)
		guest, _ := id.GuestIn(inv)
		if guest == nil {
			continue
		}
		c, vmid := guest.In, strconv.Itoa(guest.VMID)
		c.hosts = append(c.hosts, MergedHost{e, guest, id.Evidence})
		inv.formerNames["stack/"+e.Dest] = model.Subject(c.Name, "stack", vmid)
		if !hasDestination(s.BackupServers, e) { // which keeps this subject
			inv.formerNames["host/"+e.Dest] = model.Subject(c.Name, "guest", vmid)
		}
		// A Docker host's gate runs no command of a VM.
		hasGate := allowlist.Become(s.Profile.Become) == allowlist.ViaGate
		if id.PermitsRoute(guest) && !hasGate {
			c.routeThrough(guest.VMID, e, s.Logs().AllowHost(e) == nil)
			guest.Route().IsReplayed = s.VMHost == nil
		}
	}
}

func hasDestination(entries []*session.Entry, e *session.Entry) bool {
	return slices.ContainsFunc(entries, func(other *session.Entry) bool { return other.Dest == e.Dest })
}

// MergedHosts returns the entries of docker_hosts that are this guest. p may be nil.
func (p *Place) MergedHosts() []MergedHost {
	if p == nil || p.In == nil {
		return nil
	}
	return show.Only(p.In.hosts, func(h MergedHost) bool { return h.guest.VMID == p.VMID })
}

// guestOfHost returns the guest that an entry of docker_hosts with this name or subject is, or nil.
func (inv *Inventory) guestOfHost(name string) *Place {
	return inv.mergedGuest(func(e *session.Entry) bool { return e.IsNamed(strings.TrimPrefix(name, "host/")) })
}

func (inv *Inventory) mergedGuest(matches func(*session.Entry) bool) *Place {
	if inv == nil {
		return nil
	}
	for _, c := range inv.Clusters {
		for _, h := range c.hosts {
			if matches(h.Entry) {
				return new(*h.guest)
			}
		}
	}
	return nil
}

// DockerHosts returns the entries of docker_hosts that are not guests of the last inventory. A guest
// whose cluster has not answered can thus be read as a host, except for alerts, which keep one name for it.
func DockerHosts(s *session.Session) []*session.Entry {
	return show.Only(s.Dockers, func(e *session.Entry) bool {
		if RaisesAlerts(s) && len(s.Nodes) > 0 && KnownIdentity(s, e).IsGuest() {
			return false
		}
		return Last(s).GuestAt(e) == nil
	})
}

// GuestAt returns the guest that an entry is, or nil. inv may be nil.
func (inv *Inventory) GuestAt(e *session.Entry) *Place {
	return inv.mergedGuest(func(h *session.Entry) bool { return h == e })
}

func RaisesAlerts(s *session.Session) bool { return s.Grades().IsTraced() || s.IsMonitor() }

// IsDockerHost reports whether the guest is an entry of docker_hosts.
func (p *Place) IsDockerHost() bool { return len(p.MergedHosts()) > 0 }
