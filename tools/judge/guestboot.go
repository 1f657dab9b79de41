package judge

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{ID: "guest-boot", Title: "Guests that do not boot", Scope: ScopeGuest, Running: true, Offline: true}, checkGuestBoot, Rule{
		Code:      "GUEST_NOT_BOOTING",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Guest, Effect: impact.Symptom},
		Predicate: "has not booted",
		Why: "Proxmox shows the guest as running, but its operating system has not started. This is common after a disk was " +
			"imported or moved to another bus.",
		Detection: "After five minutes a VM has loaded almost nothing from disk or network, or has loaded a kernel and then " +
			"neither written to disk nor sent a packet. For an LXC guest, Proxmox warned that its systemd is too old.",
		Notes: "It also reports a VM with no disk attached or in the boot order, which is the " +
			"only test for a VM with a PCI device. pvelens cannot see a VM's console. A VM whose agent answers is not reported.\n" +
			"Under 8 MiB read points to the firmware type, Secure Boot or the LSI controller. " +
			"A loaded kernel points to the CPU type, a Windows disk driver or a rescue shell. " +
			"An old systemd lacks support for cgroup v2.\n" +
			"If the UEFI firmware, QEMU or the kernel was upgraded in the week before the " +
			"start, and the VM was started or backed up before that, the next step is the " +
			"previous version.",
		Remedy: &Remedy{
			Advice: "Enable the system disk under {vmid} → Options → Boot Order, then stop and start the VM.",
		},
		Priority: priorityGuest,
	})
}

const (
	vmBootSeconds = 300
	smallestOS    = 8 << 20 // bytes
)

func notBooting(t *Target, summary string, evidence Evidence) *Finding {
	return t.Judge.Find("GUEST_NOT_BOOTING", "", t.Subject, summary, evidence).ofSubject("is").
		explains(hangCause(t.Subject)).
		explains(bootCause(t.Subject))
}

func checkGuestBoot(t *Target) []*Finding {
	if t.Guest.Row.Type == "lxc" {
		if !hasOldSystemd(t) {
			return nil
		}
		f := notBooting(t, "not booted, because its systemd is older than version 232 and cannot use cgroup v2", fact("cgroup", "v2")).givingReason()
		return []*Finding{f.remedy(Remedy{Advice: failureAdvice[allowlist.FailureOldSystemd]})}
	}
	settings := t.Guest.Config.Current
	hasDisk := slices.ContainsFunc(settings.Disks, func(d parse.GuestDisk) bool { return holdsGuestData(d) || d.Kind == parse.DiskUnused })
	fromDevice := slices.ContainsFunc(settings.Devices, func(d parse.PassedDevice) bool { return slices.Contains(settings.Boot, d.Key) })
	// With args, QEMU may load a kernel directly.
	if !hasDisk || fromDevice || slices.Contains(settings.SetKeys, "args") {
		t.NotApplicable("the VM does not boot from a virtual disk")
		return nil
	}
	use := t.Guest.Numbers()
	if slices.Contains([]*int64{use.Uptime, use.DiskRead, use.DiskWrite, use.NetIn, use.NetOut}, nil) || *use.Uptime < vmBootSeconds {
		return t.tooEarly()
	}
	if *use.DiskRead >= smallestOS {
		return []*Finding{withUpgradeBeforeBoot(t, stuckAfterLoader(t, use), *use.Uptime, model.LayerQEMU, model.LayerKernel)}
	}
	return []*Finding{stuckInFirmware(t, use)}
}

// bootMedia returns the drives that the firmware may try and that hold a medium.
func bootMedia(settings parse.GuestSettings) []parse.GuestDisk {
	explicit := len(settings.Boot) > 0 && !strings.HasPrefix(settings.Boot[0], "legacy:")
	return show.Only(settings.Disks, func(d parse.GuestDisk) bool {
		bootable := slices.Contains([]string{parse.DiskVolume, parse.DiskDevice, parse.DiskBind, parse.DiskCDROM}, d.Kind)
		return bootable && (d.Volume != "" || d.Source != "") && (!explicit || slices.Contains(settings.Boot, d.Key))
	})
}

// hasUncountedIO reports whether a VM could use a disk or network card that Proxmox has no counters for.
func hasUncountedIO(settings parse.GuestSettings) bool {
	return slices.ContainsFunc(settings.Devices, func(d parse.PassedDevice) bool { return d.Kind == "pci" })
}

// runsTinyOS reports whether the VM is sized for a system such as DOS, which may do no I/O for days.
func runsTinyOS(settings parse.GuestSettings) bool {
	return model.ValueOr(settings.MemoryBytes, 0) <= 256<<20
}

// hasWritten ignores the little that OVMF writes to its own variables.
func hasWritten(settings parse.GuestSettings, use parse.GuestStatus) bool {
	if settings.BIOS == "ovmf" {
		return *use.DiskWrite > 4<<20
	}
	return *use.DiskWrite > 0
}

// hasWrittenData also ignores that GRUB records the boot in its environment block.
func hasWrittenData(settings parse.GuestSettings, use parse.GuestStatus) bool {
	const loaderWrites = 16 << 10
	return hasWritten(settings, use) && *use.DiskWrite > loaderWrites
}

