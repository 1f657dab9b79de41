package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

var showScreens = flag.Bool("screens", false, "print the alerts and the screens of why in TestReplayedFaults")

var withDecoys = flag.Bool("decoys", true, "add harmless errors, edits and faults in TestReplayedFaults")

const gradesFile = replayDir + "grades.txt"

type faultScore struct {
	alert, why faultGrade
	// next is that of the advice of why.
	next faultGrade
}

// TestReplayedFaults grades the alert and the answer of why for each fault that was recorded.
// A subtest is a round, and has the names of its faults.
//
// The data has the logs, changes and deep checks of every guest and container, whether or not the diagnosis
// asks for them. A command that the data lacks fails, a probe is refused, and both are listed as not recorded.
// Each read has one result for a whole phase, so nothing changes during a scan. The three healthy scans see
// the same data. pvelens cannot recognise its own probes in a replayed access log, so it can be less certain
// that an error belongs to the outage.
//
// The real node's rounds were recorded by running the commands directly in the node and its guests. The data
// holds only text, so the node's binary usage history is unreadable, and replayed answers say that they are
// incomplete. The tests cannot record these rounds again.
//
// In the lab, Nginx Proxy Manager is a real nginx in a container with its file layout, on port 8443. The VPN
// container has no tunnel. The image that Docker rejects is the usual Traefik, set to an old version of the
// API.
func TestReplayedFaults(t *testing.T) {
	t.Parallel()
	stored := loadScores(t)
	var mu sync.Mutex
	var recorded []string
	scores := map[string]faultScore{}
	for _, homelab := range recordedHomelabs(t) {
		truth := loadTruth(t, homelab.dir)
		files, err := filepath.Glob(homelab.dir + "*.json.gz")
		labMust(t, err)
		for _, file := range files {
			l := newReplayedLab(t, homelab, file)
			recorded = append(recorded, l.round.Faults...)
			t.Run(strings.Join(l.round.Faults, ","), func(t *testing.T) {
				testbed.QuickOneIn(t, 6)
				t.Parallel()
				if *withDecoys {
					l.round.addDecoys(homelab.peer)
					l.round.loseNode()
				}
				own := l.score(t, truth)
				mu.Lock()
				defer mu.Unlock()
				maps.Copy(scores, own)
			})
		}
	}
	t.Cleanup(func() {
		t.Log("\n" + scoreTable(scores) + "\n" + scoreTotals(scores))
		if *update {
			maps.Copy(stored, scores)
			labMust(t, os.WriteFile(gradesFile, []byte(scoreTable(stored)), 0o644))
		}
		if graded := slices.Sorted(maps.Keys(stored)); !slices.Equal(graded, slices.Sorted(slices.Values(recorded))) {
			t.Fatalf("%s has %q, but the recorded faults are %q", gradesFile, graded, recorded)
		}
		for _, fault := range slices.Sorted(maps.Keys(scores)) {
			if now, was := scores[fault], stored[fault]; now.alert.isBelow(was.alert) || now.why.isBelow(was.why) || now.next.isBelow(was.next) {
				t.Errorf("%s got worse: %+v, was %+v; -screens shows the answers", fault, now, was)
			} else if now != was {
				t.Logf("%s got better: %+v, was %+v; -update keeps that", fault, now, was)
			}
		}
	})
}

// answers returns the alert, and the screen of why for each fault. Each is the first run after a healthy scan.
func (l *replayedLab) answers(t *testing.T, truth groundTruth) (alert string, screens map[string]string) {
	screens = map[string]string{}
	synctest.Test(t, func(t *testing.T) {
		state := t.TempDir()
		for _, earlier := range []time.Duration{2 * l.scanGap, l.scanGap, 0} {
			l.advance(beforeFaults, earlier)
			if out := l.pvelens(t, state, "watch") + l.phone.take(); out != "" && (earlier == 0 || !l.hasProblems) {
				t.Errorf("the healthy lab is not quiet %s before the faults:\n%s", earlier, out)
			}
		}
		if *withDecoys {
			l.round.addStandingFindings()
			if out := l.pvelens(t, state, "watch") + l.phone.take(); !strings.Contains(out, sharedMAC) {
				t.Errorf("the standing findings were not reported:\n%s", out)
			}
		}
		l.advance(duringFaults, 0)
		for _, fault := range l.round.Faults {
			screens[fault] = l.pvelens(t, copyHistory(t, state), "why", truth.url(t, fault))
			if together := truth.Faults[fault].OneItem; together.compiled != nil {
				l.checkOneStatusItem(t, copyHistory(t, state), truth.Faults[fault])
			}
		}
		l.pvelens(t, state, "watch")
		alert = l.phone.take()
	})
	return alert, screens
}

