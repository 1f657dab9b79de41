package parse

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestContainerStarts(t *testing.T) {
	got, notes, err := ContainerStarts([]byte(`1795967880.104211 pve1 systemd[1]: Started pve-container@101.service - PVE LXC Container: 101.
-- Boot 5be21fec7f4c958e2d23dc67d760036b --
1795967760.000000 pve1 systemd[1]: Started PVE LXC Container: 101.
`))
	if diff := cmp.Diff(map[int][]int64{101: {1795967760, 1795967880}}, got); diff != "" || notes != nil || err != nil {
		t.Error(diff, notes, err)
	}
	if _, _, err := ContainerStarts([]byte("Killed\n")); err == nil {
		t.Error("foreign output was accepted")
	}
}
