package history

import "testing"

func TestAFieldThatAnOlderScanLacksIsUnknown(t *testing.T) {
	guest := func(facts map[string]string) *Look {
		l := at(1)
		l.Facts["lab/guest/101"] = facts
		return l
	}
	old := guest(map[string]string{Settings: "known", "cores": "2"})
	now := guest(map[string]string{Schema: "1", Settings: "known", "cores": "4", "hotplug": "disk"})
	for name, c := range map[string]struct {
		before  *Look
		changes int
	}{
		"the same schema":         {guest(map[string]string{Schema: "1", Settings: "known", "cores": "2"}), 2},
		"an upgrade":              {old, 1},
		"one during an outage":    {(&Look{}).Filled(old), 1},
		"one with unread configs": {guest(map[string]string{Schema: "1", Settings: Unknown}).Filled(old), 1},
	} {
		if got := Changes(c.before, now); len(got) != c.changes || got[0].Key != "cores" {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
