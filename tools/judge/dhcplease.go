package judge

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
)

func init() {
	registerRules(Rule{
		Code:      NoLeaseCode,
		Severity:  Warning,
		Path:      impact.Path{At: impact.Network, Effect: impact.Breaks},
		Predicate: "has no DHCP lease",
		During:    impact.Teardown,
		Priority:  priorityGuest,
		Keyed:     true,
		Why:       "A running LXC guest is configured for DHCP but has no IPv4 address, so its services are unreachable.",
		Detection: "Reads the guest's routing table from the host. Disconnected devices and the first minute after a start are exempt.",
		Notes: "It is listed under the VLAN or firewall setting that blocks DHCP. The switch is " +
			"invisible, so a VLAN that it does not carry appears as a missing lease or a " +
			"silent gateway.",
		Remedy: &Remedy{
			Advice: "Check that the DHCP server is running and has free addresses, " +
				"and check the bridge, VLAN tag and firewall under {vmid} → {network-tab}.",
		},
		containerOnly: true,
	})
}

// NoLeaseCode is the finding code for a missing DHCP lease.
const NoLeaseCode = "NET_NO_LEASE"

// leaseGracePeriod is how long a DHCP client may take after its guest starts.
const leaseGracePeriod = time.Minute

// Addresses reports duplicate addresses, and missing DHCP leases of guests that were queried.
func (j Judge) Addresses(clusters ...model.AuditFacts) []*Finding {
	found := j.Duplicates(clusters...)
	for _, cluster := range clusters {
		for _, g := range cluster.Guests {
			for _, nic := range DHCPDevices(g.Row, g.Config) {
				if seenWithoutLease(nic, g.Seen) {
					found = append(found, j.noLease(g.Row, g.Config, nic))
				}
			}
		}
	}
	return found
}

// AwaitsLease reports whether a guest started too recently to be judged.
func AwaitsLease(g model.Guest) bool {
	return g.UptimeS != nil && time.Duration(*g.UptimeS)*time.Second < leaseGracePeriod
}

// DHCPDevices lists the network devices of a guest that should have a lease by now.
func DHCPDevices(g model.Guest, config *parse.GuestConfig) []parse.GuestNIC {
	if config == nil || g.Status != model.Running || AwaitsLease(g) {
		return nil
	}
	var devices []parse.GuestNIC
	for _, nic := range config.Current.AllNICs() {
		if nic.IPv4Mode == "dhcp" && !nic.LinkDown {
			devices = append(devices, nic)
		}
	}
	return devices
}

// MissingLeases reports the DHCP devices of a container that have no IPv4 route.
func (j Judge) MissingLeases(g model.Guest, config *parse.GuestConfig, routes []parse.MainRoute) []*Finding {
	configured := map[string]bool{}
	for _, nic := range config.Current.AllNICs() {
		configured[nic.Name] = true
	}
	routed := map[string]bool{}
	for _, r := range routes {
		hasGateway := !r.Gateway.IsUnspecified()
		if hasGateway && r.Destination.IsUnspecified() && !configured[r.Interface] {
			return nil // the container has renamed or bridged its device
		}
		if hasGateway || r.Destination.IsGlobalUnicast() {
			routed[r.Interface] = true
		}
	}
	var found []*Finding
	for _, nic := range DHCPDevices(g, config) {
		if nic.Name != "" && !routed[nic.Name] {
			found = append(found, j.noLease(g, config, nic))
		}
	}
	return found
}

func seenWithoutLease(nic parse.GuestNIC, interfaces []parse.GuestInterface) bool {
	seen := false
	for _, i := range interfaces {
		if i.MAC == "" || !strings.EqualFold(i.MAC, nic.MAC) {
			continue
		}
		if slices.ContainsFunc(i.Addresses, isLease) {
			return false
		}
		seen = true
	}
	return seen
}

func isLease(p netip.Prefix) bool {
	return p.Addr().Is4() && !p.Addr().IsLinkLocalUnicast()
}

func (j Judge) noLease(g model.Guest, config *parse.GuestConfig, nic parse.GuestNIC) *Finding {
	summary := nic.Key + " has no DHCP lease on " + model.SegmentOf(nic).String()
	f := j.Find(NoLeaseCode, "", g.Subject(), summary).keyed(nic.Key).afterBlockedPath(g, nic)
	// Proxmox sets host-managed only on the devices that such a container has at its creation.
	if nic.HostManaged || !slices.Contains(config.Current.SetKeys, "entrypoint") {
		return f
	}
	f.detail("An LXC guest with its own entrypoint usually runs no DHCP client, and the device is not host-managed.")
	remedy := Remedy{
		Advice:   "Let the node request the lease: set host-managed=1 on the device, then restart the guest.",
		Commands: []Command{setOptions(config, nic.Key, parse.Option{Key: "host-managed", Value: "1"}), guestTool("reboot")},
	}
	if nic.IPv6Mode == "auto" {
		remedy.Advice += " First change IPv6 from SLAAC to DHCP or a static address, or the guest will not start."
		remedy.Commands = nil
	}
	return f.remedy(remedy).changes(model.GuestLook{Row: g, Config: config}, nic.Key)
}
