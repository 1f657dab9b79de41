package guests

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/show"
)

// guestColumns are those of guests, lxc and vms.
var guestColumns = column.List[GuestInUse]{
	{Name: "guest", Placement: column.Always, Value: GuestInUse.label, Words: func(g GuestInUse) []string { return []string{g.Name, strconv.Itoa(g.VMID)} }},
	{Name: "vmid", Also: "id", Placement: column.Implied},
	{Name: "name", Also: "hostname", Placement: column.Implied, Partial: true},
	{Name: "type", Also: "kind", Placement: column.Implied, Value: GuestInUse.typeCell, Words: GuestInUse.typeWords, Choices: []string{"lxc", "ct", "vm", "qemu"}},
	{Name: "node"},
	{
		Name: "state", Also: "status", Placement: column.Always, Colour: GuestInUse.stateColour,
		Choices: []string{"running", "stopped", "paused", "suspended", "io-error", "unknown"},
	},
	{
		Name: "memory", Also: "mem ram memory_used_bytes", Placement: column.Key, Right: true, Value: GuestInUse.memoryCell, Known: GuestInUse.isMeasured,
		Size:   func(g GuestInUse) *int64 { return g.Used },
		Share:  func(g GuestInUse) *float64 { return model.Ratio(g.Used, g.Total) },
		Colour: func(g GuestInUse) show.Colour { return g.memoryColour },
	},
	{Name: "cpu_ratio", Placement: column.Key, Right: true, Value: GuestInUse.cpuCell, Known: GuestInUse.isMeasured},
	{
		Name: "address", Also: "ip", Placement: column.Key, Known: func(g GuestInUse) bool { return !g.lacksAddress },
		Words: GuestInUse.knownAddresses, Items: GuestInUse.knownAddresses,
		Value: func(g GuestInUse) string { return strings.Join(g.Addresses, " ") },
	},
	{
		Name: "disk", Right: true, Value: GuestInUse.diskCell,
		Size:  func(g GuestInUse) *int64 { return g.guest.DiskUsedBytes },
		Share: func(g GuestInUse) *float64 { return model.Ratio(g.guest.DiskUsedBytes, g.guest.DiskTotalBytes) },
	},
	{Name: "uptime", Also: "up", Age: func(g GuestInUse) *int64 { return g.guest.UptimeS }, Known: GuestInUse.isMeasured},
	{Name: "cpu_count", Header: "cores", Also: "cpus"},
	{Name: "waits_ratio", Header: "wait"},
	{Name: "autostart", Also: "onboot", Flag: func(g GuestInUse) *bool { return g.guest.Autostart }},
	{Name: "tags", Known: GuestInUse.hasConfig, Words: func(g GuestInUse) []string { return g.guest.Tags }},
	{Name: "memory_total_bytes", Header: "max memory", Also: "maxmem", Placement: column.OnRequest},
	{Name: "os", Also: "ostype os_type", Placement: column.OnRequest, Partial: true, Value: GuestInUse.systemCell, Words: GuestInUse.systemWords},
	{Name: "privileged", Also: "privilege", Placement: column.OnRequest, Flag: func(g GuestInUse) *bool { return g.guest.Privileged }},
	{Name: "dhcp", Placement: column.OnRequest, Flag: func(g GuestInUse) *bool { return g.guest.DHCP }},
	{Name: "agent", Placement: column.OnRequest, Flag: func(g GuestInUse) *bool { return g.guest.Agent }},
	{Name: "vlan", Placement: column.OnRequest, Known: GuestInUse.hasConfig, Words: func(g GuestInUse) []string { return g.guest.VLANs }},
	{Name: "bridge", Placement: column.OnRequest, Known: GuestInUse.hasConfig, Words: func(g GuestInUse) []string { return g.guest.Bridges }},
	{Name: "mac", Placement: column.OnRequest, Known: GuestInUse.hasConfig, Words: func(g GuestInUse) []string { return g.guest.MACs }},
	{
		Name: "devices", Also: "passthrough", Placement: column.OnRequest, Partial: true, Known: GuestInUse.hasConfig,
		Words: func(g GuestInUse) []string { return g.guest.Devices },
	},
	{Name: "storage", Placement: column.OnRequest, Known: GuestInUse.hasConfig, Words: func(g GuestInUse) []string { return g.guest.Storages }},
	{Name: "pool", Placement: column.OnRequest, Value: func(g GuestInUse) string { return g.guest.Pool }, Known: func(g GuestInUse) bool { return g.hasPools }},
	{Name: "lock", Placement: column.OnRequest, Value: func(g GuestInUse) string { return g.guest.Lock }, Known: GuestInUse.hasConfig},
}

// knownAddresses leaves out the words that stand for a lease which has not been seen.
func (g GuestInUse) knownAddresses() []string {
	return show.Only(g.Addresses, func(text string) bool {
		_, err := netip.ParseAddr(text)
		return err == nil
	})
}

func (g GuestInUse) hasConfig() bool { return g.config != nil }

// isMeasured is true of a stopped guest, which is known to use nothing.
func (g GuestInUse) isMeasured() bool { return g.State == model.Stopped || g.Used != nil }

func (g GuestInUse) stateColour() show.Colour {
	if g.State == model.Running || g.State == model.Stopped {
		return ""
	}
	return show.Yellow
}

func (g GuestInUse) typeWords() []string {
	if g.Type == "qemu" {
		return []string{"vm", "qemu"}
	}
	return []string{"ct", "lxc"}
}

func (g GuestInUse) typeCell() string { return strings.ToUpper(g.typeWords()[0]) }

// systemWords are the configured kind of system, and its family.
func (g GuestInUse) systemWords() []string {
	switch system := g.guest.OSType; {
	case system == "", system == "other", system == "unmanaged":
		return []string{model.Unknown}
	case g.Type == "lxc":
		return []string{system, "linux"}
	case system == "l26", system == "l24":
		return []string{"linux", system}
	case strings.HasPrefix(system, "w"):
		return []string{system, "windows"}
	}
	return []string{g.guest.OSType}
}

func (g GuestInUse) systemCell() string { return show.ID(g.systemWords()[0]) }

func (g GuestInUse) memoryCell() string { return show.If(g.Used != nil, show.Memory(g.Used, g.Total)) }

func (g GuestInUse) diskCell() string {
	return show.Memory(g.guest.DiskUsedBytes, g.guest.DiskTotalBytes)
}

// cpuCell shows CPU usage as it is sorted.
func (g GuestInUse) cpuCell() string {
	if g.showsCores && g.CPURatio != nil {
		return fmt.Sprintf("%.2f", g.amount("cpu"))
	}
	return show.Share(g.CPURatio)
}
