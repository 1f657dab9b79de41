package judge

import (
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// The devices that guests are given, for the checks that read them.

var (
	devicesSource = NewSource("node-devices", parse.DevicePaths)
	// HardwareSource is a node's CPU architecture and USB devices.
	HardwareSource = NewSource("node-hardware", parse.ReadNodeHardware)
)

var pciSource = NewSource("node-pci", parse.PCIDevices)

// A passthrough is a host device that a guest's configuration names.
type passthrough struct {
	key    string // dev0, hostpci0, lxc.mount.entry
	device string // a path, a PCI address, or a USB ID or port
}

func (p passthrough) label() string { return show.ID(p.device) + " (" + p.key + ")" }

func (p passthrough) covers(address string) bool {
	return strings.HasPrefix(address, pciPrefix(p.device))
}

func (p passthrough) usbID() string { return strings.ReplaceAll(strings.ToLower(p.device), "0x", "") }

// pciPrefix completes the domain of a configured address, which may also omit the function.
func pciPrefix(address string) string {
	if strings.Count(address, ":") == 1 {
		address = "0000:" + address
	}
	return strings.ToLower(address)
}

func pciPassthroughsOf(t *Target, guest model.AuditGuest) []passthrough {
	if guest.Config == nil || guest.Row.Template {
		return nil
	}
	var passed []passthrough
	for _, d := range guest.Config.Current.Devices {
		if d.Kind != "pci" {
			continue
		}
		for _, address := range slices.Concat(d.Hosts, mappedDevices(t, d)) {
			passed = append(passed, passthrough{d.Key, address})
		}
	}
	return passed
}

const rawMountKey = "lxc.mount.entry"

// mappedDevices resolves a resource mapping on the guest's node. A pool of several devices
// is skipped, because any free one will do.
func mappedDevices(t *Target, d parse.PassedDevice) []string {
	if t.Files == nil {
		return nil
	}
	for _, m := range t.Files.Mappings {
		here := show.Only(m.Entries, func(e parse.MappingEntry) bool { return e.Node == t.Node })
		if m.ID != d.Mapping || m.Kind != d.Kind || len(here) != 1 {
			continue
		}
		if here[0].Path != "" {
			return strings.Split(here[0].Path, ";")
		}
		if d.Kind == "usb" && here[0].ID != "" {
			return []string{here[0].ID}
		}
	}
	return nil
}

var (
	renderNode = regexp.MustCompile(`^/dev/dri/renderD\d+$`)
	vfioGroup  = regexp.MustCompile(`^/dev/vfio/\d+$`)
)

// withVFIOLead points at PCI passthrough when the node has no GPU left and has reserved a
// device for VMs. The device list does not say which device that is.
func withVFIOLead(f *Finding, device string, present []string) *Finding {
	noGPU := model.Below(device, "/dev/dri") && !slices.ContainsFunc(present, renderNode.MatchString)
	if !noGPU || !slices.ContainsFunc(present, vfioGroup.MatchString) {
		return f
	}
	return f.detail("Possibly related: a PCI device is bound to vfio-pci for passthrough to a VM.").remedy(Remedy{
		Advice:   "Check which driver the GPU uses. LXC guests cannot use it while it is bound to vfio-pci.",
		Commands: []Command{onNode("lspci", "-nnk")},
	})
}
