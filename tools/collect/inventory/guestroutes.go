package inventory

import (
	"slices"
	"strconv"

	"pvelens/profiles"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file tells a session what it needs to know of guests.

func findRoutes(s *session.Session, inv *Inventory) {
	for _, c := range inv.Clusters {
		c.routes = map[int]*session.SSHRoute{}
		for _, listed := range s.Profile.VMs {
			if vm, ok := s.Profile.VM(c.NameInProfile(), listed.VMID); ok {
				c.routes[vm.VMID] = &session.SSHRoute{VM: vm, IsReplayed: s.VMHost == nil}
			}
		}
	}
}

// NameInProfile is how a key of vms names the cluster: a node outside any has its own name.
func (c *Cluster) NameInProfile() string {
	if c.Lone {
		return c.Server.Node()
	}
	return c.Name
}

// routeThrough makes a Docker host the route of a VM, unless the profile gives it another.
func (c *Cluster) routeThrough(vmid int, dockerHost *session.Entry, allowsLogs bool) {
	if c.routes[vmid] == nil {
		c.routes[vmid] = &session.SSHRoute{VM: profiles.VM{VMID: vmid, Destination: dockerHost.Dest}, DockerHost: dockerHost, WithoutLogs: !allowsLogs}
	}
}

// VMsWithSSH returns the VMs that have an SSH destination.
func (inv *Inventory) VMsWithSSH() (vms []*Place) {
	for _, c := range inv.Clusters {
		if len(c.routes) > 0 {
			vms = append(vms, show.Only(inv.Places(c), func(p *Place) bool { return p.Route() != nil })...)
		}
	}
	return vms
}

func (p *Place) Route() *session.SSHRoute {
	if p.Type != "qemu" || p.In == nil {
		return nil
	}
	return p.In.routes[p.VMID]
}

// ForSession returns what a session needs to know of the guest.
func (p *Place) ForSession() session.Guest {
	g := session.Guest{Guest: p.Guest, Config: p.Config, SSH: p.Route()}
	if p.In != nil {
		g.ClusterName, g.FormerClusterNames = p.In.Name, p.In.formerNames
		g.IsNodeOffline = p.In.State != nil && model.Offline(p.In.State, p.Node)
	}
	return g
}

// Routes returns the ways into a VM.
func (p *Place) Routes(s *session.Session) *session.VMRoutes { return s.RoutesTo(p.ForSession()) }

// Unreadable says why no command may be run in a running VM by any route, or returns "".
func (p *Place) Unreadable() (status, reason string) { return p.ForSession().Unreadable() }

// HasAgent reports whether a VM's configuration permits commands through its guest agent.
func (p *Place) HasAgent() bool { return p.ForSession().HasAgent() }

// RunsWindows reports whether the guest is a VM with a Windows OS type.
func (p *Place) RunsWindows() bool { return p.ForSession().RunsWindows() }

// AllGuests implements [session.Directory].
func (inv *Inventory) AllGuests() []session.Guest {
	return show.Each(slices.Concat(show.Each(inv.Clusters, inv.Places)...), (*Place).ForSession)
}

// GuestName implements [session.Directory].
func (inv *Inventory) GuestName(e *session.Entry, vmid string) string {
	for _, c := range inv.Clusters {
		if !slices.ContainsFunc(c.members[e.Node()], func(m *member) bool { return m.Entry == e }) {
			continue
		}
		for _, guest := range inv.Places(c) {
			if strconv.Itoa(guest.VMID) == vmid {
				return guest.Name
			}
		}
	}
	return ""
}
