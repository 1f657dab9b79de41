package collect

import (
	"slices"
	"strconv"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/show"
)

// This file turns the entries of docker_hosts that are guests into those guests.

// NeedContainers is the least that a tool asks for if it looks for containers or services.
const NeedContainers = NeedConfigs | NeedPools | NeedCluster | NeedLive

// A mergedHost is an entry of docker_hosts that is a guest.
type mergedHost struct {
	*Entry
	guest    *Place
	evidence comparison
}

// possibleGuests returns the entries of docker_hosts that are not nodes.
func possibleGuests(s *Session) []*Entry {
	return show.Only(s.Dockers, func(e *Entry) bool { return !hasDestination(s.Nodes, e) })
}

// mergeHosts completes an inventory with the hosts whose identity is known. It sends nothing.
func mergeHosts(s *Session, inv *Inventory) {
	for _, e := range possibleGuests(s) {
		id := knownIdentity(s, e)
		guest, _ := id.guestIn(inv)
		if guest == nil {
			continue
		}
		c, vmid := guest.In, strconv.Itoa(guest.VMID)
		c.hosts = append(c.hosts, mergedHost{e, guest, id.Evidence})
		inv.formerNames["stack/"+e.Dest] = model.Subject(c.Name, "stack", vmid)
		if !hasDestination(s.BackupServers, e) { // which keeps this subject
			inv.formerNames["host/"+e.Dest] = model.Subject(c.Name, "guest", vmid)
		}
		// A Docker host's gate runs no command of a VM.
		hasGate := allowlist.Become(s.Profile.Become) == allowlist.ViaGate
		if id.permitsRoute(guest) && !hasGate {
			c.routeThrough(guest.VMID, e, s.Logs().AllowHost(e) == nil)
			guest.route().IsReplayed = s.VMHost == nil
		}
	}
}

func hasDestination(entries []*Entry, e *Entry) bool {
	return slices.ContainsFunc(entries, func(other *Entry) bool { return other.Dest == e.Dest })
}

// mergedHosts returns the entries of docker_hosts that are this guest. p may be nil.
func (p *Place) mergedHosts() []mergedHost {
	if p == nil || p.In == nil {
		return nil
	}
	return show.Only(p.In.hosts, func(h mergedHost) bool { return h.guest.VMID == p.VMID })
}

// guestOfHost returns the guest that an entry of docker_hosts with this name or subject is, or nil.
func (inv *Inventory) guestOfHost(name string) *Place {
	return inv.mergedGuest(func(e *Entry) bool { return e.IsNamed(strings.TrimPrefix(name, "host/")) })
}

func (inv *Inventory) mergedGuest(matches func(*Entry) bool) *Place {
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
func DockerHosts(s *Session) []*Entry {
	return show.Only(s.Dockers, func(e *Entry) bool {
		if raisesAlerts(s) && len(s.Nodes) > 0 && knownIdentity(s, e).isGuest() {
			return false
		}
		return LastInventory(s).guestAt(e) == nil
	})
}

// guestAt returns the guest that an entry is, or nil. inv may be nil.
func (inv *Inventory) guestAt(e *Entry) *Place {
	return inv.mergedGuest(func(h *Entry) bool { return h == e })
}

func raisesAlerts(s *Session) bool { return s.Grades().IsTraced() || s.IsMonitor() }

// IsDockerHost reports whether the guest is an entry of docker_hosts.
func (p *Place) IsDockerHost() bool { return len(p.mergedHosts()) > 0 }
