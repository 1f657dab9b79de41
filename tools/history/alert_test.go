package history

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// measuredScan is a scan of storages with the given usage. Other storages were not read, and
// without any it is a total outage.
func measuredScan(when time.Time, usage map[string]float64) *Look {
	var j judge.Judge
	l := &Look{}
	l.CollectedAt = show.At(when.Unix())
	for subject, percent := range usage {
		l.Clusters = []Cluster{{Name: "lab", Whole: true}}
		if f := j.Measure("STORAGE_FULL", subject, fmt.Sprint(percent, "% full"), "used", percent); f != nil {
			l.Findings = append(l.Findings, Finding{Finding: *f})
		}
	}
	l.Observe(Observation{
		Coverage: func(_, subject string) (bool, []string) { return usage[subject] > 0, nil },
		Near: func(code, subject string, severity judge.Severity) bool {
			return slices.Contains(j.NearThresholds(code, usage[subject]), severity)
		},
	})
	return l
}

func TestHoveringValueNotifiesOnce(t *testing.T) {
	for _, tt := range []struct {
		hourly []float64
		want   string
	}{
		{slices.Repeat([]float64{85.1, 84.9}, 40), "[0 new]"},
		{slices.Repeat([]float64{94.9, 95.1}, 40), "[0 new 1 worse]"},
		{[]float64{96, 88, 60}, "[0 new 1 better 2 resolved]"},
		{append([]float64{85.1}, slices.Repeat([]float64{84.9}, 30)...), "[0 new 25 resolved]"},
	} {
		var before *Look
		var got []string
		for hour, percent := range tt.hourly {
			now := measuredScan(begin.Add(time.Duration(hour)*time.Hour), map[string]float64{"storage/nas": percent}).After(before)
			for _, p := range News(before, now, judge.Warning) {
				got = append(got, fmt.Sprint(hour, " ", p.What))
			}
			before = now
		}
		if fmt.Sprint(got) != tt.want {
			t.Errorf("%v: got %v, want %s", tt.hourly[:3], got, tt.want)
		}
	}
}

// beliefs is what the reader of one target's notifications takes to be open.
type beliefs map[string]judge.Severity

// apply fails on news that repeats or contradicts earlier news.
func (b beliefs) apply(t *testing.T, news []Piece) {
	for _, p := range news {
		had := b[p.Subject]
		consistent := map[string]bool{
			New:      had == "",
			Worse:    had == judge.Warning && p.Severity == judge.Critical,
			Better:   had == judge.Critical && p.Severity == judge.Warning,
			Resolved: had != "",
		}
		if !consistent[p.What] {
			t.Fatalf("%s %s %s after %q", p.What, p.Severity, p.Subject, had)
		}
		b[p.Subject] = p.Severity
		if p.What == Resolved {
			delete(b, p.Subject)
		}
	}
}

// observe is the reference model: the right alert after a value was read.
func (b beliefs) observe(subject string, percent float64) {
	switch {
	case percent >= 95:
		b[subject] = judge.Critical
	case percent == 94.9 && b[subject] == judge.Critical, percent == 84.9 && b[subject] == judge.Warning:
	case percent >= 85:
		b[subject] = judge.Warning
	default:
		delete(b, subject)
	}
}

// Whatever faults, outages and delivery failures occur, a working target ends each run knowing
// exactly what was last observed, and thinning keeps every transition.
func TestRandomSequencesKeepTheAlertRules(t *testing.T) {
	testbed.Slow(t)
	errDown := errors.New("target is down")
	values := []float64{50, 84.9, 85.1, 90, 94.9, 95.1}
	for seed := range uint64(8) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			d := Folder(t.TempDir())
			actual := map[string]float64{"storage/pve1/a": 50, "storage/pve2/a": 50, "storage/nas": 50}
			want := beliefs{}
			targets := []beliefs{{}, {}}
			transitions := 0
			for step := range 50 {
				read := map[string]float64{}
				outage := random.IntN(10) == 0
				for _, subject := range slices.Sorted(maps.Keys(actual)) {
					if random.IntN(5) == 0 {
						actual[subject] = values[random.IntN(len(values))]
					}
					if outage || random.IntN(10) == 0 {
						continue
					}
					read[subject] = actual[subject]
					had := want[subject]
					if want.observe(subject, actual[subject]); want[subject] != had {
						transitions++
					}
				}
				l := measuredScan(begin.Add(time.Duration(step)*10*time.Minute), read)
				for i, target := range targets {
					down := random.IntN(4) == 0
					err := d.Tell(fmt.Sprint(i), l, judge.Warning, func(news []Piece) error {
						if down {
							return errDown
						}
						target.apply(t, news)
						return nil
					})
					if !errors.Is(err, errDown) && (err != nil || !maps.Equal(target, want)) {
						t.Fatalf("step %d: target %d knows %v, want %v (%v)", step, i, target, want, err)
					}
				}
				if err := d.Add(l); err != nil {
					t.Fatal(err)
				}
			}
			var before *Look
			for _, e := range d.List() {
				now, _ := d.Read(e)
				transitions -= len(News(before, now, judge.Warning))
				before = now
			}
			if transitions != 0 {
				t.Errorf("the history lost %d transitions", transitions)
			}
		})
	}
}

