package scan

import (
	"pvelens/tools/collect/lxc"
	"pvelens/tools/judge"
)

func init() {
	Register(judge.Check{
		ID:      "dhcp-leases",
		Title:   "DHCP leases of LXC guests",
		Scope:   judge.ScopeGuest,
		Codes:   []string{judge.NoLeaseCode},
		Running: true,
	}, checkLeases)
}

func checkLeases(t *Target) []*judge.Finding {
	guest := t.Place
	isEarly := hasJustStarted(t)
	if isEarly {
		t.Settle(t.Subject, false, judge.NoLeaseCode)
	}
	if isEarly || len(judge.DHCPDevices(guest.Guest, guest.Config)) == 0 {
		t.NotApplicable("no network device is expected to have a DHCP lease")
		return nil
	}
	networks, err := lxc.ReadNetworks(t.Session, t.Entry)
	if err := lxc.ErrorFor(guest.VMID, err); err != nil {
		t.Miss(err)
		return nil
	}
	network, read := networks[guest.VMID]
	if !read {
		t.NotApplicable("the guest has stopped")
		t.Settle(t.Subject, false, judge.NoLeaseCode)
		return nil
	}
	return t.Judge.MissingLeases(guest.Guest, guest.Config, network.Routes)
}
