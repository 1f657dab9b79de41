package scan

import (
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
)

func init() {
	Register(judge.Check{
		ID:      "guest-vpn",
		Title:   "VPN routes of guests",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"NET_SUBNET_SHADOWED"},
		Running: true,
	}, checkGuestVPN)
}

func checkGuestVPN(t *Target) []*judge.Finding {
	network := guestNetwork(t)
	var rules []parse.PolicyRule
	switch signal := judge.VPNSignalOf(*t.Guest, network); {
	case signal == judge.FullTunnel && !t.Deep:
		t.LeftToDeepScan()
	case signal != judge.NoVPNRoute:
		var err error
		rules, err = guestos.ReadRouteRules(t.Session, t.Entry, t.Place)
		t.Miss(err)
	}
	return judge.GuestVPNRoutes(&t.Target, network, rules)
}

// guestNetwork is the zero value if the guest's routes were not read.
func guestNetwork(t *Target) parse.NetworkNamespace {
	switch {
	case t.Place.Type == "qemu" && t.Deep:
		network, err := guestos.ReadVMNetwork(t.Session, t.Entry, t.Place)
		t.Miss(err)
		return network
	case t.Place.Type == "qemu":
		t.LeftToDeepScan()
	case judge.ConnectedContainer(*t.Guest):
		namespaces, err := lxc.ReadNetworks(t.Session, t.Entry)
		t.Miss(lxc.ErrorFor(t.Place.VMID, err))
		return namespaces[t.Place.VMID]
	default:
		t.NotApplicable("the guest has no connected network device")
	}
	return parse.NetworkNamespace{}
}