func stuckInFirmware(t *Target, use parse.GuestStatus) *Finding {
	settings := t.Guest.Config.Current
	// Broadcasts add up to the size of an OS, but a download also needs acknowledgements.
	const pxeRequests = 64 << 10
	quiet := *use.NetOut < pxeRequests
	// A live migration resets the counters, but only a booted VM has touched much memory.
	const firmwareMemory = 128 << 20
	untouched := model.ValueOr(cmp.Or(use.MemHost, use.Mem), firmwareMemory) < firmwareMemory
	noMedium := len(bootMedia(settings)) == 0
	fromNetwork := *use.NetIn >= smallestOS && !untouched && (noMedium || !quiet)
	if fromNetwork || hasWrittenData(settings, use) || balloonReports(use) {
		return nil
	}
	if noMedium {
		order := strings.Join(show.IDs(settings.Boot), ", ")
		if !slices.ContainsFunc(settings.Disks, holdsGuestData) {
			return notBooting(t, "not booted, because its disk is not attached", fact("boot", order)).givingReason().
				remedy(Remedy{Advice: "Attach the unused disk on the Hardware tab, enable it under Options → Boot Order, then stop and start the VM."})
		}
		return notBooting(t, "not booted, because its boot order ("+order+") includes none of its disks", fact("boot", order)).givingReason()
	}
	const sector = 512
	signOfFirmware := untouched || quiet && *use.DiskRead >= sector
	if !signOfFirmware || runsTinyOS(settings) || hasWritten(settings, use) || hasUncountedIO(settings) {
		return nil
	}
	firmware, advice := firmwareAdvice(settings)
	summary := "probably not booted: " + firmware + " has read only " + show.Size(use.DiskRead) + " from its disks in " + show.Long(*use.Uptime)
	f := notBooting(t, summary, fact("bios", firmware)).remedy(Remedy{Advice: "Check its console. " + advice})
	switch {
	case settings.BIOS != "ovmf":
		return withUpgradeBeforeBoot(t, f, *use.Uptime, model.LayerQEMU, model.LayerKernel)
	case usesLSI(settings): // the controller explains it
		return f
	}
	return withUpgradeBeforeBoot(t, f, *use.Uptime, model.LayerFirmware, model.LayerQEMU, model.LayerKernel)
}

func firmwareAdvice(settings parse.GuestSettings) (firmware, advice string) {
	if settings.BIOS != "ovmf" {
		return "SeaBIOS", "A UEFI image such as Home Assistant OS needs OVMF under Hardware → BIOS. Also check that the system disk is first in the boot order."
	}
	const legacyImage = "A system that was installed for BIOS needs SeaBIOS under Hardware → BIOS."
	efi := model.Find(settings.Disks, func(d parse.GuestDisk) bool { return d.Kind == parse.DiskEFI })
	switch {
	case usesLSI(settings):
		return "OVMF", "OVMF cannot boot from the LSI controller; choose VirtIO SCSI or attach the disk as SATA."
	case efi != nil && slices.Contains(efi.Options, parse.Option{Key: "pre-enrolled-keys", Value: "1"}):
		return "OVMF with Secure Boot", `If it says "Access Denied", the boot loader is unsigned: turn off Secure Boot in the OVMF menu. ` + legacyImage
	}
	return "OVMF", legacyImage + " If the EFI disk is new or missing, add the boot entry again in the OVMF menu."
}

func usesLSI(settings parse.GuestSettings) bool {
	onSCSI := slices.ContainsFunc(bootMedia(settings), func(d parse.GuestDisk) bool { return d.Bus == "scsi" })
	return onSCSI && (settings.SCSIHW == "" || strings.HasPrefix(settings.SCSIHW, "lsi"))
}

// balloonReports reports whether the guest's balloon driver supplies the memory figure.
func balloonReports(use parse.GuestStatus) bool {
	return use.Mem != nil && use.MemHost != nil && *use.Mem != *use.MemHost
}

// stuckAfterLoader reports a VM that loaded a kernel which never reached its root filesystem.
func stuckAfterLoader(t *Target, use parse.GuestStatus) *Finding {
	settings := t.Guest.Config.Current
	media := bootMedia(settings)
	connected := slices.ContainsFunc(settings.NICs, func(n parse.GuestNIC) bool { return n.Bridge != "" && !n.LinkDown })
	if *use.NetOut > 0 || hasWrittenData(settings, use) || !connected || runsTinyOS(settings) || hasUncountedIO(settings) {
		return nil
	}
	summary := "probably stuck while booting: it read " + show.Size(use.DiskRead) + " and has neither written data nor sent a packet in " + show.Long(*use.Uptime)
	f := notBooting(t, summary, fact("net_out", "0")).
		remedy(Remedy{Advice: "Check its console for a kernel panic, a rescue shell or a passphrase prompt."})
	windows := strings.HasPrefix(settings.OSType, "w")
	switch cpu := x86CPUType(t.Guest.Config); {
	case windows && slices.ContainsFunc(media, func(d parse.GuestDisk) bool { return d.Bus == "scsi" || d.Bus == "virtio" }):
		f.detail("Without the controller's driver, Windows boots only from a SATA or IDE disk.")
	case cpu == "kvm64", cpu == "qemu64":
		f.detail("Its CPU type " + cpu + " is too old for RHEL 9 and its derivatives, Talos and Windows 11 24H2.")
	case !windows && strings.HasPrefix(cpu, "x86-64-v2"):
		f.detail("RHEL 10 and its derivatives need the CPU type x86-64-v3.")
	}
	// A kernel that has panicked spins, whereas an installer waits.
	if slices.ContainsFunc(media, func(d parse.GuestDisk) bool { return d.Kind == parse.DiskCDROM }) && !t.Guest.KeepsCoreBusy() {
		f.asInformation("An installer may be waiting for input.")
	}
	return f
}
