package main

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
)

// unusedPools is the scenario of [poolsProfile]. Only pools without a storage are cached.
const unusedPools = "zpools-resilvering"

// A storageRow is what storage-health says of a disk or pool.
type storageRow struct {
	Kind, Name, State, Says string
	MeasuredAt              time.Time `json:"measured_at"`
}

func (in *installation) storageRows() []storageRow {
	type report struct{ Items []storageRow }
	return decodeJSON[report](in.t, in.run("storage-health", "--json", "--detail", "detailed")).Items
}

// wantRecalled fails unless exactly the named rows come from a stored reading, and say what a
// fresh reading says.
func wantRecalled(t *testing.T, rows, fresh []storageRow, names []string) {
	t.Helper()
	var recalled []string
	for _, row := range rows {
		if row.MeasuredAt.IsZero() {
			continue
		}
		recalled = append(recalled, row.Name)
		row.MeasuredAt = time.Time{}
		if !slices.Contains(fresh, row) {
			t.Errorf("%+v is not among %+v", row, fresh)
		}
	}
	slices.Sort(recalled)
	if len(names) == 0 || !slices.Equal(recalled, names) {
		t.Errorf("recalled %q, want %q; rows: %+v", recalled, names, rows)
	}
}

// storedText reads the first file of a release that matches a pattern.
func (r release) storedText(t *testing.T, pattern string) string {
	t.Helper()
	files, _ := filepath.Glob(r.path(pattern)) // the pattern is valid
	if files == nil {
		t.Fatalf("%s has no %s", r, pattern)
	}
	return fileText(t, files[0])
}

// The last reading stands in for a disk in standby.
func checkStoredDiskReadings(t *testing.T, r release) {
	type cache struct{ Value map[string]struct{} }
	disks := slices.Sorted(maps.Keys(decodeJSON[cache](t, r.storedText(t, storedDiskReadings)).Value))
	standby := fixtures.Answer{Exit: 2, Stdout: []byte(`{"smartctl":{"exit_status":2,"messages":[{"string":"Device is in STANDBY mode, exit(2)"}]}}`)}
	asleep := r.installWith(t, storedProfile, answering(heimlaborNode(), standby, "smart"))
	wantRecalled(t, asleep.storageRows(), r.install(t).storageRows(), disks)
}

// The last reading stands in for a pool whose disks may be asleep, as they may if they are unknown.
func checkStoredPoolReadings(t *testing.T, r release) {
	type cache struct{ Value struct{ At int64 } }
	lab := scenarios.Cluster(t, unusedPools)
	lab.Clock = time.Unix(decodeJSON[cache](t, r.storedText(t, storedPoolReadings)).Value.At, 0).Add(time.Hour)
	unknownDisks := r.installWith(t, poolsProfile, answering(lab, fixtures.Answer{Exit: 1}, "disks"))
	wantRecalled(t, unknownDisks.storageRows(), r.installWith(t, poolsProfile, lab).storageRows(), []string{"archive", "bulk", "tank", "vault"})
}

// The silence of an agent is a fault only if it has responded before.
func checkStoredAgentMarker(t *testing.T, r release) {
	silent := fixtures.Answer{Exit: 255, Stderr: []byte("QEMU guest agent is not running\n")}
	lab := answering(heimlaborNode(), silent, "qemu-services", "qemu-filesystems")
	lab = answering(lab, fixtures.Answer{}, "qemu-agent-log") // no backup has used it
	for _, marked := range []bool{true, false} {
		in := r.installWith(t, storedProfile, lab)
		if !marked {
			in.remove(storedAgentMarker)
		}
		if out := in.run("guest-health-summary", "200", "--json"); strings.Contains(out, "the guest agent has stopped responding") != marked {
			t.Errorf("with a marker: %t; got %s", marked, out)
		}
	}
}
