package backups

import (
	"strings"
	"testing"

	"pvelens/tools/judge"
)

func TestGuestsWithTheSameProblemShareOneNote(t *testing.T) {
	var list Backups
	for _, fix := range []string{"Back up 100.", "Back up 101.", "Back up 101."} {
		list.matched = append(list.matched, GuestBackup{Fix: fix, Remedy: &judge.Remedy{Advice: fix}, problems: []judge.Finding{{Message: "no backup"}}})
	}
	notes := strings.Join(list.notesTable().Notes, "\n")
	for _, text := range []string{"no backup", "Back up 100.", "Back up 101."} {
		if strings.Count(notes, text) != 1 {
			t.Errorf("want %q once:\n%s", text, notes)
		}
	}
}
