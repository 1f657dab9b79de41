package judge

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:     "CT_APPARMOR_OFF",
		Severity: Warning,
		Why:      "Without AppArmor, it is easier for a compromised process to escape from the guest.",
		Detection: "The configuration sets lxc.apparmor.profile to unconfined. This is a warning for a privileged container " +
			"and information for an unprivileged one.",
		Remedy: &Remedy{
			Advice: "Enable the features the guest needs under {vmid} → Options → Features, remove the " +
				"lxc.apparmor.profile line from /etc/pve/lxc/{vmid}.conf on {node}, and restart the guest.",
		},
	}, Rule{
		Code:      "CT_PRIVILEGED",
		Severity:  Info,
		Why:       "Root in a privileged container has the same user ID as root on the node.",
		Detection: "The configuration does not set unprivileged: 1.",
		Remedy: &Remedy{
			Advice: "To make it unprivileged, restore its backup under a new VMID with Privilege Level set to Unprivileged " +
				"(Storage → Backups → Restore). Bind mounts and devices then need new permissions.",
		},
	}, Rule{
		Code:     "CT_PRIVILEGED_NESTING",
		Severity: Info,
		Why:      "Nesting exposes the node's /proc and /sys, so root in a privileged container can take over the node.",
		Detection: "A privileged container has the nesting feature. Only root@pam can choose this, so it is reported as " +
			"information.",
		Remedy: &Remedy{
			Advice: "To make it unprivileged, restore its backup under a new VMID with Privilege Level set to Unprivileged " +
				"(Storage → Backups → Restore). Bind mounts and devices then need new permissions.",
		},
	}, Rule{
		Code:      "GUEST_CPU_TYPE_KVM64",
		Severity:  Info,
		Priority:  priorityGuest,
		Why:       "The kvm64 CPU type lacks instructions that many current distributions and applications require.",
		Detection: "An x86 VM sets its CPU type to kvm64, or sets none.",
		Remedy: &Remedy{
			Advice: "Choose x86-64-v2-AES under {vmid} → Hardware → Processors, or host if all nodes have the same CPU.",
		},
	}, Rule{
		Code:      "GUEST_DISK_IDE",
		Severity:  Info,
		Priority:  priorityGuest,
		Keyed:     true,
		Why:       "Emulated IDE is much slower than VirtIO SCSI.",
		Detection: "A disk other than a CD drive is attached as ideN.",
		Remedy: &Remedy{
			Advice: "Make sure the VM has VirtIO drivers. Then shut it down, reattach the disk as SCSI under {vmid} → " +
				"Hardware, and update the boot order.",
		},
	}, Rule{
		Code:     "GUEST_RESTART_PENDING",
		Severity: Info,
		Priority: priorityGuest,
		Why: "Pending changes take effect only when Proxmox restarts the guest. Rebooting a VM from inside is not " +
			"enough.",
		Detection: "A running guest's configuration has a pending section.",
		Remedy: &Remedy{
			Advice:       "Restart the guest to apply its pending changes.",
			Precondition: "Choose a time when a short outage is acceptable.",
			Commands:     []Command{guestTool("reboot")},
		},
	}, Rule{
		Code:      "ISO_LEFT_MOUNTED",
		Severity:  Info,
		Keyed:     true,
		Why:       "The VM cannot start or migrate where the ISO image is unavailable.",
		Detection: "A CD drive refers to a storage volume.",
		Remedy: &Remedy{
			Advice: "When the installation is finished, eject the image under {vmid} → Hardware → CD/DVD Drive.",
		},
	}, Rule{
		Code:     "NET_BRIDGE_MISSING",
		Severity: Critical,
		Path:     impact.Path{At: impact.Network, Effect: impact.Breaks},
		Keyed:    true,
		Why:      "A guest cannot start while its bridge is missing.",
		Detection: "A network device names a bridge that is not among the node's interfaces. This is only a warning for a " +
			"stopped guest that does not start at boot.",
		Remedy: &Remedy{
			Advice: "Create the bridge under {node} → System → Network, or choose another one under {vmid} → {network-tab}.",
		},
	}, Rule{
		Code:      "NET_LINK_DOWN",
		Severity:  Info,
		Path:      impact.Path{At: impact.Network, Effect: impact.Breaks},
		Predicate: "is disconnected",
		Keyed:     true,
		Why:       "A disconnected network device carries no traffic.",
		Detection: "The device has link_down=1.",
		Remedy: &Remedy{
			Advice: "To reconnect it, clear Disconnect under {vmid} → {network-tab} → Edit.",
		},
	}, Rule{
		Code:      "NET_NO_BRIDGE",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Network, Effect: impact.Breaks},
		Keyed:     true,
		Why:       "Without a bridge, the VM uses QEMU's user-mode NAT and cannot be reached from the network.",
		Detection: "A VM's network device has no bridge option.",
		Remedy: &Remedy{
			Advice: "Choose a bridge under {vmid} → Hardware → Network Device.",
		},
	}, Rule{
		Code:      "UNUSED_DISK",
		Severity:  Info,
		Keyed:     true,
		Why:       "A detached disk still uses storage space and is not backed up.",
		Detection: "The configuration has an unusedN entry.",
		Remedy: &Remedy{
			Advice: "Check what the disk contains, because it may hold the only copy. You can reattach it under {vmid} → " +
				"{disks-tab}.",
		},
	}, Rule{
		Code:     "GUEST_CACHE_UNSAFE",
		Severity: Warning,
		Why:      "With cache=unsafe, QEMU ignores flushes, so a node crash or power loss can corrupt the disk.",
		Detection: "A writable VM disk has cache=unsafe. A disk with backup=0 is taken to be scratch space and is only " +
			"information.",
		Remedy: &Remedy{
			Advice: "Set Cache to Default or Write back under {vmid} → Hardware → {key}. The change takes effect at the next " +
				"start.",
		},
		Priority: priorityGuest,
		Keyed:    true,
	}, Rule{
		Code:     "GUEST_EMULATED",
		Severity: Info,
		Why:      "Emulated network cards and SCSI controllers are slower than VirtIO and can hang under load.",
		Detection: "A Linux VM uses an e1000 or rtl8139 card, or has a disk on an LSI controller. Other systems are skipped " +
			"because they may lack VirtIO drivers.",
		Remedy: &Remedy{
			Advice: "Switch the device to VirtIO under {vmid} → Hardware. A network interface may get a new name inside the " +
				"VM.",
		},
		Priority: priorityGuest,
		Keyed:    true,
	}, Rule{
		Code:     "GUEST_MACHINE_OLD",
		Severity: Warning,
		Why: "QEMU drops machine versions older than 6.0 during the lifetime of Proxmox VE 9. A VM pinned to one will " +
			"then fail to start.",
		Detection: "The VM's machine option names a version below 6.0. It is informational if only snapshots do.",
		Remedy: &Remedy{
			Advice: "Back up the VM, then choose a newer version under {vmid} → Hardware → Machine. Windows may detect its " +
				"network card as new and lose a static address.",
		},
		Priority: priorityGuest,
	})
}

