package inspect

import (
	"slices"

	"pvelens/tools/concurrent"
	"pvelens/tools/model/facts"
	"pvelens/tools/parse"
	"pvelens/tools/parse/machine"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// devices lists those of a node. For a guest, it keeps those that the guest is given.
func (r *reader) devices() {
	hardware := facts.Hardware{Node: r.Node}
	if r.entry != nil {
		r.readHardware(&hardware)
	}
	if configs := r.Cluster.Cluster; configs != nil {
		hardware.Mappings = configs.Mappings
	} else {
		hardware.Read = nil // a mapped device would look missing
		r.lacks("the resource mappings")
	}
	r.out.Devices = show.Only(hardware.Devices(r.guests()), func(d facts.Device) bool { return r.Guest == nil || d.IsClaimed() })
}

func (r *reader) readHardware(h *facts.Hardware) {
	var pci session.Heard[[]parse.PCIDevice]
	var usb session.Heard[parse.NodeHardware]
	var paths session.Heard[[]string]
	concurrent.Together(
		func() {
			if pci = session.Tell(r.s, r.entry, "node-pci", parse.PCIDevices); pci.Ok {
				h.USBDrivers = session.Tell(r.s, r.entry, "node-pci", machine.USBDrivers).Value
			}
		},
		func() { usb = session.Tell(r.s, r.entry, "node-hardware", parse.ReadNodeHardware) },
		func() {
			paths = session.Tell(r.s, r.entry, "node-devices", parse.DevicePaths)
			if slices.Contains(paths.Value, "/dev/dri/by-path") || slices.Contains(paths.Value, "/dev/serial/by-id") {
				h.Links = session.Told(r.s, r.entry, "node-device-modes", parse.NodeDeviceModes, r.s.Tolerate).Value
				h.GPUFiles = machine.GPUFiles(h.Links)
			}
		},
	)
	h.PCI, h.USB, h.Paths = pci.Value, usb.Value, paths.Value
	h.Read = map[facts.Bus]bool{facts.PCI: pci.Ok, facts.USB: len(usb.Value.USB) > 0, facts.DeviceFile: paths.Ok}
}
