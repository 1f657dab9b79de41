package judge

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/estate"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// changes declares that the finding's remedy changes a configuration key. If a change to
// that key is already pending, a restart is advised instead. Proxmox refuses both while the
// guest is locked.
func (f *Finding) changes(l estate.GuestLook, key string) *Finding {
	if f == nil || l.Config == nil {
		return f
	}
	if slices.Contains(pendingKeys(l.Config), key) {
		f.detail("A change to " + show.ID(key) + " is already pending.").remedyOf("GUEST_RESTART_PENDING")
		if l.Row.Status != estate.Running {
			f.remedy(Remedy{Advice: "The pending change takes effect at the next start."})
		}
	}
	return f.unlessLocked(l)
}

// unlessLocked withholds commands that Proxmox refuses for a locked guest.
func (f *Finding) unlessLocked(l estate.GuestLook) *Finding {
	if f == nil || l.Row.Lock == "" {
		return f
	}
	return f.remedy(Remedy{Advice: "Wait until the guest is no longer locked. " + f.Remedy.Advice})
}

func pendingKeys(c *parse.GuestConfig) []string {
	if c.Pending == nil {
		return nil
	}
	keys := slices.Concat(c.Pending.Keys, c.Pending.Delete)
	slices.Sort(keys)
	return slices.Compact(keys)
}

// guestSettings evaluates a guest's configuration.
func (j Judge) guestSettings(subject string, l estate.GuestLook) []*Finding {
	if l.Config == nil {
		return nil
	}
	out := j.guestDiskSettings(subject, l)
	if keys := show.IDs(pendingKeys(l.Config)); len(keys) > 0 && l.Row.Status == estate.Running {
		summary := "changes are pending until the next start: " + show.Few(keys)
		out = append(out, j.Find("GUEST_RESTART_PENDING", "", subject, summary, fact("pending", strings.Join(keys, ", "))).unlessLocked(l))
	}
	if l.Row.Type == "lxc" {
		return append(out, j.confinement(subject, l.Config.Current))
	}
	out = append(out, j.cpuType(subject, l), j.machineVersion(subject, l))
	return append(out, j.emulatedDevices(subject, l)...)
}

func (j Judge) guestDiskSettings(subject string, l estate.GuestLook) []*Finding {
	var out []*Finding
	for _, d := range l.Config.Current.Disks {
		report := func(code string, severity Severity, predicate string) {
			f := j.Find(code, severity, subject, show.ID(d.Key)+" "+predicate, fact(d.Key, cmp.Or(d.Volume, d.Source)))
			out = append(out, f.keyed(d.Key).changes(l, d.Key))
		}
		switch {
		case d.Kind == parse.DiskUnused:
			report("UNUSED_DISK", "", "is detached but still uses storage")
		case d.Kind == parse.DiskCDROM && d.Volume != "":
			report("ISO_LEFT_MOUNTED", "", "still has "+show.ID(d.Volume)+" inserted")
		case d.Bus == "ide" && holdsGuestData(d):
			report("GUEST_DISK_IDE", "", "is an IDE disk")
		}
		writable := holdsGuestData(d) && !estate.ValueOr(d.ReadOnly, false)
		if writable && slices.Contains(d.Options, parse.Option{Key: "cache", Value: "unsafe"}) {
			severity := Warning
			if scratch := !estate.ValueOr(d.Backup, true); scratch || l.Row.Template {
				severity = Info
			}
			report("GUEST_CACHE_UNSAFE", severity, "uses cache=unsafe, so a power loss can corrupt it")
		}
	}
	return out
}

func holdsGuestData(d parse.GuestDisk) bool {
	return d.Kind == parse.DiskVolume || d.Kind == parse.DiskDevice
}

func (j Judge) cpuType(subject string, l estate.GuestLook) *Finding {
	s := l.Config.Current
	if cmp.Or(s.CPUType, "kvm64") != "kvm64" || cmp.Or(s.Arch, l.NodeArch) == "aarch64" {
		return nil
	}
	return j.Find("GUEST_CPU_TYPE_KVM64", "", subject, "the CPU type is kvm64", fact("cpu", cmp.Or(s.CPUType, "not set, so kvm64"))).
		remedy(Remedy{
			Advice:       "Switch to x86-64-v2-AES. The change takes effect at the next start.",
			Precondition: "Make sure the node has an x86 CPU with AES-NI.",
			Commands:     []Command{setOptions(l.Config, "cpu", parse.Option{Key: "cputype", Value: "x86-64-v2-AES"})},
		}).
		changes(l, "cpu")
}

// oldMachine matches machine versions below 6.0, the baseline that pve8to9 checks.
var oldMachine = regexp.MustCompile(`^(pc|pc-i440fx|pc-q35|virt)-[0-5]\.\d`)

