package model

import "testing"

func TestPctNetwork(t *testing.T) {
	for want, guest := range map[string]NewGuest{
		"--net0 name=eth0,bridge=vmbr0,tag=30,ip=10.0.30.5/24,gw=10.0.30.1": {105, "10.0.30.5/24", "10.0.30.1", "vmbr0", 30},
		"--net0 name=eth0,bridge=iot,ip6=fd00::5/64,gw6=fd00::1":            {105, "fd00::5/64", "fd00::1", "iot", 0},
		"--net0 name=eth0,bridge=vmbr1,ip=10.0.0.5/24":                      {105, "10.0.0.5/24", "", "vmbr1", 0},
	} {
		if got, ok := guest.PctNetwork(); got != want || !ok {
			t.Errorf("got %q, %v; want %q", got, ok, want)
		}
	}
	for _, guest := range []NewGuest{{VMID: 105}, {VMID: 105, Bridge: "a;reboot"}, {VMID: 105, Bridge: "a,ip=dhcp"}} {
		if got, ok := guest.PctNetwork(); ok {
			t.Errorf("%+v gives %q", guest, got)
		}
	}
}
