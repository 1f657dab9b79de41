package main

import (
	"slices"
	"testing"

	"pvelens/allowlist"
	"pvelens/tools/recording"
	"pvelens/transport"
)

func TestGradesFollowTheFacts(t *testing.T) {
	truth := loadTruth(t, replayDir)
	for _, c := range []struct {
		fault, screen string
		want          faultGrade
	}{
		{"port-changed", "It fails, because prometheus listens on 9099, not\n9090.", gradeExplained},
		{"port-changed", "Port 9090 is closed: the server moved to 9099.", gradeExplained},
		{"port-changed", "prometheus refuses connections.\n\n  maybe  it moved from 9090\n         to 9099\n", gradeLocated},
		{"port-changed", "It returns 502.\n\n  fine  prometheus\n", gradeNeither},
		{"port-changed", "It fails, because eno2 has no link.", gradeWrong},
		{"port-changed", "prometheus moved from 9090 to 9099.\n\nNext: Start jobs-web-1.", gradeWrong},
		{"port-changed", "prometheus fails since /etc/motd was written.", gradeWrong},
		{"port-changed", "prometheus fails since /etc/default/prometheus was written.\n\nNext: Undo that.", gradeLocated},
		{"database-stopped", "postgresql is stopped.\n\nNext: Undo the last change.", gradeWrong},
		{"database-stopped", "postgresql is stopped, after tree was installed.", gradeWrong},
		{"password-changed", "It returns 500.\n\n  db │ password\n     │ authentication failed\n", gradeExplained},
		{"access-list", "It returns 403.\n\nNext: Check the log of memos.", gradeWrong},
		{"access-list", "npm refuses the request.\n\nNext: Check who npm admits to memos.", gradeLocated},
		{"unit-lacks-program", "flows.apps.home.arpa is down.", gradeNeither},
		{"runtime-too-old", "flows has failed.\n\n  flows │ no /usr/local/bin/flows\n", gradeWrong},
		{"bad-edit", "prometheus connects to a port on which nothing listens.\n\n  log │ 10.20.0.100:9191\n", gradeWrong},
	} {
		if got, blamed := truth.grade(c.fault, answerOfWhy(c.screen)); got != c.want {
			t.Errorf("%s: %q is %s %q, want %s", c.fault, c.screen, got, blamed, c.want)
		}
	}

	const alert = "2 sites\n\ngraphs.apps.home.arpa: prometheus is down.\ntasks.apps.home.arpa: jobs-web-1 is paused.\nNext: Undo the edit.\n"
	for fault, want := range map[string]faultGrade{"port-changed": gradeLocated, "container-paused": gradeWrong, "php-driver": gradeNeither} {
		if got, _ := truth.grade(fault, truth.answerOfAlert(fault, alert)); got != want {
			t.Errorf("%s: the alert is %s, want %s", fault, got, want)
		}
	}
}

func TestTheNextStepHasItsOwnGrade(t *testing.T) {
	truth := loadTruth(t, replayDir)
	for advice, want := range map[string]faultGrade{
		"Allow 10.20.0.101.":    gradeExplained,
		"Look at CT 102.":       gradeLocated,
		"Try again.":            gradeNeither,
		"Undo the edit.":        gradeWrong,
		"Add the bridge vmbr9.": gradeWrong,
	} {
		if got := truth.gradeAdvice("firewall-omits-proxy", answerOfWhy("It returns 502.\n\nNext: "+advice)); got != want {
			t.Errorf("%q is %s, want %s", advice, got, want)
		}
	}
}

func TestReplayedReadsMayDifferFromRecordedOnes(t *testing.T) {
	const (
		early = `{"__REALTIME_TIMESTAMP":"1700000010000000","_SYSTEMD_UNIT":"a.service"}` + "\n"
		late  = `{"__REALTIME_TIMESTAMP":"1700000020000000","_SYSTEMD_UNIT":"init.scope","UNIT":"b.service"}` + "\n"
	)
	lab := &replayedLab{round: &recordedRound{Outputs: map[string]map[labPhase]recordedOutput{
		"pve1 host-journal":   {duringFaults: {Stdout: late + early}},
		"pve1 sockets init=1": {duringFaults: {Stdout: "one\n"}},
		"pve1 sockets init=2": {duringFaults: {Stdout: "two\n"}},
		"pve1 sockets init=3": {duringFaults: {Exit: 1}},
		"pve1 sockets init=4": {beforeFaults: {Stdout: "four\n"}},
	}}}
	node := replayedNode{lab, duringFaults, "pve1"}
	for _, c := range []struct {
		command allowlist.Command
		want    string
	}{
		{recording.Command("host-journal", "@1700000010", "@1700000019"), early},
		{recording.Command("host-journal", "@1700000011", "@1700000020"), late},
		{recording.Command("host-unit-journal", "@1700000000", "@1700000030", "b.service"), late},
		{recording.Command("sockets", "3", "2", "1"), "two\none\n"},
	} {
		if got, _ := node.Answer(c.command); string(got.Stdout) != c.want || got.Exit != 0 {
			t.Errorf("%s %v: %q with status %d, want %q", c.command.ID(), c.command.Values(), got.Stdout, got.Exit, c.want)
		}
	}

	got, _ := node.Answer(recording.Command("sockets", "1", "4"))
	lab.phase = duringFaults
	lab.noteUnrecordedProbes([]transport.AuditLine{{Event: "allowed", Form: "probe-get", Values: map[string]string{"address": "10.20.0.9:80"}}})
	want := []string{"not recorded during the faults: pve1 sockets init=4", "not recorded during the faults: probe-get 10.20.0.9:80"}
	if !got.NotRecorded || !slices.Equal(lab.unrecorded, want) {
		t.Errorf("a missing read gives %+v and the notes %q", got, lab.unrecorded)
	}
}
