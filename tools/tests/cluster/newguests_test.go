package cluster

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/model"
	"pvelens/tools/topics/addresses"
)

func TestFreeAddressesComeWithWhatANewGuestNeeds(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.entries["pve1/root/etc/pve/datacenter.cfg"] = "next-id: lower=200,upper=203\n"
	for vmid, gateway := range map[int]string{103: "10.0.0.254", 104: "10.0.0.2", 105: "10.0.0.2"} {
		l.guests[vmid] = &addressGuest{kind: "lxc", name: "old", status: "stopped", config: "net0: name=eth0,bridge=vmbr0,ip=10.0.0.9/24,gw=" + gateway}
	}
	got := l.suggest(`{"network":"10.0.0.20-29","count":3}`).(*addresses.FreeList).NewGuests
	want := []model.NewGuest{
		{VMID: 200, Address: "10.0.0.20/24", Gateway: "10.0.0.2", Bridge: "vmbr0"},
		{VMID: 202, Address: "10.0.0.21/24", Gateway: "10.0.0.2", Bridge: "vmbr0"},
		{Address: "10.0.0.22/24", Gateway: "10.0.0.2", Bridge: "vmbr0"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
