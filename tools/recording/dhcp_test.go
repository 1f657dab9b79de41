package recording

import (
	"strings"
	"testing"
)

func TestProcessNameIsKeptOnlyBesideDHCPFiles(t *testing.T) {
	const stat = "/proc/812/stat:1:812 (pihole-FTL) S 1 812 812 0 -1 4194368 36 0 0 0 0 0 0 0 20 0 1 0 1543\n"
	for command, want := range map[string]int{"lxc-dhcp-files+812+101": 1, "sockets": 0} {
		r := Recording{answers: map[string]map[string]Answer{"pve1": {command: {}}}}
		got := r.Anonymiser("a key").Output("processes", stat+"/proc/812/cgroup:1:0::/pihole-FTL.service\n")
		if strings.Count(got, "pihole-FTL") != want {
			t.Errorf("with %s: %s", command, got)
		}
	}
}
