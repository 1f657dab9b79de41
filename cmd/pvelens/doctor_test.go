package main

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/history"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/topics/setup"
)

func demoTestBackend(t *testing.T) *session.Backend {
	t.Helper()
	backend, err := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{}).Open("")
	if err != nil {
		t.Fatal(err)
	}
	return backend
}

func TestDoctorReportsSettingsThatDoNothing(t *testing.T) {
	backend := demoTestBackend(t)
	backend.Source = "" // replays have no notification targets
	backend.History = t.TempDir()
	backend.Profile.Notify = filepath.Join(t.TempDir(), "missing")
	backend.Profile.Ignore = []string{"BACKUP_UNCOVERED:vaultwarden", "BACKUP_UNCOVERED:voltwarden", "BACKUP_STALE:tag:nosuch"}
	until := backend.Now().Add(24 * time.Hour)
	err := history.Folder(backend.History).SetAccepted(backend.Now(),
		history.Acceptance{Code: "BACKUP_STALE", Place: "homelab/guest/107", Until: until},
		history.Acceptance{Code: "BACKUP_STALE", Place: "homelab/guest/999", Until: until},
	)
	if err != nil {
		t.Fatal(err)
	}
	var report setup.Doctor
	if err := json.Unmarshal([]byte(outputWith(t, backend, "doctor", "--json")), &report); err != nil {
		t.Fatal(err)
	}
	want := []string{"ignore warn .*voltwarden", "ignore warn .*nosuch", "accept warn .*guest/999", "notify fail .*missing"}
	if len(report.Settings) != len(want) {
		t.Fatalf("got %+v, want %q", report.Settings, want)
	}
	for i, step := range report.Settings {
		if !regexp.MustCompile(want[i]).MatchString(step.Name + " " + step.Status + " " + step.Message) {
			t.Errorf("got %+v, want %q", step, want[i])
		}
	}
}

func TestDoctorSuggestsAnOutsideNameForADNSServer(t *testing.T) {
	for _, tt := range []struct {
		device, domain string
		suggests       bool
	}{
		{"dns://10.20.0.2", "", true},
		{"dns://10.20.0.2", "example.net", false},
		{"tcp://10.20.0.2:53", "", false},
	} {
		sc := scenarios.Cluster(t, "probes-healthy")
		sc.Probes = "device " + tt.device + "\n"
		backend, err := collecttest.Replay(t, sc, fixtures.Options{}).Open("")
		if err != nil {
			t.Fatal(err)
		}
		backend.Profile.ProbeResolve = tt.domain
		if out := outputWith(t, backend, "doctor"); strings.Contains(out, "probe_resolve") != tt.suggests {
			t.Errorf("%+v:\n%s", tt, out)
		}
	}
}

func TestDoctorDoesNotProposeABackupServerThatIsWatched(t *testing.T) {
	sc := fixtures.HomelabOnline()
	sc.Probes = "* * 200\n"
	backend, err := collecttest.Replay(t, sc, fixtures.Options{}).Open("")
	if err != nil {
		t.Fatal(err)
	}
	_, proposed, _ := strings.Cut(outputWith(t, backend, "doctor"), "Devices that could be watched")
	if !strings.Contains(proposed, ":2049") || strings.Contains(proposed, ":8007") {
		t.Errorf("proposed: %s", proposed)
	}
}
