package network

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/model"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
)

func TestOneGuestsPrefixLengthDoesNotDefineItsNetwork(t *testing.T) {
	testbed.Slow(t)
	testbed.Needs(t, testbed.GNU, testbed.Unpacked(programsVariable), testbed.Programs("busybox", "dockerd", "ping", "setpriv"))
	if !testbed.Isolated(t) {
		return
	}
	for name, c := range map[string]struct {
		firstMask, dhcpRange, want string
	}{
		"too small a subnet":                    {"/28", "10.77.1.20-30", "10.77.1.9/27"},
		"too large a subnet":                    {"/16", "10.77.1.20-30", "10.77.1.9/27"},
		"the range of another network is in it": {"/16", "10.77.2.20-30", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v := &vlan{lab: newLab(t), random: rand.New(rand.NewPCG(1, 0)), number: 1, taken: map[string]string{}}
			router, mac := v.newMachine()
			v.run("ip link add", v.bridge(), "up type bridge; plug", router, v.bridge(), mac, v.address(1)+subnetMask)
			for n := 2; n <= 4; n++ {
				v.run("sed -i '/^net0/s/$/,gw=" + v.address(1) + "/' /etc/pve/nodes/pve1/lxc/" + v.addGuest(lxc, v.address(n)).id + ".conf")
			}
			first := v.guests[0].id
			v.run(fmt.Sprintf("sed -i 's,%s,%s,' /etc/pve/nodes/pve1/lxc/%s.conf", subnetMask, c.firstMask, first))
			v.run("ip -n", first, "address flush dev eth0; ip -n", first, "address add", v.address(2)+c.firstMask, "dev eth0")
			now := time.Now()
			v.publish(now)

			env := v.env(t, t.TempDir(), now)
			_, profile := collecttest.Behind(t, env)
			var err error
			profile.DHCPRanges, err = profiles.ParseDHCPRanges(c.dhcpRange, nil)
			must(t, err)
			found := harness.MustCall[*addresses.FreeList](t, env, "find_free_address", `{"network":"10.77.1.9-10"}`)
			if got := append(found.NewGuests, model.NewGuest{})[0].Address; got != c.want || !found.Items[0].NoSignOfUse && c.want == "" {
				t.Errorf("got %q, want %q: %s", got, c.want, found.InShort)
			}
		})
	}
}