func (j Judge) machineVersion(subject string, l estate.GuestLook) *Finding {
	if machine := l.Config.Current.Machine; oldMachine.MatchString(machine) {
		summary := "pinned to machine version " + show.ID(machine) + ", which QEMU is phasing out"
		return j.Find("GUEST_MACHINE_OLD", "", subject, summary, fact("machine", machine)).changes(l, "machine")
	}
	var snapshots []string
	for _, s := range l.Config.Snapshots {
		if oldMachine.MatchString(cmp.Or(s.RunningMachine, s.Settings.Machine)) {
			snapshots = append(snapshots, show.ID(s.Name))
		}
	}
	if len(snapshots) == 0 {
		return nil
	}
	return j.Find("GUEST_MACHINE_OLD", Info, subject, "snapshots use a machine version below 6.0: "+show.Few(snapshots)).
		remedy(Remedy{Advice: "After a rollback, choose a newer machine version on the VM's Hardware tab. Saved RAM cannot be resumed once QEMU drops the old one."})
}

func (j Judge) emulatedDevices(subject string, l estate.GuestLook) []*Finding {
	s := l.Config.Current
	if s.OSType != "l26" {
		return nil
	}
	var out []*Finding
	report := func(key, model, summary string) {
		out = append(out, j.Find("GUEST_EMULATED", "", subject, summary, fact(key, model)).keyed(key).changes(l, key))
	}
	for _, n := range s.NICs {
		if strings.HasPrefix(n.Model, "e1000") || n.Model == "rtl8139" {
			report(n.Key, n.Model, show.ID(n.Key)+" is an emulated "+show.ID(n.Model)+" network card")
		}
	}
	hasSCSIDisk := slices.ContainsFunc(s.Disks, func(d parse.GuestDisk) bool { return d.Bus == "scsi" && holdsGuestData(d) })
	if controller := cmp.Or(s.SCSIHW, "lsi"); hasSCSIDisk && strings.HasPrefix(controller, "lsi") {
		report("scsihw", controller, "its disks are on an emulated LSI controller")
	}
	return out
}

func (j Judge) confinement(subject string, s parse.GuestSettings) *Finding {
	switch {
	case s.AppArmorProfile == "unconfined":
		evidence := []Evidence{fact("lxc.apparmor.profile", "unconfined"), fact("unprivileged", show.YesNo(&s.Unprivileged))}
		if s.Unprivileged {
			return j.Find("CT_APPARMOR_OFF", Info, subject, "AppArmor is disabled", evidence...)
		}
		return j.Find("CT_APPARMOR_OFF", Warning, subject, "privileged, with AppArmor disabled", evidence...)
	case s.Unprivileged:
		return nil
	case parse.IsOn(s.Features, "nesting"):
		return j.Find("CT_PRIVILEGED_NESTING", "", subject, "privileged, with nesting enabled", fact("unprivileged", "0"), fact("nesting", "1"))
	}
	return j.Find("CT_PRIVILEGED", "", subject, "the container is privileged", fact("unprivileged", "0"))
}

// guestNICs compares a guest's network devices with its node's interfaces. links is nil if
// those were not read.
func (j Judge) guestNICs(subject string, l estate.GuestLook, links []parse.Link, vnets []string) []*Finding {
	if l.Row.Template || l.Config == nil {
		return nil
	}
	var out []*Finding
	for _, n := range l.Config.Current.NICs {
		report := func(f *Finding) { out = append(out, f.keyed(n.Key).changes(l, n.Key)) }
		switch {
		case n.Bridge == "" && l.Row.Type == "qemu":
			report(j.Find("NET_NO_BRIDGE", "", subject, n.Key+" has no bridge", fact(n.Key, n.Model)))
		case n.Bridge != "" && links != nil && !slices.ContainsFunc(links, func(l parse.Link) bool { return l.Name == n.Bridge }):
			report(j.missingBridge(subject, l, n, vnets).explains(downCause(subject)))
		}
		if n.LinkDown {
			report(j.Find("NET_LINK_DOWN", "", subject, n.Key+" is disconnected", fact(n.Key, "link_down=1")))
		}
	}
	return out
}

func (j Judge) missingBridge(subject string, l estate.GuestLook, n parse.GuestNIC, vnets []string) *Finding {
	severity := Critical
	if l.Row.Status == estate.Stopped && !l.Config.Current.OnBoot {
		severity = Warning
	}
	if slices.Contains(vnets, n.Bridge) {
		summary := fmt.Sprintf("%s uses the SDN VNet %s, which is not applied on node %s", n.Key, show.ID(n.Bridge), l.Row.Node)
		return j.Find("NET_BRIDGE_MISSING", severity, subject, summary, fact("bridge", n.Bridge)).
			remedy(Remedy{Advice: "Check that the VNet's zone includes this node, then choose Datacenter → SDN → Apply."})
	}
	summary := fmt.Sprintf("%s uses bridge %s, which does not exist on node %s", n.Key, show.ID(n.Bridge), l.Row.Node)
	return j.Find("NET_BRIDGE_MISSING", severity, subject, summary, fact("bridge", n.Bridge)).
		mayFollowFrom(missingBridgeCause(nodeSubjectOf(l.Row), n.Bridge))
}
