package recording_test

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/tools/recording"
)

// .ci/freeze-release runs this file in the tree of the release, so it uses no other test file.
var freezeCommands = flag.String("freeze-commands", "", "write this tree's commands to `FILE`, as lines of allowlist/testdata/released.txt")

// neverRecorded are the removed commands that no recording holds: those that read logs, and bundles.
var neverRecorded = []string{"lxc-docker-survey", "lxc-logs", "qemu-log-files", "qemu-unit-journal"}

// allowlist/testdata/released.txt has the line "# COMMIT", and then the ID, hash and Since of each command of the last release.
func TestReleasedCommandsOpenInRecordings(t *testing.T) {
	if *freezeCommands != "" {
		var lines []string
		hashes := allowlist.Hashes()
		for _, f := range allowlist.Forms() {
			lines = append(lines, fmt.Sprintln(f.ID, hashes[f.ID], f.Since))
		}
		slices.Sort(lines)
		if err := os.WriteFile(*freezeCommands, []byte(strings.Join(lines, "")), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	text, err := os.ReadFile("../../allowlist/testdata/released.txt")
	if err != nil {
		t.Fatal(err)
	}
	_, commands, _ := strings.Cut(string(text), "\n")
	released, lastRevision := map[string]bool{}, 0
	for line := range strings.Lines(commands) {
		var id, hash string
		var since int
		if _, err := fmt.Sscan(line, &id, &hash, &since); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		released[id], lastRevision = true, max(lastRevision, since)
		if slices.Contains(neverRecorded, id) {
			continue
		}
		const format = "-- now --\n2026-11-29T16:00:00Z\n-- format --\n2\n-- commands --\n%s %s\n-- pve1/%[1]s.out --\n"
		if opened, err := recording.Open(fmt.Appendf(nil, format, id, hash)); err != nil || opened.Notes != nil {
			t.Errorf("%s needs a migration in tools/recording: %v %v", id, opened.Notes, err)
		}
	}
	for _, f := range allowlist.Forms() {
		if !released[f.ID] && f.Since != lastRevision+1 {
			t.Errorf("%s is new: Since is %d, want %d, so that recordings may lack it", f.ID, f.Since, lastRevision+1)
		}
	}
}
