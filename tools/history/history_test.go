package history

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

var begin = time.Date(2026, 11, 1, 10, 0, 0, 0, time.UTC)

// at is a look of a cluster whose containers in guest 106 were read. Findings are written
// as "warning DOCKER_OOM stack/106/web message", problems as "! pve3 HOST_UNREACHABLE message".
func at(hours int, lines ...string) *Look {
	l := &Look{Clusters: []Cluster{{Name: "lab", Whole: true}}, Facts: map[string]map[string]string{"lab/guest/101": {}, "lab/guest/106": {Containers: "2"}}}
	l.CollectedAt, l.Complete = begin.Add(time.Duration(hours)*time.Hour).Format(time.RFC3339), true
	for _, line := range lines {
		w := strings.SplitN(line, " ", 4)
		if w[0] == "!" {
			l.Complete = false
			l.Problems = append(l.Problems, show.Problem{Node: w[1], Code: show.Code(w[2]), Message: w[3]})
			continue
		}
		f := judge.Finding{Severity: judge.Severity(w[0]), Code: w[1], Subject: w[2], Message: w[3], Evidence: []judge.Evidence{}}
		if n, found := strings.CutSuffix(w[3], " errors"); found {
			f.Evidence = append(f.Evidence, judge.Evidence{Name: "errors", Value: n, Unit: "errors"})
		}
		f.Key = strings.Trim(legacyItem(f), `"`)
		l.Findings = append(l.Findings, Finding{Finding: f})
	}
	return l
}

