package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/model"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/backups"
)

// Clocks were changed in the night to the 25th of October: a backup at midnight is one of
// its day before that too.
func TestBackupsBeforeClocksChanged(t *testing.T) {
	zone, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	now := time.Date(2026, 11, 2, 12, 0, 0, 0, zone)
	seen := now.Unix() - 5
	var archives []string
	for i := range model.CalendarDays {
		at := time.Date(2026, 11, 2-i, 0, 0, 5, 0, zone)
		archives = append(archives, fmt.Sprintf(`{"content":"backup","ctime":%d,"format":"tar","size":1073741824,"subtype":"lxc","vmid":101,"volid":"nas:backup/vzdump-lxc-101-%s.tar"}`, at.Unix(), at.Format("2006_01_02-15_04_05")))
	}
	env := collecttest.Replay(t, fixtures.Scenario{Name: "eins", Clock: now, Machines: []fixtures.Machine{{Name: "eins", Role: allowlist.PVE, Source: harness.Override{Base: fixtures.Heimlabor().Machines[0].Source, Answers: map[string]fixtures.Answer{
		"state": harness.Stdout("==> /etc/pve/.members <==\n{\"nodename\":\"eins\",\"version\":1}\n\n==> /etc/pve/.vmlist <==\n{\"version\":1,\"ids\":{\"101\":{\"node\":\"eins\",\"type\":\"lxc\",\"version\":1}}}\n\n==> /etc/pve/.rrd <==\n" +
			fmt.Sprintf("pve2-node/eins:86400::%[1]d:0.1:4:0.1:0.0:8589934592:4294967296:0:0:100000000000:20000000000:1:1\npve2-storage/eins/nas:%[1]d:1000000000000:1000\n", seen)),
		"guest-configs":   harness.Stdout("/etc/pve/nodes/eins/lxc/101.conf:hostname: a\n"),
		"cluster-configs": harness.Stdout("/etc/pve/storage.cfg:dir: nas\n/etc/pve/storage.cfg:\tpath /srv\n/etc/pve/storage.cfg:\tcontent backup\n/etc/pve/jobs.cfg:vzdump: nightly\n/etc/pve/jobs.cfg:\tall 1\n/etc/pve/jobs.cfg:\tschedule daily\n/etc/pve/jobs.cfg:\tstorage nas\n"),
		"pools":           {Exit: 1}, "lxc-list": harness.Stdout("VMID Status Lock Name\n101 running a\n"), "backup-logs": {Exit: 1}, "node-tasks": {Exit: 1}, "vzdump-defaults": {Exit: 1}, "mounts": harness.Stdout("/dev/sda1 / ext4 rw\n"),
		"clock": harness.Stdout(fmt.Sprintf("%d.000000000%s\n", now.Unix(), now.Format("-0700"))), "backups+eins+nas": harness.Stdout("[" + strings.Join(archives, ",") + "]"),
	}}}}}, fixtures.Options{})
	r, err := backups.BackupsTool.Call(t.Context(), env, []byte(`{}`))
	if err != nil {
		t.Fatal(err)
	}
	if days := r.(*backups.Backups).Items[0].Days; slices.ContainsFunc(days, func(d string) bool { return d != model.DayMade }) {
		t.Errorf("%v, problems %v", days, r.Head().Problems)
	}
}

func TestBackupsForPeople(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for args, want := range map[string]struct {
		sentence string
		first    string
		needs    bool
	}{
		`{}`:                    {"Backups: 15 of 19 fresh, 3 late (pve3 is offline), 1 stale; 3 volumes not backed up. CT 107 (vaultwarden) needs attention.", "CT 107 (vaultwarden) 19 days ago ! --------------", true},
		`{"guest":"paperless"}`: {"CT 106 (paperless): last backup 17 hours ago.", "CT 106 (paperless) 17 hours ago ■x■■■■■■■■■■■■", false},
		`{"guest":"debian-13"}`: {"CT 900 (debian-13): last backup 17 hours ago.", "CT 900 (debian-13) 17 hours ago ■x■■■■■■■■■■■■", false}, // a template, when it is asked for
	} {
		r, err := backups.BackupsTool.Call(t.Context(), env, []byte(args))
		if err != nil {
			t.Fatal(err)
		}
		b := r.(*backups.Backups)
		if row := show.Join(" ", b.Tables()[0].Rows[0]...); b.Sentence != want.sentence || !strings.HasPrefix(row, want.first+" ") || b.NeedsYou() != want.needs {
			t.Errorf("%s: %s\n%s, needs somebody: %t", args, b.Sentence, row, b.NeedsYou())
		}
	}
}
