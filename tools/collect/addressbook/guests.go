package addressbook

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// guests takes the addresses from the configurations of a cluster's guests:
// those that hold now, those that are pending, and, apart, snapshots' and
// templates'.
func (b *Book) guests(c *inventory.Cluster) {
	if !c.Has(inventory.NeedConfigs) {
		b.missRead("configurations of cluster %s could not be read", c.Name)
	}
	rows := model.Index(model.Guests(c.View(b.inv), true), func(g *model.Guest) int { return g.VMID })
	for i := range c.Configs { // also one that no list of guests has yet
		cfg := &c.Configs[i]
		row := cmp.Or(rows[cfg.VMID], &model.Guest{
			VMID: cfg.VMID, Type: cfg.Kind, Node: cfg.Node, Cluster: b.inv.Label(c), Name: show.Clean(cfg.Current.Name), Status: model.Unknown,
		})
		p := &inventory.Place{Guest: *row, In: c, Config: cfg}
		b.machines[p.Who()] = machineName{kind: "guest", name: cmp.Or(p.Name, p.Who()), guest: p}
		aside := show.If(p.Template, "template")
		b.settings(p, cfg.Current, aside)
		if cfg.Pending != nil {
			b.settings(p, cfg.Pending.Settings, aside)
		}
		for _, snap := range cfg.Snapshots {
			b.settings(p, snap.Settings, "snapshot "+show.ID(snap.Name))
		}
		if !p.Template {
			b.places = append(b.places, p)
			b.tagged(p)
			b.undetermined(p)
		}
		if p.HasFailedState() { // one that has just stopped would not answer for its addresses
			b.missRead("which guests run on %s", p.Node)
		}
		if cfg.BadLines > 0 {
			b.miss("the configuration of %s has unparsable lines; correct them", p.Who())
		}
	}
	for _, g := range c.State.Guests {
		if c.Has(inventory.NeedConfigs) && c.Config(g.VMID) == nil {
			b.missRead("the configuration of %s on %s is missing", show.Guest(g.Type, g.VMID, ""), g.Node)
		}
	}
}

// holderOf is a guest that has an address on one of its devices, or would have, as a
// source tells.
func holderOf(p *inventory.Place, source string, n parse.GuestNIC) model.Holder {
	h := model.HolderOf(p.Guest, n)
	h.Source, h.Cluster, h.Detail = source, p.In.Name, show.Join(", ", h.Who+" on "+p.Node, n.Key)
	return h
}

// holdsNow reports whether the holder's guest has the address in its current configuration too.
func (b *Book) holdsNow(h model.Holder) bool {
	return slices.ContainsFunc(b.holders[h.Address], func(other model.Holder) bool {
		return other.Aside == "" && other.Who == h.Who && other.Cluster == h.Cluster
	})
}

// settings takes the static addresses of one section, and what it needs beside them;
// aside says that they are not in use now.
func (b *Book) settings(p *inventory.Place, g parse.GuestSettings, aside string) {
	needs := func(what string, all ...netip.Addr) {
		for _, a := range all {
			if aside == "" {
				b.reserveRole(a, what, p.Who())
			}
		}
	}
	for _, server := range g.Nameservers {
		a, _ := netip.ParseAddr(server)
		needs("DNS server", a)
	}
	for _, n := range slices.Concat(g.AllNICs(), g.CloudInit) {
		h := holderOf(p, "config", n)
		if h.Aside = aside; !strings.HasPrefix(n.Key, "net") {
			h.Segment = nil
		}
		if strings.HasPrefix(n.Key, "ipconfig") {
			h.Source = "cloudinit"
			if d := parse.Numbered(g.NICs, n); d.Bridge != "" {
				h.Segment = new(model.SegmentOf(d))
			}
			if aside == "" && parse.Numbered(slices.Concat(g.NICs, p.Config.Current.NICs), n).Key == "" {
				h.Aside = "cloud-init settings for a network device that it lacks" // which Proxmox ignores
			}
		}
		for _, prefix := range n.Prefixes() {
			h.Address = prefix.Addr()
			if h.Aside != "" && b.holdsNow(h) {
				continue
			}
			b.hold(h)
			if h.Aside == "" {
				b.has(prefix)
				b.addGuestLink(h, prefix)
			}
		}
		needs("gateway", n.IPv4Gateway, n.IPv6Gateway)
		if n.MAC != "" && aside == "" {
			b.Owners[strings.ToLower(n.MAC)] = p.Who()
		}
	}
}

// has notes the network of an address.
func (b *Book) has(p netip.Prefix) {
	if !slices.Contains(b.Networks, p.Masked()) {
		b.Networks = append(b.Networks, p.Masked())
	}
}

