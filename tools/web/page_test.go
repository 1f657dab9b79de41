package web_test

import (
	"crypto/sha256"
	"encoding/base64"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
	"pvelens/tools/web"
)

// home is a small report: two nodes, of which one is off, and two guests. name is what
// the running guest is called, and whatever else people write.
func home(name string) *judge.Report {
	gib := func(n int64) *int64 { return show.Ptr(n << 30) }
	days := slices.Repeat([]string{model.DayMade}, model.CalendarDays)
	days[28], days[29] = model.DayFailed, model.DayMissing
	backup := model.GuestBackup{VMID: 101, Name: name, Type: "lxc", Node: "pve1", Verdict: model.BackupStale, NewestAt: "2026-11-27T01:30:00Z", NewestAgeS: show.Ptr(int64(2 * 86400)), NewestStorage: "nas", Jobs: []string{"nightly"},
		ExcludedVolumes: []model.ExcludedVolume{{Key: "mp0", Volume: "/tank/" + name, SizeBytes: show.Ptr(int64(412e9)), Reason: "bound from the node"}}}
	r := &judge.Report{
		Status: judge.Status{
			Answer: show.Answer{Profile: "home " + name, CollectedAt: "2026-11-29T19:15:00Z"},
			Needs:  []judge.Need{{When: judge.Today, Who: name, What: "the newest backup is 2 days old", Why: "A job did not run.", Remedy: &judge.Remedy{Advice: "Back it up.", Precondition: "Check the free space.", Commands: []judge.Command{{Line: "vzdump 101", Host: "pve1", OnHost: true}}}, Code: "BACKUP_STALE", Subject: "guest/101", Findings: []uptime.FindingID{{Code: "BACKUP_STALE", Subject: "guest/101"}}}},
			Fine:   []judge.Remark{{About: "Backups", Text: "0 of 1 guest have a fresh one"}, {About: "Storage", Text: "the fullest is tank"}}, NotKnown: []string{"How pve2 is: " + name}, Careful: []string{"Reboot not " + name},
		},
		Nodes: []judge.Capacity{
			{NodeUse: model.NodeUse{Node: "pve1", Online: show.Ptr(true), MemoryTotalBytes: gib(64), MemoryUsedBytes: gib(38), CPURatio: show.Ptr(.11)}, MemoryUsedWithoutCacheBytes: gib(25)},
			{NodeUse: model.NodeUse{Node: "pve2", Online: show.Ptr(false)}},
		},
		Guests: []model.Guest{
			{VMID: 101, Name: name, Type: "lxc", Node: "pve1", Status: model.Running, GuestUse: model.GuestUse{MemoryUsedBytes: gib(3), MemoryTotalBytes: gib(12)}},
			{VMID: 102, Name: "asleep", Type: "qemu", Node: "pve2", Status: model.Unknown},
		},
		Addresses: map[string]string{"guest/101": "192.168.1.2"},
		ContainerStates: []judge.ContainerState{
			{Where: model.Where{Guest: 101}, Name: "web", Summary: model.Running}, {Where: model.Where{Guest: 101}, Name: "worker", Summary: "exited"},
			{Where: model.Where{Host: name}, Name: "web", Summary: model.Running},
		},
		Storages: []judge.Space{{Storages: []string{"tank", name}, Node: "pve1", TotalBytes: show.Ptr(int64(7.9e12)), UsedBytes: show.Ptr(int64(826e9)), UsedRatio: show.Ptr(.79)}, {Storages: []string{"local"}, Node: "pve2", Reason: name}},
		Jobs:     []model.BackupJob{{Job: "nightly", Schedule: "02:30", Storage: name}},
		Backups:  []model.BackupCalendar{{GuestBackup: backup, Days: days, Until: "2026-11-29"}},
		Networks: []judge.AddressUse{{Network: "192.168.1.0/24", Taken: []judge.Address{{Address: "192.168.1.2", Who: name, Label: name, Kind: "guest"}, {Address: "192.168.1.101"}}, Doubts: []string{name}}},
		Updates:  []model.NodeUpdates{{Node: "pve1", PVEVersion: "9.2.11", Updates: show.Ptr(12), Security: show.Ptr(3), StableFixes: show.Ptr(0), Reboot: "no"}, {Node: "pve2", Reboot: model.Unknown, Reason: name}},
	}
	other := backup // in another cluster, whose jobs could not be read
	other.Cluster, other.Jobs, other.Covered, other.Verdict = "lab", nil, model.Unknown, model.Unknown
	r.Backups = append(r.Backups, model.BackupCalendar{GuestBackup: other, Days: days, Until: "2026-11-29"})
	r.Say(true)
	r.Losses = r.Lose("", model.NodeLoss{Node: "pve1", KeepsQuorum: show.Ptr(false)}, model.NodeLoss{Node: "pve2"})
	return r
}

