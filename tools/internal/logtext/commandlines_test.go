package logtext

import (
	"fmt"
	"testing"
	"time"
)

// The first four messages are from a Proxmox VE 9 node with a gate.
func TestRecordedCommandsAreNotErrors(t *testing.T) {
	messages := []struct {
		program  string
		priority priority
		text     string
		want     Severity
	}{
		{"sudo", 6, "pam_unix(sudo:session): session closed for user root", Info},
		{"sudo", 5, ` pvelens : PWD=/ ; USER=root ; COMMAND=/usr/local/libexec/pvelens-gate /usr/bin/journalctl --no-pager '--grep=^(block (nvme\\w+): no available path - failing I/O$)'`, Info},
		{"sudo", 5, ` pvelens : (command continued) <\\w+> line \\d+)?\\.$|(Undefined subroutine &[\\w:]+ called|Compilation failed in require)`, Info},
		{"sudo", 6, "pam_unix(sudo:session): session opened for user root(uid=0) by pvelens(uid=988)", Info},
		{"sudo", 1, "   guest : user NOT in sudoers ; PWD=/ ; USER=root ; COMMAND=/usr/bin/id", Warning},
		{"sudo", 3, "pam_unix(sudo:auth): conversation failed", Error},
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