// tagged takes the addresses that a guest's tags name, as scripts of the community write
// them: whom a router gives the same address each time still has it when it is stopped.
func (b *Book) tagged(p *inventory.Place) {
	for _, tag := range p.Config.Current.Tags {
		h := holderOf(p, "config", parse.GuestNIC{})
		a, err := netip.ParseAddr(tag)
		if err != nil || p.Status == model.Running || slices.ContainsFunc(b.holders[a], func(o model.Holder) bool { return o.Subject == h.Subject }) {
			continue
		}
		h.Address, h.Segment, h.Maybe = a, nil, "one of its tags is this address"
		b.hold(h)
	}
}

// undetermined names the network devices that may hold addresses which no
// configuration tells. An address by DHCP is none, since its server gives it out anew,
// but a guest that only sleeps wakes up with the one that it had.
func (b *Book) undetermined(p *inventory.Place) {
	cfg := p.Config.Current
	_, unreadable := p.Unreadable()
	canTell := unreadable == "" || cfg.AgentEnabled()
	starts := p.Type == "qemu" && p.UptimeS != nil && *p.UptimeS < session.StartsWithin
	for _, n := range cfg.AllNICs() {
		set := settingOf(p, cfg, n)
		modes := []string{set.IPv4Mode, set.IPv6Mode}
		inside := isSetInside(set)
		leased := slices.Contains(modes, "dhcp") || slices.Contains(modes, "auto")
		d := dynamicNIC(p, n)
		off := p.Status != model.Running || n.LinkDown
		switch {
		case inside && (off || starts), off && (leased && p.Asleep() || len(n.Trunks) > 0): // Proxmox sets no address in a trunk's VLANs
			b.closed = append(b.closed, d)
		case off && lacksIPv4(set):
			b.closedInIPv4 = append(b.closedInIPv4, d)
		}
		if !off && (inside || leased || canTell) {
			b.dynamic = append(b.dynamic, d)
		}
	}
	if p.Status == model.Running {
		return
	}
	b.undeterminedAtStart(p)
	for _, d := range cfg.Devices { // one of the node's own may be a network card
		if strings.HasPrefix(d.Key, "hostpci") {
			b.closed = append(b.closed, &networks.DynamicNIC{Place: p, Nic: parse.GuestNIC{Key: d.Key}, Anywhere: true})
		}
	}
}

// undeterminedAtStart names the devices that pending changes leave to a stopped guest.
func (b *Book) undeterminedAtStart(p *inventory.Place) {
	if p.Config.Pending == nil {
		return
	}
	next, pending := p.Config.Current, p.Config.Pending.Settings
	next.OSType, next.SetKeys = cmp.Or(pending.OSType, next.OSType), slices.Concat(next.SetKeys, pending.SetKeys)
	for _, n := range slices.Concat(pending.NICs, next.NICs) {
		isNamed := slices.ContainsFunc(b.closed, func(d *networks.DynamicNIC) bool {
			return d.Place == p && d.Nic.Key == n.Key && model.SegmentOf(d.Nic) == model.SegmentOf(n)
		})
		if !isNamed && (isSetInside(settingOf(p, next, n)) || len(n.Trunks) > 0) {
			b.closed = append(b.closed, dynamicNIC(p, n))
		}
	}
}

func dynamicNIC(p *inventory.Place, n parse.GuestNIC) *networks.DynamicNIC {
	bypassesBridges := slices.Contains([]string{"phys", "vlan", "macvlan", "ipvlan"}, n.Model) // as lxc.net lines can
	return &networks.DynamicNIC{Place: p, Nic: n, Anywhere: len(n.Trunks) > 0 || bypassesBridges}
}

// settingOf returns the line that gives a device its addresses, which is empty if none takes effect.
func settingOf(p *inventory.Place, cfg parse.GuestSettings, n parse.GuestNIC) parse.GuestNIC {
	if p.Type == "qemu" {
		isWritten := slices.ContainsFunc(cfg.Disks, func(d parse.GuestDisk) bool { return d.Kind == parse.DiskCloudInit }) &&
			!slices.ContainsFunc(cfg.CICustom, func(o parse.Option) bool { return o.Key == "network" })
		return show.Either(isWritten, parse.Numbered(cfg.CloudInit, n), parse.GuestNIC{})
	}
	return show.Either(mayIgnoreNetworkFiles(cfg) && !n.HostManaged, parse.GuestNIC{}, n)
}

// mayIgnoreNetworkFiles is true for an unmanaged container, into which Proxmox writes no files. NixOS, and a program
// in place of init, need not read them.
func mayIgnoreNetworkFiles(cfg parse.GuestSettings) bool {
	return cfg.OSType == "unmanaged" || cfg.OSType == "nixos" ||
		slices.Contains(cfg.SetKeys, "entrypoint") || slices.Contains(cfg.SetKeys, "lxc.init.cmd")
}

func isSetInside(set parse.GuestNIC) bool {
	return set.IPv4Mode+set.IPv6Mode == "" || set.IPv4Mode == "manual" || set.IPv6Mode == "manual"
}

// lacksIPv4 has no twin, because most guests have no setting for IPv6 and do not use it.
func lacksIPv4(set parse.GuestNIC) bool {
	return set.IPv4Mode == "" || set.IPv4Address.Addr().IsUnspecified()
}
