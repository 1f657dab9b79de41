package facts

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Hardware is what was read about the devices of a node.
type Hardware struct {
	Node     string
	PCI      []parse.PCIDevice
	USB      parse.NodeHardware
	Paths    []string
	GPUFiles map[string][]string
	Mappings []parse.ResourceMapping
	// Read holds the buses whose list is complete. Only there can a device be called missing.
	Read map[Bus]bool
}

// A claim is a guest's request for a device.
type claim struct {
	bus          Bus
	key, address string
}

// Devices lists the node's devices with the guests that are given each, and then what guests ask
// for beyond those.
func (h Hardware) Devices(guests []Guest) []Device {
	devices := h.present()
	for _, guest := range guests {
		for _, c := range h.claimsOf(guest.GuestSettings) {
			isClaimed := func(d Device) bool { return d.isAt(c.bus, c.address) }
			if !slices.ContainsFunc(devices, isClaimed) {
				devices = append(devices, Device{Bus: c.bus, Address: c.address, Missing: h.Read[c.bus] && !slices.Contains(h.Paths, c.address)})
			}
			for i, d := range devices {
				if isClaimed(d) {
					devices[i].Guests = show.AppendOnce(d.Guests, guest.label()+" as "+c.key)
				}
			}
		}
	}
	for _, mapping := range h.Mappings {
		bus := Bus(mapping.Kind)
		addresses := h.mapped(bus, mapping.ID)
		for i, d := range devices {
			if slices.ContainsFunc(addresses, func(address string) bool { return d.isAt(bus, address) }) {
				devices[i].Mappings = append(d.Mappings, mapping.ID)
			}
		}
	}
	return devices
}

func (h Hardware) present() (devices []Device) {
	groups, _ := parse.IOMMUGroups(h.Paths)
	for _, pci := range h.PCI {
		if pci.Address == "" {
			continue // it holds the disks of other buses
		}
		d := newDevice(PCI, pci.Address, pci.ID)
		d.Class, d.Driver, d.IOMMUGroup = pci.Class, pci.Driver, groups[pci.Address]
		d.Provides = slices.Concat(pci.Interfaces, pci.Disks, h.GPUFiles[pci.Address])
		slices.Sort(d.Provides)
		devices = append(devices, d)
	}
	var ports []string // sysfs reaches a device by several paths
	for portAndID := range slices.Chunk(h.USB.USB, 2) {
		ports = append(ports, portAndID[0])
	}
	slices.Sort(ports)
	for _, port := range slices.Compact(ports) {
		devices = append(devices, newDevice(USB, port, h.USB.USBID(port)))
	}
	return devices
}

func (h Hardware) claimsOf(guest parse.GuestSettings) (claims []claim) {
	addFile := func(key, file string) {
		if strings.HasPrefix(file, "/dev/") {
			claims = append(claims, claim{DeviceFile, key, strings.TrimSuffix(file, "/")})
		}
	}
	for _, d := range guest.Devices {
		bus, addresses := Bus(d.Kind), d.Hosts
		if d.Mapping != "" {
			if addresses = h.mapped(bus, d.Mapping); addresses == nil {
				addresses = []string{"mapping " + d.Mapping}
			}
		}
		for _, address := range addresses {
			if bus == PCI || bus == USB && address != "spice" {
				claims = append(claims, claim{bus, d.Key, address})
			} else {
				addFile(d.Key, address)
			}
		}
	}
	for _, disk := range guest.Disks {
		addFile(disk.Key, disk.Source)
	}
	for _, mount := range guest.Mounts {
		addFile("lxc.mount.entry", mount.Source)
	}
	return claims
}

// mapped returns the addresses that a resource mapping has on the node.
func (h Hardware) mapped(bus Bus, name string) (addresses []string) {
	for _, mapping := range h.Mappings {
		for _, entry := range mapping.Entries {
			if Bus(mapping.Kind) == bus && mapping.ID == name && entry.Node == h.Node {
				addresses = append(addresses, strings.Split(cmp.Or(entry.Path, entry.ID), ";")...)
			}
		}
	}
	return addresses
}

// isAt reports whether an address of a guest's configuration means the device. A PCI address can
// omit its domain and its function, and a path can be a directory.
func (d Device) isAt(bus Bus, address string) bool {
	switch {
	case d.Bus == bus && d.Address == address:
		return true
	case bus == DeviceFile:
		return slices.ContainsFunc(d.Provides, func(file string) bool { return file == address || strings.HasPrefix(file, address+"/") })
	case d.Bus != bus:
		return false
	case bus == USB:
		return strings.EqualFold(d.ID, strings.ReplaceAll(address, "0x", ""))
	}
	slot, _, _ := strings.Cut(d.Address, ".")
	return isAmong(address, d.Address, slot) || isAmong("0000:"+address, d.Address, slot)
}
