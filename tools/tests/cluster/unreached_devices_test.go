package cluster

import (
	"net/netip"
	"slices"
	"testing"

	"pvelens/fixtures"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/setup"
)

func TestGuestsOfAnUnreachedNodeAreNotOfferedAsDevices(t *testing.T) {
	offered := func(options fixtures.Options) []setup.DeviceNote {
		backend, err := collecttest.Replay(t, fixtures.HomelabOnline(), options).Open("")
		if err != nil {
			t.Fatal(err)
		}
		backend.Profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("192.168.1.0/24")}
		found, err := setup.DiscoverWatchable(t.Context(), backend)
		if err != nil {
			t.Fatal(err)
		}
		return found.Devices
	}
	devices := offered(fixtures.Options{})
	for _, node := range []string{"pve1", "pve2", "pve3"} {
		got := offered(harness.WithFault(harness.TimedOut, node, "members", "state"))
		for _, d := range got {
			if !slices.Contains(devices, d) {
				t.Errorf("without %s, %s is offered as %s", node, d.Entry, d.Note)
			}
		}
		if !slices.ContainsFunc(got, func(d setup.DeviceNote) bool { return d.Note == "gateway" }) {
			t.Errorf("without %s, the router is missing from %v", node, got)
		}
	}
}