func written(t *testing.T, r *judge.Report) string {
	t.Helper()
	var b strings.Builder
	if err := web.Write(&b, r, time.FixedZone("CET", 3600)); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

var tags = regexp.MustCompile(`(?s)<style>.*?</style>|<[^>]*>`)

// told is the text that a reader sees, with one blank between words.
func told(page string) string {
	return strings.Join(strings.Fields(html.UnescapeString(tags.ReplaceAllString(page, " "))), " ")
}

func TestPageTellsWhatIsTrue(t *testing.T) {
	page := written(t, home("immich"))
	text := told(page)
	for _, want := range []string{
		"Sunday 29 November, 20:15", "1 problem needs attention today.", "Reboot not immich",
		"immich : the newest backup is 2 days old.", "Back it up. Check the free space. Run as root on pve1: vzdump 101",
		"38 of 64 GiB of memory in use", "CPU 11%", "2 guests: 1 running, 1 unknown", "CT 101 (immich) 2 containers: 1 running, 1 exited; 2 not on the map running 192.168.1.2 pve1 3 of 12 GiB", "immich (Docker host): 1 container", "VM 102 (asleep) unknown", "Offline. Its guests were not checked.",
		"tank, immich on pve1 79% 769 GiB of 7.2 TiB", "Storage The fullest is tank", "local on pve2 unknown: immich",
		"nightly every day at 02:30, to immich", "CT 101 (immich) 2 days ago", "28 November : backup failed for CT 101 (immich)",
		"Backup job unknown CT 101 (immich) unknown", "2 volumes excluded from backups", "CT 101 (immich) /tank/immich 384 GiB",
		"Goes down CT 101 (immich) Recovered by HA Nothing: the cluster would lose quorum", "2 days of changes in CT 101 (immich)", "Down now VM 102 (asleep)",
		"2 in use", "192.168.1.0/24", "3 updates may fix security issues",
		"What this report does not cover How pve2 is: immich",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the page does not say %q", want)
		}
	}
	if t.Failed() {
		t.Log(text)
	}
	for _, want := range []string{`aria-label="28 succeeded, 1 failed, 1 missing"`, `<li class="guest" title="immich">2</li>`, `<li class="somebody">101</li>`, `<li class="unseen">3</li>`, `id="need1"`, `<span class="n red">2 days ago`} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %s", want)
		}
	}
}

func TestEmptySectionsAreLeftOut(t *testing.T) {
	r := &judge.Report{Status: judge.Status{Answer: show.Answer{CollectedAt: "2026-11-29T19:15:00Z"}}}
	r.Say(true)
	if page := written(t, r); strings.Contains(page, "<section") || strings.Contains(page, "<a ") || !strings.Contains(told(page), "All is well.") {
		t.Error(told(page))
	}
}

// Whatever a guest is called, the page has the same elements, and its one style is the
// one that its policy permits.
func TestNamesStayText(t *testing.T) {
	element := regexp.MustCompile(`<[a-z/!][^\s>]*`)
	want := element.FindAllString(written(t, home("immich")), -1)
	for _, name := range []string{
		`</style><script>alert(1)</script>`, `"><img src=x onerror=alert(1)>`, `' onmouseover='alert(1)`, `</title><base href=//evil.example>`, `{{.Style}}`, `<!--`, `javascript:alert(1)`,
	} {
		page := written(t, home(name))
		if got := element.FindAllString(page, -1); !slices.Equal(want, got) {
			t.Errorf("%q changes the page's elements", name)
		}
		if !strings.Contains(told(page), name+" (Docker host)") {
			t.Errorf("%q is not shown as it is", name)
		}
		_, style, _ := strings.Cut(page, "<style>")
		style, _, _ = strings.Cut(style, "</style>")
		sum := sha256.Sum256([]byte(style))
		policy := "default-src 'none'; style-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
		if !strings.Contains(html.UnescapeString(page), `content="`+policy+`"`) {
			t.Errorf("%q: the policy does not permit the style", name)
		}
	}
}
