package parse

import (
	"strings"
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

func TestSustainedGuestPressure(t *testing.T) {
	got, _, err := SustainedGuestPressure([]byte(strings.ReplaceAll(cgroupText, "DIR", "/sys/fs/cgroup/lxc/101")))
	want := Pressure{CPUSome: new(3.0), CPUFull: new(0.0), IOSome: new(3.0), MemSome: new(3.0)}
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Error(diff, err)
	}
}
