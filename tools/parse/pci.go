package parse

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A PCIClass is the kind of a PCI device.
type PCIClass string

const (
	PCIStorage PCIClass = "disk controller"
	PCINetwork PCIClass = "network card"
	PCIDisplay PCIClass = "GPU"
	PCIBridge  PCIClass = "PCI bridge"
	PCIUSB     PCIClass = "USB controller"
	PCIOther   PCIClass = "device"
)

// pciClasses is keyed by the start of the six-digit class code.
var pciClasses = map[string]PCIClass{"01": PCIStorage, "02": PCINetwork, "03": PCIDisplay, "0604": PCIBridge, "0C03": PCIUSB}

// A PCIDevice is one function of a PCI device.
type PCIDevice struct {
	Address    string // 0000:01:00.0
	Class      PCIClass
	ID         string // 10de:1c82
	Driver     string
	Interfaces []string
	Disks      []string // sda, nvme0
}

// Reserved reports whether the device is bound to the driver for passthrough.
func (d PCIDevice) Reserved() bool { return d.Driver == "vfio-pci" }

// NVIDIA reports whether NVIDIA made the device.
func (d PCIDevice) NVIDIA() bool { return strings.HasPrefix(d.ID, "10de:") }

// Nouveau reports whether the device has the driver that creates no /dev/nvidia* devices.
func (d PCIDevice) Nouveau() bool { return d.Driver == "nouveau" }

var (
	ueventLine     = regexp.MustCompile(`^(/sys/devices/.+)/uevent:([A-Z_]+)=(\S+)$`)
	lastPCIAddress = regexp.MustCompile(`^.*/([0-9a-f]{4,5}:[0-9a-f]{2}:[0-9a-f]{2}\.[0-7])(/.*)?$`)
)

// A Uevent is one line of a device's uevent file.
type Uevent struct{ Device, Key, Value string }

// Uevents parses node-pci.
//
//	/sys/devices/pci0000:00/0000:00:1f.6/uevent:PCI_CLASS=20000
//	/sys/devices/pci0000:00/0000:00:1f.6/net/eno1/uevent:INTERFACE=eno1
func Uevents(out []byte) ([]Uevent, error) {
	var events []Uevent
	for line := range lines(out) {
		m := ueventLine.FindStringSubmatch(line)
		if m == nil {
			return nil, errors.New("PCI devices: expected PATH:KEY=VALUE")
		}
		events = append(events, Uevent{Device: m[1], Key: m[2], Value: m[3]})
	}
	if !strings.HasSuffix(string(out), "\n") {
		return nil, errors.New("PCI devices: the output is incomplete")
	}
	return events, nil
}

// PCIDevices returns the devices in [Uevents], sorted by address. Disks that are not behind a PCI
// device, such as eMMC and iSCSI, are given to one device without an address.
func PCIDevices(out []byte) ([]PCIDevice, []Note, error) {
	events, err := Uevents(out)
	if err != nil {
		return nil, nil, err
	}
	devices := map[string]PCIDevice{}
	for _, event := range events {
		key, value := event.Key, event.Value
		var address, child string
		if at := lastPCIAddress.FindStringSubmatch(event.Device); at != nil {
			address = at[1]
			child = at[2]
		} else if key != "DEVNAME" {
			continue
		}
		device := devices[address]
		device.Address = address
		switch key {
		case "INTERFACE":
			device.Interfaces = append(device.Interfaces, value)
		case "DEVNAME":
			device.Disks = append(device.Disks, value)
		case "PCI_ID":
			device.ID = strings.ToLower(value)
		case "PCI_CLASS":
			device.Class = pciClass(value)
		case "DRIVER":
			if child == "" {
				device.Driver = value
			}
		}
		devices[device.Address] = device
	}
	byAddress := func(a, b PCIDevice) int { return strings.Compare(a.Address, b.Address) }
	return slices.SortedFunc(maps.Values(devices), byAddress), nil, nil
}

func pciClass(code string) PCIClass {
	padded := fmt.Sprintf("%06s", code)
	for prefix, class := range pciClasses {
		if strings.HasPrefix(padded, prefix) {
			return class
		}
	}
	return PCIOther
}

const iommuGroupsDir = "/sys/kernel/iommu_groups"

// IOMMUGroups returns the group of each PCI address, from the result of [DevicePaths]. off is
// set if the kernel supports an IOMMU and has none.
func IOMMUGroups(paths []string) (groups map[string]string, off bool) {
	groups = map[string]string{}
	for _, p := range paths {
		if member, _ := path.Match(iommuGroupsDir+"/*/devices/*", p); member {
			groups[path.Base(p)] = path.Base(path.Dir(path.Dir(p)))
		}
	}
	return groups, len(groups) == 0 && slices.Contains(paths, iommuGroupsDir)
}
