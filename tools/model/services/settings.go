package services

import (
	"fmt"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Settings holds those of a guest's Proxmox settings that decide whether it can work, by key. A value is
// a list of options with commas between them, and is sanitised.
type Settings map[string]string

// SettingsOf leaves out the sizes of disks, which only grow.
func SettingsOf(config parse.GuestSettings) Settings {
	all := Settings{}
	set := func(key string, options ...string) {
		if value := show.Join(",", options...); value != "" {
			all[key] = show.Clean(value)
		}
	}
	for _, n := range config.NICsAndIPConfigs() {
		set(n.Key, option("name", n.Name), option("mac", n.MAC), option("bridge", n.Bridge), option("tag", number(n.VLAN)),
			option("trunks", strings.Join(n.Trunks, ";")), option("mtu", number(n.MTU)), option("rate", number(n.Rate)),
			option("ip", show.Either(n.IPv4Address.IsValid(), n.IPv4Address.String(), n.IPv4Mode)), option("gw", model.IPText(n.IPv4Gateway)),
			option("ip6", show.Either(n.IPv6Address.IsValid(), n.IPv6Address.String(), n.IPv6Mode)), option("gw6", model.IPText(n.IPv6Gateway)),
			show.If(n.Firewall, "firewall=1"), show.If(n.LinkDown, "link_down=1"))
	}
	for _, d := range config.Disks {
		if d.Bus != "unused" && d.Bus != "cdrom" {
			set(d.Key, d.Volume, d.Source, option("mp", d.MountPoint), show.If(model.ValueOr(d.ReadOnly, false), "ro=1"))
		}
	}
	for _, d := range config.Devices {
		set(d.Key, strings.Join(d.Hosts, ";"), d.Mapping)
	}
	set("memory", show.If(config.MemoryBytes != nil, show.Bytes(config.MemoryBytes)))
	set("swap", show.If(config.SwapBytes != nil, show.Bytes(config.SwapBytes)))
	set("cores", number(config.Cores))
	set("cpulimit", number(config.CPULimit))
	set("cpu", config.CPUType)
	set("nameserver", config.Nameservers...)
	set("features", show.Each(config.Features, parse.Option.String)...)
	return all
}

func option(key, value string) string { return show.If(value != "", key+"="+value) }

func number[T int64 | float64](n *T) string {
	if n == nil {
		return ""
	}
	return fmt.Sprint(*n)
}
