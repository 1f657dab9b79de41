package scan

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/judge"
)

var containerNetworkCodes = []string{
	"NET_ADDRESS_NOT_APPLIED", "NET_DNS_UNUSABLE", "NET_GATEWAY_UNREACHABLE", "NET_NO_DEFAULT_ROUTE",
}

func init() {
	Register(judge.Check{
		ID:      "container-network",
		Title:   "Addresses, gateways and DNS servers of LXC guests",
		Scope:   judge.ScopeGuest,
		Codes:   containerNetworkCodes,
		Running: true,
	}, checkContainerNetwork)
	Register(judge.Check{
		ID:      "guest-firewall",
		Title:   "Firewalls that block a guest",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"FIREWALL_BLOCKS_GUEST"},
		Running: true,
	}, checkGuestFirewall)
}

func checkContainerNetwork(t *Target) []*judge.Finding {
	if !judge.ConnectedContainer(*t.Guest) {
		t.NotApplicable("the guest is not an LXC guest with a connected network device")
		return nil
	}
	if hasJustStarted(t) {
		t.NotApplicable("the guest has just started")
		t.Settle(t.Subject, false, containerNetworkCodes...)
		return nil
	}
	namespaces, err := lxc.ReadNetworks(t.Session, t.Entry)
	if err := lxc.ErrorFor(t.Guest.Row.VMID, err); err != nil {
		t.Miss(err)
		return nil
	}
	own, read := namespaces[t.Guest.Row.VMID]
	if !read {
		t.NotApplicable("the guest has stopped")
		t.Settle(t.Subject, false, containerNetworkCodes...)
		return nil
	}
	findings := judge.ContainerRouting(&t.Target, namespaces)
	if !t.Deep && !judge.DNSInDoubt(&t.Target, own) {
		return findings
	}
	resolvers, err := lxc.ReadResolvers(t.Session, t.Entry)
	t.Miss(lxc.ErrorFor(t.Guest.Row.VMID, err))
	return append(findings, judge.ContainerDNS(&t.Target, own, resolvers[t.Guest.Row.VMID]))
}

func checkGuestFirewall(t *Target) []*judge.Finding {
	vmid := t.Guest.Row.VMID
	firewalls, err := inventory.ReadFirewalls(t.Session, t.Place)
	if err != nil {
		t.Miss(err)
		return nil
	}
	facts := judge.FirewallFacts{Devices: judge.FirewalledDevices(*t.Guest, firewalls), Rules: firewalls[vmid].Rules, Options: firewalls[vmid].Options}
	if len(facts.Devices) == 0 {
		t.NotApplicable("the guest's firewall is not in effect")
		return nil
	}
	if t.Guest.Row.Type == "lxc" && !hasJustStarted(t) {
		namespaces, err := lxc.ReadNetworks(t.Session, t.Entry)
		t.Miss(lxc.ErrorFor(vmid, err))
		facts.Network = namespaces[vmid]
		if facts.Rules == 0 {
			listeners, err := lxc.ReadListeners(t.Session, t.Entry)
			t.Miss(lxc.ErrorFor(vmid, err))
			facts.Listeners = listeners[vmid]
		}
	}
	return judge.GuestFirewall(&t.Target, facts)
}
