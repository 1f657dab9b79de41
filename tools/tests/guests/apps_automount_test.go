package guests

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/model/apps"
	"pvelens/tools/parse"
	"pvelens/tools/tests/collecttest"
)

func TestOnlyAGuestThatMayMountSomethingIsLeftOutOfTheSearchForVersions(t *testing.T) {
	t.Parallel()
	withVersions := func(all []apps.App) (guests []int) {
		for _, a := range all {
			if a.Kind != apps.Stack && a.Kind != apps.Container && a.Version != "" {
				guests = append(guests, a.Guest)
			}
		}
		return guests
	}
	const forgejo = 114
	usual := withVersions(listApps(t, collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{}), "").Items)
	for name, spoil := range map[string]func(table []byte, pid string) []byte{
		"an automount": func(table []byte, pid string) []byte {
			return append([]byte("/proc/"+pid+"/mounts:900: /opt autofs rw\n"), table...)
		},
		"no mounts": func(table []byte, pid string) []byte {
			return bytes.ReplaceAll(table, []byte("/proc/"+pid+"/"), []byte("/proc/4000000/"))
		},
	} {
		var mu sync.Mutex
		var searched []string
		var pid string
		env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{Spoil: func(_ context.Context, node string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			mu.Lock()
			defer mu.Unlock()
			if node == "pve2" && c.ID() == "lxc-services" {
				containers, _, _ := parse.LXCServices(a.Stdout)
				pid = containers[forgejo].First
			}
			if node == "pve2" && c.ID() == "lxc-mount-tables" {
				a.Stdout = spoil(a.Stdout, pid)
			}
			if node == "pve2" && c.ID() == "lxc-script-versions" {
				searched = append(searched, c.Values()["init"]...)
			}
			return a
		}})
		got := withVersions(listApps(t, env, "").Items)
		want := slices.DeleteFunc(slices.Clone(usual), func(vmid int) bool { return vmid == forgejo })
		if !slices.Equal(got, want) || len(want) == len(usual) || len(searched) == 0 || slices.Contains(searched, pid) {
			t.Errorf("with %s in process %s: searched %v, and found versions in %v, want %v", name, pid, searched, got, want)
		}
	}
}
