package machine

import (
	"cmp"
	"regexp"
	"slices"

	"pvelens/tools/parse"
)

// DriversOfFiles holds the drivers that create numbered device files, by [Unnumbered] name.
var DriversOfFiles = map[string][]string{
	"/dev/accel/accel": {"intel_vpu", "amdxdna"},
	"/dev/apex_":       {"apex"},
	"/dev/dri/renderD": {"i915", "xe", "amdgpu", "radeon", "nouveau", "nvidia"},
	"/dev/hailo":       {"hailo", "hailo_pci"},
	"/dev/kfd":         {"amdgpu"},
	"/dev/nvidia":      {"nvidia"},
	"/dev/ttyACM":      {"cdc_acm"},
}

// A USBDriver is that of a USB device's first interface, with the serial ports of all interfaces.
type USBDriver struct {
	Name  string
	Files []string
}

var usbInterface = regexp.MustCompile(`/(\d+-[\d.]+):\d+\.\d+(/ttyUSB\d+)?$`)

// USBDrivers returns the drivers in [parse.Uevents] by USB port:
//
//	/sys/devices/pci0000:00/0000:00:14.0/usb1/1-2/1-2:1.0/ttyUSB0/uevent:DRIVER=cp210x
func USBDrivers(out []byte) (map[string]USBDriver, []parse.Note, error) {
	drivers := map[string]USBDriver{}
	events, err := parse.Uevents(out)
	slices.SortFunc(events, func(a, b parse.Uevent) int { return cmp.Compare(a.Device, b.Device) })
	for _, event := range events {
		m := usbInterface.FindStringSubmatch(event.Device)
		if m == nil || event.Key != "DRIVER" {
			continue
		}
		driver := drivers[m[1]]
		driver.Name = cmp.Or(driver.Name, event.Value)
		if m[2] != "" {
			driver.Files = append(driver.Files, "/dev"+m[2])
		}
		drivers[m[1]] = driver
	}
	return drivers, nil, err
}
