package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/tools/session"
)

func TestAcceptTakesNamesAndDates(t *testing.T) {
	in := newInstallation(t, oneProfile).simulate(fixtures.Homelab())
	for selector, want := range map[string]string{
		"BACKUP_STALE:vaultwarden": "BACKUP_STALE:homelab/guest/107",
		"backup_stale:CT107":       "BACKUP_STALE:homelab/guest/107",
		"VOLUME_NOT_IN_BACKUP:104": "VOLUME_NOT_IN_BACKUP:homelab/stack/104",
		"NODE_OFFLINE:pve3":        "NODE_OFFLINE:homelab/node/pve3",
	} {
		if out := in.run("accept", selector, "--until", "31.01.2027"); !strings.Contains(out, want) || !strings.Contains(out, "2027-01-31") {
			t.Errorf("%s:\n%s", selector, out)
		}
		if out := in.run("status", "--json"); !strings.Contains(out, `"accepted":1`) {
			t.Errorf("status does not count %s as accepted", selector)
		}
		if out := in.run("accept", selector, "--end"); !strings.HasPrefix(out, "No longer accepted") || !strings.HasSuffix(out, "No accepted findings.") {
			t.Errorf("%s --end:\n%s", selector, out)
		}
	}
	for _, tt := range []struct{ selector, until, want string }{
		{"BACKUP_STALE:vaultwraden", "30d", "reported for vaultwarden"},
		{"BACKUP_STALE:vm107", "tomorrow", "NOT_FOUND"},
		{"BACKUP_STAL", "30d", "BACKUP_STALE"},
		{"BACKUP_STALE", "2020-01-01", "needs a future date"},
	} {
		if _, err := in.try("accept", tt.selector, "--until", tt.until, "--why", "x"); err == nil || !strings.Contains(session.AsError(err).Error(), tt.want) {
			t.Errorf("%s until %s: %v", tt.selector, tt.until, err)
		}
	}

	if out := in.run("accept", "BACKUP_STALE:107", "--until", "7d"); !strings.HasPrefix(out, "Accepted ") || !strings.Contains(out, "BACKUP_UNCOVERED:guest/107") {
		t.Errorf("the confirmation does not say what stays open:\n%s", out)
	}

	const file = "pvelens/history/lab/accepted.json.gz"
	in.write(file, "damaged")
	_, err := in.try("accept", "BACKUP_STALE", "--until", "30d", "--why", "x")
	if text, _ := os.ReadFile(filepath.Join(in.dir, file)); err == nil || string(text) != "damaged" {
		t.Errorf("a damaged file was overwritten: %v", err)
	}
}
