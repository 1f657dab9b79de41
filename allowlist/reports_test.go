package allowlist

import (
	"slices"
	"strings"
	"testing"
)

func TestReachOfReportsIsShortAndReadsNoLog(t *testing.T) {
	const most = 62
	within := FormsWithin(Reports)
	if len(within) != len(reportCommands) || len(within) > most {
		t.Errorf("%d names stand for %d commands; at most %d fit an afternoon", len(reportCommands), len(within), most)
	}
	for _, f := range within {
		if f.ReadsLogs() || searchesLogs(f) || slices.Contains([]output{journalMessages, journalMetadata}, outputOf(t, f)) {
			t.Errorf("%s sends %q", f.ID, outputOf(t, f))
		}
		for _, word := range f.Argv {
			isTaskList := word == "/var/log/pve/tasks" && f.ID == "node-tasks" || word == "/var/log/pve/tasks/active"
			if strings.HasSuffix(word, "journalctl") || strings.Contains(word, "/var/log") && !isTaskList {
				t.Errorf("%s has the argument %s", f.ID, word)
			}
		}
	}
}
