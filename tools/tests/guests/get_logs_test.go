package guests

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/recording"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/changes"
	"pvelens/tools/topics/why"
)

func TestLogsExplainTheDemo(t *testing.T) {
	env := harness.WithLogs(t, fixtures.Homelab(), nil)
	r := harness.LogsOf(t, env, "zigbee2mqtt", "")
	i := slices.IndexFunc(r.Items, func(m why.LogMessage) bool { return strings.Contains(m.Text, "Not authorized") })
	if i < 0 || i > 3 || r.Items[i].Count != 3 || r.Items[i].FirstAt != "2026-11-29T16:19:08Z" || r.Items[i].LastAt != "2026-11-29T16:19:48Z" {
		t.Errorf("the cause is row %d of %+v", i, r.Items)
	}
	text := harness.EncodedLogs(t, r)
	if !r.Complete || strings.Contains(text, "Winter26") || strings.Contains(text, "logrotate") || !slices.Equal(r.OtherFiles, []string{"/var/log/mosquitto/mosquitto.log"}) {
		t.Error(text)
	}
	if r := harness.LogsOf(t, env, "113/mosquitto", `"grep":"authorised"`); len(r.Items) != 1 || r.Items[0].Count != 3 {
		t.Errorf("the broker's own file: %+v", r.Items)
	}
}

func TestLogsTakeEverySubject(t *testing.T) {
	env := harness.WithLogs(t, fixtures.Homelab(), nil)
	for subject, about := range map[string]string{
		"113": "CT 113", "pve1": "pve1", "pve1/pveproxy": "pveproxy on pve1", ":1883": "mosquitto in CT 113", "192.168.1.27": "CT 113",
		"paperless-webserver": "container paperless-webserver", "stack/104/immich": "stack immich", "110": "VM 110",
		"https://nextcloud.home.arpa": "nextcloud", "nas-backup": "storage nas-backup",
	} {
		if r := harness.LogsOf(t, env, subject, ""); !strings.Contains(r.About, about) || r.Lines == nil {
			t.Errorf("%s: %s", subject, harness.EncodedLogs(t, r))
		}
	}
	for _, m := range harness.LogsOf(t, env, "106", "").Items {
		if m.Kind == "container" && !strings.HasPrefix(m.Source, "paperless") {
			t.Errorf("a container is called %s", m.Source)
		}
	}
}

func TestLogsOfATaskThatRecentTasksNames(t *testing.T) {
	env := harness.WithLogs(t, fixtures.Homelab(), nil)
	failed := harness.MustCall[*changes.TaskList](t, env, "recent_tasks", `{"failed":true}`).Items[0]
	if r := harness.LogsOf(t, env, failed.UPID, ""); len(r.Items) != 1 || !strings.HasPrefix(r.Items[0].Text, "TASK ERROR") {
		t.Errorf("%+v", r.Items)
	}
	for upid, want := range map[string]show.Code{
		"UPID:pve1": show.InvalidArgument, "UPID:pve1:00000001:00000001:692B0E10:vzdump::root@pam!ci:": show.NotFound,
		"UPID:pve9:00000001:00000001:692B0E10:vzdump:": show.NotFound, "UPID:pve1:00000001:00000001:692B0E10:vncshell::root@pam:": show.Refused,
	} {
		if _, err := harness.Call(t, env, "get_logs", harness.SubjectArgs(upid)); err == nil || session.AsError(err).Code != want {
			t.Errorf("%s: %v", upid, err)
		}
	}
}

func TestLogsCostThreePerlStarts(t *testing.T) {
	for _, tt := range []struct {
		subject string
		total   int
	}{
		{"113", 2}, {"113/zigbee2mqtt", 2}, {"104", 3}, {"paperless", 3}, {"pve1", 0},
		// Finding a container lists and inspects them, and a VM is first searched for its runtimes.
		{"106/paperless-webserver", 3}, {"stack/104/immich", 4}, {"110", 4}, {"110/jellyfin", 4},
	} {
		env := harness.WithLogs(t, fixtures.Homelab(), nil)
		r := harness.LogsOf(t, env, tt.subject, "")
		cluster, _ := collecttest.Behind(t, env)
		forLogs := show.Only(cluster.Seen(), func(c collecttest.Seen) bool { return c.Form().Costly() && c.Form().ReadsLogs() })
		if started := harness.PerlCommands(t, env); len(started) != tt.total || len(forLogs) > 3 || !r.Complete {
			t.Errorf("%s: %d starts, %d for logs: %v; %v", tt.subject, len(started), len(forLogs), harness.CommandCounts(t, env), r.NotRead)
		}
	}
}

