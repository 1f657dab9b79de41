package judge

import "pvelens/tools/show"

// pinKernel suggests booting a kernel from now on. Where proxmox-boot-tool manages the boot
// partitions, a pin has no effect until they are refreshed; elsewhere a refresh fails.
func pinKernel(t *Target, version string) Remedy {
	remedy := Remedy{
		Advice:       "Use kernel " + show.ID(version) + " until the kernel or the driver is updated, then unpin it",
		Precondition: "The pin takes effect at the next boot.",
		Commands:     []Command{onNode("proxmox-boot-tool", "kernel", "pin", operand(version))},
	}
	switch sensors, err := SensorsSource.Try(t); {
	case err != nil:
		remedy.Advice += ". " + refreshAfterPin
	case sensors.BootTool:
		remedy.Advice += " and refresh the boot partitions again."
		remedy.Commands = append(remedy.Commands, onNode("proxmox-boot-tool", "refresh"))
	default:
		remedy.Advice += "."
	}
	return remedy
}

// refreshAfterPin is for advice about a node whose bootloader is unknown.
const refreshAfterPin = "If proxmox-boot-tool manages the boot partitions, as on ZFS, run proxmox-boot-tool refresh after pinning and after unpinning."
