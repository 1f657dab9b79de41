package setup

import (
	"cmp"
	"context"
	"slices"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/vmssh"
	"pvelens/tools/concurrent"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A FoundVM is a VM with a proposed or verified entry of vms. Its Destination is "" if none is known.
type FoundVM struct {
	profiles.VM
	Label string
	// Note says where a proposed alias leads, why nothing is proposed, or what a verified login can read.
	Note string
	// ReportedKey is the kind and fingerprint of HostKey, if only the VM itself vouches for that.
	ReportedKey string
}

// DiscoverVMs returns the running Linux VMs that have no SSH destination, with those that known_hosts,
// the aliases of ssh_config or the VMs themselves suggest. It connects to none of these.
func DiscoverVMs(ctx context.Context, backend *session.Backend, aliases []string) ([]FoundVM, error) {
	s, err := openForInit(ctx, backend)
	if err != nil {
		return nil, err
	}
	s.UseDeepDeadline() // each VM's agent is asked three times in sequence
	defer s.Close()
	if !mayConnectToVMs(s) {
		return nil, nil
	}
	inv, err := collect.ReadInventory(s, inventory.NeedContainers)
	if err != nil {
		return nil, err
	}
	vms := show.Only(vmsOf(inv), func(p *inventory.Place) bool {
		_, isListed := listedVM(s, p)
		return !isListed && mayRunLinux(p) && whyNotNow(p) == "" && p.Routes(s).TryDestination().Destination == ""
	})
	if len(vms) == 0 {
		return nil, nil
	}
	known := vmssh.Read(s, inv, aliases)
	return concurrent.Each(vms, func(p *inventory.Place) FoundVM {
		found, suggestion := FoundVM{VM: newVMEntry(p), Label: p.Who()}, known.Suggest(p)
		switch t := suggestion.Target; {
		case t == nil:
			found.Note = suggestion.Objection
		case suggestion.Key != nil:
			found.Destination, found.Note = t.User+"@"+t.Name, show.If(t.HostName != t.Name, show.Clean(t.HostName))
			found.HostKey, found.ReportedKey = suggestion.Key.Fingerprint(), suggestion.Key.String()
		case slices.Contains(aliases, t.Name):
			found.Destination, found.Note = t.Name, show.Clean(t.User+"@"+t.HostName)
		default:
			found.Destination = t.User + "@" + t.Name
		}
		return found
	}), nil
}

// VerifyVM connects to a destination that the owner has confirmed, and returns the entry to save. If
// vm.Become is "", it finds out what the login needs.
func VerifyVM(ctx context.Context, backend *session.Backend, vm profiles.VM) (FoundVM, error) {
	s, err := openForInit(ctx, backend)
	if err != nil {
		return FoundVM{}, err
	}
	defer s.Close()
	if !mayConnectToVMs(s) {
		return FoundVM{}, session.Errorf(show.Config, "the profile does not allow reading inside guests").WithHint(`set allow = "guests" in the profile`)
	}
	inv, err := collect.ReadInventory(s, inventory.NeedContainers)
	if err != nil {
		return FoundVM{}, err
	}
	p, err := inv.Find(inventory.Text(vm.Key()))
	switch {
	case err != nil:
		return FoundVM{}, err
	case p.Type != "qemu":
		return FoundVM{}, session.Errorf(show.InvalidArgument, "%s is a container, which is always read through its node", p.Who())
	case whyNotNow(p) != "":
		return FoundVM{}, session.Errorf(show.Unsupported, "%s", whyNotNow(p))
	}
	found := FoundVM{VM: vm, Label: p.Who()}
	found.Cluster = newVMEntry(p).Cluster
	if old, ok := listedVM(s, p); ok && (old.Cluster != "" || found.Cluster == "" || old.Destination == vm.Destination) {
		found.Cluster, found.IdentityFile = old.Cluster, cmp.Or(vm.IdentityFile, old.IdentityFile)
		found.HostKey = cmp.Or(vm.HostKey, old.HostKey) // a VM keeps its key at a new address
		if old.SSHUser != "" {                          // which would override the new destination's user
			found.SSHUser = cmp.Or(vm.SSHUser, profiles.UserPart(vm.Destination), old.SSHUser)
		}
	}
	err = found.findRights(s, p)
	return found, err
}

// findRights sets Become and Note. It tries sudo only on a machine that has proved to be the VM.
func (f *FoundVM) findRights(s *session.Session, p *inventory.Place) error {
	try := func(become allowlist.Become) session.VMAccess {
		f.Become = string(become)
		host, err := s.VMHost(s.Ctx, f.VM)
		if err != nil {
			return session.VMAccess{Err: err}
		}
		return p.Routes(s).TryHost(host)
	}
	given := allowlist.Become(f.Become)
	access := try(cmp.Or(given, allowlist.AsIs))
	switch {
	case given != "":
	case access.Err != nil && session.AsError(access.Err).Code == show.Config: // a gate has refused, or the same error follows
		access = try(allowlist.ViaGate)
	case access.Err == nil && !access.Root:
		if access.Root = try(allowlist.Sudo).Err == nil; !access.Root {
			f.Become = string(allowlist.AsIs)
		}
	}
	if access.Err != nil || access.Root {
		return access.Err
	}
	var docker reach
	_ = dockerReach(s, loginEntry(f.VM, allowlist.Docker), &docker) // a failure leaves its access unproven
	if !docker.root && p.HasAgent() {
		return session.Errorf(show.PermissionDenied, "this login can read neither as root nor from Docker, so it would be no faster").
			WithHint("give the user passwordless sudo, install the gate in the VM, or log in as root")
	}
	f.Note = withoutRoot(p)
	return nil
}
