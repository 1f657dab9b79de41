package judge_test

import (
	"strings"
	"testing"

	"pvelens/tools/estate"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// It is 16:00 on a Sunday.
func TestMissedRunIsLate(t *testing.T) {
	at := func(schedule string) string { return job("all 1", "storage nas", "schedule "+schedule) }
	site := func(s estate.BackupSite) func(*estate.Backups) {
		return func(v *estate.Backups) { v.Sites["pve-a"] = s }
	}
	backingUp := func(vmid *int) func(*estate.Backups) {
		task := parse.Task{Type: "vzdump", Class: parse.TaskRunning, Start: ago(2).Unix(), VMID: vmid}
		return site(estate.BackupSite{Tasks: &parse.TaskLog{Tasks: []parse.Task{task}}})
	}
	idleNode := site(estate.BackupSite{Tasks: &parse.TaskLog{}})
	for _, c := range []struct {
		name, jobs   string
		hours        float64
		change       func(*estate.Backups)
		verdict, why string
	}{
		{"the last run made it", at("14:00"), 2, idleNode, "fresh", ""},
		{"the last run was missed", at("14:00"), 26, idleNode, "late", "job j: the run due on 29 Nov at 14:00 left no usable backup"},
		{"its node is offline", at("14:00"), 26, site(estate.BackupSite{Offline: true}), "late", "pve-a is offline"},
		{"made up for by hand", at("14:00"), 0.5, idleNode, "fresh", ""},
		{"the job is still running", at("14:00"), 26, backingUp(nil), "fresh", ""},
		{"only another guest is being backed up", at("14:00"), 26, backingUp(show.Ptr(102)), "late", ""},
		{"the job is just starting", at("15:55"), 24.08, idleNode, "fresh", ""},
		{"tasks not read, the job may be running", at("14:00"), 26, func(*estate.Backups) {}, "fresh", ""},
		{"tasks not read, long overdue", at("08:00"), 32, func(*estate.Backups) {}, "late", ""},
		{"no run is due at weekends", at("mon..fri 14:00"), 50, idleNode, "fresh", ""},
		{"a weekly run was missed", at("sun 03:00"), 181, idleNode, "late", ""},
		{"summer time ended after the run", at("14:00"), 3, idleNode, "fresh", ""},
		{"an hourly run was missed", at("*:40"), 1.33, idleNode, "late", ""},
		{"the storage was read in part", at("14:00"), 26, func(v *estate.Backups) { idleNode(v); v.Sources[0].Content.Unread = 1 }, "unknown", "could be confirmed"},
		{"a template", at("14:00"), 26, func(v *estate.Backups) { idleNode(v); v.Guests[0].Template = true }, "fresh", ""},
	} {
		v := covering(t, c.jobs, c.hours)
		c.change(v)
		r := judge.Judge{}.Backups(v)
		if g := r.Guests[0]; g.Verdict != c.verdict || g.Promises[0].Verdict != c.verdict || !strings.Contains(g.Reason, c.why) || len(codes(r)) > 0 {
			t.Errorf("%s: %s (%s) with findings %v, want %s (%s)", c.name, g.Verdict, g.Reason, codes(r), c.verdict, c.why)
		}
	}
}
