package parse

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Printed by ceph 16.2.15 with two OSDs, one of them stopped, after the flag was muted.
const cephWarns = `
{"status":"HEALTH_WARN","checks":{"OSDMAP_FLAGS":{"severity":"HEALTH_WARN","summary":{"message":"noout flag(s) set","count":5},"detail":[],"muted":true},"OSD_DOWN":{"severity":"HEALTH_WARN","summary":{"message":"1 osds down","count":1},"detail":[{"message":"osd.1 (root=default,host=pve2) is down"}],"muted":false}},"mutes":[{"code":"OSDMAP_FLAGS","sticky":false,"summary":"noout flag(s) set","count":5}]}`

func TestReadCephHealth(t *testing.T) {
	for out, want := range map[string]*CephHealth{
		cephWarns: {Status: "HEALTH_WARN", Checks: []CephCheck{
			{Code: "OSDMAP_FLAGS", Muted: true, Message: "noout flag(s) set"},
			{Code: "OSD_DOWN", Message: "1 osds down", Details: []string{"osd.1 (root=default,host=pve2) is down"}},
		}},
		"\n" + `{"status":"HEALTH_OK","checks":{},"mutes":[]}`: {Status: "HEALTH_OK"},
	} {
		got, notes, err := ReadCephHealth([]byte(out))
		if diff := cmp.Diff(want, got); diff != "" || len(notes) > 0 || err != nil {
			t.Error(diff, notes, err)
		}
	}
	for _, out := range []string{"", "timed out\n", `{}`} {
		if h, _, err := ReadCephHealth([]byte(out)); err == nil {
			t.Errorf("%q is read as %+v", out, h)
		}
	}
}

func FuzzCephLayout(f *testing.F) {
	f.Add([]byte(`[{"pool_name":"vms","size":3,"min_size":2},{"pool_name":"cut"}]`))
	f.Add([]byte("[mon.pve1]\n[mon.]\n"))
	f.Fuzz(func(t *testing.T, out []byte) {
		_, _, _ = CephOutOSDs(out)
		pools, _, _ := CephPools(out)
		for _, p := range pools {
			if p.Size == nil || p.MinSize == nil {
				t.Fatalf("pool %q has no sizes", p.Name)
			}
		}
		if monitors, _, _ := CephMonitors(out); slices.Contains(monitors, "") {
			t.Fatal("a monitor has no name")
		}
	})
}

func TestCephTimedOut(t *testing.T) {
	for stderr, want := range map[string]bool{
		"timed out\n": true,
		"Cluster connection interrupted or timed out\n":                          true,
		"[errno 110] RADOS timed out (error connecting to the cluster)\n":        true,
		"[errno 13] RADOS permission denied (error connecting to the cluster)\n": false,
	} {
		diff(t, want, CephTimedOut([]byte(stderr)))
	}
}
