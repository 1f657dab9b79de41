package judge_test

import (
	"testing"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/model"
)

func TestTheLogOfAFormerGuestDoesNotGiveItsBackupToANewOne(t *testing.T) {
	since := func(hours float64) map[int]time.Time { return map[int]time.Time{101: ago(hours)} }
	for _, tc := range []struct {
		name             string
		remade, restored map[int]time.Time
		notes            string
		isOwn, hasRun    bool
	}{
		{name: "the same guest", isOwn: true, hasRun: true},
		{name: "renamed since", notes: "oldwiki", isOwn: true, hasRun: true},
		{name: "created before the backup", remade: since(9), isOwn: true, hasRun: true},
		{name: "created or cloned since", remade: since(2)},
		{name: "created since, with the same name", remade: since(2), notes: "files"},
		{name: "restored from its own backup", restored: since(2), notes: "files", isOwn: true, hasRun: true},
		{name: "restored from another guest's backup", restored: since(2), notes: "oldwiki", hasRun: true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			_, v := backedUp(t, "lxc", "rootfs: local:101/vm-101-disk-0.raw,size=8G\n", 5)
			v.Runs = map[int]*model.BackupRun{101: {Type: "lxc", Result: "ok", At: new(ago(5))}}
			v.Remade = tc.remade
			v.Restored = tc.restored
			v.Sources[0].Content.Archives[0].Notes = tc.notes
			row, _ := judge.Judge{}.Backups(v).Of(101)
			if (row.Newest != nil) != tc.isOwn || (row.LastRun != nil) != tc.hasRun {
				t.Errorf("got the newest backup %v, the last run %v and the verdict %s", row.Newest, row.LastRun, row.Verdict)
			}
		})
	}
}
