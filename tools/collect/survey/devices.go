package survey

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const (
	rootHubVendor = "1d6b:"
	// A Coral accelerator changes its ID when it loads its firmware.
	coralBeforeFirmware, coral = "1a6e:089a", "18d1:9302"
)

// NodeWithDevices is [Node] with the disks and USB devices. guests are those on the node.
func NodeWithDevices(s *session.Session, inv *inventory.Inventory, site inventory.Site, guests []model.AuditGuest) services.Host {
	e, err := site.Cluster.At(site.Node)
	if err != nil {
		return Node(s, inv, site)
	}
	c := collector{s: s}
	var disks []parse.PhysicalDisk
	var hardware parse.NodeHardware
	var disksErr, hardwareErr error
	concurrent.Together(
		func() { c.host = Node(s, inv, site) },
		func() { disks, disksErr = session.Hear(s, e, "disks", parse.Disks) },
		func() { hardware, hardwareErr = session.Hear(s, e, "node-hardware", parse.ReadNodeHardware) },
	)
	c.miss(disksErr, services.DevicesPart)
	c.miss(hardwareErr, services.DevicesPart)
	if len(disks) == 0 || hardware.Arch == "" && len(hardware.USB) == 0 {
		c.unread(services.DevicesPart, "the node lists no disks or no hardware")
	}
	c.host.Devices = numbered(slices.Concat(diskDevices(disks), usbDevices(hardware)))
	for _, g := range guests {
		for _, d := range g.Config.Current.Devices {
			if d.Kind == "pci" && g.Row.Status != model.Stopped {
				c.host.Passthrough = append(c.host.Passthrough, fmt.Sprint(g.Row.VMID, " ", show.Clean(d.Key)))
			}
		}
	}
	return c.host
}

// diskDevices names disks by model and size, because their paths change.
func diskDevices(disks []parse.PhysicalDisk) (devices []services.Device) {
	for _, d := range disks {
		if model.ValueOr(d.Size, 0) > 0 { // not an empty card reader
			name := show.Join(" ", show.Clean(d.Model), "("+show.Bytes(d.Size)+")")
			devices = append(devices, services.Device{ID: services.DiskPrefix + name, Name: services.DiskPrefix + name})
		}
	}
	return devices
}

func usbDevices(hardware parse.NodeHardware) (devices []services.Device) {
	ports := map[string]bool{} // sysfs reaches a device by several paths
	for device := range slices.Chunk(hardware.USB, 2) {
		port, id := device[0], strings.Replace(device[1], coralBeforeFirmware, coral, 1)
		if !ports[port] && !strings.HasPrefix(id, rootHubVendor) {
			devices = append(devices, services.Device{ID: "usb " + id, Name: "USB device " + id})
		}
		ports[port] = true
	}
	return devices
}

// numbered tells identical devices apart. Which of them is missing cannot be known.
func numbered(devices []services.Device) []services.Device {
	count := map[string]int{}
	for i, d := range devices {
		count[d.ID]++
		if n := count[d.ID]; n > 1 {
			devices[i] = services.Device{ID: fmt.Sprintf("%s #%d", d.ID, n), Name: fmt.Sprintf("%s, one of %d,", d.Name, n)}
		}
	}
	return devices
}
