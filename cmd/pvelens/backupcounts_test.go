package main

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/model"
)

// backupCounts are the numbers that every output has to agree on.
type backupCounts struct{ fresh, late, recent, stale, never, unknown, volumes int }

// countsIn reads each count from the first match of its pattern. A missing one is 0.
func countsIn(text string, patterns [7]string) backupCounts {
	var n [7]int
	for i, pattern := range patterns {
		if match := regexp.MustCompile(pattern).FindStringSubmatch(text); match != nil {
			n[i], _ = strconv.Atoi(match[1])
		}
	}
	return backupCounts{n[0], n[1], n[2], n[3], n[4], n[5], n[6]}
}

func countsInProse(text string) backupCounts {
	text = strings.Join(strings.Fields(text), " ")
	sentence := regexp.MustCompile(`\d+ of \d+ fresh(, \d+ [a-z ]+[a-z]( \([^)]*\))?)*(; \d+ volumes? not backed up)?`).FindString(text)
	return countsIn(sentence, [7]string{`(\d+) of`, `(\d+) late`, `(\d+) recent`, `(\d+) stale`, `(\d+) with no backup`, `(\d+) unknown`, `(\d+) volume`})
}

// countsInFields reads machine output. format has a place for the verdict.
func countsInFields(text, format, volumes string) backupCounts {
	var patterns [7]string
	for i, verdict := range []string{"fresh", "late", "recent", "stale", "never", "unknown"} {
		patterns[i] = fmt.Sprintf(format, verdict) + `\s*(\d+)`
	}
	patterns[6] = volumes + `\s*(\d+)`
	return countsIn(text, patterns)
}

func countsInJSON(text string) backupCounts {
	return countsInFields(text, `"%s":`, `"volumes_excluded":`)
}

// countsInCSV counts the rows, independently of any summary.
func countsInCSV(t *testing.T, text string) backupCounts {
	t.Helper()
	records, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	guests, volumes := map[string]int{}, 0
	for _, record := range records[1:] {
		cell := func(column string) string { return record[slices.Index(records[0], column)] }
		if cell("template") != "true" {
			guests[cell("verdict")]++
			volumes += strings.Count(cell("excluded_volumes"), `"key":`)
		}
	}
	return backupCounts{guests["fresh"], guests["late"], guests["recent"], guests["stale"], guests["never"], guests["unknown"], volumes}
}

func TestBackupCountsAgreeEverywhere(t *testing.T) {
	testbed.Slow(t)
	for _, name := range []string{
		"homelab", "backups-late", "backup-each-promise", "backup-excluded-stopped", "backup-uncovered-stale", "backup-failure-reasons",
		"mounts-and-their-backups", "status-with-a-doubtful-backup",
	} {
		t.Run(name, func(t *testing.T) {
			in := newInstallation(t, oneProfile).simulateWith(scenarios.Cluster(t, name), fixtures.Options{})
			cli := func(line string) string {
				var out strings.Builder
				a := in.app(&out)
				defer a.shutdown()
				a.err = io.Discard
				root := a.root()
				root.SetArgs(strings.Fields(line))
				if err := root.ExecuteContext(t.Context()); err != nil {
					t.Fatalf("%s: %v", line, err)
				}
				return out.String()
			}
			token := in.run("token", "reader", "metrics", "page", "read")
			in.serve()
			mcp := func(arguments string) string {
				call := `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"backup_coverage","arguments":` + arguments + `}}`
				return strings.ReplaceAll(in.expect(token, "/mcp", call, 200, "in_short"), `\"`, `"`)
			}
			want := countsInCSV(t, cli("backup-coverage --format csv"))
			if demo := (backupCounts{fresh: 15, late: 3, stale: 1, volumes: 3}); want == (backupCounts{}) || name == "homelab" && want != demo {
				t.Fatalf("the rows add up to %+v", want)
			}
			concise, page := mcp(`{}`), in.expect(token, "/", "", 200, "Backups")
			if want.volumes > 0 && !regexp.MustCompile(fmt.Sprintf(` %d volumes? excluded from backups`, want.volumes)).MatchString(page) {
				t.Errorf("the page does not list %d excluded volumes", want.volumes)
			}
			for output, got := range map[string]backupCounts{
				"backups":           countsInProse(cli("backups")),
				"backups as JSON":   countsInJSON(cli("backups --json")),
				"backups as CSV":    countsInCSV(t, cli("backups --format csv")),
				"backup-coverage":   countsInProse(cli("backup-coverage")),
				"concise summary":   countsInJSON(concise),
				"concise in_short":  countsInProse(concise),
				"detailed summary":  countsInJSON(mcp(`{"detail":"detailed"}`)),
				"status":            countsInProse(cli("status")),
				"status as JSON":    countsInJSON(cli("status --json")),
				"HTML report":       countsInProse(cli("report --html")),
				"Markdown report":   countsInProse(strings.ReplaceAll(cli("report --markdown"), `\`, "")),
				"page":              countsInProse(page),
				"metrics":           countsInFields(in.expect(token, "/metrics", "", 200, ""), `pvelens_backup_guests{[^}]*"%s"}`, `pvelens_backup_volumes_excluded{[^}]*}`),
				"dashboard summary": countsInFields(in.expect(token, "/summary.json", "", 200, ""), `"backups_%s":`, `"volumes_excluded":`),
			} {
				if got != want {
					t.Errorf("%s counts %+v, but the rows add up to %+v", output, got, want)
				}
			}
		})
	}
}

func TestExcludedVolumesAreNamed(t *testing.T) {
	in := newInstallation(t, oneProfile).simulateWith(fixtures.Homelab(), fixtures.Options{})
	token := in.run("token", "reader", "read")
	in.serve()
	for arguments, volumes := range map[string]int{`{}`: 3, `{"guest":"immich"}`: 1} {
		var result struct {
			InShort string `json:"in_short"`
			Summary model.BackupSummary
			Items   []model.GuestBackup
		}
		if err := json.Unmarshal([]byte(in.expect(token, "/api/backup_coverage", arguments, 200, "")), &result); err != nil {
			t.Fatal(err)
		}
		if result.Summary.VolumesExcluded != volumes || !strings.Contains(result.InShort, "Not backed up: immich /tank/photos") {
			t.Errorf("%s: %d volumes, want %d: %s", arguments, result.Summary.VolumesExcluded, volumes, result.InShort)
		}
		immich := model.Find(result.Items, func(g model.GuestBackup) bool { return g.Name == "immich" })
		if immich == nil || len(immich.ExcludedVolumes) != 1 || immich.ExcludedVolumes[0].Decided {
			t.Errorf("%s: the row of immich is %+v", arguments, immich)
		}
	}
}
