package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// releasesDir holds the list of releases, and a folder of stored data for each.
const releasesDir = "../../fixtures/releases"

// Frozen data uses the profile of realNode, and these in place of its tokens' random secrets.
const (
	storedProfile = "real"
	storedHistory = "pvelens/history/" + storedProfile
	pageToken     = "test-phone-00000000000000000000000000000000"
	readToken     = "test-scripts-000000000000000000000000000000"
)

// A release is named by its commit.
type release string

// firstRelease stored only profiles and an audit log, and its gates must be updated.
const firstRelease release = "71510e7"

// releases returns every release, the oldest first.
func releases(t *testing.T) (all []release) {
	t.Helper()
	for commit := range strings.FieldsSeq(fileText(t, filepath.Join(releasesDir, "releases.txt"))) {
		all = append(all, release(commit))
	}
	return all
}

func (r release) path(name string) string { return filepath.Join(releasesDir, string(r), name) }

func fileText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// .ci/apidiff and TestGateUpgradeInBothDirections go through the list itself. The other guards
// need data.
func TestEveryReleaseHasEveryGuard(t *testing.T) {
	listed := releases(t)
	for _, file := range []string{"../../allowlist/testdata/released.txt", surfaceFile} {
		var frozen []release
		for line := range strings.Lines(fileText(t, file)) {
			if commit, ok := strings.CutPrefix(line, "# "); ok {
				frozen = append(frozen, release(strings.TrimSpace(commit)))
			}
		}
		if !slices.Equal(frozen, listed) {
			t.Errorf("%s covers %v, but the releases are %v; run just freeze COMMIT", file, frozen, listed)
		}
	}
	for _, r := range listed {
		patterns := []string{"profiles.toml", "pvelens/audit.jsonl"}
		if r != firstRelease {
			patterns = append(patterns, "pvelens/audit.jsonl.end", "http.toml", "notify", "recording.txt.gz", "recorded-guests.json",
				storedHistory+"/[0-9]*.json.gz", storedHistory+"/accepted.json.gz", storedHistory+"/told-*.json.gz")
		}
		for _, pattern := range patterns {
			if found, _ := filepath.Glob(r.path(pattern)); found == nil {
				t.Errorf("%s has no %s; run just freeze %[1]s", r, pattern)
			}
		}
	}
}
