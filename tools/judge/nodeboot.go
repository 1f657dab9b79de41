package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:       "node-boot",
		Title:    "Bootloader, DKMS and microcode",
		Scope:    ScopeNode,
		Requires: []Input{packageStatesSource, nodeConfigSource, SensorsSource, PackagesSource, ProcSource},
		HostOnly: true,
	}, checkNodeBoot, Rule{
		Code:     "BOOTLOADER_STALE",
		Severity: Warning,
		Priority: priorityNode,
		Keyed:    true,
		Why:      "A bootloader that package upgrades do not maintain can leave the node unbootable.",
		Detection: "On a UEFI node, grub-efi-amd64 is missing although GRUB is not managed by proxmox-boot-tool, or " +
			"the systemd-boot meta-package is installed on Proxmox VE 9.",
		Remedy: &Remedy{
			Advice: "Install the UEFI GRUB package, which replaces grub-pc.",
			Precondition: "If /boot/efi/EFI/BOOT/BOOTX64.efi exists, first set the debconf option " +
				"grub2/force_efi_extra_removable to true, or that copy stays outdated.",
			Commands: []Command{onNode("apt", "install", "grub-efi-amd64").interactive()},
		},
	}, Rule{
		Code:     "DKMS_UNBUILT",
		Severity: Warning,
		Priority: priorityNode,
		Why:      "A device that needs an out-of-tree driver does not work on a kernel for which the driver is not built.",
		Detection: "A loaded DKMS module is built for the running kernel, but not for the pinned or newest one. " +
			"Or the running kernel has neither headers nor DKMS modules, although an older one has both.",
		Remedy: &Remedy{
			Advice: "Install the headers of the next kernel and build the modules before rebooting. " +
				"A module without AUTOINSTALL needs its own dkms install. " +
				"To cover future kernels, also install the headers meta-package of your kernel series.",
			Commands: []Command{onNode("dkms", "status")},
		},
	}, Rule{
		Code:     "MICROCODE_MISSING",
		Severity: Info,
		Priority: priorityNode,
		Why: "Microcode updates fix CPU bugs that cause crashes and security holes. Recent firmware may " +
			"already include them.",
		Detection: "The microcode package for the CPU vendor is not installed on a physical node.",
		Remedy: &Remedy{
			Advice: "Enable Debian's non-free-firmware component, install the package and reboot.",
		},
	})
}

func checkNodeBoot(t *Target) []*Finding {
	findings := append(staleBootloaders(t), cmp.Or(unbuiltModules(t), modulesLeftBehind(t)))
	config := nodeConfigSource.Get(t)
	if config.Microcode != "" && !config.Virtual && !packageStatesSource.Get(t)[config.Microcode].Installed() {
		findings = append(findings, t.Judge.Find("MICROCODE_MISSING", "", t.Subject, config.Microcode+" is not installed"))
	}
	return findings
}

// modulesLeftBehind reports modules that stayed with an older kernel for lack of headers. Modules
// that the owner removed, or that do not apply to the running kernel, do not fit this pattern.
func modulesLeftBehind(t *Target) *Finding {
	running := ProcSource.Get(t).Kernel
	packages := packageStatesSource.Get(t)
	built := nodeConfigSource.Get(t).DKMSBuilt
	if !packages["dkms"].Installed() || len(built[running]) > 0 || packages[headersPackage(t, running)].Installed() {
		return nil
	}
	var missing []string
	for _, kernel := range slices.Sorted(maps.Keys(built)) {
		if parse.CompareReleases(kernel, running) < 0 && packages[headersPackage(t, kernel)].Installed() {
			missing = built[kernel]
		}
	}
	if len(missing) == 0 {
		return nil
	}
	summary := fmt.Sprintf("DKMS has not built %s for the running kernel, %s, whose headers are not installed",
		show.Few(show.IDs(missing)), show.ID(running))
	return t.Judge.Find("DKMS_UNBUILT", "", t.Subject, summary).causedBy(dkmsCause(t)).
		remedy(buildModules(t, running, "Unless the modules are no longer needed, install the headers, build the modules and reboot."))
}