func TestLogsSayWhyTheyAreRefused(t *testing.T) {
	gate := harness.ReplyWith(fixtures.Answer{Exit: 126, Stderr: []byte("pvelens-gate: refused (no-logs): logs are off\n")})
	for want, change := range map[string]func(*profiles.Profile){
		"logs = true":       func(p *profiles.Profile) { p.Logs = profiles.LogAccess{} },
		`add "113" to logs`: func(p *profiles.Profile) { p.Logs = profiles.LogAccess{Only: []string{"104", "pve1"}} },
		`allow = "guests"`:  func(p *profiles.Profile) { p.Allow = string(allowlist.Node) },
		"--logs all":        func(*profiles.Profile) {},
		`"all" in the list`: func(p *profiles.Profile) { p.Logs = profiles.LogAccess{Only: []string{"all"}} },
	} {
		env := harness.WithLogs(t, fixtures.Homelab(), harness.LogReplies{"lxc-journal": gate, "lxc-log-files": gate})
		_, profile := collecttest.Behind(t, env)
		change(profile)
		if _, err := harness.Call(t, env, "get_logs", harness.SubjectArgs("113")); err == nil || session.AsError(err).Code != show.Refused || !strings.Contains(err.Error(), want) {
			t.Errorf("want %s: %v", want, err)
		}
		if sent := harness.CommandCounts(t, env); want == "logs = true" && len(sent) > 0 {
			t.Errorf("with logs off, it sent %v", sent)
		}
	}
}

func TestLogsSayWhatWasNotRead(t *testing.T) {
	oldGate := func(a fixtures.Answer) fixtures.Answer {
		return fixtures.OldGate(t.Context(), "", recording.Command("lxc-log-files", "113"), a)
	}
	replace := func(old, new string) func(fixtures.Answer) fixtures.Answer {
		return func(a fixtures.Answer) fixtures.Answer {
			a.Stdout = bytes.ReplaceAll(a.Stdout, []byte(old), []byte(new))
			return a
		}
	}
	cutShort := func(a fixtures.Answer) fixtures.Answer {
		a.Stdout = a.Stdout[:len(a.Stdout)-120]
		return a
	}
	noJournal := harness.ReplyWith(fixtures.Answer{Exit: 127, Stderr: []byte(`lxc-attach: Failed to exec "journalctl"`)})
	noAgent := harness.ReplyWith(fixtures.Answer{Exit: 255, Stderr: []byte("QEMU guest agent is not running\n")})
	noDriver := harness.ReplyWith(fixtures.Answer{Exit: 1, Stderr: []byte("Error response from daemon: configured logging driver does not support reading\n")})
	for name, tt := range map[string]struct {
		subject, reason    string
		replies            harness.LogReplies
		complete, hasLines bool
	}{
		"no journal":      {"113", "no systemd journal", harness.LogReplies{"lxc-journal": noJournal}, true, true},
		"no agent":        {"110", "guest agent", harness.LogReplies{"qemu-survey": noAgent}, false, false},
		"old gate":        {"113", "gate on pve1 is outdated", harness.LogReplies{"lxc-journal": oldGate, "lxc-log-files": oldGate}, false, false},
		"driver none":     {"106/paperless-webserver", "log driver", harness.LogReplies{"lxc-docker-logs": noDriver}, false, false},
		"none, in guest":  {"106", "log driver", harness.LogReplies{"lxc-log-files": harness.ReplyWith(fixtures.Answer{}), "lxc-docker-health": replace("json-file", "none")}, false, true},
		"other directory": {"106", "command of its own", harness.LogReplies{"lxc-log-files": harness.ReplyWith(fixtures.Answer{})}, false, true},
		"agent's flag":    {"110", "was cut", harness.LogReplies{"qemu-journal-tail": replace(`"out-truncated":0`, `"out-truncated":1`)}, false, true},
		"cut JSON":        {"110", "was cut", harness.LogReplies{"qemu-log-files-tail": cutShort}, false, true},
		"flood":           {"113", "only the end is read", harness.LogReplies{"lxc-journal": harness.ReplyWith(harness.JournalOf(harness.DistinctMessages(5000)...))}, true, true},
		"stopped":         {"115", "is stopped", nil, false, false},
		"node offline":    {"pve3", "offline", nil, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := harness.LogsOf(t, harness.WithLogs(t, fixtures.Homelab(), tt.replies), tt.subject, "")
			says := slices.ContainsFunc(r.NotRead, func(g why.LogGap) bool { return strings.Contains(g.Reason, tt.reason) })
			if text := harness.EncodedLogs(t, r); !says || r.Complete != tt.complete || len(r.Items) > 0 != tt.hasLines || len(text) > harness.MaxConciseBytes {
				t.Errorf("%d bytes: %s", len(text), text)
			}
		})
	}
}

