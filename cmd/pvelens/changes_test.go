package main

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
)

func TestChangesDuringATotalOutage(t *testing.T) {
	shortenSSHRetry(t)
	var changed, down atomic.Bool
	edit := func(_ context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		switch {
		case down.Load():
			return fixtures.Answer{Lost: "HOST_UNREACHABLE\nconnection reset\n"}
		case changed.Load() && machine == "pve2" && c.ID() == "node-df":
			a.Stdout = withFilesystem(a.Stdout, "/mnt/media", 990)
		case changed.Load() && c.ID() == "guest-configs":
			a.Stdout = []byte(strings.ReplaceAll(string(a.Stdout), "106.conf:memory: 2048", "106.conf:memory: 8192"))
		}
		return a
	}
	cluster := fixtures.Homelab()
	in := newInstallation(t, oneProfile).simulateWith(cluster, fixtures.Options{Spoil: edit})
	minute := func(n time.Duration) string { return "--at=" + cluster.Clock.Add(n*time.Minute).Format(time.RFC3339) }

	down.Store(true)
	if _, err := in.try("changes"); !strings.Contains(fmt.Sprint(err), "HOST_UNREACHABLE") {
		t.Errorf("without saved scans: %v", err)
	}
	down.Store(false)
	in.run("watch", minute(0))
	changed.Store(true)
	in.run("watch", minute(1))
	down.Store(true)
	in.run("watch", minute(2))

	const memory = "memory 2.0 GiB → 8.0 GiB"
	for _, tt := range []struct {
		filter   string
		want     []string
		unwanted string
	}{
		{"", []string{memory, "NODE_FS_FULL", "NODE_SILENT", `"complete":false`, "HOST_UNREACHABLE"}, "removed"},
		{"Paperless", []string{memory, "CT 106 (paperless)"}, "NODE_FS_FULL"},
		{"CT106", []string{memory}, "NODE_FS_FULL"},
		{"--node=PVE2", []string{"NODE_FS_FULL", "NODE_SILENT"}, memory},
		{"paperles", []string{"NOT_FOUND"}, "items"},
		{"--node=pve9", []string{"NOT_FOUND"}, "items"},
		{"paperless --node=pve2", []string{"NOT_FOUND"}, "items"},
	} {
		out, err := in.try(append([]string{"changes", "--json", minute(3)}, strings.Fields(tt.filter)...)...)
		got := fmt.Sprint(out, err)
		for _, want := range tt.want {
			if !strings.Contains(got, want) {
				t.Errorf("changes %s lacks %q:\n%s", tt.filter, want, got)
			}
		}
		if strings.Contains(got, tt.unwanted) {
			t.Errorf("changes %s has %q:\n%s", tt.filter, tt.unwanted, got)
		}
	}
}
