package main

import (
	"os"
	"path/filepath"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
)

func TestAnonymisationKeepsTheUpdatesOfGuests(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	in := newInstallation(t, oneProfile).simulate(fixtures.Homelab())
	file := filepath.Join(t.TempDir(), "recording.txt")
	guests := []string{"103", "104", "110"}
	if err := os.WriteFile(file, []byte(in.run(append([]string{"record", "-"}, guests...)...)), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, guest := range guests {
		args := []string{"updates", guest, "--format", "csv", "--fields", "updates,security,held,list,reboot"}
		want := in.run(args...)
		assertContainsAll(t, want, "valid")
		if got := in.run(append(args, "--replay", file)...); got != want {
			t.Errorf("guest %s: got\n%swant\n%s", guest, got, want)
		}
	}
}
