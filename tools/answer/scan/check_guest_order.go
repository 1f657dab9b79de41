package scan

import (
	"net/netip"
	"path"
	"slices"

	"pvelens/tools/collect/guestlook"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:    "guest-start-order",
		Title: "Start order of guests that use a NAS guest",
		Scope: judge.ScopeGuest,
		Codes: []string{"GUEST_START_ORDER"},
	}, checkNASStartOrder)
}

// A shareUse is a mount or storage that a guest needs from a file server.
type shareUse struct {
	name   string
	server netip.Addr
}

func checkNASStartOrder(t *Target) []*judge.Finding {
	client := *t.Guest
	if client.Wanted() == "" || client.Managed() || client.Config.Current.HookScript != "" {
		t.NotApplicable("the guest does not rely on the start order")
		return nil
	}
	uses := sharesUsed(t)
	if len(uses) == 0 {
		return nil
	}
	var out []*judge.Finding
	for _, server := range t.Guests {
		unused := server.Row.Status != model.Running && server.Wanted() == ""
		if server.Row.VMID == client.Row.VMID || unused || server.Managed() {
			continue
		}
		place := &inventory.Place{Guest: server.Row, In: t.Cluster.Of, Config: server.Config}
		addresses := knownAddresses.Peek(new(t.forGuest(place)))
		served := func(use shareUse) bool { return slices.Contains(addresses, use.server) }
		mustAsk := len(addresses) == 0 && place.Type == "qemu" && hasUnknownServer(t, uses)
		if !mustAsk && !slices.ContainsFunc(uses, served) || judge.WaitsAtBoot(client, server, t.Guests) {
			continue
		}
		if mustAsk {
			addresses = agentAddresses.Peek(new(t.forGuest(place)))
		}
		if use := model.Find(uses, served); use != nil {
			out = append(out, t.Judge.StartsTooEarly(client, server, t.Guests, use.name))
		}
	}
	return out
}

func sharesUsed(t *Target) []shareUse {
	var uses []shareUse
	var fromNode []string // mount points that the node provides
	for _, d := range t.Guest.Config.Current.Disks {
		if d.MountPoint != "" {
			fromNode = append(fromNode, path.Join("/", d.MountPoint))
		}
		if use := shareBehind(t, d); use.server.IsValid() && d.Kind != parse.DiskUnused {
			uses = append(uses, use)
		}
	}
	if t.Place.Status != model.Running {
		return uses
	}
	system := guestSystem.Get(t)
	for _, share := range system.Mounts {
		if model.BelowAny(share.Target, fromNode) {
			continue
		}
		onDemand := func(m parse.SystemMount) bool {
			return (m.OnDemand || m.Type == "autofs") && model.Below(share.Target, m.Target)
		}
		if share.Server.IsValid() && !slices.ContainsFunc(system.Mounts, onDemand) && !slices.ContainsFunc(system.Fstab, onDemand) {
			uses = append(uses, shareUse{show.ID(share.Target), share.Server})
		}
	}
	return uses
}

// shareBehind returns the share that holds a disk or the source of a bind mount. Its server
// is invalid if there is none, or if the node mounts it on demand.
func shareBehind(t *Target, d parse.GuestDisk) shareUse {
	storage := storageOfDisk(t, d)
	use := shareUse{name: "storage " + show.ID(d.Storage)}
	use.server, _ = netip.ParseAddr(storage.Server)
	dir := storage.Path
	if d.Kind == parse.DiskBind {
		dir = path.Clean(d.Source)
		use.name = show.ID(dir)
	}
	if dir == "" {
		return use
	}
	for _, m := range judge.MountsSource.Get(t) {
		if !model.Below(dir, m.Target) {
			continue
		}
		if m.Type == "autofs" {
			return shareUse{}
		}
		if server, err := netip.ParseAddr(m.Address); err == nil {
			use.server = server
		}
	}
	return use
}

// hasUnknownServer reports whether the node's neighbour table lacks one of the servers, so
// that it could be a VM whose address is unknown.
func hasUnknownServer(t *Target, uses []shareUse) bool {
	neighbours := judge.NeighboursSource.Get(t)
	return slices.ContainsFunc(uses, func(use shareUse) bool {
		return !slices.ContainsFunc(neighbours, func(n parse.Neighbour) bool { return n.Addr == use.server && n.MAC != "" })
	})
}

// knownAddresses are a guest's addresses from its configuration and the neighbour table.
var knownAddresses = &Fact[[]netip.Addr]{Scope: judge.ScopeGuest, Collect: func(t *Target) []netip.Addr {
	addresses := guestlook.ReadNeighbourAddresses(t.Session, t.Place)
	settings := t.Place.Config.Current
	for _, nic := range settings.NICsAndIPConfigs() {
		addresses = append(addresses, show.Each(nic.Prefixes(), netip.Prefix.Addr)...)
	}
	return addresses
}}

// agentAddresses are the addresses that a VM's guest agent reports, if it responds.
var agentAddresses = &Fact[[]netip.Addr]{Scope: judge.ScopeGuest, Collect: func(t *Target) []netip.Addr {
	interfaces, _ := networks.ReadInterfaces(t.Session, t.Place)
	var addresses []netip.Addr
	for _, i := range interfaces {
		addresses = append(addresses, show.Each(i.Addresses, netip.Prefix.Addr)...)
	}
	return addresses
}}
