package allowlist

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// Each line of testdata/released.txt has the ID, hash and Since of a released command.
func TestReleasedCommandsAreUnchanged(t *testing.T) {
	text, err := os.ReadFile("testdata/released.txt")
	if err != nil {
		t.Fatal(err)
	}
	hashes := Hashes()
	released := map[string]bool{}
	lastRevision := 0
	for line := range strings.Lines(string(text)) {
		var id, hash string
		var since int
		if _, err := fmt.Sscan(line, &id, &hash, &since); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		released[id] = true
		lastRevision = max(lastRevision, since)
		if hashes[id] != hash || ByID(id).Since != since {
			t.Errorf("%s was changed or removed, which breaks installed gates; add a new command instead", id)
		}
	}
	for _, f := range forms {
		if !released[f.ID] && f.Since != lastRevision+1 {
			t.Errorf("%s is new: Since is %d, want %d", f.ID, f.Since, lastRevision+1)
		}
	}
}

func TestUnknownToGate(t *testing.T) {
	const unknown = "pvelens-gate: refused (no-form): no form has these words\n"
	for _, tt := range []struct {
		name   string
		form   Form
		exit   int
		stderr string
		want   bool
	}{
		{"new command", Form{Since: 2}, 126, unknown, true},
		{"after a login warning", Form{Since: 2}, 126, "setlocale failed\n" + unknown, true},
		{"baseline command", Form{}, 126, unknown, false},
		{"another exit status", Form{Since: 2}, 1, unknown, false},
		{"access level", Form{Since: 2}, 126, "pvelens-gate: refused (narrowed)", false},
		{"backup server", Form{OnPBS: true}, 126, "pvelens-gate: refused (wrong-role)", true},
	} {
		if got := tt.form.UnknownToGate(tt.exit, []byte(tt.stderr)); got != tt.want {
			t.Errorf("%s: got %v, want %v", tt.name, got, tt.want)
		}
	}
}
