package judge

import (
	"testing"
	"time"

	"pvelens/tools/parse"
)

func TestFirstInstallationIsNoUpgrade(t *testing.T) {
	installed := []parse.PackageChange{{At: "2026-11-29 09:00:00", Action: "install", Name: "intel-microcode", To: "3.1"}}
	got := UpgradeLead(installed, time.UTC, time.Date(2026, 11, 29, 12, 0, 0, 0, time.UTC))
	if got != "intel-microcode was installed 3 hours before the first failure" {
		t.Error(got)
	}
}