// changes declares that the finding's remedy changes a configuration key. If a change to
// that key is already pending, a restart is advised instead. Proxmox refuses both while the
// guest is locked.
func (f *Finding) changes(l model.GuestLook, key string) *Finding {
	if f == nil || l.Config == nil {
		return f
	}
	if slices.Contains(pendingKeys(l.Config), key) {
		f.detail("A change to " + show.ID(key) + " is already pending.").remedyOf("GUEST_RESTART_PENDING")
		if l.Row.Status != model.Running {
			f.remedy(Remedy{Advice: "The pending change takes effect at the next start."})
		}
	}
	return f.unlessLocked(l)
}

// unlessLocked withholds commands that Proxmox refuses for a locked guest.
func (f *Finding) unlessLocked(l model.GuestLook) *Finding {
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
func (j Judge) guestSettings(subject string, l model.GuestLook) []*Finding {
	if l.Config == nil {
		return nil
	}
	out := j.guestDiskSettings(subject, l)
	if keys := show.IDs(pendingKeys(l.Config)); len(keys) > 0 && l.Row.Status == model.Running {
		summary := "changes are pending until the next start: " + show.Few(keys)
		out = append(out, j.Find("GUEST_RESTART_PENDING", "", subject, summary, fact("pending", strings.Join(keys, ", "))).unlessLocked(l))
	}
	if l.Row.Type == "lxc" {
		return append(out, j.confinement(subject, l.Config.Current))
	}
	out = append(out, j.cpuType(subject, l), j.machineVersion(subject, l))
	return append(out, j.emulatedDevices(subject, l)...)
}

func (j Judge) guestDiskSettings(subject string, l model.GuestLook) []*Finding {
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
		writable := holdsGuestData(d) && !model.ValueOr(d.ReadOnly, false)
		if writable && slices.Contains(d.Options, parse.Option{Key: "cache", Value: "unsafe"}) {
			severity := Warning
			if scratch := !model.ValueOr(d.Backup, true); scratch || l.Row.Template {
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

func (j Judge) cpuType(subject string, l model.GuestLook) *Finding {
	s := l.Config.Current
	if s.CPUType != "" && s.CPUType != "kvm64" || cmp.Or(s.Arch, l.NodeArch) == "aarch64" {
		return nil
	}
	cpu := x86CPUType(l.Config)
	return j.Find("GUEST_CPU_TYPE_KVM64", "", subject, "the CPU type is "+cpu, fact("cpu", cmp.Or(s.CPUType, "not set, so "+cpu))).
		remedy(Remedy{
			Advice:       "Switch to x86-64-v2-AES. The change takes effect at the next start.",
			Precondition: "Make sure the node has an x86 CPU with AES-NI.",
			Commands:     []Command{setOptions(l.Config, "cpu", parse.Option{Key: "cputype", Value: "x86-64-v2-AES"})},
		}).
		changes(l, "cpu")
}

// oldMachine matches machine versions below 6.0, the baseline that pve8to9 checks.
var oldMachine = regexp.MustCompile(`^(pc|pc-i440fx|pc-q35|virt)-[0-5]\.\d`)

func (j Judge) machineVersion(subject string, l model.GuestLook) *Finding {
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

func (j Judge) emulatedDevices(subject string, l model.GuestLook) []*Finding {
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
	return j.Find("CT_PRIVILEGED", "", subject, "the guest is privileged", fact("unprivileged", "0"))
}

// guestNICs compares a guest's network devices with its node's interfaces. links is nil if
// those were not read.
func (j Judge) guestNICs(subject string, l model.GuestLook, links []parse.Link, vnets []string) []*Finding {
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

func (j Judge) missingBridge(subject string, l model.GuestLook, n parse.GuestNIC, vnets []string) *Finding {
	severity := Critical
	if l.Row.Status == model.Stopped && !l.Config.Current.OnBoot {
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
