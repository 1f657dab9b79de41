package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
	"pvelens/tools/topics/guests"
)

// repeated runs a command that keeps reading. Each step takes the place of a pause, and the pause after the last ends it.
func (in *installation) repeated(line string, steps ...func()) (code int, stdout, stderr string, pauses []time.Duration) {
	var out, errs bytes.Buffer
	a := in.app(&out)
	a.err = &errs
	a.sleep = func(pause time.Duration) bool {
		if pauses = append(pauses, pause); len(pauses) > len(steps) {
			return false
		}
		steps[len(pauses)-1]()
		return true
	}
	code = a.runLine(in.t.Context(), strings.Fields(line))
	return code, out.String(), errs.String(), pauses
}

func unchanged() {}

// A changingLab is the demo, in which a test can rename a guest, let time pass, or break every read.
type changingLab struct {
	*installation
	isRenamed, isBroken atomic.Bool
	seconds, histories  atomic.Int64
}

var sampleOf101 = regexp.MustCompile(`(?m)^pve[^/\n]*vm[^/\n]*/101:.*$`)

func newChangingLab(t *testing.T) *changingLab {
	lab := &changingLab{}
	lab.installation = newInstallation(t, oneProfile).simulateWith(fixtures.HomelabOnline(), fixtures.Options{
		Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			switch {
			case lab.isBroken.Load():
				return fixtures.Answer{Exit: 2, Stderr: []byte("broken\n")}
			case strings.HasPrefix(c.ID(), "guest-history"):
				lab.histories.Add(1)
				return a
			case lab.isRenamed.Load():
				a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("mosquitto"), []byte("newbroker"))
			}
			a.Stdout = sampleOf101.ReplaceAllFunc(a.Stdout, func(line []byte) []byte {
				const timeField, netInField, bytesPerSecond = 5, 12, 50 << 20
				fields := strings.Split(string(line), ":")
				for i, step := range map[int]int64{timeField: 1, netInField: bytesPerSecond} {
					n, _ := strconv.ParseInt(fields[i], 10, 64)
					fields[i] = fmt.Sprint(n + step*lab.seconds.Load())
				}
				return []byte(strings.Join(fields, ":"))
			})
			return a
		},
	})
	return lab
}

func TestEveryListCanBeWatched(t *testing.T) {
	t.Parallel()
	for _, c := range new(app).root().Commands() {
		if !isLookup(c) || !listsMatches(c) {
			continue
		}
		if c.Flag("watch") == nil {
			t.Errorf("%s has no --watch", c.Name())
		}
		if isToolName(c) || c.Name() == "settings" { // which needs a topic
			continue
		}
		t.Run(c.Name(), func(t *testing.T) {
			testbed.QuickOneIn(t, 6)
			t.Parallel()
			_, want, _ := onDemo(t, c.Name()+" --json")
			code, got, errs, _ := newInstallation(t, oneProfile).repeated("--profile demo --watch=1h "+c.Name(), unchanged)
			if code != exitOK || strings.Count(got, "\n") != 1 || !sameAnswer(want, got) {
				t.Errorf("exit status %d: %s%s\nwant %s", code, errs, got, want)
			}
		})
	}
}

func TestWatchPrintsALineForEachChangeAndFailure(t *testing.T) {
	t.Parallel()
	lab := newChangingLab(t)
	code, out, errs, _ := lab.repeated("guests --watch --columns name --node pve1",
		unchanged, func() { lab.isRenamed.Store(true) }, unchanged, func() { lab.isBroken.Store(true) }, unchanged, func() { lab.isBroken.Store(false) })
	lines := strings.Split(strings.TrimSpace(out), "\n")
	wanted := []string{`{"name":"mosquitto"}`, `{"name":"newbroker"}`, `"last_answer_age_s":`, `{"name":"newbroker"}`}
	isWanted := func(line, want string) bool { return json.Valid([]byte(line)) && strings.Contains(line, want) }
	if code != exitOK || !slices.EqualFunc(lines, wanted, isWanted) {
		t.Errorf("exit status %d: %s%s", code, errs, out)
	}
}

func TestWatchKeepsFlagsThatStandForAName(t *testing.T) {
	t.Parallel()
	_, out, errs, _ := newInstallation(t, oneProfile).repeated("--profile demo backups --stack monitoring --watch", unchanged)
	if strings.Count(out, "\n") != 1 || strings.Contains(out, "immich") {
		t.Errorf("%s%s", errs, out)
	}
}

