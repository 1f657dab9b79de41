package addressbook

import (
	"fmt"
	"testing"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

// TestContainersOfEachVM: a stopped container has its address back tomorrow, so a VM that
// was not asked for its containers leaves every address unproven.
func TestContainersOfEachVM(t *testing.T) {
	nics := func(kind string, n int) (out []*networks.DynamicNIC) {
		for i := range n {
			cfg := &parse.GuestConfig{}
			cfg.Current.Agent = &parse.Agent{Enabled: true}
			g := model.Guest{}
			g.VMID, g.Name, g.Type = 100+i, fmt.Sprint(kind, i), kind
			out = append(out, &networks.DynamicNIC{Place: &inventory.Place{Guest: g, Config: cfg}})
		}
		return out
	}
	for _, c := range []struct{ lxc, vms, missing int }{{30, 3, 0}, {0, networks.MaxObserved, 0}, {3, networks.MaxObserved + 2, 2}} {
		b := &Book{}
		asked, vms := b.guestsOf(append(nics("lxc", c.lxc), nics("qemu", c.vms)...)), 0
		for _, d := range asked {
			if d.Place.Type == "qemu" {
				vms++
			}
		}
		if vms+c.missing != c.vms || len(b.missing) != c.missing || len(asked) > networks.MaxObserved {
			t.Errorf("%+v: %d VMs are asked, missing %q", c, vms, b.missing)
		}
	}
}