func TestLogsOfAStoppedGuestComeFromItsNode(t *testing.T) {
	journal := harness.JournalOf("CT 115: hook script failed", "CT 1150: started", "listening on :115")
	env := harness.WithLogs(t, fixtures.Homelab(), harness.LogReplies{"host-journal": harness.ReplyWith(journal)})
	if r := harness.LogsOf(t, env, "115", ""); !slices.Equal(harness.LogTexts(r), []string{"CT 115: hook script failed"}) || r.Items[0].Host == "" {
		t.Errorf("%+v", r.Items)
	}
	_, profile := collecttest.Behind(t, env)
	profile.Logs = profiles.LogAccess{Only: []string{"115"}}
	if text := harness.EncodedLogs(t, harness.LogsOf(t, env, "115", "")); strings.Contains(text, "hook") || !strings.Contains(text, "log access is off for pve") {
		t.Error(text)
	}
}

// The owner of a guest can choose its name, and must not gain log access by it.
func TestAGuestCannotBorrowAnEntryOfTheLogSwitch(t *testing.T) {
	for name, allowed := range map[string]bool{"radio": true, "pve1": false, "PVE3": false, "104": false, "all": false} {
		rename := func(a fixtures.Answer) fixtures.Answer {
			a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("mosquitto"), []byte(name))
			return a
		}
		env := harness.WithLogs(t, fixtures.Homelab(), harness.LogReplies{"state": rename, "guest-configs": rename, "lxc-list": rename})
		_, profile := collecttest.Behind(t, env)
		profile.Logs = profiles.LogAccess{Only: []string{name}}
		_, err := harness.Call(t, env, "get_logs", harness.SubjectArgs("113"))
		if sent := harness.CommandCounts(t, env)["lxc-journal"] > 0; sent != allowed || allowed != (err == nil) {
			t.Errorf("CT 113 is named %s, which is listed: its journal was read: %t, error: %v", name, sent, err)
		}
	}
}

func TestLogsAreSelectedOnTheClient(t *testing.T) {
	journal := harness.JournalOf("one connect(x)", "two password=hunter2secret", "Basic authentication failed", "four", "five")
	env := harness.WithLogs(t, fixtures.Homelab(), harness.LogReplies{"lxc-journal": harness.ReplyWith(journal)})
	for args, want := range map[string]string{
		`"lines":2`: "four,five", `"grep":"CONNECT("`: "one connect(x)", `"grep":"^f(ou|iv)","lines":1`: "five", `"grep":"hunter2"`: "",
		`"grep":"failed"`: "Basic authentication failed", `"since":"2026-11-29T19:14:58Z","until":"2026-11-29T19:14:58Z"`: "four",
		`"limit":2,"offset":1`: "Basic authentication failed,four", `"grep":"[hidden]"`: "two password=[hidden]", `"grep":"[a-f]ive"`: "five",
		`"grep":"password=h"`: "", `"grep":"password=.+"`: "two password=[hidden]",
	} {
		if got := strings.Join(harness.LogTexts(harness.LogsOf(t, env, "113/zigbee2mqtt", `"raw":true,`+args)), ","); got != want {
			t.Errorf("%s: %q", args, got)
		}
	}
	if r := harness.LogsOf(t, env, "113/zigbee2mqtt", `"lines":2`); len(r.Items) != 2 || *r.Lines != 2 || !strings.Contains(r.InShort, "the newest 2 of 5 log lines from") {
		t.Errorf("a digest of two lines: %s %+v", r.InShort, r.Items)
	}
	for _, args := range []string{`"since":"soon"`, `"until":"never"`, `"since":"today","until":"2026-11-01"`, `"lines":0`, `"grep":"password=a\u001b"`} {
		if _, err := harness.Call(t, env, "get_logs", `{"subject":"113",`+args+`}`); err == nil || session.AsError(err).Code != show.InvalidArgument {
			t.Errorf("%s: %v", args, err)
		}
	}
}

func TestLogsReachBackToTheLastWordsOfADeadService(t *testing.T) {
	sc := fixtures.Homelab()
	sc.Clock = sc.Clock.Add(72 * time.Hour)
	r := harness.LogsOf(t, harness.WithLogs(t, sc, harness.LogReplies{"lxc-journal": harness.ReplyWith(harness.JournalOf("giving up")), "lxc-log-files": harness.ReplyWith(fixtures.Answer{})}), "113", "")
	if len(r.Items) != 1 || r.Since != "2026-11-25T19:15:00Z" {
		t.Error(harness.EncodedLogs(t, r))
	}
}