func TestThinningAndOutagesLoseNoSettingChange(t *testing.T) {
	d := Folder(t.TempDir())
	for minute, cores := range []string{"1", "2", "1", "1", "1", "1", "outage", "4", "4"} {
		l := at(0)
		l.CollectedAt = show.At(begin.Unix() + int64(60*minute))
		l.Facts["lab/guest/101"]["cores"] = cores
		if cores == "outage" {
			l.Clusters, l.Facts = nil, nil
		}
		if err := d.Add(l); err != nil {
			t.Fatal(err)
		}
	}
	var got []string
	known, _ := d.Read(d.List()[0])
	for _, e := range d.List() {
		now, _ := d.Read(e)
		for _, c := range Changes(known, now) {
			got = append(got, c.From+">"+c.To)
		}
		known = now.Filled(known)
	}
	if fmt.Sprint(got) != "[1>2 2>1 1>4]" || len(d.List()) != 7 {
		t.Errorf("%d scans hold the changes %v", len(d.List()), got)
	}
}

func TestVersion1FindingsKeepTheirIdentity(t *testing.T) {
	old := at(1, "warning NODE_FS_FULL node/pve1 filesystem /mnt/My Book is 90% full", "critical NODE_SILENT host/pve2 does not answer")
	old.upgrade()
	now := at(2, "warning NODE_FS_FULL node/pve1 reworded", "warning NODE_FS_FULL node/pve1 reworded", "critical NODE_SILENT host/pve2 reworded")
	now.Findings[0].Key = "/mnt/My Passport"
	now.Findings[1].Key = "/mnt/My Book"
	got := show.Each(News(old, now.After(old), judge.Warning), func(p Piece) string { return show.Join(" ", p.What, p.Code, p.Key) })
	// Version 1 had not yet notified NODE_SILENT after one scan.
	if !slices.Equal(got, []string{"new NODE_SILENT", "new NODE_FS_FULL /mnt/My Passport"}) {
		t.Errorf("got %q", got)
	}
	passport, book := &now.Findings[0].Finding, &now.Findings[1].Finding
	if !(Acceptance{Code: "NODE_FS_FULL", Item: "/mnt/My"}).Of(book, "") {
		t.Error("a version 1 acceptance no longer matches")
	}
	if Accept(book, "", "", begin, "").Of(passport, "") {
		t.Error("accepting one mount point silences another")
	}
}

func TestVersion1FindingThatIsNowSeveral(t *testing.T) {
	const finding = "warning BACKUP_JOB_UNKNOWN_VMID job/nightly names 201, 202"
	old := at(1, finding)
	old.upgrade()
	now := at(2, finding, finding, finding)
	for i := range now.Findings {
		now.Findings[i].Key = fmt.Sprint(201 + i)
	}
	if news := News(old, now.After(old), judge.Warning); len(news) != 1 || news[0].Key != "203" {
		t.Errorf("got %+v", news)
	}
}

func TestTemporaryTargetTakesNoAlertFromTheUsualOne(t *testing.T) {
	const stale, full = "warning BACKUP_STALE guest/101 old", "warning STORAGE_FULL storage/nas full"
	d := Folder(t.TempDir())
	var got []string
	run := func(target string, l *Look) {
		say := func(news []Piece) error {
			got = append(got, show.Each(news, func(p Piece) string { return target + " " + p.Code })...)
			return nil
		}
		if err := errors.Join(d.Inherit("ntfy", []string{target}), d.Tell(target, l, judge.Warning, say), d.Add(l)); err != nil {
			t.Fatal(err)
		}
	}
	run("ntfy-a", at(1, stale))
	run("ntfy-b", at(2, stale, full))
	run("ntfy-a", at(3, stale, full))
	if !slices.Equal(got, []string{"ntfy-a BACKUP_STALE", "ntfy-b STORAGE_FULL", "ntfy-a STORAGE_FULL"}) {
		t.Errorf("got %q", got)
	}
}