func TestWatchIsSlowForWhatIsCostly(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]time.Duration{
		"status --watch": 5 * time.Minute, "status -f": 5 * time.Minute, "status --watch=7m": 7 * time.Minute,
		"updates --watch": 5 * time.Minute, "sites --watch": 5 * time.Minute, "sites --watch=2s": time.Minute,
		"nodes --watch=50s": 50 * time.Second,
	} {
		if _, _, errs, pauses := newInstallation(t, oneProfile).repeated("--profile demo " + line); !slices.Equal(pauses, []time.Duration{want}) {
			t.Errorf("%s pauses for %v, want %v; %s", line, pauses, want, errs)
		}
	}
	if got := pauseAfter(4*time.Second, usualPause); got != 12*time.Second {
		t.Errorf("a read of 4 s is followed by a pause of %v", got)
	}
}

func TestWatchAndFollowRefuseMistakes(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"top --watch 5s": "pvelens top --watch=5s", "status --watch 10m": "equals sign", "checks --watch=5s": "at least 1m",
		"status --watch --deep": "too costly", "guests --watch -o ansible": "not ansible", "stacks nosuchthing --watch": "NOT_FOUND",
		"logs -f sonarr --until 1h": "cannot be combined", "logs -f nosuchthing": "NOT_FOUND",
	} {
		if code, _, errs, pauses := newInstallation(t, oneProfile).repeated("--profile demo " + line); code == exitOK || pauses != nil || !strings.Contains(errs, want) {
			t.Errorf("%s: exit status %d: %s", line, code, errs)
		}
	}
}

func TestOnlyTimePassingIsNoChange(t *testing.T) {
	const before = `{"collected_at":"1","items":[{"uptime_s":50,"age_s":1,"net_in_bytes_per_s":7}]}`
	for after, want := range map[string]bool{
		`{"collected_at":"2","items":[{"uptime_s":52,"age_s":3,"net_in_bytes_per_s":7}]}`:            true,
		`{"collected_at":"2","items":[{"uptime_s":2,"age_s":3,"net_in_bytes_per_s":7}]}`:             false,
		`{"collected_at":"2","items":[{"uptime_s":52,"age_s":3,"net_in_bytes_per_s":8}]}`:            false,
		`{"collected_at":"2","items":[{"uptime_s":52,"age_s":3,"net_in_bytes_per_s":7,"lock":"x"}]}`: false,
		`{"collected_at":"2","items":[]}`: false,
	} {
		if sameAnswer(before, after) != want {
			t.Errorf("%s: want %t", after, want)
		}
	}
}

func TestAnAgeInATextIsNoChange(t *testing.T) {
	const before = `{"status":"Up About a minute (healthy)"}`
	if !sameAnswer(before, `{"status":"Up 2 minutes (healthy)"}`) || sameAnswer(before, `{"status":"Up 2 minutes (unhealthy)"}`) {
		t.Error("only the age must be ignored")
	}
	const booted = `{"at":"2026-11-29T00:34:04Z"}`
	if !sameAnswer(booted, `{"at":"2026-11-29T00:34:05Z"}`) || sameAnswer(booted, `{"at":"2026-11-29T00:34:09Z"}`) {
		t.Error("only the rounding of a time must be ignored")
	}
}

func TestTopMeasuresRatesBetweenItsReads(t *testing.T) {
	t.Parallel()
	lab := newChangingLab(t)
	_, out, errs, _ := lab.repeated("top --watch --sort network", func() {
		lab.seconds.Store(10)
		lab.histories.Store(0)
	}, unchanged)
	var first, second guests.Guests
	answers := json.NewDecoder(strings.NewReader(out))
	if answers.Decode(&first) != nil || answers.Decode(&second) != nil || answers.More() {
		t.Fatalf("%s%s", errs, out)
	}
	rates := show.Each(first.Items, func(g guests.GuestInUse) int64 { return -*g.NetworkRate() })
	if !slices.IsSorted(rates) || rates[0] == 0 || first.Items[0].VMID == 101 {
		t.Errorf("the first answer has the rates %v", rates)
	}
	if g := second.Items[0]; g.VMID != 101 || *g.NetIn != 50<<20 || *g.NetOut != 0 || *g.RatePeriodS != 10 || lab.histories.Load() > 0 {
		t.Errorf("after reading %d histories again: %s", lab.histories.Load(), out)
	}
	for line, want := range map[string]string{"top --sort disk": "has the most disk traffic", "top --sort net --since 1d": "had the most network traffic"} {
		if _, out, errs := onDemo(t, line); !strings.Contains(strings.Join(strings.Fields(out), " "), want) || !strings.Contains(out, "B/s") {
			t.Errorf("%s: %s%s", line, errs, out)
		}
	}
}
