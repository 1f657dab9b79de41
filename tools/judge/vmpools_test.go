package judge

import "testing"

func TestAnUnreadVMDoesNotHideTheRepairOfItsNodesPool(t *testing.T) {
	const code = "ZFS_POOL_DEGRADED"
	record := ScanRecord{
		Clusters:   []string{""},
		GuestNodes: map[string]string{"guest/102": "birch"},
		Checks: []CheckResult{
			{Check: Check{Scope: ScopeNode, Codes: []string{code}}, Outcomes: []CheckOutcome{{Subject: "node/birch", Ran: true}}},
			{Check: Check{Scope: ScopeGuest, Codes: []string{code}}, Outcomes: []CheckOutcome{{Subject: "guest/102"}}},
		},
	}
	for subject, want := range map[string]bool{"storage/birch/tank": true, "guest/102": false} {
		if got := record.Covered(code, subject); got != want {
			t.Errorf("%s: covered is %v, want %v", subject, got, want)
		}
	}
}
