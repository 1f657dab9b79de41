package main

import (
	"context"
	"strings"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/recording"
)

// Commands that probe an address are left out, because record cannot foresee the address.
func TestARecordingHasTheSourcesOfEveryCommand(t *testing.T) {
	testbed.Slow(t)
	var answered sync.Map
	note := func(_ context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if !a.NotRecorded {
			answered.Store(machine+"/"+recording.Key(c), true)
		}
		return a
	}
	text := newInstallation(t, oneProfile).simulate(fixtures.Homelab()).run("record", "--names", "-", "104", "110", "115")
	in := newInstallation(t, oneProfile).simulateWith(fixtures.Homelab(), fixtures.Options{Spoil: note})
	for _, line := range []string{
		"find :53", "find 192.168.1.23", "find immich", "why 104", "why 110", "why 115", "why pve1", "reboot pve1", "reboot pve2",
		"history pve1", "history 104", "history tank", "history 110 --since 30d", "changes --since 7d", "recent-tasks --hours 720",
		"inspect-compose-stack --guest 104", "list-guest-containers 110", "list-snapshots 104", "list-snapshots --impossible",
		"list-backups 104", "backups 104", "disks", "updates --guests=false", "updates 104", "list-storage", "get-node-capacity",
	} {
		answered.Clear()
		in.run(append(strings.Fields(line), "--json")...)
		for entry := range answered.Range {
			if !strings.Contains(text, "\n-- "+entry.(string)+".") {
				t.Errorf("%s needs %s", line, entry)
			}
		}
	}
}
