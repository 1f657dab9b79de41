package parse

import (
	"bytes"
	"errors"
	"path"
	"regexp"
	"strings"
)

// NodeSensors is what sysfs reports about a node's CPU, memory, firmware and filesystems.
type NodeSensors struct {
	Hostname     string
	UEFI         bool
	BootTool     bool     // proxmox-boot-tool manages the boot partitions
	CPUCelsius   *float64 // the hottest CPU sensor
	CPUControl   bool     // CPUCelsius is AMD's control value Tctl, which can be above the temperature
	CPULimit     *float64 // the temperature at which the CPU throttles; Intel only
	ThrottledMS  int64    // time spent in thermal throttling since boot; Intel only
	Corrected    int64    // ECC errors since boot
	Uncorrected  int64
	Ext4Errors   map[string]int64  // errors since the last fsck, by kernel device name
	BlockBacking map[string]string // the volume or file behind dm-N and loopN
}

var hardwareLine = regexp.MustCompile(`^(/(?:sys|proc|etc)/\S*?)/([a-z][\w-]*):(.*)$`)

// ParseNodeSensors parses node-sensors. Only the host name exists on every node.
//
//	/sys/devices/platform/coretemp.0/hwmon/hwmon2/temp1_input:54000
func ParseNodeSensors(out []byte) (NodeSensors, []Note, error) {
	if !bytes.HasSuffix(out, []byte("\n")) {
		return NodeSensors{}, nil, errors.New("node sensors: the output is empty or incomplete")
	}
	h := NodeSensors{Ext4Errors: map[string]int64{}, BlockBacking: map[string]string{}}
	notes, err := checkLines("node sensors", "FILE:VALUE", out, func(line string) bool {
		m := hardwareLine.FindStringSubmatch(line)
		return m != nil && h.read(m[1], m[2], m[3])
	})
	return h, notes, err
}

func (h *NodeSensors) read(dir, file, value string) bool {
	switch file {
	case "hostname":
		h.Hostname, _, _ = strings.Cut(value, ".")
	case "fw_platform_size":
		h.UEFI = true
	case "proxmox-boot-uuids":
		h.BootTool = true
	case "name", "backing_file":
		if strings.HasPrefix(dir, "/sys/devices/virtual/block/") {
			h.BlockBacking[path.Base(path.Dir(dir))] = value
		}
	default:
		n := parseInt(value)
		if n == nil {
			return false
		}
		h.readNumber(dir, file, *n)
	}
	return true
}

func (h *NodeSensors) readNumber(dir, file string, n int64) {
	celsius := float64(n) / 1000
	plausible := celsius > 0 && celsius < 150
	switch {
	case file == "ce_count":
		h.Corrected += n
	case file == "ue_count":
		h.Uncorrected += n
	case file == "errors_count":
		h.Ext4Errors[path.Base(dir)] = n
	case file == "package_throttle_total_time_ms":
		h.ThrottledMS = n
	case file == "temp1_crit" && plausible:
		h.CPULimit = &celsius
	case file == "temp1_input" && plausible:
		if h.CPUCelsius == nil || celsius > *h.CPUCelsius {
			h.CPUCelsius = &celsius
			h.CPUControl = strings.Contains(dir, "/k10temp/")
		}
	}
}

// CPUDie parses cpu-die. It returns nil without an error if the CPU has no offset: k10temp
// provides Tdie only for the models that have one.
//
//	/sys/bus/pci/drivers/k10temp/0000:00:18.3/hwmon/hwmon1/temp2_input:77250
func CPUDie(out []byte) (celsius *float64, notes []Note, err error) {
	notes, err = checkLines("CPU die temperature", "FILE:VALUE", out, func(line string) bool {
		m := hardwareLine.FindStringSubmatch(line)
		if m == nil || m[2] != "temp2_input" || parseInt(m[3]) == nil {
			return false
		}
		celsius = new(float64(*parseInt(m[3])) / 1000)
		return true
	})
	return celsius, notes, err
}

// WithDie replaces the control value by the die temperature, if the CPU has one.
func (h NodeSensors) WithDie(celsius *float64) NodeSensors {
	if h.CPUControl && celsius != nil {
		h.CPUCelsius, h.CPUControl = celsius, false
	}
	return h
}

var guestVolumeName = regexp.MustCompile(`\b(?:vm|base)--?(\d{3,9})--?disk`)

// GuestOfDevice returns the VMID whose disk is a kernel device such as dm-7, or 0.
func (h NodeSensors) GuestOfDevice(device string) int {
	m := guestVolumeName.FindStringSubmatch(h.BlockBacking[device])
	if m == nil {
		return 0
	}
	return int(*parseInt(m[1]))
}
