package guests

import (
	"testing"

	"pvelens/tools/model"
)

func TestAnIdleGuestIsNotTheBusiest(t *testing.T) {
	for share, want := range map[float64]string{0: "No use of CPU was measured.", 0.1: "CT 101 (dns) on pve1 uses the most CPU."} {
		first := GuestInUse{Name: "dns", VMID: 101, Type: "lxc", Node: "pve1", State: model.Running, CPURatio: &share}
		if got := busiestNow([]GuestInUse{first}, "cpu", comparison{}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
