package model

import (
	"slices"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// GuestSetup summarises a guest's configuration for a list. Only list_guests fills it in.
type GuestSetup struct {
	Addresses []string `json:"addresses,omitempty"`
	// AddressAgeS is set if an address is remembered from an earlier call.
	AddressAgeS *int64 `json:"address_age_s,omitempty"`
	// OSType is the configured kind of system, such as debian, l26 or win11.
	OSType string `json:"os_type,omitempty"`
	// Privileged is true only for a privileged container.
	Privileged *bool `json:"privileged,omitempty"`
	// Devices are the node's devices that the guest is given, such as "usb0 10c4:ea60".
	Devices []string `json:"devices,omitempty"`
	OnBoot  *bool    `json:"onboot,omitempty"`
}

// GuestOptions are the further columns of guests, under their names. Only list_guests fills them in, and
// not in a concise result.
type GuestOptions struct {
	// Autostart follows HA for a guest that it manages, and otherwise onboot.
	Autostart *bool `json:"autostart,omitempty"`
	// DHCP is absent if the guest's own system decides.
	DHCP     *bool    `json:"dhcp,omitempty"`
	Agent    *bool    `json:"agent,omitempty"`
	VLANs    []string `json:"vlan,omitzero"`
	Bridges  []string `json:"bridge,omitzero"`
	MACs     []string `json:"mac,omitzero"`
	Storages []string `json:"storage,omitzero"`
}

// SetupOf fills in everything but the addresses. A nil configuration leaves all of it unknown.
func SetupOf(c *parse.GuestConfig) GuestSetup {
	if c == nil {
		return GuestSetup{}
	}
	return GuestSetup{
		OSType:     show.Clean(c.Current.OSType),
		Privileged: new(c.Kind == "lxc" && !c.Current.Unprivileged),
		Devices:    hostDevices(c.Current),
		OnBoot:     new(c.Current.OnBoot),
	}
}

// hostDevices lists every way in which a configuration hands over a device of the node.
func hostDevices(s parse.GuestSettings) (devices []string) {
	add := func(key, device string) { devices = append(devices, show.Clean(key+" "+device)) }
	for _, d := range s.Devices {
		virtual := slices.Contains(d.Hosts, "spice") || slices.Contains(d.Hosts, "socket")
		switch {
		case d.Kind == "virtiofs" || virtual:
		case d.Mapping != "":
			add(d.Key, "mapping "+d.Mapping)
		default:
			add(d.Key, strings.Join(d.Hosts, ";"))
		}
	}
	for _, d := range s.Disks {
		if d.Kind == parse.DiskDevice {
			add(d.Key, d.Source)
		}
	}
	for _, m := range s.Mounts {
		if strings.HasPrefix(m.Source, "/dev/") {
			add("lxc.mount.entry", m.Source)
		}
	}
	return devices
}
