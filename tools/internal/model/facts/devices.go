package facts

import (
	"path"
	"slices"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A Bus is how a device is addressed.
type Bus string

// The buses. DeviceFile is a path in /dev that could not be traced to a PCI or USB device.
const (
	PCI        Bus = "pci"
	USB        Bus = "usb"
	DeviceFile Bus = "file"
)

// A Device is a device of a node.
type Device struct {
	Bus Bus `json:"bus"`
	// Address is a PCI address, a USB port or a path. For a missing device, it is what a guest asks for.
	Address    string         `json:"address"`
	ID         string         `json:"id,omitempty"`
	Vendor     string         `json:"vendor,omitempty"`
	Class      parse.PCIClass `json:"class,omitempty"`
	Driver     string         `json:"driver,omitempty"`
	IOMMUGroup string         `json:"iommu_group,omitempty"`
	// Provides names its interfaces, disks and device files on the node.
	Provides []string `json:"provides,omitempty"`
	Mappings []string `json:"mappings,omitempty"`
	// Guests are those whose configuration has it, each with the key.
	Guests  []string `json:"guests,omitempty"`
	Missing bool     `json:"missing,omitempty"`
}

// vendors names the makers of commonly passed-through devices.
var vendors = map[Bus]map[string]string{
	PCI: {
		"1000": "Broadcom LSI", "1002": "AMD", "1022": "AMD", "10de": "NVIDIA", "10ec": "Realtek", "144d": "Samsung", "14e4": "Broadcom",
		"15b3": "Mellanox", "1ac1": "Coral", "1af4": "Virtio", "1b21": "ASMedia", "1b4b": "Marvell", "1e60": "Hailo", "8086": "Intel",
	},
	USB: {
		"0403": "FTDI", "0451": "Texas Instruments", "046d": "Logitech", "051d": "APC", "0658": "Sigma Designs", "0764": "CyberPower",
		"0bc2": "Seagate", "0bda": "Realtek", "1058": "Western Digital", "10c4": "Silicon Labs", "18d1": "Google", "1a6e": "Coral",
		"1a86": "QinHeng", "1cf1": "Dresden Elektronik", "8087": "Intel",
	},
}

func newDevice(bus Bus, address, id string) Device {
	vendor, _, _ := strings.Cut(id, ":")
	return Device{Bus: bus, Address: address, ID: id, Vendor: vendors[bus][vendor]}
}

func (d Device) isPlumbing() bool {
	isRootHub := d.Bus == USB && strings.HasPrefix(d.ID, "1d6b:")
	return len(d.Guests) == 0 && (d.Class == parse.PCIBridge || isRootHub)
}

// Matches reports whether a text is one of the device's names, or a word of its vendor.
func (d Device) Matches(text string) bool {
	names := slices.Concat(
		[]string{string(d.Bus), d.Address, path.Base(d.Address), d.ID, d.Vendor, string(d.Class), d.Driver},
		strings.Fields(d.Vendor), d.Provides, show.Each(d.Provides, path.Base), d.Mappings)
	return isAmong(text, names...) || d.isAt(PCI, text) || d.isAt(DeviceFile, text) || d.Bus == DeviceFile && contains(text, d.Address)
}

// Description is such as "Intel GPU", or "".
func (d Device) Description() string { return show.Join(" ", d.Vendor, string(d.Class)) }

func deviceNames(m Machine) []string {
	return show.Each(m.Devices, func(d Device) string { return d.Address })
}

func keepDevices(m *Machine, name string) bool {
	m.Devices = show.Only(m.Devices, func(d Device) bool { return d.Matches(name) })
	return len(m.Devices) > 0
}

func deviceSummary(m Machine) string {
	var passed, missing []string
	for _, d := range m.Devices {
		if d.Missing {
			missing = append(missing, show.ID(d.Address))
		} else if len(d.Guests) > 0 {
			passed = append(passed, show.ID(d.Address))
		}
	}
	return show.Join("; ", count(len(m.Devices), "device"), labelled("passed through:", show.Few(passed)), labelled("missing:", show.Few(missing)))
}

func deviceTables(m Machine) []show.Table {
	notes := func(d Device) string {
		provides := show.Only(d.Provides, func(name string) bool { return !strings.Contains(name, "/by-path/") })
		return show.Join("; ", show.If(d.Missing, "missing"), labelled("provides", provides...), labelled("mapping", d.Mappings...), labelled("given to", d.Guests...))
	}
	return []show.Table{show.TableOf("", m.Devices, "bus address id what() driver iommu=iommu_group notes()", Device.Description, notes)}
}
