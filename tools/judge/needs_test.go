package judge

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func TestNeeds(t *testing.T) {
	names := map[string]string{"guest/101": "pihole", "guest/102": "immich", "guest/103": "jellyfin"}
	f := func(code string, severity Severity, subject, message string) *Finding {
		return &Finding{Code: code, Severity: severity, Subject: subject, Message: message}
	}
	stopped := f("GUEST_STOPPED_ONBOOT", Warning, "guest/101", "stopped")
	failedStart := f("TASK_FAILED", Critical, "guest/101", "start failed").keyed("vzstart")
	noBridge := f("NET_BRIDGE_MISSING", Warning, "guest/101", "no bridge").explains(downCause("guest/101"))
	// An item is written "when who: what", then " = " for each of Also and " + " for each of More.
	for name, tt := range map[string]struct {
		found []*Finding
		want  []string
	}{
		"information is no item": {[]*Finding{f("UPDATES_PENDING", Info, "node/pve1", "3 updates")}, []string{}},
		"ordered by urgency": {
			[]*Finding{f("CERT_EXPIRING", Warning, "node/pve1", "c"), f("DOCKER_OOM", Critical, "stack/102/photos", "b"), f("ZFS_POOL_DEGRADED", Critical, "storage/pve1/tank", "a")},
			[]string{"today tank on pve1: a", "today immich: b", "this week pve1: c"}},
		"one guest's backup is one item": {
			[]*Finding{f("BACKUP_JOB_FAILED", Warning, "guest/101", "failed"), f("BACKUP_STALE", Critical, "guest/101", "old")},
			[]string{"today pihole: old + failed"}},
		"a guest's memory and its containers are one item": {
			[]*Finding{f("GUEST_MEM_HIGH", Warning, "guest/102", "full"), f("DOCKER_OOM", Warning, "stack/102/photos", "killed"), f("CERT_EXPIRING", Warning, "guest/102", "other")},
			[]string{"this week immich: full + killed", "this week immich: other"}},
		"only identical findings are the same": {
			[]*Finding{f("BACKUP_STALE", Critical, "guest/101", "old"), f("BACKUP_STALE", Critical, "guest/103", "old"), f("BACKUP_STALE", Critical, "guest/102", "older")},
			[]string{"today pihole: old = jellyfin", "today immich: older"}},
		"an unrelated container does not hide behind the memory": {
			[]*Finding{f("GUEST_MEM_HIGH", Warning, "guest/102", "full"), f("DOCKER_RESTARTING", Warning, "stack/102/vault", "restarts")},
			[]string{"this week immich: full", "this week immich: restarts"}},
		"a second failing disk is named": {
			[]*Finding{f("SMART_FAILED", Critical, "node/pve1/sda", "sda fails"), f("SMART_FAILED", Critical, "node/pve1/sdb", "sdb fails")},
			[]string{"today pve1: sda fails", "today pve1: sdb fails"}},
		"lost data does not hide behind a lost disk": {
			[]*Finding{f("ZFS_POOL_DEGRADED", Critical, "storage/pve1/tank", "disk"), f("ZFS_DATA_ERRORS", Critical, "storage/pve1/tank", "data")},
			[]string{"today tank on pve1: data", "today tank on pve1: disk"}},
		"a symptom of another guest names it": {
			[]*Finding{f("BACKUP_STALE", Critical, "guest/101", "old"), f("BACKUP_STALE", Critical, "guest/103", "old"), f("BACKUP_UNCOVERED", Warning, "guest/103", "no job")},
			[]string{"today pihole: old = jellyfin + jellyfin: no job"}},
		"a failed start explains a stopped guest": {[]*Finding{stopped, failedStart}, []string{"today pihole: start failed + stopped"}},
		"another failed task does not": {
			[]*Finding{stopped, f("TASK_FAILED", Critical, "guest/101", "no snapshot").keyed("vzsnapshot")},
			[]string{"today pihole: no snapshot", "this week pihole: stopped"}},
		"the most specific cause leads, with the worst severity": {
			[]*Finding{stopped, failedStart, noBridge},
			[]string{"today pihole: no bridge + start failed + stopped"}},
		"a second cause stays visible": {
			[]*Finding{stopped, noBridge, f("GUEST_DISK_MISSING", Critical, "guest/101", "no disk").explains(downCause("guest/101"))},
			[]string{"today pihole: no disk + stopped", "this week pihole: no bridge"}},
		"findings that explain each other are one item": {
			[]*Finding{f("STORAGE_FULL", Critical, "storage/a", "a").explains("x").causedBy("y"), f("STORAGE_FULL", Warning, "storage/b", "b").explains("y").causedBy("x")},
			[]string{"today b: b + a: a"}},
		"a code of another version is tolerated": {[]*Finding{f("FUTURE", Warning, "node/pve1", "x")}, []string{"this week pve1: x"}},
	} {
		t.Run(name, func(t *testing.T) {
			got := show.Each(Needs(Findings(tt.found...), names), func(n Need) string {
				head := strings.Join(append([]string{n.When + " " + n.Who + ": " + n.What}, n.Also...), " = ")
				return strings.Join(append([]string{head}, n.More...), " + ")
			})
			if d := cmp.Diff(tt.want, got); d != "" {
				t.Error(d)
			}
		})
	}
}