func TestLogPagesStayPutWhileTheLogGrows(t *testing.T) {
	for _, mode := range []string{`"raw":false`, `"raw":true`} {
		reads := 0
		env := harness.WithLogs(t, fixtures.Homelab(), harness.LogReplies{"lxc-journal": func(fixtures.Answer) fixtures.Answer {
			reads++
			return harness.JournalOf(harness.DistinctMessages(110 + 10*reads)...)
		}})
		var texts []string
		for next := new(0); next != nil; {
			r := harness.LogsOf(t, env, "113/zigbee2mqtt", fmt.Sprintf(`%s,"offset":%d`, mode, *next))
			text := harness.EncodedLogs(t, r)
			if next = r.Next; len(text) > harness.MaxConciseBytes || next != nil && !strings.Contains(text, fmt.Sprint("offset=", *next)) {
				t.Fatalf("%d bytes: %s", len(text), text)
			}
			texts = append(texts, harness.LogTexts(r)...)
		}
		if slices.Sort(texts); !slices.Equal(texts, slices.Sorted(slices.Values(harness.DistinctMessages(120)))) || reads != 1 {
			t.Errorf("%s: %d rows from %d reads", mode, len(texts), reads)
		}
	}
}

func TestLogsRememberOnlyHashes(t *testing.T) {
	journal := harness.JournalOf("backlog drained")
	env := harness.WithLogs(t, fixtures.Homelab(), harness.LogReplies{"lxc-journal": func(fixtures.Answer) fixtures.Answer { return journal }})
	backend, _ := env.Open("")
	backend.History = t.TempDir()
	file := filepath.Join(backend.History, "logs", "seen.json")
	harness.LogsOf(t, env, "113/zigbee2mqtt", "")
	if _, err := os.Stat(file); err == nil {
		t.Fatal("a replay was remembered")
	}
	backend.Source = ""
	for _, damage := range []string{"", "{", "null", `{"key":1}`} {
		if damage != "" {
			if err := os.WriteFile(file, []byte(damage), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		r := harness.LogsOf(t, env, "113/zigbee2mqtt", "")
		stored, _ := os.ReadFile(file)
		info, err := os.Stat(file)
		if err != nil || !testbed.HasMode(info, 0o600) || !r.Complete || len(stored) < 32 || bytes.Contains(stored, []byte("backlog")) || bytes.Contains(stored, []byte("zigbee")) {
			t.Fatalf("after %q: %v, %s", damage, err, stored)
		}
	}
	backend.History = filepath.Join(file, "not a directory")
	if r := harness.LogsOf(t, env, "113/zigbee2mqtt", ""); len(r.Items) != 1 {
		t.Errorf("without a state directory: %s", harness.EncodedLogs(t, r))
	}
}

func TestLogsOfAServiceUnderAFlood(t *testing.T) {
	flood := harness.JournalOf(harness.DistinctMessages(5000)...)
	flood.Stdout = bytes.ReplaceAll(flood.Stdout, []byte("zigbee2mqtt"), []byte("noisy"))
	env := harness.WithLogs(t, fixtures.Homelab(), harness.LogReplies{"lxc-journal": harness.ReplyWith(flood)})
	r := harness.LogsOf(t, env, "113/zigbee2mqtt", "")
	if text := harness.EncodedLogs(t, r); !strings.Contains(text, "Not authorized") || strings.Contains(text, "queue") || len(r.NotRead) > 0 || len(harness.PerlCommands(t, env)) != 3 {
		t.Error(text, harness.CommandCounts(t, env))
	}
}

func TestLogsKeepTheErrorOfALongStackTrace(t *testing.T) {
	trace := "Traceback (most recent call last):\n" + strings.Repeat("  File \"/opt/app/main.py\", line 7, in run\n    step()\n", 40) + "KeyError: 'port'"
	env := harness.WithLogs(t, fixtures.Homelab(), harness.LogReplies{"lxc-journal": harness.ReplyWith(harness.JournalOf(trace))})
	if m := harness.LogsOf(t, env, "113/zigbee2mqtt", "").Items[0]; !m.Shortened || len(m.Text) > harness.MaxLogTextBytes || !strings.Contains(m.Text, "KeyError") {
		t.Errorf("%+v", m)
	}
	if m := harness.LogsOf(t, env, "113/zigbee2mqtt", `"detail":"detailed"`).Items[0]; m.Text != trace {
		t.Errorf("%+v", m)
	}
}