func TestNewsAreToldOnceAndNeverInvented(t *testing.T) {
	const (
		stale   = "warning BACKUP_STALE guest/101 has had no backup for 2 days"
		older   = "warning BACKUP_STALE guest/101 has had no backup for 3 days"
		worst   = "critical BACKUP_STALE guest/101 has had no backup for 8 days"
		web     = `warning DOCKER_RESTARTING stack/106/shop "web" restarts`
		db      = `warning DOCKER_RESTARTING stack/106/shop "db" restarts`
		silent  = "! pve3 HOST_UNREACHABLE connect: connection refused"
		still   = "! pve3 HOST_UNREACHABLE i/o timeout"
		another = "! pve1 TIMEOUT zpool-status did not end within 20 s"
		memory  = "warning GUEST_MEM_HIGH guest/101 uses 91% of its memory"
		full    = "info UPDATES_PENDING node/pve1 3 updates wait"
	)
	covered := func(l *Look, without ...string) *Look {
		o := l.observation()
		o.Coverage = func(string, string) (bool, []string) { return true, without }
		l.Observe(o)
		return l
	}
	outage := at(2, silent)
	outage.Clusters, outage.Facts = nil, nil
	upgraded := func(l Look) *Look {
		l.Rules = "new version"
		return &l
	}
	other := at(2)
	other.Rules = "new limits"
	stopped, off := at(2), at(2)
	stopped.Facts["lab/guest/106"] = map[string]string{"status": "stopped"}
	off.Facts["lab/guest/106"] = map[string]string{"status": "stopped"}
	nas := func(l *Look) *Look { // a node without a cluster has its own name as the cluster's
		l.Clusters[0].Name, l.Facts = "storage", map[string]map[string]string{"storage/guest/106": l.Facts["lab/guest/106"]}
		return l
	}
	deleted := at(2)
	delete(deleted.Facts, "lab/guest/106")
	second := at(2, "warning BACKUP_STALE lab/guest/101 has had no backup for 3 days")
	second.Clusters = []Cluster{{Name: "lab", Whole: true}, {Name: "work", Whole: true}}
	guest := func(hours int, facts ...string) *Look {
		l := at(hours, stale)
		l.Facts["lab/guest/101"] = map[string]string{"type": facts[0], "name": facts[1], "net0.mac": facts[2]}
		return l
	}
	accepted := at(2, stale)
	accepted.Findings[0].Severity, accepted.Findings[0].Accepted = judge.Info, "until 2027-01-01: known"
	for name, tt := range map[string]struct {
		looks []*Look
		want  []string // news of each look but the first
	}{
		"another number is no news":                        {[]*Look{at(1, stale), at(2, older)}, []string{""}},
		"new, worse, better, resolved":                     {[]*Look{at(1), at(2, stale), at(3, worst), at(4, stale), at(5)}, []string{"new", "worse", "better", "resolved"}},
		"a total outage resolves nothing":                  {[]*Look{at(1, stale), outage, outage, at(4, stale), at(5)}, []string{"", "", "", "resolved"}},
		"an upgrade during an outage repeats nothing":      {[]*Look{at(1, stale), upgraded(*outage), upgraded(*at(3, stale))}, []string{"", ""}},
		"a lost command resolves nothing":                  {[]*Look{covered(at(1, stale), "a"), covered(at(2), "a", "b"), covered(at(3), "a")}, []string{"", "resolved"}},
		"one container of two":                             {[]*Look{at(1, web), at(2, db)}, []string{"new db, resolved web"}},
		"not looked at is not resolved":                    {[]*Look{at(1, stale), at(2, silent), at(3, still), at(4, still, stale), at(5)}, []string{"", "", "", "resolved"}},
		"an unrelated gap does not delay resolution":       {[]*Look{at(1, silent, stale), covered(at(2, still))}, []string{"resolved"}},
		"another thing unread proves nothing":              {[]*Look{at(1, silent, stale), at(2, silent, another), covered(at(3, silent))}, []string{"", "resolved"}},
		"worse after it was out of sight":                  {[]*Look{at(1, stale), at(2, silent), at(3, worst)}, []string{"", "worse"}},
		"other limits resolve nothing":                     {[]*Look{at(1, stale), other}, []string{""}},
		"a guest that is off has no containers to look at": {[]*Look{at(1, web), stopped, at(3, web), at(4)}, []string{"", "", "resolved"}},
		"a node can be called storage":                     {[]*Look{nas(at(1, web)), nas(off), nas(at(3, web))}, []string{"", ""}},
		"what is gone with its guest is not resolved":      {[]*Look{at(1, web), deleted}, []string{""}},
		"a guest that was renamed is the same":             {[]*Look{guest(1, "lxc", "web", "A"), guest(2, "lxc", "www", "A")}, []string{""}},
		"another guest with its VMID has news of its own":  {[]*Look{guest(1, "lxc", "web", "A"), guest(2, "lxc", "db", "B"), guest(3, "qemu", "db", "B")}, []string{"new", "new"}},
		"a second cluster changes no subject":              {[]*Look{at(1, stale), second}, []string{""}},
		"load must last":                                   {[]*Look{at(1), at(2, memory), at(3), at(4, memory), at(5, memory), at(6), at(7, memory), at(8), at(9)}, []string{"", "", "new", "", "", "", "", "resolved"}},
		"a failed task that grows old is not resolved":     {[]*Look{at(1), at(2, "warning TASK_FAILED guest/101 start failed: x"), at(60)}, []string{"new", ""}},
		"what can wait is no news":                         {[]*Look{at(1), at(2, full), at(3)}, []string{"", ""}},
		"accepting is no news, its end is":                 {[]*Look{at(1, stale), accepted, at(3, stale)}, []string{"", "new"}},
		"errors that double are worse": {[]*Look{at(1, "warning SMART_MEDIA_ERRORS node/pve1/sda 4 errors"), at(2, "warning SMART_MEDIA_ERRORS node/pve1/sda 7 errors"), at(3, "warning SMART_MEDIA_ERRORS node/pve1/sda 9 errors"), at(4, "warning SMART_MEDIA_ERRORS node/pve1/sda 9 errors")},
			[]string{"", "worse", ""}},
	} {
		t.Run(name, func(t *testing.T) {
			var before *Look
			for i, l := range tt.looks {
				now := l.After(before)
				var said []string
				for _, p := range News(before, now, judge.Warning) {
					said = append(said, strings.TrimSpace(p.What+" "+show.If(strings.HasPrefix(p.Code, "DOCKER"), strings.Trim(p.Key, `"`))))
				}
				if before == nil {
					before = now
					continue
				}
				before = now
				want := tt.want[i-1]
				if !strings.Contains(want, "db") {
					said = show.Each(said, func(s string) string { return strings.Fields(s)[0] })
				}
				if got := strings.Join(said, ", "); got != want {
					t.Errorf("look %d: %q, want %q", i+1, got, want)
				}
			}
		})
	}
}

