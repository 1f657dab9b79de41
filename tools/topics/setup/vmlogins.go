package setup

import (
	"slices"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// This file holds what init and doctor both need to know about the SSH logins of VMs.

func mayConnectToVMs(s *session.Session) bool { return s.VMHost != nil && toolkit.AllowsGuests(s) }

func loginEntry(vm profiles.VM, role allowlist.Role) *session.Entry {
	return &session.Entry{Dest: vm.Destination, Role: role, VM: &vm}
}

// vmLogins returns an entry for each destination of vms that is in use.
func vmLogins(s *session.Session) []*session.Entry {
	if !mayConnectToVMs(s) {
		return nil
	}
	return show.Each(s.Profile.VMs, func(vm profiles.VM) *session.Entry { return loginEntry(vm, allowlist.VM) })
}

func vmsOf(inv *inventory.Inventory) []*inventory.Place {
	return show.Only(slices.Concat(show.Each(inv.Clusters, inv.Places)...), func(p *inventory.Place) bool { return p.Type == "qemu" && !p.Template })
}

func listedVM(s *session.Session, p *inventory.Place) (profiles.VM, bool) {
	return s.Profile.VM(p.In.NameInProfile(), p.VMID)
}

// newVMEntry names the cluster only if the profile has several.
func newVMEntry(p *inventory.Place) profiles.VM {
	return profiles.VM{Cluster: show.If(p.Cluster != "", p.In.NameInProfile()), VMID: p.VMID}
}

// mayRunLinux includes a VM without an OS type, which is how qm create leaves it.
func mayRunLinux(p *inventory.Place) bool {
	return p.Config != nil && slices.Contains([]string{"", "l24", "l26"}, p.Config.Current.OSType)
}

// whyNotNow says why a VM's login cannot be tried at the moment, or returns "".
func whyNotNow(p *inventory.Place) string {
	switch {
	case p.Status != model.Running:
		return "its state is " + p.Status
	case p.Config == nil:
		return "its configuration could not be read"
	case p.Config.Current.Lock != "":
		return "it is locked (" + show.ID(p.Config.Current.Lock) + ")"
	}
	return ""
}

// withoutRoot says what is lost by a login without root's rights, and leads to the command that gets them.
func withoutRoot(p *inventory.Place) string {
	loss := "much of the VM cannot be read"
	if p.HasAgent() {
		loss = "scans and diagnoses still wait for the guest agent"
	}
	return "This login does not read as root, so " + loss + ". If the user has passwordless sudo or a gate, this command turns that on:"
}
