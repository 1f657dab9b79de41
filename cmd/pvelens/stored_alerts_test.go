package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/history"
	"pvelens/tools/notify"
)

// An openAlert is a fault for which scans and the alert state have a field of their own.
type openAlert struct {
	field  string // it also names the profile
	code   string
	accept string // what is accepted after the first stage
	stages func(*testing.T) []fixtures.Scenario
}

var openAlerts = []openAlert{
	{"failed_parts", "ZFS_POOL_DEGRADED", "ZFS_POOL_DEGRADED", stagesOf("zpool-degraded-below-a-guest", "zpool-degraded-below-a-guest")},
	{"ongoing", "NODE_LOGIN_FAILED", "", stagesOf("root-login-disabled")},
	{"unrepaired", "GUEST_LOCKED", "", stagesOfLockedGuest},
	{"shutdowns", "NODE_RESTARTING", "", func(t *testing.T) []fixtures.Scenario { return []fixtures.Scenario{rebootingNode(t).scenario()} }},
}

// frozenBy returns the fault with which a release's data was written. Later releases leave the other
// alerts of a stopped guest as they were, so the lack of a backup job no longer sets the field.
func (a openAlert) frozenBy(r release) openAlert {
	if a.field == "unrepaired" && (r == probesRelease || r == monitorRelease) {
		a.code, a.stages = "BACKUP_UNCOVERED", stagesOfStoppedGuest
	}
	return a
}

func (a openAlert) history() string { return "pvelens/history/" + a.field }

func stagesOf(names ...string) func(*testing.T) []fixtures.Scenario {
	return func(t *testing.T) (stages []fixtures.Scenario) {
		for _, name := range names {
			s := scenarios.Cluster(t, name)
			s.Machines = s.Machines[:1]
			stages = append(stages, s)
		}
		return stages
	}
}

func standaloneNode(t *testing.T) *stagedCluster {
	sound := scenarios.Cluster(t, "sound-cluster")
	return &stagedCluster{
		base: sound.Machines[0].Source, now: sound.Clock, booted: sound.Clock.Add(-240 * time.Hour), nodes: []string{"pve1"},
		lost: map[string]string{}, journal: map[string]string{}, units: map[string]string{},
	}
}

// Hibernation excuses a lock that no task holds, but does not release it.
func stagesOfLockedGuest(t *testing.T) []fixtures.Scenario {
	c := standaloneNode(t)
	c.lock = "snapshot"
	stuck := c.scenario()
	c.wait(1)
	c.lock = "suspended"
	return []fixtures.Scenario{stuck, c.scenario()}
}

// A stopped guest needs no backup job, which excuses the lack of one but does not repair it.
func stagesOfStoppedGuest(t *testing.T) []fixtures.Scenario {
	c := standaloneNode(t)
	running := c.scenario()
	c.wait(1)
	c.guestStopped = true
	return []fixtures.Scenario{running, c.scenario()}
}

func rebootingNode(t *testing.T) *stagedCluster {
	c := standaloneNode(t)
	c.orderReboot()
	return c
}

// wantFields fails unless the last of a release's files that match a pattern has these JSON fields.
// Without them, a comparison of its values would prove nothing.
func (r release) wantFields(t *testing.T, pattern string, fields ...string) {
	t.Helper()
	files, _ := filepath.Glob(r.path(pattern)) // the pattern is valid
	if files == nil {
		t.Fatalf("%s has no %s", r, pattern)
	}
	text := unpackedText(t, files[len(files)-1])
	for _, field := range fields {
		if !strings.Contains(text, `"`+field+`":`) {
			t.Errorf("%s has no %s in %s", r, field, pattern)
		}
	}
}

// wantScansWhole fails unless a history's scans and alert state have the fields, and lose no value
// in reading.
func (r release) wantScansWhole(t *testing.T, dir string, fields ...string) {
	t.Helper()
	for _, pattern := range []string{dir + "/[0-9]*.json.gz", dir + "/told-*.json.gz"} {
		r.wantFields(t, pattern, fields...)
		files, _ := filepath.Glob(r.path(pattern)) // the pattern is valid
		for _, file := range files {
			// The alert state has the format of a scan.
			in := newInstallation(t, "")
			in.write("00000001-20260101T000000Z.json.gz", fileText(t, file))
			wantEveryValue(t, file, history.Folder(in.dir).Last())
		}
	}
}

// wantAlertKept runs watch, and fails unless the alert with a code is still open and was not sent.
func (in *installation) wantAlertKept(profile, code string) {
	in.t.Helper()
	in.backends[profile].Profile.Share = notify.Names
	inbox := in.receiver()
	in.run("watch")
	if sent := inbox.take(); strings.Contains(sent, code) {
		in.t.Errorf("%s was sent again: %s", code, sent)
	}
	isKept := func(f history.Finding) bool { return f.Code == code && f.Looks > 1 && !f.Missing }
	if !slices.ContainsFunc(history.Folder(in.backends[profile].History).Last().Findings, isKept) {
		in.t.Errorf("the alert %s was not continued", code)
	}
}

func checkStoredOpenAlerts(t *testing.T, r release) {
	for _, alert := range openAlerts {
		t.Run(alert.field, func(t *testing.T) {
			alert := alert.frozenBy(r)
			r.wantScansWhole(t, alert.history(), alert.field)
			stages := alert.stages(t)
			r.installWith(t, alert.field, stages[len(stages)-1]).wantAlertKept(alert.field, alert.code)
		})
	}
}

func checkStoredAcceptedParts(t *testing.T, r release) {
	r.wantFields(t, storedAcceptedParts, "failed_parts")
	accepted, err := history.Folder(filepath.Dir(r.path(storedAcceptedParts))).Acceptances()
	if err != nil {
		t.Fatal(err)
	}
	wantEveryValue(t, r.path(storedAcceptedParts), accepted)
}

// Once a standalone node is off, only the stored scan tells its reboot from a crash.
func checkStoredShutdown(t *testing.T, r release) {
	node := rebootingNode(t)
	node.wait(1)
	node.stopSSH()
	out, err := r.installWith(t, "shutdowns", node.scenario()).try("watch", "--json")
	if !strings.Contains(out, `"news":[]`) {
		t.Errorf("want no news, got %s (error: %v)", out, err)
	}
}

// Otherwise, a fault that no longer sets its field would be noticed only when a release is frozen.
func TestTheStagesOfOpenAlertsSetTheirFields(t *testing.T) {
	for _, alert := range openAlerts {
		t.Run(alert.field, func(t *testing.T) {
			t.Parallel()
			stages := alert.stages(t)
			in := newInstallation(t, fmt.Sprintf("[profiles.%s]\nnodes = [%q]\n", alert.field, stages[0].Machines[0].Name))
			for _, stage := range stages {
				if out, err := in.simulate(stage).try("watch"); err != nil {
					t.Logf("%v\n%s", err, out) // some faults leave the scan incomplete
				}
			}
			stored, err := json.Marshal(history.Folder(in.backends[alert.field].History).Last())
			if err != nil || !strings.Contains(string(stored), `"`+alert.field+`":`) {
				t.Errorf("the last scan has no %s (error: %v)", alert.field, err)
			}
		})
	}
}