func TestChanges(t *testing.T) {
	before, now := at(1), at(2)
	before.Facts = map[string]map[string]string{"lab/guest/1": {"memory": "2", "status": Unknown, "cores": "1"}, "lab/guest/2": {}, "lab/guest/3": {Containers: "1"}, "lab/guest/3/container/web": {}, "lab/guest/4": {Containers: "1"}, "lab/guest/4/container/db": {}}
	now.Facts = map[string]map[string]string{"lab/guest/1": {"memory": "4", "status": "running", "tags": "x"}, "lab/guest/3": {Containers: Unknown}, "lab/guest/4": {Containers: "0"}, "lab/guest/5": {}}
	want := []Change{
		{Subject: "lab/guest/1", Key: "cores", From: "1"}, {Subject: "lab/guest/1", Key: "memory", From: "2", To: "4"}, {Subject: "lab/guest/1", Key: "tags", To: "x"},
		{Subject: "lab/guest/2", Went: true}, {Subject: "lab/guest/4", Key: Containers, From: "1", To: "0"}, {Subject: "lab/guest/4/container/db", Went: true}, {Subject: "lab/guest/5", Came: true},
	}
	if d := cmp.Diff(want, Changes(before, now)); d != "" {
		t.Error(d)
	}
	before.Facts = map[string]map[string]string{"lab/guest/1": {"type": "lxc", "name": "a", "net0.mac": "A"}, "lab/guest/1/container/x": {}, "lab/guest/2": {"memory": "2", Settings: "known"}}
	now.Facts = map[string]map[string]string{"lab/guest/1": {"type": "lxc", "name": "b", "net0.mac": "B"}, "lab/guest/1/container/y": {}, "lab/guest/2": {Settings: Unknown}}
	if d := cmp.Diff([]Change{{Subject: "lab/guest/1", Went: true}, {Subject: "lab/guest/1", Came: true}}, Changes(before, now)); d != "" {
		t.Errorf("another guest with the same VMID: %s", d)
	}
	now.Facts, now.Clusters[0].Whole = map[string]map[string]string{}, false
	if got := Changes(before, now); slices.ContainsFunc(got, func(c Change) bool { return c.Subject == "lab/guest/2" }) {
		t.Errorf("a guest that was not read is gone: %v", got)
	}
}

// write adds a look an hour for some days.
func write(t *testing.T, d Folder, hours int) {
	t.Helper()
	for i := range hours {
		if err := d.Add(at(i)); err != nil {
			t.Fatal(err)
		}
	}
}

func TestLooksThinOut(t *testing.T) {
	var all []Entry
	unchanged := make([][]difference, 1000)
	now := begin
	for i := range 100 * 24 * 4 { // every quarter of an hour
		now = begin.Add(time.Duration(i) * 15 * time.Minute)
		all = append(all, Entry{Number: i, At: now, size: 1000})
		for _, e := range surplus(all, now, unchanged) {
			all = slices.DeleteFunc(all, func(o Entry) bool { return o == e })
		}
	}
	hours, days := 0, map[string]int{}
	for _, e := range all {
		if now.Sub(e.At) <= Hourly {
			hours++
		} else {
			days[e.At.Format(time.DateOnly)]++
		}
	}
	if hours != 49 || len(days) != 89 || all[len(all)-1].At != now {
		t.Errorf("%d looks of the last two days, and of %d days before", hours, len(days))
	}
	for day, n := range days {
		if n > 1 {
			t.Errorf("%d looks of %s", n, day)
		}
	}
	for i := range all {
		all[i].size = most / 10
	}
	if got := surplus(all, now, unchanged); len(got) == 0 || got[0] != all[0] {
		t.Errorf("a folder that is too large loses %v", got)
	}
}

