package allowlist_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
)

// A brokenGuard replaces one piece of a source file.
type brokenGuard struct{ name, file, intact, broken string }

var brokenGuards = []brokenGuard{
	{"a literal argument", "allowlist/check.go", "return nil, word == pattern", "return nil, true"},
	{"a literal part of a path", "allowlist/check.go", `!ok || s == nil && text != ""`, "!ok"},
	{"the check of parameters", "allowlist/check.go", "case !v.slot.holds(v.text):", "case false:"},
	{"a parameter's pattern", "allowlist/allowlist.go", "`[1-9][0-9]{2,8}`", "`[1-9].{2,8}`"},
	{"the anchor of patterns", "allowlist/slot.go", "`)$`", "`)`"},
	{"quoting", "allowlist/line.go", `return "'" + unquotable.Replace(w) + "'"`, "return w"},
	{"the use of quoting", "allowlist/line.go", "out[i] = quote(w)", "out[i] = w"},
	{"the access level", "allowlist/form.go", `case allow == "",`, "case true,"},
	{"the use of the access level", "transport/pool.go", "Within(h.Allow)", `Within("")`},
	{"log access", "transport/pool.go", "c.NeedsLogAccess() && !h.Logs", "false"},
}

// overlay returns a file for go's -overlay, so that the checkout stays as it is.
func (g brokenGuard) overlay(t *testing.T) string {
	source, err := os.ReadFile(filepath.Join("..", g.file))
	if err != nil || strings.Count(string(source), g.intact) != 1 {
		t.Fatalf("%s must contain %q once; %v", g.file, g.intact, err)
	}
	dir := t.TempDir()
	replacement, overlay := filepath.Join(dir, "broken.go"), filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(replacement, []byte(strings.Replace(string(source), g.intact, g.broken, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	settings, _ := json.Marshal(map[string]map[string]string{"Replace": {g.file: replacement}}) // it is plain data
	if err := os.WriteFile(overlay, settings, 0o600); err != nil {
		t.Fatal(err)
	}
	return overlay
}

// runReview runs the first test command of SECURITY.md as its reader would, without the settings of CI.
func runReview(t *testing.T, flags ...string) (string, error) {
	page, err := os.ReadFile("../SECURITY.md")
	command := regexp.MustCompile(`(?m)^ +go test .*$`).Find(page)
	if command == nil {
		t.Fatalf("SECURITY.md has no test command; %v", err)
	}
	cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-c", string(command) + ` "$@"`, "sh"}, flags...)...)
	cmd.Dir = ".."
	cmd.Env = append(cmd.Environ(), "CI=", "PVELENS_TEST_ALL=")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestTheReviewCatchesABrokenGuard(t *testing.T) {
	testbed.Exhaustive(t) // each guard is compiled again
	if out, err := runReview(t); err != nil {
		t.Fatalf("with intact guards: %v\n%s", err, out)
	}
	for _, guard := range brokenGuards {
		t.Run(guard.name, func(t *testing.T) {
			if out, err := runReview(t, "-overlay", guard.overlay(t), "-vet=off"); err == nil || !strings.Contains(out, "--- FAIL: Test") {
				t.Errorf("no test failed; %v\n%.2000s", err, out)
			}
		})
	}
}