func TestBackupOverviewCountsUnreadGuestsAsUnknown(t *testing.T) {
	facts := StatusFacts{
		Guests:   []model.Guest{{VMID: 101}, {VMID: 102, Cluster: "b"}},
		Clusters: []StatusCluster{{Backups: []model.GuestBackup{{VMID: 101, Verdict: model.BackupFresh}}}, {}},
	}
	if got := facts.backupsOverview(); got != "1 of 2 fresh, 1 unknown" {
		t.Error(got)
	}
}

func TestUpgradeLead(t *testing.T) {
	failure := time.Date(2026, 11, 29, 12, 0, 0, 0, time.UTC)
	got := UpgradeLead([]parse.PackageChange{
		{At: "2026-11-20 10:00:00", Action: "upgrade", Name: "corosync"},
		{At: "2026-11-29 10:00:00", Action: "upgrade", Name: "pve-firmware"},
		{At: "2026-11-29 11:00:00", Action: "upgrade", Name: "vim"},
		{At: "2026-11-29 14:00:00", Action: "upgrade", Name: "pve-manager"},
	}, time.FixedZone("CET", 3600), failure)
	if got != "an upgrade installed pve-firmware 3 hours before the first failure" {
		t.Error(got)
	}
}

func TestSentence(t *testing.T) {
	names := map[string]string{"guest/101": "pihole", "lab/guest/101": "pihole in lab"}
	for subject, want := range map[string]string{
		"guest/101": "pihole", "lab/guest/101": "pihole in lab", "guest/9": "guest 9", "cluster/guest/9": "guest 9", "node/pve1": "pve1", "node/pve1/sda": "pve1",
		"storage/pve1/pve/data": "pve/data on pve1", "storage/nas": "nas", "stack/101/media": "pihole", "stack/nas/media": "nas",
		"ssh://root@a:22/node/pve1": "pve1", "host/node/pve1": "pve1",
		"host/nas": "nas", "job/nightly": "backup job nightly", "cluster": "the cluster", "lab/cluster": "the cluster lab",
	} {
		if got := Who(subject, names); got != want {
			t.Errorf("%s is %q, want %q", subject, got, want)
		}
	}
	need := Need{Who: "pve1", What: "start failed: no space. See the log.", Summary: "start failed: no space"}
	if got := need.Sentence(); got != "pve1: start failed: no space. See the log." {
		t.Error(got)
	}
	if got := need.Brief().Sentence(); got != "pve1: start failed: no space." {
		t.Error(got)
	}
}

func TestDiagnosisNamesAcceptedFindings(t *testing.T) {
	worn := Finding{Code: "SMART_WEAR", Severity: Info, Subject: "node/pve2/sda", Summary: "worn", Accepted: "until 2027-01-31"}
	d := Diagnose(DiagnosisFacts{Subject: "node/pve2", Node: "pve2", Findings: []Finding{worn}, Complete: true})
	if !strings.Contains(d.Headline(), "1 accepted problem") || !strings.Contains(d.Notes[0], "until 2027-01-31") {
		t.Error(d.Headline(), d.Notes)
	}
}

func TestBackupOverviewNamesDeliberateGaps(t *testing.T) {
	facts := StatusFacts{Guests: make([]model.Guest, 3), Clusters: []StatusCluster{{Backups: []model.GuestBackup{
		{Verdict: model.BackupFresh}, {Verdict: model.BackupNever, OptedOut: true}, {Verdict: model.BackupStale, Idle: true},
	}}}}
	if got := facts.backupsOverview(); got != "1 of 3 fresh, 1 stale (idle), 1 with no backup (excluded)" {
		t.Error(got)
	}
}