func TestOneWriterAndOnlyItsUserReads(t *testing.T) {
	d := Folder(filepath.Join(t.TempDir(), "new", "lab"))
	unlock, err := d.Lock(time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := d.Lock(time.Time{}); err == nil {
		t.Error("two writers at once")
	}
	write(t, d, 2)
	unlock()
	if unlock, err = d.Lock(time.Time{}); err != nil {
		t.Error(err)
	}
	unlock()
	files, _ := filepath.Glob(string(d) + "/*")
	for _, name := range files {
		if info, err := os.Stat(name); err != nil || !testbed.HasMode(info, 0o600) {
			t.Errorf("%s: %v, %v", name, info.Mode(), err)
		}
	}
	if info, err := os.Stat(string(d)); err != nil || !testbed.HasMode(info, 0o700) || len(files) != 3 {
		t.Errorf("%v %v, files %v", info.Mode(), err, files)
	}
}

func TestAWrongClockCostsLittle(t *testing.T) {
	d := Folder(t.TempDir())
	write(t, d, 30)
	for _, hours := range []int{50_000, 31, -400_000, 32} {
		if err := d.Add(at(hours, "info A_B cluster x")); err != nil {
			t.Fatal(err)
		}
		if l := d.Last(); l == nil || !l.At().Equal(begin.Add(time.Duration(hours)*time.Hour)) {
			t.Errorf("after a look at hour %d the last one is %v", hours, l)
		}
	}
	if n := len(d.List()); n < 25 {
		t.Errorf("%d looks are left", n)
	}
}

func TestABrokenFileCostsOnlyItself(t *testing.T) {
	d := Folder(t.TempDir())
	write(t, d, 3)
	all := d.List()
	name := filepath.Join(string(d), all[2].file())
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	for _, broken := range [][]byte{nil, text[:len(text)-9], []byte("no look"), slices.Concat(text[:len(text)-31], []byte("xy"), text[len(text)-29:])} {
		if err := os.WriteFile(name, broken, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := d.Read(all[2]); err == nil {
			t.Errorf("%q was read", broken)
		}
		if l := d.Last(); l == nil || !l.At().Equal(all[1].At) {
			t.Errorf("the last whole look is %v", l)
		}
	}
	if err := d.Add(at(3)); err != nil || len(d.List()) != 4 {
		t.Errorf("%v, %v", d.List(), err)
	}
}

func TestAReaderIsToldOnce(t *testing.T) {
	d := Folder(t.TempDir())
	const stale, full = "warning BACKUP_STALE guest/101 old", "warning STORAGE_FULL storage/nas full"
	down := errors.New("no answer")
	for i, step := range []struct {
		found []string
		err   error
		want  string
	}{
		{[]string{stale}, nil, "[new BACKUP_STALE]"},
		{[]string{stale}, nil, ""},
		{[]string{stale, full}, down, "[new STORAGE_FULL]"},
		{[]string{stale, full}, nil, "[new STORAGE_FULL]"}, // what did not arrive is said again
		{[]string{stale, full}, nil, ""},
		{nil, nil, "[resolved BACKUP_STALE resolved STORAGE_FULL]"},
	} {
		if i == 4 { // of a broken memory, the last look tells what was said
			if err := os.WriteFile(filepath.Join(string(d), "told-phone.json.gz"), []byte("x"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		said := ""
		l := at(i, step.found...)
		err := d.Tell("phone", l, judge.Warning, func(news []Piece) error {
			said = fmt.Sprint(show.Each(news, func(p Piece) string { return p.What + " " + p.Code }))
			return step.err
		})
		if said != step.want || !errors.Is(err, step.err) {
			t.Errorf("look %d: said %q, %v; want %q", i, said, err, step.want)
		}
		if err := d.Add(l); err != nil {
			t.Fatal(err)
		}
	}
}

// What cannot be remembered is not said: it would be said with every look.
func TestNothingIsSaidThatCannotBeRemembered(t *testing.T) {
	d := Folder(t.TempDir())
	if err := os.Mkdir(filepath.Join(string(d), next+"-phone"), 0o700); err != nil {
		t.Fatal(err)
	}
	err := d.Tell("phone", at(1, "critical STORAGE_FULL storage/nas full"), judge.Warning, func([]Piece) error {
		t.Error("said")
		return nil
	})
	if err == nil {
		t.Error("no error")
	}
}

// A dead-man's switch is told of a look where nothing is missing but a node that is off,
// once somebody knows of that.
func TestWhatIsKnownToBeOffIsNoGap(t *testing.T) {
	const off = "! pve3 HOST_UNREACHABLE the cluster says that node pve3 is offline"
	open, known := at(1, off, "critical NODE_OFFLINE node/pve3 is offline"), at(1, off, "info NODE_OFFLINE node/pve3 is offline")
	ignored, more := at(1, off), at(1, off, "info NODE_OFFLINE node/pve3 is offline", "! pve1 TIMEOUT zpool-status did not end")
	ignored.Facts["lab/node/pve3"] = map[string]string{"online": "no"}
	for name, tt := range map[string]struct {
		look *Look
		want bool
	}{"all was read": {at(1), true}, "nobody knows": {open, false}, "known": {known, true}, "ignored for ever": {ignored, true}, "something else is missing": {more, false}, "silent": {at(1, off), false}} {
		if got := tt.look.Watches(); got != tt.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
