package sweeps

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/homelab"
)

func TestThePageCallsARunningContainersAddressInUse(t *testing.T) {
	t.Parallel()
	const neighbour = `[{"dst":"10.20.0.54","dev":"vmbr0","lladdr":"02:42:0a:14:00:36","state":["STALE"]}]`
	for _, neighbours := range []string{neighbour, "[]"} {
		sc := scenarios.Variant(t, "addresses-of-containers-in-a-vlan", map[string]string{"pva/neighbours.out": neighbours + "\n"})
		env := harness.WithHistoryAt(t, sc, t.TempDir(), 0)
		backend, _ := env.Open("") // a replay always opens
		backend.Profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
		if answer := harness.Ask(t, env, `check_ip_availability {"address":"10.20.0.54"}`); !strings.Contains(answer, `"verdict":"in_use"`) {
			t.Fatalf("with the neighbours %s, ip says %s", neighbours, answer)
		}
		report, err := homelab.ReportTool.Call(t.Context(), env, nil)
		if err != nil {
			t.Fatal(err)
		}
		taken := report.(*judge.Report).Networks[0].Taken
		i := slices.IndexFunc(taken, func(a judge.Address) bool { return a.Address == "10.20.0.54" })
		if i < 0 || taken[i].Reserved {
			t.Errorf("with the neighbours %s: %+v", neighbours, taken)
		}
	}
}
