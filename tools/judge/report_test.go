package judge

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

func TestSpaces(t *testing.T) {
	row := func(node, storage string, shared bool, used, total int64, with ...string) model.Storage {
		r := model.Storage{Node: node, Storage: storage, Shared: shared, State: model.StorageActive, SharesSpaceWith: with}
		if total > 0 {
			r.UsedBytes, r.TotalBytes = &used, &total
		}
		return r
	}
	off := func(node, storage string) model.Storage {
		return model.Storage{Node: node, Storage: storage, State: model.Unknown, Reason: node + " is off"}
	}
	got := Spaces([]model.Storage{
		off("b", "local"), off("b", "vm"), {Node: "b", Storage: "nas", Shared: true, State: model.Unknown, Reason: "b is off"},
		row("a", "local", false, 20, 100, "mirror"), row("a", "mirror", false, 20, 100, "local"), row("a", "nas", true, 70, 100), row("c", "nas", true, 70, 100), row("a", "vm", false, 5, 10),
		{Storage: "old", State: model.StorageDisabled}, {Node: "a", Storage: "tank", State: model.StorageElsewhere},
	})
	space := func(node string, used, total int64, storages ...string) Space {
		return Space{Storages: storages, Node: node, UsedBytes: &used, TotalBytes: &total, UsedRatio: model.Ratio(&used, &total)}
	}
	want := []Space{space("", 70, 100, "nas"), space("a", 5, 10, "vm"), space("a", 20, 100, "local", "mirror"), {Storages: []string{"local", "vm"}, Node: "b", Reason: "b is off"}}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
}

// Of a lost node only that comes back which HA can start elsewhere, and only that is
// safe of which a young backup lies elsewhere.
func TestLose(t *testing.T) {
	r := Report{Storages: []Space{{Storages: []string{"local"}, Node: "a"}, {Storages: []string{"nas"}}}, Nodes: []Capacity{{NodeUse: model.NodeUse{Node: "a", Online: show.Ptr(true)}}}}
	guest := func(vmid int, name, status, ha, verdict, at string, age int64) {
		r.Guests = append(r.Guests, model.Guest{VMID: vmid, Name: name, Node: "a", Status: status, HAState: ha})
		b := model.GuestBackup{VMID: vmid, Name: name, Node: "a", Verdict: verdict, NewestStorage: at}
		if at != "" {
			b.NewestAt, b.NewestAgeS = "2026-11-28T02:30:00Z", show.Ptr(age*86400)
		}
		r.Backups = append(r.Backups, model.BackupCalendar{GuestBackup: b})
	}
	guest(101, "moves", model.Running, "started", model.BackupFresh, "nas", 1)
	guest(102, "tied", model.Running, "started", model.BackupStale, "nas", 19)
	guest(103, "alone", model.Running, "", model.BackupFresh, "local", 1)
	guest(104, "bare", model.Stopped, "", model.BackupNever, "", 0)
	guest(105, "unsure", model.Unknown, "", model.Unknown, "", 0)
	for _, keeps := range []bool{true, false} {
		loss := model.NodeLoss{Node: "a", Tied: []int{102}, KeepsQuorum: &keeps}
		want := Loss{
			NodeLoss: loss, Online: show.Ptr(true), Down: []string{"moves", "tied", "alone", "unsure"}, Back: []string{}, At: []string{"nas"}, OldestS: 86400,
			Gone:       []string{"19 days of changes in guest 102 (tied)", "all of guest 103 (alone), whose backups are also on a", "all of guest 104 (bare)", "possibly guest 105 (unsure), whose backup status is unknown"},
			DownLabels: []string{"guest 101 (moves)", "guest 102 (tied)", "guest 103 (alone)", "guest 105 (unsure)"},
		}
		if keeps {
			want.Back, want.BackLabels = []string{"moves"}, []string{"guest 101 (moves)"}
		}
		if d := cmp.Diff(want, r.Lose("", loss)[0]); d != "" {
			t.Error(d)
		}
	}
}
