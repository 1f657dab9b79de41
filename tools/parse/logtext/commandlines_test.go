package logtext

import (
	"fmt"
	"testing"
	"time"

	"pvelens/allowlist"
)

// The first four messages are from a Proxmox VE 9 node with a gate.
func TestRecordedCommandsAreNotErrors(t *testing.T) {
	c, err := allowlist.Check(allowlist.VM, allowlist.ByID("qemu-route-rules").Words("110")...)
	if err != nil {
		t.Fatal(err)
	}
	inVM := c.WireToVM(110, allowlist.AsIs, 1)
	search, err := allowlist.Check(allowlist.VM, allowlist.ByID("qemu-services").Words("110")...)
	if err != nil {
		t.Fatal(err)
	}
	messages := []struct {
		program  string
		priority priority
		text     string
		want     Severity
	}{
		{"sudo", 6, "pam_unix(sudo:session): session closed for user root", Info},
		{"sudo", 5, ` pvelens : PWD=/ ; USER=root ; COMMAND=/usr/local/libexec/pvelens-gate /usr/bin/journalctl --no-pager '--grep=^(block (nvme\\w+): no available path - failing I/O$)'`, Debug},
		{"sudo", 5, ` pvelens : (command continued) <\\w+> line \\d+)?\\.$|(Undefined subroutine &[\\w:]+ called|Compilation failed in require)`, Debug},
		{"sudo", 5, "   admin : PWD=/ ; USER=root ; COMMAND=/usr/bin/grep failed /var/log/syslog", Info},
		{"sudo", 1, " pvelens : command not allowed ; PWD=/ ; USER=root ; COMMAND=/usr/local/libexec/pvelens-gate /usr/bin/id", Warning},
		{"pvelens-gate", 6, "runs pbs-datastore-errors (uid 0)", Debug},
		{"pvelens-gate", 4, "refused (no-form): command lock-probe: a gate always refuses this command (uid 994, 20 bytes)", Debug},
		{"pvelens-gate", 4, "refused (no-form): no form has these words (uid 994, 2 bytes)", Error},
		{"sudo", 6, "pam_unix(sudo:session): session opened for user root(uid=0) by pvelens(uid=988)", Info},
		{"sudo", 1, "   guest : user NOT in sudoers ; PWD=/ ; USER=root ; COMMAND=/usr/bin/id", Warning},
		{"sudo", 3, "pam_unix(sudo:auth): conversation failed", Error},
		{"sudo", 5, "    anna : PWD=/home/anna ; USER=root ; COMMAND=" + inVM, Debug},
		{"sudo", 5, "    anna : PWD=/home/anna ; USER=root ; COMMAND=" + search.WireToVM(110, allowlist.AsIs, 1), Debug},
		{"sudo", 5, "    anna : (command continued) No space left on device", Debug},
		{"sudo", 1, "    anna : a password is required ; PWD=/home/anna ; USER=root ; COMMAND=" + inVM, Warning},
		{"sudo", 5, "    anna : PWD=/home/anna ; USER=root ; COMMAND=/usr/bin/env -i reboot", Info},
		{"sshd-session", 3, "pam_env(sshd:session): Unable to open env file: /etc/default/locale", Debug},
		{"sshd-session", 3, "pam_systemd(sshd:session): Failed to create session: No space left on device", Error},
		{"sshd", 3, "error: session_signal_req: session signalling requires privilege separation", Debug},
		{"sshd", 3, "error: session_signal_req: refusing to send signal TERM to forced-command session", Debug},
		{"sshd", 3, "error: no more sessions", Debug},
		{"sshd", 3, "error: Bind to port 22 on 0.0.0.0 failed: Address already in use.", Error},
		{"CRON", 6, "(root) CMD (backup || echo backup failed)", Info},
		{"crond", 6, "USER root pid 412 cmd backup || echo backup failed", Info},
		{"app", 6, "job failed ; COMMAND=backup", Error},
	}
	var out string
	for i, m := range messages {
		at := ago(time.Minute).Add(time.Duration(i) * time.Millisecond)
		out = fmt.Sprintf(`{"__REALTIME_TIMESTAMP":"%d","PRIORITY":"%d","SYSLOG_IDENTIFIER":%q,"MESSAGE":%q}`+"\n",
			at.UnixMicro(), m.priority, m.program, m.text) + out
	}
	entries := ParseJournal([]byte(out), readNow).Entries(Filter{})
	if len(entries) != len(messages) {
		t.Fatalf("got %d entries, want %d", len(entries), len(messages))
	}
	for i, m := range messages {
		if got := entries[i].Severity; got != m.want {
			t.Errorf("%s: got %s, want %s", m.text, got, m.want)
		}
	}
}

// The requests are from qemu-ga 10.0, while pvelens inspected its VM.
func TestGuestAgentRequestsAreNotQuoted(t *testing.T) {
	const failure = "critical: error opening channel"
	var messages []logged
	for _, text := range []string{
		`info: guest-ping called`,
		`info: guest-exec called: "podman container inspect --format {"dead":{{json .State.Dead}},"error":[{{$c := ""}}"`,
		`info: guest-exec called: "journalctl --grep=^(Out of memory: Killed process|EXT4-fs error)"`,
		`info: guest-exec-status called, pid: 1908`,
	} {
		for before := time.Duration(0); before < 5*minute; before += minute {
			messages = append(messages, logged{ago(before), "qemu-ga", text})
		}
	}
	log := journalOf(every(5*minute, 2*day, 0, "tick"), messages)
	for _, g := range log.Digest(Filter{}, nil) {
		if g.class() != routine {
			t.Errorf("the digest ranks %q as %s", g.Example, g.Severity)
		}
	}
	if groups := log.Excerpt(Question{Now: now, Began: ago(5 * minute)}).Groups; len(groups) > 0 {
		t.Errorf("the excerpt quotes %q", groups[0].Example)
	}

	log = journalOf(messages, []logged{{ago(minute / 2), "qemu-ga", failure}})
	if first := log.Digest(Filter{}, nil)[0]; first.Example.String() != failure || first.Severity < Error {
		t.Errorf("the digest begins with %q as %s, want the agent's own error", first.Example, first.Severity)
	}
}
