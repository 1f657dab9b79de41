package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/tools"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/transport"
)

// TestAuditTellsWhoAskedWhatOfWhom: which container was entered, when, for which
// question, and by whom.
func TestAuditTellsWhoAskedWhatOfWhom(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{})
	ask1 := func(client, tool, args string) {
		ctx := t.Context()
		if client != "" {
			ctx = session.ForClient(ctx, client)
		}
		for _, q := range tools.All() {
			if q.Name == tool {
				if _, err := q.Call(ctx, env, json.RawMessage(args)); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	ask1("", "list_guests", `{}`)
	ask1("Claude\x1b[31m\nat 08:00 root 1.0"+strings.Repeat("x", 200), "list_guest_containers", `{"guest":102}`)
	ask1("", "list_backups", `{"guest":102}`)
	ask1("", "get_guest_status", `{"guest":102}`)
	state := t.TempDir()
	path := filepath.Join(state, "pvelens", "audit.jsonl")
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	for _, l := range collecttest.AuditLines(t, env) {
		b, err := json.Marshal(l)
		if err != nil {
			t.Fatal(err)
		}
		log.Write(append(b, '\n'))
	}
	if err := os.WriteFile(path, log.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	say := func(code int, args ...string) string {
		var out bytes.Buffer
		if got := run(t.Context(), append([]string{"audit"}, args...), stdio{out: &out, err: &out}, func(k string) string { return map[string]string{"XDG_STATE_HOME": state}[k] }); got != code {
			t.Errorf("%v: exit %d, want %d:\n%s", args, got, code, &out)
		}
		return out.String()
	}
	guest := say(exitOK, "--guest", "102", "--since", "24h", "--tool", "list-guest-containers")
	if !regexp.MustCompile(`(?m)^2\S+ \S+ +list-guest-containers +\S+ +pve1 +lxc-docker-ps +guest 102 +0 +\d+ +entered the guest +"Claude at 08:00 root 1.0x+…"$`).MatchString(guest) {
		t.Errorf("not who entered 102, when and why:\n%s", guest)
	}
	for _, l := range strings.Split(guest, "\n") {
		if strings.HasPrefix(l, "2") && !strings.Contains(l, "guest 102") || strings.Contains(l, "x1b") || len(l) > 300 {
			t.Errorf("a line about another guest, or one that drives a terminal: %q", l)
		}
	}
	if n := strings.Count(guest, "lxc-docker-ps"); n != 1 {
		t.Errorf("%d rows for one command", n)
	}
	if l := say(exitOK, "--tool", "list-backups", "--node", "pve1"); !strings.Contains(l, "storage local") || !strings.Contains(l, "command line") || strings.Contains(l, "list-guests") {
		t.Errorf("--tool and --node:\n%s", l)
	}
	if l := say(exitOK, "--guest", "102", "--tool", "get-guest-status"); !strings.Contains(l, "lxc-cgroup") {
		t.Errorf("a form that names the guest in several words is left out:\n%s", l)
	}
	for _, l := range strings.Split(strings.TrimSpace(say(exitOK, "--json", "--guest", "102", "--since", "1h")), "\n") {
		var line transport.AuditLine
		if err := json.Unmarshal([]byte(l), &line); err != nil || line.Values["vmid"] != "102" || line.Tool == "" || line.Profile == "" {
			t.Errorf("--json: %s: %v", l, err)
		}
	}
	if none := say(exitOK, "--guest", "999", "--since", "1d"); !strings.Contains(none, "No matching entries") {
		t.Errorf("nothing found:\n%s", none)
	}
	say(exitUsage, "--guest", "web")
	say(exitUsage, "--since", "soon")
	if got := say(exitOK, "--since", "yesterday", "--guest", "CT102"); !strings.Contains(got, "guest 102") {
		t.Errorf("CT102 finds nothing:\n%s", got)
	}
	say(exitUsage, "--tool", "nothing")
	say(exitOK, "--tool", "snapshot-audit") // removed, but in older logs
	say(exitOK, "--tool", "status")         // people's questions are in the log too
	if l := say(exitOK, "--tool", "containers"); !strings.Contains(l, "lxc-docker-ps") {
		t.Errorf("a tool's other name finds nothing:\n%s", l)
	}
}

// TestAuditTellsWhoWasEntered: a program in a container's network counts, and a VM is
// never entered.
func TestAuditTellsWhoWasEntered(t *testing.T) {
	for form, want := range map[string]string{"lxc-interfaces": "entered the guest", "qemu-podman-ps": "via the guest agent", "lxc-config": "from the host", "state": ""} {
		if got := reach(form); got != want {
			t.Errorf("%s: %q, want %q", form, got, want)
		}
	}
}

func TestHeadThatMayBeRotatedOutIsUnchecked(t *testing.T) {
	in := newInstallation(t, "")
	path := in.app(io.Discard).auditPath()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	stored := strings.Repeat("b", 64)
	head, size := strings.Repeat("a", 64), 0
	for _, suffix := range []string{".8", ".7", ".6", ".5", ".4", ".3", ".2", ".1", ""} {
		line := fmt.Sprintf(`{"at":"2026-11-20T12:00:00Z","pid":1,"event":"rotated","prev":%q}`, head)
		in.write("pvelens/audit.jsonl"+suffix, line+"\n")
		head, size = fmt.Sprintf("%x", sha256.Sum256([]byte(line))), len(line)+1
	}
	in.write("pvelens/audit.jsonl.end", fmt.Sprintf("%019d %s\n", size, head))
	verify := func(head string, status int, want string) {
		t.Helper()
		var out bytes.Buffer
		got := run(t.Context(), []string{"audit", "verify", "--head", head}, stdio{out: &out, err: &out}, in.app(nil).getenv)
		if got != status || !strings.Contains(out.String(), want) || strings.Contains(out.String(), "broken") != (status == exitFailed) {
			t.Errorf("exit status %d, want %d and %q:\n%s", got, status, want, &out)
		}
	}
	verify(head, exitOK, "matches audit.jsonl:1")
	verify(stored, exitIncomplete, "cannot be checked")
	in.write("pvelens/audit.jsonl", "")
	verify(head, exitFailed, "truncated")
}
