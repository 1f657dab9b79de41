package judge

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var modesetSource = NewSource("modeset-options", parse.ReadModesetOptions)

// optionDisabling returns the kernel option that turns a driver off on purpose, or "".
func optionDisabling(t *Target, driver string) string {
	if !parse.IsModesetDriver(driver) {
		return ""
	}
	options, _ := modesetSource.Try(t)
	return options.Disabling(driver)
}

// optionDisablingGPUs returns the kernel option that keeps the GPUs of AMD or Intel from
// getting a render device, or "".
func optionDisablingGPUs(t *Target) string {
	return cmp.Or(optionDisabling(t, "amdgpu"), optionDisabling(t, "i915"), optionDisabling(t, "xe"))
}

func isGPUDevice(device string) bool {
	return model.Below(device, "/dev/dri") || strings.HasPrefix(device, "/dev/nvidia")
}

const createNVIDIADevices = "NVIDIA devices are created on first use, so have the node run nvidia-smi and " +
	"nvidia-modprobe -c0 -u at boot, before its guests start."

// withGPUDriver explains a container's missing GPU device by the driver of the node's GPU.
func withGPUDriver(t *Target, f *Finding, device string, present []string) *Finding {
	nvidia := strings.HasPrefix(device, "/dev/nvidia")
	if !isGPUDevice(device) || !nvidia && slices.ContainsFunc(present, renderNode.MatchString) {
		return f
	}
	devices, err := pciSource.Try(t)
	if err != nil {
		return withVFIOLead(f, device, present)
	}
	gpus := show.Only(devices, func(d parse.PCIDevice) bool { return d.Class == parse.PCIDisplay && (d.NVIDIA() || !nvidia) })
	if len(gpus) == 0 {
		return f.detail("The node has no such GPU on its PCI bus. It may be disabled in the firmware.")
	}
	hasNVIDIADriver := func(d parse.PCIDevice) bool { return d.Driver == "nvidia" }
	if nvidia && slices.ContainsFunc(gpus, hasNVIDIADriver) {
		return f.remedy(Remedy{Advice: createNVIDIADevices})
	}
	for _, gpu := range gpus {
		name := "The GPU " + gpu.Address
		switch {
		case gpu.Reserved():
			return f.detail(name + " is bound to vfio-pci" + passedTo(t, gpu) + ".").remedy(Remedy{
				Advice: "A GPU serves either one VM or the node's LXC guests. Take it out of the VM and of the vfio-pci " +
					"options in /etc/modprobe.d, update the initramfs and reboot the node.",
			})
		case nvidia && gpu.Nouveau():
			return f.detail(name + " is bound to nouveau.").
				remedy(Remedy{Advice: "Blacklist nouveau, install the NVIDIA driver and reboot the node."})
		case nvidia && gpu.Driver == "":
			return f.detail(name + " has no driver.").
				remedy(Remedy{Advice: "Install the headers of the running kernel and rebuild the NVIDIA module. With Secure Boot, it must be signed."})
		case gpu.Driver == "" && optionDisablingGPUs(t) != "":
			option := optionDisablingGPUs(t)
			return f.detail(name + " has no driver, and the node was booted with the kernel option " + show.ID(option) + ".").
				remedy(Remedy{Advice: "Remove " + show.ID(option) + " from the kernel command line, update the bootloader and reboot the node."})
		case gpu.Driver == "":
			return f.detail(name + " has no driver.").remedy(Remedy{
				Advice:   "Look for a blacklist entry or nomodeset. Without either, the GPU may need a newer kernel.",
				Commands: []Command{onNode("grep", "-rE", "blacklist|modeset", "/etc/modprobe.d", "/proc/cmdline")},
			})
		}
	}
	return f
}

// passedTo returns " for VM 102 (win)" if a VM's configuration names the device.
func passedTo(t *Target, d parse.PCIDevice) string {
	for _, guest := range t.Guests {
		if slices.ContainsFunc(pciPassthroughsOf(t, guest), func(p passthrough) bool { return p.covers(d.Address) }) {
			return " for " + guestLabel(guest.Row)
		}
	}
	return ""
}