// checkOneStatusItem checks that status lists a fault once, with its cause.
func (l *replayedLab) checkOneStatusItem(t *testing.T, state string, fault faultTruth) {
	var status struct{ Needs []judge.Need }
	labMust(t, json.NewDecoder(strings.NewReader(l.pvelens(t, state, "status", "--json"))).Decode(&status))
	items := show.Only(show.Each(status.Needs, judge.Need.Sentence), fault.OneItem.in)
	if len(items) != 1 || !fault.Cause[0].in(items[0]) {
		t.Errorf("status must have one item with %v: %q", fault.Cause[0].compiled, items)
	}
	if *showScreens {
		t.Log("\n== status\n" + l.pvelens(t, state, "status"))
	}
}

func (l *replayedLab) score(t *testing.T, truth groundTruth) map[string]faultScore {
	alert, screens := l.answers(t, truth)
	scores, report := map[string]faultScore{}, slices.Sorted(slices.Values(l.unrecorded))
	if *showScreens {
		report = append(report, "== the alert\n"+alert)
	}
	for _, fault := range l.round.Faults {
		grade := func(outlet string, a gradedAnswer) faultGrade {
			grade, blamed := truth.grade(fault, a)
			if grade == gradeWrong {
				report = append(report, fmt.Sprintf("%s: %s is wrong to say %q", fault, outlet, blamed))
			}
			if noise := truth.Noise.all(a.evidence); noise != nil {
				report = append(report, fmt.Sprintf("%s: %s also shows the unrelated %q", fault, outlet, noise))
			}
			return grade
		}
		scores[fault] = faultScore{
			alert: grade("the alert", truth.answerOfAlert(fault, alert)),
			why:   grade("why", answerOfWhy(screens[fault])),
			next:  truth.gradeAdvice(fault, answerOfWhy(screens[fault])),
		}
		if *showScreens {
			report = append(report, fmt.Sprintf("== %s %+v\n%s", fault, scores[fault], screens[fault]))
		}
		f, screen := truth.Faults[fault], unwrapAnswer(screens[fault])
		if f.Shows.compiled != nil && !f.Shows.in(screen) || f.Omits.in(screen) {
			t.Errorf("%s: why must show %v and omit %v:\n%s", fault, f.Shows.compiled, f.Omits.compiled, screens[fault])
		}
		_, body, _ := strings.Cut(alert, "\n\n")
		if items := show.Only(alertItem.FindAllString(body, -1), f.OneItem.in); len(items) > 1 {
			t.Errorf("%s: the alert has several items: %q", fault, items)
		} else if len(items) == 1 && !causalClause.MatchString(items[0]) {
			t.Errorf("%s: the alert gives no cause: %q", fault, items)
		}
		if strings.Contains(alert+screens[fault], "PLANTED") {
			t.Errorf("%s: an answer has a secret", fault)
		}
	}
	if len(report) > 0 {
		t.Log("\n" + strings.Join(report, "\n"))
	}
	return scores
}

func (g faultGrade) isBelow(other faultGrade) bool {
	return slices.Index(faultGrades, g) > slices.Index(faultGrades, other)
}

func loadScores(t *testing.T) map[string]faultScore {
	text, err := os.ReadFile(gradesFile)
	labMust(t, err)
	scores := map[string]faultScore{}
	_, rows, _ := strings.Cut(string(text), "\n")
	for row := range strings.Lines(rows) {
		var fault string
		var score faultScore
		_, err := fmt.Sscan(row, &fault, &score.alert, &score.why, &score.next)
		labMust(t, err)
		scores[fault] = score
	}
	return scores
}

const scoreRow = "%-28v%-12v%-12v%v\n"

func scoreTable(scores map[string]faultScore) string {
	table := fmt.Sprintf(scoreRow, "FAULT", "ALERT", "WHY", "NEXT")
	for _, fault := range slices.Sorted(maps.Keys(scores)) {
		table += fmt.Sprintf(scoreRow, fault, scores[fault].alert, scores[fault].why, scores[fault].next)
	}
	return table
}

func scoreTotals(scores map[string]faultScore) string {
	alerts, whys, nexts := map[faultGrade]int{}, map[faultGrade]int{}, map[faultGrade]int{}
	for _, score := range scores {
		alerts[score.alert]++
		whys[score.why]++
		nexts[score.next]++
	}
	table := fmt.Sprintf(scoreRow, fmt.Sprintf("OF %d FAULTS", len(scores)), "ALERT", "WHY", "NEXT")
	for _, grade := range faultGrades {
		table += fmt.Sprintf(scoreRow, grade, alerts[grade], whys[grade], nexts[grade])
	}
	return table
}
