package profiles

import (
	"fmt"
	"strings"
	"testing"
)

func TestNoOtherAddresses(t *testing.T) {
	for entry, want := range map[string]string{
		"120  win11 BC:24:11:5E:A1:20 hostpci0 2027-01-04T10:43:16+01:00": "[120 win11 bc:24:11:5e:a1:20 hostpci0 2027-01-04T09:43:16Z]",
		"win11":                          "copy the line",
		"win11 120 2027-01-04T09:43:16Z": "does not begin with a VMID",
		"120 bc:24:11:5e:a1:20 2027-01-04T09:43:16Z": "has no name",
		"120 win11 bc:24:11:5e:a1:20":                "does not end with a time",
		"120 win11 bc:24:11 2027-01-04T09:43:16Z":    "invalid MAC",
	} {
		cfg, err := parse("profiles.toml", fmt.Appendf(nil, "[profiles.lab]\nnodes = ['pve1']\nno_other_addresses = [%q]\n", entry))
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(cfg.Profiles["lab"].NoOtherAddresses)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", entry, got, want)
		}
	}
}
